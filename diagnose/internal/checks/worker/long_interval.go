package worker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var longInterval = check.Check{
	Code:        codes.LatencyBudget,
	Granularity: finding.PerGroupPartition,
	Applies:     func(_ *flow.Model, s flow.CheckSubject) bool { return len(jobsInEffectOff(s.Flow)) > 0 },
}.OnRow(findFrozenRow)

// KindFreezesAllGroups is the Kind of a finding about a job that renews the offsets of every group.
const KindFreezesAllGroups = "freezes all groups"

// periodicJob is one that a failover depends on.
type periodicJob struct {
	key            string
	switchKey      string // empty if a check of its own reports that the job is switched off
	defaultSeconds int64
	work           string
	isNeededBy     func(flow.GroupPartition) bool
	isForAllGroups bool
}

var periodicJobs = []periodicJob{
	{mm2.KeyRefreshTopics, "", 600, "finds new topics and partitions", awaitsTargetPartition, false},
	{mm2.KeyRefreshGroups, mm2.KeyRefreshGroupsEnabled, 600, "finds new groups", awaitsDiscovery, false},
	{mm2.KeyEmitCheckpointsInterval, "", 60, "writes checkpoints", needsCheckpoints, true},
	{mm2.KeySyncGroupOffsetsInterval, "", 60, "commits group offsets", needsCommits, true},
}

func (j periodicJob) seconds(f *flow.Flow) int64 {
	return f.SecondsSetting(outcome.ConnectorOfInterval[j.key], j.key, j.defaultSeconds)
}

// faultySetting returns the setting that keeps the job from running, with the value that it needs. A job with a negative interval is
// never scheduled (Scheduler.scheduleRepeating).
func (j periodicJob) faultySetting(f *flow.Flow) (key, right string, isSwitchedOff bool) {
	connector := outcome.ConnectorOfInterval[j.key]
	if j.switchKey != "" && isDisabled(f, connector, j.switchKey) {
		return j.switchKey, "true", true
	}
	written, err := strconv.ParseInt(strings.TrimSpace(f.Setting(connector, j.key).OrZero().Value), 10, 64)
	return j.key, strconv.FormatInt(j.defaultSeconds, 10), err == nil && written < 0
}

func (j periodicJob) isInEffectOff(f *flow.Flow) bool {
	_, _, isSwitchedOff := j.faultySetting(f)
	return isSwitchedOff || lag.IsInEffectOff(j.seconds(f))
}

var jobsOffCache flow.Cache[[]periodicJob]

func jobsInEffectOff(f *flow.Flow) []periodicJob {
	return jobsOffCache.PerFlow(f, func(f *flow.Flow) []periodicJob {
		return slices.DeleteFunc(slices.Clone(periodicJobs), func(j periodicJob) bool { return !j.isInEffectOff(f) })
	})
}

// awaitsTargetPartition looks at the whole topic, since a group may have no commit in a new partition yet.
func awaitsTargetPartition(row flow.GroupPartition) bool {
	source, target := row.SourceTopic().OrZero(), row.TargetTopic().OrZero()
	hasFewer := source != nil && target != nil && target.Partial == nil && len(target.Partitions) < len(source.Partitions)
	return (hasFewer || row.TargetPartition().Absent()) && row.Flow.IsReplicatedTopic(row.Topic)
}

func awaitsDiscovery(row flow.GroupPartition) bool {
	return needsCheckpoints(row) && standing.DiscoveryOf(row.Flow, row.Group) != standing.NotAwaited
}

// needsCheckpoints includes a group that has nothing outstanding, since it may consume again. A move sets the offsets itself.
func needsCheckpoints(row flow.GroupPartition) bool {
	f := row.Flow
	isForOffsets := standing.Of(f).Judged == standing.ByOffsets && !standing.ScopeOf(f.Model).IsForMove
	isMeantToRun := isForOffsets && !isDisabled(f, flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled)
	hasLeft := row.ActiveOnTarget() || standing.RowOf(row).Progress != standing.Stayed
	return isMeantToRun && row.KnownToPassCheckpointFilters() && !hasLeft && !offsetbounds.KeepsUp(row)
}

func needsCommits(row flow.GroupPartition) bool {
	return row.Flow.IsGroupOffsetSyncOn() == tristate.Yes && needsCheckpoints(row)
}

// findFrozenRow reports a group that depends on a job that is switched off, or whose interval is so long that it is in effect off.
func findFrozenRow(row flow.GroupPartition) check.Problem {
	if row.Part < 0 || standing.Of(row.Flow).Purpose.MayBeLeft() || outcome.LeftoverOf(row) != outcome.NoLeftover {
		return nil
	}
	jobs := slices.DeleteFunc(slices.Clone(jobsInEffectOff(row.Flow)), func(j periodicJob) bool { return !j.isNeededBy(row) })
	if len(jobs) == 0 {
		return nil
	}
	return frozenRow{row, jobs}
}

type frozenRow struct {
	row  flow.GroupPartition
	jobs []periodicJob
}

func (p frozenRow) Finding() *finding.Finding {
	f := p.row.Flow
	fd := &finding.Finding{
		Severity:    finding.Error,
		Title:       "An interval is so long that its job is in effect off",
		Subject:     p.row.FindingSubject(),
		Consequence: "After a failover, a group gets all records since its last synced offset as duplicates, or has no offset.",
	}
	var causes []string
	for _, j := range p.jobs {
		if key, _, isSwitchedOff := j.faultySetting(f); isSwitchedOff {
			value := f.Setting(outcome.ConnectorOfInterval[j.key], key).OrZero().Value
			fd.Title = "A job that a failover needs is switched off"
			rest := j.work + " only when it starts"
			if j.isForAllGroups { // unlike the searches for topics and groups, these jobs have no first run at the start
				rest = "never " + j.work
			}
			causes = append(causes, fmt.Sprintf("%s is %s, so MirrorMaker 2 %s", key, value, rest))
			fd.AddEvidence(key, value)
		} else {
			seconds := j.seconds(f)
			causes = append(causes, fmt.Sprintf("%s is %d, so MirrorMaker 2 %s only every %s", key, seconds, j.work, finding.FormatAge(1000*seconds)))
			fd.AddEvidence(key, seconds)
		}
		if j.isForAllGroups {
			fd.Kind = KindFreezesAllGroups
		}
	}
	fd.Cause = strings.Join(causes, "; ")
	key, _, _ := p.jobs[0].faultySetting(f)
	setting := f.Setting(outcome.ConnectorOfInterval[p.jobs[0].key], key).OrZero()
	fd.Subject.File, fd.Subject.Line, fd.Subject.Key = setting.File, setting.Line, key
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (p frozenRow) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	var steps []repair.Step
	what := "the interval, which is in seconds,"
	for _, j := range jobsInEffectOff(f) {
		if slices.ContainsFunc(m.GroupPartitions(), j.isNeededBy) {
			key, right, _ := j.faultySetting(f)
			steps = append(steps, repair.SetConfigStep(f, key, right))
			if key == j.switchKey {
				what = key
			}
		}
	}
	text := "Set " + what + " back to its default" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	return repair.StepsFix(text, repair.RestartToFirstCommitMs(f), steps...)
}
