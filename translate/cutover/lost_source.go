package cutover

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A failover is checked like any other move, with the state file in place of the source. This file has the differences.

// explain runs a read on which no offset depends. A failover waits for it only briefly, and goes on if it panics.
func (r *route) explain(ctx context.Context, what string, read func(context.Context)) (bug *snapshot.UnknownReason) {
	if !r.isSourceLost() {
		read(ctx)
		return nil
	}
	return r.Session.Request.SlowReads.Explain(ctx, what+" on "+r.toInfo.Alias, read)
}

// savedInventory returns the source's groups and topics as the state file has them, or nil if it has none.
func (r *route) savedInventory() *saved.Inventory {
	if r.State == nil {
		return nil
	}
	return r.State.Inventory
}

// readPlanOfAllGroups plans a failover of every group whose offsets are known, since only that shows what a lost source had. It
// sets r.sourceTopics to what the state file has.
func (r *route) readPlanOfAllGroups(ctx context.Context) (*plan.Plan, error) {
	fork := r.Session.Fork()
	defer fork.Close()
	allGroups := planner.Selection{Move: r.moveOf(r.history.GroupsOn(r.fromInfo.Alias))}
	p, err := r.planWith(ctx, fork, allGroups, forCheck)
	if err != nil {
		return nil, err
	}
	// Without a state file, only the plan that brought the groups says what they read on the target.
	if unread := r.history.PlanErrors(); len(unread) > 0 && r.State == nil {
		return nil, unread[0]
	}
	r.sourceTopics = cmp.Or(r.savedInventory(), &saved.Inventory{}).Consumed
	return p, nil
}

// recallInventory reconstructs the groups and topics of a lost source from the state file, and completes them from the
// plan of all groups and the target's topics, which may be newer. It includes only groups whose offsets are known.
func (r *route) recallInventory(all *plan.Plan) *sourceView {
	known := *cmp.Or(r.savedInventory(), &saved.Inventory{})
	topics, consumed := slices.Concat(known.Topics, r.replicatedTopics()), map[string][]string{}
	for g, row := range all.Rows() {
		consumed[g.Group] = append(consumed[g.Group], row.Topic)
		topics = append(topics, row.Topic)
	}
	for id := range consumed {
		consumed[id] = sorted.Set(append(consumed[id], known.Consumed[id]...))
	}
	known.Topics, known.Consumed = sorted.Set(topics), consumed
	view := newSourceView(r.fromInfo.Alias+" that the state file or the checkpoints record", &known)
	r.addSurvivors(view)
	return view
}

// unknownSourceNotes say what a failover cannot know of its source. Only the plan of all groups names those that it lacks.
func (r *route) unknownSourceNotes(all *plan.Plan, unsetGroups plan.Shortfalls) []string {
	notes := lists.Map(r.history.PlanErrors(), error.Error)
	for _, c := range all.Caveats {
		if c.Kind == plan.CaveatUnknownGroups || c.Kind == plan.CaveatExcludedTopics {
			notes = append(notes, c.Text())
		}
	}
	if unset := unsetGroups.Open(); len(unset) > 0 {
		notes = append(notes, unset.Cause(r.direction())+". "+unset.IgnoreAdvice(r.direction()))
	}
	return notes
}

// wouldFailOver reports whether the wave would take a group if its offsets were known. A drill moves no production.
func (r *route) wouldFailOver(group string) bool {
	sel := r.wave.Selection
	isSelected := matchAnyOf(sel.Groups)(group)
	if len(sel.Groups) == 0 {
		isSelected = len(sel.Topics) == 0 || slices.ContainsFunc(r.sourceTopics[group], matchAnyOf(sel.Topics))
	}
	hasLeft := r.history.HasMoved(group) && r.history.Location(group) != r.fromInfo.Alias
	return isSelected && !matchAnyOf(sel.ExcludedGroups)(group) && !hasLeft && r.Drill == NoDrill
}

// replicatedTopics returns the source's topics that the flow has created on the target.
func (r *route) replicatedTopics() []string {
	if f := r.forwardFlow(); f != nil {
		return f.TopicsReplicatedToTarget()
	}
	return nil
}

// unconsumedTopics returns the replicated topics that no group uses, and whether the failover takes them. Their producers have
// lost their cluster too, and a failback replicates only the topics that have moved. A failover leaves them if it selects
// groups or topics, or no state file lists the source's topics.
func (r *route) unconsumedTopics(view *sourceView, selected []string) (unused []string, areTaken bool) {
	if r.pair.isTwoWay { // producers may run on either cluster
		return nil, false
	}
	unused = without(r.replicatedTopics(), view.usedTopics(selected))
	unused = filter(unused, func(topic string) bool { return r.history.ProducersOf(topic).Cluster != r.toInfo.Alias })
	known, sel := r.savedInventory(), r.wave.Selection
	if known != nil { // any other topic may be the target's own
		unused = intersect(unused, known.Topics)
	}
	return unused, known != nil && len(sel.Groups)+len(sel.Topics) == 0
}

