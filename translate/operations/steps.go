package operations

import (
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// stepsFor returns a function that turns an operator action, such as "stop MirrorMaker 2", into instructions for the way this flow is
// deployed. That function returns nil for an action that is the same in every deployment.
func stepsFor(f *flow.Flow) func(plan.MM2Action) []finding.FixStep {
	commits := []string{flow.CheckpointConnectorClass}
	wishes := map[plan.MM2Action]repair.Step{
		plan.CaptureSnapshot:        repair.CaptureSnapshotStep(f),
		plan.StopGroupOffsetSync:    repair.StopStep(commits),
		plan.StartGroupOffsetSync:   repair.StartStep(commits),
		plan.RestartGroupOffsetSync: repair.RestartStep(commits),
		plan.StopAllConnectors:      repair.StopStep(flow.SourceAndCheckpointConnectors),
		plan.StartAllConnectors:     repair.StartStep(flow.SourceAndCheckpointConnectors),
		plan.DeleteCheckpoints:      repair.DeleteCheckpointsTopicStep(),
		plan.DeleteOffsetSyncs:      repair.DeleteOffsetSyncsTopicStep(),
	}
	if isSourceLost := !f.Src.IsListed(); isSourceLost {
		wishes[plan.StopGroupOffsetSync] = repair.StopTasksStep(commits)
	}
	return func(x plan.MM2Action) []finding.FixStep {
		if s := wishes[x]; s != nil {
			return repair.RenderSteps(f, s)
		}
		return nil
	}
}
