package outcome

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Prediction says what a group's consumer would see in one partition if it failed over at the time of the
// snapshot. A record count that is uncertain is given as a range, or nil if unknown; it never defaults to 0.
type Prediction struct {
	Outcome finding.FailoverOutcome
	finding.ResumePoint
	// If Outcome is unknown, MissingField names the value that is lacking, such as "committed.source".
	MissingField string
	// DuplicatesAfterSync is the number of duplicates after the next group offset sync. It equals Duplicates if no
	// commit is pending.
	DuplicatesAfterSync *finding.CountRange
	// Obstacle is set if unconsumed records may lie below the group's offset on the target, or below the offset that
	// MirrorMaker 2 commits next.
	Obstacle *offsetbounds.Obstacle
	// HasReadAhead means that the members on the target are provably past a group that runs or lives on the source.
	HasReadAhead bool
}

func (p *Prediction) lacksOffsetOrRecords() bool {
	return p.Outcome == finding.OutcomeNoOffset || p.Outcome == finding.OutcomeRecordsMissing
}

var predictionCache flow.Cache[*Prediction]

// Predict checks whether the target holds the records that the group has yet to consume, and whether its
// committed offset there is correct. It uses the offset syncs, the checkpoint, both logs' offsets and, if they were
// compared, the records. The result is cached and must not be modified.
func Predict(row flow.GroupPartition) *Prediction {
	return predictionCache.PerGroupPartition(row, func(row flow.GroupPartition) *Prediction {
		p := computeFailover(row)
		if p.Moved {
			p.Skipped = skippedInMove(row)
			p.addRiskOfTest(row)
		}
		return &p
	})
}

func computeFailover(row flow.GroupPartition) Prediction {
	if row.Part < 0 {
		return unknownFailover("committed.source", row.Flow.Src.Group(row.Group).Offsets.Reason())
	}
	if why, isExcluded := exclusionReason(row); isExcluded {
		return Prediction{Outcome: finding.OutcomeExcluded, ResumePoint: finding.ResumePoint{Why: why}}
	}
	sourceOffset, state := row.SourceOffset().Get()
	if state == snapshot.Unknown {
		return unknownFailover("committed.source", row.SourceOffset().Reason())
	}
	if unreplicated := activity.CountStoppedByFilter(row); unreplicated != nil {
		return failoverAfterExclusion(row, sourceOffset, unreplicated)
	}
	if standing.RowOf(row).Exclusion == standing.HandedOverUnjudged {
		why := fmt.Sprintf("%s has left %s to %s", row.Flow.Name(), row.Topic, flow.RouteName(standing.RowOf(row).Handover.Route))
		return Prediction{Outcome: finding.OutcomeUnknown, ResumePoint: finding.ResumePoint{Why: why}}
	}
	hasTestConsumers := row.Flow.Drills.On(row.Flow.Target, row.Group).IsUnderWay() // their progress is not the group's
	if row.ActiveOnTarget() && !hasTestConsumers && !hasOnlyIdleMembers(row) {
		return failoverOfActiveGroup(row) // the group has already failed over and commits its own offsets
	}
	target := row.TargetPartition()
	partition := target.ValueOr(snapshot.Partition{})
	lacksLogEnd := !target.Absent() && !partition.End.Known()
	switch {
	case row.Flow.Model.IsFromPaste() && row.TargetOffset().Absent() && lacksLogEnd:
		// Without the log end offset, duplicates and skipped records cannot be counted.
		return Prediction{Outcome: finding.OutcomeNoOffset}
	case target.Unknown():
		return unknownFailover("targetTopic", target.Reason())
	case target.Absent():
		return failoverWithoutPartition(row)
	case lacksLogEnd:
		return unknownFailover("target.end", partition.End.Reason())
	}
	absent := offsetbounds.AbsentRecords(row)
	if isEmpty := partition.End.OrZero() == 0; absent.Dropped.Min > 0 && (isEmpty || row.HoleExcuse().ExpectsEveryRecord()) {
		lost := finding.CountOf(absent.Total())
		out := Prediction{Outcome: finding.OutcomeRecordsMissing}
		out.Missing = lost
		out.Why = fmt.Sprintf("%s records from source offset %d on are missing from %s-%d on %s, "+
			"and MirrorMaker 2 has already moved past them",
			lost, sourceOffset, row.TargetTopicName, row.Part, row.Flow.Target)
		return out
	}
	if row.CheckpointOfOppositeFlow() != nil {
		why := fmt.Sprintf("its offset on %s seems to come from %s, and not from a consumer", row.Flow.Source, loops.OppositeName(row.Flow))
		return unknownFailover("committed.source", snapshot.Undetermined(why))
	}
	out := weakenIfBeyondSourceEnd(row, checkTargetOffset(row, sourceOffset, partition, absent.Deleted), sourceOffset)
	if out.Outcome == finding.OutcomeResumes && standing.GroupOf(row.Flow, row.Group).Move.IsRecorded() {
		out.Moved = true // although it has no members, and may have yet to commit on the target
	}
	if !out.Moved {
		out.addAbsent(absent.Total())
	}
	return out
}

