package flow

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// FailoverPrediction predicts what a group's consumer would see in one partition if it failed over at the time of the snapshot. A record
// count that is uncertain is given as a range, or nil if unknown; it never defaults to 0.
type FailoverPrediction struct {
	Outcome finding.FailoverOutcome
	finding.ResumePoint
	// If Outcome is unknown, UnknownReason says why, and MissingField names the value that is lacking, such as "committed.source".
	UnknownReason *snapshot.UnknownReason
	MissingField  string
	// DuplicatesAfterSync is the number of duplicates after the next group offset sync. It equals Duplicates if no commit is pending.
	DuplicatesAfterSync *finding.CountRange
	// Obstacle is set if unconsumed records may lie below the group's offset on the target, or below the offset that
	// MirrorMaker 2 commits next.
	Obstacle *Obstacle
}

// PredictFailover checks whether the target holds the records that the group has yet to consume, and whether its committed offset there is
// correct. It uses the offset syncs, the checkpoint, both logs' offsets and, if they were compared, the records. The result is cached and
// must not be modified.
func (row GroupPartition) PredictFailover() *FailoverPrediction {
	return *row.cache.failover.get(row.Flow, func() *FailoverPrediction { return new(row.failover()) })
}

func (row GroupPartition) failover() FailoverPrediction {
	if row.Part < 0 {
		return unknownFailover("committed.source", row.Flow.Src.Group(row.Group).Offsets.Reason())
	}
	if why, left := row.exclusionReason(); left {
		return FailoverPrediction{Outcome: finding.OutcomeExcluded, ResumePoint: finding.ResumePoint{Why: why}}
	}
	sourceOffset, st := row.SourceOffset().Get()
	if st == snapshot.Unknown {
		return unknownFailover("committed.source", row.SourceOffset().Reason())
	}
	if row.ActiveOnTarget() {
		return row.failoverOfActiveGroup() // the group has already failed over and commits its own offsets
	}
	target := row.TargetPartition()
	if row.Flow.Model.IsFromPaste() && row.TargetOffset().Absent() && !target.Absent() && !target.ValueOr(snapshot.Partition{}).End.Known() {
		return FailoverPrediction{Outcome: finding.OutcomeNoOffset} // without the log end offset, duplicates and skipped records cannot be counted
	}
	if target.Unknown() {
		return unknownFailover("targetTopic", target.Reason())
	}
	if target.Absent() {
		return row.failoverWithoutPartition()
	}
	p, _ := target.Get()
	if !p.End.Known() {
		return unknownFailover("target.end", p.End.Reason())
	}
	if lost := row.CountMissingOnTarget(sourceOffset); lost != nil && lost.Min > 0 {
		return FailoverPrediction{Outcome: finding.OutcomeRecordsMissing, ResumePoint: finding.ResumePoint{Missing: lost,
			Why: fmt.Sprintf("%s records from source offset %d on are missing from %s-%d on %s, and MirrorMaker 2 has already moved past them", lost, sourceOffset, row.TargetTopicName, row.Part, row.Flow.Target)}}
	}
	out := row.checkTargetOffset(sourceOffset, p)
	end := row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(UnboundedOffset)
	if sourceOffset > end && out.Outcome == finding.OutcomeResumes {
		why := fmt.Sprintf("committed offset %d is beyond the log end offset %d of %s-%d, so it refers to no record", sourceOffset, end, row.Topic, row.Part)
		return unknownFailover("committed.source", &snapshot.UnknownReason{Code: "undetermined", Cluster: row.Flow.Source, Why: why})
	}
	if sourceOffset > end && out.Skipped.IsZeroCount() {
		out.Skipped = nil // the source has lost records, and may since have written new ones below the committed offset
	}
	return out
}

