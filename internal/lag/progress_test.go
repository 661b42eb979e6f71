package lag

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const (
	beginMs = 1e12
	minute  = 60_000
)

// observe returns a partition without gaps, atMs after beginMs. Its only offset sync is new, and is for the offset before next.
func observe(atMs, sourceEnd, next, targetEnd int64) *Observation {
	nowMs := beginMs + atMs
	log := func(end int64) snapshot.Fact[snapshot.Partition] {
		return snapshot.KnownFact(snapshot.Partition{Start: snapshot.KnownFact[int64](0), End: snapshot.KnownFact(end)})
	}
	o := &Observation{
		Connector: &Connector{
			SnapshotStartMs:  nowMs,
			SnapshotEndMs:    nowMs,
			Deadlines:        NewDeadlines(2*minute, minute, 0),
			OffsetLagMax:     100,
			SyncsEveryLagMax: true,
			IsReplicating:    true,
		},
		Source:        log(sourceEnd),
		Target:        log(targetEnd),
		RecentSyncs:   func() []syncstore.Sync { return nil },
		IsTargetEmpty: targetEnd == 0,
		Syncs:         snapshot.AbsentFact[*snapshot.PartitionSyncs](),
	}
	if targetEnd > 0 {
		sync := snapshot.Sync{Upstream: next - 1, Downstream: targetEnd - 1, Time: nowMs}
		o.Syncs = snapshot.KnownFact(&snapshot.PartitionSyncs{Oldest: sync, Newest: sync})
	}
	return o
}

type change = func(*Observation)

// dated lets the lookup by time find a record.
func dated(offset, ageMs int64) change {
	return func(o *Observation) {
		o.FirstNewer = &snapshot.RecordTime{Offset: offset, Time: o.SnapshotEndMs - ageMs}
		source := o.Source.OrZero()
		source.FirstRecordTime = snapshot.KnownFact(o.FirstNewer.Time)
		o.Source = snapshot.KnownFact(source)
	}
}

func syncedAgo(ms int64) change {
	return func(o *Observation) { o.Syncs.OrZero().Newest.Time -= ms }
}

// slow gives the offset syncs a throughput of 100 records a minute.
func slow(o *Observation) {
	o.RecentSyncs = func() []syncstore.Sync {
		return []syncstore.Sync{{Time: beginMs - 10*minute}, {Upstream: 1000, Downstream: 1000, Time: beginMs}}
	}
}

func transactional(o *Observation) { o.MayHaveTransactions = true }
func oldRelease(o *Observation)    { o.SyncsEveryLagMax = false }
func stored(o *Observation)        { o.Stored = snapshot.KnownFact(snapshot.ConnectorOffset{Offset: 999}) }

