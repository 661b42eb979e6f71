package obstacle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/producer"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// missingTopics returns an obstacle for the topics that producers will not find on
// the target. For example, MirrorMaker 2 creates "a.orders" there, but the producers will write to "orders". A broker
// accepts no committed offset for a topic that does not exist.
func missingTopics(s *situation.Situation, p *plan.Plan, facts situation.PlanFacts) []cutover.Obstacle {
	consumed, unconsumed := producer.TopicsToCreate(s, p, facts)
	topics := sorted.Set(slices.Concat(consumed, unconsumed))
	if len(topics) == 0 {
		return nil
	}
	var impacts []string
	if len(consumed) > 0 || slices.ContainsFunc(unconsumed, s.HasGroupsAhead) {
		impacts = append(impacts, "A group with auto.offset.reset=latest skips the records that reach these topics before the "+
			"group starts.")
	}
	if len(unconsumed) > 0 {
		impacts = append(impacts, "A producer fails until its topic exists.")
	}
	commands := createTopicCommands(p, facts, topics)
	fix := advice.TextFix("Create these topics before you run the cutover.")
	if slices.ContainsFunc(topics, s.HasGroupsAhead) {
		fix.Text += " Then restart the groups that have moved earlier, so that they find the topics while those are empty."
	}
	fix.Steps = []finding.FixStep{{Text: "create the topics", Command: strings.Join(commands, " &&\n")}}
	return []cutover.Obstacle{{
		ID:     cutover.MissingTopics,
		Title:  fmt.Sprintf("Topics that your producers will write to are missing on %q", s.To.Alias),
		Topics: topics,
		Cause: "after the move, your producers write to these topics, but MirrorMaker 2 does not create them. " +
			"It creates only topics whose names begin with a cluster alias. No group offset can be set in a missing " +
			"topic",
		Impact:       strings.Join(impacts, " "),
		Fix:          fix,
		IsAcceptable: true,
	}}
}

// createTopicCommands returns the commands that create topics on the target. Each gets the partition count and the
// settings of its replicated counterpart ("a.orders" for "orders"), which can be read even if the source is lost.
func createTopicCommands(p *plan.Plan, facts situation.PlanFacts, topics []string) (commands []string) {
	remote, partitions := ofplan.Replicas(p, topics)
	target := flow.ClusterByAlias(&snapshot.Snapshot{Clusters: []snapshot.Cluster{facts.Target}}, facts.Target.Alias)
	for _, topic := range topics {
		args := fmt.Sprintf("--create --if-not-exists --topic %s --partitions %d", finding.ShellQuote(topic), max(1, partitions[topic]))
		for _, setting := range facts.Settings[remote[topic]] {
			args += " --config " + finding.ShellQuote(setting)
		}
		commands = append(commands, repair.TopicsCommand(repair.AsAdmin(target), args))
	}
	return commands
}