func (row GroupPartition) failoverWithoutPartition() FailoverPrediction {
	out := FailoverPrediction{Outcome: finding.OutcomeRecordsMissing, ResumePoint: finding.ResumePoint{Why: fmt.Sprintf("%s has no partition %d of topic %s", row.Flow.Target, row.Part, row.TargetTopicName)}}
	src, st := row.SourcePartition().Get()
	start, known := src.Start.Get()
	if end, ok := row.ReplicableEndOffset(); ok && st == snapshot.Known && known == snapshot.Known {
		out.Unreplicated = finding.CountBetween(0, end-start)
		if !row.SourceMayHaveOffsetGaps() {
			out.Unreplicated = finding.CountBetween(end-start, end-start)
		}
		if end == start {
			out.Outcome = finding.OutcomeNoOffset
		}
	}
	return out
}

// exclusionReason returns why the group needs no committed offset on the target, for example because a filter excludes it.
func (row GroupPartition) exclusionReason() (why string, yes bool) {
	f := row.Flow
	if d := row.GroupFilterDecision(); d.Known && !d.Passes {
		return d.ExclusionReason("group id"), true
	}
	if d := row.TopicFilterDecision(); d.Known && !d.Passes && !row.IsExcludedUnintentionally() {
		return d.ExclusionReason("topic name"), true
	}
	switch u, st := row.SourceOffset().Get(); {
	case st == snapshot.Absent, st == snapshot.Known && u < 0:
		return "the group has no committed offset on " + f.Source, true
	case row.SourcePartition().Absent():
		return "the topic or partition is no longer on " + f.Source, true
	}
	return "", false
}

