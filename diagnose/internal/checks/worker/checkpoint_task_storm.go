package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var storm = check.Check{
	Code:               codes.CheckpointTaskStorm,
	RequiredFacts:      finding.CheckpointTaskStartTimes,
	Applies:            wereTaskStartsRequested,
	RequiredForVerdict: true,
}.OnFlow(findFrequentTaskRestarts)

// wereTaskStartsRequested reports whether mm2doctor tried to read the start times of the checkpoint tasks.
func wereTaskStartsRequested(_ *flow.Model, s flow.CheckSubject) bool {
	return wasRequested(s.Flow.CheckpointTaskStarts)
}

// Thresholds for reporting that the checkpoint tasks restart too often. Each group refresh that finds a change restarts
// all of them, within seconds of each other.
const (
	sameStartWindow = 15_000   // ms; starts closer than this count as one
	stormWindow     = 3600_000 // ms; starts are counted over this period, or over six group refreshes if that is longer
	stormStarts     = 4        // minimum number of task starts in that period
	stormMaxAge     = 2        // maximum age of the latest start, in multiples of refresh.groups.interval.seconds
)

// findFrequentTaskRestarts reports frequent checkpoint task restarts. It ignores task starts caused by a restart or move of the
// connector itself.
func findFrequentTaskRestarts(f *flow.Flow) check.Problem {
	connectorStart, isRunning := f.ConnectorStartTime(flow.CheckpointConnectorClass)
	if !isRunning { // without its start time, restarts of the whole process would count too
		return nil
	}
	now := f.Model.SnapshotEndMs
	refreshMs := 1000 * f.SecondsSetting(flow.CheckpointConnectorClass, mm2.KeyRefreshGroups, 600)
	since := max(now-max(stormWindow, 6*refreshMs), connectorStart+flow.StartupGraceMs)
	starts, latest := taskStartsSince(f, since)
	isOver := now-latest > stormMaxAge*refreshMs+flow.DeadlineMarginMs
	if len(starts) < stormStarts || isOver {
		return nil
	}
	return frequentTaskRestarts{flow: f, starts: starts, refreshMs: refreshMs, changedGroups: changedGroups(f)}
}

// taskStartsSince returns the times at which the checkpoint tasks have started since the given time. Starts less than
// sameStartWindow apart count as one. latest is the time of the very last start, whether or not it was counted.
func taskStartsSince(f *flow.Flow, since int64) (starts []int64, latest int64) {
	for _, at := range f.CheckpointTaskStarts.OrZero() {
		if at < since {
			continue
		}
		latest = at
		if len(starts) == 0 || at-starts[len(starts)-1] >= sameStartWindow {
			starts = append(starts, at)
		}
	}
	return starts, latest
}

// changedGroups returns the groups that the checkpoint tasks gained or lost since the previous snapshot.
func changedGroups(f *flow.Flow) (out []string) {
	before := f.InPreviousSnapshot()
	if before == nil || !f.AssignedGroups.Known() || !before.AssignedGroups.Known() {
		return nil
	}
	out = lists.Filter(f.AssignedGroups.OrZero().Groups, func(g string) bool { return !before.CheckpointTaskHasGroup(g) })
	for _, g := range before.AssignedGroups.OrZero().Groups {
		if !f.CheckpointTaskHasGroup(g) {
			out = append(out, g)
		}
	}
	slices.Sort(out)
	return out
}

// frequentTaskRestarts is a series of checkpoint task restarts while the connector kept running.
type frequentTaskRestarts struct {
	flow          *flow.Flow
	starts        []int64 // Unix ms
	refreshMs     int64   // refresh.groups.interval.seconds
	changedGroups []string
}

func (p frequentTaskRestarts) medianGapMs() int64 {
	var gaps []int64
	for i := 1; i < len(p.starts); i++ {
		gaps = append(gaps, p.starts[i]-p.starts[i-1])
	}
	slices.Sort(gaps)
	return gaps[len(gaps)/2]
}

