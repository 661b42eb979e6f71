package lag

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// backlog is a partition whose oldest waiting record is ageSeconds old. Rates are in records per second.
type backlog struct{ ageSeconds, records, produced, replicated int64 }

const backlogNext = 10_000_000

// observe gives the partition an offset sync every ten seconds of the last ten minutes.
func (b backlog) observe(changes ...change) *Observation {
	o := observe(0, backlogNext+b.records, backlogNext, backlogNext)
	dated(backlogNext, b.ageSeconds*1000)(o)
	windowMs := RecentWindowMs(b.ageSeconds * 1000)
	o.RecentEnd = &snapshot.RecordTime{Offset: backlogNext + b.records - b.produced*windowMs/1000, Time: beginMs - windowMs}
	o.RecentSyncs = func() (syncs []syncstore.Sync) {
		for ago := int64(600); ago >= 0; ago -= 10 {
			syncs = append(syncs, syncstore.Sync{Upstream: backlogNext - 1 - ago*b.replicated, Time: beginMs - ago*1000})
		}
		return syncs
	}
	for _, change := range changes {
		change(o)
	}
	return o
}

// statesOf measures the partitions of one flow.
func statesOf(quotas []int64, partitions ...*Observation) (states []State) {
	var load Load
	var measured []*Progress
	for _, o := range partitions {
		measured = append(measured, new(Measure(o, nil)))
		load.Add(measured[len(measured)-1])
	}
	for _, p := range measured {
		states = append(states, p.Under(load, quotas, partitions[0].Deadlines).State)
	}
	return states
}

func startedAgo(seconds int64) change {
	return func(o *Observation) { o.TaskStartMs = beginMs - seconds*1000 }
}

// idleFor leaves the connector no offset sync in that time, but for one that it has just written.
func idleFor(seconds int64) change {
	return func(o *Observation) {
		o.RecentSyncs = func() []syncstore.Sync {
			return []syncstore.Sync{{Upstream: backlogNext - 500, Time: beginMs - seconds*1000}, {Upstream: backlogNext - 1, Time: beginMs}}
		}
	}
}

func TestGrowingLag(t *testing.T) {
	tight, generous := []int64{100_000}, []int64{50_000_000}
	young, old := backlog{60, 60_000, 1000, 100}, backlog{300, 300_000, 1000, 100}
	unread := func(o *Observation) { o.RecentEnd = nil }
	for _, c := range []struct {
		name   string
		seen   *Observation
		quotas []int64
		want   State
	}{
		{"for longer than the deadline", old.observe(), nil, Growing},
		{"within the deadline", young.observe(), nil, Advancing},
		{"beside a quota", young.observe(), tight, Growing},
		{"beside a generous quota", young.observe(), generous, Advancing},
		{"beside a quota, with read_committed", young.observe(transactional, func(o *Observation) { o.ReadsCommitted = true }), tight, Growing},
		{"beside a quota, a minute after a start", old.observe(startedAgo(60)), tight, Growing},
		{"beside a quota, seconds after a start", old.observe(startedAgo(10)), tight, Advancing},
		{"a minute after a start", old.observe(startedAgo(60)), nil, Advancing},
		{"ordinary traffic beside a quota", backlog{2, 2000, 1000, 100}.observe(), tight, Advancing},
		{"a steady lag", backlog{300, 300_000, 1000, 980}.observe(), tight, Advancing},
		{"a burst that has ended", backlog{300, 300_000, 10, 100}.observe(), tight, Advancing},
		{"a first backlog that shrinks", backlog{86_400, 5_000_000, 60, 100}.observe(startedAgo(200)), tight, Advancing},
		{"timestamps of yesterday", backlog{86_400, 400, 0, 100}.observe(), tight, Advancing},
		{"a long transaction has just been committed", old.observe(idleFor(290)), tight, Advancing},
		{"the connector is down", old.observe(func(o *Observation) { o.IsDown = true }), tight, Stalled},
		{"the target refuses the records", young.observe(func(o *Observation) { o.IsRefused = true }), tight, Stalled},
		{"the producers' present rate is unknown", old.observe(unread), nil, Advancing},
		{"it is unknown beside a quota", old.observe(unread), tight, Growing},
	} {
		if got := statesOf(c.quotas, c.seen)[0]; got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestLagGrowsOnlyIfThatOfTheFlowDoes(t *testing.T) {
	slowly, quickly := backlog{300, 300_000, 1000, 100}, backlog{300, 300_000, 1000, 5000}
	if got := statesOf(nil, slowly.observe(), quickly.observe()); got[0] != Advancing || got[1] != Advancing {
		t.Errorf("a partition awaits its turn while the backlog shrinks: %v", got)
	}
	untouched := backlog{300, 50, 0, 0}.observe(syncedAgo(5 * minute))
	if got := statesOf([]int64{100_000}, slowly.observe(), untouched); got[0] != Growing || got[1] != Growing {
		t.Errorf("a throttled task leaves a partition untouched: %v", got)
	}
	if got := statesOf(nil, slowly.observe(), untouched); got[0] != Growing || got[1] != Stalled {
		t.Errorf("the same without a quota: %v", got)
	}
}

func TestPartitionThatAQuotaLeavesUntouchedIsStarved(t *testing.T) {
	slow, untouched := backlog{300, 300_000, 1000, 100}.observe(), backlog{300, 50, 0, 0}.observe(syncedAgo(5*minute))
	var load Load
	load.Add(new(Measure(slow, nil)))
	for o, want := range map[*Observation]bool{slow: false, untouched: true} {
		if got := new(Measure(o, nil)).Under(load, []int64{100_000}, o.Deadlines); got.State != Growing || got.IsStarved != want {
			t.Errorf("%s, starved: %t, want %t", got.State, got.IsStarved, want)
		}
	}
}

func TestObservationsShowGrowthDespiteEventTimes(t *testing.T) {
	now := backlog{86_400, 300_000, 0, 100}.observe()
	earlier := Measure(observe(-3*minute, backlogNext+120_000, backlogNext-18_000, backlogNext-18_000), nil)
	p := Measure(now, &earlier)
	var load Load
	load.Add(&p)
	if got := p.Under(load, nil, now.Deadlines); got.State != Growing || got.CatchUp.Ms != 0 || load.Produced != 1000 {
		t.Errorf("%s, needs %d ms, %+v", got.State, got.CatchUp.Ms, load)
	}
}
