package cutover

import (
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// addDrillTasks adds to the status the drills that are under way, and the moves that are disputed.
func (r *route) addDrillTasks(ctx context.Context, status *Status) {
	for _, drill := range r.history.Drills() {
		if drill.IsUnderWay() {
			status.Tasks = append(status.Tasks, Task{
				Kind:    history.TaskEndDrill,
				From:    r.history.OtherCluster(drill.Standby),
				To:      drill.Standby,
				Wave:    drill.Wave,
				Groups:  drill.Groups,
				Command: r.RunCommand(r.waveNamed(drill.Wave), "--drill", "--reverse"),
			})
		}
	}
	flows := r.lookForLateCommits(ctx)
	for _, e := range r.history.MovesToConfirm() {
		switch move := r.evidenceOn(e, flows); {
		case move.IsDisputed():
			r.addDispute(status, e, move)
		case mayHaveStayed(move, flows):
			status.Tasks = append(status.Tasks, Task{
				Kind:    history.TaskRuleOutDrill,
				From:    move.From,
				To:      move.To,
				Wave:    move.Wave,
				Groups:  move.Undated,
				Command: r.endAsDrillCommand(e.Wave),
			})
		case status.IsLive && !r.isConnectedTo(move.From):
			status.Notes = append(status.Notes, r.laterStateNotes(e)...)
		}
	}
}

// lookForLateCommits reads the flows with their groups, if any move may be disputed. The history compares each look with
// the previous one, which shows running consumers even if commit times cannot be read.
func (r *route) lookForLateCommits(ctx context.Context) history.FlowsBySource {
	if r.Session == nil || len(r.history.MovesToConfirm()) == 0 {
		return nil
	}
	return r.readFlowsWithGroups(ctx, true)
}

// addDispute makes it the first task to say whether a move was a drill.
func (r *route) addDispute(status *Status, e history.Entry, move snapshot.UnconfirmedMove) {
	ifDrill := r.endAsDrillCommand(e.Wave)
	if !r.isConnectedTo(move.From) {
		ifDrill = r.failoverCommand(move.From, move.To) + " --accept " + AcceptWasDrill
	}
	// After a planned move, the task about the stragglers is the other answer.
	isAboutStragglers := func(t Task) bool { return t.Wave == move.Wave && t.Kind.IsAboutStragglers() }
	if at := slices.IndexFunc(status.Tasks, isAboutStragglers); at >= 0 && !e.IsFailover() {
		status.Tasks[at].DrillCommand = ifDrill
		return
	}

	for i, g := range status.Groups {
		if sorted.Contains(move.Groups, g.Group) {
			status.Groups[i].Problem = history.MoveDisputed
		}
	}
	settle := Task{
		Kind:         history.TaskSettleMove,
		From:         move.From,
		To:           move.To,
		Wave:         move.Wave,
		Groups:       move.Committing,
		Command:      r.RunCommand(e.Wave, "--accept", AcceptRealMove),
		DrillCommand: ifDrill,
	}
	status.Tasks = append([]Task{settle}, filter(status.Tasks, func(t Task) bool { return t.Kind.HoldsInDispute() })...)
	status.WayBack, status.Notes = nil, nil
}

// laterStateNotes warns if the state file has read a lost source after the move e, and has found other offsets there.
func (r *route) laterStateNotes(e history.Entry) []string {
	path, saved := r.readKeptState()
	changed := r.history.ChangedInState(e, saved.Find(e.Direction().String()))
	if len(changed) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s has other offsets for %s than wave %s moved. If that move was a drill, the offsets on %q "+
		"skip records: fail over with --accept %s.", path, flow.JoinTruncated(changed, 5), e.Wave.Name, e.To.Alias, AcceptWasDrill)}
}

func (r *route) endAsDrillCommand(w *history.Wave) string {
	return r.RunCommand(w, "--drill", "--reverse", "--accept", AcceptWasDrill)
}
