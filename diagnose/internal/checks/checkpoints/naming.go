package checkpoints

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// namingConflict describes how the source and checkpoint connectors disagree on topic names. The zero value means no
// known disagreement.
type namingConflict struct {
	proved             bool // the two connectors are known to use different names
	maybe              bool // the policy classes differ, and the naming scheme of one is unknown
	isRecent           bool // they would, but the change of configuration may have reached only one connector so far
	targetTopicsDiffer bool // target topic names differ, not only internal topic names
	description        string
	evidence           finding.NamedValues
	source             mm2.Policy
	requiredSettings   finding.NamedValues // the settings that the checkpoint connector needs
}

// namingMismatch compares the names that the two connectors' policies produce. Settings that differ only in spelling
// are no conflict.
func namingMismatch(f *flow.Flow) namingConflict {
	src, hasSourcePolicy := f.PolicyOf(flow.SourceConnectorClass)
	chk, hasCheckpointPolicy := f.PolicyOf(flow.CheckpointConnectorClass)
	if !hasSourcePolicy || !hasCheckpointPolicy {
		return namingConflict{}
	}
	n := namingConflict{source: src}
	sourceName, hasSourceName := src.FormatRemoteTopic(f.Source, "orders")
	checkpointName, hasCheckpointName := chk.FormatRemoteTopic(f.Source, "orders")
	if hasSourceName && hasCheckpointName {
		n.targetTopicsDiffer = sourceName != checkpointName
		n.proved = n.targetTopicsDiffer || syncsTopicDiffers(f, src, chk)
	} else {
		n.maybe = src.Class != chk.Class
	}
	n.evidence, n.requiredSettings = differingPolicySettings(f)
	if configuredAt := f.RunningConfig.OrZero().Time; configuredAt > 0 && f.Model.SnapshotEndMs-configuredAt < flow.StartupGraceMs {
		return namingConflict{isRecent: n.proved, requiredSettings: n.requiredSettings}
	}
	n.description = fmt.Sprintf("MirrorSourceConnector names target topics using %s, but "+
		"MirrorCheckpointConnector uses %s", describePolicy(src), describePolicy(chk))
	return n
}

// differingPolicySettings returns the policy settings in which the connectors differ, and the source connector's
// values.
func differingPolicySettings(f *flow.Flow) (evidence, sourceValues finding.NamedValues) {
	describe := func(connector string, e snapshot.ConfigEntry) string {
		return fmt.Sprintf("%s: %q (%s)", f.ConnectorName(connector), e.Value, flow.ConfigOrigin(e))
	}
	for _, key := range mm2.PolicyKeys {
		src, hasSource := f.Setting(flow.SourceConnectorClass, key).Value()
		chk, hasCheckpoint := f.Setting(flow.CheckpointConnectorClass, key).Value()
		isSame := strings.TrimSpace(src.Value) == strings.TrimSpace(chk.Value) && src.Default == chk.Default
		if !hasSource || !hasCheckpoint || isSame {
			continue
		}
		both := describe(flow.SourceConnectorClass, src) + ", " + describe(flow.CheckpointConnectorClass, chk)
		evidence = append(evidence, snapshot.NameValue{Name: key, Value: both})
		sourceValues = append(sourceValues, snapshot.NameValue{Name: key, Value: src.Value})
	}
	return evidence, sourceValues
}

func syncsTopicDiffers(f *flow.Flow, src, chk mm2.Policy) bool {
	return mm2.OffsetSyncsTopic(f.Target, src.InternalSeparator) != mm2.OffsetSyncsTopic(f.Target, chk.InternalSeparator)
}

func describePolicy(p mm2.Policy) string {
	s := p.ShortClass()
	if p.Separator != mm2.DefaultSeparator || p.InternalSeparator != mm2.DefaultSeparator {
		s += fmt.Sprintf(" with separator %q (in internal names %q)", p.Separator, p.InternalSeparator)
	}
	return s
}
