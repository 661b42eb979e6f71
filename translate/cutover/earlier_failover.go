package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Groups can fail over without cutover: with translate, or from the offsets that MirrorMaker 2 has synced. The way back needs
// the failover in the history. This file reconstructs it from both clusters, once the source has returned.

// recordEarlierFailover adds a finished failover to the wave. It changes no offset.
func (r *runner) recordEarlierFailover(ctx context.Context) error {
	started := r.Now().UTC()
	r.wave.IsConsumersOnly = false // the producers have lost their cluster too
	r.readPair(ctx)
	if err := r.checkPairOfEarlierFailover(); err != nil {
		return err
	}
	found := &checkResult{Readiness: r.newReadiness(r.Now())}
	view, err := r.takeInventory(ctx, found)
	if err != nil {
		return err
	}
	onTarget, err := r.selectMovedSet(ctx, found, view)
	if err != nil {
		return err
	}
	if found.plan, err = r.plan(ctx, found.Set, forCheck); err != nil {
		return err
	}
	ends, err := r.findEndsAtFailover(ctx, found)
	if err != nil {
		return err
	}
	// Commit times do not show every later commit: a rebalance on the target hides when the group came, and they may be unreadable.
	found.notef("The groups' offsets on %q count as consumed. If a test consumer or a reset has raised one since the failover, "+
		"set it back first, or the group will skip those records.", r.fromInfo.Alias)
	if r.report(Event{Kind: EventRecording, Readiness: found.Readiness}); r.DryRun {
		return nil
	}

	const question = "This writes only the history, and no offset. It records that production runs"
	if r.Confirm != nil {
		if err := r.Confirm(ctx, question, r.toInfo); err != nil {
			return err
		}
	}
	found.plan = planOfEarlierFailover(found.plan, ends.highest)
	return r.saveEarlierFailover(r.newEarlierFailover(found, started, ends.lowest, onTarget), found.plan, ends.lowest)
}

// checkPairOfEarlierFailover refuses the flows under which the logs no longer show where the failover happened.
func (r *runner) checkPairOfEarlierFailover() error {
	forward := r.forwardFlow()
	switch {
	case r.move != nil:
		r.move = nil // its summary would ask for the consumers to be started
		return refusef("wave %s has an unfinished move; nothing was recorded. Choose another name for the failover", r.Name)
	case forward == nil:
		return refusef("the input has no enabled flow %s; nothing was recorded. Pass the configuration as it was before the failover",
			r.direction())
	case r.pair.isTwoWay:
		return refusef("each cluster is the other's standby, so the groups can stay on %q; nothing was recorded. "+
			"Declare that under homes in .mm2doctor.yaml", r.toInfo.Alias)
	case r.backFlow() != nil && forward.EffectiveReplicationPolicy().KeepsNames():
		return refusef("%s may have replicated records back under the same names, which hides where the failover happened; "+
			"nothing was recorded. Move the groups back with translate --reverse", r.direction().Reversed())
	}
	return nil
}

// selectMovedSet sets found.Set to the selected groups that have offsets on the target, and returns their state there. Without a
// selection it adds all replicated topics, since their producers have lost their cluster too.
func (r *runner) selectMovedSet(ctx context.Context, found *checkResult, view *sourceView) (map[string]apply.LiveGroup, error) {
	sel := r.wave.Selection
	isOnSource := func(id string) bool {
		return (!r.history.HasMoved(id) || r.history.Location(id) == r.fromInfo.Alias) && !r.pair.runsOnBothByDesign(id)
	}
	isFree := func(id string) bool { return isOnSource(id) && r.thirdHostOf(id) == "" }
	selected, err := selectAmong(view, sel, isFree)
	if err = cmp.Or(err, r.refuseDeparted(selected.Groups)); err != nil {
		return nil, err
	}
	if elsewhere := without(selected.Groups, filter(selected.Groups, isOnSource)); len(elsewhere) > 0 {
		return nil, r.notOnSourceError(elsewhere)
	}
	onTarget, targetErr := r.to.groups(ctx, selected.Groups)
	if err := cmp.Or(targetErr, r.refusePending(selected.Groups)); err != nil {
		return nil, err
	}

	moved := filter(selected.Groups, func(id string) bool { return len(onTarget[id].CommittedTopics()) > 0 })
	if err := r.checkProductionHasMoved(ctx, moved, onTarget); err != nil {
		return nil, err
	}
	if stayed := without(selected.Groups, moved); len(stayed) > 0 {
		found.notef("These groups have no offsets on %q, and are left out: %s.", r.toInfo.Alias, flow.JoinTruncated(stayed, 5))
	}
	if idle := filter(moved, func(id string) bool { return !onTarget[id].IsRunning() }); len(idle) > 0 {
		found.notef("These groups have no members on %q: %s. Their offsets there count as consumed; if a test has left them, "+
			"add --exclude-group.", r.toInfo.Alias, flow.JoinTruncated(idle, 5))
	}
	topics := selected.Topics
	if len(sel.Groups)+len(sel.Topics) == 0 {
		topics = append(topics, r.replicatedTopics()...)
	}
	found.notef("If producers write to other topics on %q, add each with --topic on the way back.", r.toInfo.Alias)
	found.Set = view.setOf(moved, topics)
	found.takesAll = !slices.ContainsFunc(without(slices.Collect(maps.Keys(view.topicsOf)), moved), isFree)
	return onTarget, nil
}

