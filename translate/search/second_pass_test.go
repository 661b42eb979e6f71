package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// While MirrorMaker 2 replicates a topic again, a group that is further on than the second pass belongs in the first one.
func TestCommitBeyondAnUnfinishedSecondPass(t *testing.T) {
	const length, commit = 200_000, 150_000
	for _, again := range []int64{40, 1000, 40_000} {
		for _, syncEvery := range []int64{101, 20_000} {
			for _, readsLittle := range []bool{false, true} {
				t.Run(fmt.Sprint(again, "/", syncEvery, "/", readsLittle), func(t *testing.T) {
					var syncs []syncstore.Sync
					for at := int64(0); at < length; at += syncEvery {
						syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: at})
					}
					for at := int64(0); at < again; at += syncEvery {
						syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: length + at})
					}
					from := logFrom(0, uniqueRecords(0, length)...)
					to := logFrom(0, slices.Concat(uniqueRecords(0, length), uniqueRecords(0, again))...)
					got, err := NewLocator(from, to, syncs, Options{LimitReadsOnceFound: readsLittle}).Translate(commit)
					if err != nil || got.Offset != commit || got.Safe.Grade().Level != proof.Proved {
						t.Errorf("got %d (%s, %s), %v; want %d, proved", got.Offset, got.Safe.Grade().Level, got.Reason, err, commit)
					}
				})
			}
		}
	}
}
