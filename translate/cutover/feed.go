package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// A cluster's feed changes when its records are to come from another source: after a migration from old to new, new->dr takes
// the place of old->dr. The new flow has no stored offsets, so it would replicate again what the earlier one has brought.

// feedChange is what is known about such a change.
type feedChange struct {
	*repair.Feed
	earlierSource              string   // alias
	sourceTopics, targetTopics []string // sorted
	// running is the new flow if MirrorMaker 2 has started it, and otherwise nil.
	running *flow.Flow
	// isEarlierEnabled is set if the input enables the earlier flow, and isSourceLost if that flow's source is lost.
	isEarlierEnabled, isSourceLost bool
	isForRecords                   bool
	// copies are the source topics that the target has under the same name: all that the earlier flow has brought if the
	// policy keeps names, and otherwise its source's replicas, such as old.orders.
	copies []string
	// successors are the topics that producers write on the source, and that the target has under the earlier flow's prefix.
	successors []string

	starts feedStarts
	// mayEarlierDeliver is set if the earlier flow may still add records to the topics that the new one takes over.
	mayEarlierDeliver bool
}

// readFeedChange returns nil unless the flow has yet to take over topics that a third cluster has fed to the target.
func (r *route) readFeedChange(ctx context.Context, known *saved.Inventory) (*feedChange, error) {
	change, err := r.findFeedChange(ctx)
	if change == nil {
		return nil, err
	}
	change.findTopics(r.isNeededOnSource(known))
	if len(change.copies)+len(change.successors) == 0 {
		return nil, nil
	}
	r.addEarlierFlow(ctx, change)
	starts, err := r.findStarts(ctx, change.copiesToCompare())
	if err != nil {
		return nil, err
	}
	if err := change.addTopics(starts); err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	if len(change.Topics.Missing) == 0 {
		return nil, nil
	}
	change.starts, change.mayEarlierDeliver = starts, r.mayEarlierDeliver(change)
	return change, nil
}

// findFeedChange returns nil unless a third cluster has fed the target, and is linked to the source.
func (r *route) findFeedChange(ctx context.Context) (_ *feedChange, err error) {
	if r.isSourceLost() || r.Drill != NoDrill || len(r.history.Written) > 0 || r.backFlow() != nil {
		return nil, nil
	}
	c := &feedChange{}
	if f := r.forwardFlow(); f != nil {
		c.sourceTopics, c.targetTopics = topicNames(f.Src), topicNames(f.Dst)
		if !f.Syncs.Absent() && !activity.IsStoredAsDisabled(f) || activity.RunsSourceTasks(f) == tristate.Yes {
			c.running = f
		}
	} else {
		var targetErr error
		c.sourceTopics, err = r.from.topics(ctx)
		if c.targetTopics, targetErr = r.to.topics(ctx); err != nil || targetErr != nil {
			return nil, cmp.Or(err, targetErr)
		}
	}
	model := r.Session.ConfiguredModel()
	if c.earlierSource = c.findEarlierSource(model, r.direction()); c.earlierSource == "" {
		return nil, nil
	}
	if c.Feed = operations.PlanFeed(r.Session, r.direction(), c.earlierSource); c.Feed == nil {
		return nil, nil
	}
	earlier := model.FlowsBetween(c.earlierSource, r.toInfo.Alias)
	c.isEarlierEnabled = len(earlier) > 0
	c.isForRecords = r.isDeclaredForRecords(r.direction()) || r.isDeclaredForRecords(c.earlierID()) ||
		slices.ContainsFunc(earlier, isForRecords)
	return c, nil
}

func (r *route) isDeclaredForRecords(id mm2.FlowID) bool {
	declared := r.Session.Request.Scope.Purposes.Of(id.String())
	return declared != nil && *declared == mm2.RecordsOnly
}

func isForRecords(f *flow.Flow) bool { return residence.PurposeOf(f).IsOptedOutOfOffsets() }

func topicNames(c *flow.Cluster) (names []string) {
	for _, t := range c.Topics.OrZero() {
		names = append(names, t.Name)
	}
	return sorted.Set(names)
}

func (c *feedChange) earlierID() mm2.FlowID {
	return mm2.FlowID{Source: c.earlierSource, Target: c.Topics.Flow.Target}
}

// findEarlierSource prefers a cluster whose flow is enabled. The checkpoints topics show those that the input no longer has.
func (c *feedChange) findEarlierSource(model *flow.Model, id mm2.FlowID) string {
	feeders := lists.Map(model.FlowsInto(id.Target), func(f *flow.Flow) string { return f.Source })
	suffix := mm2.CheckpointsTopic("", ".")
	for _, topic := range c.targetTopics {
		if alias, isOfCheckpoints := strings.CutSuffix(topic, suffix); isOfCheckpoints {
			feeders = append(feeders, alias)
		}
	}
	for _, alias := range feeders {
		hasFlow := len(model.FlowsBetween(alias, id.Source))+len(model.FlowsBetween(id.Source, alias)) > 0
		isLinked := hasFlow || sorted.Contains(c.sourceTopics, alias+suffix)
		if isLinked && alias != id.Source && alias != id.Target {
			return alias
		}
	}
	return ""
}

// isNeededOnSource returns a test of whether a group consumes a topic on the source, or a move has brought its producers there.
func (r *route) isNeededOnSource(known *saved.Inventory) func(topic string) bool {
	needed := slices.Concat(slices.Collect(maps.Values(known.Consumed))...)
	for _, move := range history.CurrentMoves(r.Store, r.waves) {
		if move.To.Alias == r.fromInfo.Alias {
			needed = append(needed, move.ProducedTopics...)
		}
	}
	needed = sorted.Set(needed)
	return func(topic string) bool { return sorted.Contains(needed, topic) }
}

