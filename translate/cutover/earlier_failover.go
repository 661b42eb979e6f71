package cutover

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Groups can fail over without cutover: with translate, or from the offsets that MirrorMaker 2 has synced. The way back needs
// the failover in the history. This file reconstructs it from both clusters, once the source has returned.

// recordEarlierFailover adds a finished failover to the wave. It changes no offset.
func (r *runner) recordEarlierFailover(ctx context.Context) error {
	started := r.Now().UTC()
	r.readPair(ctx)
	if err := r.checkPairOfEarlierFailover(); err != nil {
		return err
	}
	ready := r.newReadiness()
	view, err := r.readInventory(ctx, ready)
	if err != nil {
		return err
	}
	onTarget, err := r.selectMovedSet(ctx, ready, view)
	if err != nil {
		return err
	}
	if ready.plan, err = r.plan(ctx, ready.Set, forCheck); err != nil {
		return err
	}
	ends, err := r.findEndsAtFailover(ctx, ready)
	if err != nil || r.DryRun {
		return err
	}

	question := fmt.Sprintf("No offset changes. Record that %s failed over from %s, and that production runs",
		flow.JoinTruncated(ready.Groups, 5), r.fromInfo.Alias)
	if r.Confirm != nil {
		if err := r.Confirm(ctx, question, r.toInfo); err != nil {
			return err
		}
	}
	ready.plan = planOfEarlierFailover(ready.plan, ends)
	return r.saveEarlierFailover(r.newEarlierFailover(ready, started, ends, onTarget), ready.plan, ends)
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

// selectMovedSet sets ready.Set to the selected groups that have offsets on the target, and returns their state there. Without a
// selection it adds all replicated topics, since their producers have lost their cluster too.
func (r *runner) selectMovedSet(ctx context.Context, ready *Readiness, view *sourceView) (map[string]apply.LiveGroup, error) {
	sel := r.wave.Selection
	isOnSource := func(id string) bool {
		return (!r.history.HasMoved(id) || r.history.Location(id) == r.fromInfo.Alias) && !r.pair.runsOnBothByDesign(id)
	}
	selected, err := view.selectSet(sel, isOnSource)
	if err != nil {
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
		ready.notef("%s had no offsets on %q, and is not part of the failover", flow.JoinTruncated(stayed, 5), r.toInfo.Alias)
	}
	topics := selected.Topics
	if len(sel.Groups)+len(sel.Topics) == 0 {
		topics = append(topics, r.replicatedTopics()...)
	}
	ready.Set = view.setOf(moved, topics)
	r.takesAll = !slices.ContainsFunc(without(slices.Collect(maps.Keys(view.topicsOf)), moved), isOnSource)
	return onTarget, nil
}

// checkProductionHasMoved refuses to record what the clusters contradict: a test on the standby is no failover.
func (r *runner) checkProductionHasMoved(ctx context.Context, groups []string, onTarget map[string]apply.LiveGroup) error {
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
	return nil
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

// findEndsAtFailover returns, by target topic, the log end offsets at which the replicated records ended. Under another name
// than on the source, only MirrorMaker 2 writes a topic. Under the same name, the producers' records follow, so it translates the
// source's log end offset: that stops before the first record which only the target has.
func (r *runner) findEndsAtFailover(ctx context.Context, ready *Readiness) (map[string][]int64, error) {
	var shared, renamed []string
	for _, t := range topicMoves(ready.plan) {
		if t.Topic == t.TargetTopic {
			shared = append(shared, t.Topic)
		} else {
			renamed = append(renamed, t.TargetTopic)
		}
	}
	ends, targetErr := r.to.endsOfExisting(ctx, slices.Concat(shared, renamed))
	sourceEnds, sourceErr := r.from.endsOfExisting(ctx, filter(shared, func(topic string) bool { return ends[topic] != nil }))
	if err := cmp.Or(targetErr, sourceErr); err != nil || len(sourceEnds) == 0 {
		return ends, err
	}
	for topic := range sourceEnds {
		clear(ends[topic]) // a partition without a safe translation returns from its start
	}
	p, err := r.translateLogEnds(ctx, sourceEnds)
	if err != nil {
		return nil, err
	}
	var inexact []string
	for _, row := range p.Rows() {
		isSafe := row.HasAcceptedOffset() && row.Level != proof.Unverified && row.Skipped == 0
		if isSafe && int(row.Partition) < len(ends[row.Topic]) {
			ends[row.Topic][row.Partition] = *row.TargetOffset
		}
		if !isSafe || row.Basis != plan.ByRecords || row.Duplicates > 0 {
			inexact = append(inexact, row.Topic)
		}
	}
	if len(inexact) > 0 {
		ready.notef("In %s, older records than those produced since the failover may be replicated back, as duplicates",
			flow.JoinTruncated(sorted.Set(inexact), 5))
	}
	return ends, nil
}

// translateLogEnds accepts any number of duplicates, and none of the run's flags that allow a skip.
func (r *runner) translateLogEnds(ctx context.Context, ends map[string][]int64) (*plan.Plan, error) {
	sel := planner.Selection{Options: plan.Options{MaxDuplicates: math.MaxInt64}}
	for _, topic := range slices.Sorted(maps.Keys(ends)) {
		for id, end := range ends[topic] {
			at := kafka.TopicPartition{Topic: topic, Partition: int32(id)}
			sel.GrouplessOffsets = append(sel.GrouplessOffsets, plan.GrouplessOffset{TopicPartition: at, Offset: end})
		}
	}
	s := r.Session.Fork()
	defer s.Close()
	o := r.planningOptions()
	keepOnlyFlow(s, o.Flow)
	pl, err := operations.NewPlanner(ctx, s, o)
	if err != nil {
		return nil, err
	}
	p, _, err := pl.Plan(ctx, sel)
	return p, err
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
func (r *runner) newEarlierFailover(ready *Readiness, started time.Time, ends map[string][]int64, onTarget map[string]apply.LiveGroup) *history.Move {
	m := r.newMove(ready, started)
	m.From.Lost, m.IsRecordedLater = true, true
	m.PlanDigest, m.Offsets = ready.plan.Digest, totalOffsets(ready.plan)
	m.Runs = []history.Invocation{{Operator: r.Operator, Time: started, Tool: r.Planning.Tool}}
	m.Times.Written, m.Times.Finished = m.Times.Checked, m.Times.Checked
	for i := range m.Topics {
		m.Topics[i].TargetEnds = ends[m.Topics[i].TargetTopic]
	}
	topics := topicsToRead(ready.plan)
	for _, g := range ready.plan.Groups {
		if moved := m.Group(g.Group); moved != nil {
			moved.Topics, moved.Offsets = topics[g.Group], sumOffsets(ready.plan, g)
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
