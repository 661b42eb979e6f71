package syncs

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var syncsRewound = check.Check{
	Code:               codes.OffsetSyncRewound,
	Granularity:        finding.PerPartition,
	RequiredFacts:      finding.PartitionSyncs,
	Applies:            flow.ShouldBeReplicated,
	SkipReason:         rewindUnknownReason,
	RequiredForVerdict: true,
}.OnRow(findRewind)

// syncRewind is a pair of consecutive offset syncs in which the upstream offset, the downstream offset or both
// decreased.
type syncRewind struct {
	row                                    flow.GroupPartition
	before, After                          snapshot.Sync
	UpstreamDecreased, DownstreamDecreased bool
}

// LastSyncRewind returns the two offset syncs at which a partition's offsets last went backwards, if any.
func LastSyncRewind(row flow.GroupPartition) (syncRewind, bool) {
	syncs, ok := row.SyncSummary().Value()
	if !ok || syncs.LastRewind == nil {
		return syncRewind{}, false
	}
	before, after := syncs.LastRewind.Before, syncs.LastRewind.After
	return syncRewind{row, before, after, after.Upstream < before.Upstream, after.Downstream < before.Downstream}, true
}

func rewindUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if syncs, ok := s.Row.SyncSummary().Value(); ok && syncs.Rewinds > 0 && syncs.LastRewind == nil {
		return snapshot.NotAsked("the offset syncs were summarized without their latest rewind")
	}
	return nil
}

func findRewind(row flow.GroupPartition) check.Problem {
	if standing.LaterAliasOf(row.Flow) != "" { // the offset syncs are no longer this flow's
		return nil
	}
	if change, isChange := policyChangeOf(row); isChange {
		return change
	}
	if r, exists := LastSyncRewind(row); exists {
		return r
	}
	return nil
}

// IsGroupAffectedBySyncRewind reports whether the group's offset still cannot be translated correctly because the
// partition's offset syncs went backwards at r.
func IsGroupAffectedBySyncRewind(row flow.GroupPartition, r syncRewind) bool {
	f := row.Flow
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if d := f.GroupFilterDecision(row.Group); sourceOffset < 0 || d.Known && !d.Passes || outcome.LeftoverOf(row) != outcome.NoLeftover {
		return false
	}
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	// When the upstream offset goes backwards, the checkpoint task discards its older offset syncs. That makes no
	// difference up to 3.4.0, where it keeps only the newest one.
	keepsMany := !f.PossibleReleases().KeepOnlyNewestSync()
	lostItsMapping := r.UpstreamDecreased && sourceOffset < r.After.Upstream && keepsMany
	// MirrorMaker 2 commits no offset beyond the rewind for a group that is before it. A consumer on the target does.
	hasReadPastRewind := !r.DownstreamDecreased && row.TargetOffset().ValueOr(-1) > r.After.Downstream
	if lostItsMapping && !hasReadPastRewind && (!hasCheckpoint || checkpoint.Upstream < sourceOffset) {
		return true
	}
	if !r.DownstreamDecreased {
		return false
	}
	isOfOldTopic := hasCheckpoint && checkpoint.Time < r.After.Time && checkpoint.Downstream > r.After.Downstream
	if target, ok := row.TargetOffset().Value(); ok && target == checkpoint.Downstream && isOfOldTopic {
		return true
	}
	t, state, _ := row.SimulateTranslation(sourceOffset)
	return state == snapshot.Known && t.Known && !t.Untranslatable && t.Sync.Offset < r.After.Offset
}

// IsBehindRewind is false once the partition's last rewind no longer concerns the group.
func IsBehindRewind(row flow.GroupPartition) bool {
	if standing.LaterAliasOf(row.Flow) != "" {
		return true
	}
	if change, isChange := policyChangeOf(row); isChange && change.mayStillReadEarlierTopic(row) {
		return true
	}
	r, exists := LastSyncRewind(row)
	if !exists {
		return true
	}
	isIdleAsUsual := !row.IsRunningOnSource() && r.costsUsualDuplicates(row) && r.unconsumedRepeats(row) <= row.Flow.Model.MaxDuplicates()
	return !isIdleAsUsual && (IsGroupAffectedBySyncRewind(row, r) || r.unconsumedRepeats(row) > 0)
}

