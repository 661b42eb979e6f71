package status

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addDrillTasks adds to the status the drills that are under way, and the moves that are disputed.
func addDrillTasks(ctx context.Context, in *read.Reader, s *situation.Situation, status *cutover.Status) {
	for _, drill := range s.History.Drills() {
		if drill.IsUnderWay() {
			status.Tasks = append(status.Tasks, cutover.Task{
				Kind:    history.TaskEndDrill,
				From:    s.History.OtherCluster(drill.Standby),
				To:      drill.Standby,
				Wave:    drill.Wave,
				Groups:  drill.Groups,
				Command: s.RunCommand(advice.WaveNamed(s, drill.Wave), "--drill", "--reverse"),
			})
		}
	}
	flows := lookForLateCommits(ctx, in, s)
	for _, e := range s.History.MovesToConfirm() {
		switch move := sighting.EvidenceOn(s, e, flows); {
		case move.IsDisputed():
			addDispute(in, s, status, e, move)
		case sighting.MayHaveStayed(move, flows):
			status.Tasks = append(status.Tasks, cutover.Task{
				Kind:    history.TaskRuleOutDrill,
				From:    move.From,
				To:      move.To,
				Wave:    move.Wave,
				Groups:  move.Undated,
				Command: advice.EndAsDrillCommand(s, e.Wave),
			})
		case status.IsLive && !in.IsConnectedTo(s, move.From):
			status.Notes = append(status.Notes, laterStateNotes(in, s, e)...)
		}
	}
}

// lookForLateCommits reads the flows with their groups, if any move may be disputed. The history compares each look with
// the previous one, which shows running consumers even if commit times cannot be read.
func lookForLateCommits(ctx context.Context, in *read.Reader, s *situation.Situation) history.FlowsBySource {
	if !in.IsLive() || len(s.History.MovesToConfirm()) == 0 {
		return nil
	}
	return in.FlowsWithGroups(ctx, s, true)
}

// addDispute makes it the first task to say whether a move was a drill.
func addDispute(in *read.Reader, s *situation.Situation, status *cutover.Status, e history.Entry, move snapshot.UnconfirmedMove) {
	ifDrill := advice.EndAsDrillCommand(s, e.Wave)
	if !in.IsConnectedTo(s, move.From) {
		ifDrill = advice.FailoverCommand(s, move.From, move.To) + " --accept " + cutover.AcceptWasDrill
	}
	// After a planned move, the task about the stragglers is the other answer.
	isAboutStragglers := func(t cutover.Task) bool { return t.Wave == move.Wave && t.Kind.IsAboutStragglers() }
	if at := slices.IndexFunc(status.Tasks, isAboutStragglers); at >= 0 && !e.IsFailover() {
		status.Tasks[at].DrillCommand = ifDrill
		return
	}

	for i, g := range status.Groups {
		if sorted.Contains(move.Groups, g.Group) {
			status.Groups[i].Problem = history.MoveDisputed
		}
	}
	settle := cutover.Task{
		Kind:         history.TaskSettleMove,
		From:         move.From,
		To:           move.To,
		Wave:         move.Wave,
		Groups:       move.Committing,
		Command:      s.RunCommand(e.Wave, "--accept", cutover.AcceptRealMove),
		DrillCommand: ifDrill,
	}
	holding := nameset.Filter(status.Tasks, func(t cutover.Task) bool { return t.Kind.HoldsInDispute() })
	status.Tasks = append([]cutover.Task{settle}, holding...)
	status.WayBack, status.Notes = nil, nil
}
