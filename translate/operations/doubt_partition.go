package operations

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// gappedPartition is a source partition whose holes are being read.
type gappedPartition struct {
	row  flow.GroupPartition
	log  search.Bounds
	from int64 // holes that end at or below it concern nobody

	last        fetch.HoleCount
	suspicion   loss.Suspicion // of last.Holes
	deleted     []loss.Hole    // counted earlier, and since deleted on the source
	lastAborted *int64
}

func newGappedPartition(row flow.GroupPartition, earlier snapshot.GapRead) *gappedPartition {
	onSource := row.SourcePartition().OrZero()
	log := search.Bounds{Start: onSource.Start.OrZero(), LastStable: stableEnd(row.SourcePartition()), End: onSource.End.OrZero()}
	p := &gappedPartition{
		row:         row,
		log:         log,
		from:        lowestOffsetOfInterest(row),
		deleted:     slices.DeleteFunc(slices.Clone(earlier.Holes), func(h loss.Hole) bool { return h.Source.End > log.Start }),
		lastAborted: earlier.LastAborted,
	}
	p.take(fetch.HoleCount{Holes: offsetbounds.HolesWith(row, earlier.Holes), IsOverBudget: true})
	return p
}

// lowestOffsetOfInterest leaves out what may precede the start of replication, unless a group has yet to consume it. With
// --group, only what those groups have yet to consume counts.
func lowestOffsetOfInterest(row flow.GroupPartition) int64 {
	lowest := row.SyncSummary().OrZero().Oldest.Upstream
	switch {
	case row.Flow.SelectedByFlag.Groups:
		lowest = flow.UnboundedOffset
	case row.SharesFirstRecord():
		lowest = 0
	}
	for _, group := range row.Flow.GroupsOnPartition(row.Topic, row.Part) {
		if commit := group.SourceOffset().ValueOr(-1); commit >= 0 {
			lowest = min(lowest, commit)
		}
	}
	return lowest
}

type flowTopic struct {
	flow  *flow.Flow
	topic string
}

func (p *gappedPartition) topic() flowTopic { return flowTopic{p.row.Flow, p.row.Topic} }

func (p *gappedPartition) hasDoubt() bool { return p.suspicion.Doubt != loss.NoDoubt }

func (p *gappedPartition) query(depth loss.Depth) fetch.HoleQuery {
	source := planner.ClusterPartition{Cluster: p.row.Flow.Source, TopicPartition: kafka.TopicPartition{Topic: p.row.Topic, Partition: p.row.Part}}
	isTiered := p.row.Flow.Src.IsTiered(p.row.Topic)
	return fetch.HoleQuery{Source: source, Log: p.log, IsTiered: isTiered, Holes: p.last.Holes, From: p.from, Depth: depth}
}

func (p *gappedPartition) take(count fetch.HoleCount) {
	p.last, p.suspicion = count, count.Holes.Suspicion(p.log.Start, p.from)
	if count.LastAborted != nil {
		p.lastAborted = new(max(*count.LastAborted, *cmp.Or(p.lastAborted, count.LastAborted)))
	}
}

// result keeps fewer holes for a service, which would otherwise collect them without end.
func (p *gappedPartition) result(isRepeated bool) snapshot.GapRead {
	counted := p.last.Holes.AllCounted()
	if isRepeated {
		counted = p.last.Holes.Counted()
	}
	read := snapshot.GapRead{Topic: p.row.Topic, Partition: p.row.Part, Holes: slices.Concat(p.deleted, counted), LastAborted: p.lastAborted}
	switch {
	case !p.hasDoubt():
	case p.last.Failure != nil:
		read.Stop = stopOf(p.last.Failure)
	case p.last.IsOverBudget:
		read.Stop = snapshot.GapReadOverLimit
	case p.last.HasRemoteRecords:
		read.Stop = snapshot.GapReadTiered
	}
	return read
}

func stopOf(failure *planner.ReadFailure) snapshot.GapReadStop {
	if failure.Denied {
		return snapshot.GapReadDenied
	}
	return snapshot.GapReadFailed
}
