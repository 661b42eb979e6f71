package cutover

import (
	"context"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// readFlows reads the settings and the state of the flows between the route's clusters. What it cannot read is unknown
// in the result, which then leads to advice that may be needless, never to silence.
func (r *route) readFlows(ctx context.Context) history.FlowsBySource {
	return r.readFlowsWithGroups(ctx, false)
}

func (r *route) readFlowsWithGroups(ctx context.Context, withGroups bool) history.FlowsBySource {
	s := r.Session.Fork()
	defer s.Close()
	s.Request.Flows, s.Request.UnselectedFlows = r.enabledFlows(), nil
	s.Request.GroupFilter = func(string) bool { return withGroups }
	for _, alias := range []string{r.fromInfo.Alias, r.toInfo.Alias} {
		if !r.isConnectedTo(alias) {
			s.MarkClusterLost(alias)
		}
	}
	flows := history.FlowsBySource{}
	if snap, err := s.TakeSnapshot(ctx); err == nil { // it fails only if ctx has ended, which the caller reports
		for _, f := range flow.NewModel(snap).Flows {
			flows[f.Source] = f
		}
	}
	return flows
}

func (r *route) newSightings(flows history.FlowsBySource) sightings {
	from, to := r.fromInfo.Alias, r.toInfo.Alias
	return sightings{from: {isSyncedTo: history.MaySyncOffsets(flows[to])}, to: {isSyncedTo: history.MaySyncOffsets(flows[from])}}
}

// deferSecondGroupsExcludeEdit keeps one fix for groups.exclude of a flow that some groups have come along, and to
// whose source others have returned. Each fix sets the whole value, so the second would revert the first.
func deferSecondGroupsExcludeEdit(tasks []Task) {
	isEdited := map[string]bool{} // by the flow's source
	for _, kind := range []history.TaskKind{history.TaskExcludeGroups, history.TaskIncludeGroups, history.TaskExcludeBeforeResume} {
		for i, t := range tasks {
			if t.Kind != kind || len(t.Fix.Steps) == 0 {
				continue
			}
			if isEdited[t.From] {
				tasks[i].Fix = finding.Fix{Mode: t.Fix.Mode, Text: "Make the other change of groups.exclude first. Then cutover status shows this one."}
			}
			isEdited[t.From] = true
		}
	}
}

func renderFix(f *flow.Flow, fix repair.Fix) finding.Fix {
	return repair.RenderFixes(f, nil, []repair.Fix{fix})[0]
}

// stopFix stops the connectors of a flow. In dedicated mode, that ends the process.
func stopFix(f *flow.Flow) finding.Fix {
	connectors := []string{flow.SourceConnectorClass}
	if history.MayHaveCheckpointConnector(f) {
		connectors = flow.SourceAndCheckpointConnectors
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, repair.StopStep(connectors))}
}

// resumeFix resumes the connectors that are paused or stopped. If there is none, it is the process that was stopped.
func resumeFix(f *flow.Flow) finding.Fix {
	var steps []repair.Step
	for _, connector := range flow.SourceAndCheckpointConnectors {
		if activity.PausedOrStoppedState(f, connector) != "" {
			steps = append(steps, repair.ResumeStep(connector))
		}
	}
	if len(steps) == 0 {
		steps = append(steps, repair.StartStep(flow.SourceAndCheckpointConnectors))
	}
	return finding.Fix{Mode: repair.DeploymentMode(f), Steps: repair.RenderSteps(f, steps...)}
}

// maxTopicFlags limits the topics that a printed command names one by one.
const maxTopicFlags = 20

// ExportFlags returns the flags of `compare --export` that save the records which a lost source did not replicate. They
// allow target-only records, because producers have written to the target since.
//
// They cover all topics of the flow. Those of the move that keep their names are also named, because the way back
// excludes them from the flow.
func ExportFlags(file, source, target string, topics []history.TopicMove) []string {
	flags := []string{"--flow", source + ":" + target, "--accept", "target-only", "--export", file}
	if len(topics) > 0 && len(topics) <= maxTopicFlags && !history.RenamesTopics(topics) {
		flags = append(flags, "--topic", "*")
		for _, t := range topics {
			flags = append(flags, "--topic", t.Topic)
		}
	}
	return flags
}
