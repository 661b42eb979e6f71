package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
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

// Another replicator was killed after 1,900 records, and went on from the 1,100th with new timestamps.
func TestSecondPassIsFoundWithoutOffsetSyncs(t *testing.T) {
	records := uniqueRecords(0, 2750)
	var inTransactions []Record
	for transaction := range slices.Chunk(records, 250) {
		inTransactions = slices.Concat(inTransactions, transaction, []Record{{Flags: TransactionMarker}})
	}
	from, to := logFrom(0, inTransactions...), logFrom(0, slices.Concat(records[:1900], records[1100:])...)
	fields, _ := ParseFields("key,value")
	o := Options{Replication: ReplicationTraits{PreservedFields: fields}, LimitReadsOnceFound: true, Ledger: &ledger.Partition{}}
	// The first is a known miss, also without a limit on reads: it is safe, but 1937 would be exact.
	for _, c := range [][2]int64{{1137, 1137}, {1327, 2127}, {1507, 2307}, {1800, 2600}} {
		consumed, want := c[0], c[1]
		got, err := NewLocator(from, to, nil, o).Translate(consumed + consumed/250)
		if err != nil || got.Offset != want {
			t.Errorf("%d: got %d (%s), %v; want %d", consumed, got.Offset, got.Reason, err, want)
		}
		o.Ledger.Condense(0) // as a state file does
	}
}
