package feed

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
)

// A cluster's feed changes when its records are to come from another source: after a migration from old to new, new->dr takes
// the place of old->dr. The new flow has no stored offsets, so it would replicate again what the earlier one has brought.

// Change is what is known about such a change.
type Change struct {
	*repair.Feed
	EarlierSource              string   // alias
	SourceTopics, TargetTopics []string // sorted
	// Running is the new flow if MirrorMaker 2 has started it, and otherwise nil.
	Running *flow.Flow
	// IsEarlierEnabled is set if the input enables the earlier flow, and IsSourceLost if that flow's source is lost.
	IsEarlierEnabled, IsSourceLost bool
	IsForRecords                   bool
	// Copies are the source topics that the target has under the same name: all that the earlier flow has brought if the
	// policy keeps names, and otherwise its source's replicas, such as old.orders.
	Copies []string
	// Successors are the topics that producers write on the source, and that the target has under the earlier flow's prefix.
	Successors []string

	Starts Starts
	// Reader.MayEarlierDeliver is set if the earlier flow may still add records to the topics that the new one takes over.
	MayEarlierDeliver bool
}

// EarlierID returns the flow that has fed the target so far.
func (c *Change) EarlierID() mm2.FlowID {
	return mm2.FlowID{Source: c.EarlierSource, Target: c.Topics.Flow.Target}
}

// FindEarlierSource prefers a cluster whose flow is enabled. The checkpoints topics show those that the input no longer has.
func (c *Change) FindEarlierSource(model *flow.Model, id mm2.FlowID) string {
	feeders := lists.Map(model.FlowsInto(id.Target), func(f *flow.Flow) string { return f.Source })
	suffix := mm2.CheckpointsTopic("", ".")
	for _, topic := range c.TargetTopics {
		if alias, isOfCheckpoints := strings.CutSuffix(topic, suffix); isOfCheckpoints {
			feeders = append(feeders, alias)
		}
	}
	for _, alias := range feeders {
		hasFlow := len(model.FlowsBetween(alias, id.Source))+len(model.FlowsBetween(id.Source, alias)) > 0
		isLinked := hasFlow || sorted.Contains(c.SourceTopics, alias+suffix)
		if isLinked && alias != id.Source && alias != id.Target {
			return alias
		}
	}
	return ""
}

// FindTopics sets copies and successors. A flow that is at work already has chosen its topics, and gets only needed ones.
func (c *Change) FindTopics(isNeeded func(topic string) bool) {
	f, policy := c.Topics.Flow, c.Topics.Policy()
	if !policy.KeepsNames() && !policy.PrefixesNames() {
		return
	}
	isAtWork := c.Running != nil && slices.ContainsFunc(c.SourceTopics, c.Running.IsReplicatedTopic)
	isOpen := func(topic string) bool {
		isCycle, _ := policy.IsCycle(topic, f.Target)
		isInternal := f.IsKafkaOrMM2InternalTopic(topic) || f.IsNeverReplicatedTopic(topic)
		isStarted := c.Running != nil && c.Running.IsReplicatedTopic(topic)
		return !isCycle && !isInternal && !isStarted && (!isAtWork || isNeeded(topic))
	}
	for _, topic := range c.TargetTopics {
		original, isOfEarlier := policy.OriginOn(c.EarlierSource, topic)
		isOfEarlier = isOfEarlier && policy.PrefixesNames()
		if isOfEarlier && isOpen(original) {
			c.Successors = append(c.Successors, original)
		}
		switch isOnBoth := (isOfEarlier || policy.KeepsNames()) && sorted.Contains(c.SourceTopics, topic); {
		case !isOnBoth || !isOpen(topic):
		case mm2.HasConnectStorageName(topic):
			c.LeftOut = append(c.LeftOut, topic)
		default:
			c.Copies = append(c.Copies, topic)
		}
	}
}

// keepsEarlierNames reports whether the earlier flow goes on with its own target topics, which the new flow then leaves out.
func (c *Change) keepsEarlierNames() bool {
	return c.Topics.Policy().PrefixesNames() && c.IsEarlierEnabled && !c.IsSourceLost
}

// CopiesToCompare returns the topics in which the new flow may need start offsets.
func (c *Change) CopiesToCompare() []string {
	if c.keepsEarlierNames() {
		return nil
	}
	return c.Copies
}

// AddTopics decides for each topic whether the new flow replicates it, and from where.
func (c *Change) AddTopics(starts Starts) error {
	topics, keepsNames := slices.Clone(c.Successors), c.Topics.Policy().KeepsNames()
	c.Topics.StartOffsets = map[kafka.TopicPartition]int64{}
	for _, topic := range c.Copies {
		start := starts[topic]
		switch {
		case keepsNames && !c.wasFed(topic, start):
			continue // the target's own topic
		case !keepsNames && (c.keepsEarlierNames() || start.IsComplete):
			c.LeftOut = append(c.LeftOut, topic)
			continue
		case keepsNames || c.IsForRecords: // a group that fails over needs all of a topic under one name
			maps.Copy(c.Topics.StartOffsets, ofplan.ByPartition(map[string][]int64{topic: start.Offsets}))
		}
		topics = append(topics, topic)
	}
	for _, topic := range sorted.Set(topics) {
		if err := c.Topics.AddTopic(topic); err != nil {
			return err
		}
	}
	c.Topics.Missing = sorted.Set(topics) // the file may have them already, while MirrorMaker 2 has not started with it
	c.AwaitsTopics = !slices.ContainsFunc(topics, func(topic string) bool { return sorted.Contains(c.SourceTopics, topic) })
	if c.IsEarlierEnabled {
		c.planEndOfEarlier(keepsNames)
	}
	return nil
}

// wasFed reports whether the earlier flow has replicated a topic. Equal records do not show that alone, since two applications
// may begin their topics alike. An exclusion by name does not count: the first part of the fix makes that.
func (c *Change) wasFed(topic string, start Start) bool {
	if c.Earlier == nil {
		return start.hasRecords() && c.Topics.Flow.SourceTopicFilterDecision(topic).Passes
	}
	decision := c.Earlier.SourceTopicFilterDecision(topic)
	wasFoundBeforeClosing := mm2.IsClosingEntry(decision.Pattern) && start.hasRecords()
	return decision.Passes || decision.Excluded && (decision.Pattern == repair.LiteralPattern(topic) || wasFoundBeforeClosing)
}

func (c *Change) planEndOfEarlier(keepsNames bool) {
	if keepsNames {
		c.TakenOver = nameset.Filter(c.Topics.Missing, c.Earlier.IsReplicatedTopic)
	}
	others := c.TargetTopics
	if keepsNames {
		others = nameset.Without(others, sorted.Set(slices.Concat(c.Topics.Missing, c.LeftOut)))
	}
	for _, topic := range others {
		if original, isReplica := c.Earlier.SourceTopicOf(topic); isReplica && c.Earlier.IsReplicatedTopic(original) {
			c.Kept = append(c.Kept, original)
		}
	}
	c.EndsEarlier = c.IsSourceLost || keepsNames && len(c.Kept) == 0
}
