package search

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// agedLogs has 6,000 records in transactions of 100, and only the newest offset sync. Another producer wrote some records
// to the target after the first 2,000 replicas. writerAt says how the replicator wrote the n-th replica.
type agedLogs struct {
	source, target *indexedLog
	syncs          []syncstore.Sync
}

func newAgedLogs(others int, other proof.Writer, writerAt func(n int) proof.Writer) agedLogs {
	a := agedLogs{source: &indexedLog{mem: mem{page: 256}}, target: &indexedLog{mem: mem{page: 256}}}
	for n := range 6000 {
		r := Record{Key: uint64(n), Value: 1, Time: int64(1000 + n), Writer: writerAt(n), Sequence: uint16(n)}
		for i := 0; n == 2000 && i < others; i++ {
			a.target.put(Record{Key: uint64(i), Value: 2, Time: r.Time, Writer: other, Sequence: uint16(i)})
		}
		a.syncs = []syncstore.Sync{{Upstream: a.source.bounds.End, Downstream: a.target.bounds.End}}
		a.target.put(r)
		if a.source.put(r); n%100 == 99 {
			a.source.put(Record{Flags: TransactionMarker, Time: r.Time})
		}
	}
	return a
}

func always(w proof.Writer) func(int) proof.Writer { return func(int) proof.Writer { return w } }

func changing(at int, before, after proof.Writer) func(int) proof.Writer {
	return func(n int) proof.Writer {
		if n < at {
			return before
		}
		return after
	}
}

func (a agedLogs) expire(sourceStart int64) {
	a.source.cut(sourceStart)
	a.source.latest = nil
}

// translate describes the result for a commit, and counts the records that were read.
func (a agedLogs) translate(t *testing.T, commit int64, o Options) (result string, read int) {
	t.Helper()
	a.source.records, a.target.records, o.WidestRead = 0, 0, 2048
	found, err := NewLocator(a.source, a.target, a.syncs, o).Translate(commit)
	if err != nil {
		t.Fatal(err)
	}
	names, _ := found.Safe.Grade().Assumptions.MarshalText()
	result = fmt.Sprintf("%d %s", found.Offset, cmp.Or(string(names), string(found.Safe.Grade().Level)))
	if found.Unread.Target > 0 {
		result += ", unread"
	}
	return result, a.source.records + a.target.records
}

func (a agedLogs) expect(t *testing.T, commit int64, o Options, want string) (read int) {
	t.Helper()
	got, read := a.translate(t, commit, o)
	if got != want {
		t.Errorf("commit %d: got %q, want %q", commit, got, want)
	}
	return read
}

const agedEnd = 6060

func TestWritersWhereOriginsAreDeleted(t *testing.T) {
	const none, transactional, id = proof.Anonymous, proof.Transactional, proof.Idempotent
	for name, c := range map[string]struct {
		logs agedLogs
		want string
	}{
		"no other writer":              {newAgedLogs(0, none, always(none)), "6000 origins-deleted"},
		"a producer with an id":        {newAgedLogs(5, id, always(none)), "2000 origins-deleted"},
		"none amid an id":              {newAgedLogs(5, none, always(id)), "2000 origins-deleted"},
		"another id amid an id":        {newAgedLogs(5, id+1, always(id)), "2000 origins-deleted"},
		"an id amid transactions":      {newAgedLogs(5, id, always(transactional)), "2000 origins-deleted"},
		"a restart with a new id":      {newAgedLogs(0, none, changing(1000, id, id+1)), "6000 origins-deleted"},
		"a changed setting":            {newAgedLogs(0, none, changing(1000, none, id)), "6000 origins-deleted,earlier-replicator"},
		"a setting changed later":      {newAgedLogs(0, none, changing(5000, none, id)), "6000 origins-deleted"},
		"undetectable: none amid none": {newAgedLogs(5, none, always(none)), "6005 origins-deleted"},
		"undetectable: between ids":    {newAgedLogs(5, id+2, changing(2000, id, id+1)), "6005 origins-deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			c.logs.expire(4000)
			o := Options{Ledger: &ledger.Partition{}}
			c.logs.expect(t, agedEnd, o, c.want)
			c.logs.expect(t, agedEnd, o, c.want)
		})
	}
}

func TestLedgerOutlivesRetention(t *testing.T) {
	for others, want := range map[int]string{0: "6000 proved", 5: "2000 proved"} {
		for _, isPolling := range []bool{false, true} {
			a, o := newAgedLogs(others, proof.Anonymous, always(proof.Anonymous)), Options{Ledger: &ledger.Partition{}, LimitReadsOnceFound: isPolling}
			a.expect(t, agedEnd, o, want)
			o.Ledger.Condense(0)
			a.expire(4000)
			a.expect(t, agedEnd, o, want)
		}
	}
}

