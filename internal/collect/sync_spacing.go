package collect

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const (
	defaultLagMax = 100
	defaultFlush  = 60_000 // ms
	// unknownFlush (ms) is assumed if offset.flush.interval.ms is unknown. It is deliberately high: the time after
	// which an offset sync counts as delayed is derived from it.
	unknownFlush   = 30 * 60_000
	hour           = 3_600_000
	maxRecentSyncs = 24
	denseThreshold = 8 // FrequentShortSteps needs this many ShortSteps in one partition within an hour
)

// spacingTracker measures the distances between consecutive offset syncs, which differ between MirrorMaker 2 releases.
type spacingTracker struct {
	out                  snapshot.SyncSpacing
	commits              intervalCounts
	last                 int64 // time (ms) of the newest sync that a source task seems to have written when committing offsets
	step, waited, commit spacingExample
}

// spacingExample holds up to three offset syncs that illustrate a counter in snapshot.SyncSpacing. It uses an array
// rather than a slice, because most offset syncs that are read replace an example.
type spacingExample struct {
	of    *snapshot.PartitionSyncs
	syncs [3]snapshot.Sync
	count int
}

func (e *spacingExample) set(of *snapshot.PartitionSyncs, from, to snapshot.Sync) {
	e.of, e.syncs[0], e.syncs[1], e.count = of, from, to, 2
}

// export returns a copy of the example, so that the snapshot does not keep the tracker in memory.
func (e spacingExample) export() *snapshot.OffsetSyncExample {
	if e.of == nil {
		return nil
	}
	return &snapshot.OffsetSyncExample{Topic: e.of.Topic, Partition: e.of.Partition, Syncs: slices.Clone(e.syncs[:e.count])}
}

// recentSyncs holds a partition's latest offset syncs, and notes whether its source or target log has offset gaps.
type recentSyncs struct {
	syncs         []snapshot.Sync // excludes the newest sync, which is PartitionSyncs.Newest
	shorts        []int64         // timestamps (ms) of the latest syncs counted in SyncSpacing.ShortSteps
	hasSourceGaps bool            // the source log has offset gaps; these trigger extra syncs, so the tracker stops counting
	targetGaps    int             // number of offset gaps seen only on the target: transaction markers or target-only records
}

func newSpacingTracker(f *snapshot.Flow) *spacingTracker {
	lag := numericSetting(f, "offset.lag.max", defaultLagMax, -1, sourceEntries)
	r := &spacingTracker{out: snapshot.SyncSpacing{Step: 1 + defaultLagMax}}
	if lag >= 0 && !sourceConnectorsDifferIn(f, "offset.lag.max") {
		r.out.Step, r.out.StepKnown = 1+lag, true
	}
	r.out.DelayThreshold = 2*numericSetting(f, "offset.flush.interval.ms", defaultFlush, unknownFlush, workerEntries) + 1000
	r.out.SourceTaskStart = lastTaskStart(f, "MirrorSourceConnector")
	return r
}

func sourceEntries(c snapshot.ConnectorConfigs) []snapshot.ConfigEntry { return c.Source }
func workerEntries(c snapshot.ConnectorConfigs) []snapshot.ConfigEntry { return c.Worker }

// numericSetting looks up the numeric setting key in f.RunningConfig, then in f.FileConfig. The callback of selects the
// connector's or the worker's settings. The result is the argument def if key is not set, and the argument unknown if
// neither configuration has any of those settings.
func numericSetting(f *snapshot.Flow, key string, def, unknown int64, of func(snapshot.ConnectorConfigs) []snapshot.ConfigEntry) int64 {
	found := false
	for _, c := range []snapshot.Fact[snapshot.ConnectorConfigs]{f.RunningConfig, f.FileConfig} {
		cs, st := c.Get()
		if st != snapshot.Known || len(of(cs)) == 0 {
			continue
		}
		found = true
		for _, e := range of(cs) {
			if e.Key != key {
				continue
			}
			if n, err := strconv.ParseInt(strings.TrimSpace(e.Value), 10, 64); err == nil && n >= 0 {
				return n
			}
		}
	}
	if found {
		return def
	}
	return unknown
}

