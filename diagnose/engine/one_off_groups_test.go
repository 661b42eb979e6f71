package engine

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/fixtures/support/alerts"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A CI job has left ci-smoke-38750e47, which MirrorMaker 2 has yet to find.
func TestPendingOneOffGroupGetsALineForItsLike(t *testing.T) {
	const forAll, forOne = "`ignore: [{group: \"ci-smoke-*\", reason: one-off}]`", "`ignore: [{group: ci-smoke-38750e47, reason: one-off}]`"
	for _, c := range []struct {
		other    string
		state    kafka.GroupState
		expected []string
		want     string
	}{
		{other: "ci-smoke-0a1b2c3d", state: kafka.StateEmpty, want: forAll},
		{other: "ci-smoke-0a1b2c3d", state: kafka.StateEmpty, expected: []string{"ci-smoke-0a1b2c3d"}, want: forOne},
		{other: "ci-smoke-0a1b2c3d", state: kafka.StateStable, want: forOne},
		{other: "ci-smoke-reporter", state: kafka.StateEmpty, want: forOne},
		{other: "ci-smoke-4711", state: kafka.StateEmpty, want: forAll},
		{other: "ci-smoke-01", state: kafka.StateEmpty, want: forOne},
		{other: "ci-other", state: kafka.StateStable, want: forAll},
	} {
		s := livedIn(t, "one-off-group")
		for i := range s.Clusters { // a group that is on the target too has been synced
			flows.EditFact(&s.Clusters[i].Groups, func(groups *[]snapshot.Group) {
				*groups = append(*groups, snapshot.Group{ID: c.other, State: snapshot.KnownFact(c.state)})
				slices.SortFunc(*groups, func(a, b snapshot.Group) int { return strings.Compare(a.ID, b.ID) })
			})
		}
		r, _ := Run(s, Options{Expect: lint.Expectations{Groups: c.expected}})
		if got := r.PendingOneOffGroups; len(got) != 1 || got[0].IgnoreLine != c.want {
			t.Errorf("beside %s (%s, expecting %q): %+v", c.other, c.state, c.expected, got)
		}
	}
}

func TestNewJobIsNotOfferedAsAOneOff(t *testing.T) {
	s := livedIn(t, "one-off-group")
	editSourceGroup(s, "ci-smoke-38750e47", func(g *snapshot.Group) { g.ID = "ci-smoke-nightly" })
	r, _ := Run(s, Options{})
	if got := outcomeOfGroup(t, r, "ci-smoke-nightly"); got.Outcome != finding.OutcomePending || len(r.PendingOneOffGroups) > 0 {
		t.Errorf("%s, with the lines %+v", got.Outcome, r.PendingOneOffGroups)
	}
}

func TestScreenHasTheLineForAPendingOneOffGroup(t *testing.T) {
	const advice = "If nobody will start ci-smoke-38750e47 again, put this in .mm2doctor.yaml: `ignore: [{group: \"ci-smoke-*\", reason: one-off}]`."
	screenOf := func(s *snapshot.Snapshot, ignored ...string) string {
		r, _ := Run(s, Options{ReasonToIgnoreGroup: ignoringGroups(ignored...)})
		var screen strings.Builder
		if err := render.WriteText(&screen, r, render.Options{RerunCommand: "mm2doctor diagnose mm2.properties"}); err != nil {
			t.Fatal(err)
		}
		return strings.Join(strings.Fields(screen.String()), " ")
	}
	if screen := screenOf(livedIn(t, "one-off-group"), "workers", "debug-"); !strings.Contains(screen, "Or "+advice) {
		t.Errorf("alone: %s", screen)
	}
	if screen := screenOf(livedIn(t, "one-off-group")); !strings.Contains(screen, advice) {
		t.Errorf("beside a question: %s", screen)
	}
	if screen := screenOf(livedIn(t, "one-off-group", "ci-smoke-38750e47")); strings.Contains(screen, "one-off") {
		t.Errorf("named: %s", screen)
	}
}

func TestOneOffGroupsFireNoCriticalAlert(t *testing.T) {
	for name, c := range map[string]struct {
		snapshot string
		options  Options
		want     []string
	}{
		"pending and in question": {snapshot: "one-off-group"},
		"pending":                 {"one-off-group", Options{ReasonToIgnoreGroup: ignoringGroups("debug-")}, nil},
		"after a resend":          {snapshot: "one-off-groups-after-resend"},
		"ignored":                 {"one-off-groups-after-resend", Options{ReasonToIgnoreGroup: ignoringGroups("debug-", "ci-", "kcat-")}, nil},
		"expected":                {"one-off-group", Options{Expect: lint.Expectations{Groups: []string{"debug-orders"}}}, []string{"MM2DoctorNoOffset"}},
	} {
		c.options.MeasureLag, c.options.LagHistory = true, &lag.History{}
		r, _ := Run(livedIn(t, c.snapshot), c.options)
		if got := criticalAlertsOn(t, r); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q fire", name, got)
		}
	}
}

func criticalAlertsOn(t *testing.T, r *finding.Report) []string {
	t.Helper()
	var metrics strings.Builder
	if err := render.WriteMetrics(&metrics, r, nil); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile("../../docs/monitoring/chart/files/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	rules, err := alerts.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return rules.CriticalOn(metrics.String())
}

// The entries of the settings file have wildcards and no escape, and the screen joins blanks.
func TestLineForAOneOffMatchesNoGroupInUse(t *testing.T) {
	for name, want := range map[string]string{
		"order-*": "", // order-stats runs
		"*":       "",
		"fraud ":  `[{group: "fraud?", reason: one-off}]`,
		"a  b":    `[{group: "a??b", reason: one-off}]`,
		"?raud":   "",
		"peek*":   `[{group: "peek*", reason: one-off}]`,
	} {
		s := livedIn(t, "one-off-group")
		editSourceGroup(s, "debug-orders", func(g *snapshot.Group) { g.ID = name })
		flows.EditFact(&s.Clusters[0].Groups, func(groups *[]snapshot.Group) {
			slices.SortFunc(*groups, func(a, b snapshot.Group) int { return strings.Compare(a.ID, b.ID) })
		})
		r, _ := Run(s, Options{})
		questions := faultsWithCode(r, codes.OffsetBeforeOldestSync)
		if len(questions) != 1 {
			t.Fatalf("%q: %s", name, r.Summary.Text)
		}
		got := ""
		for _, fix := range questions[0].Fixes {
			if _, line, hasLine := strings.Cut(fix.Text, "`ignore: "); hasLine {
				got = strings.TrimSuffix(line, "`.")
			}
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", name, got, want)
		}
	}
}

func TestNoWaitForAGroupWhileTheRefreshIsOff(t *testing.T) {
	for key, c := range map[string]struct{ value, right string }{
		"refresh.groups.enabled":          {"false", "true"},
		"refresh.groups.interval.seconds": {"-1", "600"},
	} {
		s := livedIn(t, "one-off-group")
		for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
			flows.EditFact(configs, func(all *snapshot.ConnectorConfigs) { flows.SetConfig(&all.Checkpoint, key, c.value) })
		}
		r, _ := Run(s, Options{ReasonToIgnoreGroup: ignoringGroups("workers", "debug-")})
		var screen strings.Builder
		if err := render.WriteText(&screen, r, render.Options{}); err != nil {
			t.Fatal(err)
		}
		got := strings.Join(strings.Fields(screen.String()), " ")
		if !strings.Contains(got, key+" is "+c.value) || !strings.Contains(got, key+" = "+c.right) || strings.Contains(got, "Wait") {
			t.Errorf("%s: %s", key, got)
		}
	}
}
