package replication

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var twoPaths = check.Check{Code: codes.RecordsArriveTwice}.OnFlow(findDetours)

// detour is a topic that the flow replicates, although the target gets its records by a path that is no longer.
// MirrorMaker 2 prevents only cycles (KIP-382), so a mesh of three clusters has both a.orders and b.a.orders on c.
type detour struct {
	onSource, onTarget string
	shortest           string // the other name on the target
}

type detours struct {
	flow    *flow.Flow
	topics  []detour // if there are readers, only those that they read
	readers []string // groups on the target that read both names
}

func findDetours(f *flow.Flow) check.Problem {
	all := listDetours(f)
	if len(all) == 0 {
		return nil
	}
	p, readersOf := detours{flow: f}, readersByTopic(f.Dst)
	for _, d := range all {
		ofBoth := slices.DeleteFunc(slices.Clone(readersOf[d.onTarget]), func(id string) bool {
			return !f.IsGroupSelected(id) || !slices.Contains(readersOf[d.shortest], id)
		})
		if len(ofBoth) > 0 {
			p.topics, p.readers = append(p.topics, d), append(p.readers, ofBoth...)
		}
	}
	slices.Sort(p.readers)
	if p.readers = slices.Compact(p.readers); len(p.readers) == 0 {
		p.topics = all
	}
	return p
}

func listDetours(f *flow.Flow) (found []detour) {
	if !f.EffectiveReplicationPolicy().PrefixesNames() {
		return nil
	}
	type replica struct {
		name string
		hops int
	}
	aliases, shortest := knownAliases(f), map[string]replica{}
	for _, t := range f.Dst.Topics.OrZero() {
		if origin, hops := originOf(f, aliases, t.Name); hops > 0 && (shortest[origin].hops == 0 || hops < shortest[origin].hops) {
			shortest[origin] = replica{t.Name, hops}
		}
	}
	for _, t := range f.Dst.Topics.OrZero() {
		origin, hops := originOf(f, aliases, t.Name)
		if hops < 2 || shortest[origin].name == t.Name || strings.HasSuffix(t.Name, mm2.HeartbeatsTopic) {
			continue
		}
		if onSource, isOfFlow := f.SourceTopicOf(t.Name); isOfFlow && f.IsReplicatedTopic(onSource) {
			found = append(found, detour{onSource, t.Name, shortest[origin].name})
		}
	}
	return slices.DeleteFunc(found, func(d detour) bool { return beginsAfterShorterName(f, d) })
}

// knownAliases returns the clusters of the input, and those whose checkpoints reach the target. Any other prefix may be
// a part of an application's own name, as in eu.orders.
func knownAliases(f *flow.Flow) map[string]bool {
	aliases := map[string]bool{}
	for alias := range f.Model.Clusters {
		aliases[alias] = true
	}
	for _, alias := range standing.FeedersOfTarget(f) {
		aliases[alias] = true
	}
	return aliases
}

// originOf returns the name of a target topic after its first hop, such as a.orders for b.a.orders, and counts its hops.
func originOf(f *flow.Flow, aliases map[string]bool, topic string) (origin string, hops int) {
	policy, passed := f.EffectiveReplicationPolicy(), []string{f.Target}
	for {
		alias, isRemote, _ := policy.TopicSource(topic)
		if !isRemote || !aliases[alias] || slices.Contains(passed, alias) {
			return origin, len(passed) - 1
		}
		origin, passed = topic, append(passed, alias)
		topic, _, _ = policy.UpstreamTopic(topic)
	}
}

// readersByTopic leaves out groups that have never run on the cluster: group offset sync commits under every name.
func readersByTopic(c *flow.Cluster) map[string][]string {
	readers := map[string][]string{}
	for _, g := range c.Groups().OrZero() {
		topics := slices.Clone(g.Subscriptions)
		if len(topics) == 0 && c.GroupHasRun(g.ID) {
			for _, o := range g.Offsets.OrZero() {
				topics = append(topics, o.Topic)
			}
		}
		for _, topic := range slices.Compact(topics) {
			readers[topic] = append(readers[topic], g.ID)
		}
	}
	return readers
}

func (p detours) Finding() *finding.Finding {
	f, first := p.flow, p.topics[0]
	fd := &finding.Finding{
		Subject:     finding.Subject{Topic: first.onSource},
		Cause:       fmt.Sprintf("%s and %s on %s hold the same records", first.shortest, first.onTarget, f.Target),
		Consequence: "A group that reads both names processes every record twice.",
	}
	if more := len(p.topics) - 1; more > 0 {
		fd.Cause += "; likewise for " + finding.CountWithNoun(more, "other topic")
	}
	fd.AddEvidence("replicated again from "+f.Source, flow.JoinTruncated(p.sourceTopics(), 5))
	fd.Confirm(repair.ListTopicsCommand(f.Dst, first.shortest+" and "+first.onTarget))
	if len(p.readers) == 0 {
		fd.Severity, fd.Kind, fd.Notice = finding.Info, check.KindHarmless, fd.Cause
		return fd
	}
	fd.Cause += ". Both names are read by " + flow.JoinTruncated(p.readers, 3)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.readers[0]))
	return fd
}

func (p detours) sourceTopics() []string {
	return lists.Map(p.topics, func(d detour) string { return d.onSource })
}

// Fixes does not exclude the topic from the flow: groups of its source may need that replica for a failover.
func (p detours) Fixes(check.MergedFinding) []repair.Fix {
	first := p.topics[0]
	return repair.KafkaFix("Let each group subscribe to only one name of a topic.", 0, repair.ManualStep{
		Text: fmt.Sprintf("change the subscription so that it matches %s and not %s, and restart the consumers", first.shortest, first.onTarget),
		Undo: "restore the subscription",
	})
}
