package fetch

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestSkipIsNotCountedFromStoredPages(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w := mirror(t, 1, flowSpec{partitions: 1, records: 2000, every: 100, hasOnlyReplicas: true})
		for topic, c := range map[string]*fake{"orders": w.a, "a.orders": w.b} {
			compacted := []kadm.AlterConfig{{Name: "cleanup.policy", Value: new("compact")}, {Name: "retention.ms", Value: new("-1")}}
			if _, err := kadm.NewClient(c.client).AlterTopicConfigs(t.Context(), compacted, topic); err != nil {
				t.Fatal(err)
			}
		}
		o := Options{CompareRecords: true, Ledgers: &Ledgers{}, Records: &RecordStore{Now: time.Now}}
		skippedAt := func(offset int64) (skipped, fetches int64) {
			time.Sleep(time.Second)
			x := w.position("idle", 0, 500)
			x.Syncs.Topics.IsCompacted, x.CompareOffsets = true, []int64{offset}
			answers, stats, err := TranslateOffsets(t.Context(), w.clusters(), []planner.TranslationRequest{x}, o)
			if err != nil {
				t.Fatal(err)
			}
			return answers[0].Impacts[0].Skipped, stats.UsageByCluster["b"].Fetches
		}
		if skipped, _ := skippedAt(1000); skipped != 500 {
			t.Errorf("before the compaction, %d are skipped", skipped)
		}
		w.a.Compact()
		w.b.Compact()
		if skipped, fetches := skippedAt(500); skipped != 0 || fetches != 0 {
			t.Errorf("at the translation, %d are skipped, after %d fetches", skipped, fetches)
		}
		if skipped, _ := skippedAt(1000); skipped != 0 {
			t.Errorf("after the compaction, %d are skipped", skipped)
		}
	})
}
