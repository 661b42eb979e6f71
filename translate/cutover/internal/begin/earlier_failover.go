package begin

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
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/check"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Groups can fail over without cutover: with translate, or from the offsets that MirrorMaker 2 has synced. The way back needs
// the failover in the history. This file reconstructs it from both clusters, once the source has returned.

// EarlierFailover adds a finished failover to the wave. It changes no offset.
func EarlierFailover(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions) error {
	started := rec.Now().UTC()
	s.Wave.IsConsumersOnly = false // the producers have lost their cluster too
	in.Pair(ctx, s)
	if err := checkPairOfEarlierFailover(s, rec); err != nil {
		return err
	}
	found := &check.Result{Readiness: s.NewReadiness(rec.Now())}
	view, err := check.TakeInventory(ctx, in, s, found)
	if err != nil {
		return err
	}
	onTarget, err := selectMovedSet(ctx, in, s, found, view)
	if err != nil {
		return err
	}
	if found.Plan, err = in.Plan(ctx, s, found.Set, read.ForCheck); err != nil {
		return err
	}
	ends, err := findEndsAtFailover(ctx, in, s, found)
	if err != nil {
		return err
	}
	// Commit times do not show every later commit: a rebalance on the target hides when the group came, and they may be unreadable.
	found.AddNotef("The groups' offsets on %q count as consumed. If a test consumer or a reset has raised one since the failover, "+
		"set it back first, or the group will skip those records.", s.From.Alias)
	if rec.Report(cutover.Event{Kind: cutover.EventRecording, Readiness: found.Readiness}); s.IsRehearsal {
		return nil
	}

	const question = "This writes only the history, and no offset. It records that production runs"
	if opts.Confirm != nil {
		if err := opts.Confirm(ctx, question, s.To); err != nil {
			return err
		}
	}
	found.Plan = planOfEarlierFailover(found.Plan, ends.highest)
	return saveEarlierFailover(s, rec, newEarlierFailover(s, rec, opts, found, started, ends.lowest, onTarget), found.Plan, ends.lowest)
}

// checkPairOfEarlierFailover refuses the flows under which the logs no longer show where the failover happened.
func checkPairOfEarlierFailover(s *situation.Situation, rec *record.Recorder) error {
	forward := s.ForwardFlow()
	switch {
	case rec.Move != nil:
		rec.Move = nil // its summary would ask for the consumers to be started
		return cutover.Refusef("wave %s has an unfinished move; nothing was recorded. Choose another name for the failover", s.Wave.Name)
	case forward == nil:
		return cutover.Refusef("the input has no enabled flow %s; nothing was recorded. "+
			"Pass the configuration as it was before the failover", s.Direction())
	case s.IsTwoWay:
		return cutover.Refusef("each cluster is the other's standby, so the groups can stay on %q; nothing was recorded. "+
			"Declare that under homes in .mm2doctor.yaml", s.To.Alias)
	case s.BackFlow() != nil && forward.EffectiveReplicationPolicy().KeepsNames():
		return cutover.Refusef("%s may have replicated records back under the same names, which hides where the failover happened; "+
			"nothing was recorded. Move the groups back with translate --reverse", s.Direction().Reversed())
	}
	return nil
}

// selectMovedSet sets found.Set to the selected groups that have offsets on the target, and returns their state there. Without a
// selection it adds all replicated topics, since their producers have lost their cluster too.
func selectMovedSet(
	ctx context.Context, in *read.Reader, s *situation.Situation, found *check.Result, view *situation.SourceView,
) (map[string]apply.LiveGroup, error) {
	sel := s.Wave.Selection
	isOnSource := func(id string) bool {
		return (!s.History.HasMoved(id) || s.History.Location(id) == s.From.Alias) && !s.RunsOnBothByDesign(id)
	}
	isFree := func(id string) bool { return isOnSource(id) && thirdcluster.HostOf(s, id) == "" }
	selected, err := scope.SelectAmong(view, sel, isFree)
	if err = cmp.Or(err, scope.RefuseDeparted(s, selected.Groups)); err != nil {
		return nil, err
	}
	if elsewhere := nameset.Without(selected.Groups, nameset.Filter(selected.Groups, isOnSource)); len(elsewhere) > 0 {
		return nil, scope.NotOnSourceError(s, elsewhere)
	}
	onTarget, targetErr := in.Target.Groups(ctx, selected.Groups)
	if err := cmp.Or(targetErr, scope.RefusePending(s, selected.Groups)); err != nil {
		return nil, err
	}

	moved := nameset.Filter(selected.Groups, func(id string) bool { return len(onTarget[id].CommittedTopics()) > 0 })
	if err := checkProductionHasMoved(ctx, in, s, moved, onTarget); err != nil {
		return nil, err
	}
	if stayed := nameset.Without(selected.Groups, moved); len(stayed) > 0 {
		found.AddNotef("These groups have no offsets on %q, and are left out: %s.", s.To.Alias, flow.JoinTruncated(stayed, 5))
	}
	if idle := nameset.Filter(moved, func(id string) bool { return !onTarget[id].IsRunning() }); len(idle) > 0 {
		found.AddNotef("These groups have no members on %q: %s. Their offsets there count as consumed; if a test has left them, "+
			"add --exclude-group.", s.To.Alias, flow.JoinTruncated(idle, 5))
	}
	topics := selected.Topics
	if len(sel.Groups)+len(sel.Topics) == 0 {
		topics = append(topics, s.ReplicatedTopics()...)
	}
	found.AddNotef("If producers write to other topics on %q, add each with --topic on the way back.", s.To.Alias)
	found.Set = view.SetOf(moved, topics)
	found.TakesAll = !slices.ContainsFunc(nameset.Without(slices.Collect(maps.Keys(view.TopicsOf)), moved), isFree)
	return onTarget, nil
}

