package worker

import (
	"fmt"
	"strconv"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var slowRound = check.Check{Code: codes.LatencyBudget, Applies: flow.HasGroupPartitions}.OnFlow(findSlowRound)

// findSlowRound reports a checkpoint task that works, but spends more time on its groups than its interval lasts.
func findSlowRound(f *flow.Flow) check.Problem {
	isWorking := standing.DeadlinesOf(f).Checkpoint.Covers(f.LastCheckpointTime())
	if round := f.CheckpointRound(); round.IsSlow() && isWorking {
		return slowCheckpointTask{flow: f, round: round}
	}
	return nil
}

type slowCheckpointTask struct {
	flow  *flow.Flow
	round flow.CheckpointRound
}

func (p slowCheckpointTask) Finding() *finding.Finding {
	f := p.flow
	pace := fmt.Sprintf("a checkpoint task is slow: its round over %s groups takes %s, although %s is %d",
		finding.FormatCount(p.round.Groups), finding.FormatAge(p.round.Ms()), mm2.KeyEmitCheckpointsInterval, p.round.IntervalMs/1000)
	fd := &finding.Finding{
		Title:       "A checkpoint task is slow",
		Subject:     finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)},
		Cause:       pace + ". It asks " + f.Source + " for one group's offsets after another",
		Notice:      pace + ". Raise " + mm2.KeyTasksMax,
		Consequence: "The offsets on " + f.Target + " are older than the interval suggests, so a failover causes more duplicates.",
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

// Fixes asks for as many tasks as bring the work of each below half an interval.
func (p slowCheckpointTask) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	text, wait := "Raise tasks.max, so that more checkpoint tasks share the groups. A restart alone does not help.", repair.RestartToFirstCommitMs(f)
	tasks := int64(f.AssignedGroups.OrZero().Tasks)
	if tasks == 0 || len(f.PerConnector(flow.CheckpointConnectorClass)) > 1 {
		return repair.MM2Fix(text, wait)
	}
	factor := min(2*p.round.WorkMs/p.round.IntervalMs+1, int64(p.round.Groups))
	return repair.MM2Fix(text, wait, repair.ConfigStep{
		Connectors: []string{flow.CheckpointConnectorClass},
		Values:     finding.NamedValues{{Name: mm2.KeyTasksMax, Value: strconv.FormatInt(tasks*factor, 10)}},
	})
}