// checkTargetOffset compares the group's committed offset on the target with the bounds of the correct translated offset.
func (row GroupPartition) checkTargetOffset(sourceOffset int64, target snapshot.Partition) FailoverPrediction {
	f := row.Flow
	end, start := target.End.ValueOr(0), target.Start.ValueOr(0)
	bounds := row.OffsetBounds(sourceOffset)
	deletedOnTarget := bounds.provenHigh < start && bounds.dense && row.sourceStillHasOffset(sourceOffset)
	waiting := row.ReplicationLag()
	t := row.TargetOffset()
	targetOffset, st := t.Get()
	switch {
	case st == snapshot.Unknown:
		return unknownFailover("committed.target", t.Reason())
	case st == snapshot.Absent, targetOffset < 0, targetOffset > end, targetOffset < start && target.Start.Known():
		out := FailoverPrediction{Outcome: finding.OutcomeNoOffset, ResumePoint: finding.ResumePoint{
			Unreplicated:         waiting,
			SkippedIfLatest:      bounds.UnconsumedCountRange(end),
			DuplicatesIfEarliest: bounds.duplicatesIfResumedAt(start),
		}}
		if deletedOnTarget {
			out.ResumePoint.Missing = finding.CountAtLeast(1)
		}
		if st == snapshot.Known && targetOffset >= 0 {
			out.Why = fmt.Sprintf("offset %d is out of range for %s-%d on %s, which has offsets %d to %d", targetOffset, row.TargetTopicName, row.Part, f.Target, start, end)
		}
		if end == start && waiting.IsZeroCount() && !deletedOnTarget {
			out.Outcome = finding.OutcomeResumes // the target partition is empty and no records await replication, so no offset is needed
			out.Duplicates, out.Skipped = finding.CountBetween(0, 0), finding.CountBetween(0, 0)
		}
		return out
	}
	out := FailoverPrediction{ResumePoint: finding.ResumePoint{
		TargetOffset: new(targetOffset),
		Duplicates:   bounds.duplicatesIfResumedAt(targetOffset),
		Skipped:      bounds.skippedIfResumedAt(targetOffset),
		Unreplicated: waiting,
		Why:          bounds.DescribeEvidence(),
	}}
	if deletedOnTarget {
		out.Outcome, out.ResumePoint.Missing = finding.OutcomeRecordsMissing, finding.CountAtLeast(1)
		out.Why = fmt.Sprintf("the group's translated offset is at most %d in %s-%d, whose log start offset is %d", bounds.provenHigh, row.TargetTopicName, row.Part, start)
		return out
	}
	if row.SyncSummary().Absent() && row.hasConsumedAll(sourceOffset) {
		out.Skipped, out.Why = finding.CountBetween(0, 0), "the group has consumed every record on "+f.Source
	}
	missing, doubt := row.checkRecordsBeforeStart(bounds)
	out.DuplicatesAfterSync = out.Duplicates
	due := row.pendingCommit(sourceOffset)
	if due > targetOffset && !row.isLeftUncommitted(targetOffset) {
		out.DuplicatesAfterSync = bounds.duplicatesIfResumedAt(due)
	}
	hasMoved := row.HasMoved()
	if !hasMoved {
		row.addAssessment(&out, row.assessTargetOffset(bounds, targetOffset, due))
	}
	switch {
	case hasMoved:
		out.Outcome, out.Moved, out.Skipped, out.Why = finding.OutcomeResumes, true, finding.CountBetween(0, 0), "its own consumers committed this offset on "+f.Target
	case !out.Skipped.IsZeroCount() && row.MayHaveMoved():
		out.Outcome, out.MissingField = finding.OutcomeUnknown, "committed.target"
		out.Why = fmt.Sprintf("its own consumers committed offset %d on %s, which is correct if the group has moved, but may skip records if that was a drill", targetOffset, f.Target)
		if !row.WasConsumedOnTarget() {
			out.Why = fmt.Sprintf("it has run on %s, so offset %d is correct if the group has moved, but may skip records if that was a drill", f.Target, targetOffset)
		}
		out.UnknownReason = &snapshot.UnknownReason{Code: "undetermined", Why: out.Why}
	case out.Skipped.Min > 0 && row.syncsPredateSourceTopic():
		return unknownFailover("sync", &snapshot.UnknownReason{Code: "undetermined", Why: fmt.Sprintf("the offset syncs of %s-%d refer to records that no longer exist on %s, "+
			"so they cannot show whether offset %d on %s skips records", row.Topic, row.Part, f.Source, targetOffset, f.Target)})
	case out.Skipped.Min > 0:
		out.Outcome = finding.OutcomeSkipsRecords
	case missing != nil:
		out.Outcome, out.Missing, out.Why = finding.OutcomeRecordsMissing, missing, doubt
	case doubt != "":
		out.Outcome, out.MissingField, out.Why = finding.OutcomeUnknown, "exact", doubt
		out.UnknownReason = &snapshot.UnknownReason{Code: "undetermined", Why: doubt}
	case !out.Skipped.IsZeroCount():
		out.Outcome, out.MissingField = finding.OutcomeUnknown, "exact"
		out.UnknownReason = &snapshot.UnknownReason{Code: "undetermined", Why: fmt.Sprintf("offset %d on %s is unconfirmed and may skip records: the correct offset is between %s", targetOffset, f.Target, bounds.String())}
		if out.Obstacle != nil {
			out.UnknownReason.Why = out.Why
		} else if targetOffset > bounds.High {
			out.UnknownReason.Why = fmt.Sprintf("offset %d on %s may skip records: estimated from the offset syncs, the correct offset is at most %d", targetOffset, f.Target, bounds.High)
		}
		if reason := row.SyncSummary().Reason(); reason != nil && f.Model.IsFromPaste() {
			out.UnknownReason.Why = fmt.Sprintf("only offset syncs can show whether offset %d on %s is correct: %s", targetOffset, f.Target, reason.Why)
		} else if len(f.snapshotFlow.RecordComparisons) == 0 && !f.Model.IsFromPaste() {
			if out.Obstacle == nil {
				out.UnknownReason.Why += " (usual after translate or follow)"
			}
			out.UnknownReason.Why += "; use --records to find out"
		}
		out.Why = out.UnknownReason.Why
	default:
		out.Outcome = finding.OutcomeResumes
	}
	return out
}

// addAssessment adds the unconsumed records that lie below the target offset to a prediction that so far is based only
// on the OffsetBounds.
func (row GroupPartition) addAssessment(out *FailoverPrediction, a offsetAssessment) {
	out.AssumesRepeats = a.assumesRepeats
	o := a.obstacle
	if o == nil || out.Skipped.Min > 0 && (o.IsPending || o.Skipped.Min == 0) {
		return // the bounds already prove that records are skipped now, which is worse
	}
	out.Obstacle, out.Why = o, row.DescribeObstacle(o)
	out.Skipped = finding.CountBetween(max(out.Skipped.Min, o.Skipped.Min), max(*out.Skipped.Max, *o.Skipped.Max))
}

