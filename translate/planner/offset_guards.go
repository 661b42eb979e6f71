package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// These problems refuse a single row, which is one group's offset in one partition.
type (
	positionBeyondLog struct{ *rowDraft } // --position lies beyond the source's log end offset
	costlyOffset      struct{ *rowDraft } // it is safe, but may cause more duplicates than --max-duplicates allows
	notProved         struct{ *rowDraft } // its evidence does not satisfy --require-proof
	wouldSkip         struct{ *rowDraft } // it may skip records, and --allow-skip is not set
	wouldRedeliver    struct{ *rowDraft } // a share group may get records again
	wouldAdvanceHome  struct{ *rowDraft } // the group's consumers belong on the target; see advancesHomeUnasked
)

// needsMoreReading reports whether the offset assumes something about records that a larger read budget would compare.
func (n notProved) needsMoreReading() bool {
	const aboutUnreadRecords = proof.AssumeOnlyReplicas | proof.AssumeSurplusIsRepeat | proof.AssumeInOrder
	return n.row.Basis == plan.ByRecords && n.row.Assumptions&aboutUnreadRecords != 0
}

// checkLogBounds returns a problem if an offset given with --position lies beyond the end of the source log, or if the
// target's log start and end offsets are unknown.
func (d *Draft) checkLogBounds(x *rowDraft, t *TranslationResult) problem {
	row := x.row
	isPosition := len(d.sel.GrouplessOffsets) > 0 && x.topicOffsets == nil
	isSourceEndKnown := row.SourceEnd >= 0
	isTargetLogKnown := 0 <= row.TargetLogStart && row.TargetLogStart <= row.TargetLogEnd
	switch {
	case isPosition && isSourceEndKnown && row.SourceCommit.Offset > row.SourceEnd:
		return positionBeyondLog{x}
	case !isTargetLogKnown:
		return unknownFact{fact: logBounds, cluster: d.to, at: row.TargetPartition(), reason: x.whyTargetLogIsUnknown(t)}
	}
	return nil
}

// whyTargetLogIsUnknown returns why the target's log offsets are unknown, according to the lookup or else the snapshot.
func (x *rowDraft) whyTargetLogIsUnknown(t *TranslationResult) *snapshot.UnknownReason {
	if t.Reason != "" {
		return failedBecause(t.Reason)
	}
	log := x.target.OrZero()
	return cmp.Or(x.target.Reason(), log.End.Reason(), log.Start.Reason(), notAsked)
}

// acceptOffset runs the final checks on a row that was filled from the chosen offset c, and returns the first problem.
// If there is none, it marks the row as to be committed or as already correct.
func (d *Draft) acceptOffset(x *rowDraft, c *choice) problem {
	if problem := d.checkSourceCommit(x); problem != nil {
		return problem
	}
	if problem := d.checkOffset(x, c); problem != nil {
		return problem
	}

	if problem := d.checkDrillOnSource(x); problem != nil {
		return problem
	}
	d.noteStandbyRewind(x) // first, since such a rewind may need no flag
	switch {
	case d.rewindsUnasked(x):
		return d.rewindOf(x)
	case d.redeliversUnasked(x):
		return wouldRedeliver{x}
	}

	commit := d.standingOf(x)
	x.noteWhyCommittedAgain(commit)
	switch {
	case commit == alreadyCommitted:
		x.row.Action = plan.ActionAlreadyCorrect
	case d.advancesHomeUnasked(x):
		return wouldAdvanceHome{x}
	default:
		x.row.Action = plan.ActionCommit
	}
	return nil
}

