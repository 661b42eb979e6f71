package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var latency = check.Check{Code: codes.LatencyBudget, Granularity: finding.PerFlow, RequiredFacts: finding.EffectiveSettings, Run: findLatency, Fixes: check.FixesFromDetail}

// longDelaySeconds is the longest delay from source commit to target commit that is not reported. The default intervals add up to 180.
const longDelaySeconds = 300

// findLatency reports a long delay from source commit to target commit. It adds up the intervals of the source offset flush (which writes
// offset syncs since 3.7.0, KAFKA-15906), of checkpoints and of group offset sync.
func findLatency(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	type part struct {
		connector, key string
		sec            int64
	}
	parts := []part{{flow.WorkerComponent, flow.KeyFlushInterval, flushSeconds(f)}, {flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsInterval, f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsInterval, flow.DefaultCheckpointIntervalSeconds)}}
	if on, _, ok := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeyEmitCheckpointsEnabled); ok && !on {
		return nil // disabled checkpoints have their own finding (MM2D-208)
	}
	on, _, ok := f.BoolSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsEnabled)
	if !ok || on {
		parts = append(parts, part{flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsInterval, f.SecondsSetting(flow.CheckpointConnectorClass, flow.KeySyncGroupOffsetsInterval, 60)})
	}
	sum, most, least := int64(0), parts[0], parts[0]
	o := finding.NamedValues{}
	for _, p := range parts {
		sum += p.sec
		if p.sec > most.sec {
			most = p
		}
		if p.sec < least.sec {
			least = p
		}
		o = append(o, snapshot.NameValue{Name: p.key, Value: finding.FormatAge(1000 * p.sec)})
	}
	// Whoever shortens one interval expects a short delay. A live run measures the delay, but pasted output cannot show it.
	isUneven := model.IsFromPaste() && len(f.GroupPartitions) == 0 && least.sec > 0 && 2*least.sec <= min(most.sec, 60)
	if sum <= longDelaySeconds && !isUneven {
		return nil
	}
	what := "an offset on " + f.Target
	if ok && !on {
		what = "a checkpoint"
	}
	fd := &finding.Finding{Observed: append(o, snapshot.NameValue{Name: "sum", Value: finding.FormatAge(1000 * sum)}),
		Subject:         finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Cause:           fmt.Sprintf("with these intervals, %s may be %s behind the group's committed offset on %s; %s (%s) contributes the most", what, finding.FormatAge(1000*sum), f.Source, most.key, finding.FormatAge(1000*most.sec)),
		Consequence:     "After a failover, a group gets the records it consumed in that time as duplicates. A new group is further delayed by " + flow.KeyRefreshGroups + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f)}}
	if e, st := f.Setting(most.connector, most.key).Get(); st == snapshot.Known {
		fd.Subject.File, fd.Subject.Line, fd.Subject.Key = e.File, e.Line, most.key
	}
	shorten := "If that delay is too long, reduce " + most.key
	if sum <= longDelaySeconds {
		fd.Detail = repair.MM2Fix("The intervals add up, so shortening "+least.key+" alone gains little. If that delay is too long, reduce the others too.", repair.NextCommitWaitMs(f))
	} else if most.key == flow.KeyFlushInterval {
		fd.Detail = repair.MM2Fix(shorten+" of the worker"+repair.DeploymentPhrasesFor(f).ApplyConfigHint+"; the default is 60 s.", f.OffsetFlushDeadlineMs()+repair.NextCommitWaitMs(f), repair.SetConfigStep(f, most.key, "60000"))
	} else {
		fd.Detail = repair.MM2Fix(shorten+"; the default is 60 s.", repair.NextCommitWaitMs(f), repair.SetConfigStep(f, most.key, "60"))
	}
	return fd
}

func flushSeconds(f *flow.Flow) int64 {
	return (f.OffsetFlushDeadlineMs() - flow.DeadlineMarginMs) / 2000
}
