package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func changeTopic(c *snapshot.Cluster, name string, change func(*snapshot.Topic)) {
	flows.EditFact(&c.Topics, func(topics *[]snapshot.Topic) {
		change(&(*topics)[slices.IndexFunc(*topics, func(t snapshot.Topic) bool { return t.Name == name })])
	})
}

// withTopicSettings gives orders and a.orders Kafka's defaults, except for the settings given as "KEY=VALUE ...".
func withTopicSettings(onSource, onTarget string) func(*snapshot.Snapshot) {
	const defaults = "cleanup.policy=delete retention.ms=604800000 retention.bytes=-1 delete.retention.ms=86400000 " +
		"max.message.bytes=1048588 message.timestamp.type=CreateTime " +
		"message.timestamp.before.max.ms=9223372036854775807 message.timestamp.after.max.ms=9223372036854775807 "
	set := func(settings string) func(*snapshot.Topic) {
		var entries []snapshot.ConfigEntry
		for setting := range strings.FieldsSeq(defaults + settings) {
			key, value, _ := strings.Cut(setting, "=")
			flows.SetConfig(&entries, key, value)
		}
		return func(t *snapshot.Topic) { t.Config = snapshot.KnownFact(entries) }
	}
	return func(s *snapshot.Snapshot) {
		changeTopic(&s.Clusters[0], "orders", set(onSource))
		changeTopic(&s.Clusters[1], "a.orders", set(onTarget))
	}
}

func TestTopicSettingsAreCompared(t *testing.T) {
	const compact, keeps, accepts = "cleanup.policy=compact ", "target-keeps-less", "target-accepts-less"
	var cases []checkCase
	for _, c := range []struct{ source, target, slug, cause string }{
		{"", "", "", ""},
		{"", "retention.ms=-1 max.message.bytes=9000000", "", ""},
		{"", "retention.ms=1000", keeps, "retention.ms of a.orders is 1000 on b, but the source topic has 604800000 on a"},
		{"", "retention.bytes=5000", keeps, "retention.bytes of a.orders is 5000 on b, but the source topic has -1 on a"},
		{"", compact, keeps, "cleanup.policy of a.orders is compact on b, but the source topic has delete on a"},
		{compact, "", keeps, "cleanup.policy of a.orders is delete on b, but the source topic has compact on a"},
		{compact, "retention.ms=-1", "", ""},
		{compact, compact + "retention.ms=1000", "", ""},
		{"cleanup.policy=compact,delete", compact + "retention.ms=1000", "", ""},
		{compact, compact + "delete.retention.ms=1", keeps, "delete.retention.ms of a.orders is 1 on b"},
		{"", "delete.retention.ms=1", "", ""},
		{"max.message.bytes=9000000", "", accepts, "max.message.bytes of a.orders is 1048588 on b, but the source topic has 9000000 on a"},
		{"", "max.message.bytes=1000012", "", ""},
		{"", "max.message.bytes=5000", accepts, "is 5000 on b"},
		{"", "message.timestamp.after.max.ms=3600000", "", ""},
		{"", "message.timestamp.after.max.ms=1000", accepts, "message.timestamp.after.max.ms of a.orders is 1000"},
		{"", "message.timestamp.before.max.ms=3600000", accepts, "before.max.ms of a.orders is 3600000"},
		{"", "message.timestamp.difference.max.ms=1000", accepts, "difference.max.ms of a.orders is 1000"},
		{"message.timestamp.difference.max.ms=1000", "message.timestamp.before.max.ms=1000", "", ""},
		{"message.timestamp.type=LogAppendTime", "", "", ""},
	} {
		one := checkCase{name: c.source + " to " + c.target, change: withTopicSettings(c.source, c.target)}
		if one.slug, one.inCause = c.slug, c.cause; c.slug != "" {
			one.want = finding.Warning
		}
		cases = append(cases, one)
	}
	runCheckCases(t, 615, append(cases, checkCase{
		name:   "the target replaces timestamps, and so has no limit on them",
		change: withTopicSettings("", "message.timestamp.type=LogAppendTime message.timestamp.before.max.ms=1"),
		want:   finding.Info,
		slug:   "target-replaces-timestamps",
	}))
}

func TestWhatTopicsHoldIsCompared(t *testing.T) {
	deleteOnTarget := func(settings string) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			setLog(s, "b", "a.orders", 400, 1000)
			withTopicSettings(settings, settings)(s)
		}
	}
	runCheckCases(t, 615, []checkCase{
		{name: "equal retention", change: deleteOnTarget("")},
		{
			name:    "the source keeps everything",
			change:  deleteOnTarget("retention.ms=-1"),
			want:    finding.Warning,
			inCause: "b has deleted at least 400 records of a.orders that a still holds",
		},
		{
			name: "no group consumes the topic",
			change: func(s *snapshot.Snapshot) {
				withTopicSettings("", "retention.ms=1000")(s)
				s.Clusters[0].Groups = snapshot.KnownFact([]snapshot.Group{})
			},
			want: finding.Warning,
		},
	})
}

