package replication

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var excludedByDefault = check.Check{Code: codes.TopicExcludedByDefault, Granularity: finding.PerTopic, Run: findExcludedByDefault, SplitBy: finding.PerTopic, Fixes: fixDefaultExclude}

func findExcludedByDefault(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if !s.Row.IsExcludedUnintentionally() {
		return nil
	}
	d := f.SourceTopicFilterDecision(s.Topic)
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: d.Entry.Key, Value: d.Entry.Value}, {Name: "group", Value: s.Group}},
		Cause:           fmt.Sprintf("group %s consumes %s and `topics` includes it, but %s", s.Group, s.Topic, d.ExclusionReason("topic name")),
		Consequence:     fmt.Sprintf("Neither the records nor the group offsets of %s are on %s.", s.Topic, f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Dst, "that "+s.Row.TargetTopicName+" does not exist")},
	}
	if f.IsNeverReplicatedTopic(s.Topic) {
		fd.Cause += "; up to 3.9 the replication policy also takes it for an internal topic, so no filter can let it through"
	}
	return fd
}

// fixInternalName is the fix for an application's topic that the replication policy takes for an internal one.
func fixInternalName(f *flow.Flow) []repair.Fix {
	return append(repair.MM2Fix("Upgrade: from 4.0 on (KIP-1074), only MirrorMaker 2's own topics are internal, not all whose names end in .internal or -internal.",
		repair.RestartToFirstCommitMs(f), repair.UpgradeStep(mm2.V(4, 0, 0))),
		repair.Fix{Text: "Use a different topic name, or a replication policy of your own that overrides isInternalTopic together with a topics.exclude that lets the topic through."})
}

func fixDefaultExclude(x check.MergedFinding) []repair.Fix {
	f, topic := x.Flow, x.FirstGroupPartition().Topic
	if f.IsNeverReplicatedTopic(topic) {
		return fixInternalName(f)
	}
	return repair.MM2Fix("Let this topic through.", f.TopicDiscoveryDeadlineMs(), repair.IncludeInFilterSteps(f, []string{topic}, f.SourceTopicFilterDecision)...)
}
