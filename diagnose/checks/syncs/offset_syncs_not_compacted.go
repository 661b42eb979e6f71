package syncs

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notCompacted = check.Check{Code: codes.OffsetSyncsNotCompacted, Granularity: finding.PerFlow, RequiredFacts: finding.SyncsTopic, OptionalFacts: finding.InternalTopics,
	Applies: flow.HasGroupPartitions, SkipReason: syncsConfigUnknown, RequiredForVerdict: true, Run: findNotCompacted, Fixes: compact}

func syncsTopicSetting(f *flow.Flow, key string) snapshot.Fact[snapshot.ConfigEntry] {
	c := f.OffsetSyncsCluster()
	return flow.TopicConfigEntry(f.LookupInternalTopic(c, f.SyncsTopic), key)
}

func syncsConfigUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if !f.Syncs().Known() {
		return nil // a missing offset-syncs topic has its own finding (MM2D-101)
	}
	e := syncsTopicSetting(f, "cleanup.policy")
	if !e.Unknown() {
		return nil
	}
	return cmp.Or(e.Reason(), &snapshot.UnknownReason{Code: "not-asked", Cluster: f.SyncsCluster, API: "DescribeConfigs topic", Why: "the settings of " + f.SyncsTopic + " were not requested"})
}

// findNotCompacted reports an offset-syncs topic with cleanup.policy=delete. MirrorMaker 2 never corrects an existing topic, and since
// 3.7.0 the broker may auto-create it with defaults if the Create ACL is missing (KAFKA-15465).
func findNotCompacted(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	sy, st := f.Syncs().Get()
	e, known := syncsTopicSetting(f, "cleanup.policy").Get()
	if st != snapshot.Known || known != snapshot.Known || !strings.Contains(e.Value, "delete") {
		return nil
	}
	c := f.OffsetSyncsCluster()
	retention := syncsTopicSetting(f, "retention.ms").ValueOr(snapshot.ConfigEntry{}).Value
	bytes := syncsTopicSetting(f, "retention.bytes").ValueOr(snapshot.ConfigEntry{}).Value
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "cleanup.policy", Value: e.Value}, {Name: "retention.ms", Value: retention}, {Name: "log start", Value: sy.Start}, {Name: "records", Value: sy.Records}},
		Cause:           fmt.Sprintf("%s on %s has cleanup.policy=%s (retention.ms=%s): the broker deletes offset syncs by age", f.SyncsTopic, c.Alias, e.Value, cmp.Or(retention, "unknown")),
		Consequence:     "Partitions that are idle for longer than that lose their offset syncs; committed offsets that depend on them are no longer translated.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeTopicCommand(c, f.SyncsTopic, "Configs: cleanup.policy"), repair.GetOffsetsCommand(c, f.SyncsTopic, " --time -2", "a log start offset above 0: records were deleted")},
	}
	if sy.Start > 0 {
		fd.Cause += fmt.Sprintf("; the %d oldest were deleted", sy.Start)
	}
	if retention == "-1" && (bytes == "-1" || bytes == "") {
		fd.Severity = finding.Info
		fd.Consequence = "Retention is unlimited, so nothing is lost; the topic grows indefinitely and is read in full whenever a checkpoint task starts."
	}
	return fd
}

func compact(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	c, was := f.OffsetSyncsCluster(), syncsTopicSetting(f, "cleanup.policy").ValueOr(snapshot.ConfigEntry{}).Value
	return repair.KafkaFix(fmt.Sprintf("Set the topic's cleanup.policy to compact now: deleted offset syncs cannot be recovered. After a restart, the source connector writes an offset sync for the next record of each partition; groups that are behind it on %s are not translated until they have consumed past it.", f.Source), 30_000,
		repair.TopicStep{Text: "keep the newest offset sync of each partition permanently", Command: repair.AlterTopicConfigCommand(c, f.SyncsTopic, "cleanup.policy=compact"), Undo: repair.AlterTopicConfigCommand(c, f.SyncsTopic, "cleanup.policy="+bracketConfigList(was))},
		repair.RestartStep{flow.SourceConnectorClass})
}

// bracketConfigList puts square brackets around a value that contains commas, as `kafka-configs.sh --add-config` requires.
func bracketConfigList(v string) string {
	if strings.Contains(v, ",") {
		return "[" + v + "]"
	}
	return v
}
