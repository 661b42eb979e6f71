package checkpoints

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

var noLongerSynced = check.Check{
	Code:          codes.GroupFilteredOut,
	RequiredFacts: finding.SourceGroups,
}.OnFlow(findGroupsStoppedByFilter)

// findGroupsStoppedByFilter reports groups that had checkpoints until the group filter changed, and that live on the
// source or have since consumed further there. Their offsets on the target look valid, and get older every day. A group
// is left out if it has moved, or if something else, such as mm2doctor follow or another flow, advances its offsets.
func findGroupsStoppedByFilter(f *flow.Flow) check.Problem {
	if f.SelectedByFlag.Groups || f.SelectedByFlag.Topics {
		return nil
	}
	var ids []string
	groups := f.Src.Groups().OrZero()
	for i := range groups {
		if isStoppedByFilter(f, &groups[i]) && !ignoresExclusion(f, groups[i].ID) {
			ids = append(ids, groups[i].ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return stoppedGroups{excludedGroups{f, sorted.Set(ids)}}
}

func isStoppedByFilter(f *flow.Flow, g *snapshot.Group) bool {
	if !f.GroupFilterDecision(g.ID).IsExcluded() {
		return false
	}
	return (hasOldOffsets(f, g) || standing.UpkeepOf(f, g.ID).IsLeftUnsynced) && !standing.GroupOf(f, g.ID).Move.IsFinished()
}

func hasOldOffsets(f *flow.Flow, g *snapshot.Group) bool {
	isLeftBehind := func(o snapshot.CommittedOffset) bool {
		row := f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)
		return (offsetbounds.HasConsumedPastTargetOffset(row) || hasRunOnSinceLastRound(row)) && !row.HasRunOnTarget()
	}
	return slices.ContainsFunc(g.Offsets.OrZero(), isLeftBehind) && !clues.IsSyncedByCompetingFlow(f, g.ID)
}

// hasRunOnSinceLastRound is for an offset above the last checkpoint. A task that is cancelled, as for a new filter, can still commit
// its last round without writing the checkpoints.
func hasRunOnSinceLastRound(row flow.GroupPartition) bool {
	f, committedAt := row.Flow, row.TargetCommit().OrZero().Time
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	isOfLastRound := hasCheckpoint && committedAt > 0 && !standing.DeadlinesOf(f).Checkpoint.IsExceededBy(committedAt-checkpoint.Time)
	hasRunOn := f.Src.GroupHasMembers(row.Group) && offsetbounds.HasPassedCheckpoint(row)
	return isOfLastRound && hasRunOn && !offsetbounds.KeepsUp(row)
}

type stoppedGroups struct{ excluded excludedGroups }

func (p stoppedGroups) Finding() *finding.Finding {
	fd := p.excluded.Finding()
	fd.Title, fd.Kind = "The offsets of {group} are no longer synced", "no longer synced"
	f := p.excluded.flow
	stillCommits := func(id string) bool { return f.Src.GroupHasMembers(id) || hasOldOffsets(f, f.Src.Group(id)) }
	if isWayBackPending := p.excluded.haveReturned(); isWayBackPending || !slices.ContainsFunc(p.excluded.ids, stillCommits) {
		fd.Severity = finding.Warning
	}
	fd.Cause = "the group had checkpoints before, but now " + fd.Cause
	if !p.excluded.lacksTopics() {
		fd.Consequence = "The group's offsets on " + p.excluded.flow.Target + " have stopped advancing. After a " +
			"failover, everything that the group has consumed since then is delivered again."
	}
	return fd
}

func (p stoppedGroups) Fixes(m check.MergedFinding) []repair.Fix {
	if p.excluded.needsWayBack() {
		return p.excluded.wayBackFix()
	}
	entries := lists.Map(p.excluded.ids, func(id string) finding.IgnoreEntry { return noFailoverEntry(m.Flow, id) })
	intended := repair.Fix{
		Mode: mm2.ModeKafka,
		Text: "If no failover is needed, put this in .mm2doctor.yaml: " + finding.IgnoreLine(entries...) + ".",
	}
	return slices.Concat(p.excluded.wayBackFix(), p.excluded.Fixes(m), []repair.Fix{intended})
}
