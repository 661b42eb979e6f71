package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var wrongAlias = check.Check{Code: codes.OffsetSyncsWrongAlias, Granularity: finding.PerFlow, RequiredFacts: finding.OtherSyncsTopics | finding.SyncsTopic,
	Applies: flow.HasGroupPartitions, RequiredForVerdict: true, Run: findWrongAlias, Fixes: correctAlias}

// misnamedSyncsTopic finds an offset-syncs topic with the wrong alias in its name. For flow a->b, the topic on cluster a must be named
// after "b", not after "a" or the default alias "target". key is the connector setting that supplied the wrong alias.
func misnamedSyncsTopic(f *flow.Flow) (ref snapshot.TopicLocation, key string, ok bool) {
	for _, r := range f.UnexpectedSyncsTopics().ValueOr(nil) {
		if r.Records == 0 {
			continue
		}
		wrong, key := f.Source, "target.cluster.alias"
		if r.Cluster == f.Target {
			wrong, key = f.Target, "source.cluster.alias"
		}
		if _, own := isSyncsTopicFor(r.Topic, wrong); own {
			return r, key, true
		}
		if _, def := isSyncsTopicFor(r.Topic, "target"); def && r.Cluster == f.Source && f.Target != "target" && f.RunsOnConnect() && f.Mode != mm2.ModeStrimzi { // target.cluster.alias defaults to "target"
			return r, key, true
		}
	}
	return ref, "", false
}

// findWrongAlias reports a misnamed offset-syncs topic. The severity is info if the correctly named topic has records at least as recent.
func findWrongAlias(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	sy, st := f.Syncs().Get()
	r, key, ok := misnamedSyncsTopic(f)
	if !ok || st == snapshot.Unknown {
		return nil
	}
	have := "unknown"
	if e, st := f.Setting(flow.SourceConnectorClass, key).Get(); st == snapshot.Known {
		have = e.Value + " (" + flow.ConfigOrigin(e) + ")"
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: "found", Value: fmt.Sprintf("%s on %s, %d records", r.Topic, r.Cluster, r.Records)}, {Name: "expected", Value: f.SyncsTopic + " on " + f.SyncsCluster}, {Name: key + " of the source connector", Value: have}},
		Cause:           fmt.Sprintf("%s is on %s itself: an offset-syncs topic is named after the other cluster's alias, so the source connector that writes to it has a wrong %s", r.Topic, r.Cluster, key),
		Consequence:     fmt.Sprintf("MirrorCheckpointConnector reads %s on %s, where nothing new arrives: no offsets are translated.", f.SyncsTopic, f.SyncsCluster),
		ConfirmCommands: []finding.SuggestedCommand{repair.ListTopicsCommand(f.Model.Clusters[r.Cluster], "both names"), repair.ConsumeTopicCommand(f.Model.Clusters[r.Cluster], r.Topic, r.Records, "OffsetSyncFormatter", "offset syncs for this flow's topics")},
	}
	if st == snapshot.Known && sy.Records > 0 && (r.LastRecordTime == 0 || r.LastRecordTime <= sy.LastRecordTime+f.OffsetFlushDeadlineMs()) {
		fd.Severity = finding.Info
		fd.Consequence = fmt.Sprintf("The flow's own topic is still being written; the other one is from an earlier configuration, or from a setup that uses another alias for %s.", r.Cluster)
	}
	return fd
}

func correctAlias(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	r, key, _ := misnamedSyncsTopic(f)
	right := otherAlias(f, r.Cluster)
	return repair.MM2Fix(fmt.Sprintf("Set %s=%s on the source connector, as on the other connectors. It then starts with a new topic; groups that are behind its first offset sync on %s are translated once they have consumed past it.", key, right, f.Source),
		f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f), repair.SetSourceConnectorConfigStep(f, key, right))
}
