package search

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func largeRecords() int64 { return 8 << 10 }

// syncedCopy returns 20,000 records with one timestamp, their replicas, and an offset sync for every hundredth and the last.
func syncedCopy(value func(offset int64) uint64) (source, target *mem, syncs []syncstore.Sync) {
	const records, shift = 20_000, 50
	source = &mem{page: 100, bounds: Bounds{Start: shift, LastStable: shift + records, End: shift + records}}
	target = &mem{page: 100, bounds: Bounds{LastStable: records, End: records}}
	for n := range int64(records) {
		source.rs = append(source.rs, Record{Offset: n + shift, Value: value(n)})
		target.rs = append(target.rs, Record{Offset: n, Value: value(n)})
		if n%100 == 0 || n == records-1 {
			syncs = append(syncs, syncstore.Sync{Upstream: n + shift, Downstream: n})
		}
	}
	return source, target, syncs
}

func distinct(offset int64) uint64 { return uint64(offset) }

func TestShortSearchReadsOnlyAroundTheCommit(t *testing.T) {
	source, target, syncs := syncedCopy(distinct)
	found, err := NewLocator(source, target, syncs, Options{RecordBytes: largeRecords}).Translate(5120)
	if err != nil || found.Offset != 5070 || found.Verdict != Exact || found.Safe.Grade().Level != proof.Proved {
		t.Errorf("%+v, %v", found, err)
	}
	// The record at the newest sync shows which fields are preserved.
	if want := 2*minShortWidth + 1; source.records != want || target.records != want {
		t.Errorf("read %d and %d records, want %d", source.records, target.records, want)
	}
}

// Between two syncs that balance, the source has a marker below the commit, and the target another producer's record above it.
// Counting from either sync would skip a record.
func TestShortSearchDoesNotTrustTheCount(t *testing.T) {
	source, target, syncs := syncedCopy(distinct)
	source.rs[5010].Flags = TransactionMarker
	for n := 5010; n < 5090; n++ {
		target.rs[n].Value++
	}
	target.rs[5090].Value = 1 << 40
	found, err := NewLocator(source, target, syncs, Options{RecordBytes: largeRecords}).Translate(5120)
	if err != nil || found.Offset != 5069 {
		t.Errorf("%+v, %v", found, err)
	}
}

func TestIdenticalRecordsAreCountedFromTheSync(t *testing.T) {
	source, target, syncs := syncedCopy(func(int64) uint64 { return 7 })
	found, err := NewLocator(source, target, syncs, Options{RecordBytes: largeRecords}).Translate(5120)
	if err != nil || found.Offset != 5070 || source.records < 100 {
		t.Errorf("%+v after %d records, %v", found, source.records, err)
	}
}

func TestShortSearchInterpolatesBetweenDistantSyncs(t *testing.T) {
	source, target, syncs := syncedCopy(distinct)
	target.rs = nil
	for n := range source.rs {
		if source.rs[n].Time = int64(n); n%10 == 5 {
			source.rs[n].Flags = TransactionMarker
			continue
		}
		replica := source.rs[n]
		replica.Offset = int64(len(target.rs))
		target.rs = append(target.rs, replica)
	}
	target.bounds = Bounds{LastStable: 18_000, End: 18_000}
	syncs = []syncstore.Sync{syncs[0], {Upstream: 20_049, Downstream: 17_999}}
	found, err := NewLocator(source, target, syncs, Options{RecordBytes: largeRecords}).Propose(5050)
	if err != nil || found.Offset != 4500 || source.records > 20 {
		t.Errorf("%+v after %d records, %v", found, source.records, err)
	}
}

// The ledger does not know the rest of the log, and the widest gap between offset syncs exceeds the first width.
func TestCommitAtRestIsSearchedUntilItIsExact(t *testing.T) {
	source, target, syncs := syncedCopy(distinct)
	o := Options{RecordBytes: largeRecords, LimitReadsOnceFound: true, Verified: &VerifiedRanges{},
		Topics: TopicFacts{HasMarkers: true}, MayCompare: func(int64, int64) bool { return false }}
	found, err := NewLocator(source, target, slices.Delete(syncs, 150, 155), o).Translate(5120)
	if err != nil || found.Offset != 5070 || found.Verdict != Exact {
		t.Errorf("%+v, %v", found, err)
	}
}
