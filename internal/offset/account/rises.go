package account

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

const (
	// usualRounding is how far a checkpoint lies below the exact offset of a group without lag: the default of offset.lag.max,
	// and the record of the offset sync.
	usualRounding = 101
	// steadyCheckpoints is the number of checkpoints without a higher lead after which a rise has ended.
	steadyCheckpoints = 10
	// maxRises limits the lookups in one partition.
	maxRises = 8
)

// Checkpoint says that at Time (ms) the source had the offsets below Source, and that the target has replicas of no
// others below Target. Target is rounded down, by any amount if the group lags.
type Checkpoint struct {
	proof.OffsetPair
	Time int64
}

// lead is how many more offsets the target has below the checkpoint than the source.
func (c Checkpoint) lead() int64 { return c.Target - c.Source }

// Rise is a range of the target log in which checkpoints advance further than on the source. Repeats, transaction markers,
// other producers and rounding all cause that.
type Rise struct {
	// from is zero for the rise that begins at offset 0 of both logs.
	from Checkpoint
	// leadBefore is the highest lead before the rise.
	leadBefore int64
	// ends has later checkpoints, in order. The surplus about doubles from one to the next, so that a long rise can be settled
	// by reading its beginning.
	ends []Checkpoint
}

func (r Rise) isFromZero() bool { return r.from == Checkpoint{} }

func (r Rise) last() Checkpoint { return r.ends[len(r.ends)-1] }

func (r Rise) heightAt(c Checkpoint) int64 { return c.lead() - r.leadBefore }

// margin is the surplus up to which a rise shows nothing. No rounding can make offset 0 too low.
func (r Rise) margin() int64 {
	if r.isFromZero() {
		return 0
	}
	return usualRounding
}

func (r *Rise) extendTo(c Checkpoint) {
	n := len(r.ends)
	if r.heightAt(c) <= r.margin() || n > 0 && (c.Target <= r.last().Target || c.lead() <= r.last().lead()) {
		return
	}
	if n >= 2 && r.heightAt(r.last()) < 2*r.heightAt(r.ends[n-2]) {
		r.ends = r.ends[:n-1]
	}
	r.ends = append(r.ends, c)
}

func (r Rise) endingBy(target int64) Rise {
	r.ends = slices.DeleteFunc(slices.Clone(r.ends), func(c Checkpoint) bool { return c.Target > target })
	return r
}

// RiseFinder finds the rises in the checkpoints of one partition. It compares only checkpoints of the same group, since an
// abandoned group's may be of an earlier source topic.
type RiseFinder struct {
	Log proof.Range // of the target

	groups   map[string]*groupLead
	ended    []Rise
	fromZero Rise
	// hasEarlierSource is set if a checkpoint went back on the source and forward on the target, as after a topic was recreated.
	hasEarlierSource bool
}

// groupLead follows one group's checkpoints. Rounding only ever lowers a lead, so the highest so far is the most exact.
type groupLead struct {
	last, lastExact Checkpoint
	peak            int64
	rise            *Rise // nil unless one is under way
	sincePeak       int
}

// Add takes the next checkpoint, in the order in which they were written.
func (f *RiseFinder) Add(group string, c Checkpoint) {
	if c.Source < 0 || c.Target < f.Log.Start || c.Target > f.Log.End {
		return
	}
	switch g := f.groups[group]; {
	case g == nil:
	case c.Source < g.last.Source: // the group was rewound
		f.hasEarlierSource = f.hasEarlierSource || c.Target > g.last.Target
		f.endRise(g)
	case c.Target < g.last.Target: // the earlier checkpoints may be of a target log that is gone
		*f = RiseFinder{Log: f.Log}
	default:
		f.advance(g, c)
		f.fromZero.extendTo(c)
		return
	}
	if f.groups == nil {
		f.groups = map[string]*groupLead{}
	}
	f.groups[group] = &groupLead{last: c, lastExact: c, peak: c.lead()}
	f.fromZero.extendTo(c)
}

func (f *RiseFinder) advance(g *groupLead, c Checkpoint) {
	if c.lead() > g.peak {
		g.rise = cmp.Or(g.rise, &Rise{from: g.lastExact, leadBefore: g.peak})
		g.rise.extendTo(c)
		g.peak, g.sincePeak = c.lead(), 0
	} else if g.sincePeak++; g.sincePeak == steadyCheckpoints {
		f.endRise(g)
	}
	if g.last = c; c.lead() >= g.peak-usualRounding {
		g.lastExact = c
	}
}

func (f *RiseFinder) endRise(g *groupLead) {
	if g.rise != nil && len(g.rise.ends) > 0 {
		f.ended = append(f.ended, *g.rise)
	}
	g.rise = nil
}

// Rises returns the highest rises in the order of the log, and then the one from offset 0. firstSync is the oldest offset sync,
// or nil. A Survey accounts for the log from there on.
func (f *RiseFinder) Rises(firstSync *Checkpoint) []Rise {
	for _, g := range f.groups {
		f.endRise(g)
	}
	rises, fromZero := f.ended, f.fromZero
	if firstSync != nil {
		rises = slices.DeleteFunc(rises, func(r Rise) bool { return r.from.Target >= firstSync.Target-1 })
		fromZero = fromZero.endingBy(firstSync.Target)
		fromZero.extendTo(*firstSync)
	}
	inLogOrder := func(a, b Rise) int {
		return cmp.Or(cmp.Compare(a.from.Target, b.from.Target), cmp.Compare(a.from.Time, b.from.Time), cmp.Compare(a.last().Target, b.last().Target))
	}
	slices.SortFunc(rises, func(a, b Rise) int {
		return cmp.Or(cmp.Compare(b.heightAt(b.last()), a.heightAt(a.last())), inLogOrder(a, b))
	})
	rises = rises[:min(len(rises), maxRises)]
	slices.SortFunc(rises, inLogOrder)

	// What lies below the replica of the source's first record was there before replication began.
	predatesReplication := f.hasEarlierSource || firstSync != nil && firstSync.Source <= usualRounding
	if f.Log.Start == 0 && len(fromZero.ends) > 0 && !predatesReplication {
		rises = append(rises, fromZero)
	}
	return rises
}
