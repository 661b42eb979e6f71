package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// wouldRewind is the problem that the planned offset of a row (one group in one partition) lies below the group's
// commit on the target. Its fields determine the advice that the operator gets.
type wouldRewind struct {
	*rowDraft
	current currentCommitKind
	// needsMM2Version is set if the commit is a checkpoint, which the plan could use if it knew the release that wrote it.
	needsMM2Version bool
	isToLowerBound  bool // the planned offset is only a lower bound of the correct one
	dependsOnHome   bool // the commit may be real progress, if the group normally runs on the target
}

// currentCommitKind says what is known about the commit on the target that a rewind would replace.
type currentCommitKind int

const (
	unexplainedCommit       currentCommitKind = iota // nothing suggests that the commit is right
	commitWithinBounds                               // it is within the bounds of the translation, and the group has had no members there
	standbyCommit                                    // no consumer has made it, and it cannot be verified without the source
	commitOfDrillOrFailover                          // consumers have run on the target, and the source is lost
	commitBeyondOldEpoch                             // it is right unless the source log was truncated
)

// rewindsUnasked reports whether x's planned offset is a rewind that needs --allow-rewind, and that flag is missing.
// Lowering a commit to the log end needs no flag, since no record is consumed again.
func (d *Draft) rewindsUnasked(x *rowDraft) bool {
	if repeatsRecords := x.isRewind() && *x.row.TargetOffset < x.row.TargetLogEnd; !repeatsRecords {
		return false
	}
	return !d.mayRewind(x) && !d.isAffordableStandbyRewind(x) && !d.rewindsOnlyMM2Commit(x)
}

// rewindOf returns the problem for a row that would be rewound. The row must have a commit on the target.
func (d *Draft) rewindOf(x *rowDraft) wouldRewind {
	row := x.row
	isInexact := row.Basis == plan.ByFallback || row.Bound != nil && row.Bound[0] < row.Bound[1]
	isOfTool := x.isAtCheckpoint() || row.RewindsOnlyStandby
	mayBeOfConsumer := !isOfTool && row.CurrentCommit.Offset <= row.TargetLogEnd
	couldUseCheckpoint := x.isAtCheckpoint() && row.Verdict != exactness.Exact && !x.mayHaveStaleEpoch && !x.isUncommitted
	current := d.kindOfCurrentCommit(x)

	return wouldRewind{
		rowDraft:        x,
		current:         current,
		needsMM2Version: couldUseCheckpoint && d.isReleaseInDoubt(),
		isToLowerBound:  isInexact && x.override == nil && !x.isUncommitted,
		dependsOnHome:   current != commitOfDrillOrFailover && (mayBeOfConsumer || standing.PairOf(d.flow).Record != standing.NoHomes),
	}
}

// isReleaseInDoubt reports whether it is unknown if MirrorMaker 2 extrapolates its checkpoints, as it did up to 3.4.0.
func (d *Draft) isReleaseInDoubt() bool {
	may, must := d.extrapolates()
	return may && !must
}

// kindOfCurrentCommit classifies the group's commit on the target, which lies above the planned offset.
func (d *Draft) kindOfCurrentCommit(x *rowDraft) currentCommitKind {
	row := x.row
	hasOwnBounds := row.Bound != nil && row.Basis != plan.ByFile
	switch {
	case x.mayHaveStaleEpoch:
		return commitBeyondOldEpoch
	case x.isUncommitted, x.isAtCheckpoint() && d.isCheckpointDoubtful(x):
		return unexplainedCommit
	case row.RewindsOnlyStandby:
		return standbyCommit
	case d.mayHaveDrilledBeforeLoss(x):
		return commitOfDrillOrFailover
	case x.owner.hadMembersOnTarget(): // the consumers of a drill commit within the bounds too
		return unexplainedCommit
	case hasOwnBounds && row.CurrentCommit.Offset <= row.Bound[1]:
		return commitWithinBounds
	}
	return unexplainedCommit
}