func (r syncRewind) affectedRows() []flow.GroupPartition {
	return lists.Filter(r.row.Flow.GroupsOnPartition(r.row.Topic, r.row.Part), func(row flow.GroupPartition) bool {
		isQuestion := !r.DownstreamDecreased && standing.GroupOf(row.Flow, row.Group).MayBeOneOff // MM2D-206 asks it
		return IsGroupAffectedBySyncRewind(row, r) && !r.costsUsualDuplicates(row) && !isQuestion
	})
}

// costsUsualDuplicates holds after an ordinary crash or restart for a group that has a safe offset, and has hardly consumed since. A
// group that does not run would have had no newer checkpoint anyway, so it may have as many as MirrorMaker 2 causes by design.
func (r syncRewind) costsUsualDuplicates(row flow.GroupPartition) bool {
	areUsual := !outcome.ExceedsDuplicatesLimit(row) || !row.IsRunningOnSource() && outcome.ExcessOf(row) == outcome.NoExcess
	return !r.DownstreamDecreased && outcome.Predict(row).Outcome == finding.OutcomeResumes && areUsual
}

// repeatedOffsets returns how much further the target advanced than the source between the two offset syncs.
func (r syncRewind) repeatedOffsets() int64 {
	return r.After.Downstream - r.before.Downstream - (r.After.Upstream - r.before.Upstream)
}

// unconsumedRepeats returns how many records lie twice on the target after the group's offset there.
func (r syncRewind) unconsumedRepeats(row flow.GroupPartition) int64 {
	offset, hasOffset := row.TargetOffset().Value()
	if !hasOffset || !r.UpstreamDecreased || r.DownstreamDecreased || row.ActiveOnTarget() {
		return 0
	}
	return min(r.repeatedOffsets(), r.After.Downstream-offset)
}

// groupThatReadsBothPasses returns a group for which those records exceed the budget for duplicates.
func (r syncRewind) groupThatReadsBothPasses() (flow.GroupPartition, bool) {
	budget := r.row.Flow.Model.MaxDuplicates()
	return lists.Find(r.row.Flow.GroupsOnPartition(r.row.Topic, r.row.Part), func(row flow.GroupPartition) bool {
		return !row.GroupFilterDecision().IsExcluded() && r.unconsumedRepeats(row) > budget && outcome.LeftoverOf(row) == outcome.NoLeftover
	})
}

func (r syncRewind) partition() string { return fmt.Sprintf("%s-%d", r.row.Topic, r.row.Part) }

func (r syncRewind) Finding() *finding.Finding {
	row, f := r.row, r.row.Flow
	groups := lists.Map(r.affectedRows(), func(affected flow.GroupPartition) string { return affected.Group })
	fd := &finding.Finding{}
	fd.AddEvidence("sync before", flow.FormatOffsetSync(r.before))
	fd.AddEvidence("sync after", flow.FormatOffsetSync(r.After))
	fd.AddEvidence("groups that feel it", len(groups))
	fd.Confirm(repair.ConsumeOffsetSyncsCommand(f))
	fd.Confirm(repair.GetOffsetsCommand(f.Src, row.Topic, "", "the log end offset of the source topic"))
	fd.Confirm(repair.GetOffsetsCommand(f.Dst, row.TargetTopicName, "", "the log end offset of the target topic"))
	switch {
	case r.UpstreamDecreased && r.DownstreamDecreased:
		r.describeBothRecreated(fd)
	case r.UpstreamDecreased:
		r.describeSourceReplicatedAgain(fd)
	case r.After.Upstream == r.before.Upstream && r.After.Downstream > r.before.Downstream:
		r.describeRecordRepeated(fd)
	default:
		r.describeTargetRecreated(fd)
	}
	if reader, isFound := r.groupThatReadsBothPasses(); isFound && len(groups) == 0 {
		fd.Kind = "duplicates ahead"
		fd.Consequence = fmt.Sprintf("After a failover, group %s receives about %s records twice, because they were "+
			"replicated twice.", reader.Group, finding.FormatCount(r.unconsumedRepeats(reader)))
		fd.Severity = finding.Warning
		return fd
	}
	if len(groups) == 0 {
		fd.Severity, fd.Kind = finding.Info, check.KindHarmless
		// A group with unconsumed records below its target offset is still affected. MM2D-404 or its failover outcome
		// reports that.
		if !slices.ContainsFunc(r.row.Flow.GroupsOnPartition(r.row.Topic, r.row.Part), hasUnconsumedBelowOffset) {
			fd.Cause += "; none of the checked groups is still affected"
		}
		return fd
	}
	if f.SelectedByFlag.Groups {
		fd.Cause += ". Of the selected groups, the rewind still affects " + flow.JoinTruncated(groups, 5)
	} else {
		fd.Cause += fmt.Sprintf(". The rewind still affects %s: %s", finding.CountWithNoun(len(groups), "group"), flow.JoinTruncated(groups, 5))
	}
	fd.AddEvidence("groups", flow.JoinTruncated(groups, 5))
	return fd
}