// checkProductionHasMoved refuses to record what the clusters contradict: a test on the standby is no failover.
func checkProductionHasMoved(
	ctx context.Context, in *read.Reader, s *situation.Situation, groups []string, onTarget map[string]apply.LiveGroup,
) error {
	if drilled := nameset.Filter(groups, s.History.IsInDrill); len(drilled) > 0 {
		return cutover.Refusef("the offsets of %s on %q are those of a drill; nothing was recorded. Leave these groups out with "+
			"--exclude-group, or see mm2doctor cutover status", flow.JoinTruncated(drilled, 5), s.To.Alias)
	}
	onSource, err := in.Source.Groups(ctx, groups)
	if err != nil {
		return err
	}
	if running := nameset.Filter(groups, func(id string) bool { return onSource[id].IsRunning() }); len(running) > 0 {
		return cutover.Refusef("%q still lists members of %s; nothing was recorded. If they died with that cluster, try again in a "+
			"minute. Otherwise these groups have not moved", s.From.Alias, flow.JoinTruncated(running, 5))
	}
	if !slices.ContainsFunc(groups, func(id string) bool { return hasRunOn(onTarget[id]) }) {
		return cutover.Refusef("no selected group has run on %q; nothing was recorded. Start the consumers there first, or move "+
			"the groups without --accept %s", s.To.Alias, cutover.AcceptAlreadyMoved)
	}
	return refuseCommitsAfterFailover(ctx, in, s, groups)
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
func newEarlierFailover(
	s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	found *check.Result, started time.Time, ends map[string][]int64, onTarget map[string]apply.LiveGroup,
) *history.Move {
	m := newMove(s, rec, found, started)
	m.From.Lost, m.IsRecordedLater = true, true
	m.PlanDigest, m.Offsets = found.Plan.Digest, ofplan.TotalOffsets(found.Plan)
	m.Runs = []history.Invocation{{Operator: opts.Operator, Time: started, Tool: s.Tool}}
	m.Times.Written, m.Times.Finished = m.Times.Checked, m.Times.Checked
	for i := range m.Topics {
		m.Topics[i].TargetEnds = ends[m.Topics[i].TargetTopic]
	}
	topics := ofplan.TopicsToRead(found.Plan)
	for _, g := range found.Plan.Groups {
		if moved := m.Group(g.Group); moved != nil {
			moved.Topics, moved.Offsets = topics[g.Group], ofplan.SumOffsets(found.Plan, g)
			if hasRunOn(onTarget[g.Group]) {
				moved.Joined, moved.Resumed = m.Times.Written, m.Times.Written
			}
		}
	}
	return m
}

// saveEarlierFailover writes the wave last, so that no wave lacks its plan.
func saveEarlierFailover(s *situation.Situation, rec *record.Recorder, m *history.Move, p *plan.Plan, ends map[string][]int64) error {
	s.Wave.Moves = append(s.Wave.Moves, m)
	if !s.ForwardFlow().EffectiveReplicationPolicy().KeepsNames() {
		ends = nil
	}
	if err := cmp.Or(rec.Store.SavePlan(s.Wave, p), storeFailoverRecord(s, rec, ends)); err != nil {
		return cutover.Refusef("saving the failover: %w; free some space, or use --dir", err)
	}
	if err := rec.Save(); err != nil {
		return err
	}
	rec.Move = m
	rec.Report(cutover.Event{Kind: cutover.EventFinished})
	return nil
}
