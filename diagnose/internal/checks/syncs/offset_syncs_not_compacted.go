package syncs

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var notCompacted = check.Check{
	Code:               codes.OffsetSyncsNotCompacted,
	RequiredFacts:      finding.SyncsTopic,
	Applies:            flow.HasGroupPartitions,
	SkipReason:         cleanupPolicyUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findExpiringSyncs)

// expiringSyncs is an offset-syncs topic with cleanup.policy=delete. MirrorMaker 2 never corrects an existing topic,
// and since 3.7.0 the broker may auto-create it with defaults if the Create ACL is missing (KAFKA-15465).
type expiringSyncs struct {
	f                                   *flow.Flow
	policy, retentionMs, retentionBytes string
}

func syncsTopicSetting(f *flow.Flow, key string) snapshot.Fact[snapshot.ConfigEntry] {
	return f.OffsetSyncsCluster().TopicSetting(f.SyncsTopic, key)
}

func cleanupPolicyUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	if policy := syncsTopicSetting(f, "cleanup.policy"); f.Syncs.Known() && policy.Unknown() {
		return cmp.Or(policy.Reason(), topicConfigNotRequestedReason(f.SyncsCluster, f.SyncsTopic))
	}
	return nil
}

func topicConfigNotRequestedReason(cluster, topic string) *snapshot.UnknownReason {
	reason := snapshot.NotAsked("the settings of " + topic + " were not requested")
	reason.Cluster, reason.API = cluster, "DescribeConfigs topic"
	return reason
}

func findExpiringSyncs(f *flow.Flow) check.Problem {
	setting := func(key string) string { return syncsTopicSetting(f, key).OrZero().Value }
	if !f.Syncs.Known() || !strings.Contains(setting("cleanup.policy"), "delete") {
		return nil
	}
	return expiringSyncs{f, setting("cleanup.policy"), setting("retention.ms"), setting("retention.bytes")}
}

func (p expiringSyncs) Finding() *finding.Finding {
	cluster, topic, syncs := p.f.OffsetSyncsCluster(), p.f.SyncsTopic, p.f.Syncs.OrZero()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s on %s has cleanup.policy=%s (retention.ms=%s): the broker deletes offset syncs by age",
			topic, cluster.Alias, p.policy, cmp.Or(p.retentionMs, "unknown")),
		Consequence: "A partition that is idle for longer than the offset-syncs topic's retention loses its offset " +
			"syncs. Committed offsets that depend on them are no longer translated.",
	}
	fd.AddEvidence("cleanup.policy", p.policy)
	fd.AddEvidence("retention.ms", p.retentionMs)
	fd.AddEvidence("log start", syncs.Start)
	fd.AddEvidence("records", syncs.Records)
	fd.Confirm(repair.DescribeTopicCommand(cluster, topic, "Configs: cleanup.policy"))
	fd.Confirm(repair.GetOffsetsCommand(cluster, topic, " --time -2", "a log start offset above 0: records were deleted"))
	if syncs.Start > 0 {
		fd.Cause += fmt.Sprintf(". The oldest %s are already deleted", finding.FormatCount(syncs.Start))
	}
	if p.retentionMs == "-1" && cmp.Or(p.retentionBytes, "-1") == "-1" {
		fd.Severity = finding.Info
		fd.Consequence = "Retention is unlimited, so nothing is lost. The offset-syncs topic grows indefinitely and " +
			"is read in full whenever a checkpoint task starts."
	}
	return fd
}

func (p expiringSyncs) Fixes(check.MergedFinding) []repair.Fix {
	text := "Set the topic's cleanup.policy to compact now: deleted offset syncs cannot be recovered. Once the " +
		"source connector has restarted, the next record of each partition gets an offset sync. A lagging group " +
		"gets no translated offset until it has consumed past that offset sync on " + p.f.Source + "."
	compact := repair.TopicConfigStep{
		Text:    "keep the newest offset sync of each partition permanently",
		Cluster: p.f.OffsetSyncsCluster(),
		Topic:   p.f.SyncsTopic,
		Values:  finding.NamedValues{{Name: "cleanup.policy", Value: "compact"}},
	}
	return repair.KafkaFix(text, 30_000, compact, repair.RestartStep{flow.SourceConnectorClass})
}
