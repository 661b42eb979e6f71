package cutover

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// obstaclesOfDrill returns those obstacles of a failover that also hold for the run's drill. MirrorMaker 2 keeps running in
// a drill, and may raise the offsets as on any other day. Its end must not wait for anything that the operator could accept.
func (r *route) obstaclesOfDrill(obstacles []Obstacle) []Obstacle {
	return slices.DeleteFunc(obstacles, func(o Obstacle) bool {
		isOnlyShown := o.ID == MissingRecords
		return r.Drill == StartDrill && isOverwrite(o) || r.Drill == EndDrill && o.IsAcceptable && !isOnlyShown
	})
}

// mayDrillUnnamed reports whether a drill can take a group that --group does not name. A drill rewinds the group on the
// standby, and fixes its home, so on a two-way pair it needs evidence that the group lives on the source.
func (r *route) mayDrillUnnamed(group string) bool {
	if r.isDeletedOnSource(group) {
		return false
	}
	known := cmp.Or(r.withSource, r)
	f := known.forwardFlow()
	if f == nil || !known.pair.isTwoWay || known.pair.homeOf(group) == r.fromInfo.Alias {
		return true
	}
	return !residence.MayHaveLostOnlyStandby(f, group, r.sourceTopics[group], true)
}

// syncTowardsHomeObstacle returns an obstacle if the opposite flow could commit the progress of the test consumers at home
// (KAFKA-18995). A flow that is merely stopped counts, since it may be started during the drill.
func (r *route) syncTowardsHomeObstacle(groups []string, view *sourceView) []Obstacle {
	if r.Drill != StartDrill {
		return nil
	}
	opposite := r.direction().Reversed()
	o := Obstacle{
		ID:     SyncTowardsHome,
		Title:  "A flow could carry the test's offsets home",
		Impact: fmt.Sprintf("A group that is stopped on %q would skip what its test consumers have read.", r.fromInfo.Alias),
	}
	back := cmp.Or(r.withSource, r).backFlow()
	if back == nil {
		if !r.mayLackOppositeFlow(view) {
			return nil
		}
		o.Groups, o.IsUnknown, o.IsAcceptable = groups, true, true
		o.Cause = fmt.Sprintf("%q has the checkpoints topic of %s, but the input lacks that flow", r.fromInfo.Alias, opposite)
		o.Fix = textFix("Add the configuration of %s. If that flow no longer exists, accept this obstacle.", opposite)
		return []Obstacle{o}
	}
	if !history.MaySyncOffsets(back) {
		return nil
	}

	o.Groups = filter(groups, func(id string) bool { return !back.GroupFilterDecision(id).IsExcluded() })
	if len(o.Groups) > 0 {
		o.Cause = fmt.Sprintf("%s may sync the offsets of these groups to %q", opposite, r.fromInfo.Alias)
		o.Fix = renderFix(back, repair.ExcludeGroupsFix(back, o.Groups, "Add the groups to groups.exclude of "+back.Name()))
		return []Obstacle{o}
	}
	// The task from before the exclusion can keep committing for a while (KAFKA-15090).
	replacedAt, isKnown := back.LastCheckpointTaskStartTime()
	leftMs := replacedAt + back.StoppedCheckpointTaskLifetimeMs() - back.Model.SnapshotEndMs
	if !isKnown || leftMs < 1000 {
		return nil
	}
	o.Groups = groups
	o.Cause = fmt.Sprintf("%s excludes these groups, but a task with its earlier settings may still run", opposite)
	o.Fix = textFix("Wait %d s, and try again.", leftMs/1000)
	return []Obstacle{o}
}

// mayLackOppositeFlow reports whether the source has traces of a flow from the target, and the input says nothing about it.
// A properties file speaks for both directions.
func (r *route) mayLackOppositeFlow(view *sourceView) bool {
	f := r.forwardFlow()
	isDescribed := slices.ContainsFunc(r.flowsBetweenClusters(), func(f snapshot.Flow) bool { return f.Source == r.toInfo.Alias })
	if f == nil || isDescribed || f.FileConfig.Known() && !f.RunsOnConnect() {
		return false
	}
	return slices.Contains(view.topics, mm2.CheckpointsTopic(f.Target, f.Policy.InternalSeparator))
}

// testOutputObstacle returns an obstacle for the groups that are known to write: a drill can take back their offsets, but
// not their records.
func (r *route) testOutputObstacle(groups []string, view *sourceView) []Obstacle {
	if r.Drill != StartDrill {
		return nil
	}
	var writers history.Set
	for _, id := range groups {
		if topics := slices.Concat(view.outputs[id], view.changelogsOf(id)); len(topics) > 0 {
			writers.Groups = append(writers.Groups, id)
			writers.Topics = append(writers.Topics, topics...)
		}
	}
	if len(writers.Groups) == 0 {
		return nil
	}
	return []Obstacle{{
		ID:     TestOutput,
		Title:  "The test would leave records on the standby",
		Groups: writers.Groups,
		Topics: sorted.Set(writers.Topics),
		Cause:  "these groups write these topics, as their output or their changelogs",
		Impact: fmt.Sprintf("After a real failover, consumers and state stores on %q would get the test's records.", r.toInfo.Alias),
		Fix: textFix("Leave these groups out with --exclude-group. Accept this obstacle only if their test consumers " +
			"write nothing, or write to other topics."),
		IsAcceptable: true,
	}}
}
