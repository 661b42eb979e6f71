package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// failoverOfActiveGroup returns the prediction for a group that already has members on the target.
func failoverOfActiveGroup(row flow.GroupPartition) Prediction {
	stored, state := row.TargetCommit().Get()
	end, isEndKnown := row.TargetLogEndOffset()
	if standing.RowOf(row).ReadsOwnTopic {
		return failoverToWrongTopic(row, row.Topic)
	}
	if state == snapshot.Unknown {
		return unknownFailover("committed.target", row.TargetCommit().Reason())
	}
	if reason := flow.LookupGroup(row.Flow.Src, row.Group).Reason(); reason != nil && !row.Flow.Model.IsFromPaste() {
		return unknownFailover("sourceGroup", reason) // it may run on both clusters
	}
	out := Prediction{Outcome: finding.OutcomeResumes, ResumePoint: finding.ResumePoint{
		Loss:       finding.Loss{Unreplicated: activity.Progress(row).Waiting, Skipped: finding.CountBetween(0, 0)},
		Duplicates: finding.CountBetween(0, 0),
		Why:        "its consumers are active on " + row.Flow.Target,
	}}
	if state != snapshot.Known {
		return out
	}
	start := row.TargetPartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0)
	switch {
	case isEndKnown && stored.Offset > end:
		out.Outcome, out.Duplicates, out.Skipped = finding.OutcomeNoOffset, nil, nil
		out.Why = fmt.Sprintf("offset %d is beyond the log end offset %d of %s-%d",
			stored.Offset, end, row.TargetTopicName, row.Part)
	case stored.Offset < start && !isPurgedByGroup(row):
		out.Outcome, out.Duplicates, out.Skipped = finding.OutcomeNoOffset, nil, nil
		out.Why = fmt.Sprintf("offset %d is below the log start offset of %s-%d",
			stored.Offset, row.TargetTopicName, row.Part)
	default:
		out.TargetOffset, out.Moved = &stored.Offset, standing.RowOf(row).Progress == standing.Moved
		if sourceOffset, sourceState := row.SourceOffset().Get(); sourceState == snapshot.Known && sourceOffset >= 0 {
			bounds := offsetbounds.Of(row, sourceOffset)
			out.Duplicates = bounds.DuplicatesIfResumedAt(stored.Offset)
			isDeclaredOnSource := !out.Moved && standing.GroupOf(row.Flow, row.Group).Assigned.Home == standing.OnSource
			if bounds.IsExceededBy(stored.Offset) && (row.IsRunningOnSource() || isDeclaredOnSource) {
				where := "it runs on both clusters"
				if !row.IsRunningOnSource() {
					where = "it lives on " + row.Flow.Source
				}
				out.HasReadAhead = true
				out.Skipped = finding.CountBetween(0, *bounds.SkippedIfResumedAt(stored.Offset).Max)
				out.setUndetermined("committed.target", fmt.Sprintf("%s, and is further ahead on "+
					"%s. It skips %s, unless its consumers there have processed them",
					where, row.Flow.Target, out.Skipped.WithNoun("record")))
			}
		}
		if out.Moved && offsetbounds.RecordComparison(row) != nil {
			out.Duplicates.Min = 0 // the comparison also counts what producers have since written on the target
		}
	}
	return out
}

// hasOnlyIdleMembers reports whether a group has an offset on the source, but its members on the target have committed none.
// They keep MirrorMaker 2 from committing a checkpoint, so auto.offset.reset decides in a failover.
func hasOnlyIdleMembers(row flow.GroupPartition) bool {
	if !row.TargetCommit().Absent() || row.SourceOffset().ValueOr(-1) < 0 {
		return false
	}
	return !standing.RowOf(row).ReadsOwnTopic
}

// failoverToWrongTopic returns the prediction for a group that consumes another topic on the target than the
// replicated one.
func failoverToWrongTopic(row flow.GroupPartition, consumedTopic string) Prediction {
	out := Prediction{Outcome: finding.OutcomeWrongTopic}
	out.ConsumedTopic = consumedTopic
	out.Unreplicated = activity.Progress(row).Waiting
	out.Why = fmt.Sprintf("the group's consumers on %s commit offsets for %s, and nothing consumes the target topic %s",
		row.Flow.Target, consumedTopic, row.TargetTopicName)
	end, isEndKnown := row.TargetLogEndOffset()
	if sourceOffset, state := row.SourceOffset().Get(); isEndKnown && state == snapshot.Known {
		out.Skipped = offsetbounds.Of(row, sourceOffset).UnconsumedCountRange(end)
	}
	return out
}

// isPurgedByGroup reports whether the topic is a repartition topic of the group. Kafka Streams deletes its records as
// it commits them (KIP-204), so the log start offset can have passed an offset that was read a moment earlier.
func isPurgedByGroup(row flow.GroupPartition) bool {
	return kafka.IsRepartitionTopic(row.TargetTopicName, row.Group)
}
