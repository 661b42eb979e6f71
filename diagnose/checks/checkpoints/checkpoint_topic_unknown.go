package checkpoints

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var topicUnknown = check.Check{Code: codes.CheckpointTopicUnknown, Granularity: finding.PerFlow, OptionalFacts: finding.OtherFlows, SkipReason: namesUnknown, RequiredForVerdict: true, Run: findTopicUnknown, Fixes: check.FixesFromDetail}

// namesUnknown returns why the topic names in the checkpoints cannot be compared with the target's topics, or nil if they can.
func namesUnknown(model *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	if model.IsFromPaste() && namingMismatch(s.Flow).proved {
		return nil
	}
	return targetTopicsUnknown(model, s)
}

// aliasFinding reports connectors that use different cluster aliases, which are part of target and internal topic names.
func aliasFinding(f *flow.Flow, o *flow.Flow, lacks string) *finding.Finding {
	src, chk := f, o // src is the flow that has the source connector, chk the one that has the checkpoint connector
	if lacks == flow.SourceConnectorClass {
		src, chk = o, f
	}
	fd := &finding.Finding{Slug: slugs.AliasMismatch, Subject: finding.Subject{Connector: chk.ConnectorName(flow.CheckpointConnectorClass)},
		Observed: finding.NamedValues{{Name: src.ConnectorName(flow.SourceConnectorClass), Value: src.Name()}, {Name: chk.ConnectorName(flow.CheckpointConnectorClass), Value: chk.Name()}},
		Cause:    fmt.Sprintf("%s and %s run between the same two clusters under different aliases: %s and %s", src.ConnectorName(flow.SourceConnectorClass), chk.ConnectorName(flow.CheckpointConnectorClass), src.Name(), chk.Name())}
	var broken []string
	values := finding.NamedValues{}
	if src.Source != chk.Source {
		broken = append(broken, fmt.Sprintf("target topics are named %s, but checkpoints and commits refer to %s", src.TargetTopicName("TOPIC"), chk.TargetTopicName("TOPIC")))
		values = append(values, snapshot.NameValue{Name: flow.KeySourceAlias, Value: src.Source})
	}
	if src.Target != chk.Target {
		values = append(values, snapshot.NameValue{Name: flow.KeyTargetAlias, Value: src.Target})
	}
	if src.SyncsTopic != chk.SyncsTopic {
		broken = append(broken, fmt.Sprintf("offset syncs are written to %s but read from %s", src.SyncsTopic, chk.SyncsTopic))
	}
	fd.Consequence = "No group gets an offset: " + strings.Join(broken, "; ") + "."
	fd.ConfirmCommands = []finding.SuggestedCommand{repair.ShowConnectorConfigCommand(src, flow.SourceConnectorClass, flow.KeySourceAlias+" and "+flow.KeyTargetAlias), repair.ShowConnectorConfigCommand(chk, flow.CheckpointConnectorClass, flow.KeySourceAlias+" and "+flow.KeyTargetAlias)}
	fd.Detail = []repair.Fix{aliasFix(src, chk, values)}
	return fd
}

// aliasFix gives the checkpoint connector the source connector's aliases. In Strimzi, that means moving it to the same spec.mirrors entry.
func aliasFix(src, chk *flow.Flow, values finding.NamedValues) repair.Fix {
	if chk.Mode != mm2.ModeStrimzi {
		return repair.Fix{Flow: chk, Text: "Give the checkpoint connector the same aliases as the source connector; target.cluster.alias defaults to target.", WaitMs: repair.RestartToFirstCommitMs(chk),
			Steps: []repair.Step{repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}, Values: values}}}
	}
	fix := repair.AddCheckpointConnectorFix(src)
	fix.Text = "Define the checkpoint connector in the same mirror as the source connector: the operator takes the aliases from the mirror."
	ch := repair.PatchOp{Op: "remove", Path: repair.StrimziMirrorJSONPointer(chk) + "/checkpointConnector"}
	fix.Steps = append(fix.Steps, repair.ManualStep{Text: "remove it from the mirror " + chk.Name(), File: chk.File, Command: repair.KubectlPatchCommand(chk, ch), Interrupts: []string{chk.ConnectorName(flow.CheckpointConnectorClass)}, Undo: "restore the section"})
	return fix
}

