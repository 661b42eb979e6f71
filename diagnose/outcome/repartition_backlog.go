package outcome

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// BacklogFate is what a failover does to the backlog of a Kafka Streams application in its excluded repartition topics.
type BacklogFate int

const (
	// BacklogIsRefilled means that there is none, or that it came from input which the application consumes again.
	BacklogIsRefilled BacklogFate = iota
	// BacklogMayBeLost means that its age is unknown. A running application nearly always has a small one.
	BacklogMayBeLost
	// BacklogExceedsReplay means that the input which the application consumes again is too little to refill it.
	BacklogExceedsReplay
)

// ExcludedBacklog is a group's backlog in the repartition topics that the topic filter keeps off the target.
type ExcludedBacklog struct {
	flow.RepartitionBacklog
	Fate BacklogFate
}

// Records returns how many records a failover may lose. Offsets are only an upper bound.
func (b ExcludedBacklog) Records() *finding.CountRange {
	if b.IsPartial {
		return finding.CountAtLeast(0)
	}
	return finding.CountBetween(0, b.Offsets)
}

var excludedBacklogCache flow.Cache[map[string]ExcludedBacklog]

func ExcludedBacklogOf(f *flow.Flow, group string) ExcludedBacklog {
	return excludedBacklogCache.PerFlow(f, findExcludedBacklogs)[group]
}

func findExcludedBacklogs(f *flow.Flow) map[string]ExcludedBacklog {
	omitted := map[string][]string{} // topics by group
	for _, row := range f.GroupPartitions {
		if kafka.HasRepartitionSuffix(row.Topic) && isKeptOffTarget(row) {
			omitted[row.Group] = append(omitted[row.Group], row.Topic)
		}
	}
	backlogs := map[string]ExcludedBacklog{}
	for group, topics := range omitted {
		backlog := f.Src.RepartitionBacklogOf(group, func(topic string) bool { return slices.Contains(topics, topic) })
		if len(backlog.Topics) > 0 {
			backlogs[group] = ExcludedBacklog{backlog, fateOf(backlog, replayOf(f, group, topics))}
		}
	}
	return backlogs
}

func fateOf(backlog flow.RepartitionBacklog, replay inputReplay) BacklogFate {
	switch {
	case replay.committedBy > 0 && backlog.OldestTime > replay.committedBy:
		return BacklogIsRefilled
	case replay.isCounted && float64(backlog.BeyondMarkers) > float64(replay.records)*replay.fanOut:
		return BacklogExceedsReplay
	}
	return BacklogMayBeLost
}

// inputReplay is the input that an application may have processed on the source, and would process again on the target.
type inputReplay struct {
	records   int64 // at most
	isCounted bool
	// fanOut estimates how many records the application writes to the repartition topics for each record of input. It is at least 1.
	fanOut float64
	// committedBy is a time (ms) by which it had committed all the input that it would not process again, or 0 if unknown.
	committedBy int64
}

func replayOf(f *flow.Flow, group string, omitted []string) inputReplay {
	replay := inputReplay{isCounted: !f.SelectedByFlag.Topics} // --topic may leave out inputs
	var times []int64
	var read, written int64
	for _, row := range f.PartitionsOfGroup(group) {
		end, isEndKnown := row.SourcePartition().OrZero().End.Value()
		if slices.Contains(omitted, row.Topic) {
			written += end
			continue
		}
		read, times = read+row.SourceOffset().OrZero(), append(times, resumedOffsetTime(row))
		duplicates := Predict(row).Duplicates
		if duplicates == nil || duplicates.Max == nil || !isEndKnown {
			replay.isCounted = false
			continue
		}
		replay.records += *duplicates.Max
		if !row.IsIdleOnSource() { // it may have processed more than it has committed
			replay.records += max(0, end-row.SourceOffset().OrZero())
		}
	}
	replay.fanOut = max(1, float64(written)/float64(max(1, read)))
	if len(times) > 0 && slices.Min(times) > 0 && !f.SelectedByFlag.Topics {
		replay.committedBy = slices.Max(times)
	}
	return replay
}

// resumedOffsetTime returns a time (ms) by which the group had made the commit that its target offset stands for, or 0.
func resumedOffsetTime(row flow.GroupPartition) int64 {
	checkpoint, exists := row.Checkpoint().Value()
	if exists && row.TargetOffset().ValueOr(flow.UnboundedOffset) <= checkpoint.Downstream {
		return row.CheckpointTime()
	}
	return row.TargetCommit().OrZero().Time
}
