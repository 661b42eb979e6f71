package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
)

// Placement is the result of comparing a group's history with the clusters.
type Placement int

const (
	AsRecorded      Placement = iota
	RunsOnBoth                // it has members, or is committing, on both clusters
	RunsElsewhere             // it runs, or last ran, only on the cluster where the history does not expect it
	CommittedOnBoth           // it has consumed on its cluster, but has also committed on the one that it left
	OffsetsAreAmiss           // it does not run, and lacks offsets that it needs to resume where its move has put it
)

// Sighting is what one cluster shows of a group.
type Sighting struct {
	IsRead     bool
	HasMembers bool
	// BetweenLooks has the authors of the commits that changed while the cluster was watched, and SinceMove those of the
	// commits since the group's last move.
	BetweenLooks, SinceMove []committer.Author
	// LacksOffsets is set if an offset that the group needs after its last move is too low or missing.
	LacksOffsets bool
}

// IsRunning counts a commit of unknown author, unless MirrorMaker 2 may have made it. A consumer that neither joins its
// group nor commits a leader epoch shows in no other way.
func (s Sighting) IsRunning() bool {
	return s.HasMembers || slices.ContainsFunc(s.BetweenLooks, isSignOfConsumer)
}

// MayHaveResumed reports whether the group runs, or may have consumed since its last move. A commit of unknown author
// counts if the group has had members, so that nobody is told to move it again over its own progress.
func (s Sighting) MayHaveResumed() bool {
	mayBeProgress := func(a committer.Author) bool { return a.MayBe(committer.Member) || isSignOfConsumer(a) }
	return s.IsRunning() || slices.ContainsFunc(s.SinceMove, mayBeProgress)
}

func isSignOfConsumer(a committer.Author) bool {
	return a.MayBe(committer.Consumer) && !a.MayBe(committer.MirrorMaker)
}

// Against compares the cluster on which the history expects a group with the other one.
func (s Sighting) Against(other Sighting) Placement {
	switch {
	case other.IsRunning() && s.IsRunning():
		return RunsOnBoth
	case other.IsRunning():
		return RunsElsewhere
	}
	hasReturned := slices.ContainsFunc(other.SinceMove, func(a committer.Author) bool {
		// While the group may have members, a tool may be keeping the other cluster as its standby.
		return a.Is(committer.Consumer) || isSignOfConsumer(a) && s.IsRead && !s.HasMembers
	})
	switch {
	case hasReturned && (s.MayHaveResumed() || !s.IsRead):
		return CommittedOnBoth
	case hasReturned:
		return RunsElsewhere
	case s.LacksOffsets && !s.IsRunning():
		return OffsetsAreAmiss
	}
	return AsRecorded
}
