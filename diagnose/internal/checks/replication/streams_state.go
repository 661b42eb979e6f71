package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

var streamsState = check.Check{
	Code:    codes.StreamsStateMissing,
	SplitBy: finding.PerGroup,
	Applies: flow.AnyPartitionPassesFilters,
}.OnGroup(findMissingStreamsState)

var changelogsCache flow.Cache[map[string][]string]

// findMissingStreamsState reports a Kafka Streams application that would resume on the target without the state that belongs
// to its offsets. It restores its state stores from changelog topics whose names follow from its application.id.
func findMissingStreamsState(f *flow.Flow, group string) check.Problem {
	changelogs := changelogsCache.PerFlow(f, changelogsByGroup)[group]
	if len(changelogs) == 0 || f.Dst.GroupHasMembers(group) {
		return nil
	}
	p := missingStreamsState{flow: f, group: group}
	for _, topic := range changelogs {
		switch {
		case f.SourceTopicFilterDecision(topic).IsExcluded():
			p.excluded = append(p.excluded, topic)
		case f.TargetTopicName(topic) != topic && !f.HasTransforms():
			p.renamed = append(p.renamed, topic)
		}
	}
	if len(p.excluded)+len(p.renamed) == 0 {
		return nil
	}
	return p
}

func changelogsByGroup(f *flow.Flow) map[string][]string {
	isGroup := func(id string) bool { return f.Src.Group(id) != nil }
	changelogs := map[string][]string{}
	for _, t := range f.Src.Topics.OrZero() {
		if group, ok := kafka.ChangelogOwner(t.Name, isGroup); ok {
			changelogs[group] = append(changelogs[group], t.Name)
		}
	}
	return changelogs
}

// missingStreamsState lists the changelog topics that an application would not find on the target.
type missingStreamsState struct {
	flow  *flow.Flow
	group string
	// excluded lists changelogs that are not replicated. If there are any, the finding describes them instead of those
	// in renamed.
	excluded []string
	renamed  []string // replicated under another name
}

func (p missingStreamsState) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Consequence: "On " + f.Target + " the application would resume at its offsets with empty state stores, so " +
			"its aggregates and joins would be wrong.",
	}
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "topics named "+p.group+"-…-changelog"))
	if len(p.excluded) == 0 {
		fd.Kind, fd.Severity = "renamed", finding.Warning
		fd.AddEvidence("changelogs", flow.JoinTruncated(p.renamed, 5))
		fd.Cause = fmt.Sprintf("the changelog %s is replicated as %s, but Kafka Streams restores its state only from "+
			"a topic of the original name", p.renamed[0], f.TargetTopicName(p.renamed[0]))
		return fd
	}
	first := p.excluded[0]
	fd.AddEvidence("changelogs", flow.JoinTruncated(p.excluded, 5))
	fd.Cause = fmt.Sprintf("the application's offsets are synced, but its changelog topic %s is not replicated. "+
		"The reason is that %s",
		first, f.SourceTopicFilterDecision(first).ExclusionReason("topic name"))
	if !f.Dst.LookupTopic(first).Absent() || !f.IsStreamsApplication(p.group) {
		// The changelog may exist on the target and be filled by something else, or the group may not be a Kafka
		// Streams application at all.
		fd.Severity = finding.Warning
	}
	return fd
}

func (p missingStreamsState) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	replicate := repair.Fix{
		Text: "Replicate the application's changelog and repartition topics under their own names, in a flow with " +
			"IdentityReplicationPolicy.",
	}
	if keepsNames := f.TargetTopicName(p.group) == p.group; keepsNames {
		replicate = repair.Fix{
			Text: "Replicate the application's changelog topics. Also replicate its repartition topics, unless " +
				"they are fully consumed.",
			WaitMs: f.TopicDiscoveryDeadlineMs(),
		}
		replicate = repair.IncludeTopics(replicate, f, p.excluded, f.SourceTopicFilterDecision)
	}
	replicate.Text += " The state on " + f.Target + " matches the group's offsets only after the application has " +
		"stopped cleanly and replication has caught up."
	rebuild := repair.Fix{
		Text: "Rebuild the state on " + f.Target + " instead, if the application's input topics are complete there. " +
			"Add " + p.group +
			" to groups.exclude, and run kafka-streams-application-reset.sh on the target before the application " +
			"starts.",
	}
	return []repair.Fix{replicate, rebuild}
}
