package checks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// If the ACLs cannot be fully evaluated, there is no finding about MirrorMaker 2's permissions, and the check is listed as not checked
// where it applies.
func TestInconclusiveACLsGiveNoFinding(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*snapshot.Snapshot)
		silent bool // not even listed as not checked
	}{
		{"another authorizer", func(s *snapshot.Snapshot) { setBrokerSetting(s, "authorizer.class.name", "org.example.Authorizer") }, false},
		{"its defaults not read", func(s *snapshot.Snapshot) {
			s.Clusters[1].Settings = snapshot.UnknownFact[[]snapshot.ConfigEntry](&snapshot.UnknownReason{Code: "denied", Why: "x"})
		}, false},
		{"rules not read", func(s *snapshot.Snapshot) {
			s.Clusters[1].Acls = snapshot.UnknownFact[[]snapshot.Acl](&snapshot.UnknownReason{Code: "denied", Why: "x"})
		}, false},
		{"principal not known", func(s *snapshot.Snapshot) {
			s.Flows[0].Principal, s.Clusters[1].Principal = snapshot.Principals{}, "User:ops"
			flows.EditFact(&s.Clusters[1].Acls, func(acls *[]snapshot.Acl) { // another principal may commit
				for _, resource := range []string{"GROUP", "TOPIC"} {
					*acls = append(*acls, snapshot.Acl{Principal: "User:other", Host: "*", Resource: resource, Name: "*", Pattern: "LITERAL",
						Operation: "READ", Permission: "ALLOW"})
				}
			})
		}, false},
		{"rules not asked for", func(s *snapshot.Snapshot) { s.Clusters[1].Acls = snapshot.Fact[[]snapshot.Acl]{} }, true},
		{"no authorizer", func(s *snapshot.Snapshot) { s.Clusters[1].Acls = snapshot.AbsentFact[[]snapshot.Acl]() }, true},
		{"a super user", func(s *snapshot.Snapshot) { setBrokerSetting(s, "super.users", "User:admin;User:mm2") }, true},
		{"the forbidden was just done", func(s *snapshot.Snapshot) {
			a, _ := s.Clusters[1].Acls.Get()
			s.Clusters[1].Acls = snapshot.KnownFact(a[:2]) // denies writing checkpoints, yet the newest is ten seconds old
		}, false},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-306/bundle.json")
		c.change(s)
		r, _ := engine.Run(s, engine.Options{})
		if f := slices.IndexFunc(r.Findings, func(f finding.Finding) bool { return f.Code == 306 || f.Code == 602 }); f >= 0 {
			t.Errorf("%s: %s", c.name, r.Findings[f].Cause)
		}
		listed := slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == "MM2D-602" })
		if listed == c.silent {
			t.Errorf("%s: not checked: %+v", c.name, r.NotChecked)
		}
	}
}

// Real brokers withhold the values of both settings.
func TestACLFindingNamesHiddenExceptions(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-306/bundle.json")
	settings, _ := s.Clusters[1].Settings.Get()
	for i, e := range settings {
		if e.Key == "super.users" || e.Key == "allow.everyone.if.no.acl.found" {
			settings[i] = snapshot.ConfigEntry{Key: e.Key, Hidden: true}
		}
	}
	check := func(want string, warnsOfLockout bool) {
		t.Helper()
		r, _ := engine.Run(s, engine.Options{})
		f := r.Findings[0]
		if f.Code != 306 || !strings.Contains(f.Cause, want) || strings.Contains(f.Fixes[0].Text, "locks all others out") != warnsOfLockout {
			t.Errorf("%v: %s; fix: %s", f.Code, f.Cause, f.Fixes[0].Text)
		}
	}
	check("(harmless if the principal is in super.users, which the brokers do not show)", false) // an ACL denies the group
	acls, _ := s.Clusters[1].Acls.Get()
	s.Clusters[1].Acls = snapshot.KnownFact(slices.DeleteFunc(acls, func(a snapshot.Acl) bool { return a.Resource == "GROUP" }))
	check("(harmless if the principal is in super.users or allow.everyone.if.no.acl.found is true, which the brokers do not show)", true)
}

func setBrokerSetting(s *snapshot.Snapshot, key, value string) {
	es, _ := s.Clusters[1].Settings.Get()
	for i := range es {
		if es[i].Key == key {
			es[i].Value = value
		}
	}
	s.Clusters[1].Settings = snapshot.KnownFact(es)
}

