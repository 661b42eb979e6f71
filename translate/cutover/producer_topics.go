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
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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
	missing := map[string][]string{}
	for _, c := range p.Caveats {
		for _, s := range c.Subjects {
			if c.Kind == plan.CaveatMissingProducerTopics {
				missing[s.Group] = append(missing[s.Group], s.Topic)
			}
		}
	}
	return missing
}

// missingTopicsObstacle returns an obstacle (a reason not to move yet) for the topics that producers will not find on
// the target. For example, MirrorMaker 2 creates "a.orders" there, but the producers will write to "orders". A broker
// accepts no committed offset for a topic that does not exist.
func (r *route) missingTopicsObstacle(ctx context.Context, p *plan.Plan) []Obstacle {
	missing := missingTopicsOf(p)
	topics := sortedSet(slices.Concat(slices.Collect(maps.Values(missing))...))
	if len(topics) == 0 {
		return nil
	}
	commands := r.createTopicCommands(ctx, p, topics)
	fix := textFix("Create these topics before you run the cutover.")
	fix.Steps = []finding.FixStep{{Text: "create the topics", Command: strings.Join(commands, " &&\n")}}
	return []Obstacle{{
		ID:     MissingTopics,
		Title:  fmt.Sprintf("Topics that your producers will write to are missing on %q", r.toInfo.Alias),
		Topics: topics,
		Cause: "after the move, your producers write to these topics, but MirrorMaker 2 does not create them. " +
			"It creates only topics whose names begin with a cluster alias. No group offset can be set in a missing " +
			"topic",
		Impact: "A group with auto.offset.reset=latest skips the records that reach these topics before the " +
			"group starts.",
		Fix:          fix,
		IsAcceptable: true,
	}}
}

// createTopicCommands returns the commands that create topics on the target. Each gets the partition count and the
// copiedSettings of its replicated counterpart ("a.orders" for "orders"), which can be read even if the source is lost.
func (r *route) createTopicCommands(ctx context.Context, p *plan.Plan, topics []string) []string {
	remote, partitions := map[string]string{}, map[string]int32{}
	for _, row := range p.Rows() {
		if sortedContains(topics, row.Topic) {
			remote[row.Topic] = row.TargetTopic
			partitions[row.Topic] = max(partitions[row.Topic], row.Partition+1)
		}
	}

	settings := r.to.client.DescribeTopicConfigs(ctx, slices.Collect(maps.Values(remote)), copiedSettings...)
	cluster := r.Session.AccessTo(r.toInfo.Alias)
	target := flow.ClusterByAlias(&snapshot.Snapshot{Clusters: []snapshot.Cluster{cluster}}, cluster.Alias)

	var commands []string
	for _, topic := range topics {
		args := fmt.Sprintf("--create --if-not-exists --topic %s --partitions %d",
			finding.ShellQuote(topic), max(1, partitions[topic]))
		for _, e := range settings[remote[topic]].Entries {
			if e.Value != nil && !e.Default {
				args += " --config " + finding.ShellQuote(e.Name+"="+*e.Value)
			}
		}
		commands = append(commands, repair.TopicsCommand(repair.AsAdmin(target), args))
	}
	return commands
}
