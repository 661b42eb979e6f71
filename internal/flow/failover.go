package flow

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// FailoverPrediction predicts what a group's consumer would see in one partition if it failed over at the time of the
// snapshot. A record count that is uncertain is given as a range, or nil if unknown; it never defaults to 0.
type FailoverPrediction struct {
	Outcome finding.FailoverOutcome
	finding.ResumePoint
	// If Outcome is unknown, UnknownReason says why, and MissingField names the value that is lacking, such as
	// "committed.source".
	UnknownReason *snapshot.UnknownReason
	MissingField  string
	// DuplicatesAfterSync is the number of duplicates after the next group offset sync. It equals Duplicates if no
	// commit is pending.
	DuplicatesAfterSync *finding.CountRange
	// Obstacle is set if unconsumed records may lie below the group's offset on the target, or below the offset that
	// MirrorMaker 2 commits next.
	Obstacle *Obstacle
}

// PredictFailover checks whether the target holds the records that the group has yet to consume, and whether its
// committed offset there is correct. It uses the offset syncs, the checkpoint, both logs' offsets and, if they were
// compared, the records. The result is cached and must not be modified.
func (row GroupPartition) PredictFailover() *FailoverPrediction {
	return *row.cache.failover.get(row.Flow, func() *FailoverPrediction { return new(row.computeFailover()) })
}

func (row GroupPartition) computeFailover() FailoverPrediction {
	if row.Part < 0 {
		return unknownFailover("committed.source", row.Flow.Src.Group(row.Group).Offsets.Reason())
	}
	if why, isExcluded := row.exclusionReason(); isExcluded {
		return FailoverPrediction{Outcome: finding.OutcomeExcluded, ResumePoint: finding.ResumePoint{Why: why}}
	}
	sourceOffset, state := row.SourceOffset().Get()
	if state == snapshot.Unknown {
		return unknownFailover("committed.source", row.SourceOffset().Reason())
	}
	if unreplicated := row.CountStoppedByFilter(); unreplicated != nil {
		return row.failoverAfterExclusion(sourceOffset, unreplicated)
	}
	if row.ActiveOnTarget() {
		return row.failoverOfActiveGroup() // the group has already failed over and commits its own offsets
	}
	target := row.TargetPartition()
	partition := target.ValueOr(snapshot.Partition{})
	lacksLogEnd := !target.Absent() && !partition.End.Known()
	switch {
	case row.Flow.Model.IsFromPaste() && row.TargetOffset().Absent() && lacksLogEnd:
		// Without the log end offset, duplicates and skipped records cannot be counted.
		return FailoverPrediction{Outcome: finding.OutcomeNoOffset}
	case target.Unknown():
		return unknownFailover("targetTopic", target.Reason())
	case target.Absent():
		return row.failoverWithoutPartition()
	case lacksLogEnd:
		return unknownFailover("target.end", partition.End.Reason())
	}
	if lost := row.CountMissingOnTarget(sourceOffset); lost != nil && lost.Min > 0 {
		out := FailoverPrediction{Outcome: finding.OutcomeRecordsMissing}
		out.Missing = lost
		out.Why = fmt.Sprintf("%s records from source offset %d on are missing from %s-%d on %s, "+
			"and MirrorMaker 2 has already moved past them",
			lost, sourceOffset, row.TargetTopicName, row.Part, row.Flow.Target)
		return out
	}
	out := row.weakenIfBeyondSourceEnd(row.checkTargetOffset(sourceOffset, partition), sourceOffset)
	if out.Outcome == finding.OutcomeResumes && row.Flow.hasRecordedMove(row.Group) {
		out.Moved = true // although it has no members, and may have yet to commit on the target
	}
	return out
}

// failoverAfterExclusion predicts the failover for a partition that the topic filter has stopped.
func (row GroupPartition) failoverAfterExclusion(sourceOffset int64, unreplicated *finding.CountRange) FailoverPrediction {
	out := FailoverPrediction{Outcome: finding.OutcomeRecordsMissing}
	out.Unreplicated = unreplicated
	out.Why = row.Flow.SourceTopicFilterDecision(row.Topic).ExclusionReason("topic name")
	// The group has already consumed the unreplicated records below its source offset.
	unconsumed := max(0, row.sourceEndOrUnbounded()-sourceOffset)
	if unconsumed > 0 {
		out.Missing = finding.CountBetween(min(unreplicated.Min, unconsumed), min(*unreplicated.Max, unconsumed))
	}
	return out
}

