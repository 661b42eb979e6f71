package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A group that returns to a cluster has consumed records there before. The functions in this file keep it from getting
// them again, and count what it may get again all the same.
//
// A move is a plan that sets offsets in every partition that a group will read on the target. A stay is an earlier
// period that the group spent on that cluster, and its departure is the offsets at which the group left. A row is one
// group's offset in one partition, and a choice is a candidate for that offset.

// noteEarlierConsumption records in x how far the group has consumed on the target itself, and returns the value for
// TranslationRequest.ConsumedOnTarget. A commit of unknown author does not count by itself, so that the group gets
// duplicates rather than skip records.
func (p *drafter) noteEarlierConsumption(g *groupDraft, x *rowDraft) int64 {
	author := p.authorOf(g, x.row)
	x.row.MayBeSynced = author.MayBe(committer.MirrorMaker)
	// Applications that fail over by reading the checkpoints (RemoteClusterUtils) commit the same offsets.
	x.row.IsSynced = author.Is(committer.MirrorMaker) && p.groupSyncFlow != nil && p.groupSyncFlow.IsGroupOffsetSyncOn() != tristate.No
	_, hasStayed := p.sel.Move.stayOf(g.group.Group)
	x.consumedOnTarget = p.consumedOnTarget(g, x, author)
	drill := p.drillOnTarget(g)
	hasLeftTarget := hasStayed || drill != nil && p.sel.Move != nil
	x.isRaisedSinceStay = hasLeftTarget && x.row.CurrentCommit != nil && !author.Is(committer.Consumer)

	// In a failback, the current commit counts if a consumer or mm2doctor made it. A commit of a consumer that uses
	// assign() looks like one of --stamp-epoch, but the difference does not matter here: the group needs nothing below
	// an offset that an earlier plan gave it.
	if p.sel.Reverse && drill == nil && author.Is(committer.Consumer|committer.OwnTool) {
		return max(x.consumedOnTarget, x.row.CurrentCommit.Offset)
	}
	return x.consumedOnTarget
}

// consumedOnTarget returns a target offset below which the group has consumed every record on the target itself, or 0.
// A commit of unknown author counts only if the operator or the history says that the group has run there.
func (p *drafter) consumedOnTarget(g *groupDraft, x *rowDraft, author committer.Author) int64 {
	row, move := x.row, p.sel.Move
	var committed int64
	drill := p.drillOnTarget(g)
	mayBeOfTest := drill.IsUnderWay() || drill != nil && move != nil && !move.keepsTargetOffset(row)
	if row.CurrentCommit != nil && !x.isCommitTruncated() && !mayBeOfTest {
		committed = row.CurrentCommit.Offset
	}

	stay, hasStayed := move.stayOf(g.group.Group)
	departure, wasObserved := stay.Departure[row.TargetPartition()]
	isDepartureValid := wasObserved && !IDsDiffer(departure.TopicID, row.TargetTopicID)
	// Without a recorded stay, the commit may be that of a drill, which --allow-rewind discards.
	keepsCommitWithoutStay := row.SourceOrigin == plan.FromNowhere && !p.sel.Options.AllowRewind

	switch {
	case move == nil:
		return 0
	case move.keepsTargetOffset(row) && committed > departure.Offset && !author.Is(committer.MirrorMaker):
		// The operator has confirmed that the group consumed up to its commit.
		return committed
	case isDepartureValid && !x.isCommitTruncated():
		return departure.Offset
	case row.CurrentCommit == nil || stay.Departure != nil:
		// There is no commit, or the recorded departure has no valid offset for this partition.
		return 0
	case hasStayed && stay.HasRun:
		// No departure was recorded. The commit replaces it, unless group offset sync may have written the commit.
		if !author.MayBe(committer.MirrorMaker) {
			return committed
		}
	case author.Is(committer.Consumer) && (hasStayed || keepsCommitWithoutStay):
		return committed
	}
	return 0
}

// isCommitTruncated reports whether the target log was truncated below the group's commit there (KIP-320). Other
// records may since have taken those offsets.
func (x *rowDraft) isCommitTruncated() bool {
	commit := x.row.CurrentCommit
	if commit == nil || commit.LeaderEpoch < 0 {
		return false
	}
	end := x.endOfCurrentEpoch()
	return 0 <= end && end < commit.Offset
}

