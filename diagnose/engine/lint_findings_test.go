package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestLintFindingsAreMergedWithDiagnosis(t *testing.T) {
	const broken, well = "301/bundle", "301/near"
	for _, tc := range []struct {
		name     string
		of       string
		remark   snapshot.LintFinding
		accepted string
		verdict  finding.Verdict
		want     string // slug and severity of the first finding, "" for none
		n        int
		cause    string // slug of the first finding's cause
	}{
		{"the same fact", broken, snapshot.LintFinding{Code: 301, Slug: "group-offset-sync-disabled", Severity: "error", File: "m", Line: 7}, "", finding.VerdictBroken, "group-offset-sync-disabled error", 1, ""},
		{"the same fact, accepted in the file", broken, snapshot.LintFinding{Code: 301, Slug: "group-offset-sync-disabled", Severity: "error", File: "m", Line: 7, SuppressionReason: "why not"}, "", finding.VerdictHealthy, "", 0, ""},
		{"its cause", broken, snapshot.LintFinding{Code: 507, Slug: "misspelt-key", Severity: "error", File: "m", Line: 7, Key: "sync.group.offset.enabled", Setting: mm2.KeySyncGroupOffsetsEnabled, Cause: "x"}, "", finding.VerdictBroken, "group-offset-sync-disabled error", 1, "misspelt-key"},
		{"a cause that somebody accepts is none", broken, snapshot.LintFinding{Code: 507, Slug: "misspelt-key", Severity: "error", Setting: mm2.KeySyncGroupOffsetsEnabled, SuppressionReason: "old"}, "", finding.VerdictBroken, "group-offset-sync-disabled error", 1, ""},
		{"another flow's", broken, snapshot.LintFinding{Code: 507, Slug: "misspelt-key", Severity: "error", Setting: mm2.KeySyncGroupOffsetsEnabled, Flow: "x->y"}, "", finding.VerdictBroken, "group-offset-sync-disabled error", 1, ""},
		{"an error without an effect, in trouble", broken, snapshot.LintFinding{Code: 504, Slug: "malformed-value", Severity: "error", Cause: "x"}, "", finding.VerdictBroken, "group-offset-sync-disabled error", 2, ""},
		{"an error without an effect, all well", well, snapshot.LintFinding{Code: 504, Slug: "malformed-value", Severity: "error", Cause: "x"}, "", finding.VerdictHealthy, "malformed-value info", 1, ""},
		{"a danger, all well", well, snapshot.LintFinding{Code: 515, Slug: "identity-fan-in", Severity: "warning", Cause: "x"}, "", finding.VerdictDegraded, "identity-fan-in warning", 1, ""},
		{"a danger is never an error", well, snapshot.LintFinding{Code: 515, Slug: "identity-loop", Severity: "error", Cause: "x"}, "", finding.VerdictDegraded, "identity-loop warning", 1, ""},
		{"a remark of check", well, snapshot.LintFinding{Code: 518, Slug: "two-way-flows", Severity: "info", Cause: "x"}, "", finding.VerdictHealthy, "", 0, ""},
		{"the chain has judged it", well, snapshot.LintFinding{Code: 301, Slug: "group-offset-sync-disabled", Severity: "error", Cause: "x"}, "", finding.VerdictHealthy, "", 0, ""},
		{"known bugs are the chain's", well, snapshot.LintFinding{Code: 601, Slug: "version-known-bugs", Severity: "warning", Cause: "x"}, "", finding.VerdictHealthy, "", 0, ""},
		{"the settings accept it", broken, snapshot.LintFinding{}, "group-offset-sync-disabled", finding.VerdictHealthy, "", 0, ""},
	} {
		name := map[string]string{broken: "fixtures/expected/codes/MM2D-301/bundle.json", well: "fixtures/expected/codes/MM2D-302/near.json"}[tc.of]
		s := *flows.ReadSnapshot(t, name)
		s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{tc.remark})
		if tc.remark.Slug == "" {
			s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{})
		}
		r, _ := Run(&s, Options{AcceptReason: func(f *finding.Finding) string {
			if string(f.Slug) == tc.accepted {
				return "a reason"
			}
			return ""
		}})
		first, cause := "", ""
		if len(r.Findings) > 0 {
			f := r.Findings[0]
			first = string(f.Slug) + " " + f.Severity.String()
			if len(f.CausedBy) > 0 {
				cause = string(f.CausedBy[0].Slug)
			}
		}
		if r.Summary.Verdict != tc.verdict || first != tc.want || len(r.Findings) != tc.n || cause != tc.cause {
			t.Errorf("%s: %s, first %q of %d, caused by %q", tc.name, r.Summary.Verdict, first, len(r.Findings), cause)
		}
		for _, row := range r.Partitions {
			if tc.verdict == finding.VerdictHealthy && row.Disposition == finding.DispositionFaulty {
				t.Errorf("%s: %s is faulty in a healthy flow", tc.name, row.Group)
			}
		}
	}
}