func TestLedgerServesOtherGroupsWithoutReadingAgain(t *testing.T) {
	a, o := newAgedLogs(0, proof.Anonymous, always(proof.Anonymous)), Options{Ledger: &ledger.Partition{}}
	a.expect(t, agedEnd, o, "6000 proved")
	if o.Ledger.Condense(0); len(o.Ledger.Entries) != 3 {
		t.Errorf("the ledger has %+v, want two pairs and a summary", o.Ledger.Entries)
	}
	if read := a.expect(t, 3080, o, "3050 proved"); read > 2000 {
		t.Errorf("read %d of 12,060 records", read)
	}
}

func TestStreamGoesOnWhereTheBudgetEnded(t *testing.T) {
	a, left := newAgedLogs(0, proof.Anonymous, always(proof.Anonymous)), int64(0)
	fits := func(from, to int64) bool { return from+to+int64(a.source.records+a.target.records) <= left }
	o := Options{Ledger: &ledger.Partition{}, FitsBudget: fits}
	left = 4000
	if read := a.expect(t, agedEnd, o, "6000 only-replicas, unread"); read > 1000 {
		t.Errorf("read %d records of a range that the budget cannot finish", read)
	}
	o.KeepsProgress = true
	for range 5 {
		a.translate(t, agedEnd, o)
	}
	a.expect(t, agedEnd, o, "6000 proved")
}

func TestBrokenSequenceShowsOtherWriterWithoutComparing(t *testing.T) {
	later := Options{MayCompare: func(_, _ int64) bool { return false }}
	newAgedLogs(0, proof.Anonymous, always(proof.Idempotent)).expect(t, agedEnd, later, "6000 only-replicas, unread")
	newAgedLogs(5, proof.Anonymous, always(proof.Idempotent)).expect(t, agedEnd, later, "2000 only-replicas, unread")
}

func TestIgnoredRecordsAreNotForgotten(t *testing.T) {
	a, known := newAgedLogs(5, proof.Anonymous, always(proof.Anonymous)), &ledger.Partition{}
	a.expect(t, agedEnd, Options{Ledger: known, Topics: TopicFacts{IgnoresTargetOnly: true}}, "6005 other-producers")
	a.expect(t, agedEnd, Options{Ledger: known}, "2000 proved")
}

func TestRemoteTierStaysUnread(t *testing.T) {
	newAgedLogs(0, proof.Anonymous, always(proof.Anonymous)).expect(t, agedEnd, Options{StreamFrom: 5000}, "6000 only-replicas, unread")
}

// The source lost offsets 10,000-10,499 after they were replicated, and MirrorMaker 2 went on at 10,500.
func TestLostTailThatBalances(t *testing.T) {
	source := logFrom(0, uniqueRecords(0, 30_000)...)
	target := logFrom(0, slices.Concat(uniqueRecords(0, 10_000), uniqueRecords(50_000, 50_500), uniqueRecords(10_500, 30_000))...)
	for _, syncs := range [][]syncstore.Sync{regularSyncs(30_000, 0), {{Upstream: 29_990, Downstream: 29_990}}} {
		found, err := NewLocator(source, target, syncs, Options{EpochStarts: []int64{0, 5000, 10_000}}).Translate(30_000)
		if err != nil || found.Offset != 10_000 || found.Safe.Grade().Level != proof.Proved {
			t.Errorf("%d offset syncs: got %+v, %v; want 10000, proved", len(syncs), found, err)
		}
	}
}

func TestDeletedCommitIsCountedFromTheFirstRecord(t *testing.T) {
	source, target := logFrom(12_000, uniqueRecords(12_000, 20_000)...), logFrom(0, uniqueRecords(0, 20_000)...)
	found, err := NewLocator(source, target, []syncstore.Sync{{Upstream: 19_990, Downstream: 19_990}}, Options{}).Translate(5000)
	if err != nil || found.Offset != 5000 || found.Safe.Grade().Assumptions != proof.AssumeDeletedOriginsConsumed {
		t.Errorf("got %+v, %v; want 5000 with origins-deleted", found, err)
	}
}

func TestDeletedCommitIsCountedWithoutOffsetSyncs(t *testing.T) {
	for _, end := range []int64{4000, 4400, 20_000} {
		for _, commit := range []int64{200, 300, 2999} {
			source, target := logFrom(3000, uniqueRecords(3000, end)...), logFrom(0, uniqueRecords(0, end)...)
			found, err := NewLocator(source, target, nil, Options{}).Translate(commit)
			if err != nil || found.Offset != commit || found.Safe.Grade().Assumptions != proof.AssumeDeletedOriginsConsumed {
				t.Errorf("log end %d: got %d (%s), %v; want %d with origins-deleted", end, found.Offset, found.Reason, err, commit)
			}
		}
	}
}

// The target lacks the source's transaction markers, and may have other producers' records instead.
func TestDeletedCommitIsNotCountedAcrossTransactions(t *testing.T) {
	const deletedMarkers = 39
	for _, others := range []int{0, 5, deletedMarkers, 300} {
		a := newAgedLogs(others, proof.Anonymous, always(proof.Anonymous))
		a.syncs = nil
		a.expire(4000)
		for _, commit := range []int64{200, 500, 3000, 3999} {
			a.expect(t, commit, Options{}, "0 unverified")
		}
	}
}

