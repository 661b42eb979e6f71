package fetch

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// stateAfterTranslating returns a state file in which group g is at offset 250.
func stateAfterTranslating(t *testing.T, w *testFlow) *statefile.State {
	ledgers := &Ledgers{}
	answers, _ := locate(t, w, []planner.TranslationRequest{w.position("g", 0, 250)}, Options{CompareRecords: true, Ledgers: ledgers})
	s, found := &statefile.State{Ledgers: ledgers.Export()}, answers[0].RecordMatch
	s.Positions = []statefile.Entry{{
		Group: "g", Topic: "orders", TargetTopic: "a.orders",
		TopicID: s.Ledgers[0].Source.TopicID, TargetTopicID: s.Ledgers[0].Target.TopicID,
		Offset: 250, Target: found.Offset, Verdict: exactness.Exact, Grade: found.Safe.Grade(), IsCertified: true,
	}}
	return s
}

func TestStoredTranslationOfAnUnchangedCommitNeedsNoRead(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 450, every: 100, hasOnlyReplicas: true})
		request, ledgers := w.position("g", 0, 250), LedgersOf(stateAfterTranslating(t, w))
		request.CompareOffsets = []int64{201}
		for range 2 { // cutover plans twice
			answers, stats := locate(t, w, []planner.TranslationRequest{request}, Options{CompareRecords: true, Ledgers: ledgers})
			found, fetches := answers[0].RecordMatch, stats.UsageByCluster["a"].Fetches+stats.UsageByCluster["b"].Fetches
			if found.Offset != 250 || found.Verdict != search.Exact || found.Safe.Grade().Level != proof.Proved || fetches != 0 {
				t.Errorf("%+v after %d fetches", found, fetches)
			}
			if want := (plan.OffsetImpact{Offset: 201, Duplicates: 49, IsExact: true}); answers[0].Impacts[0] != want {
				t.Errorf("%+v", answers[0].Impacts)
			}
		}
	})
}

func TestStoredTranslationStandsInWithoutBudgetOnlyIfValid(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 450, every: 100, hasOnlyReplicas: true})
		const atSync = 201
		for name, c := range map[string]struct {
			change       func(*statefile.Entry, *statefile.Ledger)
			commit, want int64
		}{
			"unchanged":        {nil, 250, 250},
			"advanced":         {nil, 270, 250},
			"beyond next sync": {nil, 320, 301},
			"rewound":          {nil, 240, atSync},
			"another group":    {func(e *statefile.Entry, _ *statefile.Ledger) { e.Group = "other" }, 250, atSync},
			"uncertified":      {func(e *statefile.Entry, _ *statefile.Ledger) { e.IsCertified = false }, 250, atSync},
			"above the syncs":  {func(e *statefile.Entry, _ *statefile.Ledger) { e.Target = 310 }, 250, atSync},
			"earlier topic":    {func(e *statefile.Entry, _ *statefile.Ledger) { e.TopicID = "old" }, 250, atSync},
			"in doubt":         {func(e *statefile.Entry, _ *statefile.Ledger) { e.Harm.Doubt = "another producer" }, 250, atSync},
			"source recreated": {func(_ *statefile.Entry, l *statefile.Ledger) { l.Source.TopicID = "old" }, 250, atSync},
			"target unchecked": {func(_ *statefile.Entry, l *statefile.Ledger) { l.Target.Epoch++ }, 250, atSync},
			"target shrunk":    {func(_ *statefile.Entry, l *statefile.Ledger) { l.Target.End++ }, 250, atSync},
			"source shrunk":    {func(_ *statefile.Entry, l *statefile.Ledger) { l.Source.End++ }, 250, atSync},
		} {
			s := stateAfterTranslating(t, w)
			if c.change != nil {
				c.change(&s.Positions[0], &s.Ledgers[0])
			}
			o := Options{CompareRecords: true, Ledgers: LedgersOf(s), Budget: ReadBudget{Bytes: 1, spent: 1}}
			answers, _ := locate(t, w, []planner.TranslationRequest{w.position("g", 0, c.commit)}, o)
			found, _ := answers[0].BestTranslation(c.commit)
			if found.Offset != c.want || found.MaxDuplicates < c.commit-c.want || found.Safe.Grade().IsAssumedOrUnverified() {
				t.Errorf("%s: %+v", name, found)
			}
		}
	})
}
