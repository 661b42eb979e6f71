package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var latency = check.Check{
	Code:          codes.LatencyBudget,
	RequiredFacts: finding.EffectiveSettings,
}.OnFlow(findLongDelay)

// longDelaySeconds is the longest delay from source commit to target commit that is not reported. The default intervals
// add up to 180.
const longDelaySeconds = 300

// findLongDelay reports a long delay from source commit to target commit. It adds up the intervals of the source offset
// flush (which writes offset syncs since 3.7.0, KAFKA-15906), of checkpoints and of group offset sync.
func findLongDelay(f *flow.Flow) check.Problem {
	if isDisabled(f, flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled) {
		return nil // disabled checkpoints have their own finding (MM2D-208)
	}
	d := commitDelay{flow: f, syncsGroups: !isDisabled(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)}
	d.intervals = []intervalSetting{
		flushInterval(f),
		checkpointInterval(f, mm2.KeyEmitCheckpointsInterval, flow.DefaultCheckpointIntervalSeconds),
	}
	if d.syncsGroups {
		d.intervals = append(d.intervals, checkpointInterval(f, mm2.KeySyncGroupOffsetsInterval, 60))
	}
	if longest := d.longest(); longest.key != mm2.KeyFlushInterval && lag.IsInEffectOff(longest.seconds) && len(f.GroupPartitions) > 0 {
		return nil // findFrozenRow reports the groups that it harms
	}
	// A user who has shortened one interval probably expects a short delay, and should be told that the intervals add
	// up. This is reported only for pasted output, because on live clusters mm2doctor measures the delay.
	shortest := d.shortest().seconds
	isOneShortened := shortest > 0 && 2*shortest <= min(d.longest().seconds, 60)
	cannotBeMeasured := f.Model.IsFromPaste() && len(f.GroupPartitions) == 0
	if d.isLong() || isOneShortened && cannotBeMeasured {
		return d
	}
	return nil
}

// intervalSetting is a setting that adds to the delay.
type intervalSetting struct {
	component, key string
	seconds        int64
}

func flushInterval(f *flow.Flow) intervalSetting {
	// OffsetFlushDeadlineMs is twice offset.flush.interval.ms plus a margin; recover the interval from it.
	seconds := (f.OffsetFlushDeadlineMs() - flow.DeadlineMarginMs) / 2000
	return intervalSetting{flow.WorkerComponent, mm2.KeyFlushInterval, seconds}
}

func checkpointInterval(f *flow.Flow, key string, defaultSeconds int64) intervalSetting {
	seconds := f.SecondsSetting(flow.CheckpointConnectorClass, key, defaultSeconds)
	return intervalSetting{flow.CheckpointConnectorClass, key, seconds}
}

func compareIntervals(a, b intervalSetting) int { return cmp.Compare(a.seconds, b.seconds) }

// commitDelay is the time from a commit on the source until the translated offset is committed on the target.
type commitDelay struct {
	flow        *flow.Flow
	intervals   []intervalSetting
	syncsGroups bool // otherwise the delay ends with the checkpoint
}

func (d commitDelay) shortest() intervalSetting { return slices.MinFunc(d.intervals, compareIntervals) }
func (d commitDelay) longest() intervalSetting  { return slices.MaxFunc(d.intervals, compareIntervals) }
func (d commitDelay) isLong() bool              { return d.seconds() > longDelaySeconds }

func (d commitDelay) seconds() int64 {
	return lists.Sum(d.intervals, func(i intervalSetting) int64 { return i.seconds })
}

func (d commitDelay) Finding() *finding.Finding {
	f, longest, total := d.flow, d.longest(), finding.FormatAge(1000*d.seconds())
	delayed := "a checkpoint"
	if d.syncsGroups {
		delayed = "an offset on " + f.Target
	}
	fd := &finding.Finding{
		Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Cause: fmt.Sprintf("with these intervals, %s may be %s behind the group's committed offset on %s. The "+
			"longest "+
			"interval is %s (%s)", delayed, total, f.Source, longest.key, finding.FormatAge(1000*longest.seconds)),
		Consequence: "After a failover, a group gets the records it consumed since its last synced offset as " +
			"duplicates. A new group is further delayed by " + mm2.KeyRefreshGroups + ".",
	}
	if e, ok := f.Setting(longest.component, longest.key).Value(); ok {
		fd.Subject.File, fd.Subject.Line, fd.Subject.Key = e.File, e.Line, longest.key
	}
	for _, i := range d.intervals {
		fd.AddEvidence(i.key, finding.FormatAge(1000*i.seconds))
	}
	fd.AddEvidence("sum", total)
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (d commitDelay) Fixes(check.MergedFinding) []repair.Fix {
	f, key := d.flow, d.longest().key
	wait := repair.NextCommitWaitMs(f)
	if !d.isLong() {
		text := "The intervals add up, so shortening " + d.shortest().key + " alone gains little. If that delay is " +
			"too long, reduce the others too."
		return repair.MM2Fix(text, wait)
	}
	text, value := "If that delay is too long, reduce "+key, "60"
	if key == mm2.KeyFlushInterval {
		text += " of the worker" + repair.DeploymentPhrasesFor(f).ApplyConfigHint
		wait += f.OffsetFlushDeadlineMs()
		value = "60000"
	}
	return repair.MM2Fix(text+"; the default is 60 s.", wait, repair.SetConfigStep(f, key, value))
}