// IsRaisedPastObstacle reports whether the offset that MirrorMaker 2 would commit next is above Obstacle.Safe. If group
// offset sync is enabled, it would then undo a rewind of the group to that safe offset.
func (row GroupPartition) IsRaisedPastObstacle() bool {
	o := row.PredictFailover().Obstacle
	return o != nil && row.pendingCommit(row.SourceOffset().ValueOr(-1)) > o.Safe
}

// syncsPredateSourceTopic reports whether even the newest offset sync is beyond the source's log end, as after the topic was recreated.
func (row GroupPartition) syncsPredateSourceTopic() bool {
	syncs := row.SyncSummary().ValueOr(nil)
	return syncs != nil && syncs.Newest.Upstream >= row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(UnboundedOffset)
}

func (row GroupPartition) sourceStillHasOffset(sourceOffset int64) bool {
	return row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(UnboundedOffset) <= sourceOffset
}

// pendingCommit returns the offset that MirrorMaker 2 will commit next, or -1: the higher of the checkpoint and the translated offset.
func (row GroupPartition) pendingCommit(sourceOffset int64) int64 {
	at := int64(-1)
	if c, st := row.Checkpoint().Get(); st == snapshot.Known {
		at = c.Downstream
	}
	if tr, st, _ := row.SimulateTranslation(sourceOffset); st == snapshot.Known && tr.Known && !tr.Untranslatable {
		at = max(at, tr.TargetOffset)
	}
	return at
}

// isLeftUncommitted reports whether nothing updates the group's offset on the target: group offset sync is disabled,
// and the offset is the same in two snapshots, so no other writer (such as mm2doctor follow) changes it either.
func (row GroupPartition) isLeftUncommitted(targetOffset int64) bool {
	if row.Flow.IsGroupOffsetSyncOn() != tristate.No {
		return false
	}
	earlier, exists := row.InPreviousSnapshot()
	return exists && earlier.TargetOffset().ValueOr(-1) == targetOffset
}

func (row GroupPartition) failoverOfActiveGroup() FailoverPrediction {
	f := row.Flow
	stored, st := row.TargetCommit().Get()
	end, known := row.TargetLogEndOffset()
	if name, yes := row.UnprefixedTopicConsumed(); yes {
		out := FailoverPrediction{Outcome: finding.OutcomeWrongTopic, ResumePoint: finding.ResumePoint{
			ConsumedTopic: name,
			Unreplicated:  row.ReplicationLag(),
			Why:           fmt.Sprintf("the group's consumers on %s commit offsets for %s, and nothing consumes the target topic %s", f.Target, name, row.TargetTopicName),
		}}
		if u, st := row.SourceOffset().Get(); known && st == snapshot.Known {
			out.Skipped = row.OffsetBounds(u).UnconsumedCountRange(end)
		}
		return out
	}
	if st == snapshot.Unknown {
		return unknownFailover("committed.target", row.TargetCommit().Reason())
	}
	out := FailoverPrediction{Outcome: finding.OutcomeResumes, ResumePoint: finding.ResumePoint{
		Unreplicated: row.ReplicationLag(),
		Duplicates:   finding.CountBetween(0, 0),
		Skipped:      finding.CountBetween(0, 0),
		Why:          "its consumers are active on " + f.Target,
	}}
	switch {
	case st == snapshot.Known && known && stored.Offset > end:
		out.Outcome, out.Duplicates, out.Skipped, out.Why = finding.OutcomeNoOffset, nil, nil, fmt.Sprintf("offset %d is beyond the log end offset %d of %s-%d", stored.Offset, end, row.TargetTopicName, row.Part)
	case st == snapshot.Known && stored.Offset < row.TargetPartition().ValueOr(snapshot.Partition{}).Start.ValueOr(0) && !row.isPurgedByGroup():
		out.Outcome, out.Duplicates, out.Skipped = finding.OutcomeNoOffset, nil, nil
		out.Why = fmt.Sprintf("offset %d is below the log start offset of %s-%d", stored.Offset, row.TargetTopicName, row.Part)
	case st == snapshot.Known:
		out.TargetOffset, out.Moved = &stored.Offset, row.HasMoved()
		if u, known := row.SourceOffset().Get(); known == snapshot.Known && u >= 0 {
			out.Duplicates = row.OffsetBounds(u).duplicatesIfResumedAt(stored.Offset)
		}
		if out.Moved && row.RecordComparison() != nil { // the comparison also counts what producers have since written on the target
			out.Duplicates.Min = 0
		}
	}
	return out
}