// observe measures the distance from the partition's previous offset sync to n. Call it before storing n as the partition's Newest.
func (r *spacingTracker) observe(of *snapshot.PartitionSyncs, n snapshot.Sync, near *recentSyncs) {
	if of.Count == 0 {
		return
	}
	switch up, down := n.Upstream-of.Newest.Upstream, n.Downstream-of.Newest.Downstream; {
	case up <= 0 || down <= 0:
		near.shorts, near.hasSourceGaps, near.targetGaps = near.shorts[:0], false, 0
	case down > up:
		near.targetGaps++
	case up > down:
		near.hasSourceGaps = true
	default:
		if !near.hasSourceGaps {
			r.countStep(of, n, near)
		}
		if down < r.out.Step { // keep earlier syncs only while a future sync could still be exactly Step offsets after them
			if near.syncs = append(near.syncs, of.Newest); len(near.syncs) == maxRecentSyncs {
				near.syncs = slices.Delete(near.syncs, 0, 1)
			}
			return
		}
	}
	near.syncs = near.syncs[:0]
}

// countStep updates the SyncSpacing counters for the distance between the partition's previous offset sync and n.
func (r *spacingTracker) countStep(of *snapshot.PartitionSyncs, n snapshot.Sync, near *recentSyncs) {
	o, p := &r.out, of.Newest
	if n.Downstream-p.Downstream == 1 {
		o.AdjacentSyncs++
	}
	switch d := n.Downstream - p.Downstream; {
	case d == o.Step:
		o.FullSteps++
		o.ConsecutiveFullSteps++
		o.FullStepsLast = max(o.FullStepsLast, n.Time)
		r.step.set(of, p, n)
		if n.Time-p.Time > o.DelayThreshold {
			o.DelayedSteps++
			o.DelayedStepsLast = max(o.DelayedStepsLast, n.Time)
			r.waited.set(of, p, n)
		}
	case d < o.Step:
		o.ShortSteps++
		o.ShortStepsLast = max(o.ShortStepsLast, n.Time)
		if o.SourceTaskStart > 0 && p.Time > o.SourceTaskStart && n.Time > p.Time {
			o.ShortStepsSinceStart++
			r.commit.set(of, p, n)
		}
		if i := slices.IndexFunc(near.syncs, func(a snapshot.Sync) bool { return n.Downstream-a.Downstream == o.Step }); i >= 0 {
			o.FullSteps++
			o.FullStepsLast = max(o.FullStepsLast, n.Time)
			r.step.set(of, near.syncs[i], n)
			if n.Time-near.syncs[i].Time < hour {
				o.StepsWithCommits++
				o.StepsWithCommitsLast, r.commit = max(o.StepsWithCommitsLast, n.Time), spacingExample{of, [3]snapshot.Sync{near.syncs[i], p, n}, 3}
			}
		} else {
			r.commits.add(n.Time - r.last)
			r.last = n.Time
		}
		if len(near.shorts) == denseThreshold {
			near.shorts = slices.Delete(near.shorts, 0, 1)
		}
		near.shorts = append(near.shorts, n.Time)
		// A gap in the source log also triggers an early sync, and is invisible if the target has an equal gap (transaction markers).
		// Rule that out: the target must have either no gaps, or so many that they cannot all coincide with source gaps.
		if len(near.shorts) == denseThreshold && n.Time-near.shorts[0] < hour && (near.targetGaps == 0 || near.targetGaps >= 5) {
			o.FrequentShortSteps++
			o.FrequentShortStepsLast = max(o.FrequentShortStepsLast, n.Time)
			r.commit.set(of, p, n)
		}
	}
}

func (r *spacingTracker) result() *snapshot.SyncSpacing {
	out := r.out
	out.FullStepExample, out.DelayedStepExample, out.CommitExample = r.step.export(), r.waited.export(), r.commit.export()
	out.CommitInterval = r.commits.shortest()
	if out == (snapshot.SyncSpacing{
		Step:            out.Step,
		StepKnown:       out.StepKnown,
		DelayThreshold:  out.DelayThreshold,
		SourceTaskStart: out.SourceTaskStart,
	}) {
		return nil
	}
	return &out
}

// intervalCounts is a histogram of the times between records, in seconds, up to one hour.
type intervalCounts map[int64]int

const maxIntervals = 512

func (g *intervalCounts) add(ms int64) {
	s := (ms + 500) / 1000
	if s < 1 || s > 3600 {
		return
	}
	if *g == nil {
		*g = intervalCounts{}
	}
	if _, there := (*g)[s]; there || len(*g) < maxIntervals {
		(*g)[s]++
	}
}

// shortest returns the shortest interval seen at least three times, in ms, or 0 if there is none.
func (g intervalCounts) shortest() int64 {
	var out int64
	for s, n := range g {
		if n >= 3 && (out == 0 || s < out) {
			out = s
		}
	}
	return out * 1000
}
