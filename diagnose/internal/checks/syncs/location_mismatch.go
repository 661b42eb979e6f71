package syncs

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var location = check.Check{
	Code:       codes.LocationMismatch,
	SkipReason: otherLocationUnknownReason,
}.OnFlow(findLocationMismatch)

// locationMismatch is a source connector that writes offset syncs to one cluster, while the checkpoint connector reads
// them from the other. Either their settings show it, or the topics do.
type locationMismatch struct {
	f              *flow.Flow
	writer, reader snapshot.ConfigEntry    // offset-syncs.topic.location of the two connectors
	written        *snapshot.TopicLocation // nil if the settings show it
}

// locationSettings looks for a source connector whose location no checkpoint connector has.
func locationSettings(f *flow.Flow) (writer, reader snapshot.ConfigEntry, differ bool) {
	isRead := map[string]bool{}
	for _, own := range f.PerConnector(flow.CheckpointConnectorClass) {
		setting := own.Setting(flow.CheckpointConnectorClass, mm2.KeyOffsetSyncsLocation)
		if !setting.Known() {
			return writer, reader, false
		}
		reader = setting.OrZero()
		isRead[reader.Value] = true
	}
	for _, own := range f.PerConnector(flow.SourceConnectorClass) {
		if writer, isKnown := own.Setting(flow.SourceConnectorClass, mm2.KeyOffsetSyncsLocation).Value(); isKnown && !isRead[writer.Value] {
			return writer, reader, true
		}
	}
	return writer, reader, false
}

func isSyncsTopicEmptyOrAbsent(f *flow.Flow) bool {
	return !f.Syncs.Unknown() && f.Syncs.OrZero().Records == 0
}

// otherLocationUnknownReason returns a reason if the expected offset-syncs topic is empty or missing, and it is unknown
// whether the other cluster has one instead. It returns nil if the connectors' settings already show that they use
// different locations.
func otherLocationUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if _, _, differ := locationSettings(f); differ || !isSyncsTopicEmptyOrAbsent(f) || len(f.GroupPartitions) == 0 {
		return nil
	}
	if other := f.MisplacedSyncsTopic; other.Unknown() {
		return cmp.Or(other.Reason(), snapshot.NotAsked("not requested"))
	}
	return nil
}

func findLocationMismatch(f *flow.Flow) check.Problem {
	if writer, reader, differ := locationSettings(f); differ {
		return locationMismatch{f: f, writer: writer, reader: reader}
	}
	other := f.MisplacedSyncsTopic.OrZero()
	if other.Records == 0 || !isSyncsTopicEmptyOrAbsent(f) {
		return nil
	}
	mayBeOfUnreadFlow := other.Cluster == f.Target && hasReverseFlow(f).Reason().IsRequestFailure()
	if reverseFlowWritesSyncsOn(f, other.Cluster) || mayBeOfUnreadFlow || runsWithExpectedLocation(f) {
		return nil
	}
	if c := f.CheckpointSummary.OrZero(); c.Records > 0 && c.LastRecordTime > syncsTopicOf(f).LastRecordTime {
		return nil // checkpoints are being written, so the running connectors agree; only the file is wrong
	}
	return locationMismatch{f: f, written: &other}
}

// locationSettingFor returns the value of offset-syncs.topic.location that selects the cluster with the given alias.
func locationSettingFor(f *flow.Flow, alias string) string {
	if alias == f.Target {
		return "target"
	}
	return "source"
}

// reverseFlowWritesSyncsOn reports whether the offset-syncs topic on a cluster belongs to the reverse flow. The topic
// name contains only the other cluster's alias, so b->a with location=source and a->b with location=target share it.
func reverseFlowWritesSyncsOn(f *flow.Flow, cluster string) bool {
	if o := f.ReverseFlow(); o != nil {
		return o.SyncsCluster == cluster
	}
	return cluster == f.Target && hasReverseFlow(f).OrZero()
}

