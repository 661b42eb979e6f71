package search

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// If the target received the newer half first, its consumer has not consumed the older half.
func TestFailbackFromABackfilledTarget(t *testing.T) {
	for _, n := range []int64{100, 30_000} {
		for _, syncs := range [][]syncstore.Sync{nil, {{Upstream: n - 1, Downstream: n/2 - 1}}, {{Downstream: n / 2}, {Upstream: n/2 + 30, Downstream: 30}}} {
			target := logFrom(0, slices.Concat(uniqueRecords(n/2, n), uniqueRecords(0, n/2))...)
			a, err := NewLocator(target, logFrom(0, uniqueRecords(0, n)...), syncs, Options{Reverse: true}).Translate(20)
			if err != nil || a.Offset != 0 {
				t.Errorf("%d records, syncs %v: %+v, %v", n, syncs, a, err)
			}
		}
	}
}

// The retry of an aborted transaction has equal records, and the target has only those.
func TestRetriedTransaction(t *testing.T) {
	aborted := uniqueRecords(1000, 4000)
	for i := range aborted {
		aborted[i].Flags |= Aborted
	}
	source := slices.Concat(uniqueRecords(0, 1000), aborted, []Record{{Flags: TransactionMarker}}, uniqueRecords(1000, 9000))
	for _, syncs := range [][]syncstore.Sync{nil, {{}}, {{Upstream: 11901, Downstream: 8900}}} {
		for committed, want := range map[int64]int64{1000: 1000, 2500: 1000, 4001: 1000, 4011: 1010} {
			a, err := NewLocator(logFrom(0, source...), logFrom(0, uniqueRecords(0, 9000)...), syncs, Options{}).Translate(committed)
			if err != nil || a.Offset != want || a.Safe.Grade().Level != proof.Proved {
				t.Errorf("syncs %v, offset %d: %+v, %v", syncs, committed, a, err)
			}
		}
	}
}

// The target has deleted records that the group has not consumed there, and the source still holds them.
func TestFailbackFromBelowTheLogStart(t *testing.T) {
	a, err := NewLocator(logFrom(300, uniqueRecords(300, 1000)...), logFrom(0, uniqueRecords(0, 1000)...), pairs(0, 0, 200, 400), Options{Reverse: true}).Translate(100)
	if err != nil || a.Offset != 0 || a.Verdict != Unverified {
		t.Errorf("%+v, %v", a, err)
	}
}

func TestBackfilledRecordsAreNotGone(t *testing.T) {
	target := logFrom(0, slices.Concat(uniqueRecords(300, 600), uniqueRecords(0, 300))...)
	a, err := NewLocator(logFrom(0, uniqueRecords(0, 600)...), target, nil, Options{Replication: ReplicationTraits{PreservedFields: defaultFields}}).Translate(0)
	if err != nil || a.Offset != 0 || a.DeletedOnTarget+a.Missing != 0 {
		t.Errorf("%+v, %v", a, err)
	}
}

// Without offset syncs, equal records between two unique ones are counted, also in a range that was replicated twice. Without
// timestamps it is an assumption that the second pass is one.
func TestAmongEqualRecordsWithoutSyncs(t *testing.T) {
	records := uniqueRecords(0, 300)
	records[151], records[152] = records[150], records[150]
	target := logFrom(0, slices.Concat(records[:190], records[110:])...)
	a, err := NewLocator(logFrom(0, records...), target, nil, Options{Replication: ReplicationTraits{PreservedFields: FieldKey | FieldValue}}).Translate(151)
	if err != nil || a.Offset != 231 || a.Verdict != Exact || a.Safe.Grade().Assumptions != proof.AssumeUniqueRecords {
		t.Errorf("%+v, %v", a, err)
	}
}
