package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// activeOnBoth checks for a group that consumes on both clusters. The report shows its finding as the cause of the one
// about a group with members on the target (MM2D-302).
var activeOnBoth = check.Check{
	Code:                  codes.GroupActiveOnBoth,
	SplitBy:               finding.PerGroup,
	RequiredFacts:         bothGroups | finding.EffectiveSettings | finding.PreviousSnapshot,
	RequiredPreviousFacts: bothGroups,
	Applies:               mayBeActiveOnBoth,
}.OnGroup(findConsumptionOnBoth)

// findConsumptionOnBoth reports a group whose own consumers committed on both clusters between two snapshots.
func findConsumptionOnBoth(f *flow.Flow, group string) check.Problem {
	previous := f.InPreviousSnapshot()
	hasTargetMembers := f.Dst.GroupHasMembers(group)
	staysOnSource := f.Src.GroupHasMembers(group) && previous.Src.GroupHasMembers(group)
	if !staysOnSource || hasTargetMembers != previous.Dst.GroupHasMembers(group) {
		return nil // the group is moving between the clusters
	}
	onTarget, ok := firstExternalCommit(f, group, hasTargetMembers)
	if !ok {
		return nil
	}
	for _, row := range f.PartitionsOfGroup(group) {
		if before, hasChanged := row.PreviousSourceOffset(); hasChanged {
			onSource := offsetChange{row: row, before: before, now: row.SourceOffset().ValueOr(-1)}
			return consumptionOnBoth{onSource: onSource, onTarget: onTarget, hasTargetMembers: hasTargetMembers}
		}
	}
	return nil
}

// mayBeActiveOnBoth reports whether a group may be in use on both clusters. On the source, that means having members.
// On the target, commits that MirrorMaker 2 did not make count as well.
func mayBeActiveOnBoth(model *flow.Model, s flow.CheckSubject) bool {
	f := s.Flow
	if f.IsGroupOffsetSyncOn() == tristate.No || !flow.AnyPartitionPassesFilters(model, s) {
		return false
	}
	onSource, onTarget := flow.LookupGroup(f.Src, s.Group), flow.LookupGroup(f.Dst, s.Group)
	if !mayHaveMembers(onSource) || onTarget.Absent() {
		return false
	}
	if mayHaveMembers(onTarget) {
		return true
	}
	if f.InPreviousSnapshot() == nil {
		return false
	}
	_, ok := firstExternalCommit(f, s.Group, false)
	return ok
}

func mayHaveMembers(g snapshot.Fact[snapshot.Group]) bool {
	return g.Unknown() || g.OrZero().State.OrZero().Active()
}

// offsetChange holds a group's committed offset for one partition in the previous snapshot and in the current one.
type offsetChange struct {
	row         flow.GroupPartition
	before, now int64
}

// firstExternalCommit returns a target offset that changed between two snapshots, and that MirrorMaker 2 did not commit.
func firstExternalCommit(f *flow.Flow, group string, hasTargetMembers bool) (offsetChange, bool) {
	var first offsetChange
	for _, row := range f.PartitionsOfGroup(group) {
		previous, ok := row.InPreviousSnapshot()
		if !ok {
			return offsetChange{}, false
		}
		now, hasOffset := row.TargetOffset().Value()
		before, hadOffset := previous.TargetOffset().Value()
		if !hasOffset || !hadOffset || row.Checkpoint().Unknown() || previous.Checkpoint().Unknown() {
			continue
		}
		change := offsetChange{row: row, before: before, now: now}
		if now < 0 || now == before || isFromCheckpoint(change, previous) {
			continue
		}
		// If the group has no members on the target, a changed offset is weaker evidence of a consumer. It then counts
		// only if neither an unseen checkpoint nor a translation tool can explain it.
		if !hasTargetMembers && (mayBeFromUnseenCheckpoint(change, previous) || !standing.RowOf(row).StandbyAuthor.MayBe(committer.Consumer)) {
			continue
		}
		if !first.row.IsSet() {
			first = change
		}
	}
	return first, first.row.IsSet()
}

// isFromCheckpoint reports whether MirrorMaker 2 may have committed the changed target offset. That is so if the offset
// equals the checkpoint in either snapshot. It is also so if it fits a checkpoint written between the snapshots, which
// MirrorMaker 2 may have committed while the group was briefly empty.
func isFromCheckpoint(change offsetChange, previous flow.GroupPartition) bool {
	row, offset := change.row, change.now
	if offset == checkpointOffset(row) || offset == checkpointOffset(previous) {
		return true
	}
	isBetween := change.before < offset && offset <= checkpointOffset(row)
	return isBetween && !row.Flow.MayExtrapolate() && matchesOffsetSync(row, offset)
}

// mayBeFromUnseenCheckpoint reports whether the changed target offset could come from a checkpoint that was written and
// replaced between the two snapshots.
func mayBeFromUnseenCheckpoint(change offsetChange, previous flow.GroupPartition) bool {
	row, offset := change.row, change.now
	old, hadCheckpoint := previous.Checkpoint().Value()
	wasRewoundOnSource := hadCheckpoint && row.Checkpoint().OrZero().Upstream < old.Upstream
	isAboveAllKnown := offset > max(change.before, checkpointOffset(row), checkpointOffset(previous))
	return !isAboveAllKnown || wasRewoundOnSource || row.Flow.MayExtrapolate() || matchesOffsetSync(row, offset)
}

