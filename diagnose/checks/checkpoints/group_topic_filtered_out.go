package checkpoints

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var topicFilter = check.Check{Code: codes.GroupTopicFilteredOut, Granularity: finding.PerGroup, RequiredFacts: finding.EffectiveSettings, OptionalFacts: finding.OtherFlows, Run: findTopicFilter, Fixes: check.FixesFromDetail}

// findTopicFilter reports a group whose offsets are not translated because of the topic filter. If only some of its topics are excluded,
// that counts as intended, unless their records are replicated or the user passed --topic.
func findTopicFilter(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if d := f.GroupFilterDecision(s.Group); !d.Known || !d.Passes {
		return nil
	}
	var out []string
	var somePass bool
	for _, row := range f.PartitionsOfGroup(s.Group) {
		d := row.TopicFilterDecision()
		if d.Known && !d.Passes {
			out = append(out, row.Topic)
		} else {
			somePass = true
		}
	}
	slices.Sort(out)
	out = slices.Compact(out)
	isPartly := somePass && !f.SelectedByFlag.Topics
	if isPartly { // if neither records nor offsets of a topic are replicated, it is excluded on purpose
		out = slices.DeleteFunc(out, func(topic string) bool { return !isReplicated(f, topic) })
	}
	if len(out) == 0 {
		return nil
	}
	first := f.CheckpointTopicFilterDecision(out[0])
	fd := &finding.Finding{Severity: finding.Info, Subject: finding.Subject{Group: s.Group, Topic: out[0], File: first.Entry.File, Line: first.Entry.Line, Key: first.Entry.Key},
		Observed:        finding.NamedValues{{Name: "topics left out", Value: flow.JoinTruncated(out, 5)}, {Name: first.Entry.Key, Value: first.Entry.Value}},
		Cause:           first.ExclusionReason("topic name"),
		Consequence:     "The group's offsets for " + flow.JoinTruncated(out, 5) + " are not translated in " + f.Name() + ": after a failover it cannot resume there.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, s.Group)}}
	switch {
	case !slices.ContainsFunc(out, func(topic string) bool { return !wouldLoop(f, topic) }):
		fd.Kind, fd.Notice = kindReplicatedBack, "not replicated to "+f.Target+", because "+f.ReverseFlow().Name()+" replicates the topic the other way"
		fd.Cause += "; " + f.ReverseFlow().Name() + " replicates the topic under the same name, so this exclusion prevents a replication loop"
	case isPartly:
		fd.Severity = finding.Warning
		fd.Cause += "; the source connector replicates the topic but the checkpoint connector excludes it, so only some of the group's offsets are translated"
	case f.SelectedByFlag.Topics || f.SelectedByFlag.Groups:
		fd.Severity = finding.Error
	case f.SourceTopicFilterDecision(out[0]).Passes && f.CheckpointTaskGroups().ValueOr(snapshot.AssignedGroups{Tasks: 1}).Tasks == 0 && countEligibleGroups(f) == 0:
		fd.Severity = finding.Error
		fd.Cause += "; the source connector replicates the topic, but the checkpoint connector is left with no groups and no tasks"
	case flow.AlmostMatchesFilter(first.Entry.Value, out[0]):
		fd.Severity = finding.Warning
	}
	fd.Detail = includeTopics(f, out)
	return fd
}

// isReplicated reports whether a topic passes the source connector's filter and its target topic is not known to be missing.
func isReplicated(f *flow.Flow, topic string) bool {
	d := f.SourceTopicFilterDecision(topic)
	return d.Known && d.Passes && !f.Model.LookupTopic(f.Dst, f.TargetTopicName(topic)).Absent()
}

// kindReplicatedBack marks a topic that must stay excluded, because the reverse flow replicates it.
const kindReplicatedBack = "replicated in the opposite direction"

// wouldLoop reports whether including the topic would start a replication loop (MM2D-407): it keeps its name in both directions, and
// only the reverse flow replicates it so far.
func wouldLoop(f *flow.Flow, topic string) bool {
	reverse := f.ReverseFlow()
	if reverse == nil || f.TargetTopicName(topic) != topic || reverse.TargetTopicName(topic) != topic {
		return false
	}
	back := reverse.SourceTopicFilterDecision(topic)
	return back.Known && back.Passes && !f.SourceTopicFilterDecision(topic).Passes
}

func includeTopics(f *flow.Flow, topics []string) []repair.Fix {
	safe := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool { return wouldLoop(f, topic) })
	if len(safe) == 0 {
		return repair.KafkaFix("Keep the topic excluded while "+f.ReverseFlow().Name()+" replicates it. To reverse its direction, follow the failback steps in mm2doctor explain failover.", 0)
	}
	text := "If this topic should be replicated, include it in the filter" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	if f.TargetTopicName(safe[0]) == safe[0] && !f.SourceTopicFilterDecision(safe[0]).Passes {
		text += " It keeps its name, so first make sure that nothing replicates it from " + f.Target + " to " + f.Source + ": that would be a loop."
	}
	return repair.MM2Fix(text, f.TopicDiscoveryDeadlineMs()+repair.NextCommitWaitMs(f), repair.IncludeInFilterSteps(f, safe, f.CheckpointTopicFilterDecision)...)
}

func ExcludedTopicsFinding(f *flow.Flow, topics []string) *finding.Finding {
	topics = slices.DeleteFunc(slices.Clone(topics), func(t string) bool { d := f.CheckpointTopicFilterDecision(t); return !d.Known || d.Passes })
	if len(topics) == 0 {
		return nil
	}
	d := f.CheckpointTopicFilterDecision(topics[0])
	return &finding.Finding{Severity: finding.Error, Subject: finding.Subject{Topic: topics[0], File: d.Entry.File, Line: d.Entry.Line, Key: d.Entry.Key},
		Cause:           d.ExclusionReason("topic name"),
		Consequence:     "No offset for " + flow.JoinTruncated(topics, 5) + " is translated in " + f.Name() + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f)},
		Detail:          includeTopics(f, topics)}
}
