package syncs

import (
	"cmp"
	"fmt"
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

var fragile = check.Check{Code: codes.InternalTopicFragile, Granularity: finding.PerFlow, OptionalFacts: finding.InternalTopics | finding.BrokerSettings,
	Applies: flow.HasGroupPartitions, SkipReason: replicationUnknown, RequiredForVerdict: true, Run: findFragile, Fixes: moreReplicas}

// kindTooFewReplicas marks a topic that cannot meet min.insync.replicas even with all its replicas in sync.
const kindTooFewReplicas = "too few replicas"

// writtenInternalTopics returns the internal topics that MirrorMaker 2 writes to, including the worker's storage topics in dedicated mode.
func writtenInternalTopics(f *flow.Flow) []flow.InternalTopic {
	out := f.OffsetTranslationTopics()
	out = append(out[:2:2], out[3]) // skip the source's __consumer_offsets
	if f.Mode == mm2.ModeDedicated {
		for _, what := range []string{"offsets", "status", "configs"} {
			t := out[1]
			t.Name = "mm2-" + what + "." + f.Source + ".internal"
			out = append(out, t)
		}
	}
	return out
}

func smallestISR(t *snapshot.Topic) (p snapshot.Partition, ok bool) {
	for i, x := range t.Partitions {
		if i == 0 || x.ISR < p.ISR {
			p = x
		}
	}
	return p, len(t.Partitions) > 0
}

// replicationUnknown returns a reason if the broker count or min.insync.replicas is needed but unknown.
func replicationUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	f := s.Flow
	for _, i := range writtenInternalTopics(f) {
		t, st := f.LookupInternalTopic(i.Cluster, i.Name).Get()
		if st != snapshot.Known {
			continue
		}
		p, ok := smallestISR(t)
		switch {
		case ok && p.Replicas == 1 && i.Cluster.Brokers.Unknown():
			return cmp.Or(i.Cluster.Brokers.Reason(), &snapshot.UnknownReason{Code: "not-asked", Cluster: i.Cluster.Alias, API: "Metadata", Why: "the broker count was not requested"})
		case ok && p.Replicas > 1 && p.ISR < p.Replicas && t.Config.Unknown():
			return cmp.Or(t.Config.Reason(), &snapshot.UnknownReason{Code: "not-asked", Cluster: i.Cluster.Alias, API: "DescribeConfigs topic", Why: "the settings of " + i.Name + " were not requested"})
		}
	}
	return nil
}

// findFragile reports internal topics below min.insync.replicas or, failing that, with replication factor 1 on a multi-broker cluster.
func findFragile(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	var alone, refused *finding.Finding
	for _, i := range writtenInternalTopics(f) {
		t, st := f.LookupInternalTopic(i.Cluster, i.Name).Get()
		if st != snapshot.Known {
			continue
		}
		p, ok := smallestISR(t)
		if !ok || p.Leader < 0 || t.Partial != nil { // a leaderless partition has its own finding (MM2D-611)
			continue
		}
		name := i.Name + " on " + i.Cluster.Alias
		if least, given := i.Cluster.MinInSyncReplicas(t, p); given && p.ISR < least {
			because := fmt.Sprintf("%s-%d on %s has %s in sync, and min.insync.replicas is %d", i.Name, p.ID, i.Cluster.Alias, finding.CountWithNoun(p.ISR, "replica"), least)
			if refused == nil {
				refused = &finding.Finding{Slug: slugs.MinISRNotMet, Cause: because, ConfirmCommands: replicasOf(i), Detail: []repair.Step{},
					Consequence: "The broker rejects writes with acks=all (NOT_ENOUGH_REPLICAS): offset syncs, checkpoints or commits are lost or delayed until enough replicas are back in sync."}
			} else {
				refused.Cause += "; " + because
			}
			if p.Replicas < least {
				refused.Kind = kindTooFewReplicas
			}
			refused.Detail = append(refused.Detail.([]repair.Step), repair.TopicStep{Text: "temporarily accept fewer in-sync replicas", Undo: fmt.Sprintf("set it back to %d", least),
				Command: repair.AlterTopicConfigCommand(i.Cluster, i.Name, fmt.Sprintf("min.insync.replicas=%d", max(1, p.ISR)))})
			refused.AddEvidence(name, fmt.Sprintf("%d in sync of %d, min.insync.replicas %d", p.ISR, p.Replicas, least))
		}
		if bs, known := i.Cluster.Brokers.Get(); p.Replicas == 1 && known == snapshot.Known && len(bs) > 1 {
			if alone == nil {
				alone = &finding.Finding{Slug: slugs.ReplicationFactorLow, Cause: fmt.Sprintf("%s has replication factor 1, and the cluster has %d brokers", name, len(bs)), ConfirmCommands: replicasOf(i), Detail: []repair.Step{},
					Consequence: "While the only broker that hosts it is down, offset translation stops; if its disk is lost, all offset mappings are lost too."}
			} else {
				alone.Cause += ", " + name + " too"
			}
			alone.AddEvidence(name, fmt.Sprintf("replication factor 1, %d brokers", len(bs)))
			alone.Detail = append(alone.Detail.([]repair.Step), reassign(i.Cluster, i.Name, t, bs))
		}
	}
	return cmp.Or(refused, alone)
}

func replicasOf(i flow.InternalTopic) []finding.SuggestedCommand {
	return []finding.SuggestedCommand{repair.DescribeTopicCommand(i.Cluster, i.Name, "ReplicationFactor, Replicas, Isr")}
}

func moreReplicas(x check.MergedFinding) []repair.Fix {
	text := "Reassign each of these topics to three replicas (or as many as there are brokers), and set the replication factor for topics created later: offset-syncs.topic.replication.factor, checkpoints.topic.replication.factor, heartbeats.topic.replication.factor, and for the worker's topics offset.storage.replication.factor, config.storage.replication.factor, status.storage.replication.factor."
	if x.Finding.Kind == kindTooFewReplicas {
		text = "The topic has fewer replicas than min.insync.replicas. Lower that setting to get writes going. Then: " + text
	} else if x.Finding.Slug == slugs.MinISRNotMet {
		text = "Start the brokers that host the missing replicas (compare Replicas with Isr in the command above). Only if they cannot be recovered: move the partition to other brokers, or lower min.insync.replicas."
	}
	return repair.KafkaFix(text, 120_000, x.Finding.Detail.([]repair.Step)...)
}

// reassign returns a kafka-reassign-partitions.sh step that keeps each leader and spreads up to three replicas across the brokers.
func reassign(c *flow.Cluster, topic string, t *snapshot.Topic, bs []snapshot.Broker) repair.Step {
	var parts []string
	for _, p := range t.Partitions[:min(len(t.Partitions), 100)] {
		ids := []string{fmt.Sprint(p.Leader)}
		for k := range bs {
			if b := bs[(k+int(p.ID))%len(bs)]; b.ID != p.Leader && len(ids) < 3 {
				ids = append(ids, fmt.Sprint(b.ID))
			}
		}
		parts = append(parts, fmt.Sprintf(`{"topic":%q,"partition":%d,"replicas":[%s]}`, topic, p.ID, strings.Join(ids, ",")))
	}
	return repair.ManualStep{Text: "add replicas to " + topic, Undo: "the command first prints the current assignment; execute that assignment",
		Command: fmt.Sprintf("printf '%%s' '{\"version\":1,\"partitions\":[%s]}' > add-replicas.json && kafka-reassign-partitions.sh --bootstrap-server %s --reassignment-json-file add-replicas.json --execute", strings.Join(parts, ","), repair.BootstrapArgs(c))}
}