func TestMeasure(t *testing.T) {
	type look struct{ atMs, sourceEnd, targetEnd int64 }
	silent, down := syncedAgo(30*minute), func(o *Observation) { o.IsDown = true }
	backlog := []look{{0, 9000, 1000}}
	for _, c := range []struct {
		name    string
		looks   []look
		changes []change
		records int64
		state   State
		length  Length
	}{
		{"idle", []look{{0, 1000, 1000}}, []change{silent}, 0, CaughtUp, NotLong},
		{"markers at the end", []look{{0, 1010, 1000}}, []change{silent, transactional}, 0, CaughtUp, NotLong},
		{"more than markers", []look{{0, 1011, 1000}}, []change{silent, transactional}, 11, Stalled, NotLong},
		{"records on their way", []look{{0, 1200, 1000}}, nil, 200, Advancing, NotLong},
		{"the connector has just failed", []look{{0, 1200, 1000}}, []change{down}, 200, Stalled, NotLong},
		{"new records after a long rest", backlog, []change{silent, dated(1000, 200)}, 8000, Advancing, NotLong},
		{"records dated in the future", backlog, []change{silent, dated(1000, -50*minute)}, 8000, Stalled, NotLong},
		{"an offset sync dated in the future", backlog, []change{syncedAgo(-540 * minute)}, 8000, Stalled, NotLong},

		{"a slow backlog with timestamps in order", backlog, []change{slow, dated(1000, 9*minute)}, 8000, Advancing, Long},
		{"a burst in a slow topic", backlog, []change{slow, dated(1000, 200)}, 8000, Advancing, NotLong},
		{"a slow backlog without a timestamp", backlog, []change{slow}, 8000, Unknown, MayBeLong},
		{"only its last record is dated as new", backlog, []change{slow, dated(8999, 200)}, 8000, Unknown, MayBeLong},
		{"it is still there 5 s later", []look{{0, 9000, 1000}, {5000, 9000, 1010}}, []change{slow}, 7990, Advancing, Long},
		{"it is gone 5 s later", []look{{0, 9000, 1000}, {5000, 9000, 9000}}, []change{slow}, 0, CaughtUp, NotLong},
		{"it was not there 5 s before", []look{{0, 1000, 1000}, {5000, 9000, 1010}}, []change{slow}, 7990, Advancing, NotLong},

		{"no advance for 14 s", []look{{0, 1200, 1000}, {14_000, 1200, 1000}}, nil, 200, Advancing, NotLong},
		{"no advance for 15 s", []look{{0, 1200, 1000}, {15_000, 1200, 1000}}, nil, 200, Stalled, NotLong},
		{"records came at some time in 30 s", []look{{0, 1000, 1000}, {30_000, 1200, 1000}}, nil, 200, Unknown, NotLong},

		{"3.4.0 without gaps", []look{{0, 1200, 1000}}, []change{oldRelease}, 200, Advancing, NotLong},
		{"3.4.0 with gaps", backlog, []change{oldRelease, transactional, stored}, 0, Unknown, NotLong},
		{"3.4.0 after a flush", []look{{0, 9000, 1000}, {2 * minute, 9000, 1000}},
			[]change{oldRelease, transactional, stored, silent}, 8000, Stalled, NotLong},
	} {
		var p *Progress
		for _, l := range c.looks {
			o := observe(l.atMs, l.sourceEnd, l.targetEnd, l.targetEnd)
			for _, change := range c.changes {
				change(o)
			}
			p = new(Measure(o, p))
		}
		if p.Records != c.records || p.State != c.state || p.CatchUp.Length != c.length {
			t.Errorf("%s: %d records, %v, length %d; want %d, %v, %d",
				c.name, p.Records, p.State, p.CatchUp.Length, c.records, c.state, c.length)
		}
	}
}

func TestUnreadLogIsNotCaughtUp(t *testing.T) {
	for name, lose := range map[string]change{
		"source": func(o *Observation) { o.Source = snapshot.Fact[snapshot.Partition]{} },
		"target": func(o *Observation) { o.Target = snapshot.Fact[snapshot.Partition]{} },
	} {
		o := observe(0, 9000, 1000, 1000)
		lose(o)
		if p := Measure(o, nil); p.State != Unknown || p.NextUnknown == nil || p.AgeMs.Known() || p.Waiting.IsZeroCount() {
			t.Errorf("without the %s: %+v", name, p)
		}
	}
}

func TestOpenTransactionStalls(t *testing.T) {
	blocked := func(atMs, stable, end int64) *Observation {
		o := observe(atMs, end, stable, stable)
		source := o.Source.OrZero()
		source.LastStable = snapshot.KnownFact(stable)
		o.Source, o.ReadsCommitted = snapshot.KnownFact(source), true
		return o
	}
	first := Measure(blocked(0, 1000, 1500), nil)
	for name, c := range map[string]struct {
		second *Observation
		want   State
	}{
		"for a moment":        {blocked(minute, 1000, 2000), CaughtUp},
		"records pile up":     {blocked(3*minute, 1000, 2000), Stalled},
		"another transaction": {blocked(20*minute, 1500, 2000), CaughtUp},
		"idle":                {blocked(3*minute, 1000, 1500), CaughtUp},
		"idle, but it hangs":  {blocked(20*minute, 1000, 1500), Stalled},
	} {
		if got := Measure(c.second, &first).State; got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