// checkpointOffset returns the checkpoint's downstream offset, or -1 if there is none.
func checkpointOffset(row flow.GroupPartition) int64 {
	return row.Checkpoint().ValueOr(snapshot.Checkpoint{Downstream: -1}).Downstream
}

// matchesOffsetSync reports whether a target offset could have been translated from a retained offset sync. Since 3.4.1,
// a translation is a sync's downstream offset, or one more.
func matchesOffsetSync(row flow.GroupPartition, offset int64) bool {
	syncs, ok := row.SyncSummary().Value()
	if !ok {
		return row.SyncSummary().Unknown()
	}
	matches := func(s snapshot.Sync) bool { return offset == s.Downstream || offset == s.Downstream+1 }
	return matches(syncs.Newest) || matches(syncs.Oldest) ||
		slices.ContainsFunc(syncs.TwoPointerSlots, func(span snapshot.SyncStoreSlotSpan) bool { return matches(span.Sync) })
}

type consumptionOnBoth struct {
	onSource, onTarget offsetChange
	hasTargetMembers   bool
}

func (p consumptionOnBoth) Finding() *finding.Finding {
	source, target := p.onSource, p.onTarget
	f, group := source.row.Flow, source.row.Group
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s commits on both clusters. For %s-%d, its offset on %s just moved from %d to %d, which matches no checkpoint",
			group, target.row.Topic, target.row.Part, f.Target, target.before, target.now),
		Consequence: "Both clusters process the same records. If the group briefly has " +
			"no members on " + f.Target + ", ",
		Bugs: []string{"KAFKA-19794"},
	}
	fd.AddEvidence(fmt.Sprintf("U of %s-%d", source.row.Topic, source.row.Part), source.String())
	fd.AddEvidence(fmt.Sprintf("T of %s-%d", target.row.TargetTopicName, target.row.Part), target.String())
	fd.AddEvidence("looks apart", finding.FormatAge(f.Model.SnapshotEndMs-f.InPreviousSnapshot().Model.SnapshotEndMs))
	addGroupStateEvidence(fd, f.Src, group)
	addGroupStateEvidence(fd, f.Dst, group)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, group), repair.DescribeGroupCommand(f.Dst, group), membersCommand(f, group))

	checkpoint := checkpointOffset(target.row)
	if checkpoint >= 0 {
		fd.AddEvidence("C.down", checkpoint)
	}
	if checkpoint > target.now {
		fd.Consequence += fmt.Sprintf("MirrorMaker 2 raises its offset from %d to %d, so the group skips %s offsets.",
			target.now, checkpoint, finding.FormatCount(checkpoint-target.now))
	} else {
		fd.Consequence += "MirrorMaker 2 may rewind the group to its checkpoints " +
			"(KAFKA-19794). Once " + f.Source + " is ahead, MirrorMaker 2 moves the group forward, which skips records."
	}
	if !p.hasTargetMembers {
		fd.Severity = finding.Warning
		fd.Cause += ". Without members, that is a consumer that uses assign(), or a tool"
	}
	return fd
}

func (c offsetChange) String() string { return fmt.Sprintf("%d, then %d", c.before, c.now) }

// Describe narrows the subject only for the report, since the finding explains those of all the group's partitions.
func (p consumptionOnBoth) Describe(fd *finding.Finding) {
	fd.Subject = p.onTarget.row.FindingSubject()
}

func (p consumptionOnBoth) Fixes(check.MergedFinding) []repair.Fix {
	return stopOneSideFixes(p.onTarget.row)
}

func stopOneSideFixes(row flow.GroupPartition) []repair.Fix {
	f, group := row.Flow, row.Group
	consumers := anyClientOf(group)
	if row.ActiveOnTarget() {
		consumers = memberList(row.TargetGroup().OrZero().Members.OrZero())
	}
	ifBoth := "If both should consume, give each its own group ID."
	ifMoved := fmt.Sprintf("If it has moved to %s, stop its consumers on %s and add it to groups.exclude of %s", f.Target, f.Source, f.Name())
	exclude := repair.ExcludeGroupsFix(f, []string{group}, ifMoved)
	exclude.Effects = repair.OnGroups(gate.Stop, f.Source, group)
	stop := stopConsumersFix(f, group, consumers, ifBoth)
	if rows := f.PartitionsOfGroup(group); slices.ContainsFunc(rows, hasReadAhead) && !standing.Of(f).Purpose.MayBeLeft() && !repair.MayRevertRewind(rows) {
		stop = stopAndRewindFix(f, rows, consumers, ifBoth)
	}
	return stopOrExcludeFixes(row, stop, exclude)
}

// anyClientOf stands for the consumers of a group without members.
func anyClientOf(group string) string { return "any client that commits as " + group }
