package cutover

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// checkOtherFlows returns obstacles for what the move takes from third clusters: their records, or their part as a standby.
func (r *route) checkOtherFlows(found *checkResult) []Obstacle {
	model, topics := r.configuredModel(), r.withRoles(topicMoves(found.plan))
	if r.Drill != NoDrill || !model.HasThirdCluster() {
		return nil
	}
	found.otherFlows = history.OtherFlowsOf(model, r.direction(), topics)
	moving := history.Set{Groups: found.Groups, Topics: history.ProducedTopics(topics)}
	feeds := history.FeedTasks(model, r.toInfo.Alias, moving, found.otherFlows)
	found.noteAs(NoteRehearsal, r.laterFeedNotes(feeds)...)
	return r.otherFlowObstacles(feeds)
}

// configuredModel returns the enabled flows of the whole input, without facts about their clusters.
func (r *route) configuredModel() *flow.Model { return r.Session.ConfiguredModel() }

// otherFlowObstacles has an obstacle for each flow to a third cluster that must be set up before the move. A failover cannot wait
// for them, and gets tasks afterwards instead.
func (r *route) otherFlowObstacles(feeds []history.Task) []Obstacle {
	if r.isSourceLost() {
		return nil
	}
	return lists.Map(feeds, func(t history.Task) Obstacle { return r.otherFlowObstacle(t) })
}

// laterFeedNotes tell the rehearsal of a failover about the flows that third clusters will need.
func (r *route) laterFeedNotes(feeds []history.Task) []string {
	if !r.isSourceLost() || !r.IsRehearsal {
		return nil
	}
	return lists.Map(feeds, func(t history.Task) string {
		return fmt.Sprintf("After a real failover, %q needs a flow from %q. The failover does not wait for that.", t.To, t.From)
	})
}

func (r *route) otherFlowObstacle(t history.Task) Obstacle {
	earlier, next := mm2.FlowID{Source: r.fromInfo.Alias, Target: t.To}, mm2.FlowID{Source: t.From, Target: t.To}
	o := Obstacle{
		ID:           StarvedFlow,
		Title:        fmt.Sprintf("%s would get no more records", earlier),
		Groups:       t.Groups,
		Topics:       t.Topics,
		Cause:        fmt.Sprintf("%s reads %q, and no flow leads from %q to %q", earlier, earlier.Source, t.From, t.To),
		Impact:       fmt.Sprintf("%q does not get what is produced on %q.", t.To, t.From),
		Fix:          textFix("Set up %s first.", next),
		IsAcceptable: true,
	}
	if len(t.Groups) > 0 {
		o.ID, o.Title = LostStandby, fmt.Sprintf("The groups would lose their standby %q", t.To)
		o.Impact = fmt.Sprintf("If %q were lost after the move, %q would lack the groups' offsets and all newer records.", t.From, t.To)
	}
	if len(t.Topics) == 0 {
		o.Impact = fmt.Sprintf("If %q were lost after the move, %q would lack the groups' offsets.", t.From, t.To)
	}
	o.Fix.Steps = []finding.FixStep{{Text: "see the steps, which replicate no record twice", Command: r.taskCommand(t)}}
	o.Alternative = fmt.Sprintf("add --accept %s, and do that after the move", o.ID)
	return o
}

// thirdClusterTasks returns what all recorded moves leave to do for third clusters.
func (r *route) thirdClusterTasks(waves []*history.Wave) []Task {
	d := r.readDeployment()
	tasks := r.withInstructions(history.ThirdClusterTasks(history.CurrentMoves(r.Store, waves), d), nil)
	for i, t := range tasks {
		if t.Kind == history.TaskUnlistCluster {
			f := r.describedFlow(mm2.FlowID{Source: t.From, Target: t.To})
			step := repair.UnlistClusterStep(repair.PropertiesFilePath(f), d.Listed, t.From)
			tasks[i].Fix = finding.Fix{Mode: mm2.ModeDedicated, Steps: repair.RenderStepsOfMove(f, step)}
		}
	}
	return tasks
}

// unconnectedCluster returns the alias of one of the two clusters that is not contacted, or "".
func (r *route) unconnectedCluster() string {
	return lists.FindOrZero([]string{r.fromInfo.Alias, r.toInfo.Alias}, func(alias string) bool { return !r.isConnectedTo(alias) })
}

// readDeployment returns the clusters and flows of the whole input.
func (r *route) readDeployment() history.Deployment {
	return history.Deployment{Model: r.Session.ConfiguredModel(), Listed: r.Session.ListedClusters(), Lost: r.unconnectedCluster()}
}

// describedFlow returns a flow as the input describes it, whether it is enabled or not.
func (r *route) describedFlow(id mm2.FlowID) *flow.Flow {
	described, _ := r.Session.FindFlow(id)
	return modelOf(described)
}