// addAbsent keeps a count beside an outcome that it has not decided.
func (p *Prediction) addAbsent(absent loss.Count) {
	switch {
	case absent.Max == 0:
	case p.Missing == nil:
		p.Missing, p.MayBeHarmless = finding.CountOf(absent), true
	case p.Missing.Max != nil:
		p.Missing = finding.CountOf(absent.Or(loss.Count{Min: p.Missing.Min, Max: *p.Missing.Max}))
	}
}

// failoverAfterExclusion predicts the failover for a partition that the topic filter has stopped.
func failoverAfterExclusion(row flow.GroupPartition, sourceOffset int64, unreplicated *finding.CountRange) Prediction {
	out := Prediction{Outcome: finding.OutcomeRecordsMissing}
	out.Unreplicated = unreplicated
	out.Why = row.Flow.SourceTopicFilterDecision(row.Topic).ExclusionReason("topic name")
	// The group has already consumed the unreplicated records below its source offset.
	unconsumed := max(0, offsetbounds.SourceEndOrUnbounded(row)-sourceOffset)
	if unconsumed > 0 {
		out.Missing = finding.CountBetween(min(unreplicated.Min, unconsumed), min(*unreplicated.Max, unconsumed))
	}
	return out
}

// weakenIfBeyondSourceEnd withdraws the claim that no records are skipped if the committed offset is beyond the
// source's log end offset. The source has then lost records, and may since have written new ones below that offset.
func weakenIfBeyondSourceEnd(row flow.GroupPartition, out Prediction, sourceOffset int64) Prediction {
	end := offsetbounds.SourceEndOrUnbounded(row)
	if sourceOffset <= end {
		return out
	}
	if out.Outcome == finding.OutcomeResumes {
		reason := snapshot.Undetermined(fmt.Sprintf(
			"committed offset %d is beyond the log end offset %d of %s-%d, so it refers to no record",
			sourceOffset, end, row.Topic, row.Part))
		reason.Cluster = row.Flow.Source
		return unknownFailover("committed.source", reason)
	}
	if out.Skipped.IsZeroCount() {
		out.Skipped = nil
	}
	return out
}

// nameOfSourceConnector returns the target topic, if it exists under another name than the checkpoint connector uses.
func nameOfSourceConnector(row flow.GroupPartition) (name string, exists bool) {
	policy, isKnown := row.SourceConnector().PolicyOf(flow.SourceConnectorClass)
	name, hasName := policy.FormatRemoteTopic(row.Flow.Source, row.Topic)
	return name, isKnown && hasName && name != row.TargetTopicName && row.Flow.Dst.LookupTopic(name).Known()
}

// failoverWithoutPartition predicts the failover for a partition that does not exist on the target.
func failoverWithoutPartition(row flow.GroupPartition) Prediction {
	if name, exists := nameOfSourceConnector(row); exists {
		why := fmt.Sprintf("the records go to %s, but the checkpoints name %s", name, row.TargetTopicName)
		if row.Flow.Dst.CommittedOffset(row.Group, name, row.Part).Absent() {
			return Prediction{Outcome: finding.OutcomeNoOffset, ResumePoint: finding.ResumePoint{Why: why}}
		}
		return unknownFailover("targetTopic", snapshot.Undetermined(why))
	}
	out := Prediction{Outcome: finding.OutcomeRecordsMissing}
	out.Why = fmt.Sprintf("partition %d of topic %s does not exist on %s", row.Part, row.TargetTopicName,
		row.Flow.Target)
	out.Unreplicated = activity.Progress(row).Waiting
	source := row.SourcePartition().OrZero()
	if isSourceEmpty := source.End.Known() && source.Start.ValueOr(-1) == activity.Progress(row).End; isSourceEmpty {
		out.Outcome = finding.OutcomeNoOffset
	}
	return out
}

// exclusionReason returns why the group needs no committed offset on the target, for example because a filter excludes
// it.
func exclusionReason(row flow.GroupPartition) (why string, yes bool) {
	f := row.Flow
	if d := row.GroupFilterDecision(); d.Known && !d.Passes {
		return d.ExclusionReason("group id"), true
	}
	if standing.RowOf(row).Exclusion == standing.ExcludedOnPurpose {
		return row.TopicFilterDecision().ExclusionReason("topic name"), true
	}
	switch u, st := row.SourceOffset().Get(); {
	case st == snapshot.Absent, st == snapshot.Known && u < 0:
		return "the group has no committed offset on " + f.Source, true
	case row.SourcePartition().Absent():
		return "the topic or partition is no longer on " + f.Source, true
	}
	return "", false
}
