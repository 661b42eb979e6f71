package repair

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Retirement removes a cluster that the groups have left from MirrorMaker 2.
type Retirement struct {
	Cluster string
	Flows   []*flow.Flow // all that lead from or to the cluster; at least one
	// Listed are the aliases under clusters in mm2.properties. HasOtherFlows is set if MirrorMaker 2 goes on for other clusters.
	Listed        []string
	HasOtherFlows bool
	RecordCommand string // adds the retirement to the history
}

// Fix returns the steps. The record comes last, since a flow that still runs could change the offsets of moved groups.
func (r Retirement) Fix() finding.Fix {
	first := r.Flows[0]
	var steps []Step
	switch {
	case first.RunsOnConnect():
		for _, f := range r.Flows {
			steps = append(steps, removalOf(f)...)
		}
	case r.HasOtherFlows:
		steps = []Step{StopStep(flow.SourceAndCheckpointConnectors), r.forgetClusterStep(), StartStep(flow.SourceAndCheckpointConnectors)}
	default:
		steps = append(steps, StopStep(flow.SourceAndCheckpointConnectors))
		for _, f := range r.Flows {
			steps = append(steps, stepOnFlow{f, DisableFlowStep()})
		}
	}
	record := ManualStep{
		Text:    fmt.Sprintf("record that %s is retired", r.Cluster),
		Program: shell.Run(r.RecordCommand),
		Undo:    "none needed: the record counts only while no flow has that cluster",
	}
	renewal := fmt.Sprintf("Take the flows of %q out of all files that mm2doctor reads, and restart watch and follow. Then run "+
		"cutover status for the new failover command.", r.Cluster)
	return finding.Fix{Mode: DeploymentMode(first), Steps: RenderStepsOfMove(first, append(steps, record)...), Reminders: []string{renewal}}
}

func (r Retirement) forgetClusterStep() Step {
	step := UnlistClusterStep(PropertiesFilePath(r.Flows[0]), r.Listed, r.Cluster)
	step.Text = fmt.Sprintf("remove %s from clusters, and delete every setting of that cluster and of its flows", r.Cluster)
	step.Undo = "restore the file"
	for _, f := range r.Flows {
		step.Effects = append(step.Effects, OnFlow(gate.Delete, f)...)
	}
	return step
}

// removalOf returns the steps that delete a flow on Connect. Only the REST API has commands for that.
func removalOf(f *flow.Flow) (steps []Step) {
	byHand := ManualStep{Undo: "deploy it again", Effects: OnFlow(gate.Delete, f)}
	switch f.Mode {
	case mm2.ModeStrimzi:
		byHand.Text = fmt.Sprintf("remove the mirror %s from %s, or delete that resource if it has no other", f.Name(), f.StrimziResource().Name)
		return []Step{byHand}
	case mm2.ModeMSKConnect:
		byHand.Text = "delete the connectors of " + f.Name()
		return []Step{byHand}
	}
	for _, class := range slices.Backward(flow.SourceAndCheckpointConnectors) {
		for _, own := range f.PerConnector(class) {
			steps = append(steps, stepOnFlow{own, deleteConnectorStep(class)})
		}
	}
	if len(f.EffectiveConfigs().Heartbeat) > 0 { // a flow does not know that connector's name
		byHand.Text, byHand.Effects = "delete the heartbeat connector of "+f.Name(), OnConnectors(gate.Delete, f, flow.HeartbeatConnectorClass)
		steps = append(steps, byHand)
	}
	return steps
}

// deleteConnectorStep deletes the connector of a class through Connect's REST API. Its stored offsets stay.
type deleteConnectorStep string

func (s deleteConnectorStep) plan(m *flowModel) action {
	if m.lacks(string(s)) {
		return action{}
	}
	return action{instructions: []finding.FixStep{connect{m}.remove(string(s))}}
}

func (deleteConnectorStep) apply(*flowModel) {} // no later step acts on the flow

func (s deleteConnectorStep) effects(m *flowModel) []gate.Effect {
	return OnConnectors(gate.Delete, m.Flow, string(s))
}

func (d connect) remove(class string) finding.FixStep {
	name, backup := d.ConnectorName(class), backupFile(d.Flow, class)
	return finding.FixStep{
		Text:        "delete the connector " + name + ", after saving it to " + backup + ", which may hold secrets",
		File:        fileOf(d.Flow, class),
		Program:     d.deleteAndAwait(class, d.isDeleted(class)),
		Undo:        "recreate it from " + backup,
		UndoProgram: d.recreateCommand(class),
	}
}