// Without a configuration file, the rules on effective settings are applied to the configuration that MirrorMaker 2 stored.
func TestStoredConfigIsLintedWithoutFile(t *testing.T) {
	s := *flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-302/near.json")
	s.Flows = append([]snapshot.Flow(nil), s.Flows...)
	for i := range s.Flows {
		c := s.Flows[i].RunningConfig.ValueOr(snapshot.ConnectorConfigs{Enabled: true})
		c.Checkpoint = append([]snapshot.ConfigEntry{{Key: "refresh.groups.enabled", Value: "false"}}, c.Checkpoint...)
		s.Flows[i].RunningConfig = snapshot.KnownFact(c)
	}
	has := func() (out finding.Finding) {
		r, _ := Run(&s, Options{})
		for _, f := range r.Findings {
			if f.Slug == "refresh-disabled" {
				out = f
			}
		}
		return out
	}
	if f := has(); f.Severity != finding.Warning || f.Subject.Connector != "MirrorCheckpointConnector" || f.Subject.Key != "refresh.groups.enabled" || f.Subject.File != "" {
		t.Errorf("%+v", f)
	}
	s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{}) // a file was linted and has no findings
	if f := has(); f.Slug != "" {
		t.Errorf("%+v", f)
	}
}

func TestInvalidSettingLeadsIfTheFlowNeverWorked(t *testing.T) {
	for bundle, leads := range map[string]bool{"MM2D-005": true, "MM2D-101": true, "MM2D-301": false} {
		s := *flows.ReadSnapshot(t, "fixtures/expected/codes/"+bundle+"/bundle.json")
		s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{
			{Code: 504, Slug: "malformed-value", Severity: "error", File: "m", Line: 7, Key: "b.producer.acks", Cause: "x"},
		})
		r, _ := Run(&s, Options{})
		if first := r.Findings[0]; (first.Subject.Key == "b.producer.acks") != leads {
			t.Errorf("%s: %s leads", bundle, first.Slug)
		}
	}
}

func TestUnintendedSettingIsNamedInAHealthyVerdict(t *testing.T) {
	for _, found := range []snapshot.LintFinding{
		{Code: 507, Slug: "unknown-key", Severity: "warning", Key: "topics.rename.format", Cause: "topics.rename.format is ignored."},
		{Code: 210, Slug: "converter-missing", Severity: "warning", Key: "header.converter", Cause: "There is no header.converter."},
		{Code: 502, Slug: "malformed-line", Severity: "error", Key: "topics.exclude", Cause: "topics.exclude ends on its first line."},
		{Code: 504, Slug: "malformed-value", Severity: "error", Key: "spec.target.config.acks", Cause: "spec.target.config.acks is null."},
	} {
		s := *flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-302/near.json")
		s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{found})
		if r, _ := Run(&s, Options{}); r.Summary.Verdict != finding.VerdictHealthy || !strings.Contains(strings.Join(r.Summary.Remarks, " "), found.Key) {
			t.Errorf("%s: %+v", found.Key, r.Summary)
		}
	}
}

func TestWrongProtocolIsFixedWithItsPrefix(t *testing.T) {
	for mode, want := range map[mm2.DeploymentMode]string{
		mm2.ModeDedicated: "{a.security.protocol SSL}",
		mm2.ModeConnect:   `"source.cluster.security.protocol":"SSL"`,
	} {
		s := *flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-002/bundle.json")
		s.Flows, s.Clusters = slices.Clone(s.Flows), slices.Clone(s.Clusters)
		s.Flows[0].Mode = mode
		s.Clusters[0].ConnectionFailure = &snapshot.ConnectionFailure{Code: 2, Advice: "x", ProtocolKey: "a.security.protocol", Protocol: "SSL"}
		r, _ := Run(&s, Options{})
		if got := fmt.Sprint(r.Findings[0].Fixes[0].Steps); !strings.Contains(got, want) {
			t.Errorf("%s: %s", mode, got)
		}
	}
}

func TestMisplacedKeyOfRunningConnectorIsFixedByCommand(t *testing.T) {
	s := *flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-301/bundle.json")
	s.Flows = slices.Clone(s.Flows)
	s.Flows[0].Mode = mm2.ModeConnect
	for connector, want := range map[string]string{"source": "curl ", "": "in the other connector"} {
		s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{{
			Code: 507, Slug: "unknown-key", Severity: "warning", Connector: connector, Setting: mm2.KeySyncGroupOffsetsEnabled,
			Fixes: []snapshot.LintFix{{Mode: mm2.ModeConnect, Text: "Move it.", Where: "in the other connector"}},
		}})
		r, _ := Run(&s, Options{})
		if got := fmt.Sprint(r.Findings[0].Fixes[0].Steps); !strings.Contains(got, want) {
			t.Errorf("connector %q: %s", connector, got)
		}
	}
}
