package cutover

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// copiedSettings are the topic settings that decide which records a topic accepts and keeps.
var copiedSettings = []string{
	"cleanup.policy",
	"max.message.bytes",
	"message.timestamp.type",
	"retention.bytes",
	"retention.ms",
}

// missingTopicsOf returns, by group, the topics that producers would write on the target, and that do not exist there.
func missingTopicsOf(p *plan.Plan) map[string][]string {
	return topicsOfCaveat(p, plan.CaveatMissingProducerTopics)
}

// missingConsumedTopics returns the topics of missingTopicsOf whose producers move, and those whose producers stay.
func (r *route) missingConsumedTopics(p *plan.Plan) (moving, staying []string) {
	topics := sorted.Set(slices.Concat(slices.Collect(maps.Values(missingTopicsOf(p)))...))
	staying = filter(topics, func(topic string) bool { return r.roleOf(topic) == history.ProducersStay })
	return without(topics, staying), staying
}

// laterTopicsNotes returns a note on the topics that the target needs only once the producers follow their consumers.
func (r *route) laterTopicsNotes(p *plan.Plan) []string {
	_, staying := r.missingConsumedTopics(p)
	if len(staying) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%q lacks %s, which the producers would write if they follow later. "+
		"If they may, create that now, so that the groups get an offset there.", r.toInfo.Alias, flow.JoinTruncated(staying, 5))}
}

// missingTopicsObstacle returns an obstacle (a reason not to move yet) for the topics that producers will not find on
// the target. For example, MirrorMaker 2 creates "a.orders" there, but the producers will write to "orders". A broker
// accepts no committed offset for a topic that does not exist.
func (r *route) missingTopicsObstacle(p *plan.Plan, facts planFacts) []Obstacle {
	consumed, unconsumed := r.topicsToCreate(p, facts)
	topics := sorted.Set(slices.Concat(consumed, unconsumed))
	if len(topics) == 0 {
		return nil
	}
	var impacts []string
	if len(consumed) > 0 || slices.ContainsFunc(unconsumed, r.hasGroupsAhead) {
		impacts = append(impacts, "A group with auto.offset.reset=latest skips the records that reach these topics before the "+
			"group starts.")
	}
	if len(unconsumed) > 0 {
		impacts = append(impacts, "A producer fails until its topic exists.")
	}
	commands := createTopicCommands(p, facts, topics)
	fix := textFix("Create these topics before you run the cutover.")
	if slices.ContainsFunc(topics, r.hasGroupsAhead) {
		fix.Text += " Then restart the groups that have moved earlier, so that they find the topics while those are empty."
	}
	fix.Steps = []finding.FixStep{{Text: "create the topics", Command: strings.Join(commands, " &&\n")}}
	return []Obstacle{{
		ID:     MissingTopics,
		Title:  fmt.Sprintf("Topics that your producers will write to are missing on %q", r.toInfo.Alias),
		Topics: topics,
		Cause: "after the move, your producers write to these topics, but MirrorMaker 2 does not create them. " +
			"It creates only topics whose names begin with a cluster alias. No group offset can be set in a missing " +
			"topic",
		Impact:       strings.Join(impacts, " "),
		Fix:          fix,
		IsAcceptable: true,
	}}
}

// topicsToCreate returns the topics that the moving producers would not find on the target. Those that no group in the plan
// consumes need no offset, so it is enough if the brokers create them on demand, unless groups that have moved earlier wait for them.
func (r *route) topicsToCreate(p *plan.Plan, facts planFacts) (consumed, unconsumed []string) {
	consumed, _ = r.missingConsumedTopics(p)
	return consumed, filter(facts.absentTopics, func(topic string) bool { return !facts.createsOnDemand || r.hasGroupsAhead(topic) })
}

// absentTopics returns those of the topics that the cluster is known to lack.
func (c *cluster) absentTopics(ctx context.Context, topics []string) (absent []string) {
	if len(topics) == 0 {
		return nil
	}
	metadata, err := c.client.Metadata(ctx, topics)
	if err != nil {
		return nil // the move's next observation of the cluster reports that
	}
	for _, t := range metadata.Topics {
		if wire.ErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition {
			absent = append(absent, t.Name)
		}
	}
	return absent
}

