package syncs

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var location = check.Check{Code: codes.LocationMismatch, Granularity: finding.PerFlow, OptionalFacts: finding.OtherFlows | finding.InternalTopics,
	SkipReason: syncsElsewhereUnread, Run: findLocation, Fixes: alignLocations}

// syncsElsewhereUnread returns why a location mismatch cannot be ruled out, or nil: the offset-syncs topic is empty or missing, and its
// counterpart on the other cluster could not be read.
func syncsElsewhereUnread(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	src, chk := f.Setting(flow.SourceConnectorClass, flow.KeyOffsetSyncsLocation), f.Setting(flow.CheckpointConnectorClass, flow.KeyOffsetSyncsLocation)
	if src.Known() && chk.Known() && src.ValueOr(snapshot.ConfigEntry{}).Value != chk.ValueOr(snapshot.ConfigEntry{}).Value {
		return nil // the settings alone prove the mismatch
	}
	if here, st := f.Syncs().Get(); st == snapshot.Unknown || here.Records > 0 || !f.SyncsTopicOnWrongCluster().Unknown() || len(f.GroupPartitions) == 0 {
		return nil
	}
	return cmp.Or(f.SyncsTopicOnWrongCluster().Reason(), &snapshot.UnknownReason{Code: "not-asked", Why: "not requested"})
}

// findLocation reports connectors that disagree on offset-syncs.topic.location, as shown by their settings or by offset syncs that exist
// only on the other cluster.
func findLocation(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	src, sst := f.Setting(flow.SourceConnectorClass, flow.KeyOffsetSyncsLocation).Get()
	chk, cst := f.Setting(flow.CheckpointConnectorClass, flow.KeyOffsetSyncsLocation).Get()
	other, ost := f.SyncsTopicOnWrongCluster().Get()
	if sst == snapshot.Known && cst == snapshot.Known && src.Value != chk.Value {
		return locationFinding(f, fmt.Sprintf("MirrorSourceConnector writes offset syncs to the %s cluster (%s), but MirrorCheckpointConnector reads them from the %s cluster (%s)", src.Value, flow.ConfigOrigin(src), chk.Value, flow.ConfigOrigin(chk)),
			finding.NamedValues{{Name: "source connector", Value: src.Value}, {Name: "checkpoint connector", Value: chk.Value}}, src.Value)
	}
	if ost != snapshot.Known || other.Records == 0 || f.Syncs().Unknown() {
		return nil
	}
	here, _ := f.Syncs().Get()
	if here.Records > 0 || reverseFlowWritesSyncsOn(f, other.Cluster) || runsWithExpectedLocation(f) {
		return nil
	}
	if c, st := f.CheckpointTopicSummary().Get(); st == snapshot.Known && c.Records > 0 && c.LastRecordTime > here.LastRecordTime {
		return nil // checkpoints are being written, so the running connectors agree; only the file has the wrong location
	}
	return locationFinding(f, fmt.Sprintf("%s on %s contains %d offset syncs, but %s on %s, where they are expected, contains none", other.Topic, other.Cluster, other.Records, f.SyncsTopic, f.SyncsCluster),
		finding.NamedValues{{Name: "written to", Value: other.Topic + " on " + other.Cluster}, {Name: "read from", Value: f.SyncsTopic + " on " + f.SyncsCluster}}, locationOf(f, other.Cluster))
}

func locationOf(f *flow.Flow, alias string) string {
	if alias == f.Target {
		return "target"
	}
	return "source"
}

func locationFinding(f *flow.Flow, because string, o finding.NamedValues, want string) *finding.Finding {
	return &finding.Finding{Cause: because, Observed: o, Detail: want,
		Consequence: "Nothing can be translated: the checkpoint task reads an empty topic (which its own lookup may have just created) and logs no error.",
		ConfirmCommands: []finding.SuggestedCommand{
			repair.ListTopicsCommand(f.Src, "mm2-offset-syncs."+f.Target+".internal: location=source"),
			repair.ListTopicsCommand(f.Dst, "mm2-offset-syncs."+f.Source+".internal: location=target")}}
}

// reverseFlowWritesSyncsOn reports whether the offset-syncs topic on a cluster belongs to the reverse flow. The topic name contains only the other
// cluster's alias, so b->a with location=source and a->b with location=target use the same topic.
func reverseFlowWritesSyncsOn(f *flow.Flow, cluster string) bool {
	if o := f.ReverseFlow(); o != nil {
		return o.SyncsCluster == cluster
	}
	return cluster == f.Target && hasReverseFlow(f).ValueOr(false)
}

// runsWithExpectedLocation reports whether the running source connector is explicitly set to the expected offset-syncs.topic.location.
func runsWithExpectedLocation(f *flow.Flow) bool {
	e := flow.FindConfigEntry(flow.ConnectorConfig(f.Settings().Running, flow.SourceConnectorClass), flow.KeyOffsetSyncsLocation)
	return e != nil && !e.Default && e.Value == locationOf(f, f.SyncsCluster)
}

func alignLocations(x check.MergedFinding) []repair.Fix {
	f, written := x.Flow, x.Finding.Detail.(string)
	wait := repair.NextCommitWaitMs(f) + f.OffsetFlushDeadlineMs()
	on, free := f.Source, "target"
	if written == "target" {
		on, free = f.Target, "source"
	}
	if !reverseFlowWritesSyncsOn(f, on) {
		return repair.MM2Fix("Give both connectors the same offset-syncs.topic.location.", wait, repair.SetConfigStep(f, flow.KeyOffsetSyncsLocation, written))
	}
	return repair.MM2Fix(fmt.Sprintf("Set offset-syncs.topic.location = %s on both connectors: the topic on %s belongs to the opposite flow. "+
		"Then set the offsets by comparing records.", free, on), wait,
		append([]repair.Step{repair.SetConfigStep(f, flow.KeyOffsetSyncsLocation, free)}, repair.SetExactOffsetsSteps(f, f.GroupPartitions)...)...)
}