// checkOffset returns c's own problem, or one for an offset that causes too many duplicates, lacks the required proof
// or skips records. It does not consider the group's current commit on the target.
func (d *Draft) checkOffset(x *rowDraft, c *choice) problem {
	options := &d.sel.Options
	unaskedSkips := x.row.Skipped - c.acceptedSkips
	isCostlyAndSafe := options.IsCostly(c.obstacle) && c.skipped == c.acceptedSkips
	isCostAccepted := c.isStoredHold || d.sel.AcceptsCostlySafeOffsets || d.readsLeftBehind(c)
	switch {
	case c.problem != nil:
		return c.problem
	case isCostlyAndSafe && !isCostAccepted && c.canPassLeftBehind():
		return undecidedLeftBehind{x}
	case isCostlyAndSafe && !isCostAccepted:
		return costlyOffset{x}
	case options.LacksRequiredProof(x.row.Grade):
		return notProved{x}
	case unaskedSkips > 0 && !options.AllowSkip:
		return wouldSkip{x}
	}
	return nil
}

// redeliversUnasked reports whether the offset lies below a share group's progress on the target, without
// --allow-rewind.
func (d *Draft) redeliversUnasked(x *rowDraft) bool {
	return x.shareProgress != nil && *x.row.TargetOffset < *x.shareProgress && !d.mayRewind(x)
}

// advancesHomeUnasked reports whether the row would advance a resident group without the operator's consent. A resident
// is a group whose home, the cluster where its consumers belong, is the target. A plan of all groups excludes it, but
// --group can select it.
//
// A resident's offsets on the source may be left from a drill, so committing their translation would skip records.
// Committing the same offset again counts too: that would erase the leader epoch, which may be the only sign that the
// consumers run on the target.
func (d *Draft) advancesHomeUnasked(x *rowDraft) bool {
	id, sel := x.groupID(), &d.sel
	protectsResidents := sel.LeavesOutResidents && !sel.Reverse && !sel.SourceLost
	isAsked := sel.Options.AllowSkip || x.override != nil || x.owner.group.TargetGroup != id
	if !protectsResidents || isAsked || x.isRewind() {
		return false
	}

	// A group is exempt if the target is its declared home, but it has only run on the source and has no commit to
	// lose.
	awaitsFirstMove := func() bool {
		return x.row.CurrentCommit == nil && standing.GroupOf(d.flow, id).Target == standing.DisputedHome
	}
	return standing.GroupOf(d.flow, id).IsResident(false) && !awaitsFirstMove()
}

// commitStanding says whether the group's commit on the target can stay as it is.
type commitStanding int

const (
	needsCommit commitStanding = iota
	alreadyCommitted
	wrongStreamTime // the offset is right, but the Kafka Streams metadata differs from the source's
	unprovedEpoch   // the offset is right, but consumers may not accept its leader epoch
)

// standingOf compares the group's commit on the target with the planned one, and returns whether it must be written. A
// retention time can only be set by committing, so that option always requires a commit.
func (d *Draft) standingOf(x *rowDraft) commitStanding {
	current := x.row.CurrentCommit
	source := x.row.SourceCommit
	planned := *x.row.TargetOffset
	setsRetention := d.sel.Options.RetentionMs > 0
	switch {
	case current == nil, current.Offset != planned, setsRetention:
		return needsCommit
	case x.owner.isShare && x.shareProgress != nil && *x.shareProgress == planned:
		return alreadyCommitted
	case x.owner.isShare: // setting the start offset also clears acknowledgements beyond it
		return needsCommit
	case x.hasStreamTime() && source.Metadata != current.Metadata:
		return wrongStreamTime
	case current.LeaderEpoch >= 0 && x.endOfCurrentEpoch() < current.Offset:
		return unprovedEpoch
	}
	return alreadyCommitted
}

// endOfCurrentEpoch returns where the leader epoch of the group's commit on the target ends, or -1 if that is unknown.
func (x *rowDraft) endOfCurrentEpoch() int64 {
	for _, epoch := range x.target.OrZero().EpochEnds.OrZero() {
		if epoch.RequestedEpoch == x.row.CurrentCommit.LeaderEpoch {
			return epoch.End
		}
	}
	return kafka.NoOffset
}
