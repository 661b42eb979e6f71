package planner_test

import (
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// The checkpoint of payments translates 400 to 301.
func TestJournalKeepsOnlyTheOffsetThatItProves(t *testing.T) {
	type entry struct {
		source, target  int64
		afterCheckpoint time.Duration
	}
	for name, c := range map[string]struct {
		current  int64
		journals []entry // newest first
		options  plan.Options
		isKept   bool
	}{
		"at the checkpoint's source offset":    {current: 400, journals: []entry{{400, 400, -time.Hour}}, isKept: true},
		"consumed further since":               {current: 380, journals: []entry{{380, 380, -time.Hour}}, isKept: true},
		"checkpoint is older":                  {current: 420, journals: []entry{{420, 420, time.Minute}}, isKept: true},
		"later plan was not written":           {current: 380, journals: []entry{{400, 400, 0}, {380, 380, -time.Hour}}, isKept: true},
		"rewound since":                        {current: 420, journals: []entry{{420, 420, -time.Hour}}},
		"too close to tell which is older":     {current: 420, journals: []entry{{420, 420, time.Second}}},
		"rewound according to a later journal": {current: 420, journals: []entry{{410, 410, time.Hour}, {420, 420, time.Minute}}},
		"commit is above the journal":          {current: 401, journals: []entry{{400, 400, 0}}},
		"commit is below the journal":          {current: 399, journals: []entry{{400, 400, 0}}},
		"beyond the log end":                   {current: 600, journals: []entry{{400, 600, 0}}},
		"proof required":                       {current: 400, journals: []entry{{400, 400, 0}}, options: requireProof},
	} {
		s := snapshotWith(oneOffset, sourceLost, targetOffset(c.current))
		targetTopicID := rowOf(t, build(t, s, withoutSource, notFound), "payments", 1).TargetTopicID
		var journaled []planner.JournaledOffset
		for _, e := range c.journals {
			journaled = append(journaled, planner.JournaledOffset{
				StoredProof:   snapshot.StoredProof{Group: "payments", Topic: "orders", Partition: 1, SourceOffset: e.source, SafeOffset: e.target},
				Grade:         proof.Grade{Level: proof.Proved},
				TargetTopicID: targetTopicID,
				ReadAt:        s.Flows[0].CheckpointSummary.OrZero().Newest[0].Time + e.afterCheckpoint.Milliseconds(),
			})
		}
		draft := draftOf(t, s, withOptions(withoutSource, c.options))
		draft.SetJournaledOffsets(journaled)
		var answers []planner.TranslationResult
		for _, request := range draft.OffsetsToTranslate() {
			answers = append(answers, notFound(request))
		}

		row := rowOf(t, planner.Build(draft, answers, finding.ToolInfo{}), "payments", 1)
		wantAction, wantOffset := plan.ActionRefused, int64(301)
		if c.isKept {
			wantAction, wantOffset = plan.ActionAlreadyCorrect, c.current
		}
		if row.Action != wantAction || *row.TranslatedOffset() != wantOffset || row.Level != proof.Assumed {
			t.Errorf("%s: %s at %d, %s", name, row.Action, *row.TranslatedOffset(), row.Level)
		}
	}
}