func (r syncRewind) describeBothRecreated(fd *finding.Finding) {
	fd.Cause = fmt.Sprintf("both offsets in the offset syncs of %s went backwards, from %s to %s. Either the source "+
		"and target topics were recreated, or a second MirrorMaker 2 writes to the offset-syncs topic",
		r.partition(), flow.FormatSyncOffsets(r.before), flow.FormatSyncOffsets(r.After))
	fd.Consequence = "The earlier offset syncs no longer apply, but the groups keep their old offsets on the target, " +
		"because MirrorMaker 2 never lowers the offset of an idle group."
}

func (r syncRewind) describeRecordRepeated(fd *finding.Finding) {
	target := r.row.Flow.Target
	fd.Slug, fd.Notice = slugs.SourceReadAgain, noticeReplicatedTwice
	fd.Cause = fmt.Sprintf("source offset %d of %s was replicated to %s twice, at offsets %d and %d. Replication "+
		"started again from that record, so up to %s records are on %s twice",
		r.After.Upstream, r.partition(), target, r.before.Downstream, r.After.Downstream, finding.FormatCount(r.repeatedOffsets()), target)
	fd.Consequence = duplicatesConsequence(target)
}

func (r syncRewind) describeSourceReplicatedAgain(fd *finding.Finding) {
	target, from, to := r.row.Flow.Target, r.before.Upstream, r.After.Upstream
	fd.Slug = slugs.SourceReadAgain
	fd.Cause = fmt.Sprintf("MirrorMaker 2 went back in %s from offset %d to %d, and resumed replication there",
		r.partition(), from, to)
	if end, ok := r.row.SourcePartition().OrZero().End.Value(); ok && end <= from {
		fd.Cause += fmt.Sprintf("; the log end offset of %s is now %d, so the source topic was recreated",
			r.partition(), end)
		fd.Consequence = fmt.Sprintf("A committed offset below %d cannot be translated, because the source topic was "+
			"recreated. Group offsets on %s still refer to the old topic.",
			to, target)
		fd.AddEvidence("source end", end)
		return
	}
	if to == 0 {
		fd.Cause += ". Either the source topic was recreated, or the connector lost its stored offsets"
	} else {
		fd.Cause += fmt.Sprintf(" (%s offsets earlier). Either it had stopped before storing its progress, or its "+
			"stored offsets were reset", finding.FormatCount(from-to))
	}
	fd.Cause += fmt.Sprintf(". Up to %s records are on %s twice", finding.FormatCount(r.repeatedOffsets()), target)
	fd.Notice = "the source was read again, so records may be on " + target + " twice"
	fd.Consequence = fmt.Sprintf("Since version 3.4.1, MirrorMaker 2 then discards the older offset syncs, so the offset on %s "+
		"of a group below source offset %d does not advance.", target, to)
	if to == 0 { // no group can be below that
		fd.Consequence = duplicatesConsequence(target)
	}
}