// weakenIfBeyondSourceEnd withdraws the claim that no records are skipped if the committed offset is beyond the
// source's log end offset. The source has then lost records, and may since have written new ones below that offset.
func (row GroupPartition) weakenIfBeyondSourceEnd(out FailoverPrediction, sourceOffset int64) FailoverPrediction {
	end := row.sourceEndOrUnbounded()
	if sourceOffset <= end {
		return out
	}
	if out.Outcome == finding.OutcomeResumes {
		reason := undetermined(fmt.Sprintf(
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

func (row GroupPartition) sourceEndOrUnbounded() int64 {
	return row.SourcePartition().ValueOr(snapshot.Partition{}).End.ValueOr(UnboundedOffset)
}

// undetermined returns the reason for a result that the available data leaves open.
func undetermined(why string) *snapshot.UnknownReason {
	return &snapshot.UnknownReason{Code: "undetermined", Why: why}
}

// failoverWithoutPartition predicts the failover for a partition that does not exist on the target.
func (row GroupPartition) failoverWithoutPartition() FailoverPrediction {
	out := FailoverPrediction{Outcome: finding.OutcomeRecordsMissing}
	out.Why = fmt.Sprintf("partition %d of topic %s does not exist on %s", row.Part, row.TargetTopicName,
		row.Flow.Target)
	out.Unreplicated = row.Progress().Waiting
	source := row.SourcePartition().OrZero()
	if isSourceEmpty := source.End.Known() && source.Start.ValueOr(-1) == row.Progress().End; isSourceEmpty {
		out.Outcome = finding.OutcomeNoOffset
	}
	return out
}

// exclusionReason returns why the group needs no committed offset on the target, for example because a filter excludes
// it.
func (row GroupPartition) exclusionReason() (why string, yes bool) {
	f := row.Flow
	if d := row.GroupFilterDecision(); d.Known && !d.Passes {
		return d.ExclusionReason("group id"), true
	}
	if row.IsTopicExcludedOnPurpose() {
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

// checkTargetOffset compares the group's committed offset on the target with the bounds of the correct translated
// offset.
func (row GroupPartition) checkTargetOffset(sourceOffset int64, target snapshot.Partition) FailoverPrediction {
	end, start := target.End.ValueOr(0), target.Start.ValueOr(0)
	bounds := row.OffsetBounds(sourceOffset)
	deleted := row.CountDeletedOnTarget(bounds)
	lag := row.Progress().Waiting
	targetOffset, state := row.TargetOffset().Get()
	if state == snapshot.Unknown {
		return unknownFailover("committed.target", row.TargetOffset().Reason())
	}
	isBelowLogStart := targetOffset < start && target.Start.Known()
	isOutOfRange := targetOffset < 0 || targetOffset > end || isBelowLogStart
	if state == snapshot.Absent || isOutOfRange {
		return row.failoverWithoutUsableOffset(bounds, target, deleted)
	}
	out := FailoverPrediction{ResumePoint: finding.ResumePoint{
		TargetOffset: new(targetOffset),
		Duplicates:   bounds.duplicatesIfResumedAt(targetOffset),
		Skipped:      bounds.skippedIfResumedAt(targetOffset),
		Unreplicated: lag,
		Why:          bounds.DescribeEvidence(),
	}}
	if deleted != nil {
		out.Outcome = finding.OutcomeRecordsMissing
		out.Missing = deleted
		out.Why = fmt.Sprintf("the group's translated offset is at most %d in %s-%d, whose log start offset is %d",
			bounds.provenHigh, row.TargetTopicName, row.Part, start)
		return out
	}
	return row.decideOutcome(out, bounds, targetOffset)
}

// failoverWithoutUsableOffset predicts the failover of a group whose offset on the target is missing or out of range,
// so that auto.offset.reset applies. deleted counts the unconsumed records that the target has deleted, or is nil.
func (row GroupPartition) failoverWithoutUsableOffset(
	bounds *OffsetBounds, target snapshot.Partition, deleted *finding.CountRange,
) FailoverPrediction {
	end, start := target.End.ValueOr(0), target.Start.ValueOr(0)
	out := FailoverPrediction{Outcome: finding.OutcomeNoOffset}
	out.Unreplicated = row.Progress().Waiting
	out.SkippedIfLatest = bounds.UnconsumedCountRange(end)
	out.DuplicatesIfEarliest = bounds.duplicatesIfResumedAt(start)
	out.Missing = deleted
	if deleted == nil && row.mayBeDeletedOnTarget(bounds) {
		out.Missing = finding.CountBetween(0, bounds.logStart-min(bounds.Low, bounds.logStart-1))
	}
	if offset, state := row.TargetOffset().Get(); state == snapshot.Known && offset >= 0 {
		out.Why = fmt.Sprintf("offset %d is out of range for %s-%d on %s, which has offsets %d to %d",
			offset, row.TargetTopicName, row.Part, row.Flow.Target, start, end)
	}
	if end == start && out.Unreplicated.IsZeroCount() && deleted == nil {
		// The target partition is empty and no records await replication, so no offset is needed.
		out.Outcome = finding.OutcomeResumes
		out.Duplicates, out.Skipped = finding.CountBetween(0, 0), finding.CountBetween(0, 0)
	}
	return out
}

// decideOutcome completes the prediction for a group whose committed offset on the target is within the target's log.
// The caller has already filled out with the numbers of duplicate and skipped records that follow from bounds.
func (row GroupPartition) decideOutcome(
	out FailoverPrediction, bounds *OffsetBounds, targetOffset int64,
) FailoverPrediction {
	f, sourceOffset := row.Flow, bounds.sourceOffset
	if row.SyncSummary().Absent() && row.hasConsumedAll(sourceOffset) {
		out.Why = "the group has consumed every record on " + f.Source
	}
	passed := row.RecordsPassedOver(bounds)
	out.DuplicatesAfterSync = out.Duplicates
	due := row.pendingCommit(sourceOffset)
	if due > targetOffset && !row.isLeftUncommitted(targetOffset) {
		out.DuplicatesAfterSync = bounds.duplicatesIfResumedAt(due)
	}
	if row.HasMoved() {
		out.Outcome = finding.OutcomeResumes
		out.Moved = true
		out.Skipped = finding.CountBetween(0, 0)
		out.Why = "its own consumers committed this offset on " + f.Target
		return out
	}
	row.addAssessment(&out, row.AssessTargetOffset(bounds, targetOffset, due))
	switch {
	case passed.IsOfRecreatedSource: // the offset syncs are those of the old topic, so this comes before what they show
		out.setPassedOver(passed)
	case !out.Skipped.IsZeroCount() && row.MayHaveMoved():
		out.setUndetermined("committed.target", row.explainPossibleMove(targetOffset))
	case out.Skipped.Min > 0 && row.syncsPredateSourceTopic():
		why := fmt.Sprintf("the offset syncs of %s-%d refer to records that no longer exist on %s, "+
			"so they cannot show whether offset %d on %s skips records",
			row.Topic, row.Part, f.Source, targetOffset, f.Target)
		return unknownFailover("sync", undetermined(why))
	case out.Skipped.Min > 0:
		out.Outcome = finding.OutcomeSkipsRecords
	case passed.Why != "":
		out.setPassedOver(passed)
	case !out.Skipped.IsZeroCount():
		out.setUndetermined("exact", row.explainUnconfirmedOffset(&out, bounds, targetOffset))
	case row.mayBeDeletedOnTarget(bounds):
		out.setUndetermined("exact", fmt.Sprintf("%s-%d on %s starts at offset %d, and may no longer have records that "+
			"the group has yet to consume; use --records to find out", row.TargetTopicName, row.Part, f.Target, bounds.logStart))
	default:
		out.Outcome = finding.OutcomeResumes
	}
	return out
}

func (p *FailoverPrediction) setPassedOver(passed PassedOver) {
	if passed.Missing == nil {
		p.setUndetermined("exact", passed.Why)
		return
	}
	p.Outcome, p.Missing, p.Why = finding.OutcomeRecordsMissing, passed.Missing, passed.Why
}

// setUndetermined makes the outcome unknown, but keeps the record counts.
func (p *FailoverPrediction) setUndetermined(missingField, why string) {
	p.Outcome = finding.OutcomeUnknown
	p.MissingField = missingField
	p.UnknownReason = undetermined(why)
	p.Why = why
}

// explainPossibleMove says why the target offset of a group that has had members on the target cannot be judged: the
// group may have moved there for good, or may have run there only for a failover drill.
func (row GroupPartition) explainPossibleMove(targetOffset int64) string {
	if row.WasConsumedOnTarget() {
		return fmt.Sprintf("its own consumers committed offset %d on %s, which is correct if the group has moved, "+
			"but may skip records if that was a drill", targetOffset, row.Flow.Target)
	}
	return fmt.Sprintf("it has run on %s, so offset %d is correct if the group has moved, "+
		"but may skip records if that was a drill", row.Flow.Target, targetOffset)
}

// explainUnconfirmedOffset says why the group's offset on the target may skip records, and how to find out.
func (row GroupPartition) explainUnconfirmedOffset(
	out *FailoverPrediction, bounds *OffsetBounds, targetOffset int64,
) string {
	f := row.Flow
	if reason := row.SyncSummary().Reason(); reason != nil && f.Model.IsFromPaste() {
		return fmt.Sprintf("only offset syncs can show whether offset %d on %s is correct: %s",
			targetOffset, f.Target, reason.Why)
	}
	var why string
	switch {
	case out.Obstacle != nil:
		why = out.Why
	case targetOffset > bounds.High:
		why = fmt.Sprintf("offset %d on %s may skip records: estimated from the offset syncs, "+
			"the correct offset is at most %d", targetOffset, f.Target, bounds.High)
	default:
		why = fmt.Sprintf("offset %d on %s may skip records. The offset syncs show only that the correct offset is "+
			"between %s", targetOffset, f.Target, bounds.String())
	}
	if len(f.snapshotFlow.RecordComparisons) > 0 || f.Model.IsFromPaste() {
		return why
	}
	if out.Obstacle == nil {
		return why + ". To check the offset, add --records, or pass the journal or state file from " +
			"`translate` or `follow`"
	}
	return why + "; use --records to find out"
}

// addAssessment adds the assessment of the target offset to a prediction.
func (row GroupPartition) addAssessment(out *FailoverPrediction, a OffsetAssessment) {
	out.Skipped, out.Duplicates = a.Skipped, a.Duplicates
	if a.Obstacle != nil {
		out.Obstacle, out.Why = a.Obstacle, row.DescribeObstacle(a.Obstacle)
	}
	if a.Accepts(*out.TargetOffset) {
		out.EvidenceLevel, out.Assumptions = a.Grade.Level, a.Grade.Assumptions
		out.AssumesRepeats = a.Grade.Assumptions&proof.AssumeSurplusIsRepeat != 0
	}
}

// NextCommitExceedsSafeOffset reports whether the offset that MirrorMaker 2 would commit next is above Obstacle.Safe,
// the highest target offset known to skip no records. If the user reset the group to that safe offset, group offset
// sync (if enabled) would then move it forward again.
func (row GroupPartition) NextCommitExceedsSafeOffset() bool {
	o := row.PredictFailover().Obstacle
	return o != nil && row.pendingCommit(row.SourceOffset().ValueOr(-1)) > o.Safe
}

// syncsPredateSourceTopic reports whether even the newest offset sync is beyond the source's log end, as after the
// topic was recreated.
func (row GroupPartition) syncsPredateSourceTopic() bool {
	syncs := row.SyncSummary().ValueOr(nil)
	return syncs != nil && syncs.Newest.Upstream >= row.sourceEndOrUnbounded()
}

func (row GroupPartition) sourceStillHasOffset(sourceOffset int64) bool {
	return row.SourcePartition().ValueOr(snapshot.Partition{}).Start.ValueOr(UnboundedOffset) <= sourceOffset
}

// pendingCommit returns the offset that MirrorMaker 2 will commit next, or -1: the higher of the checkpoint and the
// translated offset.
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

// failoverOfActiveGroup returns the prediction for a group that already has members on the target.
func (row GroupPartition) failoverOfActiveGroup() FailoverPrediction {
	stored, state := row.TargetCommit().Get()
	end, isEndKnown := row.TargetLogEndOffset()
	if name, yes := row.UnprefixedTopicConsumed(); yes {
		return row.failoverToWrongTopic(name)
	}
	if state == snapshot.Unknown {
		return unknownFailover("committed.target", row.TargetCommit().Reason())
	}
	out := FailoverPrediction{Outcome: finding.OutcomeResumes, ResumePoint: finding.ResumePoint{
		Unreplicated: row.Progress().Waiting,
		Duplicates:   finding.CountBetween(0, 0),
		Skipped:      finding.CountBetween(0, 0),
		Why:          "its consumers are active on " + row.Flow.Target,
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
	case stored.Offset < start && !row.isPurgedByGroup():
		out.Outcome, out.Duplicates, out.Skipped = finding.OutcomeNoOffset, nil, nil
		out.Why = fmt.Sprintf("offset %d is below the log start offset of %s-%d",
			stored.Offset, row.TargetTopicName, row.Part)
	default:
		out.TargetOffset, out.Moved = &stored.Offset, row.HasMoved()
		if sourceOffset, sourceState := row.SourceOffset().Get(); sourceState == snapshot.Known && sourceOffset >= 0 {
			bounds := row.OffsetBounds(sourceOffset)
			out.Duplicates = bounds.duplicatesIfResumedAt(stored.Offset)
			if ahead := bounds.skippedIfResumedAt(stored.Offset); ahead.Min > 0 && row.isRunningOnSource() {
				out.Skipped = finding.CountBetween(0, *ahead.Max)
				out.setUndetermined("committed.target", fmt.Sprintf("it runs on both clusters, and is further ahead on "+
					"%s: the records in between are skipped unless its consumers there have processed them. Stop "+
					"its consumers on one cluster, then run this command again", row.Flow.Target))
			}
		}
		if out.Moved && row.RecordComparison() != nil {
			out.Duplicates.Min = 0 // the comparison also counts what producers have since written on the target
		}
	}
	return out
}

// failoverToWrongTopic returns the prediction for a group that consumes another topic on the target than the
// replicated one.
func (row GroupPartition) failoverToWrongTopic(consumedTopic string) FailoverPrediction {
	out := FailoverPrediction{Outcome: finding.OutcomeWrongTopic}
	out.ConsumedTopic = consumedTopic
	out.Unreplicated = row.Progress().Waiting
	out.Why = fmt.Sprintf("the group's consumers on %s commit offsets for %s, and nothing consumes the target topic %s",
		row.Flow.Target, consumedTopic, row.TargetTopicName)
	end, isEndKnown := row.TargetLogEndOffset()
	if sourceOffset, state := row.SourceOffset().Get(); isEndKnown && state == snapshot.Known {
		out.Skipped = row.OffsetBounds(sourceOffset).UnconsumedCountRange(end)
	}
	return out
}

// isPurgedByGroup reports whether the topic is a repartition topic of the group. Kafka Streams deletes its records as
// it commits them (KIP-204), so the log start offset can have passed an offset that was read a moment earlier.
func (row GroupPartition) isPurgedByGroup() bool {
	return kafka.IsRepartitionTopic(row.TargetTopicName, row.Group)
}

// UnprefixedTopicConsumed detects a group that failed over but consumes "orders" on the target instead of the remote
// topic "a.orders". It returns the name of the topic that the group consumes.
func (row GroupPartition) UnprefixedTopicConsumed() (name string, yes bool) {
	f := row.Flow
	if row.TargetTopicName == row.Topic {
		return "", false
	}
	unprefixed := findCommit(row.group.target, row.Topic, row.Part)
	// Pasted CLI output does not show who committed. With such input, a group is taken to consume the unprefixed
	// topic if it is active and has no offset in the remote topic.
	ignoresRemoteTopic := f.Model.IsFromPaste() && row.ActiveOnTarget() && row.TargetOffset().Absent()
	if unprefixed != nil && ignoresRemoteTopic {
		return row.Topic, true
	}
	if unprefixed == nil || !row.consumesOnlyOwnTopic(*unprefixed) {
		return "", false
	}
	end, known := row.TargetLogEndOffset()
	return row.Topic, known && end > max(0, row.TargetOffset().OrZero())
}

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
		why = fmt.Sprintf("the %s is unknown (%s)", FactLabel(missing), why)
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
