package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// settingsOf returns what the leading fix of a finding sets.
func settingsOf(f *finding.Finding) (names []string) {
	for _, step := range f.Fixes[0].Steps {
		for _, set := range step.Properties {
			names = append(names, set.Name)
		}
	}
	return names
}

// The snapshots are of Kafka 3.9.1 with two-way flows and prefixes, before and after billing was excluded from east->west.
// It has a commit in orders on each cluster, and has never had members.
func TestTwoWaySyncAsksForTheHome(t *testing.T) {
	for _, c := range []struct {
		name, snapshot, code string
		home                 string
		severity             finding.Severity
		sets                 []string
	}{
		{name: "both flows sync", snapshot: "both-sync", code: "MM2D-310", severity: finding.Warning},
		{name: "at home on west", snapshot: "both-sync", code: "MM2D-310", home: "west", severity: finding.Warning, sets: []string{"east->west.groups.exclude"}},
		{name: "at home on east", snapshot: "both-sync", code: "MM2D-310", home: "east", severity: finding.Warning, sets: []string{"west->east.groups.exclude"}},
		{name: "excluded", snapshot: "excluded", code: "MM2D-203", severity: finding.Warning},
		{name: "excluded at home", snapshot: "excluded", code: "MM2D-203", home: "east", severity: finding.Error,
			sets: []string{"east->west.groups.exclude", "west->east.groups.exclude"}}, // in one edit with the fix of MM2D-310
	} {
		s := flows.ReadSnapshot(t, "diagnose/engine/testdata/two-way-"+c.snapshot+".json")
		s.Scope.Groups = []string{"billing"}
		if c.home != "" {
			s.Scope.Homes = snapshot.DeclaredHomes{{Matches: func(string) bool { return true }, Clusters: []string{c.home}}}
		}
		r, _ := Run(s, Options{})
		f := flows.FindingOf(r, c.code)
		if f == nil {
			t.Fatalf("%s: no %s", c.name, c.code)
		}
		asks := strings.HasPrefix(f.Fixes[0].Text, "Where does billing run?")
		if f.Severity != c.severity || !slices.Equal(settingsOf(f), c.sets) || asks != (c.home == "") {
			t.Errorf("%s: %s that sets %q: %s", c.name, f.Severity, settingsOf(f), f.Fixes[0].Text)
		}
	}
}

func TestStoredTasksOfDisabledFlowAreAWarning(t *testing.T) {
	for _, hasTasks := range []bool{false, true} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/near.json")
		f := &s.Flows[0]
		f.Workers = []snapshot.Worker{{Cluster: f.Target}, {Cluster: f.Source, IsOpposite: true, HasTasksOfDisabledFlow: hasTasks, AreTasksOrphaned: hasTasks}}
		r, _ := Run(s, Options{})
		found := flows.FindingOf(r, "MM2D-608")
		if isFound := found != nil; isFound != hasTasks {
			t.Fatalf("with tasks = %t: finding %+v", hasTasks, found)
		}
		want := []string{f.Target + "->" + f.Source + ".emit.heartbeats.enabled"}
		if hasTasks && (found.Slug != slugs.DisabledFlowHasTasks || found.Severity != finding.Warning || !slices.Equal(settingsOf(found), want)) {
			t.Errorf("%s %s sets %q, want %q", found.Severity, found.Slug, settingsOf(found), want)
		}
	}
}

func TestConverterFixLeavesHeadersAloneBesideATransform(t *testing.T) {
	for _, transforms := range []string{"", "origin"} {
		s := flows.OnConnect(t)
		s.Flows[0].RunningConfig = snapshot.Fact[snapshot.ConnectorConfigs]{}
		flows.EditFact(&s.Flows[0].FileConfig, func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Source, mm2.KeyValueConverter, "org.apache.kafka.connect.json.JsonConverter")
			flows.SetConfig(&c.Source, mm2.KeyTransforms, transforms)
		})
		r, _ := Run(s, Options{})
		commands := ""
		for _, step := range flows.FindingOf(r, "MM2D-210").Fixes[0].Steps {
			commands += step.Command
		}
		if !strings.Contains(commands, mm2.KeyValueConverter) || strings.Contains(commands, mm2.KeyHeaderConverter) != (transforms == "") {
			t.Errorf("with transforms = %q: %s", transforms, commands)
		}
	}
}

func TestConnectorThatLoopsIsNamed(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-122/bundle.json")
	f := &s.Flows[0]
	f.Mode, f.ConnectURL, f.SourceConnector = mm2.ModeConnect, "http://connect:8083", "loop"
	r, _ := Run(s, Options{})
	found := flows.FindingOf(r, "MM2D-122")
	fix := found.Fixes[0]
	if found.Subject.Connector != "loop" || !strings.Contains(fix.Text, "If not, delete it.") || !strings.Contains(fix.Steps[0].Command, "/connectors/loop") {
		t.Errorf("connector %q: %s %+v", found.Subject.Connector, fix.Text, fix.Steps)
	}
}

// The fix of a mistake in the file ends with a restart, which is what runs the stored tasks.
func TestStoredTasksOfDisabledFlowRaiseNoMistakeInTheFile(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-608/near.json")
	f := &s.Flows[0]
	f.Workers = []snapshot.Worker{{Cluster: f.Target}, {Cluster: f.Source, IsOpposite: true, HasTasksOfDisabledFlow: true, AreTasksOrphaned: true}}
	s.LintFindings = snapshot.KnownFact([]snapshot.LintFinding{
		{Code: int(codes.UnknownKey), Slug: slugs.MisspeltKey, Severity: "error", Flow: f.Name(), Key: "refresh.topic.interval.seconds", Cause: "no such key"},
	})
	if r, _ := Run(s, Options{}); r.Summary.Warnings != 1 || r.Findings[0].Slug != slugs.DisabledFlowHasTasks {
		t.Errorf("%d warnings: %s", r.Summary.Warnings, flows.IndexSeverities(r))
	}
}
