package collect

import (
	"reflect"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

func TestSeriesOfCommits(t *testing.T) {
	type records = []wire.OffsetCommitRecord
	plain := func(second, offset int64) wire.OffsetCommitRecord {
		return wire.OffsetCommitRecord{Time: 1000 * second, Offset: offset, LeaderEpoch: -1}
	}
	withEpoch := func(second, offset int64) wire.OffsetCommitRecord {
		return wire.OffsetCommitRecord{Time: 1000 * second, Offset: offset}
	}
	deleted := wire.OffsetCommitRecord{Time: 70_000, Tombstone: true, LeaderEpoch: -1}
	summarize := func(all records) commitHistory {
		h := historyOf(all[0])
		for _, record := range all[1:] {
			h = h.followedBy(historyOf(record))
		}
		return h
	}
	for _, c := range []struct {
		name         string
		records      records
		want         *snapshot.CommitSeries
		isOfConsumer bool
	}{
		{"MirrorMaker 2 or follow", records{plain(1, 10), plain(31, 20), plain(61, 20), plain(91, 30)}, nil, false},
		{"a job whose commit is replaced", records{withEpoch(1, 10), plain(9, 50), withEpoch(31, 20), plain(40, 60)},
			&snapshot.CommitSeries{Count: 2, First: 1000, Last: 31_000, Offset: 20, HasEpoch: true}, true},
		{"a job without leader epochs", records{plain(1, 50), plain(9, 10), plain(61, 60), plain(69, 20), plain(121, 70), plain(129, 30)},
			&snapshot.CommitSeries{Count: 3, First: 9000, Last: 129_000, Offset: 30}, true},
		{"a rewind that was repeated", records{plain(1, 50), plain(9, 10), plain(61, 50), plain(99, 10)},
			&snapshot.CommitSeries{Count: 2, First: 9000, Last: 99_000, Offset: 10}, false},
		{"translate --stamp-epoch, and again later", records{withEpoch(1, 10), withEpoch(600, 20), plain(610, 30)},
			&snapshot.CommitSeries{Count: 1, First: 600_000, Last: 600_000, Offset: 20, HasEpoch: true}, false},
		{"a drill that ends with a rewind", records{withEpoch(1, 50), withEpoch(31, 60), plain(40, 10), plain(50, 20)},
			&snapshot.CommitSeries{Count: 1, First: 40_000, Last: 40_000, Offset: 10}, false},
		{"a drill that ends with a deletion", records{withEpoch(1, 50), withEpoch(31, 60), deleted, plain(80, 20)}, nil, false},
		{"a job that stopped long ago", records{withEpoch(1, 10), withEpoch(31, 20), plain(3600, 90)}, nil, false},
	} {
		for split := 1; split < len(c.records); split++ { // the windows of a read can end anywhere
			got := summarize(c.records[:split]).followedBy(summarize(c.records[split:])).recentSeries()
			if !reflect.DeepEqual(got, c.want) || got.IsOfConsumer() != c.isOfConsumer {
				t.Errorf("%s, split at %d: got %+v, want %+v, of a consumer: %t", c.name, split, got, c.want, c.isOfConsumer)
			}
		}
	}
}
