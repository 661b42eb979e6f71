package standing

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Move says whether a group has moved to a flow's target, and how that is known.
type Move int

const (
	NotMoved Move = iota
	// MoveInQuestion means that only the clusters show it. A test beside a stopped application leaves the same traces, so the
	// operator is asked.
	MoveInQuestion
	// MoveInferred is MoveInQuestion, where the operator ignores that question.
	MoveInferred
	// MoveAccepted means that the operator has declared it or has taken the group out of the flow, or that the group has never run
	// on the source, where the opposite flow has committed its offsets.
	MoveAccepted
	// MoveRecorded means that the history has it, and the clusters do not contradict that.
	MoveRecorded
	// AcceptedMoveFinished and RecordedMoveFinished add that the group filter excludes the group. That is how a move ends, since
	// group offset sync could otherwise rewind the group (KAFKA-19794).
	AcceptedMoveFinished
	RecordedMoveFinished
)

func (m Move) IsInferred() bool { return m == MoveInQuestion || m == MoveInferred }
func (m Move) IsRecorded() bool { return m == MoveRecorded || m == RecordedMoveFinished }
func (m Move) IsFinished() bool { return m == AcceptedMoveFinished || m == RecordedMoveFinished }

func moveOf(f *flow.Flow, group string, home Home) Move {
	if home != OnTarget && !hasMovedInSomePartition(f, group) {
		return NotMoved
	}
	switch isRecorded, isFinished := residence.HasRecordedMove(f, group), residence.HasFinishedMove(f, group); {
	case isRecorded && isFinished:
		return RecordedMoveFinished
	case isRecorded:
		return MoveRecorded
	case isFinished:
		return AcceptedMoveFinished
	case residence.IsMoveInQuestion(f, group):
		return MoveInQuestion
	case residence.IsMoveInferred(f, group):
		return MoveInferred
	}
	return MoveAccepted
}

func hasMovedInSomePartition(f *flow.Flow, group string) bool {
	return slices.ContainsFunc(flow.LookupGroup(f.Src, group).OrZero().Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		return residence.Moved(f.ResolveGroupPartition(group, o.Topic, o.Partition)) == tristate.Yes
	})
}
