package standing

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
)

// Group says where a consumer group lives, in terms of one flow's source and target.
type Group struct {
	Residence
	Move Move
	// HasReturned is set if it has come to the source from the target, by the history or by its offsets.
	HasReturned bool
	// MayHaveStayed is set if its production may still be on the cluster that the history says it has left.
	MayHaveStayed bool
	// MayLiveOnSource is set if it may need an offset on the target.
	MayLiveOnSource bool
	// HasUnclearHome is set if it is stopped, has run on both clusters of a two-way pair, and nothing shows which is its home.
	HasUnclearHome bool
	// RunsOnBothByDesign is set if it has a life of its own on each cluster, and so never fails over.
	RunsOnBothByDesign bool
	// MayBeOneOff is set if nobody may ever start it again: it is stopped, is neither named nor expected, and has never had a
	// checkpoint or an offset on the target. A job that runs once a month looks the same, so only the operator can tell.
	MayBeOneOff bool
	Elsewhere   Elsewhere
	// UnreadHomes has the standbys of the source whose groups were not read, if it may have moved there.
	UnreadHomes []string

	isResident, isResidentWithoutSource bool
}

// IsResident reports whether the group lives on the target, so that a move of all groups leaves it out.
func (g Group) IsResident(isSourceLost bool) bool {
	if isSourceLost {
		return g.isResidentWithoutSource
	}
	return g.isResident
}

var groupCache flow.Cache[Group]

func GroupOf(f *flow.Flow, id string) Group { return groupCache.PerGroup(f, id, judgeGroup) }

func judgeGroup(f *flow.Flow, id string) Group {
	r := residence.Of(f, id)
	return Group{
		Residence:               r,
		Move:                    moveOf(f, id, r.Home),
		HasReturned:             residence.HasReturnedToSource(f, id),
		MayHaveStayed:           residence.MayHaveStayed(f, id),
		MayLiveOnSource:         residence.MayLiveOnSource(f, id),
		HasUnclearHome:          residence.HasUnclearHome(f, id),
		RunsOnBothByDesign:      residence.RunsOnBothByDesign(f, id),
		MayBeOneOff:             mayBeOneOff(f, id),
		Elsewhere:               residence.ElsewhereOf(f, id),
		UnreadHomes:             residence.UnreadHomes(f, id),
		isResident:              residence.IsResident(f, id, false),
		isResidentWithoutSource: residence.IsResident(f, id, true),
	}
}

func mayBeOneOff(f *flow.Flow, id string) bool {
	onSource, onTarget := flow.LookupGroup(f.Src, id).OrZero(), flow.LookupGroup(f.Dst, id)
	isStopped := onSource.State.Known() && !f.Src.GroupHasMembers(id)
	if !isStopped || !onTarget.Absent() || !ScopeOf(f.Model).MayDoWithout(f, id) || f.Model.IsFromPaste() {
		return false
	}
	if f.NeverHadCheckpointConnector() { // then no group has had a checkpoint
		return false
	}
	rows := f.SourceRowsOf(id)
	return len(rows) > 0 && !slices.ContainsFunc(rows, func(row flow.GroupPartition) bool {
		_, hasAdvanced := row.PreviousSourceOffset()
		return hasAdvanced || !row.Checkpoint().Absent()
	})
}

// Upkeep says who looks after a group's offsets on the target while group offset sync does not.
type Upkeep struct {
	// HasNoWriter is set if nothing commits there in its place: neither a tool nor the group's own consumers.
	HasNoWriter bool
	// IsLeftUnsynced is set if the group filter excludes a group that had checkpoints and lives on the source alone, and no tool is
	// seen to advance its offsets. A failback leaves groups so.
	IsLeftUnsynced bool
}

var upkeepCache flow.Cache[Upkeep]

// UpkeepOf is apart from GroupOf because it weighs the commits of all groups, which few callers need.
func UpkeepOf(f *flow.Flow, id string) Upkeep {
	return upkeepCache.PerGroup(f, id, func(f *flow.Flow, id string) Upkeep {
		return Upkeep{
			HasNoWriter:    residence.HasNoOtherWriter(f, id),
			IsLeftUnsynced: f.GroupFilterDecision(id).IsExcluded() && residence.LivesOnSourceUnsynced(f, id),
		}
	})
}