// fromLogStart returns the target's log start offset as the choice for a partition that has no translated offset. If
// the source is lost, or the group's offsets there have expired, the group may have consumed any of the records, so all
// count as possible duplicates.
func (d *Draft) fromLogStart(x *rowDraft) *choice {
	row := x.row
	c := &choice{
		offset:   proof.LogStart(row.TargetLog()),
		proposed: row.TargetLogStart,
		basis:    plan.ByLogStart,
		verdict:  exactness.Exact,
		bound:    &[2]int64{row.TargetLogStart, row.TargetLogStart},
		evidence: "the group has no offset on " + d.from.Alias + " for these records",
	}
	stay, _ := d.sel.Move.stayOf(x.groupID())
	mayHaveConsumed := stay.HasRun || d.sel.SourceLost || row.SourceOrigin != plan.FromNowhere
	if mayHaveConsumed {
		c.verdict = exactness.LowerBound
		c.bound[1] = row.TargetLogEnd
		c.maxDuplicates = row.TargetLogEnd - row.TargetLogStart
	}
	return c
}

// aboveConsumed raises a choice to the offset up to which the group has consumed on the target itself. A translation is
// lower than that if the group has read records there that were never replicated, as after a failover.
func (d *Draft) aboveConsumed(x *rowDraft, t *TranslationResult, c *choice) *choice {
	row, consumed := x.row, x.consumedOnTarget
	if consumed <= c.offset.Value() || consumed > row.TargetLogEnd || c.problem != nil {
		return c
	}

	earlier := proof.LogStart(row.TargetLog()).Stored().AssumingUpTo(consumed, proof.AssumeConsumedEarlier)
	safe, isSafe := t.accountOr(row.TargetLog()).Check(0, consumed, earlier)
	if !isSafe {
		return c
	}

	raised := *c
	raised.offset = safe
	raised.proposed = consumed
	raised.obstacle, raised.leftBehind = nil, nil
	raised.basis = plan.ByDeparture
	raised.duplicates = 0
	raised.skipped = 0
	raised.deletedOnTarget = 0
	raised.evidence = "the group has consumed up to here on " + d.to.Alias
	raised.bound = &[2]int64{consumed, consumed}
	if c.bound != nil {
		raised.bound[1] = max(consumed, c.bound[1])
		avoided := max(0, min(consumed, c.bound[1])-c.offset.Value())
		raised.maxDuplicates = max(0, c.maxDuplicates-avoided)
	}
	return &raised
}

// addCostsOfMove adds to an accepted row of a move the skipped records and duplicates that its translation does not
// count. A group skips records if it has no commit and starts at the log end. It may get duplicates if its source
// offset has expired, or if it has read beyond the planned offset on the target before.
func (d *Draft) addCostsOfMove(g *groupDraft, x *rowDraft) {
	row := x.row
	if d.sel.Move == nil || !row.HasAcceptedOffset() {
		return
	}

	if row.SourceOrigin == plan.FromLogEnd {
		row.SetOffset(proof.Unchecked(*row.TargetOffset))
		row.Skipped += x.uncommittedRecords
		row.MarkUnknown("skipped", "at most: the group has no commit, and starts at the log end")
	}
	stay, _ := d.sel.Move.stayOf(g.group.Group)
	if row.SourceOrigin == plan.FromLogStart && stay.HasRun { // an earlier move set a source offset, now expired
		row.MaxDuplicates = max(row.MaxDuplicates, row.TargetLogEnd-*row.TargetOffset)
	}
	if row.CurrentCommit == nil {
		return
	}

	// read is how far the group's consumers may have read on the target. If that cluster was lost under them, they may
	// have read more than they committed.
	read := int64(0)
	if stay.WasLost {
		read = max(d.endWhenLost(x), min(row.CurrentCommit.Offset, row.TargetLogEnd))
	} else if stay.HasRun || g.hadMembersOnTarget() && d.drillOnTarget(g) == nil {
		read = min(row.CurrentCommit.Offset, row.TargetLogEnd)
	}
	if again := read - *row.TargetOffset; again > 0 {
		remaining := row.TargetLogEnd - *row.TargetOffset
		duplicates := min(row.MaxDuplicates+again, remaining)
		row.MaxDuplicates = max(row.MaxDuplicates, duplicates)
	}
}

// authorOf returns who may have committed a row's current offset on the target, or 0 if no such commit is known.
func (p *drafter) authorOf(g *groupDraft, r *plan.Row) committer.Author {
	commit, hasCommit := p.to.CommittedOffset(g.group.TargetGroup, r.TargetTopic, r.Partition).Value()
	if !hasCommit || r.CurrentCommit == nil || g.target == nil {
		return 0
	}
	evidence := p.evidenceOf(g.target, commit)
	_, evidence.FollowsOwnWrite = p.sel.Move.stayOf(g.group.Group)
	return committer.AuthorOf(evidence)
}