func TestCountingToADeletedCommitReadsOnlyWhatItNeeds(t *testing.T) {
	for _, c := range []struct {
		isAffordable bool
		offset       int64
		mostRead     int
	}{{true, 2500, 8000}, {false, 0, 4000}} {
		source, target := logFrom(3000, uniqueRecords(3000, 50_000)...), logFrom(0, uniqueRecords(0, 50_000)...)
		o := Options{FitsBudget: func(_, _ int64) bool { return c.isAffordable }}
		found, err := NewLocator(source, target, nil, o).Propose(2500)
		if err != nil {
			t.Fatal(err)
		}
		if read := source.records + target.records; found.Offset != c.offset || read > c.mostRead || found.IsOverBudget == c.isAffordable {
			t.Errorf("%+v: offset %d after %d records, over budget: %t", c, found.Offset, read, found.IsOverBudget)
		}
	}
}

func TestOffsetSyncsOfDeletedRecordsAssumeNothingElse(t *testing.T) {
	a := newAgedLogs(0, proof.Anonymous, always(proof.Anonymous))
	a.syncs = nil
	for n := range int64(60) {
		a.syncs = append(a.syncs, syncstore.Sync{Upstream: 101 * n, Downstream: 100 * n})
	}
	a.expire(4000)
	a.expect(t, agedEnd, Options{}, "6000 origins-deleted")
}

func TestKnownTargetOnlyRecordsStayKnown(t *testing.T) {
	for name, c := range map[string]struct {
		wereIgnored bool
		change      func(*agedLogs)
		want        string
	}{
		"the source is emptied":  {change: func(a *agedLogs) { a.expire(agedEnd) }, want: "2000 proved"},
		"they were ignored once": {wereIgnored: true, change: func(*agedLogs) {}, want: "2000 proved"},
		"the target deletes the first of them": {want: "2010 proved", change: func(a *agedLogs) {
			a.target.cut(2010)
			a.target.latest = nil
		}},
		"the target changes to LogAppendTime": {want: "2000 proved", change: func(a *agedLogs) {
			a.syncs = []syncstore.Sync{{Upstream: a.source.bounds.End, Downstream: a.target.bounds.End}}
			a.source.put(Record{Key: 9000, Time: 9000})
			a.target.put(Record{Key: 9000, Time: 9500, Flags: LogAppendTime})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			a, known := newAgedLogs(100, proof.Anonymous, always(proof.Anonymous)), &ledger.Partition{}
			a.translate(t, agedEnd, Options{Ledger: known, Topics: TopicFacts{IgnoresTargetOnly: c.wereIgnored}})
			a.expire(4000)
			c.change(&a)
			a.expect(t, a.source.bounds.End, Options{Ledger: known}, c.want)
		})
	}
}

func TestHundredsOfRestartsWithNewProducerIDs(t *testing.T) {
	for others, want := range map[int]string{0: "6000 origins-deleted", 5: "2000 origins-deleted"} {
		a := newAgedLogs(others, proof.Anonymous, func(n int) proof.Writer { return proof.Idempotent + proof.Writer(n/15) })
		a.expire(4000)
		a.expect(t, agedEnd, Options{}, want)
	}
}

func TestStreamWithoutTimestampsKeepsItsPlace(t *testing.T) {
	a := newAgedLogs(5, proof.Anonymous, always(proof.Anonymous))
	for i := range a.target.rs {
		a.target.rs[i].Flags |= LogAppendTime
	}
	a.expect(t, agedEnd, Options{Topics: TopicFacts{IsCompacted: true}}, "2000 unique-records")
}

// Two replicators write every record, in turns. Many records share a timestamp, so the edge of a window identifies none.
func TestInterleavedReplicatorsAreProved(t *testing.T) {
	for seed := range pace.Size[uint64](3, 8) {
		g := newDraw(seed)
		source, target := &indexedLog{mem: mem{page: 256}}, &indexedLog{mem: mem{page: 256}}
		perTimestamp := pick(g, []int{1, 100, 200, 2000})
		for n := range 4000 {
			source.put(Record{Key: uint64(n), Time: int64(1000 + n/perTimestamp)})
		}
		var next [2]int64
		var syncs []syncstore.Sync
		for end := int64(2000); end <= 4000; end += 200 {
			for next != [2]int64{end, end} {
				who := g.IntN(2)
				if who == 0 && next[who] < end && g.IntN(3) > 0 {
					syncs = append(syncs, syncstore.Sync{Upstream: next[who], Downstream: target.bounds.End})
				}
				for to := min(end, max(2000, next[who]+g.between64(1, 300))); next[who] < to; next[who]++ {
					target.put(source.rs[next[who]])
				}
			}
		}
		for _, commit := range []int64{1000, 3100, 4000} {
			found, err := NewLocator(source, target, syncs, Options{HasOtherProducers: true}).Translate(commit)
			if err != nil || found.Safe.Grade().Level != proof.Proved || found.Obstacle != nil {
				t.Errorf("seed %d, commit %d: %+v, %v", seed, commit, found, err)
			}
		}
	}
}
