package planner_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/render"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func assuming(a proof.Assumptions) planner.TranslationResult {
	return planner.TranslationResult{Target: log500, RecordMatch: exactAt(400, proved.WithAssumptions(a))}
}

func TestAcceptAdmitsOnlyDeletedOrigins(t *testing.T) {
	const deleted = proof.AssumeDeletedOriginsConsumed
	accept := []string{plan.AcceptOriginsDeleted}
	for _, c := range []struct {
		assumptions proof.Assumptions
		accept      []string
		want        plan.Action
	}{
		{deleted, nil, plan.ActionRefused},
		{deleted, accept, plan.ActionCommit},
		{deleted | proof.AssumeOnlyReplicas, accept, plan.ActionRefused},
		{deleted | proof.AssumeEarlierReplicator, accept, plan.ActionRefused},
	} {
		sel := planner.Selection{Options: plan.Options{RequireProof: true, Accept: c.accept}}
		g := groupOf(t, build(t, snapshotWith(), sel, only(assuming(c.assumptions))), "payments")
		if isSuggested := strings.Contains(g.Fix, "--accept origins-deleted"); g.Action != c.want || isSuggested != (c.accept == nil) {
			t.Errorf("%+v: %s, %s", c, g.Action, g.Fix)
		}
	}
}

func TestUnreadRangesComeWithABudget(t *testing.T) {
	answer := assuming(proof.AssumeOnlyReplicas)
	answer.UnreadBytes, answer.Budget.SpentBytes = 300<<20, 100<<20
	c := build(t, snapshotWith(), planner.Selection{}, only(answer)).Caveats[0]
	want := []plan.CaveatSubject{{Topic: "orders", Partitions: []int32{1}, Bytes: 300 << 20}}
	if c.Kind != plan.CaveatUnreadRanges || c.ReadBudget != "2GB" || !reflect.DeepEqual(c.Subjects, want) {
		t.Errorf("%+v", c)
	}
}

func TestAdvisedBudgetIsNeverSmaller(t *testing.T) {
	answer := assuming(proof.AssumeOnlyReplicas)
	answer.UnreadBytes, answer.Budget = 10<<20, planner.BudgetUse{SpentBytes: 110 << 20, MaxBytes: 1 << 30, IsTimeShort: true}
	c := build(t, snapshotWith(), planner.Selection{}, only(answer)).Caveats[0]
	if c.ReadBudget != "1GB" || !strings.Contains(c.Message, "no time limit") {
		t.Errorf("%+v", c)
	}
}

func TestSkippedIsUnknownBesideASuspectRange(t *testing.T) {
	for _, sign := range []proof.Assumptions{proof.AssumeEarlierReplicator, proof.AssumeUnknownProducerIsLater} {
		p := build(t, snapshotWith(), planner.Selection{}, only(assuming(sign)))
		if len(p.Findings) != 1 || p.Findings[0].Slug != slugs.SuspectRecords || !strings.Contains(render.PlanSummaryLine(p), "unknown skipped") {
			t.Errorf("%s: %+v", render.PlanSummaryLine(p), p.Findings)
		}
	}
}

func TestSignsOfARecreatedTargetMakeSkippedUnknown(t *testing.T) {
	otherIsShort := topic(1, func(t *snapshot.Topic) { t.Partitions[0].End = snapshot.KnownFact(int64(10)) })
	doubted := bounded.WithAssumptions(proof.AssumeSyncsCurrent)
	for name, c := range map[string]struct {
		snap  *snapshot.Snapshot
		match *search.Translation
		want  proof.Grade
	}{
		"no sign":           {snapshotWith(), nil, bounded},
		"records differ":    {snapshotWith(), &search.Translation{AreSyncsRefuted: true}, doubted},
		"another partition": {snapshotWith(otherIsShort), nil, doubted},
		"records match":     {snapshotWith(otherIsShort), exactAt(400, proved), proved},
	} {
		answer := planner.TranslationResult{Target: log500, RecordMatch: c.match, SyncBounds: &planner.SyncBounds{Low: 350, High: 450},
			Account: accountOf(proof.OffsetPair{Source: 349, Target: 349}, proof.OffsetPair{Source: 450, Target: 450})}
		r := rowOf(t, build(t, c.snap, planner.Selection{}, only(answer)), "payments", 1)
		if r.Grade != c.want || r.IsSkippedUnknown() != (c.want == doubted) {
			t.Errorf("%s: %+v", name, r)
		}
	}
}

func TestStateOfAnotherFlowIsReported(t *testing.T) {
	own := plan.StateFromPlan(build(t, snapshotWith(), planner.Selection{}, nil))
	for state, want := range map[*statefile.State]string{
		own: "",
		{Flow: "x->y", SourceID: own.SourceID, TargetID: own.TargetID}: "",
		{Flow: "a->c"}: "the state file is not used: it is for flow a->c, not a->b",
		{Flow: "a->b", SourceID: "s", TargetID: "t"}: "the state file proves nothing: it is for the clusters s and t",
	} {
		got := ""
		for _, c := range build(t, snapshotWith(), planner.Selection{EarlierState: state}, nil).Caveats {
			if c.Kind == plan.CaveatUnusedState {
				got, _, _ = strings.Cut(c.Message, ";")
			}
		}
		if got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestStateOfOtherFlowsNamesThemAll(t *testing.T) {
	const want = "is for flows a->c, c->b, not a->b"
	file := statefile.Flows{{Flow: "c->b"}, {Flow: "a->c"}}
	for name, sel := range map[string]planner.Selection{
		"while the source lives": {EarlierState: file[0], EarlierStates: file},
		"after its loss":         {SourceLost: true, State: file[0], OtherStates: file},
	} {
		if got := fmt.Sprintf("%+v", *build(t, snapshotWith(), sel, nil)); !strings.Contains(got, want) {
			t.Errorf("%s: the plan does not say %q: %s", name, want, got)
		}
	}
}
