package search

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
)

// Producers often move first, and write to the target while the consumers drain the source. However many records they have written after
// the last one that the group consumed, it must get them all, even if the search does not expect other producers.
func TestTargetOnlyRecordsAreNotSkipped(t *testing.T) {
	const consumed, shift = 3000, 700 // the target offset of source offset 0
	syncs := regularSyncs(consumed, shift)
	triesLargeCase := pace.OneIn(10)
	later := uniqueRecords(1_000_000, 1_000_020)
	for _, source := range []struct {
		name     string
		start    int64
		tail     []Record // after the consumed records
		replicas []Record // of the tail, after the target-only records
	}{
		{name: "drained"},
		{name: "drained up to a marker", tail: []Record{{Flags: TransactionMarker}}},
		{name: "not replicated to its end", tail: later},
		{name: "replicated to its end", tail: later, replicas: later},
		{name: "deleted", start: consumed},
		{name: "deleted up to the unconsumed", start: consumed, tail: later, replicas: later},
	} {
		for name, c := range map[string]struct {
			syncs []syncstore.Sync
			o     Options
		}{
			"offset syncs":    {syncs, Options{}},
			"one offset sync": {syncs[:1], Options{}},
			"few reads":       {syncs, Options{LimitReadsOnceFound: true}},
			"small budget":    {syncs, Options{FitsBudget: func(_, _ int64) bool { return false }}},
			"by content":      {nil, Options{Replication: ReplicationTraits{PreservedFields: FieldKey | FieldValue | FieldTimestamp}}},
		} {
			for _, targetOnly := range []int64{5, 300, 5000, 70_000} {
				if targetOnly > 5000 && !triesLargeCase() {
					continue
				}
				t.Run(fmt.Sprintf("%s/%s/%d", source.name, name, targetOnly), func(t *testing.T) {
					from := logFrom(source.start, slices.Concat(uniqueRecords(source.start, consumed), source.tail)...)
					to := logFrom(shift, slices.Concat(uniqueRecords(0, consumed), uniqueRecords(10_000, 10_000+targetOnly), source.replicas)...)
					a, err := NewLocator(from, to, c.syncs, c.o).Translate(consumed)
					const want = consumed + shift
					mayBeLower := source.start > 0 // no record is left to compare
					if err != nil || a.Offset > want || a.Offset < want && (!mayBeLower || a.Offset+a.MaxDuplicates < want) {
						t.Errorf("got %d (%s, %s, up to %d duplicates), %v; want %d", a.Offset, a.Safe.Grade().Level, a.Reason, a.MaxDuplicates, err, want)
					}
				})
			}
		}
	}
}

// regularSyncs returns the offset syncs of the source offsets below end, which are shift higher on the target.
func regularSyncs(end, shift int64) (syncs []syncstore.Sync) {
	for at := int64(0); at < end; at += 101 {
		syncs = append(syncs, syncstore.Sync{Upstream: at, Downstream: at + shift})
	}
	return syncs
}

// The group has consumed all 10,000 source records, and the target has 5,000 more. The search
// expects other producers if both topics have the same name, but only the logs may decide what the group passes.
func TestTopicNameDoesNotDecideSafety(t *testing.T) {
	const consumed, shift = 10_000, 700
	syncs := regularSyncs(consumed-50, shift) // the last is 9898 -> 10598
	targetOnly, repeated := uniqueRecords(20_000, 25_000), uniqueRecords(5000, consumed)
	for name, c := range map[string]struct {
		sourceStart int64
		surplus     []Record
		ignores     bool
		want        int64
	}{
		"another producer":                        {surplus: targetOnly, want: 10_700},
		"another producer, the source deleted":    {sourceStart: consumed, surplus: targetOnly, want: 10_599},
		"an ignored producer, the source deleted": {sourceStart: consumed, surplus: targetOnly, ignores: true, want: 15_700},
		"a restart, the source deleted":           {sourceStart: consumed, surplus: repeated, want: 15_700},
	} {
		for _, hasSameName := range []bool{true, false} {
			source := logFrom(c.sourceStart, uniqueRecords(c.sourceStart, consumed)...)
			target := logFrom(shift, slices.Concat(uniqueRecords(0, consumed), c.surplus)...)
			o := Options{HasOtherProducers: hasSameName, LimitReadsOnceFound: true, Topics: TopicFacts{IgnoresTargetOnly: c.ignores}}
			got, err := NewLocator(source, target, syncs, o).Translate(consumed)
			if err != nil || got.Offset != c.want {
				t.Errorf("%s, same name %v: got %+v, %v; want offset %d", name, hasSameName, got, err, c.want)
			}
			if mustBeExact := hasSameName && c.sourceStart == 0; mustBeExact && got.Verdict != Exact {
				t.Errorf("%s: the verdict is %v, want exact", name, got.Verdict)
			}
		}
	}
}