// Without known ACLs, an authorization error in MirrorMaker 2's log proves a missing permission, provided it is recent.
func TestMissingACLFromLog(t *testing.T) {
	for _, c := range []struct {
		name string
		sign snapshot.LogMessage
		want finding.Code
	}{
		{"commit", snapshot.LogMessage{Kind: "acl-denied", Group: "app-00", Count: 3, LastSeen: 1000_000, Text: "Unable to sync offsets for consumer group app-00. GroupAuthorizationException"}, 306},
		{"reading a group", snapshot.LogMessage{Kind: "acl-denied", Group: "app-00", Count: 3, LastSeen: 1000_000, Text: "Error querying offsets for consumer group app-00 on cluster a. GroupAuthorizationException"}, 602},
		{"a topic", snapshot.LogMessage{Kind: "acl-denied", Topic: "a.checkpoints.internal", Count: 3, LastSeen: 1000_000, Text: "Not authorized to access topics: [a.checkpoints.internal]"}, 602},
		{"long over", snapshot.LogMessage{Kind: "acl-denied", Group: "app-00", Count: 3, LastSeen: 1000, Text: "Unable to sync offsets for consumer group app-00."}, 0},
		{"another kind", snapshot.LogMessage{Kind: "x", Group: "app-00", Count: 3, LastSeen: 1000_000, Text: "Unable to sync offsets for consumer group app-00."}, 0},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-306/bundle.json")
		s.Clusters[1].Acls = snapshot.Fact[[]snapshot.Acl]{}
		c.sign.LastSeen += s.TakenAt - 1000_000 // the log ends when the snapshot is taken
		s.Flows[0].Log = snapshot.KnownFact(snapshot.LogSummary{LastTime: s.TakenAt, Problems: []snapshot.LogMessage{c.sign}})
		r, _ := engine.Run(s, engine.Options{})
		var got finding.Code
		for _, f := range r.Findings {
			if f.Code == 306 || f.Code == 602 {
				got = f.Code
			}
		}
		if got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

func TestCommitDenialWithoutPrincipalInSettings(t *testing.T) {
	rule := func(permission, principal, operation, group string) snapshot.Acl {
		return snapshot.Acl{Principal: "User:" + principal, Host: "*", Resource: "GROUP", Name: group, Pattern: "LITERAL",
			Operation: operation, Permission: permission}
	}
	application := rule("ALLOW", "app", "READ", "app-00")
	for _, c := range []struct {
		name            string
		login           string // mm2doctor's own. Without one, MirrorMaker 2 is anonymous too.
		hidesSuperUsers bool
		acls            []snapshot.Acl
		wantCommand     string // "" for no finding
	}{
		{"only the application may read", "", false, []snapshot.Acl{application}, "--add --allow-principal User:ANONYMOUS --operation Read --group app-00"},
		{"it may be a super user", "", true, []snapshot.Acl{application}, ""},
		{"the group has no ACL", "", false, nil, ""},
		{"a DENY beats an ALLOW", "", false, []snapshot.Acl{rule("ALLOW", "ANONYMOUS", "READ", "*"), rule("DENY", "ANONYMOUS", "READ", "app-00")},
			"--remove --force --deny-principal User:ANONYMOUS"},
		{"a DENY for everyone", "User:ops", false, []snapshot.Acl{application, rule("DENY", "*", "READ", "app-00")}, "--remove --force --deny-principal 'User:*'"},
		{"it may share the application's principal", "User:ops", false, []snapshot.Acl{application}, ""},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-306/bundle.json")
		s.Flows[0].Principal, s.Clusters[1].Principal, s.Clusters[1].Acls = snapshot.Principals{}, c.login, snapshot.KnownFact(c.acls)
		flows.EditFact(&s.Clusters[1].Settings, func(settings *[]snapshot.ConfigEntry) {
			at := slices.IndexFunc(*settings, func(e snapshot.ConfigEntry) bool { return e.Key == "super.users" })
			(*settings)[at] = snapshot.ConfigEntry{Key: "super.users", Hidden: c.hidesSuperUsers}
		})
		flows.EditFact(&s.Flows[0].CheckpointSummary, func(summary *snapshot.CheckpointSummary) { // so that no commit is overdue
			for i, c := range summary.Newest {
				summary.Newest[i] = snapshot.Checkpoint{Group: c.Group, Topic: c.Topic, Partition: c.Partition, Upstream: c.Upstream,
					Downstream: c.Downstream, Time: s.TakenAt}
			}
		})
		r, _ := engine.Run(s, engine.Options{})
		var steps []finding.FixStep
		for _, f := range r.Findings {
			if f.Code == 306 || f.Code == 602 {
				steps = append(steps, f.Fixes[0].Steps...)
			}
		}
		if hasFix := len(steps) > 0; hasFix != (c.wantCommand != "") || hasFix && !strings.Contains(steps[0].PlainCommand(), c.wantCommand) {
			t.Errorf("%s: want %q first: %+v", c.name, c.wantCommand, steps)
		}
	}
}
