package lag

import (
	"fmt"
	"testing"
)

// step is one snapshot of a partition, 30 s after the one before. allowance is the lag that a single snapshot takes for markers.
type step struct {
	sourceEnd, offsets, targetEnd, allowance int64
	stampedAge                               int64 // by the oldest record's timestamp, in seconds; 0 if unknown
	want                                     string
}

// measure adds the step to the history as the given round.
func (s step) measure(h *History, round int64, changes ...func(*Observation)) Progress {
	o := observe(30_000*round, s.sourceEnd, s.sourceEnd-s.offsets, s.targetEnd)
	o.MayHaveTransactions, o.ReadsCommitted = s.allowance > 0, s.allowance > 0
	if s.stampedAge > 0 {
		dated(s.sourceEnd-s.offsets, 1000*s.stampedAge)(o)
	}
	for _, change := range changes {
		change(o)
	}
	p := Measure(o, h.Earlier(Key{}))
	h.Add(Key{}, p)
	h.FinishRound(o.SnapshotEndMs)
	return p
}

func describe(p Progress) string {
	text := fmt.Sprintf("%d records", p.Records)
	if p.AgeMs.Known() {
		text += fmt.Sprintf(", %d s", p.AgeMs.ValueOr(0)/1000)
	}
	if p.State == Stalled {
		text += ", stalled"
	}
	return text
}

func TestLagHistory(t *testing.T) {
	const year = 365 * 24 * 3600
	for name, steps := range map[string][]step{
		"a stall and its end": {
			{100, 0, 100, 0, 0, "0 records, 0 s"}, {130, 30, 100, 0, 0, "30 records, 0 s"}, {160, 60, 100, 0, 0, "60 records, 30 s, stalled"},
			{190, 90, 100, 0, 75, "90 records, 75 s, stalled"}, {220, 50, 170, 0, 0, "50 records, 30 s"}, {250, 0, 250, 0, 0, "0 records, 0 s"}},
		"old timestamps on new records": {{100, 0, 100, 0, 0, "0 records, 0 s"}, {900, 500, 400, 0, year, "500 records, 30 s"}},
		"future timestamps":             {{900, 500, 400, 0, 0, "500 records"}, {900, 500, 400, 0, 1, "500 records, 30 s, stalled"}},
		"a backlog at the start":        {{900, 500, 400, 0, 600, "500 records, 600 s"}, {900, 400, 500, 0, 480, "400 records, 480 s"}},
		"a new topic is not stalled before it should have been found": {
			{50, 50, 0, 0, 20, "50 records, 20 s"}, {80, 80, 0, 0, 50, "80 records, 50 s"}, {80, 80, 0, 0, 80, "80 records, 80 s"},
			{80, 80, 0, 0, 110, "80 records, 110 s, stalled"}},
		"a quiet topic without transactions": {
			{100, 0, 40, 100, 0, "0 records, 0 s"}, {101, 1, 40, 100, 0, "0 records, 0 s"}, {103, 3, 40, 100, 0, "3 records, 0 s"},
			{103, 3, 40, 100, 0, "3 records, 30 s, stalled"}},
		"an aborted transaction at the end": {
			{100, 0, 40, 100, 0, "0 records, 0 s"}, {111, 1, 48, 100, 0, "0 records, 0 s"}, {131, 21, 48, 100, 0, "0 records, 0 s"},
			{131, 21, 48, 100, 0, "0 records, 0 s"}},
		"a backlog that grew within the allowance": {
			{100, 1, 40, 100, 0, "0 records, 0 s"}, {150, 51, 40, 100, 0, "0 records, 0 s"}, {190, 91, 40, 100, 0, "0 records, 0 s"},
			{230, 131, 40, 100, 85, "131 records, 85 s"}},
		"the same without a timestamp": {
			{100, 0, 40, 100, 0, "0 records, 0 s"}, {111, 1, 48, 100, 0, "0 records, 0 s"}, {150, 40, 48, 100, 0, "0 records, 0 s"},
			{230, 120, 48, 100, 0, "120 records"}},
		"a recreated topic": {{900, 500, 400, 0, 0, "500 records"}, {20, 20, 400, 0, 0, "20 records"}},
	} {
		h := &History{}
		for i, s := range steps {
			if got := describe(s.measure(h, int64(i))); got != s.want {
				t.Errorf("%s, snapshot %d: %s, want %s", name, i, got, s.want)
			}
		}
	}
}

func TestLagHistoryIsBounded(t *testing.T) {
	h := &History{}
	var p Progress
	const rounds = 10_000
	for i := range int64(rounds + 1) {
		p = step{sourceEnd: 200 + i, offsets: 100 + i, targetEnd: 100}.measure(h, i)
	}
	if n, age := len(p.memory.waiting), p.AgeMs.ValueOr(0); n > maxLogEnds || age != 30_000*rounds {
		t.Errorf("%d observations, age %d ms", n, age)
	}
	if h.FinishRound(beginMs + 30_000*rounds + forgetAfterMs + 1); h.Earlier(Key{}) != nil {
		t.Error("the history of a deleted topic stays")
	}
}

func TestFilteredRecordsDoNotStall(t *testing.T) {
	h := &History{}
	for i, dropped := range []int64{0, 3, 3} {
		s := step{sourceEnd: 100 + dropped, offsets: dropped, targetEnd: 100, allowance: 100}
		p := s.measure(h, int64(i), func(o *Observation) { o.MayDropRecords = true })
		if describe(p) != "0 records, 0 s" {
			t.Errorf("snapshot %d: %s", i, describe(p))
		}
	}
}
