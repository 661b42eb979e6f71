package planner_test

import (
	"errors"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

func failing(failure planner.ReadFailure) lookupFunc {
	return answering(planner.TranslationResult{Failure: &failure})
}

func TestUntranslatedOffsets(t *testing.T) {
	noEvidence := changes{absentSyncs, absentCheckpoints}
	leave := planner.Selection{Options: plan.Options{Fallback: plan.FallbackLeave}}
	recreated := fromEntry(func(e *statefile.Entry) { e.TargetTopicID = "earlier" }).State

	checkScenarios(t, []scenario{
		{
			name:    "no evidence",
			changes: noEvidence,
			lookup:  answering(planner.TranslationResult{}),
			says:    "no offset sync, no checkpoint and no matching records",
		},
		{
			name:    "read failed",
			changes: noEvidence,
			sel:     planner.Selection{Options: fromEarliest},
			lookup:  failing(planner.ReadFailure{Reason: "no answer"}),
			says:    "cannot determine the translation",
		},
		{
			name:   "read denied",
			lookup: failing(planner.ReadFailure{Reason: "not authorized", Denied: true}),
			says:   "grant the ACLs",
		},
		{
			name:   "old record format",
			lookup: failing(planner.ReadFailure{Reason: "message format v1", OldFormat: true}),
			says:   "message.format.version",
		},
		{
			name:    "over the budget",
			changes: noEvidence,
			lookup:  answering(planner.TranslationResult{OverBudget: true}),
			says:    "the read budget ran out",
		},
		{
			name:    "target log not read",
			changes: changes{topic(onB, func(t *snapshot.Topic) { unread(&t.Partitions[1].End) })},
			lookup:  only(planner.TranslationResult{}),
			says:    "the log start and end offsets of a.orders-1",
		},
		{
			name:    "timestamp not looked up",
			changes: noEvidence,
			sel:     planner.Selection{Options: plan.Options{Fallback: "timestamp:2023-11-14T00:00:00Z"}},
			lookup:  notFound,
			says:    "the first offset of a.orders-1 at or after",
		},
		{
			name:    "left unchanged",
			changes: noEvidence,
			sel:     leave,
			lookup:  notFound,
			says:    "reason: no records were read",
		},
		{
			name:    "not left unchanged if the source was not read",
			changes: noEvidence,
			sel:     leave,
			lookup:  answering(planner.TranslationResult{SourceError: errors.New("no answer")}),
			says:    "cannot determine the translation",
		},
		{
			name:   "refuted offset syncs",
			lookup: matching(func(m *search.Translation) { m.Verdict, m.AreSyncsRefuted = search.Unverified, true }),
			says:   "records contradict",
		},
		{
			name:   "stale offset syncs",
			lookup: answering(planner.TranslationResult{HasStaleSyncs: true, Reason: "no sync fits"}),
			says:   "truncated or recreated",
		},
		{
			name:   "target recreated since the state file",
			sel:    planner.Selection{EarlierState: recreated},
			lookup: between(350, 499),
			says:   "recreated since the state file was saved",
		},
	})
}
