package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestLagReplacesOnlyARangeThatSaysNothing(t *testing.T) {
	row := func(basis plan.TranslationMethod, least, most int64) *plan.Row {
		return &plan.Row{Basis: basis, TargetOffset: new(int64(100)), TargetLogEnd: 600, Duplicates: least, MaxDuplicates: most}
	}
	var totals plan.DuplicateTotals
	totals.Add(row(plan.BySyncs, 0, 99))
	totals.Add(row(plan.ByState, 7, 7))
	if want := (plan.DuplicateTotals{Min: 7, Max: 106, Lag: 1000}); totals != want {
		t.Errorf("got %+v, want %+v", totals, want)
	}

	totals.Add(row(plan.ByCheckpoint, 0, 500))
	for isSourceLost, want := range map[bool]string{
		false: "7-106, and an unknown part of the lag on b in the other partitions, 500 offsets",
		true:  "at least 7; at most the lag on b, 1,500 offsets",
	} {
		if got := DescribeUncounted(totals, "b", isSourceLost); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyExactOffsetsAreCalledCorrect(t *testing.T) {
	for kept, want := range map[plan.KeptOffsets]string{
		{Correct: 3}:               "already correct",
		{LeftByMM2: 3}:             "as MirrorMaker 2 left them",
		{Correct: 2, Other: 1}:     "already set",
		{Correct: 2, LeftByMM2: 1}: "already set (1 as MirrorMaker 2 left it)",
	} {
		if got := KeptLabel(kept); got != want {
			t.Errorf("%+v: got %q, want %q", kept, got, want)
		}
	}
}

func TestStartStepsNameEveryTopicToCreate(t *testing.T) {
	missing := plan.Caveat{Kind: plan.CaveatMissingProducerTopics}
	for _, topic := range strings.Fields("a b c d e f") {
		missing.Subjects = append(missing.Subjects, plan.CaveatSubject{Topic: topic, Partitions: []int32{0, 1}})
	}
	p := &plan.Plan{To: plan.Cluster{Alias: "dr"}, Summary: plan.Summary{ToCommit: 1}, Caveats: []plan.Caveat{missing},
		Groups: []plan.Group{{TargetGroup: "billing"}}}
	const want = "create on dr, with their partition counts: a (2), b (2), c (2), d (2), e (2), f (2)"
	if got := startSteps(p, nil)[0].text; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStartStepsNameWhatMustWait(t *testing.T) {
	accepted := []plan.Row{{Topic: "orders", TargetTopic: "orders", Action: plan.ActionCommit, TargetOffset: new(int64(5))}}
	p := &plan.Plan{To: plan.Cluster{Alias: "b"}, Summary: plan.Summary{ToCommit: 1}, Groups: []plan.Group{
		{TargetGroup: "billing", Action: plan.ActionCommit, Rows: accepted, Persistence: plan.OverwriteForecast{Status: plan.StatusOverwritten}},
		{TargetGroup: "audit", Action: plan.ActionRefused},
	}}
	steps := startSteps(p, groupsUnreadyByPlan(p))
	want := []string{
		"make sure that MirrorMaker 2 is stopped: it can overwrite these offsets",
		"start the consumers on b. Do not start audit yet",
		"then start the producers",
	}
	if len(steps) != len(want) {
		t.Fatalf("the steps are %+v", steps)
	}
	for i := range want {
		if steps[i].text != want[i] {
			t.Errorf("step %d is %q, want %q", i+1, steps[i].text, want[i])
		}
	}
	if steps := startSteps(p, []string{"billing", "audit"}); steps != nil {
		t.Errorf("without a ready group, the steps are %+v", steps)
	}
}

// A checkpoint in one topic does not show which others a group consumes.
func TestStartStepsOfASelectionFromCheckpoints(t *testing.T) {
	row := plan.Row{Topic: "orders", TargetTopic: "orders", SourceOrigin: plan.FromCheckpoint, Action: plan.ActionCommit, TargetOffset: new(int64(5))}
	p := &plan.Plan{To: plan.Cluster{Alias: "b"}, Scope: plan.Scope{TotalGroups: 3}, Summary: plan.Summary{ToCommit: 1}}
	p.Groups = []plan.Group{{TargetGroup: "billing", Rows: []plan.Row{row}}}
	if got, want := startSteps(p, nil)[0].text, "start the consumers of billing on b, with auto.offset.reset=earliest"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSkipOfARefusedGroupIsConditionalIfItRunsOnTheTarget(t *testing.T) {
	for code, want := range map[finding.Code]bool{codes.RefusedActiveGroup: true, codes.PlanStale: false} {
		refused := []plan.Row{{Action: plan.ActionRefused, CurrentImpact: &plan.OffsetImpact{Skipped: 50, IsExact: true}}}
		out := newPrinter(&plan.Plan{To: plan.Cluster{Alias: "b"}, Groups: []plan.Group{{RefusalCode: code, Rows: refused}}}, Options{})
		out.writeTotals(nil)
		text := strings.Join(strings.Fields(out.String()), " ")
		if !strings.Contains(text, "at least 50 records") || strings.Contains(text, "unless the consumers on b have processed them") != want {
			t.Errorf("%v: %s", code, text)
		}
	}
}