// connectStorageTopic matches the usual names of a Connect cluster's own topics. The workers on two clusters often use the same
// ones, and those on the target would take replicated records for their own.
var connectStorageTopic = lazy.MustCompile(`(connect|mirrormaker2).*[-_.](config|offset|status)(e?s)?$`)

// findTopics sets copies and successors. A flow that is at work already has chosen its topics, and gets only needed ones.
func (c *feedChange) findTopics(isNeeded func(topic string) bool) {
	f, policy := c.Topics.Flow, c.Topics.Policy()
	if !policy.KeepsNames() && !policy.PrefixesNames() {
		return
	}
	isAtWork := c.running != nil && slices.ContainsFunc(c.sourceTopics, c.running.IsReplicatedTopic)
	isOpen := func(topic string) bool {
		isCycle, _ := policy.IsCycle(topic, f.Target)
		isInternal := f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic)
		isStarted := c.running != nil && c.running.IsReplicatedTopic(topic)
		return !isCycle && !isInternal && !isStarted && (!isAtWork || isNeeded(topic))
	}
	for _, topic := range c.targetTopics {
		original, isOfEarlier := policy.OriginOn(c.earlierSource, topic)
		isOfEarlier = isOfEarlier && policy.PrefixesNames()
		if isOfEarlier && isOpen(original) {
			c.successors = append(c.successors, original)
		}
		switch isOnBoth := (isOfEarlier || policy.KeepsNames()) && sorted.Contains(c.sourceTopics, topic); {
		case !isOnBoth || !isOpen(topic):
		case connectStorageTopic.MatchString(topic):
			c.LeftOut = append(c.LeftOut, topic)
		default:
			c.copies = append(c.copies, topic)
		}
	}
}

// addEarlierFlow finds out whether the earlier flow's source is lost.
func (r *route) addEarlierFlow(ctx context.Context, c *feedChange) {
	c.Listed = r.Session.ListedClusters()
	if c.isEarlierEnabled || slices.Contains(c.Listed, c.earlierSource) {
		c.isSourceLost = r.Session.IsUnreachable(ctx, c.earlierSource)
	}
	if c.isSourceLost {
		c.Lost = c.earlierSource
	}
}

// keepsEarlierNames reports whether the earlier flow goes on with its own target topics, which the new flow then leaves out.
func (c *feedChange) keepsEarlierNames() bool {
	return c.Topics.Policy().PrefixesNames() && c.isEarlierEnabled && !c.isSourceLost
}

func (c *feedChange) copiesToCompare() []string {
	if c.keepsEarlierNames() {
		return nil
	}
	return c.copies
}

// addTopics decides for each topic whether the new flow replicates it, and from where.
func (c *feedChange) addTopics(starts feedStarts) error {
	topics, keepsNames := slices.Clone(c.successors), c.Topics.Policy().KeepsNames()
	c.Topics.StartOffsets = map[kafka.TopicPartition]int64{}
	for _, topic := range c.copies {
		start := starts[topic]
		switch {
		case keepsNames && !c.wasFed(topic, start):
			continue // the target's own topic
		case !keepsNames && (c.keepsEarlierNames() || start.isComplete):
			c.LeftOut = append(c.LeftOut, topic)
			continue
		case keepsNames || c.isForRecords: // a group that fails over needs all of a topic under one name
			maps.Copy(c.Topics.StartOffsets, byPartition(map[string][]int64{topic: start.offsets}))
		}
		topics = append(topics, topic)
	}
	for _, topic := range sorted.Set(topics) {
		if err := c.Topics.AddTopic(topic); err != nil {
			return err
		}
	}
	c.Topics.Missing = sorted.Set(topics) // the file may have them already, while MirrorMaker 2 has not started with it
	if c.isEarlierEnabled {
		c.planEndOfEarlier(keepsNames)
	}
	return nil
}

// wasFed reports whether the earlier flow has replicated a topic. Equal records do not show that alone, since two applications
// may begin their topics alike. An exclusion by name does not count: the first part of the fix makes that.
func (c *feedChange) wasFed(topic string, start feedStart) bool {
	if c.Earlier == nil {
		return start.hasRecords() && c.Topics.Flow.SourceTopicFilterDecision(topic).Passes
	}
	decision := c.Earlier.SourceTopicFilterDecision(topic)
	return decision.Passes || decision.Excluded && decision.Pattern == repair.LiteralPattern(topic)
}

func (c *feedChange) planEndOfEarlier(keepsNames bool) {
	if keepsNames {
		c.TakenOver = filter(c.Topics.Missing, c.Earlier.IsReplicatedTopic)
	}
	hasOtherWork := slices.ContainsFunc(without(c.targetTopics, sorted.Set(slices.Concat(c.Topics.Missing, c.LeftOut))), c.Earlier.IsReplicatedTopic)
	c.EndsEarlier = c.isSourceLost || keepsNames && !hasOtherWork
}

// mayEarlierDeliver reports whether the earlier flow may still add records to the topics that the new one takes over.
func (r *route) mayEarlierDeliver(c *feedChange) bool {
	moved := history.New(r.Store, r.waves, mm2.FlowID{Source: c.earlierSource, Target: r.fromInfo.Alias})
	isProducedThere := func(topic string) bool { return moved.ProducersOf(topic).Cluster != r.fromInfo.Alias }
	return !c.isSourceLost && slices.ContainsFunc(c.TakenOver, isProducedThere)
}
