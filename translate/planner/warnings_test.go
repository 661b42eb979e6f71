package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func TestWarningsOfAcceptedOffsets(t *testing.T) {
	lowered := matching(func(m *search.Translation) {
		m.Obstacle = &account.Obstacle{
			Kind:       proof.Unaccounted,
			Proposed:   450,
			Skipped:    account.Count{Min: 1, Max: 5},
			Duplicates: account.Count{Max: 49},
		}
		m.Verdict, m.MaxDuplicates = search.Ambiguous, 49
	})
	recreatedSource := flow(func(f *snapshot.Flow) {
		f.LateFirstRecords = []snapshot.FirstRecordTimes{{Topic: "orders", Partition: 1, OnSource: snapshotTime, OnTarget: 1}}
	})
	keepsTimestamps := topic(onB, func(t *snapshot.Topic) {
		t.Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "message.timestamp.type", Value: "CreateTime"}})
	})
	truncated := planner.TranslationResult{ResumeAt: ptr(350), IsTruncationKnown: true, RecordMatch: exactAt(350, proved)}
	refuted := planner.TranslationResult{
		SyncBounds:  &planner.SyncBounds{Low: 350, High: 499, SyncCount: 2, IsNarrowedByCount: true},
		RecordMatch: &search.Translation{AreSyncsRefuted: true},
	}
	partlyRead := assuming(proof.AssumeUnknownProducerIsLater)
	partlyRead.UnreadBytes = 5 << 20

	checkScenarios(t, []scenario{
		{name: "lowered", lookup: lowered, says: "lowered to avoid skipping records"},
		{
			name:   "not lowered, since skipping is allowed",
			sel:    planner.Selection{Options: plan.Options{AllowSkip: true, MaxDuplicates: 10}},
			lookup: lowered,
			says:   "accepted because of --allow-skip",
		},
		{
			name:   "target-only records",
			lookup: matching(func(m *search.Translation) { m.TargetOnly = 12 }),
			says:   "(12 found below one offset)",
		},
		{
			name:   "missing records",
			lookup: matching(func(m *search.Translation) { m.Missing = 3 }),
			says:   "were filtered out, lost or moved",
		},
		{
			name:   "deleted records",
			lookup: matching(func(m *search.Translation) { m.Verdict, m.DeletedOnTarget = search.DeletedOnTarget, 3 }),
			says:   "were deleted there",
		},
		{
			name:    "recreated source topic",
			changes: changes{recreatedSource, keepsTimestamps},
			says:    "100 of them in one partition",
		},
		{name: "recreated target topic", lookup: answering(refuted), says: "as after a topic was recreated"},
		{name: "truncated source", lookup: answering(truncated), says: "was truncated below the committed offset"},
		{
			name:    "ended leader epoch",
			changes: changes{secondGroup("refunds")},
			lookup:  epochEndsAt350,
			says:    "Also affected: refunds",
		},
		{
			name:   "batches of another replicator",
			lookup: answering(assuming(proof.AssumeEarlierReplicator)),
			says:   "some batches differ",
		},
		{name: "unknown producer", lookup: answering(partlyRead), says: "the broker lists a producer"},
		{
			name:    "streams group with the same topic names",
			changes: changes{identityPolicy, groupType(onA, kafka.TypeStreams), drop(onB, "payments"), addChangelog},
			says:    "it restores its state from the changelog topics",
		},
		{
			name:    "streams group with other topic names",
			changes: changes{groupType(onA, kafka.TypeStreams), drop(onB, "payments"), addChangelog},
			says:    "have different names on b, so it does not restore its state from them",
		},
		{
			name:   "running producers",
			lookup: matching(func(m *search.Translation) { m.LastSourceTimestamp = snapshotTime }),
			says:   "producers may still be running",
		},
		{
			name:    "replication lag",
			changes: changes{sourceEnd(1, 520)},
			sel:     planner.Selection{CountUnreplicated: true},
			lookup:  between(350, 499),
			says:    "get them if replication catches up",
		},
	})
}

func TestDescribeLoop(t *testing.T) {
	f := draftOf(t, snapshotWith(flowBack), planner.Selection{Flow: "a->b"}).GroupSyncFlow()
	r := planner.DescribeLoop(f, []string{"stock", "orders", "stock"})
	const reason = "a->b and b->a replicate orders, stock in a loop, so consumers get duplicates without end, from any offset"
	const fix = "end the loop first; mm2doctor diagnose shows how"
	if r.Code != codes.FailbackReinjects || r.Reason != reason || r.Fix != fix {
		t.Errorf("got %+v", r)
	}
}
