package cutover

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/acl/access"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// securedCluster takes ACLs as "USER OPERATION RESOURCE NAME [HOST]". A name that ends with ~ is a prefix, and !USER makes a DENY.
func securedCluster(alias string, acls ...string) snapshot.Cluster {
	rules := []snapshot.Acl{}
	for _, text := range acls {
		f := strings.Fields(text + " *")
		a := snapshot.Acl{Host: f[4], Operation: f[1], Resource: f[2], Name: f[3], Pattern: "LITERAL", Permission: "ALLOW"}
		user, isDeny := strings.CutPrefix(f[0], "!")
		if a.Principal = "User:" + user; isDeny {
			a.Permission = "DENY"
		}
		if prefix, isPrefix := strings.CutSuffix(a.Name, "~"); isPrefix {
			a.Name, a.Pattern = prefix, "PREFIXED"
		}
		rules = append(rules, a)
	}
	authorizer := snapshot.ConfigEntry{Key: "authorizer.class.name", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"}
	return snapshot.Cluster{Alias: alias, Bootstrap: []string{alias + ":9092"}, Acls: snapshot.KnownFact(rules),
		Settings: snapshot.KnownFact([]snapshot.ConfigEntry{authorizer})}
}

func withSetting(c snapshot.Cluster, e snapshot.ConfigEntry) snapshot.Cluster {
	c.Settings = snapshot.KnownFact(append(slices.Clone(c.Settings.ValueOr(nil)), e))
	return c
}

func checkACLs(apps applications, source, target snapshot.Cluster) ([]Obstacle, []string) {
	model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{source, target}})
	return apps.aclObstacles(model.Clusters["a"], model.Clusters["b"])
}

// billingWave has the group billing, which consumes the first topic.
func billingWave(topics ...TopicMove) applications {
	return applications{groups: []string{"billing"}, topicsOf: map[string][]string{"billing": {topics[0].Topic}}, topics: topics,
		tools: []string{"User:mm2"}}
}

