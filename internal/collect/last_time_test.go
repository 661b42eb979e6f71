package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestLastRecordTimeGoesByPosition(t *testing.T) {
	syncs, checkpoints := NewOffsetSyncSummarizer("a", &snapshot.Flow{}), NewCheckpointSummarizer("a.checkpoints.internal")
	for offset, timestamp := range []int64{1000, 9_000_000, 2000} {
		r := &kafka.Record{Offset: int64(offset), Timestamp: timestamp}
		syncs.Add(r)
		checkpoints.Add(r)
	}
	if s, c := syncs.Result(0, 3).LastRecordTime, checkpoints.Result(0, 3).LastRecordTime; s != 2000 || c != 2000 {
		t.Errorf("last offset sync at %d, last checkpoint at %d, want 2000", s, c)
	}
}