// unconsumedTopicsNote is for the replicated topics that a failover leaves out, since no group uses them.
func (r *route) unconsumedTopicsNote(topics []string) string {
	return fmt.Sprintf("No known group consumes %s. If producers write there on %q, add each with --topic, "+
		"now or on the way back. Otherwise their records stay behind.", flow.JoinTruncated(sorted.Set(topics), 5), r.toInfo.Alias)
}

// checkFailover sets found.plan by translating the groups' offsets without the source, and returns the obstacles. Replication
// has ended, and so is not checked.
func (r *route) checkFailover(ctx context.Context, found *checkResult, view *sourceView) (_ []Obstacle, err error) {
	switch unused, areTaken := r.unconsumedTopics(view, found.Topics); {
	case len(unused) == 0:
	case areTaken:
		found.Topics = sorted.Set(append(found.Topics, unused...))
	default:
		found.note(r.unconsumedTopicsNote(unused))
	}
	found.plan, err = r.plan(ctx, found.Set, forCheck)
	if err != nil {
		return nil, err
	}

	obstacles := r.addPlan(ctx, found)
	if r.savedInventory() == nil {
		found.note(noInventoryNote)
	}
	switch {
	case r.Drill != NoDrill:
		return obstacles, nil
	case !r.IsRehearsal:
		found.noteAs(NoteResumingFlow, resumingFlowNotes(r.forwardFlow())...)
		return obstacles, nil
	}

	obstacles = append(obstacles, r.standInObstacle()...)
	kind, notes := r.standInNotes()
	found.noteAs(kind, notes...)
	// In a dry run the source may be alive, so the obstacle that asks for MirrorMaker 2 to be stopped becomes a note.
	if slices.ContainsFunc(obstacles, isOverwrite) || history.MaySyncOffsets(r.forwardFlow()) {
		found.noteAs(NoteRehearsal, r.stopFlowLaterNote())
	}
	return slices.DeleteFunc(obstacles, isOverwrite), nil
}

const noInventoryNote = "No state file says what the groups write, or which ACLs they need. Add each output topic with --topic."

// stopFlowLaterNote tells a dry run what the real failover may ask for.
func (r *route) stopFlowLaterNote() string {
	return fmt.Sprintf("In a real failover, you may have to stop the flow %s first, "+
		"because MirrorMaker 2 could overwrite the planned offsets with higher checkpoints (%s). Do not "+
		"stop the flow for this dry run.", r.direction(), codes.WillBeOverwritten)
}

// isOverwrite reports whether the obstacle is that MirrorMaker 2 would overwrite the new offsets.
func isOverwrite(o Obstacle) bool { return o.ID == codes.WillBeOverwritten.String() }

// resumingFlowNotes returns a warning that f, the flow from the lost cluster, will resume when that cluster is back. A
// Connect worker keeps its connectors in its config topic, and starts them by itself. It returns nil if f is nil, does
// not run on Connect, or is seen to be stopped.
func resumingFlowNotes(f *flow.Flow) []string {
	if f == nil || !f.RunsOnConnect() || activity.StatusOf(f).IsHalted() {
		return nil
	}
	return []string{fmt.Sprintf("%s is not seen to be stopped. It resumes by itself when %q and its worker are back, "+
		"and then appends old records after new ones on %q. To prevent that, stop its connectors. "+
		"If the worker is down, start it for that only while it cannot reach %[2]q, as behind a firewall rule.", f.Name(), f.Source, f.Target)}
}

// resumingFlowNotesOfHistory returns the warning of resumingFlowNotes if the last recorded move was a failover. If the
// lost cluster is reachable again and its flow is running, it warns that the flow has already resumed. way may be nil.
func (r *route) resumingFlowNotesOfHistory(seen sightings, way *WayBack) []string {
	n := len(r.history.Written)
	if n == 0 || !r.history.Written[n-1].IsFailover() {
		return nil
	}
	lost := r.history.Written[n-1].From.Alias
	f := r.pair.flows[lost]
	if f != nil && f.RunsOnConnect() && seen[lost].isRead() {
		if state := activity.StatusOf(f).Process; state == activity.LivenessRunning && !activity.StatusOf(f).IsHalted() {
			return []string{fmt.Sprintf("%s runs again after the failover. It appends old records after new ones on %q, "+
				"and groups that had consumed them get them twice.", f.Name(), f.Target)}
		}
	}
	if way != nil { // its steps say when the worker may start
		return nil
	}
	return resumingFlowNotes(f)
}