// summarizeACLs gives each obstacle as principal[groups][topics], after a ? if it is unknown.
func summarizeACLs(obstacles []Obstacle) string {
	var parts []string
	for _, o := range obstacles {
		text := fmt.Sprint(strings.TrimPrefix(strings.Fields(o.Cause)[0], "User:"), o.Groups, "", o.Topics)
		if o.IsUnknown {
			text = "?" + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " ")
}

func TestApplicationACLs(t *testing.T) {
	a := func(acls ...string) snapshot.Cluster {
		return securedCluster("a", append(acls, "shop ALL TOPIC orders")...)
	}
	b := func(acls ...string) snapshot.Cluster {
		return securedCluster("b", append(acls, "shop WRITE TOPIC orders")...)
	}
	source := a("billing READ GROUP bill~", "billing READ TOPIC orders", "mm2 READ GROUP billing", "admin ALL GROUP *", "admin ALL TOPIC *",
		"audit READ TOPIC orders")
	const readsAll = "billing READ TOPIC *"
	complete := b("billing READ GROUP *", "billing READ TOPIC a.~", "billing READ TOPIC orders")
	hidden, unnamed := b(), securedCluster("b")
	hidden.Acls = snapshot.UnknownFact[[]snapshot.Acl](&snapshot.UnknownReason{Code: "denied", Why: "no Describe"})
	unnamed.Settings = snapshot.KnownFact([]snapshot.ConfigEntry{})
	hiddenDefault := snapshot.ConfigEntry{Key: access.KeyAllowIfNoACL, Hidden: true}
	for name, c := range map[string]struct {
		source, target snapshot.Cluster
		want, note     string
	}{
		"complete": {source, complete, "", ""},
		"as MirrorMaker 2 syncs": {source, securedCluster("b", "billing READ TOPIC a.orders", "shop READ TOPIC a.orders"),
			"billing[billing][orders] shop[][orders]", ""},
		"copied without renaming": {source, b("billing READ GROUP billing", "billing READ TOPIC orders"), "billing[][a.orders]", ""},
		"hidden on the target":    {source, hidden, "", "no Describe"},
		"authorizer not named":    {source, unnamed, "", "do not name their authorizer"},
		"open group":              {securedCluster("a", "* ALL GROUP billing", "shop WRITE TOPIC orders"), b(), "", `for billing: no ACL on "a"`},
		"open topic": {securedCluster("a", "billing READ GROUP billing", "* ALL TOPIC orders"), complete, "",
			`for the producers of orders: no ACL on "a"`},
		"source without authorizer": {snapshot.Cluster{Alias: "a", Acls: snapshot.AbsentFact[[]snapshot.Acl]()}, complete, "",
			`"a" does not show their principals`},
		"all groups and a named topic": {a("billing READ GROUP *", "billing READ TOPIC orders"), b(readsAll), "billing[billing][]", ""},
		"everyone on the target":       {source, b("* READ GROUP *", "* READ TOPIC *"), "", ""},
		"denied on the target":         {source, b(readsAll, "billing READ GROUP *", "!* ALL GROUP bill~"), "billing[billing][]", ""},
		"denied on the source":         {a("billing READ GROUP bill~", "!billing READ GROUP billing"), b(), "", "for billing: no ACL"},
		"denied one host on the source": {a("billing READ GROUP billing", "!billing READ TOPIC orders 10.0.0.1"),
			b("billing READ GROUP billing"), "", ""},
		"denied one host on the target":  {source, b(readsAll, "!billing READ GROUP billing 10.0.0.1"), "billing[billing][]", ""},
		"allowed one host on the target": {source, b(readsAll, "billing READ GROUP billing 10.0.0.1"), "", "User:billing: some ACLs apply only"},
		"super user":                     {source, withSetting(b(), snapshot.ConfigEntry{Key: "super.users", Value: "User:billing"}), "", ""},
		"open by default":                {source, withSetting(b(readsAll), snapshot.ConfigEntry{Key: access.KeyAllowIfNoACL, Value: "true"}), "", ""},
		"hidden default":                 {source, withSetting(b(readsAll), hiddenDefault), "?billing[billing][]", ""},
		"hidden default and other ACLs":  {source, withSetting(b(readsAll, "mm2 READ GROUP *"), hiddenDefault), "billing[billing][]", ""},
	} {
		obstacles, notes := checkACLs(billingWave(TopicMove{Topic: "orders", TargetTopic: "a.orders"}), c.source, c.target)
		got, note := summarizeACLs(obstacles), strings.Join(notes, "\n")
		if got != c.want || len(notes) != min(1, len(c.note)) || !strings.Contains(note, c.note) {
			t.Errorf("%s: %q with notes %q; want %q and %q", name, got, note, c.want, c.note)
		}
	}
}

func TestApplicationACLsAskOnlyForWhatIsUsed(t *testing.T) {
	source := securedCluster("a", "billing READ GROUP billing", "billing READ TOPIC *", "CN=mirror WRITE TOPIC b.~", "shop WRITE TOPIC stock")
	wave := billingWave(TopicMove{Topic: "b.orders", TargetTopic: "orders"}, TopicMove{Topic: "stock", TargetTopic: "a.stock"})
	obstacles, notes := checkACLs(wave, source, securedCluster("b"))
	if got, want := summarizeACLs(obstacles), "billing[billing][orders] shop[][stock]"; got != want || notes != nil {
		t.Errorf("%q with notes %q, want %q", got, notes, want)
	}
}

func TestACLFixRemovesDeny(t *testing.T) {
	source := securedCluster("a", "CN=o'x,O=y READ GROUP billing", "CN=o'x,O=y READ TOPIC orders")
	target := securedCluster("b", "* READ GROUP billing", "!CN=o'x,O=y ALL GROUP bill~")
	obstacles, _ := checkACLs(billingWave(TopicMove{Topic: "orders", TargetTopic: "orders"}), source, target)
	var got []string
	for _, step := range obstacles[0].Fix.Steps {
		got = append(got, strings.TrimPrefix(step.Command, "kafka-acls.sh --bootstrap-server b:9092 "))
	}
	want := []string{`--remove --force --deny-principal 'User:CN=o'\''x,O=y' --operation All --group bill --resource-pattern-type prefixed`,
		`--add --allow-principal 'User:CN=o'\''x,O=y' --operation Read --topic orders`}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestCommitDeniedForManyGroups(t *testing.T) {
	target := securedCluster("b")
	target.Principal = "User:on call"
	model := flow.NewModel(&snapshot.Snapshot{Clusters: []snapshot.Cluster{target}})
	for isReverse, want := range map[bool]string{false: "--for apply --principal 'User:on call'", true: "--for failback --principal"} {
		fix := commitDeniedObstacle(model.Clusters["b"], strings.Split("abcdefghijk", ""), nil, isReverse)[0].Fix
		if !strings.Contains(fix.Text, want) {
			t.Errorf("%q lacks %q", fix.Text, want)
		}
	}
}

// BenchmarkApplicationACLs has 600 groups, each with its own principal and 8 topics, and 10,200 ACLs on each cluster.
func BenchmarkApplicationACLs(b *testing.B) {
	apps := applications{topicsOf: map[string][]string{}}
	var acls []string
	for i := range 600 {
		id := fmt.Sprintf("app-%03d", i)
		apps.groups, acls = append(apps.groups, id), append(acls, id+" READ GROUP "+id)
		for j := range 8 {
			topic := fmt.Sprintf("%s-%d", id, j)
			apps.topicsOf[id], apps.topics = append(apps.topicsOf[id], topic), append(apps.topics, TopicMove{Topic: topic, TargetTopic: topic})
			acls = append(acls, id+" READ TOPIC "+topic, id+" WRITE TOPIC "+topic)
		}
	}
	source, target := securedCluster("a", acls...), securedCluster("b", acls[1:]...)
	for b.Loop() {
		if obstacles, _ := checkACLs(apps, source, target); summarizeACLs(obstacles) != "app-000[app-000][]" {
			b.Fatal(summarizeACLs(obstacles))
		}
	}
}
