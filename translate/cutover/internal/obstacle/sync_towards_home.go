package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// SyncTowardsHome returns an obstacle if the opposite flow could commit the progress of the test consumers at home
// (KAFKA-18995). A flow that is merely stopped counts, since it may be started during the drill.
func SyncTowardsHome(s *situation.Situation, groups []string, view *situation.SourceView) []cutover.Obstacle {
	if s.Drill != cutover.StartDrill {
		return nil
	}
	opposite := s.Direction().Reversed()
	o := cutover.Obstacle{
		ID:     cutover.SyncTowardsHome,
		Title:  "A flow could carry the test's offsets home",
		Impact: fmt.Sprintf("A group that is stopped on %q would skip what its test consumers have read.", s.From.Alias),
	}
	back := s.PairAsRead().BackFlow()
	if back == nil {
		if !mayLackOppositeFlow(s, view) {
			return nil
		}
		o.Groups, o.IsUnknown, o.IsAcceptable = groups, true, true
		o.Cause = fmt.Sprintf("%q has the checkpoints topic of %s, but the input lacks that flow", s.From.Alias, opposite)
		o.Fix = advice.TextFix("Add the configuration of %s. If that flow no longer exists, accept this obstacle.", opposite)
		return []cutover.Obstacle{o}
	}
	if !history.MaySyncOffsets(back) {
		return nil
	}

	o.Groups = nameset.Filter(groups, func(id string) bool { return !back.GroupFilterDecision(id).IsExcluded() })
	if len(o.Groups) > 0 {
		o.Cause = fmt.Sprintf("%s may sync the offsets of these groups to %q", opposite, s.From.Alias)
		o.Fix = advice.RenderFix(back, repair.ExcludeGroupsFix(back, o.Groups, "Add the groups to groups.exclude of "+back.Name()))
		return []cutover.Obstacle{o}
	}
	// The task from before the exclusion can keep committing for a while (KAFKA-15090).
	replacedAt, isKnown := back.LastCheckpointTaskStartTime()
	leftMs := replacedAt + back.StoppedCheckpointTaskLifetimeMs() - back.Model.SnapshotEndMs
	if !isKnown || leftMs < 1000 {
		return nil
	}
	o.Groups = groups
	o.Cause = fmt.Sprintf("%s excludes these groups, but a task with its earlier settings may still run", opposite)
	o.Fix = advice.TextFix("Wait %d s, and try again.", leftMs/1000)
	return []cutover.Obstacle{o}
}

// mayLackOppositeFlow reports whether the source has traces of a flow from the target, and the input says nothing about it.
// A properties file speaks for both directions.
func mayLackOppositeFlow(s *situation.Situation, view *situation.SourceView) bool {
	f := s.ForwardFlow()
	isDescribed := slices.ContainsFunc(s.Described, func(f snapshot.Flow) bool { return f.Source == s.To.Alias })
	if f == nil || isDescribed || f.FileConfig.Known() && !f.RunsOnConnect() {
		return false
	}
	return slices.Contains(view.Topics, mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator))
}
