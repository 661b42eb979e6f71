package write

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/fixscript"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// notePrecautions returns the precautions for the plan that is about to be applied, and keeps the warning in the move.
// It returns nil unless the move is a real failover.
func notePrecautions(s *situation.Situation, rec *record.Recorder, p *plan.Plan) *cutover.Precautions {
	if !rec.Move.IsFailover() {
		return nil
	}
	precautions := &cutover.Precautions{}
	isUnread := s.Flows == nil // a continued move skips the check
	if f := s.ForwardFlow(); isUnread || f != nil && !activity.StatusOf(f).IsHalted() {
		precautions.FlowToStop = s.Direction().String()
		precautions.StopTask = stopTask(s, rec, f)
	}
	if stale := ofplan.FindCaveat(p, plan.CaveatStaleState); stale != nil {
		precautions.StaleState = stale.Text()
		rec.Move.AddNotes(stale.Text())
	}
	return precautions
}

// recallPrecautions returns the precautions that hold without a plan, and without a look at the flow. A run that
// continues a failover after its write has neither. It returns nil unless the move is a real failover.
func recallPrecautions(rec *record.Recorder) *cutover.Precautions {
	if !rec.Move.IsFailover() {
		return nil
	}
	return &cutover.Precautions{FlowToStop: rec.Move.Direction().String()}
}

// stopTask returns nil for a dedicated MirrorMaker 2, which is stopped as a process, and if f is nil.
func stopTask(s *situation.Situation, rec *record.Recorder, f *flow.Flow) *cutover.Task {
	if f == nil || !f.RunsOnConnect() {
		return nil
	}
	stop := history.Task{Kind: history.TaskStopFlow, From: s.From.Alias, To: s.To.Alias}
	tasks := advice.Tasks(s, []history.Task{stop}, s.Flows)
	fixscript.WriteForTasks(rec.Store.Dir, rec.Session, tasks)
	return &tasks[0]
}
