package checkpoints

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var topicUnknown = check.Check{
	Code:               codes.CheckpointTopicUnknown,
	SkipReason:         namesUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findNameMismatch)

// findNameMismatch reports connectors that disagree on topic names. Each connector derives the names of target topics
// and internal topics from its own aliases and replication policy, and nothing compares the two.
func findNameMismatch(f *flow.Flow) check.Problem {
	// Connectors with different aliases appear as two flows, each of which lacks one connector.
	if other, lacks := f.FindFlowWithMismatchedAliases(); other != nil {
		if lacks == flow.SourceConnectorClass {
			return aliasMismatch{source: other, checkpoint: f}
		}
		return aliasMismatch{source: f, checkpoint: other}
	}
	if p, isMisnamed := checkpointsMisnamed(f); isMisnamed {
		return p
	}
	if namingMismatch(f).isRecent {
		return recentNameMismatch{flow: f}
	}
	return nil
}

// recentNameMismatch is a disagreement that may end by itself. Until then, nothing shows that offsets are renewed.
type recentNameMismatch struct {
	flow *flow.Flow
}

func (p recentNameMismatch) Finding() *finding.Finding {
	fd := &finding.Finding{
		Severity:    finding.Warning,
		Kind:        finding.KindQuestion,
		Cause:       "the source and checkpoint connectors have different replication policies, but one of them has just been changed",
		Consequence: "Until they have the same, no group gets new offsets on " + p.flow.Target + ".",
	}
	fd.AddEvidence("changed", finding.FormatAge(p.flow.Model.SnapshotEndMs-p.flow.RunningConfig.OrZero().Time)+" ago")
	fd.Confirm(repair.ConsumeCheckpointsCommand(p.flow))
	return fd
}

func (p recentNameMismatch) Fixes(check.MergedFinding) []repair.Fix {
	text := "Give the checkpoint connector the policy of the source connector."
	fixes := repair.MM2Fix(text, repair.RestartToFirstCommitMs(p.flow), configureConnectorStep(namingMismatch(p.flow).requiredSettings))
	fixes[0].If = gate.Condition{Kind: gate.ChangeIsComplete}
	return fixes
}

// namesUnknownReason returns why the topic names in the checkpoints cannot be compared with the target's topics, or nil if
// they can.
func namesUnknownReason(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if model.IsFromPaste() && namingMismatch(s.Flow).proved {
		return nil
	}
	return targetTopicsUnknownReason(model, s)
}

// checkpointsMisnamed reports whether the checkpoints use the wrong names for the target topics, according to the
// connectors' settings or the target's topic list.
func checkpointsMisnamed(f *flow.Flow) (misnamedCheckpoints, bool) {
	missing := missingTopics(f)
	p := misnamedCheckpoints{flow: f, conflict: namingMismatch(f), missing: missing}
	for i := range missing {
		if name, ok := findTargetUnderOtherPolicy(f, missing[i].upstream, missing[i].topic); ok {
			missing[0], missing[i] = missing[i], missing[0] // the finding quotes the first topic
			p.actualName = name
			break
		}
	}
	switch {
	case p.conflict.proved:
		return p, true
	case len(missing) == 0 || stillNamesExistingTopic(f, missing):
		return p, false // the names are right, at least for some topics
	case p.conflict.maybe:
		return p, true
	}
	// If both connectors are known to use the same replication policy, the names cannot be wrong. The missing target
	// topics were then deleted, which has its own finding (MM2D-218).
	_, hasSourcePolicy := f.PolicyOf(flow.SourceConnectorClass)
	_, hasCheckpointPolicy := f.PolicyOf(flow.CheckpointConnectorClass)
	sharePolicy := f.Mode == mm2.ModeDedicated || hasSourcePolicy && hasCheckpointPolicy
	return p, p.actualName != "" && !sharePolicy && !f.Settings().UnknownReason.IsRequestFailure()
}

// stillNamesExistingTopic disregards checkpoints that are older than all those of the missing topics. They may be left from
// before the policy was changed.
func stillNamesExistingTopic(f *flow.Flow, missing []missingTopic) bool {
	since := int64(math.MaxInt64)
	for _, t := range missing {
		for _, c := range t.checkpoints {
			since = min(since, c.Time)
		}
	}
	return slices.ContainsFunc(f.CheckpointSummary.OrZero().Newest, func(c snapshot.Checkpoint) bool {
		return c.Time >= since-flow.DeadlineMarginMs && f.Dst.LookupTopic(c.Topic).Known()
	})
}

