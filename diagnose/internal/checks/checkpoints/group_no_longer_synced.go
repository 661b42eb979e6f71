package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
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
		g := &groups[i]
		isLeftBehind := func(o snapshot.CommittedOffset) bool {
			row := f.ResolveGroupPartition(g.ID, o.Topic, o.Partition)
			return offsetbounds.HasConsumedPastTargetOffset(row) && !row.HasRunOnTarget()
		}
		if !f.GroupFilterDecision(g.ID).IsExcluded() {
			continue
		}
		hasOldOffsets := slices.ContainsFunc(g.Offsets.OrZero(), isLeftBehind) && !clues.IsSyncedByCompetingFlow(f, g.ID)
		if (hasOldOffsets || residence.LivesOnSourceUnsynced(f, g.ID)) && !residence.HasFinishedMove(f, g.ID) {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return stoppedGroups{excludedGroups{f, sorted.Set(ids)}}
}

type stoppedGroups struct{ excluded excludedGroups }

func (p stoppedGroups) Finding() *finding.Finding {
	fd := p.excluded.Finding()
	fd.Title, fd.Kind, fd.Severity = "The offsets of a group are no longer synced", "no longer synced", finding.Warning
	fd.Cause = "the group had checkpoints before, but now " + fd.Cause
	fd.Consequence = "The group's offsets on " + p.excluded.flow.Target + " have stopped advancing. After a " +
		"failover, everything that the group has consumed since then is delivered again."
	if f := p.excluded.flow; p.lacksTopics() {
		fd.Consequence = fmt.Sprintf("%s also excludes the group's topics, so %s gets neither new records nor offsets. A failover "+
			"would lose those records.", f.Name(), f.Target)
	}
	return fd
}

// lacksTopics reports whether the flow no longer replicates a topic of the groups either, as after a failback with kept names.
func (p stoppedGroups) lacksTopics() bool {
	isStopped := func(id string) bool { return sorted.Contains(p.excluded.ids, id) }
	return slices.ContainsFunc(residence.GroupsWithoutStandby(p.excluded.flow), isStopped)
}

func (p stoppedGroups) Fixes(m check.MergedFinding) []repair.Fix {
	if wayBack := p.wayBackFix(); wayBack != nil && p.lacksTopics() { // the group filter alone would end the warning, and not the risk
		return wayBack
	}
	intended := repair.Fix{
		Mode:    mm2.ModeKafka,
		Text:    "If the group will not fail over, delete it on " + m.Flow.Target + ", so that nobody relies on its old offsets.",
		Effects: repair.OnGroups(gate.Delete, m.Flow.Target, m.Finding.Subject.Group),
	}
	return slices.Concat(p.wayBackFix(), p.excluded.Fixes(m), []repair.Fix{intended})
}

// wayBackFix points to the steps that follow a failback. They also restore the flow's topics and start offsets, which
// a change of the group filter alone would leave undone. It is nil unless the history has the groups back on the source.
func (p stoppedGroups) wayBackFix() []repair.Fix {
	f := p.excluded.flow
	if !slices.ContainsFunc(p.excluded.ids, f.Moves.HasReturned) || f.Moves.IsReturnFlow {
		return nil
	}
	text := fmt.Sprintf("The groups are back on %s. Finish the way back, which makes %s the standby again.", f.Source, f.Target)
	return repair.KafkaFix(text, 0, repair.CutoverStatusStep(f))
}