func (r syncRewind) describeTargetRecreated(fd *finding.Finding) {
	fd.Slug = slugs.TargetRecreated
	fd.Cause = fmt.Sprintf("the target offset in the offset syncs of %s dropped from %d to %d, while the source "+
		"offset advanced from %d to %d: the target partition %s-%d was recreated or truncated",
		r.partition(), r.before.Downstream, r.After.Downstream, r.before.Upstream, r.After.Upstream, r.row.TargetTopicName, r.row.Part)
	fd.Consequence = fmt.Sprintf("Committed offsets below %d are translated for the old contents of the target "+
		"topic. The translated offsets now refer to other records, or are beyond the log end offset.",
		r.After.Upstream)
}

func (r syncRewind) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	if r.DownstreamDecreased {
		return []repair.Fix{repair.ReplicateFromStartFix(f, repair.RecreatedTargetPartitions(f, m.GroupPartitions()))}
	}
	var rows []flow.GroupPartition
	for _, partition := range m.GroupPartitions() {
		rewind, _ := LastSyncRewind(partition)
		rows = append(rows, rewind.affectedRows()...)
	}
	rewind := func(rows []flow.GroupPartition, text string) []repair.Fix {
		return repair.WithHomeFirst(rows, repair.KafkaFix(text, 0, repair.SetExactOffsetsSteps(f, rows, "--allow-rewind")...))
	}
	if slices.ContainsFunc(rows, skipsRecords) {
		return rewind(rows, fmt.Sprintf("Set the group offsets with mm2doctor translate while the groups have no members on %s. "+
			"MirrorMaker 2 does not lower these offsets.", f.Target))
	}
	if doubtful := slices.DeleteFunc(slices.Clone(rows), hasNoSignOfSkip); len(doubtful) > 0 {
		fixes := rewind(doubtful, fmt.Sprintf("The offset of group %s on %s may skip records, and MirrorMaker 2 does not lower it. Set the "+
			"exact offsets with mm2doctor translate while the group has no members there.", doubtful[0].Group, f.Target))
		return append(fixes, confirmationOfSetOffsets(doubtful)...)
	}
	meanwhile := "outdated but skip nothing"
	if slices.ContainsFunc(rows, isSkipUncounted) {
		meanwhile = "outdated"
	}
	withoutOffset := slices.DeleteFunc(rows, func(row flow.GroupPartition) bool { return !row.TargetOffset().Absent() })
	text := fmt.Sprintf("Let the groups consume past offset %d on %s. That brings their checkpoints up to date. "+
		"Until then, their offsets on %s are %s. If a group has no offset and no members on "+
		"the target, set its offset with mm2doctor translate.", r.After.Upstream, f.Source, f.Target, meanwhile)
	return repair.KafkaFix(text, repair.NextCommitWaitMs(f), repair.SetExactOffsetsSteps(f, withoutOffset)...)
}

// confirmationOfSetOffsets is for offsets that have no checkpoint, and so are not MirrorMaker 2's. They may be exact already.
func confirmationOfSetOffsets(doubtful []flow.GroupPartition) []repair.Fix {
	if slices.ContainsFunc(doubtful, func(row flow.GroupPartition) bool { return !row.Checkpoint().Absent() }) {
		return nil
	}
	return repair.KafkaFix("If translate has set them already, run diagnose in the directory of its journal, or add --records.", 0)
}

func skipsRecords(row flow.GroupPartition) bool {
	return outcome.Predict(row).Outcome == finding.OutcomeSkipsRecords
}

func hasNoSignOfSkip(row flow.GroupPartition) bool {
	return row.TargetOffset().Absent() || isSkipUncounted(row) || outcome.Predict(row).Skipped.IsZeroCount()
}

func isSkipUncounted(row flow.GroupPartition) bool {
	return !row.TargetOffset().Absent() && outcome.Predict(row).Skipped.IsUnknown()
}

func hasUnconsumedBelowOffset(row flow.GroupPartition) bool {
	return outcome.Predict(row).Obstacle != nil
}
