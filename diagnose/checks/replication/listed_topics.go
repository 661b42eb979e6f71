package replication

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// listedTopics compares pasted lists of topics when no group is shown. The other checks on topics start from the groups that consume them.
var listedTopics = check.Check{Code: codes.TopicNotReplicated, Granularity: finding.PerFlow, Run: findListedTopics, Fixes: check.FixesFromDetail,
	Applies: func(model *flow.Model, s flow.CheckSubject) bool {
		return model.IsFromPaste() && len(s.Flow.GroupPartitions) == 0
	}}

// KindInternalName is the Kind of a finding about a topic that is never replicated because of its name.
const KindInternalName = "internal-name"

func findListedTopics(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var internal, missing []string
	for _, t := range f.Src.Topics().ValueOr(nil) {
		target, d := f.Dst.LookupTopic(f.TargetTopicName(t.Name)), f.SourceTopicFilterDecision(t.Name)
		switch {
		case target.Known() || f.IsReplicatedFromTarget(t.Name):
		case f.IsNeverReplicatedTopic(t.Name):
			if isRequested(f, t.Name) {
				internal = append(internal, t.Name)
			}
		case target.Absent() && d.Known && d.Passes && !f.IsKafkaOrMM2InternalTopic(t.Name) && !mayHaveOtherName(f, t.Name):
			missing = append(missing, t.Name)
		}
	}
	fd := &finding.Finding{Consequence: "Neither the records nor the group offsets of these topics are on " + f.Target + "."}
	if len(missing) > 0 {
		words := repair.DeploymentPhrasesFor(f)
		fd.AddEvidence("not on "+f.Target, flow.JoinTruncated(missing, 10))
		fd.Severity, fd.Cause = finding.Warning, fmt.Sprintf("`topics` matches %s, but the list of topics on %s has no target topic", flow.JoinTruncated(missing, 3), f.Target)
		fd.Detail = repair.MM2Fix("A new topic is discovered within "+flow.KeyRefreshTopics+". If it is older, check "+words.LogLocation+
			" for errors about it: most often a missing Describe or Create ACL, or a replication.factor above the number of brokers.", f.TopicDiscoveryDeadlineMs())
	}
	if len(internal) > 0 {
		fd.Severity, fd.Kind = finding.Error, KindInternalName
		fd.Cause = fmt.Sprintf("`topics` selects %s, but MirrorMaker 2 treats such a name as an internal topic and never replicates it, regardless of topics.exclude", flow.JoinTruncated(internal, 3))
		fd.Detail = repair.MM2Fix("Rename the topic, or use a replication policy that overrides isInternalTopic. Names that begin with __ or a dot are internal in every release; "+
			"those that end in .internal or -internal are up to 3.9 (KIP-1074).", f.TopicDiscoveryDeadlineMs())
	}
	if fd.Cause == "" {
		return nil
	}
	return fd
}

// mayHaveOtherName reports whether the target has the topic under no prefix or another one, as written with another replication policy.
func mayHaveOtherName(f *flow.Flow, topic string) bool {
	return slices.ContainsFunc(f.Dst.Topics().ValueOr(nil), func(t snapshot.Topic) bool { return strings.HasSuffix(t.Name, topic) })
}

// isRequested reports whether `topics` selects an application's topic by a pattern other than the catch-all.
func isRequested(f *flow.Flow, topic string) bool {
	topics := f.Setting(flow.SourceConnectorClass, flow.KeyTopics).ValueOr(snapshot.ConfigEntry{})
	filter, err := mm2.NewFilter(topics.Value, "", false)
	isKafkas := topic == "__consumer_offsets" || topic == "__transaction_state" || !strings.HasPrefix(topic, "__") && f.IsKafkaOrMM2InternalTopic(topic)
	if d := f.SourceTopicFilterDecision(topic); err != nil || isKafkas || d.Excluded && !d.Entry.Default {
		return false
	}
	return !slices.Contains(filter.IncludePatterns(), ".*") && filter.Decide(topic).Passes()
}
