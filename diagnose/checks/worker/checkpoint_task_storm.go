package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var storm = check.Check{Code: codes.CheckpointTaskStorm, Granularity: finding.PerFlow, RequiredFacts: finding.CheckpointTaskStartTimes, RequiredForVerdict: true,
	Applies: startsRequested, Run: findStorm, Fixes: check.FixesFromDetail}

func startsRequested(_ *flow.Model, s flow.CheckSubject) bool {
	return wasRequested(s.Flow.CheckpointTaskStartTimes())
}

// Thresholds for reporting that the checkpoint tasks restart too often. Each group refresh that finds a change restarts all of them, within
// seconds of each other.
const (
	sameStartWindow = 15_000   // ms; starts closer than this count as one
	stormWindow     = 3600_000 // ms; starts are counted over this period, or over six group refresh intervals if that is longer
	stormStarts     = 4        // minimum number of task starts in that period
	stormMaxAge     = 2        // maximum age of the latest start, in multiples of refresh.groups.interval.seconds
)

// findStorm reports frequent checkpoint task restarts. It ignores task starts caused by a restart or move of the connector itself.
func findStorm(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	refresh := 1000 * f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyRefreshGroups, 600)
	window := max(stormWindow, 6*refresh)
	connector, isRunning := f.ConnectorStartTime(flow.CheckpointConnectorClass)
	if !isRunning { // without its start time, restarts of the whole process would count too
		return nil
	}
	var starts []int64
	newest := int64(0) // time of the latest task start, even one too close to the previous to be counted
	for _, at := range f.CheckpointTaskStartTimes().ValueOr(nil) {
		if at < model.SnapshotEndMs-window || at < connector+flow.StartupGraceMs {
			continue
		}
		newest = at
		if len(starts) == 0 || at-starts[len(starts)-1] >= sameStartWindow {
			starts = append(starts, at)
		}
	}
	if len(starts) < stormStarts || model.SnapshotEndMs-newest > stormMaxAge*refresh+flow.DeadlineMarginMs {
		return nil
	}
	var gaps []int64
	for i := 1; i < len(starts); i++ {
		gaps = append(gaps, starts[i]-starts[i-1])
	}
	slices.Sort(gaps)
	gap := gaps[len(gaps)/2]
	round := f.CheckpointDeadlineMs() + f.GroupSyncDeadlineMs()
	a, ast := f.CheckpointTaskGroups().Get()
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "starts", Value: fmt.Sprintf("%d in %s", len(starts), finding.FormatAge(model.SnapshotEndMs-starts[0]))}, {Name: "usual time between two", Value: finding.FormatAge(gap)}, {Name: flow.KeyRefreshGroups, Value: refresh / 1000}},
		Cause:           fmt.Sprintf("the checkpoint tasks were started %d times in the last %s, about every %s, while the connector itself kept running", len(starts), finding.FormatAge(model.SnapshotEndMs-starts[0]), finding.FormatAge(gap)),
		ConfirmCommands: []finding.SuggestedCommand{repair.CheckpointConnectorStatusCommand(f), repair.ShowAssignedGroupsCommand(f)},
	}
	churn := ast == snapshot.Known && a.Time > 0 && slices.ContainsFunc(starts, func(at int64) bool { return at >= a.Time-flow.DeadlineMarginMs && at-a.Time < flow.StartupGraceMs })
	if ast == snapshot.Known {
		fd.Observed = append(fd.Observed, snapshot.NameValue{Name: "groups of the tasks", Value: len(a.Groups)}, snapshot.NameValue{Name: "list last changed", Value: flow.FormatTimeAgo(model.SnapshotEndMs, a.Time)})
	}
	changed := changedGroups(f)
	if len(changed) > 0 {
		fd.AddEvidence("came or went", flow.JoinTruncated(changed, 5))
	}
	text := "Search for `Rebalance started` and `Found N consumer groups` in " + repair.DeploymentPhrasesFor(f).LogLocation + ": either the workers are rebalancing (a node keeps joining and leaving), or consumer groups keep appearing and disappearing."
	if churn || len(changed) > 0 {
		fd.Cause += "; the group list changed at that time: every refresh that finds an added or removed group restarts all checkpoint tasks"
		text = "Exclude short-lived groups with groups.exclude (the value replaces the default, so include the default patterns), or refresh groups less often."
	}
	forgets := f.PossibleReleases().TranslationGenerations.Has(mm2.Gen341) || f.PossibleReleases().TranslationGenerations.Has(mm2.Gen352)
	switch {
	case gap < round:
		fd.Consequence = fmt.Sprintf("A checkpoint and its commit need up to %s after a start: groups on %s get their offsets late or never.", finding.FormatAge(round), f.Target)
	case forgets:
		fd.Consequence = "From 3.4.1 to 3.7.0 each start discards all but the newest offset sync: lagging groups get no checkpoints until they pass it (KAFKA-15905)."
	default:
		fd.Severity = finding.Info
		fd.Consequence = "Each start reads both topics again; offsets are synced slightly later."
	}
	if forgets {
		fd.Bugs = []string{"KAFKA-15905"}
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 4, 1) {
		text += " Since 3.4.1, groups without an offset on a replicated topic are ignored (KAFKA-14837)."
	}
	fd.Detail = repair.MM2Fix(text, f.GroupDiscoveryDeadlineMs()+f.GroupSyncDeadlineMs(), repair.SetConfigStep(f, flow.KeyRefreshGroups, fmt.Sprint(max(3600, 6*refresh/1000))))
	return fd
}

func changedGroups(f *flow.Flow) []string {
	if f.InPreviousSnapshot() == nil || !f.CheckpointTaskGroups().Known() || !f.InPreviousSnapshot().CheckpointTaskGroups().Known() {
		return nil
	}
	var out []string
	for _, g := range f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}).Groups {
		if !f.InPreviousSnapshot().CheckpointTaskHasGroup(g) {
			out = append(out, g)
		}
	}
	for _, g := range f.InPreviousSnapshot().CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{}).Groups {
		if !f.CheckpointTaskHasGroup(g) {
			out = append(out, g)
		}
	}
	slices.Sort(out)
	return out
}