// secure gives a cluster an authorizer, and ACLs written as "USER OPERATION RESOURCE NAME". A name that ends with ~ is
// a prefix, and !USER makes a DENY.
func secure(c *snapshot.Cluster, acls string, settings ...snapshot.ConfigEntry) {
	rules := []snapshot.Acl{}
	for f := range slices.Chunk(strings.Fields(strings.ReplaceAll(acls, ",", " ")), 4) {
		user, isDeny := strings.CutPrefix(f[0], "!")
		name, isPrefix := strings.CutSuffix(f[3], "~")
		rules = append(rules, snapshot.Acl{
			Principal:  "User:" + user,
			Host:       "*",
			Operation:  f[1],
			Resource:   f[2],
			Name:       name,
			Pattern:    map[bool]string{false: "LITERAL", true: "PREFIXED"}[isPrefix],
			Permission: map[bool]string{false: "ALLOW", true: "DENY"}[isDeny],
		})
	}
	authorizer := snapshot.ConfigEntry{Key: "authorizer.class.name", Value: "kafka.security.authorizer.AclAuthorizer"}
	c.Acls, c.Settings = snapshot.KnownFact(rules), snapshot.KnownFact(append(settings, authorizer))
}

func TestApplicationACLsAreCompared(t *testing.T) {
	const app = "app READ GROUP billing, app ALL TOPIC orders, "
	const synced, complete = "app READ TOPIC a.orders, ", "app READ TOPIC a.~, app READ GROUP *, "
	acls := func(source, target string, settings ...snapshot.ConfigEntry) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			secure(&s.Clusters[0], source)
			secure(&s.Clusters[1], target, settings...)
		}
	}
	const lacksGroup = "do not grant User:app READ on group billing, although"
	runCheckCases(t, 616, []checkCase{
		{name: "as MirrorMaker 2 syncs them", change: acls(app, synced), want: finding.Warning, inCause: lacksGroup},
		{name: "a renamed topic is read-only", change: acls(app+"shop WRITE TOPIC orders", complete)},
		{name: "denied", change: acls(app, complete+"!* ALL GROUP bill~"), want: finding.Warning,
			inCause: "READ on group billing (a DENY applies: ALL on group bill*"},
		{name: "super user", change: acls(app, "", snapshot.ConfigEntry{Key: access.KeySuperUsers, Value: "User:app"})},
		{name: "an administrator", change: acls(app+"ops ALL GROUP *, ops ALL TOPIC *", complete)},
		{name: "another reader of the topic", change: acls(app+"audit READ GROUP *, audit READ TOPIC orders", complete)},
		{name: "MirrorMaker 2", change: acls(app+"mm READ GROUP billing, mm WRITE TOPIC mm2-~", complete)},
		{name: "another name", change: acls(app, synced+"CN=app READ GROUP billing"), notChecked: true},
		{
			name:    "MirrorMaker 2 is not the other name",
			change:  acls(app, synced+"mm READ GROUP billing, mm WRITE TOPIC a.~"),
			want:    finding.Warning,
			inCause: lacksGroup,
		},
		{
			name:       "perhaps open by default",
			change:     acls(app, synced, snapshot.ConfigEntry{Key: access.KeyAllowIfNoACL, Hidden: true}),
			notChecked: true,
		},
		{name: "a flow for records only", change: func(s *snapshot.Snapshot) {
			acls(app, synced)(s)
			f := &s.Flows[0]
			for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&f.FileConfig, &f.RunningConfig} {
				flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) {
					flows.SetConfig(&c.Checkpoint, "emit.checkpoints.enabled", "false")
					flows.SetConfig(&c.Checkpoint, "sync.group.offsets.enabled", "false")
				})
			}
		}},
		{name: "no authorizer on the target", change: func(s *snapshot.Snapshot) {
			secure(&s.Clusters[0], app)
			s.Clusters[1].Acls = snapshot.AbsentFact[[]snapshot.Acl]()
		}},
	})
}

func TestProducerNeedsWriteIfTheTopicKeepsItsName(t *testing.T) {
	s := steadyFlow(t, "3.9.1", 0)
	s.Flows[0].Policy.Class = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	secure(&s.Clusters[0], "shop WRITE TOPIC orders")
	secure(&s.Clusters[1], "")
	r, _ := Run(s, Options{})
	const want = "--add --allow-principal User:shop --operation Write --topic orders"
	steps := flows.FindingOf(r, "MM2D-616").Fixes[0].Steps
	if len(steps) != 1 || !strings.HasSuffix(steps[0].Command, want) {
		t.Errorf("%+v, want %s", steps, want)
	}
}

func TestHealthyNamesWhatWasNotRead(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-616/near.json")
	denied := &snapshot.UnknownReason{Code: "denied", Why: "no ACL"}
	s.Clusters[0].Acls = snapshot.UnknownFact[[]snapshot.Acl](denied)
	changeTopic(&s.Clusters[1], "a.orders", func(t *snapshot.Topic) {
		t.Config = snapshot.UnknownFact[[]snapshot.ConfigEntry](denied)
	})
	r, _ := Run(s, Options{})
	want := []string{"ACLs on a", "topic settings on b", "the records themselves (--records)"}
	if r.Summary.Verdict != finding.VerdictHealthy || !slices.Equal(r.Summary.NotRead, want) {
		t.Errorf("%s, not read: %q", r.Summary.Verdict, r.Summary.NotRead)
	}
}
