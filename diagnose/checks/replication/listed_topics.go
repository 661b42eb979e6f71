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

// listedTopics compares pasted lists of topics when no group is shown. The other checks on topics start from the groups
// that consume them.
var listedTopics = check.Check{Code: codes.TopicNotReplicated, Applies: isPasteWithoutGroups}.OnFlow(findUnlistedTopics)

func isPasteWithoutGroups(model *flow.Model, s flow.CheckSubject) bool {
	return model.IsFromPaste() && len(s.Flow.GroupPartitions) == 0
}

// findUnlistedTopics reports source topics that `topics` selects and the target's list lacks.
func findUnlistedTopics(f *flow.Flow) check.Problem {
	p := unlistedTopics{flow: f}
	for _, t := range f.Src.Topics().OrZero() {
		target := f.Dst.LookupTopic(f.TargetTopicName(t.Name))
		if target.Known() || f.IsReplicatedFromTarget(t.Name) {
			continue
		}
		if f.IsNeverReplicatedTopic(t.Name) {
			if isRequested(f, t.Name) {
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

// mayHaveOtherName reports whether the target has the topic under no prefix or another one, as written with another
// replication policy.
func mayHaveOtherName(f *flow.Flow, topic string) bool {
	return slices.ContainsFunc(f.Dst.Topics().OrZero(), func(t snapshot.Topic) bool { return strings.HasSuffix(t.Name, topic) })
}

// isRequested reports whether `topics` selects an application's topic by a pattern other than the catch-all.
func isRequested(f *flow.Flow, topic string) bool {
	isOfBrokers := topic == "__consumer_offsets" || topic == "__transaction_state"
	isOfMirrorMaker := !strings.HasPrefix(topic, "__") && f.IsKafkaOrMM2InternalTopic(topic)
	decision := f.SourceTopicFilterDecision(topic)
	isExcludedOnPurpose := decision.Excluded && !decision.Entry.Default
	if isOfBrokers || isOfMirrorMaker || isExcludedOnPurpose {
		return false
	}
	filter, err := mm2.NewFilter(f.Setting(flow.SourceConnectorClass, mm2.KeyTopics).OrZero().Value, "", false)
	return err == nil && !slices.Contains(filter.IncludePatterns(), ".*") && filter.Decide(topic).Passes()
}

// KindInternalName is the Kind of a finding about a topic that is never replicated because of its name.
const KindInternalName = "internal-name"

type unlistedTopics struct {
	flow             *flow.Flow
	withInternalName []string // never replicated; the finding is about these if there are any
	missing          []string // perhaps only not yet discovered
}

func (p unlistedTopics) Finding() *finding.Finding {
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
	fd.Cause = fmt.Sprintf("`topics` matches %s, but the list of topics on %s has no target topic",
		flow.JoinTruncated(p.missing, 3), target)
	return fd
}

func (p unlistedTopics) Fixes(check.MergedFinding) []repair.Fix {
	text := "A new topic is discovered within " + mm2.KeyRefreshTopics + ". If it is older, check " +
		repair.DeploymentPhrasesFor(p.flow).LogLocation + " for errors about it: most often a missing Describe or " +
		"Create ACL, or a replication.factor above the number of brokers."
	if len(p.withInternalName) > 0 {
		text = "Rename the topic, or use a replication policy that overrides isInternalTopic. Names that begin with " +
			"__ or a dot are internal in every release; those that end in .internal or -internal are up to 3.9 (KIP-1074)."
	}
	return repair.MM2Fix(text, p.flow.TopicDiscoveryDeadlineMs())
}