// aliasMismatch is a source connector and a checkpoint connector between the same clusters under different aliases.
type aliasMismatch struct {
	source     *flow.Flow // the flow that has the source connector
	checkpoint *flow.Flow // the flow that has the checkpoint connector
}

func (p aliasMismatch) Finding() *finding.Finding {
	src, chk := p.source, p.checkpoint
	srcName, chkName := src.ConnectorName(flow.SourceConnectorClass), chk.ConnectorName(flow.CheckpointConnectorClass)
	var effects []string
	if src.Source != chk.Source {
		effects = append(effects, fmt.Sprintf("target topics are named %s, but checkpoints and commits refer to %s",
			src.TargetTopicName("TOPIC"), chk.TargetTopicName("TOPIC")))
	}
	if src.SyncsTopic != chk.SyncsTopic {
		effects = append(effects,
			fmt.Sprintf("offset syncs are written to %s but read from %s", src.SyncsTopic, chk.SyncsTopic))
	}
	fd := &finding.Finding{
		Slug:    slugs.AliasMismatch,
		Subject: connectorSubject(chk),
		Cause: fmt.Sprintf("%s and %s run between the same two clusters under different aliases: %s and %s",
			srcName, chkName, src.Name(), chk.Name()),
		Consequence: "No group gets an offset: " + strings.Join(effects, "; ") + ".",
	}
	fd.AddEvidence(srcName, src.Name())
	fd.AddEvidence(chkName, chk.Name())
	keys := mm2.KeySourceAlias + " and " + mm2.KeyTargetAlias
	fd.Confirm(repair.ShowConnectorConfigCommand(src, flow.SourceConnectorClass, keys))
	fd.Confirm(repair.ShowConnectorConfigCommand(chk, flow.CheckpointConnectorClass, keys))
	return fd
}

func (p aliasMismatch) Fixes(check.MergedFinding) []repair.Fix {
	src, chk := p.source, p.checkpoint
	if chk.Mode == mm2.ModeStrimzi {
		return []repair.Fix{p.moveToSameMirrorFix()}
	}
	aliases := finding.NamedValues{}
	if src.Source != chk.Source {
		aliases = append(aliases, snapshot.NameValue{Name: mm2.KeySourceAlias, Value: src.Source})
	}
	if src.Target != chk.Target {
		aliases = append(aliases, snapshot.NameValue{Name: mm2.KeyTargetAlias, Value: src.Target})
	}
	return []repair.Fix{{
		Flow: chk,
		Text: "Give the checkpoint connector the same aliases as the source connector; target.cluster.alias " +
			"defaults to target.",
		WaitMs: repair.RestartToFirstCommitMs(chk),
		Steps:  []repair.Step{configureConnectorStep(aliases)},
	}}
}

// moveToSameMirrorFix moves the checkpoint connector to the source connector's entry in Strimzi's spec.mirrors.
func (p aliasMismatch) moveToSameMirrorFix() repair.Fix {
	chk := p.checkpoint
	fix := repair.AddCheckpointConnectorFix(p.source)
	fix.Text = "Define the checkpoint connector in the same mirror as the source connector: the operator takes the " +
		"aliases from the mirror."
	fix.Steps = append(fix.Steps, repair.RemoveCheckpointConnectorStep{Mirror: chk})
	return fix
}

// misnamedCheckpoints describes a checkpoint connector that names topics differently from the source connector.
type misnamedCheckpoints struct {
	flow       *flow.Flow
	conflict   namingConflict
	missing    []missingTopic // named in checkpoints, but not on the target
	actualName string         // the name that missing[0] really has on the target, or "" if it was not found
}

func (p misnamedCheckpoints) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Subject:     connectorSubject(f),
		Observed:    slices.Clone(p.conflict.evidence),
		Consequence: "No group gets new offsets for its target topics (UNKNOWN_TOPIC_OR_PARTITION).",
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f))
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "the names of the target topics"))
	if p.conflict.proved || p.conflict.maybe {
		p.describePolicies(fd)
	}
	if len(p.missing) > 0 {
		fd.AddEvidence("checkpoints name", flow.JoinTruncated(topicsOf(p.missing), 3)+", not on "+f.Target)
		if fd.Cause != "" {
			fd.Cause += ". So "
		}
		fd.Cause += fmt.Sprintf("the checkpoints refer to %s, which does not exist on %s", p.missing[0].topic, f.Target)
	} else if shown := f.CheckpointSummary.OrZero().Newest; len(shown) > 0 && f.Model.IsFromPaste() {
		fd.AddEvidence("a checkpoint names", shown[0].Topic)
	}
	if p.actualName != "" {
		fd.AddEvidence("mirrored as", p.actualName)
		fd.Cause += ". The replica is named " + p.actualName
	}
	return fd
}

