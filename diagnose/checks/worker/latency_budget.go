package worker

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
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
	d := delay{flow: f, syncsGroups: !isDisabled(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)}
	d.intervals = []interval{
		flushInterval(f),
		checkpointInterval(f, mm2.KeyEmitCheckpointsInterval, flow.DefaultCheckpointIntervalSeconds),
	}
	if d.syncsGroups {
		d.intervals = append(d.intervals, checkpointInterval(f, mm2.KeySyncGroupOffsetsInterval, 60))
	}
	// Whoever shortens one interval expects a short delay. A live run measures the delay, but pasted output cannot
	// show it.
	shortest := d.shortest().seconds
	isOneShortened := shortest > 0 && 2*shortest <= min(d.longest().seconds, 60)
	cannotBeMeasured := f.Model.IsFromPaste() && len(f.GroupPartitions) == 0
	if d.isLong() || isOneShortened && cannotBeMeasured {
		return d
	}
	return nil
}

// interval is a setting that adds to the delay.
type interval struct {
	component, key string
	seconds        int64
}

func flushInterval(f *flow.Flow) interval {
	// The deadline is two intervals and a margin.
	seconds := (f.OffsetFlushDeadlineMs() - flow.DeadlineMarginMs) / 2000
	return interval{flow.WorkerComponent, mm2.KeyFlushInterval, seconds}
}

func checkpointInterval(f *flow.Flow, key string, defaultSeconds int64) interval {
	seconds := f.SecondsSetting(flow.CheckpointConnectorClass, key, defaultSeconds)
	return interval{flow.CheckpointConnectorClass, key, seconds}
}

func compareIntervals(a, b interval) int { return cmp.Compare(a.seconds, b.seconds) }

// delay is the time from a commit on the source to its translation on the target.
type delay struct {
	flow        *flow.Flow
	intervals   []interval
	syncsGroups bool // otherwise the delay ends with the checkpoint
}

func (d delay) shortest() interval { return slices.MinFunc(d.intervals, compareIntervals) }
func (d delay) longest() interval  { return slices.MaxFunc(d.intervals, compareIntervals) }
func (d delay) isLong() bool       { return d.seconds() > longDelaySeconds }

func (d delay) seconds() (sum int64) {
	for _, i := range d.intervals {
		sum += i.seconds
	}
	return sum
}

func (d delay) Finding() *finding.Finding {
	f, longest, total := d.flow, d.longest(), finding.FormatAge(1000*d.seconds())
	delayed := "a checkpoint"
	if d.syncsGroups {
		delayed = "an offset on " + f.Target
	}
	fd := &finding.Finding{
		Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Cause: fmt.Sprintf("with these intervals, %s may be %s behind the group's committed offset on %s; %s (%s) "+
			"contributes the most", delayed, total, f.Source, longest.key, finding.FormatAge(1000*longest.seconds)),
		Consequence: "After a failover, a group gets the records it consumed in that time as duplicates. A new " +
			"group is further delayed by " + mm2.KeyRefreshGroups + ".",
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

func (d delay) Fixes(check.MergedFinding) []repair.Fix {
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
