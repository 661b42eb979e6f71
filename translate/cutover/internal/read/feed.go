package read

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/feed"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// FeedChange returns nil unless the flow has yet to take over topics that a third cluster has fed to the target.
func (r *Reader) FeedChange(ctx context.Context, s *situation.Situation, known *saved.Inventory) (*feed.Change, error) {
	change, err := r.findFeedChange(ctx, s)
	if change == nil {
		return nil, err
	}
	change.FindTopics(r.isNeededOnSource(s, known))
	if len(change.Copies)+len(change.Successors) == 0 {
		return nil, nil
	}
	r.addEarlierFlow(ctx, change)
	starts, err := r.findStarts(ctx, s, change.CopiesToCompare())
	if err != nil {
		return nil, err
	}
	if err := change.AddTopics(starts); err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	if len(change.Topics.Missing) == 0 {
		return nil, nil
	}
	change.Starts, change.MayEarlierDeliver = starts, r.mayEarlierDeliver(s, change)
	return change, nil
}

// findFeedChange returns nil unless a third cluster has fed the target, and is linked to the source.
func (r *Reader) findFeedChange(ctx context.Context, s *situation.Situation) (_ *feed.Change, err error) {
	if s.IsSourceLost() || s.Drill != cutover.NoDrill || len(s.History.Written) > 0 || s.BackFlow() != nil {
		return nil, nil
	}
	c := &feed.Change{}
	if f := s.ForwardFlow(); f != nil {
		c.SourceTopics, c.TargetTopics = topicNames(f.Src), topicNames(f.Dst)
		if !f.Syncs.Absent() && !activity.IsStoredAsDisabled(f) || activity.RunsSourceTasks(f) == tristate.Yes {
			c.Running = f
		}
	} else {
		var targetErr error
		c.SourceTopics, err = r.Source.Topics(ctx)
		if c.TargetTopics, targetErr = r.Target.Topics(ctx); err != nil || targetErr != nil {
			return nil, cmp.Or(err, targetErr)
		}
	}
	model := r.session.ConfiguredModel()
	if c.EarlierSource = c.FindEarlierSource(model, s.Direction()); c.EarlierSource == "" {
		return nil, nil
	}
	if c.Feed = operations.PlanFeed(r.session, s.Direction(), c.EarlierSource); c.Feed == nil {
		return nil, nil
	}
	earlier := model.FlowsBetween(c.EarlierSource, s.To.Alias)
	c.IsEarlierEnabled = len(earlier) > 0
	c.IsForRecords = s.IsDeclaredForRecords(s.Direction()) || s.IsDeclaredForRecords(c.EarlierID()) ||
		slices.ContainsFunc(earlier, situation.IsForRecords)
	return c, nil
}

func topicNames(c *flow.Cluster) (names []string) {
	for _, t := range c.Topics.OrZero() {
		names = append(names, t.Name)
	}
	return sorted.Set(names)
}

// isNeededOnSource returns a test of whether a group consumes a topic on the source, or a move has brought its producers there.
func (r *Reader) isNeededOnSource(s *situation.Situation, known *saved.Inventory) func(topic string) bool {
	needed := slices.Concat(slices.Collect(maps.Values(known.Consumed))...)
	for _, move := range history.CurrentMoves(r.Store, s.Waves) {
		if move.To.Alias == s.From.Alias {
			needed = append(needed, move.ProducedTopics...)
		}
	}
	needed = sorted.Set(needed)
	return func(topic string) bool { return sorted.Contains(needed, topic) }
}

// addEarlierFlow finds out whether the earlier flow's source is lost.
func (r *Reader) addEarlierFlow(ctx context.Context, c *feed.Change) {
	c.Listed = r.session.ListedClusters()
	if c.IsEarlierEnabled || slices.Contains(c.Listed, c.EarlierSource) {
		c.IsSourceLost = r.session.IsUnreachable(ctx, c.EarlierSource)
	}
	if c.IsSourceLost {
		c.Lost = c.EarlierSource
	}
}

// mayEarlierDeliver reports whether the earlier flow may still add records to the topics that the new one takes over.
func (r *Reader) mayEarlierDeliver(s *situation.Situation, c *feed.Change) bool {
	moved := history.New(r.Store, s.Waves, mm2.FlowID{Source: c.EarlierSource, Target: s.From.Alias})
	isProducedThere := func(topic string) bool { return moved.ProducersOf(topic).Cluster != s.From.Alias }
	return !c.IsSourceLost && slices.ContainsFunc(c.TakenOver, isProducedThere)
}

// findStarts treats the target's log as a consumer's progress, and translates its end to the source. The checker thus proves that
// the new flow passes no record which the target lacks, as it does for the offset of a group.
func (r *Reader) findStarts(ctx context.Context, s *situation.Situation, topics []string) (feed.Starts, error) {
	targetEnds, targetErr := r.Target.EndsOfExisting(ctx, topics)
	sourceEnds, sourceErr := r.Source.EndsOfExisting(ctx, topics)
	if err := cmp.Or(targetErr, sourceErr); err != nil {
		return nil, err
	}
	starts := feed.Starts{}
	for topic, ends := range sourceEnds {
		starts[topic] = feed.Start{Offsets: make([]int64, len(ends)), IsComplete: slices.Max(ends) == 0}
	}
	maps.DeleteFunc(targetEnds, func(topic string, ends []int64) bool { return slices.Max(ends) == 0 || starts[topic].IsComplete })
	if len(targetEnds) == 0 {
		return starts, nil
	}
	fork := r.session.Fork()
	defer fork.Close()
	sel := selectionOfEnds(targetEnds)
	sel.Topics = nameset.QuotePatterns(slices.Sorted(maps.Keys(targetEnds)))
	p, _, err := operations.NewContentPlanner(fork, s.Direction().Reversed(), r.planning).Plan(ctx, sel)
	if err != nil {
		return nil, err
	}
	for _, row := range p.Rows() {
		start := starts[row.Topic]
		if int(row.Partition) >= len(start.Offsets) || targetEnds[row.Topic][row.Partition] == 0 {
			continue
		}
		offset, quality := ofplan.EndOfReplicas(row)
		if row.TargetTopic != row.Topic { // the records were found in a topic that this flow does not write there
			offset, quality = 0, ofplan.LowerBound
		}
		start.Offsets[row.Partition], start.Quality = offset, max(start.Quality, quality)
		start.Present += max(0, offset-row.TargetLogStart)
		start.MaxDuplicates += duplicatesFrom(offset, row, targetEnds[row.Topic][row.Partition])
		start.IsComplete = slices.Equal(start.Offsets, sourceEnds[row.Topic])
		starts[row.Topic] = start
	}
	return starts, nil
}

// duplicatesFrom takes the translation of a target's log end offset to the source, and returns how many records the target may get
// again if a flow starts at offset. They include those that the target has had first, and that have yet to reach the source.
func duplicatesFrom(offset int64, row *plan.Row, targetEnd int64) int64 {
	if offset == 0 || !row.HasAcceptedOffset() {
		return targetEnd
	}
	return min(targetEnd, row.MaxDuplicates+row.Unreplicated+*row.TargetOffset-offset)
}
