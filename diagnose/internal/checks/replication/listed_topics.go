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
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// listedTopics is a check that compares the pasted topic lists of the two clusters if the pasted output shows no group.
// The other checks on topics would find nothing then, because they start from the groups that consume a topic.
var listedTopics = check.Check{Code: codes.TopicNotReplicated, Applies: isPasteWithoutGroups}.OnFlow(findTopicsMissingOnTarget)

func isPasteWithoutGroups(model *flow.Model, s flow.CheckSubject) bool {
	return model.IsFromPaste() && len(s.Flow.GroupPartitions) == 0
}

// findTopicsMissingOnTarget reports source topics that match the `topics` setting but have no target topic.
func findTopicsMissingOnTarget(f *flow.Flow) check.Problem {
	p := topicsMissingOnTarget{flow: f}
	for _, t := range f.Src.Topics.OrZero() {
		target := f.Dst.LookupTopic(f.TargetTopicName(t.Name))
		if target.Known() || f.IsReplicatedFromTarget(t.Name) {
			continue
		}
		if f.IsNeverReplicatedTopic(t.Name) {
			if isExplicitlySelected(f, t.Name) {
				p.withInternalName = append(p.withInternalName, t.Name)
			}
			continue
		}
		isExpected := f.SourceTopicFilterDecision(t.Name).IsIncluded() && !f.IsKafkaOrMM2InternalTopic(t.Name)
		if isExpected && target.Absent() && !mayHaveOtherName(f, t.Name) {
			p.missing = append(p.missing, t.Name)
		}
	}
	if len(p.missing)+len(p.withInternalName) == 0 {
		return nil
	}
	return p
}

// mayHaveOtherName reports whether the name of any topic on the target ends in the source topic's name. Another
// replication policy may have replicated the topic under that name, with a different prefix or with none.
func mayHaveOtherName(f *flow.Flow, topic string) bool {
	return slices.ContainsFunc(f.Dst.Topics.OrZero(), func(t snapshot.Topic) bool { return strings.HasSuffix(t.Name, topic) })
}

// isExplicitlySelected reports whether the `topics` setting selects the topic and does not contain the pattern ".*". It
// is false for the internal topics of the brokers and of MirrorMaker 2, and for a topic that the user has excluded.
func isExplicitlySelected(f *flow.Flow, topic string) bool {
	isOfBrokers := topic == "__consumer_offsets" || topic == "__transaction_state"
	isOfMirrorMaker := !strings.HasPrefix(topic, "__") && f.IsKafkaOrMM2InternalTopic(topic)
	decision := f.SourceTopicFilterDecision(topic)
	isExcludedOnPurpose := decision.Excluded && !decision.Entry.Default
	if isOfBrokers || isOfMirrorMaker || isExcludedOnPurpose {
		return false
	}
	filter, err := mm2.NewFilter(f.SourceConnectorsOf(topic)[0].Setting(flow.SourceConnectorClass, mm2.KeyTopics).OrZero().Value, "", false)
	return err == nil && !slices.Contains(filter.IncludePatterns(), ".*") && filter.Decide(topic).Passes()
}

// KindInternalName is the Kind of a finding about a topic that is never replicated because of its name.
const KindInternalName = "internal-name"

type topicsMissingOnTarget struct {
	flow *flow.Flow
	// withInternalName lists topics that are never replicated, because their names look internal. If there are any, the
	// finding describes them instead of those in missing.
	withInternalName []string
	missing          []string // perhaps only not yet discovered
}

func (p topicsMissingOnTarget) Finding() *finding.Finding {
	target := p.flow.Target
	fd := &finding.Finding{Consequence: "Neither the records nor the group offsets of these topics are on " + target + "."}
	if len(p.missing) > 0 {
		fd.AddEvidence("not on "+target, flow.JoinTruncated(p.missing, 10))
	}
	if len(p.withInternalName) > 0 {
		fd.Severity, fd.Kind = finding.Error, KindInternalName
		fd.Cause = fmt.Sprintf("`topics` selects %s, but MirrorMaker 2 treats such a name as an internal topic and "+
			"never replicates it, regardless of topics.exclude", flow.JoinTruncated(p.withInternalName, 3))
		return fd
	}
	fd.Severity = finding.Warning
	fd.Cause = fmt.Sprintf("`topics` matches %s, but the list of topics on %s has no matching target topic",
		flow.JoinTruncated(p.missing, 3), target)
	return fd
}

func (p topicsMissingOnTarget) Fixes(check.MergedFinding) []repair.Fix {
	text := "A new topic is discovered within " + mm2.KeyRefreshTopics + ". If the topic is older than that, check " +
		repair.DeploymentPhrasesFor(p.flow).LogLocation + " for errors about the topic. Or diagnose the clusters themselves, with --probe."
	if len(p.withInternalName) > 0 {
		text = "Rename the topic, or use a replication policy that overrides isInternalTopic. Names that begin with " +
			"__ or a dot are internal in every version. Names that end in .internal or -internal are internal up to " +
			"version 3.9 (KIP-1074)."
	}
	return repair.MM2Fix(text, p.flow.TopicDiscoveryDeadlineMs())
}
