package syncs

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var Checks = []check.Check{
	missing, location, noSync, stale, notCompacted, syncsRewound, laterAlias, replicatedTwice, secondTopic, syncsDisabled,
	wrongAlias, fragile, shared,
}

// isSyncsTopicFor reports whether topic is the offset-syncs topic for alias, and returns the separator in its name.
func isSyncsTopicFor(topic, alias string) (separator string, ok bool) {
	mid, pre := strings.CutPrefix(topic, "mm2-offset-syncs")
	mid, post := strings.CutSuffix(mid, "internal")
	n := len(mid) - len(alias)
	if !pre || !post || n < 0 || n%2 != 0 {
		return "", false
	}
	sep := mid[:n/2]
	return sep, mid == sep+alias+sep
}

// otherAlias returns the flow's source alias if cluster is its target, and vice versa. An offset-syncs topic has the
// alias of the other cluster in its name.
func otherAlias(f *flow.Flow, cluster string) string {
	if cluster == f.Target {
		return f.Source
	}
	return f.Target
}

// syncsTopicOf returns the offset-syncs topic that the flow's configuration implies.
func syncsTopicOf(f *flow.Flow) snapshot.TopicLocation {
	syncs := f.Syncs.OrZero()
	return snapshot.TopicLocation{
		Cluster: f.SyncsCluster, Topic: f.SyncsTopic, Records: syncs.Records, LastRecordTime: syncs.LastRecordTime,
	}
}

// isNewerThanSyncsTopic reports whether a topic was written to later than the flow's offset-syncs topic.
func isNewerThanSyncsTopic(f *flow.Flow, t snapshot.TopicLocation) bool {
	return standing.DeadlinesOf(f).OffsetSync.IsExceededBy(t.LastRecordTime - syncsTopicOf(f).LastRecordTime)
}

// thenSetExactOffsets returns step, followed by the steps that set the offsets of all groups by comparing records.
func thenSetExactOffsets(f *flow.Flow, step repair.Step) []repair.Step {
	return append([]repair.Step{step}, repair.SetExactOffsetsSteps(f, f.GroupPartitions)...)
}

func topicOnClusterText(t snapshot.TopicLocation) string { return t.Topic + " on " + t.Cluster }

func consumeSyncsCommand(f *flow.Flow, t snapshot.TopicLocation, shows string) finding.SuggestedCommand {
	return repair.ConsumeTopicCommand(f.Model.Clusters[t.Cluster], t.Topic, t.Records, "OffsetSyncFormatter", shows)
}
