package search

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// identicalRecords returns n identical records.
func identicalRecords(n int) []Record {
	out := make([]Record, n)
	for i := range out {
		out[i] = Record{Time: 1_700_000_000_000, Value: 7, Flags: NullKey}
	}
	return out
}

// fewPayloads returns n records with a few distinct payloads, in rotation or, if mixed, in random order.
func fewPayloads(n, payloads int, mixed bool) []Record {
	out, x := identicalRecords(n), uint64(1)
	for i := range out {
		x = x*6364136223846793005 + 1442695040888963407
		if out[i].Value = uint64(i % payloads); mixed {
			out[i].Value = x >> 33 % uint64(payloads)
		}
	}
	return out
}

// burstRecords returns n records with the same payload, seventy per millisecond.
func burstRecords(n int) []Record {
	out := identicalRecords(n)
	for i := range out {
		out[i].Time += int64(i / 70)
	}
	return out
}

// pairs returns offset syncs whose downstream offset is the upstream offset plus shift.
func pairs(shift int64, up ...int64) (out []syncstore.Sync) {
	for _, u := range up {
		out = append(out, syncstore.Sync{Upstream: u, Downstream: u + shift})
	}
	return out
}

// TestDeletedOrIdenticalRecords: if no record identifies an offset, counting does. The result is proved between two offset syncs and
// assumed otherwise.
func TestDeletedOrIdenticalRecords(t *testing.T) {
	marker := Record{Flags: TransactionMarker}
	proved, counted := proof.Grade{Level: proof.Proved}, proof.Grade{Level: proof.Assumed, Assumptions: proof.AssumeReplicatedOnce}
	deleted := proved.WithAssumptions(proof.AssumeDeletedOriginsConsumed)
	join := func(parts ...[]Record) (all []Record) {
		for _, p := range parts {
			all = append(all, p...)
		}
		return all
	}
	dated := identicalRecords(300)
	for i := range dated {
		dated[i].Time, dated[i].Flags = int64(i/9), dated[i].Flags|LogAppendTime
	}
	for _, c := range []struct {
		name     string
		src, dst *mem
		syncs    []syncstore.Sync
		o        Options
		u        int64
		want     outcome
	}{
		// Retention deleted the source records at the commit, so nothing can show that the logs are in step there.
		{"the source's head is gone, a sync below", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, uniqueRecords(0, 100)...), pairs(0, 0, 20, 60), Options{}, 25, outcome{Offset: 25, Low: 25, High: 25, Verdict: ExactMayRepeat, Grade: deleted}},
		{"the source's head is gone, no syncs", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, uniqueRecords(0, 100)...), nil, Options{}, 25, outcome{Offset: 25, Low: 25, High: 25, Verdict: ExactMayRepeat, Grade: deleted}},
		{"the source's head is gone, the position of a sync", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, uniqueRecords(0, 100)...), pairs(0, 0, 20, 60), Options{}, 20, outcome{Offset: 20, Low: 20, High: 20, Verdict: Exact, Grade: deleted}},
		{"a marker of the target between", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, join(uniqueRecords(0, 30), []Record{marker}, uniqueRecords(30, 100))...), pairs(0, 0, 20), Options{}, 25, outcome{Offset: 25, Low: 25, High: 25, Verdict: ExactMayRepeat, Grade: deleted}},
		{"fewer copies than offsets: two places", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, join(uniqueRecords(0, 30), uniqueRecords(34, 100))...), pairs(0, 0, 20), Options{}, 27, outcome{Offset: 21, Low: 21, High: 27, Verdict: Ambiguous, Grade: deleted}},
		{"both heads are gone", logFrom(60, uniqueRecords(60, 100)...), logFrom(30, uniqueRecords(30, 100)...), pairs(0, 0, 20, 40, 80), Options{}, 45, outcome{Offset: 45, Low: 45, High: 45, Verdict: ExactMayRepeat, Grade: deleted}},
		{"mirrored twice, the sync lost", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, join(uniqueRecords(0, 35), uniqueRecords(20, 100))...), pairs(0, 0), Options{}, 25, outcome{Offset: 1, Low: 1, High: 55, Verdict: Ambiguous, Grade: deleted}},
		{"mirrored twice beyond what is left, the sync lost", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, join(uniqueRecords(0, 60), uniqueRecords(20, 100))...), pairs(0, 0), Options{}, 15, outcome{Offset: 15, Low: 15, High: 79, Verdict: Ambiguous, Grade: deleted}},
		{"mirrored from the middle", logFrom(40, uniqueRecords(40, 100)...), logFrom(0, uniqueRecords(50, 100)...), pairs(-50, 50, 80), Options{}, 20, outcome{Offset: 0, Low: 0, High: 0, Verdict: Exact, Grade: proved}},
		// Only the record count determines the offset. It is proved if both logs hold the same sequence from anchor to anchor.
		{"alike, no syncs", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(300)...), nil, Options{}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: ExactMayRepeat, Grade: proved}},
		{"alike, no syncs, times of the broker", logFrom(0, identicalRecords(300)...), logFrom(0, dated...), nil, Options{}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: ExactMayRepeat, Grade: proved}},
		{"alike, a late sync alone", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(300)...), pairs(0, 280), Options{}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: ExactMayRepeat, Grade: proved}},
		{"alike, markers on the source", logFrom(0, join(identicalRecords(90), []Record{marker}, identicalRecords(109))...), logFrom(0, identicalRecords(199)...), nil, Options{}, 120, outcome{Offset: 119, Low: 119, High: 119, Verdict: ExactMayRepeat, Grade: proved}},
		{"alike, one more on the target", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(301)...), nil, Options{}, 120, outcome{Offset: 0, Low: 0, High: 301, Verdict: Unverified}},
		{"alike, one fewer on the target", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(299)...), nil, Options{}, 120, outcome{Offset: 0, Low: 0, High: 299, Verdict: Unverified}},
		{"alike, the source's head is gone", logFrom(1, identicalRecords(299)...), logFrom(0, identicalRecords(299)...), nil, Options{}, 120, outcome{Offset: 0, Low: 0, High: 299, Verdict: Unverified}},
		{"alike, others write too", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(300)...), nil, Options{HasOtherProducers: true}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: ExactMayRepeat, Grade: proved}},
		{"alike, both heads are gone, between a sync that is gone and the next", logFrom(10, identicalRecords(290)...), logFrom(140, identicalRecords(160)...), pairs(0, 0, 100, 200, 280), Options{}, 150, outcome{Offset: 150, Low: 150, High: 150, Verdict: Exact, Grade: proved}},
		{"alike, both heads are gone, another shift", logFrom(10, identicalRecords(290)...), logFrom(140, identicalRecords(161)...), []syncstore.Sync{{}, {Upstream: 100, Downstream: 100}, {Upstream: 200, Downstream: 201}, {Upstream: 280, Downstream: 281}}, Options{}, 150, outcome{Offset: 150, Low: 150, High: 153, Verdict: Ambiguous, Grade: counted}},
		// Offset syncs of another flow from the same source, which began replicating at 50.
		{"alike, syncs of another flow", logFrom(0, identicalRecords(200)...), logFrom(0, identicalRecords(200)...), pairs(-50, 50, 90, 150), Options{}, 120, outcome{Offset: 70, Low: 70, High: 199, Verdict: Ambiguous, Grade: proved}},
		{"alike, syncs of another flow, before them", logFrom(40, identicalRecords(160)...), logFrom(0, identicalRecords(200)...), pairs(-50, 50, 90, 150), Options{}, 1, outcome{Offset: 0, Low: 0, High: 199, Verdict: Ambiguous, Grade: proved}},
		// Failback. Identical records may belong to a since recreated topic; matching timestamps or payloads rule that out.
		{"back, alike", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(300)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 120, outcome{Offset: 0, Low: 0, High: 300, Verdict: Unverified}},
		{"back, alike, the end", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(300)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 300, outcome{Offset: 0, Low: 0, High: 300, Verdict: Unverified}},
		{"back, alike by turns", logFrom(0, fewPayloads(300, 3, false)...), logFrom(0, fewPayloads(300, 3, false)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 120, outcome{Offset: 0, Low: 0, High: 300, Verdict: Unverified}},
		{"back, payloads that repeat in no order", logFrom(0, fewPayloads(300, 3, true)...), logFrom(0, fewPayloads(300, 3, true)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: Exact, Grade: proved}},
		{"back, one payload, several in each millisecond", logFrom(0, burstRecords(300)...), logFrom(0, burstRecords(300)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 120, outcome{Offset: 120, Low: 120, High: 120, Verdict: Exact, Grade: proved}},
		{"back, one payload, several in each millisecond, the end", logFrom(0, burstRecords(300)...), logFrom(0, burstRecords(300)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 300, outcome{Offset: 300, Low: 300, High: 300, Verdict: Exact, Grade: proved}},
		{"back, alike, the copy holds more", logFrom(0, identicalRecords(301)...), logFrom(0, identicalRecords(300)...), pairs(0, 0, 100, 200), Options{Reverse: true}, 120, outcome{Offset: 0, Low: 0, High: 300, Verdict: Unverified}},
		{"back, alike, a fall", logFrom(0, identicalRecords(300)...), logFrom(0, identicalRecords(280)...), []syncstore.Sync{{}, {Upstream: 100, Downstream: 100}, {Upstream: 200, Downstream: 180}}, Options{Reverse: true}, 150, outcome{Offset: 0, Low: 0, High: 280, Verdict: Unverified}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a, err := NewLocator(c.src, c.dst, c.syncs, c.o).Translate(c.u)
			if err != nil {
				t.Fatal(err)
			}
			got := outcome{a.Offset, a.Low, a.High, a.Verdict, proof.Grade{Level: a.Safe.Grade().Level, Assumptions: a.Safe.Grade().Assumptions}}
			if c.want.Grade = c.want.Grade.WithDefaultLevel(); got != c.want {
				t.Errorf("got %+v\nwant %+v", got, c.want)
			}
		})
	}
}

type outcome struct {
	Offset, Low, High int64
	Verdict           Verdict
	Grade             proof.Grade
}