// checkProductionHasMoved refuses to record what the clusters contradict: a test on the standby is no failover.
func (r *runner) checkProductionHasMoved(ctx context.Context, groups []string, onTarget map[string]apply.LiveGroup) error {
	if drilled := filter(groups, r.history.IsInDrill); len(drilled) > 0 {
		return refusef("the offsets of %s on %q are those of a drill; nothing was recorded. Leave these groups out with "+
			"--exclude-group, or see mm2doctor cutover status", flow.JoinTruncated(drilled, 5), r.toInfo.Alias)
	}
	onSource, err := r.from.groups(ctx, groups)
	if err != nil {
		return err
	}
	if running := filter(groups, func(id string) bool { return onSource[id].IsRunning() }); len(running) > 0 {
		return refusef("%q still lists members of %s; nothing was recorded. If they died with that cluster, try again in a "+
			"minute. Otherwise these groups have not moved", r.fromInfo.Alias, flow.JoinTruncated(running, 5))
	}
	if !slices.ContainsFunc(groups, func(id string) bool { return hasRunOn(onTarget[id]) }) {
		return refusef("no selected group has run on %q; nothing was recorded. Start the consumers there first, or move "+
			"the groups without --accept %s", r.toInfo.Alias, AcceptAlreadyMoved)
	}
	return r.refuseCommitsAfterFailover(ctx, groups)
}

// hasRunOn takes a group's state on one cluster. Consumers that use assign() are no members, but commit a leader epoch (KIP-320).
func hasRunOn(g apply.LiveGroup) bool {
	for _, o := range g.Offsets {
		if g.AuthorOf(o.CommittedOffset, committer.GroupOffsetSync{}).Is(committer.Consumer | committer.OwnTool) {
			return true
		}
	}
	return g.IsRunning() || g.ProtocolType != ""
}

// planOfEarlierFailover keeps of a plan what a failback reads: each group's partitions, its offsets on the source, and where the
// replicated records end. It has no target offsets, because nobody knows at which the groups have started.
func planOfEarlierFailover(now *plan.Plan, ends map[string][]int64) *plan.Plan {
	p := *now
	p.From.Lost, p.Caveats, p.Findings, p.Groups, p.Summary = true, nil, []finding.Finding{}, nil, plan.Summary{}
	for _, g := range now.Groups {
		kept := plan.Group{Group: g.Group, TargetGroup: g.TargetGroup, Type: g.Type, TargetType: g.TargetType, TargetState: g.TargetState,
			Action: plan.ActionLeaveUnchanged, Persistence: g.Persistence, Rows: []plan.Row{}}
		for _, row := range g.Rows {
			left := plan.Row{Topic: row.Topic, TargetTopic: row.TargetTopic, Partition: row.Partition, TopicID: row.TopicID,
				TargetTopicID: row.TargetTopicID, Action: plan.ActionLeaveUnchanged, SourceOrigin: plan.FromNowhere,
				CommitEpoch: kafka.NoLeaderEpoch, TargetLogStart: row.TargetLogStart}
			if row.SourceOrigin == plan.FromCommit { // it was not read at the failover, so the group need not have left there
				left.SourceCommit, left.SourceOrigin = row.SourceCommit, plan.FromSnapshot
			}
			if partitions := ends[row.TargetTopic]; int(row.Partition) < len(partitions) {
				left.TargetLogEnd = partitions[row.Partition]
			}
			kept.Rows = append(kept.Rows, left)
		}
		p.Groups = append(p.Groups, kept)
		p.Summary.Add(&kept)
	}
	p.SetDigest()
	return &p
}

// newEarlierFailover dates every step with the present, since the real times are unknown.
func (r *runner) newEarlierFailover(found *checkResult, started time.Time, ends map[string][]int64, onTarget map[string]apply.LiveGroup) *history.Move {
	m := r.newMove(found, started)
	m.From.Lost, m.IsRecordedLater = true, true
	m.PlanDigest, m.Offsets = found.plan.Digest, totalOffsets(found.plan)
	m.Runs = []history.Invocation{{Operator: r.Operator, Time: started, Tool: r.Planning.Tool}}
	m.Times.Written, m.Times.Finished = m.Times.Checked, m.Times.Checked
	for i := range m.Topics {
		m.Topics[i].TargetEnds = ends[m.Topics[i].TargetTopic]
	}
	topics := topicsToRead(found.plan)
	for _, g := range found.plan.Groups {
		if moved := m.Group(g.Group); moved != nil {
			moved.Topics, moved.Offsets = topics[g.Group], sumOffsets(found.plan, g)
			if hasRunOn(onTarget[g.Group]) {
				moved.Joined, moved.Resumed = m.Times.Written, m.Times.Written
			}
		}
	}
	return m
}

// saveEarlierFailover writes the wave last, so that no wave lacks its plan.
func (r *runner) saveEarlierFailover(m *history.Move, p *plan.Plan, ends map[string][]int64) error {
	r.wave.Moves = append(r.wave.Moves, m)
	if !r.forwardFlow().EffectiveReplicationPolicy().KeepsNames() {
		ends = nil
	}
	if err := cmp.Or(r.Store.SavePlan(r.wave, p), r.storeFailoverRecord(ends)); err != nil {
		return refusef("saving the failover: %w; free some space, or use --dir", err)
	}
	if err := r.save(); err != nil {
		return err
	}
	r.move = m
	r.report(Event{Kind: EventFinished})
	return nil
}
