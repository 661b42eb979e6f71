package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Partition is what a flow's clusters show of a group in one partition. The group does not run on the source, and its
// offset on the target is within the log.
type Partition struct {
	Author     committer.Author // of the commit on the target
	CommitTime int64            // Unix ms; 0 if it was not read

	HasMembers bool // on the target
	// HasResumed is set if those members are at or above the translated offsets in all partitions.
	HasResumed bool
	// IsStandalone is set if more than the commit itself points to a consumer that uses assign().
	IsStandalone bool
	// HasArrived is set if the group's assigned home is the target. An offset that its consumers may have left there then
	// counts as theirs, even without a leader epoch or a commit time.
	HasArrived bool
	// IsDeclaredOnTarget is the operator's word on the present, whereas the history misses a later move by hand.
	IsDeclaredOnTarget bool
	// HasReturned is set if the history of cutover has the group back on the source.
	HasReturned bool

	// IsPastCheckpoint is set if group offset sync is on, and the target offset is above a checkpoint that still applies.
	IsPastCheckpoint bool
	// IsAheadWithoutSync is set if group offset sync is off, and the target offset is above any correct translation.
	IsAheadWithoutSync bool
	CheckpointTime     int64 // Unix ms; 0 if it is not known
	// RepeatsCheckpoints is set for MirrorMaker 2 up to 3.4.0, which writes a checkpoint even if nothing has changed.
	RepeatsCheckpoints bool
}

// decideMove says whether the group has left the source and continued on the target. Its offset there is then its own
// progress, and no translation. If the answer is unknown, that offset is correct after a move, but skips records after
// a drill: do not call it safe, and do not advise a rewind.
func decideMove(p Partition) tristate.Value {
	mayBeOfConsumer := p.Author.Is(committer.Consumer) || p.Author.MayBe(committer.Member) || p.IsStandalone
	// A later checkpoint means that the group went on consuming on the source.
	hasTimes := p.CommitTime > 0 && p.CheckpointTime > 0
	isLastOnTarget := hasTimes && p.CommitTime > p.CheckpointTime
	isLastOnSource := hasTimes && !isLastOnTarget && !p.RepeatsCheckpoints
	switch {
	case p.HasMembers:
		return tristate.Of(p.HasResumed && !p.HasReturned)
	case !mayBeOfConsumer, !p.IsPastCheckpoint && !p.IsAheadWithoutSync:
		return tristate.No
	case p.HasArrived && (!isLastOnSource || p.IsDeclaredOnTarget):
		return tristate.Yes
	case p.IsAheadWithoutSync:
		return tristate.Unknown // nothing shows where the consumers began, which auto.offset.reset may have decided
	case isLastOnSource, p.HasReturned:
		return tristate.No
	case isLastOnTarget && p.Author.Is(committer.Consumer):
		return tristate.Yes
	}
	return tristate.Unknown
}
