package lag

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The source ends at 1050. At first, the target ended at 1000, directly after the newest offset sync.
func TestArrival(t *testing.T) {
	heartbeat := func(o *Observation) { o.HasWritten = true }
	sync := func(o *Observation) { o.Syncs = observe(0, 1050, 1010, 1010).Syncs }
	stored := func(offset int64) change {
		return func(o *Observation) { o.Stored = snapshot.KnownFact(snapshot.ConnectorOffset{Offset: offset}) }
	}
	for _, c := range []struct {
		name      string
		targetEnd int64
		changes   []change
		want      Arrival
	}{
		{"only heartbeats", 1000, []change{heartbeat}, NoArrival},
		{"only growth", 1020, nil, UnconfirmedArrival},
		{"growth that equals the lag", 1050, nil, UnconfirmedArrival},
		{"some growth and heartbeats", 1020, []change{heartbeat}, UnconfirmedArrival},
		{"far too much growth and heartbeats", 2000, []change{heartbeat}, UnconfirmedArrival},
		{"caught up with heartbeats", 1050, []change{heartbeat}, ConfirmedArrival},
		{"a paused connector", 1050, []change{heartbeat, func(o *Observation) { o.IsDown = true }}, NoArrival},
		{"a new offset sync", 1020, []change{sync}, ConfirmedArrival},
		{"a new stored offset", 2000, []change{stored(1010)}, ConfirmedArrival},
	} {
		first, second := observe(0, 1050, 1000, 1000), observe(2000, 1050, 1000, c.targetEnd)
		stored(999)(first)
		second.Syncs, second.Stored = first.Syncs, first.Stored
		for _, change := range c.changes {
			change(second)
		}
		p := Measure(second, new(Measure(first, nil)))
		if got := p.ArrivalSince(1000); got != c.want {
			t.Errorf("%s: %d, want %d", c.name, got, c.want)
		}
	}
}