// isCausedByGroupChanges reports whether changes to the set of consumer groups explain the restarts. They do if the
// tasks gained or lost groups since the previous snapshot, or if a task started at about the time when the groups were
// last reassigned.
func (p frequentTaskRestarts) isCausedByGroupChanges() bool {
	changedAt := p.flow.AssignedGroups.OrZero().Time
	followsChange := func(start int64) bool {
		return start >= changedAt-flow.DeadlineMarginMs && start-changedAt < flow.StartupGraceMs
	}
	return len(p.changedGroups) > 0 || changedAt > 0 && slices.ContainsFunc(p.starts, followsChange)
}

func (p frequentTaskRestarts) Finding() *finding.Finding {
	f, now := p.flow, p.flow.Model.SnapshotEndMs
	period, gap := finding.FormatAge(now-p.starts[0]), finding.FormatAge(p.medianGapMs())
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the checkpoint tasks were started %s times in the last %s, about every %s, while the "+
			"connector itself kept running", finding.FormatCount(len(p.starts)), period, gap),
	}
	if p.isCausedByGroupChanges() {
		fd.Cause += ". The list of consumer groups also changed. MirrorMaker 2 restarts all checkpoint " +
			"tasks whenever it finds an added or removed group"
	}
	p.describeConsequence(fd)
	fd.AddEvidence("starts", fmt.Sprintf("%d in %s", len(p.starts), period))
	fd.AddEvidence("usual time between two", gap)
	fd.AddEvidence(mm2.KeyRefreshGroups, p.refreshMs/1000)
	if assigned, ok := f.AssignedGroups.Value(); ok {
		fd.AddEvidence("groups of the tasks", len(assigned.Groups))
		fd.AddEvidence("list last changed", flow.FormatTimeAgo(now, assigned.Time))
	}
	if len(p.changedGroups) > 0 {
		fd.AddEvidence("came or went", flow.JoinTruncated(p.changedGroups, 5))
	}
	fd.Confirm(repair.CheckpointConnectorStatusCommand(f), repair.ShowAssignedGroupsCommand(f))
	return fd
}

func (p frequentTaskRestarts) describeConsequence(fd *finding.Finding) {
	f := p.flow
	generations := f.PossibleReleases().TranslationGenerations
	discardsSyncs := generations.Has(mm2.Gen341) || generations.Has(mm2.Gen352)
	if discardsSyncs {
		fd.Bugs = []string{"KAFKA-15905"}
	}
	deadlines := standing.DeadlinesOf(f)
	switch firstCommit := deadlines.Checkpoint.Then(deadlines.Commit); {
	case !firstCommit.FitsIn(p.medianGapMs()):
		fd.Consequence = fmt.Sprintf("A checkpoint and its commit need up to %s after a task starts, so groups on %s "+
			"get their offsets late or never.", finding.FormatAge(firstCommit.Ms()), f.Target)
	case discardsSyncs:
		fd.Consequence = "After each task restart, a lagging group gets no checkpoints until it has caught up on the " +
			"source. Versions 3.4.1 to 3.7.0 keep only the newest offset sync across a restart (KAFKA-15905)."
	default:
		fd.Severity = finding.Info
		fd.Consequence = "Offsets are synced slightly later, because a task reads its internal topics again whenever " +
			"it starts."
	}
}

func (p frequentTaskRestarts) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	text := "Search for `Rebalance started` and `Found N consumer groups` in " +
		repair.DeploymentPhrasesFor(f).LogLocation + ": either the workers are rebalancing (a node keeps joining " +
		"and leaving), or consumer groups keep appearing and disappearing."
	if p.isCausedByGroupChanges() {
		text = "Add short-lived groups to groups.exclude, or refresh groups less often. If you set groups.exclude, " +
			"repeat its default patterns, because your value replaces them."
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 4, 1) {
		text += " Since 3.4.1, groups without an offset on a replicated topic are ignored (KAFKA-14837)."
	}
	refreshLessOften := repair.SetConfigStep(f, mm2.KeyRefreshGroups, fmt.Sprint(max(3600, 6*p.refreshMs/1000)))
	return repair.MM2Fix(text, f.GroupDiscoveryDeadlineMs()+f.GroupSyncDeadlineMs(), refreshLessOften)
}
