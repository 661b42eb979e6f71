package worker

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var disabledFlow = check.Check{
	Code: codes.ConfigNotInForce,
}.OnFlow(findTasksOfDisabledFlow)

// findTasksOfDisabledFlow reports an opposite flow that mm2.properties disables, and that will replicate at the next
// start all the same. Its worker starts for the heartbeats, and runs the stored tasks before the leader submits the file.
func findTasksOfDisabledFlow(f *flow.Flow) check.Problem {
	if !slices.ContainsFunc(f.Workers, func(w snapshot.Worker) bool { return w.HasTasksOfDisabledFlow }) {
		return nil
	}
	return tasksOfDisabledFlow{f}
}

// tasksOfDisabledFlow holds the enabled flow, in the opposite direction.
type tasksOfDisabledFlow struct{ flow *flow.Flow }

func (p tasksOfDisabledFlow) Finding() *finding.Finding {
	f, disabled := p.flow, loops.OppositeName(p.flow)
	return &finding.Finding{
		Slug:  slugs.DisabledFlowHasTasks,
		Title: "The disabled flow " + disabled + " still has tasks that run at each start",
		Cause: fmt.Sprintf("%s is disabled in %s, but its tasks are still stored on %s, and its worker still starts to emit heartbeats",
			disabled, repair.PropertiesFilePath(f), f.Source),
		Consequence: fmt.Sprintf("While those tasks run, they may append old records of %s to the topics on %s, and commit "+
			"group offsets there.", f.Target, f.Source),
	}
}

func (p tasksOfDisabledFlow) Fixes(check.MergedFinding) []repair.Fix {
	f, disabled := p.flow, loops.OppositeName(p.flow)
	if f.PossibleReleases().Version.Lacks(mm2.FlowWithoutWorker) {
		return repair.MM2Fix("Upgrade MirrorMaker 2 before you start it. Before 2.7.1, every flow gets a worker (KAFKA-10710).", 0)
	}
	return repair.MM2Fix("Before MirrorMaker 2 next starts, switch off that worker on every node.", 0, repair.ManualStep{
		Text:       "switch off the heartbeats of " + disabled,
		File:       repair.PropertiesFilePath(f),
		Properties: finding.NamedValues{{Name: disabled + "." + mm2.KeyEmitHeartbeatsEnabled, Value: "false"}},
		Undo:       "remove the setting",
		Effects: []gate.Effect{{
			Action: gate.Set, Object: gate.Connector(disabled, flow.HeartbeatConnectorClass), Field: mm2.KeyEmitHeartbeatsEnabled, Value: "false",
		}},
	})
}
