package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var streamsState = check.Check{Code: codes.StreamsStateMissing, Granularity: finding.PerGroup, Applies: flow.AnyPartitionPassesFilters, Run: findStreamsState, SplitBy: finding.PerGroup, Fixes: fixStreamsState}

func changelogsByGroup(f *flow.Flow) map[string][]string {
	out := map[string][]string{}
	for _, t := range f.Src.Topics().ValueOr(nil) {
		if group, ok := kafka.ChangelogOwner(t.Name, func(id string) bool { return f.Src.Group(id) != nil }); ok {
			out[group] = append(out[group], t.Name)
		}
	}
	return out
}

const kindRenamed = "renamed"

// findStreamsState reports a Kafka Streams application that would resume on the target without the state that belongs to its offsets.
func findStreamsState(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var excluded, renamed []string
	for _, topic := range flow.CachePerFlow(f, "changelogs", changelogsByGroup)[s.Group] {
		switch d := f.SourceTopicFilterDecision(topic); {
		case f.Dst.GroupHasMembers(s.Group):
		case d.Known && !d.Passes:
			excluded = append(excluded, topic)
		case f.TargetTopicName(topic) != topic && !f.HasTransforms():
			renamed = append(renamed, topic)
		}
	}
	fd := &finding.Finding{Detail: excluded,
		Consequence:     "On " + f.Target + " it would resume at its offsets with empty state stores, so its aggregates and joins would be wrong.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Dst, "topics named "+s.Group+"-…-changelog")}}
	switch {
	case len(excluded) > 0:
		fd.Observed = finding.NamedValues{{Name: "changelogs", Value: flow.JoinTruncated(excluded, 5)}}
		fd.Cause = fmt.Sprintf("the application's offsets are synced, but its changelog %s is not replicated: %s", excluded[0], f.SourceTopicFilterDecision(excluded[0]).ExclusionReason("topic name"))
		if f.Model.LookupTopic(f.Dst, excluded[0]).State() != snapshot.Absent || !f.IsStreamsApplication(s.Group) {
			fd.Severity = finding.Warning // something else may fill it, or the name is a coincidence
		}
	case len(renamed) > 0:
		fd.Kind, fd.Severity = kindRenamed, finding.Warning
		fd.Observed = finding.NamedValues{{Name: "changelogs", Value: flow.JoinTruncated(renamed, 5)}}
		fd.Cause = fmt.Sprintf("the changelog %s is replicated as %s, but Kafka Streams restores its state only from a topic of the original name", renamed[0], f.TargetTopicName(renamed[0]))
	default:
		return nil
	}
	return fd
}

func fixStreamsState(x check.MergedFinding) []repair.Fix {
	f, group := x.Flow, x.Subjects[0].Group
	fix := repair.Fix{Text: "Replicate the application's changelog and repartition topics under their own names, in a flow with IdentityReplicationPolicy."}
	if excluded, _ := x.Finding.Detail.([]string); f.TargetTopicName(group) == group {
		fix = repair.Fix{Text: "Include its changelogs in the topic filter, and its repartition topics unless they are consumed to the end.",
			WaitMs: f.TopicDiscoveryDeadlineMs(), Steps: repair.IncludeInFilterSteps(f, excluded, f.SourceTopicFilterDecision)}
	}
	fix.Text += " State and offsets match only after a clean shutdown and once replication has caught up."
	return []repair.Fix{fix,
		{Text: "Rebuild the state on " + f.Target + " instead, if its input topics are complete there: add " + group + " to groups.exclude, and run kafka-streams-application-reset.sh there before the application starts."}}
}
