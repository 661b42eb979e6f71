// Package walk follows MirrorMaker 2's steps through a flow. Where a step has left no trace, it tests the step's needs:
// each is met, unmet or untested. It chooses no severity and no fix.
package walk

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Walk has the steps that the flow is meant to take, in their order. It ends after the worker's start if that failed.
type Walk []Visit

// Visit is one step in one flow.
type Visit struct {
	*steps.Step
	HasTrace tristate.Value
	Results  Results // of the workers, topics and groups without the trace
}

// subject is what a step is done for. The zero value is the flow as a whole.
type subject struct {
	opposite *snapshot.Worker
	topic    string // on the source
	group    string
	// mayBeIdle is set if the topic or group may not exist, or is empty, so that nothing has to wait for it.
	mayBeIdle bool
}

var walkCache flow.Cache[Walk]

// Of walks a flow.
func Of(f *flow.Flow) Walk { return walkCache.PerFlow(f, walkFlow) }

func walkFlow(f *flow.Flow) (w Walk) {
	traces := newTracer(f)
	for i := range steps.Table {
		step := &steps.Table[i]
		if step.Role != steps.WorkerStart && traces.workerRuns == tristate.No {
			break
		}
		if IsMeantToRun(f, step) {
			t := traces.of(step)
			w = append(w, Visit{Step: step, HasTrace: t.state, Results: testStep(f, step, t.lacking...)})
		}
	}
	return w
}

// IsWorkerDown reports whether the walk ends at the worker's start.
func (w Walk) IsWorkerDown() bool { return w[len(w)-1].Role == steps.WorkerStart }

// Stop returns the first step that is known to have left no trace, or nil.
func (w Walk) Stop() *Visit {
	if i := slices.IndexFunc(w, func(v Visit) bool { return v.HasTrace == tristate.No }); i >= 0 {
		return &w[i]
	}
	return nil
}

// Cause returns the first unmet need, followed by those that the same fix can meet. One that is certain to do harm
// comes before any other.
func (w Walk) Cause() Results {
	var unmet Results
	for _, v := range w {
		if v.Role != steps.Bookkeeping || v.HasTrace == tristate.No {
			unmet = append(unmet, v.Results.In(Unmet)...)
		}
	}
	if certain := lists.Filter(unmet, func(r Result) bool { return !r.MayBeAllowed && !r.MayBeHarmless }); len(certain) > 0 {
		unmet = certain
	}
	return lists.Filter(unmet, func(r Result) bool {
		first := unmet[0]
		isSameStep := r.Step == first.Step || r.Kind == steps.ACL && r.Principal == first.Principal
		return r.Kind == first.Kind && r.Cluster == first.Cluster && isSameStep
	})
}

// ExcessiveFactors returns the missing topics that need more replicas than their cluster has brokers. It includes the steps
// that were never reached, so that one restart is enough.
func ExcessiveFactors(f *flow.Flow) Results {
	workers := []subject{{}}
	if w := oppositeWorker(f); w != nil {
		workers = append(workers, subject{opposite: w})
	}
	all := testStep(f, steps.CreateStorage.Step(), workers...)
	all = append(all, testStep(f, steps.CreateTargetTopics.Step(), newTracer(f).of(steps.CreateTargetTopics.Step()).lacking...)...)
	for _, id := range []steps.ID{steps.CreateSyncsTopic, steps.CreateCheckpointsTopic, steps.CreateHeartbeatsTopic} {
		if id == steps.CreateHeartbeatsTopic || IsMeantToRun(f, id.Step()) {
			all = append(all, testStep(f, id.Step(), subject{})...)
		}
	}
	return lists.Filter(all, func(r Result) bool { return r.State == Unmet && r.Kind == steps.Replicas && r.Limit > 0 })
}

type needsKey struct {
	step    steps.ID
	subject subject
}

var needsCache flow.Cache[map[needsKey]Results]

// Needs tests what the steps need for the topic and group of a row, whatever their traces are.
func Needs(row flow.GroupPartition, ids ...steps.ID) (results Results) {
	tested := needsCache.PerFlow(row.Flow, func(*flow.Flow) map[needsKey]Results { return map[needsKey]Results{} })
	for _, id := range ids {
		key := needsKey{id, subject{topic: row.Topic}}
		if id == steps.ListGroups || id == steps.Commit {
			key.subject.group = row.Group
		}
		if _, isTested := tested[key]; !isTested {
			tested[key] = testStep(row.Flow, id.Step(), key.subject)
		}
		results = append(results, tested[key]...)
	}
	return results
}

// IsMeantToRun reports whether the flow has the connector that takes a step, and its settings ask for the step.
func IsMeantToRun(f *flow.Flow, step *steps.Step) bool {
	isOn := func(connector, key string) bool {
		on, _, isKnown := f.BoolSetting(connector, key)
		return on || !isKnown
	}
	configs := f.EffectiveConfigs()
	hasCheckpointConnector := len(configs.Checkpoint) > 0 || len(configs.Source) == 0
	emitsCheckpoints := hasCheckpointConnector && isOn(flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled)
	switch step.ID {
	case steps.CreateSyncsTopic, steps.WriteSyncs:
		return isOn(flow.SourceConnectorClass, mm2.KeyEmitOffsetSyncsEnabled)
	case steps.CreateCheckpointsTopic, steps.ListGroups, steps.ReadSyncs, steps.WriteCheckpoints:
		return emitsCheckpoints
	case steps.Commit:
		return emitsCheckpoints && f.IsGroupOffsetSyncOn() != tristate.No
	}
	return step.Role != steps.SideJob
}
