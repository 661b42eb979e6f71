package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var streamsBacklog = check.Check{
	Code:    codes.StreamsStateMissing,
	SplitBy: finding.PerGroup,
	Applies: flow.AnyPartitionPassesFilters,
}.OnGroup(findLostBacklog)

// findLostBacklog reports a Kafka Streams application that would resume its input on the target behind records which it has
// only written to an excluded repartition topic.
func findLostBacklog(f *flow.Flow, group string) check.Problem {
	backlog := outcome.ExcludedBacklogOf(f, group)
	if backlog.Fate != outcome.BacklogExceedsReplay {
		return nil
	}
	return lostBacklog{f, group, backlog}
}

type lostBacklog struct {
	flow    *flow.Flow
	group   string
	backlog outcome.ExcludedBacklog
}

func (p lostBacklog) Finding() *finding.Finding {
	f, first := p.flow, p.backlog.Topics[0]
	fd := &finding.Finding{
		Title:    "A failover may lose the backlog of a repartition topic",
		Kind:     "repartition backlog",
		Severity: finding.Warning,
		Cause: fmt.Sprintf("the application lags in its repartition topic %s, which is not replicated. The reason is that %s",
			first, f.CheckpointTopicFilterDecision(first).ExclusionReason("topic name")),
		Consequence: fmt.Sprintf("It has committed the input of that backlog, and would not consume enough of it again on %s. "+
			"A failover may lose %s.", f.Target, p.backlog.Records().WithNoun("record")),
	}
	fd.AddEvidence("repartition topics", flow.JoinTruncated(p.backlog.Topics, 5))
	fd.AddEvidence("consumer lag", p.backlog.Offsets)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.group))
	return fd
}

func (p lostBacklog) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	drain := repair.Fix{Text: "Before a failover, let the application consume its repartition topics to their end on " + f.Source + "."}
	if keepsNames := f.TargetTopicName(p.group) == p.group; !keepsNames { // the application would not read the target topic
		return []repair.Fix{drain}
	}
	replicate := repair.Fix{Text: "Replicate the application's repartition topics.", WaitMs: f.TopicDiscoveryDeadlineMs()}
	return []repair.Fix{repair.IncludeTopics(replicate, f, p.backlog.Topics, f.SourceTopicFilterDecision), drain}
}