// isPurgedByGroup reports whether the topic is a repartition topic of the group. Kafka Streams deletes its records as it commits them
// (KIP-204), so the log start offset can have passed an offset that was read a moment earlier.
func (row GroupPartition) isPurgedByGroup() bool {
	return kafka.IsRepartitionTopic(row.TargetTopicName, row.Group)
}

// UnprefixedTopicConsumed detects a group that failed over but consumes "orders" on the target instead of the remote topic "a.orders". It
// returns the name of the topic that the group consumes.
func (row GroupPartition) UnprefixedTopicConsumed() (name string, yes bool) {
	f := row.Flow
	if row.TargetTopicName == row.Topic {
		return "", false
	}
	own := findCommit(row.group.target, row.Topic, row.Part)
	// Pasted CLI output does not show who committed. There it is enough that the group is active and has no offset in the remote topic.
	readsOnlyOwn := f.Model.IsFromPaste() && row.ActiveOnTarget() && row.TargetOffset().Absent()
	if own != nil && readsOnlyOwn {
		return row.Topic, true
	}
	if own == nil || !committedByConsumer(*own) {
		return "", false
	}
	there, st := row.TargetCommit().Get()
	if st == snapshot.Unknown || st == snapshot.Known && (committedByConsumer(there) || there.Time > own.Time) {
		return "", false
	}
	end, known := row.TargetLogEndOffset()
	return row.Topic, known && end > max(0, there.Offset)
}

// committedByConsumer reports whether the commit has a leader epoch. Consumers set one (KIP-320); MirrorMaker 2 and Kafka's tools do not.
func committedByConsumer(c snapshot.CommittedOffset) bool { return c.LeaderEpoch >= 0 }

// factLabels maps the JSON key of each value that can be unknown to its name in messages.
var factLabels = map[string]string{
	"committed.source": "source offset",
	"committed.target": "target offset",
	"exact":            "exact offset",
	"mm2Expected":      "translated offset",
	"mm2Running":       "MirrorMaker 2 status",
	"source.start":     "source log start offset",
	"sync":             "offset sync",
	"target.end":       "target log end offset",
	"target.start":     "target log start offset",
	"targetGroup":      "target group",
	"targetGroup.type": "target group type",
	"targetTopic":      "target topic",
}

// FactLabel returns the name that messages use for the value with the given JSON key. A key without a label is returned
// as is.
func FactLabel(key string) string { return cmp.Or(factLabels[key], key) }

func unknownFailover(missing string, reason *snapshot.UnknownReason) FailoverPrediction {
	reason = cmp.Or(reason, &snapshot.UnknownReason{Code: "not-asked", Why: "not requested"})
	why := reason.String()
	if reason.Code != snapshot.ReasonNotPasted {
		why = FactLabel(missing) + ": " + why
	}
	return FailoverPrediction{
		Outcome:       finding.OutcomeUnknown,
		MissingField:  missing,
		UnknownReason: reason,
		ResumePoint:   finding.ResumePoint{Why: why},
	}
}

// IsIdleOnSource reports whether the group is Empty or nonexistent on the source.
func (row GroupPartition) IsIdleOnSource() bool {
	g, st := LookupGroup(row.Flow.Src, row.Group).Get()
	return st == snapshot.Absent || st == snapshot.Known && g.State.ValueOr("") == kafka.StateEmpty
}