// mayHaveDrilledBeforeLoss reports whether the source is lost, and nobody has said what the group's consumers did on the
// target. Asking for its home would not settle that: in a failover, the answer is the target either way.
func (d *Draft) mayHaveDrilledBeforeLoss(x *rowDraft) bool {
	claim, _ := d.claimToTarget(x.owner)
	mayBeOfConsumer := x.owner.hadMembersOnTarget() && !x.isAtCheckpoint() && x.row.CurrentCommit.Offset <= x.row.TargetLogEnd
	return d.sel.SourceLost && mayBeOfConsumer && (claim == noClaim || claim == mayHaveMovedThere)
}

// isAtCheckpoint reports whether the group's commit on the target, which must exist, equals MirrorMaker 2's checkpoint.
func (x *rowDraft) isAtCheckpoint() bool {
	c, isKnown := x.checkpoint.Value()
	return isKnown && c.Downstream == x.row.CurrentCommit.Offset
}

// isCheckpointDoubtful reports whether a group that starts at x's checkpoint may skip records.
func (d *Draft) isCheckpointDoubtful(x *rowDraft) bool {
	c, isSourceTruncated := x.checkpoint.OrZero(), x.row.ResumeAt != nil
	return isSourceTruncated || d.checkpointEvidence(x.row).Trust(c.Downstream, c.Time) == checkpoint.MaySkip
}

// rewindsOnlyMM2Commit reports whether a rewind would undo no consumer's progress. That is so for a returning group
// whose offset MirrorMaker 2 has replaced, for --fallback earliest if the group is not above its checkpoint, and for a
// commit that a checkpoint has outdated.
func (d *Draft) rewindsOnlyMM2Commit(x *rowDraft) bool {
	c, hasCheckpoint := x.checkpoint.Value()
	isAtMostCheckpoint := hasCheckpoint && x.row.CurrentCommit.Offset <= c.Downstream
	// diagnose prints that flag for a failover, where it must not lower a group that has run on the target.
	isCoveredByFallback := x.row.RewindsOnlyStandby || !d.sel.SourceLost && x.row.Basis == plan.ByFallback
	isToEarliest := d.sel.Options.Fallback == plan.FallbackEarliest && isCoveredByFallback
	return x.isRaisedSinceStay || isToEarliest && isAtMostCheckpoint || d.isOutdatedByCheckpoint(x)
}

// isOutdatedByCheckpoint reports whether a failover finds a commit that fits group offset sync, and a lower checkpoint that is
// newer. Sync leaves such a commit behind when the group is rewound on the source, since it never lowers an offset.
func (d *Draft) isOutdatedByCheckpoint(x *rowDraft) bool {
	c, hasCheckpoint := x.checkpoint.Value()
	commit := d.to.CommittedOffset(x.owner.group.TargetGroup, x.row.TargetTopic, x.row.Partition).OrZero()
	isNewerAndLower := hasCheckpoint && commit.Time > 0 && c.Time > commit.Time && c.Downstream < commit.Offset
	if !x.row.RewindsOnlyStandby || !isNewerAndLower {
		return false
	}
	evidence := flow.CommitEvidence(x.owner.target, commit, d.flow)
	evidence.Sync.IsRead = false // the checkpoints from before the commit are not known, and may have been higher
	return committer.AuthorOf(evidence).MayBe(committer.MirrorMaker)
}

// noteStandbyRewind sets Row.RewindsOnlyStandby if the source is lost, and the plan would lower an offset that no
// consumer has committed. The follow command or MirrorMaker 2 wrote that offset after the last known source offset was
// saved. The group may have consumed up to there on the source, so a plan that moves groups between the clusters
// (Selection.Move) counts the difference as possible duplicates.
func (d *Draft) noteStandbyRewind(x *rowDraft) {
	isFailoverRewind := d.sel.SourceLost && x.isRewind() && x.override == nil
	x.row.RewindsOnlyStandby = isFailoverRewind && (d.hasNeverRunOnTarget(x.owner) || d.isOnlyUsedByOtherParts(x))
	if x.row.RewindsOnlyStandby && d.sel.Move != nil {
		x.row.MaxDuplicates = max(x.row.MaxDuplicates, x.rewindDistance())
	}
}

