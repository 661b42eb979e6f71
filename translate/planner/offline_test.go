package planner_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestTranslationsFromASnapshot(t *testing.T) {
	offline := func(edits ...change) lookupFunc {
		return func(request planner.TranslationRequest) planner.TranslationResult {
			return planner.TranslateOffline(snapshotWith(edits...), []planner.TranslationRequest{request})[0]
		}
	}
	savedSyncs := func(edits ...change) lookupFunc {
		saved := planner.NewSnapshotSyncs(snapshotWith(edits...), snapshotWith())
		return func(request planner.TranslationRequest) planner.TranslationResult {
			results := []planner.TranslationResult{{Target: log500}}
			saved.FillMissingBounds([]planner.TranslationRequest{request}, results)
			return results[0]
		}
	}
	evicted := syncs(func(y *snapshot.OffsetSyncSummary) { y.Partitions[1].Evicted = &snapshot.EvictedSyncRuns{Count: 3} })

	checkScenarios(t, []scenario{
		{name: "bounded", lookup: offline(), says: "a snapshot contains no records"},
		{name: "failback", sel: reversed, lookup: offline(), says: "not enough for a failback"},
		{
			name:   "no target log",
			lookup: offline(unreadTopics(onB)),
			says:   "does not contain the log start and end offsets",
		},
		{name: "no offset syncs", lookup: offline(absentSyncs), says: "contains no offset syncs"},
		{
			name:   "only a later offset sync",
			lookup: offline(lastSync(450, 450)),
			says:   "have no offset sync at or below",
		},
		{
			name:   "earlier offset syncs were dropped",
			lookup: offline(lastSync(450, 450), evicted),
			says:   "lacks the 3 oldest offset ranges",
		},
		{name: "saved offset syncs", lookup: savedSyncs(), says: "from the snapshot"},
		{
			name:   "only a later offset sync was saved",
			lookup: savedSyncs(lastSync(450, 450)),
			says:   "has no offset sync for the current topics",
		},
		{
			name:   "saved offset syncs of an earlier topic",
			lookup: savedSyncs(topic(onB, func(t *snapshot.Topic) { t.ID = "earlier" })),
			says:   "was recreated after the snapshot",
		},
	})
}
