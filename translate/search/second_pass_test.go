package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// While MirrorMaker 2 replicates a topic again, a group that is further on than the second pass belongs in the first one.
func TestCommitBeyondAnUnfinishedSecondPass(t *testing.T) {
	const length, commit = 200_000, 150_000
	records := uniqueRecords(0, length)
	from := logFrom(0, records...)
	for _, again := range pace.Sample([]int64{40, 1000, 40_000}, 3) {
		to := logFrom(0, slices.Concat(records, records[:again])...)
		for _, syncEvery := range pace.Sample([]int64{101, 20_000}, 2) {
			for _, readsLittle := range []bool{false, true} {
				t.Run(fmt.Sprint(again, "/", syncEvery, "/", readsLittle), func(t *testing.T) {
					var syncs []syncstore.Sync
					for at := int64(0); at < length; at += syncEvery {
						syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: at})
					}
					for at := int64(0); at < again; at += syncEvery {
						syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: length + at})
					}
					got, err := NewLocator(from, to, syncs, Options{LimitReadsOnceFound: readsLittle}).Translate(commit)
					if err != nil || got.Offset != commit || got.Safe.Grade().Level != proof.Proved {
						t.Errorf("got %d (%s, %s), %v; want %d, proved", got.Offset, got.Safe.Grade().Level, got.Reason, err, commit)
					}
				})
			}
		}
	}
}
