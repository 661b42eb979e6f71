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

// recallInventory reconstructs the groups and topics of a lost source from the state file, and completes them from the
// checkpoints and the target's topics, which may be newer. Of the source's groups, it includes only those whose offsets
// are known, and sets ready.plan to a plan for all of them.
func (r *route) recallInventory(ctx context.Context, ready *Readiness) (_ *sourceView, err error) {
	s := r.Session.Fork()
	defer s.Close()
	allGroups := planner.Selection{Move: r.moveOf(r.history.GroupsOn(r.fromInfo.Alias))}
	ready.plan, err = r.planWith(ctx, s, allGroups, forCheck)
	if err != nil {
		return nil, err
	}

	// Without a state file, only the plan that brought the groups says what they read on the target.
	for _, unread := range r.history.PlanErrors() {
		if r.State == nil {
			return nil, unread
		}
		ready.note(unread.Error())
	}
	known := *cmp.Or(r.savedInventory(), &saved.Inventory{})
	topics, consumed := slices.Concat(known.Topics, r.replicatedTopics()), map[string][]string{}
	for g, row := range ready.plan.Rows() {
		consumed[g.Group] = append(consumed[g.Group], row.Topic)
		topics = append(topics, row.Topic)
	}

	for id := range consumed {
		consumed[id] = sorted.Set(append(consumed[id], known.Consumed[id]...))
	}
	r.sourceTopics = known.Consumed
	known.Topics, known.Consumed = sorted.Set(topics), consumed
	view := newSourceView(r.fromInfo.Alias+" that the state file or the checkpoints record", &known)
	r.addSurvivors(view)

	// Only the plan for all groups names those that it lacks.
	for _, c := range ready.plan.Caveats {
		if c.Kind == plan.CaveatUnknownGroups || c.Kind == plan.CaveatExcludedTopics {
			ready.note(c.Text())
		}
	}
	r.unsetGroups = lists.Filter(ready.plan.UnsetGroups, func(s plan.Shortfall) bool { return r.wouldFailOver(s.Group) })
	if unset := r.unsetGroups.Open(); len(unset) > 0 {
		ready.note(unset.Cause(r.direction()) + ". " + unset.IgnoreAdvice(r.direction()))
	}
	return view, nil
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

// addUnconsumedTopics adds the replicated topics that no group uses to ready.Topics, in a failover of all groups. Their
// producers have lost their cluster too, and a failback replicates only the topics that have moved. If the failover
// selects groups or topics, or no state file lists the source's topics, it only adds a note.
func (r *route) addUnconsumedTopics(ready *Readiness, view *sourceView) {
	if r.pair.isTwoWay { // producers may run on either cluster
		return
	}

	unused := without(r.replicatedTopics(), view.usedTopics(ready.Topics))
	unused = filter(unused, func(topic string) bool { return r.history.ProducersOf(topic).Cluster != r.toInfo.Alias })
	known := r.savedInventory()
	if known != nil { // any other topic may be the target's own
		unused = intersect(unused, known.Topics)
	}

	switch sel := r.wave.Selection; {
	case len(unused) == 0:
	case known != nil && len(sel.Groups)+len(sel.Topics) == 0:
		ready.Topics = sorted.Set(append(ready.Topics, unused...))
	default:
		ready.notef("No known group consumes %s. If producers write there on %q, add each with --topic, "+
			"now or on the way back. Otherwise their records stay behind.",
			flow.JoinTruncated(sorted.Set(unused), 5), r.toInfo.Alias)
	}
}

// checkFailover sets ready.plan by translating the groups' offsets without the source, and returns the obstacles
// (reasons not to move yet). Replication has ended, and so is not checked.
func (r *route) checkFailover(ctx context.Context, ready *Readiness, view *sourceView) (_ []Obstacle, err error) {
	r.addUnconsumedTopics(ready, view)
	ready.plan, err = r.plan(ctx, ready.Set, forCheck)
	if err != nil {
		return nil, err
	}
	obstacles := r.addPlan(ctx, ready)

	f := r.forwardFlow()
	if r.savedInventory() == nil {
		ready.note("No state file says what the groups write, or which ACLs they need. " +
			"Add each output topic with --topic.")
	}
	if r.Drill != NoDrill {
		return obstacles, nil
	}
	if !r.IsRehearsal {
		for _, note := range resumingFlowNotes(f) {
			ready.noteAs(NoteResumingFlow, note)
		}
		return obstacles, nil
	}

	// In a dry run the source may be alive, so the obstacle that asks for MirrorMaker 2 to be stopped becomes a note.
	obstacles = append(obstacles, r.StandIn.report(ready)...)
	isOverwrite := func(o Obstacle) bool { return o.ID == codes.WillBeOverwritten.String() }
	if slices.ContainsFunc(obstacles, isOverwrite) || history.MaySyncOffsets(f) {
		ready.noteAs(NoteRehearsal, fmt.Sprintf("In a real failover, you may have to stop the flow %s first, "+
			"because MirrorMaker 2 could overwrite the planned offsets with higher checkpoints (%s). Do not "+
			"stop the flow for this dry run.", r.direction(), codes.WillBeOverwritten))
	}
	return slices.DeleteFunc(obstacles, isOverwrite), nil
}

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