func findTopicUnknown(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if o, lacks := f.FindFlowWithMismatchedAliases(); o != nil {
		return aliasFinding(f, o, lacks)
	}
	n, missing, copied, ok := checkpointsMisnamed(f)
	if !ok {
		return nil
	}
	fd := &finding.Finding{Subject: finding.Subject{Connector: f.ConnectorName(flow.CheckpointConnectorClass)}, Observed: slices.Clone(n.evidence),
		Consequence: fmt.Sprintf("MirrorMaker 2 commits offsets for topics that do not exist on %s; the broker rejects them (UNKNOWN_TOPIC_OR_PARTITION), and up to 3.3 nothing is logged. No group gets offsets for its target topics.", f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f),
			repair.ListTopicsCommand(f.Dst, "the names of the target topics")}}
	if n.proved || n.maybe {
		fd.Slug, fd.Cause = slugs.PolicyMismatch, n.description
		if f.RunsOnConnect() {
			fd.ConfirmCommands = append(fd.ConfirmCommands, repair.ShowConnectorConfigCommand(f, flow.SourceConnectorClass, "replication.policy.class and replication.policy.separator"), repair.ShowConnectorConfigCommand(f, flow.CheckpointConnectorClass, "the same settings"))
		}
	}
	if n.proved && !n.targetTopicsDiffer {
		fd.Cause += fmt.Sprintf("; the target topic names match, but the offset-syncs topic name does not: it is written as %s and read as %s", mm2.OffsetSyncsTopic(f.Target, n.source.InternalSeparator), f.SyncsTopic)
		fd.Consequence = "The checkpoint connector reads an offset-syncs topic that nothing writes to; nothing is translated."
	}
	if len(missing) > 0 {
		fd.AddEvidence("checkpoints name", flow.JoinTruncated(topicsOf(missing), 3)+", not on "+f.Target)
		if fd.Cause != "" {
			fd.Cause += "; "
		}
		fd.Cause += fmt.Sprintf("the checkpoints refer to %s, which does not exist on %s", missing[0].topic, f.Target)
	} else if shown := f.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest; len(shown) > 0 && f.Model.IsFromPaste() {
		fd.AddEvidence("a checkpoint names", shown[0].Topic)
	}
	if copied != "" {
		fd.AddEvidence("mirrored as", copied)
		fd.Cause += fmt.Sprintf("; %s is replicated to %s", missing[0].upstream, copied)
	}
	values := n.requiredSettings
	if len(values) == 0 {
		values = inferPolicy(f, append(missing, missingTopic{})[0].upstream, copied)
	}
	fd.Detail = alignPolicies(f, values)
	return fd
}

// alignPolicies returns a fix that gives both connectors the same replication policy, then deletes the misnamed checkpoints, which 3.7.1+
// would reload (KAFKA-19107). The policy is set before the connector is stopped: before Connect 3.5, stopping means deleting the connector.
func alignPolicies(f *flow.Flow, values finding.NamedValues) []repair.Fix {
	var set repair.Step = repair.ConfigStep{Connectors: []string{flow.CheckpointConnectorClass}, Values: values}
	if repair.DeploymentMode(f) == mm2.ModeDedicated {
		set = repair.ManualStep{Text: "set the policy once, without a flow prefix", File: repair.PropertiesFilePath(f), Properties: values}
	}
	return repair.MM2Fix("Give both connectors the same replication.policy.class and replication.policy.separator, matching the names of the target topics, and remove the checkpoints that were written under the other names.",
		repair.RestartToFirstCommitMs(f), append([]repair.Step{set}, repair.WrapInStopAndStart([]string{flow.CheckpointConnectorClass}, repair.DeleteCheckpointsTopicStep(f))...)...)
}

// inferPolicy infers the replication policy settings from the names of a source topic and its target topic.
func inferPolicy(f *flow.Flow, upstream, copied string) finding.NamedValues {
	if sep, ok := strings.CutSuffix(strings.TrimPrefix(copied, f.Source), upstream); ok && copied != upstream {
		return finding.NamedValues{{Name: flow.KeyPolicyClass, Value: mm2.DefaultPolicyClass}, {Name: flow.KeySeparator, Value: sep}}
	}
	return finding.NamedValues{{Name: flow.KeyPolicyClass, Value: mm2.IdentityPolicyClass}}
}
