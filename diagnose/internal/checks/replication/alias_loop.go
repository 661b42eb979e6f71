package replication

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var aliasLoop = check.Check{Code: codes.FailbackReinjects, SkipReason: topicListUnknownReason}.OnFlow(findAliasLoop)

// findAliasLoop reports topics that were replicated back to the cluster they came from. MirrorMaker 2 detects a cycle by
// finding the target's alias in a topic name. That fails if two deployments each call their own cluster "target" and the
// other one "source".
func findAliasLoop(f *flow.Flow) check.Problem {
	var returned []string
	var unread *snapshot.UnknownReason
	hasUnreturnedRecords := false
	for _, t := range f.Src.Topics.OrZero() {
		if f.IsKafkaOrMM2InternalTopic(t.Name) || strings.HasSuffix(t.Name, mm2.HeartbeatsTopic) {
			continue
		}
		onTarget := f.TargetTopicName(t.Name)
		backOnSource := f.TargetTopicName(onTarget)
		if onTarget != t.Name && f.Dst.Topic(onTarget) != nil && f.Src.Topic(backOnSource) != nil {
			returned = append(returned, backOnSource)
			hasUnreturnedRecords = hasUnreturnedRecords || isLonger(f.Dst.Topic(onTarget), f.Src.Topic(backOnSource))
			unread = cmp.Or(unread, logEndFailure(f.Dst.Topic(onTarget)), logEndFailure(f.Src.Topic(backOnSource)))
		}
	}
	if len(returned) == 0 {
		return findNestedPrefixes(f)
	}
	slices.SortFunc(returned, func(a, b string) int { return len(a) - len(b) })
	switch isAtRest := hasWriterOnSourceStopped(f) || haveStoppedGrowing(f, returned); {
	case hasUnreturnedRecords && isAtRest:
		return loopLeftovers{flow: f, names: returned}
	case hasUnreturnedRecords:
		return returnedTopics{flow: f, names: returned, unread: writerStateFailure(f)}
	case isAtRest:
		return returnedTopics{flow: f, names: returned, unread: unread}
	}
	return returnedTopics{flow: f, names: returned}
}

// findNestedPrefixes reports a topic whose name begins with the source's alias three times, such as a.a.a.orders. It
// needs the topic list of only one cluster. Two repetitions are not enough, because an application may name its topics
// after its cluster.
func findNestedPrefixes(f *flow.Flow) check.Problem {
	prefix, threeTimes := topicPrefix(f), nestedPrefix(f)
	if prefix == "" {
		return nil
	}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		for _, t := range c.Topics.OrZero() {
			if strings.HasPrefix(t.Name, threeTimes) && c.Topic(t.Name[len(prefix):]) != nil {
				return nestedPrefixes{flow: f, cluster: c, topic: t.Name}
			}
		}
	}
	return nil
}

func topicPrefix(f *flow.Flow) string  { return strings.TrimSuffix(f.TargetTopicName("x"), "x") }
func nestedPrefix(f *flow.Flow) string { return strings.Repeat(topicPrefix(f), 3) }

func topicListUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, c := range []*flow.Cluster{s.Flow.Src, s.Flow.Dst} {
		if c.Topics.Unknown() && findNestedPrefixes(s.Flow) == nil {
			return cmp.Or(c.Topics.Reason(), &snapshot.UnknownReason{
				Code: snapshot.ReasonNotAsked, Cluster: c.Alias, API: "Metadata", Why: "the topic list was not requested",
			})
		}
	}
	return nil
}

// returnedTopics are topics that were replicated from the source to the target, and from there back to the source.
type returnedTopics struct {
	flow  *flow.Flow
	names []string // the shortest first
	// unread is set if there is one sign that the loop has ended, and the other could not be read.
	unread *snapshot.UnknownReason
}

func (p returnedTopics) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug: slugs.AliasLoop,
		Cause: fmt.Sprintf("%s on %s was replicated back to its origin by another MirrorMaker 2. Both setups use the "+
			"alias %s for their own source cluster, so neither detects the loop",
			p.names[0], f.Source, f.Source),
		Consequence: "Replicated topics are replicated again endlessly: topics, traffic and storage grow on both " +
			"clusters until they are full.",
	}
	if p.unread != nil {
		fd.Severity = finding.Warning
		fd.Cause += ". It is unknown whether the loop still runs: " + p.unread.String()
	}
	fd.AddEvidence("came back to "+f.Source, p.names[0])
	fd.AddEvidence("topics that came back", len(p.names))
	fd.AddEvidence("longest so far", p.names[len(p.names)-1])
	fd.Confirm(repair.ListTopicsCommand(f.Src, "names that begin with "+f.Source+" twice"))
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "the same"))
	return fd
}

func (p returnedTopics) Fixes(check.MergedFinding) []repair.Fix {
	text := "Give each cluster a unique alias and use it in the configuration of both sites (such as east and west, " +
		"not source and target). Until then, stop one of the two directions."
	rename := repair.ManualStep{
		Text: "change the two aliases, here and in the configuration of the other site, to names that refer to the " +
			"same cluster in both",
	}
	deleteTopics := repair.DeleteUnusedTopicStep{
		Text:    "delete the re-replicated topics on both clusters once nothing consumes them",
		Undo:    "none; the records remain in the original topic",
		Cluster: p.flow.Src,
		Topic:   p.names[0],
	}
	return repair.MM2Fix(text, 0, repair.WrapInStopAndStart(flow.SourceAndCheckpointConnectors, rename, deleteTopics)...)
}

// nestedPrefixes is a topic with a name such as a.a.a.orders.
type nestedPrefixes struct {
	flow    *flow.Flow
	cluster *flow.Cluster
	topic   string
}

func (p nestedPrefixes) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:     slugs.AliasLoop,
		Severity: finding.Warning,
		Cause: fmt.Sprintf("%s has been replicated from %s again and again. Unless the topic came through a chain of "+
			"clusters, MirrorMaker 2 reads, or once read, its own output. Either its worker is attached to the "+
			"source (MM2D-211), both addresses lead to one cluster (MM2D-122), or another MirrorMaker 2 replicates "+
			"back under the same alias", p.topic, f.Source),
		Consequence: "While the loop lasts, topics are replicated again endlessly, and the intended target may get " +
			"nothing.",
		Kind: "nested prefixes",
	}
	fd.AddEvidence("topic on "+p.cluster.Alias, p.topic)
	fd.Confirm(repair.ListTopicsCommand(f.Src, "names that begin with "+f.Source), repair.ListTopicsCommand(f.Dst, "the same"))
	return fd
}

func (p nestedPrefixes) Fixes(check.MergedFinding) []repair.Fix {
	f, prefix := p.flow, nestedPrefix(p.flow)
	text := "If ever longer topic names still appear, stop MirrorMaker 2. Attach its worker to the target (the " +
		"worker's bootstrap.servers; on Strimzi, connectCluster). Check that the two addresses lead to different " +
		"clusters, and give each cluster one alias of its own. Then, unless they came through a chain of clusters, " +
		"delete the topics whose names begin with `" + prefix + "` on both clusters once nothing consumes them."
	effects := slices.Concat(repair.OnFlow(gate.Stop, f), repair.OnTopicsWithPrefix(gate.Delete, prefix, f.Src, f.Dst))
	return []repair.Fix{{Text: text, Effects: effects}}
}