func (p misnamedCheckpoints) describePolicies(fd *finding.Finding) {
	f := p.flow
	fd.Slug, fd.Cause = slugs.PolicyMismatch, p.conflict.description
	if f.RunsOnConnect() {
		keys := "replication.policy.class and replication.policy.separator"
		fd.Confirm(repair.ShowConnectorConfigCommand(f, flow.SourceConnectorClass, keys))
		fd.Confirm(repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "the same settings"))
	}
	if p.conflict.proved && !p.conflict.targetTopicsDiffer {
		fd.Cause += fmt.Sprintf(". The target topic names match, but offset syncs are written to %s and read from %s",
			mm2.OffsetSyncsTopic(f.Target, p.conflict.source.InternalSeparator), f.SyncsTopic)
		fd.Consequence = "The checkpoint connector reads an offset-syncs topic that nothing writes to; nothing is " +
			"translated."
	}
}

// Fixes gives both connectors the same replication policy. From 3.7.1 on, a task reloads the misnamed checkpoints (KAFKA-19107), so
// they are deleted unless they name topics that do not exist, and their commits therefore fail. The policy is set before the connector
// is stopped: before Connect 3.5, stopping means deleting the connector.
func (p misnamedCheckpoints) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	settings := p.conflict.requiredSettings
	if len(settings) == 0 {
		settings = p.inferredPolicy()
	}
	setPolicy := configureConnectorStep(settings)
	if repair.DeploymentMode(f) == mm2.ModeDedicated {
		where := "set the policy once, without a flow prefix"
		if f.LacksConnectURL() { // in dedicated mode, the connectors share one policy
			where = "set in the configuration of MirrorCheckpointConnector"
		}
		setPolicy = repair.ManualStep{
			Text:       where,
			File:       repair.PropertiesFilePath(f),
			Properties: settings,
			Undo:       "restore the previous lines",
		}
	}
	text := "Give the checkpoint connector the policy that produces the existing topic names."
	areCommitsFailing := len(p.missing) > 0 && !stillNamesExistingTopic(f, p.missing) && !slices.ContainsFunc(p.missing, p.lacksReplica)
	if areCommitsFailing || p.conflict.targetTopicsDiffer && !mayMisnameExistingTopic(f) {
		return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), setPolicy)
	}
	text += " Then delete the wrong checkpoints, which a task would load and commit again."
	steps := append([]repair.Step{setPolicy}, recreateCheckpointsTopicSteps(f)...)
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), steps...)
}

// mayMisnameExistingTopic reports whether the checkpoint connector's policy gives a source topic the name of another topic on the target.
func mayMisnameExistingTopic(f *flow.Flow) bool {
	ofRecords, _ := f.PolicyOf(flow.SourceConnectorClass)
	ofCheckpoints, _ := f.PolicyOf(flow.CheckpointConnectorClass)
	return !f.Src.Topics.Known() || !f.Dst.Topics.Known() || slices.ContainsFunc(f.Src.Topics.OrZero(), func(t snapshot.Topic) bool {
		name := ofCheckpoints.TargetTopicName(f.Source, t.Name)
		isMisnamed := !f.IsKafkaOrMM2InternalTopic(t.Name) && name != ofRecords.TargetTopicName(f.Source, t.Name)
		return isMisnamed && f.Dst.Topic(name) != nil
	})
}

func (p misnamedCheckpoints) lacksReplica(t missingTopic) bool {
	_, exists := findTargetUnderOtherPolicy(p.flow, t.upstream, t.topic)
	return !exists
}

// inferredPolicy infers the replication policy settings from the names of a source topic and its target topic.
func (p misnamedCheckpoints) inferredPolicy() finding.NamedValues {
	var upstream string
	if len(p.missing) > 0 {
		upstream = p.missing[0].upstream
	}
	separator, hasSuffix := strings.CutSuffix(strings.TrimPrefix(p.actualName, p.flow.Source), upstream)
	if hasSuffix && p.actualName != upstream {
		return finding.NamedValues{
			{Name: mm2.KeyPolicyClass, Value: mm2.DefaultPolicyClass},
			{Name: mm2.KeySeparator, Value: separator},
		}
	}
	return finding.NamedValues{{Name: mm2.KeyPolicyClass, Value: mm2.IdentityPolicyClass}}
}