// hasNeverRunOnTarget reports whether the group exists on the target, and neither that cluster, the state file nor the
// history of moves suggests that its consumers have run there. It is false for share groups.
func (d *Draft) hasNeverRunOnTarget(g *groupDraft) bool {
	if isDescribed := g.target != nil && g.target.State.Known(); !isDescribed || g.isShare || g.mayLiveOnTarget {
		return false
	}
	_, hasStayed := d.sel.Move.stayOf(g.group.Group)
	wasSeenThere := d.sel.State != nil && slices.Contains(d.sel.State.UsedOnTarget, g.group.Group)
	return !hasStayed && !wasSeenThere && !d.to.GroupHasConsumed(g.group.TargetGroup)
}

// isAffordableStandbyRewind reports whether a move may rewind x without --allow-rewind: no consumer has committed the
// current offset, and the distance is within --max-duplicates.
func (d *Draft) isAffordableStandbyRewind(x *rowDraft) bool {
	return d.sel.Move != nil && x.row.RewindsOnlyStandby && x.rewindDistance() <= d.sel.Options.DuplicatesLimit()
}

// rewindDistance returns how many offsets of the target log lie between the row's offset and the group's commit above
// it. For a planned offset of 100, a commit of 150 and a log end offset of 130, it returns 30.
func (x *rowDraft) rewindDistance() int64 {
	return min(x.row.CurrentCommit.Offset, x.row.TargetLogEnd) - *x.row.TargetOffset
}

// unreplicatedRewindOf returns how far a failback rewinds a group in all, if it does so only over records that were never
// replicated, and otherwise 0. A group has often consumed such records just before a failover, but without a history of
// moves nothing proves that.
func (d *Draft) unreplicatedRewindOf(g *groupDraft) (distance int64) {
	if !d.sel.Reverse || d.sel.Move != nil {
		return 0
	}
	for _, x := range g.rows {
		_, isRefusedRewind := x.problem.(wouldRewind)
		if x.row.TargetOffset == nil || !x.isRewind() {
			continue
		}
		if x.problem != nil && !isRefusedRewind || !x.rewindsOnlyUnreplicated() {
			return 0
		}
		distance += x.rewindDistance()
	}
	if distance == 0 {
		return 0
	}
	if claim, _ := d.claimToTarget(g); claim != noClaim { // it may be running there again
		return 0
	}
	return distance
}

// rewindsOnlyUnreplicated reports whether the group has read a replica to its end, and the row's offset is exactly where
// the replicated records end in the original.
func (x *rowDraft) rewindsOnlyUnreplicated() bool {
	row := x.row
	isExact := row.Basis == plan.ByRecords && row.Verdict == exactness.Exact && row.Obstacle == nil && row.MaxDuplicates == 0
	isAtEnd := row.SourceCommit != nil && row.SourceOffset() == row.SourceEnd
	return x.Syncs.IsFailback && isExact && isAtEnd && row.CurrentCommit.Offset <= row.TargetLogEnd
}

// rewoundConsumers is the warning that --allow-rewind moves back groups that have had members on the target. The plan
// counts duplicates by the source offset, and so leaves out whatever those members have processed.
type rewoundConsumers struct {
	groups           []string
	distance         int64
	isOfUnreplicated bool // see plan.Group.UnreplicatedRewind
}

// reportRewoundConsumers warns if translated offsets rewind groups that have had members on the target.
func (d *Draft) reportRewoundConsumers() {
	if d.sel.Move != nil { // a move already counts these records as duplicates
		return
	}

	rewound := rewoundConsumers{isOfUnreplicated: true}
	for x := range d.acceptedRows {
		isTranslatedRewind := x.isRewind() && x.row.Basis != plan.ByFile
		if isTranslatedRewind && x.rewindDistance() > 0 && x.owner.hadMembersOnTarget() {
			rewound.groups = append(rewound.groups, x.owner.group.TargetGroup)
			rewound.distance += x.rewindDistance()
			rewound.isOfUnreplicated = rewound.isOfUnreplicated && x.owner.group.UnreplicatedRewind > 0
		}
	}
	if len(rewound.groups) > 0 {
		d.warn(rewound)
	}
}
