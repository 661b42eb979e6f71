package cutover

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Precautions are what the operator must know before confirming a failover.
type Precautions struct {
	FlowToStop string `json:"flowToStop,omitempty"` // empty if it is seen to be stopped, or there is none
	StaleState string `json:"staleState,omitempty"` // a warning, if the state file is from before the last move
	// StopTask has the commands that stop the flow on Connect, or is nil. JSON has it in the event EventRemaining.
	StopTask *Task `json:"-"`
}

// notePrecautions returns the precautions for the plan that is about to be applied, and keeps the warning in the move.
// It returns nil unless the move is a real failover.
func (r *runner) notePrecautions(p *plan.Plan) *Precautions {
	if !r.move.IsFailover() {
		return nil
	}
	precautions := &Precautions{}
	isUnread := r.pair.flows == nil // a continued move skips the check
	if f := r.forwardFlow(); isUnread || f != nil && !activity.StatusOf(f).IsHalted() {
		precautions.FlowToStop = r.direction().String()
		precautions.StopTask = r.stopTask(f)
	}
	if stale := findCaveat(p, plan.CaveatStaleState); stale != nil {
		precautions.StaleState = stale.Text()
		r.move.AddNotes(stale.Text())
	}
	return precautions
}

// recallPrecautions returns the precautions that hold without a plan, and without a look at the flow. A run that
// continues a failover after its write has neither. It returns nil unless the move is a real failover.
func (r *runner) recallPrecautions() *Precautions {
	if !r.move.IsFailover() {
		return nil
	}
	return &Precautions{FlowToStop: r.move.Direction().String()}
}

// stopTask returns nil for a dedicated MirrorMaker 2, which is stopped as a process, and if f is nil.
func (r *runner) stopTask(f *flow.Flow) *Task {
	if f == nil || !f.RunsOnConnect() {
		return nil
	}
	stop := history.Task{Kind: history.TaskStopFlow, From: r.fromInfo.Alias, To: r.toInfo.Alias}
	tasks := r.withInstructions([]history.Task{stop}, r.pair.flows)
	WriteTaskScripts(r.Store.Dir, tasks)
	return &tasks[0]
}
