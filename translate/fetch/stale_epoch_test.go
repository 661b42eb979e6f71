package fetch

import (
	"cmp"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

func TestTheNextCommitTellsAStaleEpochFromATruncation(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := afterElection(t)
		for name, c := range map[string]struct {
			next  int64
			epoch int32
			want  int64 // the source offset that is translated
		}{
			"advanced under the ended epoch": {460, 0, 450},
			"advanced under the new epoch":   {460, 1, 300},
			"went back":                      {300, 0, 300},
		} {
			commit := kmsg.OffsetCommitRequest{Group: "g", Generation: -1, Topics: []kmsg.OffsetCommitRequestTopic{{
				Topic:      "orders",
				TopicID:    w.a.TopicInfo("orders").TopicID,
				Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: c.next, LeaderEpoch: c.epoch}},
			}}}
			if _, err := commit.RequestWith(t.Context(), w.a.client); err != nil {
				t.Fatal(err)
			}
			p := w.withEpoch(450, 0)
			p.IsGroupActive = true
			as, _, err := TranslateOffsets(t.Context(), w.clusters(), []planner.TranslationRequest{p}, Options{})
			if err != nil || *cmp.Or(as[0].ResumeAt, &p.Offset) != c.want || as[0].HasStaleEpoch != (c.want == 450) {
				t.Errorf("%s: %+v, %v", name, as, err)
			}
		}
	})
}