// runsWithExpectedLocation reports whether the running source connector explicitly sets offset-syncs.topic.location to
// the cluster on which mm2doctor expects the offset-syncs topic.
func runsWithExpectedLocation(f *flow.Flow) bool {
	running := flow.ConnectorConfig(f.Settings().Running, flow.SourceConnectorClass)
	e := flow.FindConfigEntry(running, mm2.KeyOffsetSyncsLocation)
	return e != nil && !e.Default && e.Value == locationSettingFor(f, f.SyncsCluster)
}

func (p locationMismatch) Finding() *finding.Finding {
	f := p.f
	fd := &finding.Finding{Consequence: "No new offset can be translated: the checkpoint task reads an " +
		"offset-syncs topic that nothing writes to, and logs no error."}
	fd.Confirm(repair.ListTopicsCommand(f.Src, "mm2-offset-syncs."+f.Target+".internal: location=source"))
	fd.Confirm(repair.ListTopicsCommand(f.Dst, "mm2-offset-syncs."+f.Source+".internal: location=target"))
	if t := p.written; t != nil {
		fd.Cause = fmt.Sprintf("%s contains %s offset syncs, but they are expected in %s, which has none",
			topicOnClusterText(*t), finding.FormatCount(t.Records), topicOnClusterText(syncsTopicOf(f)))
		fd.AddEvidence("written to", topicOnClusterText(*t))
		fd.AddEvidence("read from", topicOnClusterText(syncsTopicOf(f)))
		return fd
	}
	fd.Cause = fmt.Sprintf("MirrorSourceConnector writes offset syncs to the %s cluster (%s), "+
		"but MirrorCheckpointConnector reads them from the %s cluster (%s)",
		p.writer.Value, flow.ConfigOrigin(p.writer), p.reader.Value, flow.ConfigOrigin(p.reader))
	if f.HasSeveralConnectors() {
		fd.Consequence = "No offset in the topics of that source connector can be translated."
	}
	fd.AddEvidence("source connector", p.writer.Value)
	fd.AddEvidence("checkpoint connector", p.reader.Value)
	return fd
}

func (p locationMismatch) Fixes(check.MergedFinding) []repair.Fix {
	f, written := p.f, p.writer.Value
	wait := repair.NextCommitWaitMs(f) + f.OffsetFlushDeadlineMs()
	if p.written == nil && f.HasSeveralConnectors() { // the offset syncs of the others are in use
		text := "Give all connectors the same offset-syncs.topic.location. Then set the group offsets with mm2doctor translate."
		return repair.MM2Fix(text, wait, thenSetExactOffsets(f, repair.SetConfigStep(f, mm2.KeyOffsetSyncsLocation, p.reader.Value))...)
	}
	if p.written != nil {
		written = locationSettingFor(f, p.written.Cluster)
	}
	on, free := f.Source, "target"
	if written == "target" {
		on, free = f.Target, "source"
	}
	if f.Mode == mm2.ModeDiscovered && f.LacksConnectURL() && !reverseFlowWritesSyncsOn(f, on) { // there is no mm2.properties to edit
		return repair.KafkaFix("Set offset-syncs.topic.location = "+written+" on the checkpoint connector, as on the source connector. "+
			"With the configuration or --connect-url, diagnose shows the command.", wait)
	}
	if !reverseFlowWritesSyncsOn(f, on) {
		steps := append([]repair.Step{repair.SetConfigStep(f, mm2.KeyOffsetSyncsLocation, written)}, repair.StrandedOffsetsSteps(f)...)
		return repair.MM2Fix("Give both connectors the same offset-syncs.topic.location.", wait, steps...)
	}
	text := fmt.Sprintf("Set offset-syncs.topic.location = %s on both connectors: the topic on %s belongs to the "+
		"opposite flow. Then set the group offsets with mm2doctor translate.", free, on)
	return repair.MM2Fix(text, wait, thenSetExactOffsets(f, repair.SetConfigStep(f, mm2.KeyOffsetSyncsLocation, free))...)
}