// copiedSettingsOf returns, by topic, those of the copiedSettings that differ from the default, as "key=value".
func (c *cluster) copiedSettingsOf(ctx context.Context, topics []string) map[string][]string {
	settings := map[string][]string{}
	for topic, described := range c.client.DescribeTopicConfigs(ctx, topics, copiedSettings...) {
		for _, e := range described.Entries {
			if e.Value != nil && !e.Default {
				settings[topic] = append(settings[topic], e.Name+"="+*e.Value)
			}
		}
	}
	return settings
}

// hasGroupsAhead reports whether consumers of a topic have moved to the target before its producers.
func (r *route) hasGroupsAhead(topic string) bool {
	return len(r.history.GroupsAheadOf(r.fromInfo.Alias, topic)) > 0
}

// unconsumedProducerTopics returns the plan's topics without a group whose producers move, and that MirrorMaker 2
// replicates under another name. It omits those that Kafka Streams creates itself.
func (r *route) unconsumedProducerTopics(p *plan.Plan) (topics []string) {
	isConsumed, isMoving := map[string]bool{}, map[string]bool{}
	for g, row := range p.Rows() {
		isConsumed[row.Topic], isMoving[g.Group] = true, true
	}
	for _, t := range r.withRoles(topicMoves(p)) {
		_, isChangelog := kafka.ChangelogOwner(t.Topic, func(id string) bool { return isMoving[id] })
		isOfStreams := isChangelog || kafka.HasRepartitionSuffix(t.Topic)
		hasProducers := t.Producers == history.ProducersMove && !r.isFilledFromElsewhere(t.Topic)
		if hasProducers && t.IsToReplica() && !isConsumed[t.Topic] && !isOfStreams {
			topics = append(topics, t.Topic)
		}
	}
	return topics
}

// createsTopicsOnDemand is false if the setting cannot be read.
func (c *cluster) createsTopicsOnDemand(ctx context.Context) bool {
	const key = "auto.create.topics.enable"
	return slices.ContainsFunc(c.client.DescribeOneBrokerConfigs(ctx, key).Entries, func(e wire.ConfigEntry) bool {
		return e.Name == key && e.Value != nil && *e.Value == "true"
	})
}

// replicasOf returns, for each of the sorted source topics, its name on the target and its number of partitions.
func replicasOf(p *plan.Plan, topics []string) (remote map[string]string, partitions map[string]int32) {
	remote, partitions = map[string]string{}, map[string]int32{}
	for _, e := range p.LogEnds {
		if topic := e.From.Topic; sorted.Contains(topics, topic) {
			remote[topic], partitions[topic] = e.To.Topic, max(partitions[topic], e.From.Partition+1)
		}
	}
	for _, row := range p.Rows() {
		if sorted.Contains(topics, row.Topic) {
			remote[row.Topic] = row.TargetTopic
			partitions[row.Topic] = max(partitions[row.Topic], row.Partition+1)
		}
	}
	return remote, partitions
}

// createTopicCommands returns the commands that create topics on the target. Each gets the partition count and the
// settings of its replicated counterpart ("a.orders" for "orders"), which can be read even if the source is lost.
func createTopicCommands(p *plan.Plan, facts planFacts, topics []string) (commands []string) {
	remote, partitions := replicasOf(p, topics)
	target := flow.ClusterByAlias(&snapshot.Snapshot{Clusters: []snapshot.Cluster{facts.target}}, facts.target.Alias)
	for _, topic := range topics {
		args := fmt.Sprintf("--create --if-not-exists --topic %s --partitions %d", finding.ShellQuote(topic), max(1, partitions[topic]))
		for _, setting := range facts.settings[remote[topic]] {
			args += " --config " + finding.ShellQuote(setting)
		}
		commands = append(commands, repair.TopicsCommand(repair.AsAdmin(target), args))
	}
	return commands
}
