// Package links judges the four links by which a group's offset reaches the target: the records, their offset sync, the
// checkpoint and the commit. It compares the times in a snapshot with MirrorMaker 2's deadlines, so that outcomes, stops, checks
// and the chain on the screen all read the same value.
//
// A task's start that is not known is never taken for "long ago". A checkpoint or commit is Late only if everything that could
// have held it up is dated.
package links

import "github.com/mm2doctor/mm2doctor/internal/snapshot"

// State says whether MirrorMaker 2 keeps a link up to date.
type State int

const (
	// Renewed means that nothing is outstanding.
	Renewed State = iota
	// Waiting means that work is outstanding, and its deadline has not passed. Under traffic, that is the usual state.
	Waiting
	// Late means that the deadline has passed, and nothing excuses that.
	Late
	// Off means that MirrorMaker 2 will not renew the link as things are.
	Off
	// Unknown means that a fact which would decide is lacking.
	Unknown
)

func (s State) String() string { return [...]string{"renewed", "waiting", "late", "off", "unknown"}[s] }

// Link is the judgement of one link, for one group and partition.
type Link struct {
	State State
	// IsDelayed is set beside Waiting if the work has waited for longer than usual, and a recent event excuses that, such as
	// the start of a task. Only its end shows that it was no fault.
	IsDelayed bool
	// Lacking is set beside Unknown.
	Lacking *snapshot.UnknownReason
}

// IsInDoubt reports whether the usual time has passed, and only a further snapshot can show whether the link is Late.
func (l Link) IsInDoubt() bool {
	return l.State == Unknown && l.Lacking.Code == snapshot.ReasonNeedsSecondSnapshot
}

// IsOverdue reports whether the link is Late, or may be.
func (l Link) IsOverdue() bool { return l.State == Late || l.IsInDoubt() }

func unknown(reason *snapshot.UnknownReason) Link {
	return Link{State: Unknown, Lacking: snapshot.OrNotRequested(reason)}
}

func inDoubt(why string) Link {
	return unknown(&snapshot.UnknownReason{Code: snapshot.ReasonNeedsSecondSnapshot, Why: why})
}
