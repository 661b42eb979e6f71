package checkpoints

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var topicFilter = check.Check{
	Code:          codes.GroupTopicFilteredOut,
	Granularity:   finding.PerGroup,
	RequiredFacts: finding.EffectiveSettings,
}.OnSubject(findFilteredTopics)

// findFilteredTopics reports a group of which the topic filter excludes all topics, or all that the user has named. Such a group is
// out of scope, unless it was asked about. findLackedTopic reports a group that has replicated topics too.
func findFilteredTopics(_ *flow.Model, s flow.CheckSubject) check.Problem {
	f := s.Flow
	if !f.GroupFilterDecision(s.Group).IsIncluded() || hasTopicThatPasses(f, s.Group) && !f.SelectedByFlag.Topics {
		return nil
	}
	var excluded []flow.GroupPartition
	for _, row := range f.PartitionsOfGroup(s.Group) {
		if activity.CountStoppedByFilter(row) != nil || standing.RowOf(row).Exclusion == standing.HandedOverUnjudged {
			return nil // findTopicStoppedByFilter or findUnjudgedHandover reports it
		}
		if row.TopicFilterDecision().IsExcluded() && findLackedTopic(row) == nil {
			excluded = append(excluded, row)
		}
	}
	if len(excluded) == 0 {
		return nil
	}
	return filteredTopics{flow: f, group: s.Group, topics: topicsOfRows(excluded)}
}

// FindExcludedTopics takes topics that the user has asked for by name, and reports those that the checkpoint
// connector's topic filter excludes.
func FindExcludedTopics(f *flow.Flow, topics []string) check.Problem {
	excluded := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return !f.CheckpointTopicFilterDecision(topic).IsExcluded()
	})
	if len(excluded) == 0 {
		return nil
	}
	return excludedTopics{f, excluded}
}

// areLeftToOppositeFlow reports whether only the flow in the opposite direction replicates each of the topics.
func areLeftToOppositeFlow(f *flow.Flow, topics []string) tristate.Value {
	all := tristate.Yes
	for _, topic := range topics {
		switch back := activity.IsReplicatedBack(f, topic); {
		case back == tristate.No, f.SourceTopicFilterDecision(topic).Passes:
			return tristate.No
		case back == tristate.Unknown:
			all = tristate.Unknown
		}
	}
	return all
}

// filteredTopics are the topics of a group that the checkpoint connector's topic filter leaves out.
type filteredTopics struct {
	flow   *flow.Flow
	group  string
	topics []string
}

// kindReplicatedBack marks a topic that must stay excluded, because the reverse flow replicates it.
const kindReplicatedBack = "replicated in the opposite direction"

const kindMayBeReplicatedBack = "may be " + kindReplicatedBack

func (p filteredTopics) Finding() *finding.Finding {
	f, names := p.flow, flow.JoinTruncated(p.topics, 5)
	d := f.CheckpointTopicFilterDecision(p.topics[0])
	fd := &finding.Finding{
		Severity: finding.Info,
		Subject: finding.Subject{
			Group: p.group,
			Topic: p.topics[0],
			File:  d.Entry.File,
			Line:  d.Entry.Line,
			Key:   d.Entry.Key,
		},
		Cause: d.ExclusionReason("topic name"),
		Consequence: "The group's offsets for " + names + " are not translated in " + f.Name() +
			". After a failover, the group cannot resume where it stopped.",
	}
	fd.AddEvidence("topics left out", names)
	fd.AddEvidence(d.Entry.Key, d.Entry.Value)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.group))
	switch areLeft := areLeftToOppositeFlow(f, p.topics); {
	case areLeft == tristate.Unknown:
		fd.Kind = kindMayBeReplicatedBack
		fd.Notice = "not replicated to " + f.Target + "; it is unknown whether a flow that is not in the input has the topic"
		fd.Cause += ". The clusters have traces of another flow, whose topics are unknown, so this exclusion may prevent a loop"
	case areLeft == tristate.Yes:
		reverse := loops.OppositeName(f)
		if !loops.IsOppositeRead(f) {
			reverse += ", by its offset syncs,"
		}
		fd.Kind = kindReplicatedBack
		fd.Notice = "not replicated to " + f.Target + ", because " + reverse + " replicates the topic the other way"
		fd.Cause += "; " + reverse + " replicates the topic under the same name, so this exclusion prevents a " +
			"replication loop"
	case f.SelectedByFlag.Topics || f.SelectedByFlag.Groups:
		fd.Severity = finding.Error
	case f.SourceTopicFilterDecision(p.topics[0]).Passes && hasNoGroupsOrTasks(f):
		fd.Severity = finding.Error
		fd.Cause += ". The source connector replicates the topic, but the checkpoint connector is left with no " +
			"groups and no tasks"
	case flow.AlmostMatchesFilter(d.Entry.Value, p.topics[0]):
		fd.Severity = finding.Warning
	}
	return fd
}

func hasNoGroupsOrTasks(f *flow.Flow) bool {
	assigned, known := f.AssignedGroups.Value()
	return known && assigned.Tasks == 0 && countEligibleGroups(f) == 0
}

func (p filteredTopics) Fixes(check.MergedFinding) []repair.Fix {
	return includeTopicsFix(p.flow, p.topics, p.flow.CheckpointTopicFilterDecision)
}

// excludedTopics are topics that the user has named and the checkpoint connector's topic filter leaves out.
type excludedTopics struct {
	flow   *flow.Flow
	topics []string
}

func (p excludedTopics) Finding() *finding.Finding {
	f := p.flow
	d := f.CheckpointTopicFilterDecision(p.topics[0])
	fd := &finding.Finding{
		Severity:    finding.Error,
		Subject:     finding.Subject{Topic: p.topics[0], File: d.Entry.File, Line: d.Entry.Line, Key: d.Entry.Key},
		Cause:       d.ExclusionReason("topic name"),
		Consequence: "No offset for " + flow.JoinTruncated(p.topics, 5) + " is translated in " + f.Name() + ".",
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (p excludedTopics) Fixes(check.MergedFinding) []repair.Fix {
	return includeTopicsFix(p.flow, p.topics, p.flow.CheckpointTopicFilterDecision)
}

func includeTopicsFix(f *flow.Flow, topics []string, decide func(topic string) flow.FilterDecision) []repair.Fix {
	text := "If this topic should be replicated, let the topic filter allow it."
	if f.TargetTopicName(topics[0]) == topics[0] && !f.SourceTopicFilterDecision(topics[0]).Passes {
		text += " The topic would keep its name on " + f.Target + ", so first make sure that nothing replicates it from " +
			f.Target + " to " +
			f.Source + ": that would be a loop."
	}
	fix := repair.Fix{Text: text + remarkOnDisabledSync(f), WaitMs: f.TopicDiscoveryDeadlineMs() + repair.NextCommitWaitMs(f)}
	return []repair.Fix{repair.IncludeTopics(fix, f, topics, decide)}
}
