package syncs

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var wrongAlias = check.Check{
	Code:               codes.OffsetSyncsWrongAlias,
	RequiredFacts:      finding.OtherSyncsTopics | finding.SyncsTopic,
	Applies:            flow.MayHaveGroupPartitions,
	RequiredForVerdict: true,
}.OnFlow(findMisnamedTopic)

// misnamedTopic is an offset-syncs topic with the wrong alias in its name. For flow a->b, the topic on cluster a must
// be named after "b", not after "a" or the default alias "target".
type misnamedTopic struct {
	f     *flow.Flow
	topic snapshot.TopicLocation
	key   string // the connector setting that supplied the wrong alias
}

func findMisnamedTopic(f *flow.Flow) check.Problem {
	if f.Syncs.Unknown() {
		return nil
	}
	mayUseDefaultAlias := f.Target != "target" && f.RunsOnConnect() && f.Mode != mm2.ModeStrimzi
	for _, t := range f.OtherSyncsTopics.OrZero() {
		wrong, key := f.Source, "target.cluster.alias"
		if t.Cluster == f.Target {
			wrong, key = f.Target, "source.cluster.alias"
		}
		_, hasOwnAlias := isSyncsTopicFor(t.Topic, wrong)
		_, hasDefaultAlias := isSyncsTopicFor(t.Topic, "target")
		hasDefaultAlias = hasDefaultAlias && mayUseDefaultAlias && t.Cluster == f.Source
		if t.Records > 0 && (hasOwnAlias || hasDefaultAlias) {
			return misnamedTopic{f, t, key}
		}
	}
	return nil
}

func (p misnamedTopic) Finding() *finding.Finding {
	f, t, expected := p.f, p.topic, syncsTopicOf(p.f)
	alias := "unknown"
	if e, ok := f.Setting(flow.SourceConnectorClass, p.key).Value(); ok {
		alias = e.Value + " (" + flow.ConfigOrigin(e) + ")"
	}
	fd := &finding.Finding{
		Cause: fmt.Sprintf("an offset-syncs topic on %s is named %s, but its name should contain the alias %s. "+
			"This means that the source connector has the wrong %s",
			t.Cluster, t.Topic, otherAlias(f, t.Cluster), p.key),
		Consequence: "MirrorCheckpointConnector reads " + topicOnClusterText(expected) + ", where nothing new arrives: no offsets " +
			"are translated.",
	}
	fd.AddEvidence("found", fmt.Sprintf("%s, %s records", topicOnClusterText(t), finding.FormatCount(t.Records)))
	fd.AddEvidence("expected", topicOnClusterText(expected))
	fd.AddEvidence(p.key+" of the source connector", alias)
	fd.Confirm(repair.ListTopicsCommand(f.Model.Clusters[t.Cluster], "both names"))
	fd.Confirm(consumeSyncsCommand(f, t, "offset syncs for this flow's topics"))
	if expected.Records > 0 && !isNewerThanSyncsTopic(f, t) {
		fd.Severity = finding.Info
		fd.Consequence = "The flow's own offset-syncs topic is still being written. The misnamed topic is from an " +
			"earlier configuration, or from a setup that uses another alias for " + t.Cluster + "."
	}
	return fd
}

func (p misnamedTopic) Fixes(check.MergedFinding) []repair.Fix {
	f, alias := p.f, otherAlias(p.f, p.topic.Cluster)
	text := fmt.Sprintf("Set %s=%s on the source connector, as on the other connectors. The source connector then "+
		"writes to a new offset-syncs topic. A group's offsets are translated again once the group has consumed past "+
		"the first new offset sync on %s.",
		p.key, alias, f.Source)
	return repair.MM2Fix(text, f.OffsetFlushDeadlineMs()+repair.RestartToFirstCommitMs(f),
		repair.SetSourceConnectorConfigStep(f, p.key, alias))
}
