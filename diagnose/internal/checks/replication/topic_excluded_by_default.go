package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var excludedByDefault = check.Check{
	Code:        codes.TopicExcludedByDefault,
	Granularity: finding.PerTopic,
	SplitBy:     finding.PerTopic,
}.OnRow(findUnintendedExclusion)

// findUnintendedExclusion reports a consumed or wanted topic that only the default of topics.exclude leaves out. That default is
// meant for internal topics, but also matches names such as orders-internal.
func findUnintendedExclusion(row flow.GroupPartition) check.Problem {
	if !row.IsExcludedUnintentionally() {
		return nil
	}
	return unintendedExclusion{row}
}

type unintendedExclusion struct{ row flow.GroupPartition }

func (p unintendedExclusion) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	decision := f.SourceTopicFilterDecision(row.Topic)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("group %s consumes topic %s, but %s",
			row.Group, row.Topic, decision.ExclusionReason("topic name")),
		Consequence: fmt.Sprintf("Neither the records nor the group offsets of %s are on %s.", row.Topic, f.Target),
	}
	fd.AddEvidence(decision.Entry.Key, decision.Entry.Value)
	if row.Group == "" {
		fd.Title = "A topic is excluded by the default topics.exclude"
		fd.Cause = fmt.Sprintf("`topics` includes topic %s, but %s", row.Topic, decision.ExclusionReason("topic name"))
		fd.Consequence = fmt.Sprintf("The records of %s are not on %s.", row.Topic, f.Target)
	} else {
		fd.AddEvidence("group", row.Group)
	}
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "that "+row.TargetTopicName+" does not exist"))
	if f.IsNeverReplicatedTopic(row.Topic) {
		fd.Cause += ". Changing the filter does not help: up to version 3.9, MirrorMaker 2 never replicates a topic " +
			"whose name looks internal"
	}
	return fd
}

func (p unintendedExclusion) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	if f.IsNeverReplicatedTopic(p.row.Topic) {
		return internalNameFix(f)
	}
	steps := repair.IncludeInFilterSteps(f, []string{p.row.Topic}, f.SourceTopicFilterDecision)
	return repair.MM2Fix("Change topics.exclude so that it no longer matches this topic.", f.TopicDiscoveryDeadlineMs(),
		steps...)
}

// internalNameFix is the fix for an application's topic that the replication policy takes for an internal one.
func internalNameFix(f *flow.Flow) []repair.Fix {
	text := "Upgrade MirrorMaker 2 to version 4.0 or later, which also replicates topics whose names end in " +
		".internal or -internal (KIP-1074)."
	upgrade := repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), repair.UpgradeStep(mm2.NarrowInternalNames.Since))
	return append(upgrade, repair.Fix{
		Text: "Use a different topic name, or write a replication policy that overrides isInternalTopic. With such a " +
			"policy, topics.exclude must not match the topic either.",
	})
}
