package syncs

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var fragile = check.Check{
	Code:               codes.InternalTopicFragile,
	Applies:            flow.MayHaveGroupPartitions,
	SkipReason:         replicationFactorUnknownReason,
	RequiredForVerdict: true,
}.OnFlow(findFragileTopics)

// internalTopic is an internal topic that MirrorMaker 2 writes to.
type internalTopic struct {
	*snapshot.Topic
	cluster *flow.Cluster
	weakest snapshot.Partition // the partition with the fewest in-sync replicas
	minISR  int                // 0 if unknown
}

// internalTopics returns the flow's offset-syncs and checkpoints topics and the target's __consumer_offsets. In
// dedicated mode it adds the Connect worker's three storage topics. Topics that are missing or unknown are left out.
func internalTopics(f *flow.Flow) (out []internalTopic) {
	add := func(c *flow.Cluster, name string) {
		t, ok := c.LookupTopic(name).Value()
		if !ok || len(t.Partitions) == 0 {
			return
		}
		weakest := slices.MinFunc(t.Partitions, func(a, b snapshot.Partition) int { return a.ISR - b.ISR })
		out = append(out, internalTopic{t, c, weakest, minISR(c, t, weakest)})
	}
	add(f.OffsetSyncsCluster(), f.SyncsTopic)
	add(f.Dst, f.CheckpointsTopic)
	add(f.Dst, flow.ConsumerOffsetsTopic)
	if f.Mode == mm2.ModeDedicated {
		for _, name := range f.StorageTopics() {
			add(f.Dst, name)
		}
	}
	return out
}

func minISR(c *flow.Cluster, t *snapshot.Topic, p snapshot.Partition) int {
	if n, ok := c.MinInSyncReplicas(t, p); ok {
		return n
	}
	return 0
}

// IsInternalPartitionBelowMinISR reports whether a partition of an internal topic has fewer in-sync replicas than
// min.insync.replicas, so that it rejects writes with acks=all.
func IsInternalPartitionBelowMinISR(f *flow.Flow, c *flow.Cluster, topic string, part int32) bool {
	t := c.LookupTopic(topic).OrZero()
	return t != nil && slices.ContainsFunc(t.Partitions, func(p snapshot.Partition) bool {
		return p.ID == part && c.IsBelowMinISR(t, p)
	})
}

// replicationFactorUnknownReason returns a reason if the broker count or min.insync.replicas is needed but unknown.
func replicationFactorUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, t := range internalTopics(s.Flow) {
		switch p := t.weakest; {
		case p.Replicas == 1 && t.cluster.Brokers.Unknown():
			return cmp.Or(t.cluster.Brokers.Reason(), &snapshot.UnknownReason{
				Code: snapshot.ReasonNotAsked, Cluster: t.cluster.Alias,
				Why: "the number of brokers is unknown, so the replicas of the internal topics were not checked",
			})
		case p.Replicas > 1 && p.ISR < p.Replicas && t.Config.Unknown():
			return cmp.Or(t.Config.Reason(), topicConfigNotRequestedReason(t.cluster.Alias, t.Name))
		}
	}
	return nil
}

// findFragileTopics reports internal topics that MirrorMaker 2 writes to and that have fewer in-sync replicas than
// min.insync.replicas. If there are none, it reports those with a single replica on a cluster of several brokers.
func findFragileTopics(f *flow.Flow) check.Problem {
	var rejecting topicsBelowMinISR
	var single singleReplicaTopics
	for _, t := range internalTopics(f) {
		if t.weakest.Leader < 0 || t.Partial != nil {
			continue // a leaderless partition has its own finding (MM2D-611)
		}
		if t.cluster.IsBelowMinISR(t.Topic, t.weakest) {
			rejecting = append(rejecting, t)
		}
		if t.weakest.Replicas == 1 && len(t.brokers()) > 1 {
			single = append(single, t)
		}
	}
	switch {
	case rejecting != nil:
		return rejecting
	case single != nil:
		return single
	}
	return nil
}

func (t internalTopic) brokers() []snapshot.Broker { return t.cluster.Brokers.OrZero() }
func (t internalTopic) hasTooFewReplicas() bool    { return t.weakest.Replicas < t.minISR }
func (t internalTopic) String() string             { return t.Name + " on " + t.cluster.Alias }

func (t internalTopic) describeCommand() finding.SuggestedCommand {
	return repair.DescribeTopicCommand(t.cluster, t.Name, "ReplicationFactor, Replicas, Isr")
}

const (
	replicaWaitMs = 120_000
	addReplicas   = "Give each affected topic three replicas, or one per broker if there are fewer. For topics " +
		"created later, set the same number in offset-syncs.topic.replication.factor, " +
		"checkpoints.topic.replication.factor and heartbeats.topic.replication.factor. On the worker, do the same " +
		"for offset.storage.replication.factor, config.storage.replication.factor and " +
		"status.storage.replication.factor."
)

// topicsBelowMinISR lists the internal topics that reject writes with acks=all.
type topicsBelowMinISR []internalTopic

func (topics topicsBelowMinISR) Finding() *finding.Finding {
	fd := &finding.Finding{
		Slug: slugs.MinISRNotMet,
		Consequence: "The broker rejects writes with acks=all (NOT_ENOUGH_REPLICAS): offset syncs, checkpoints or " +
			"commits are lost or delayed until enough replicas are back in sync.",
	}
	var causes []string
	for _, t := range topics {
		p := t.weakest
		causes = append(causes, fmt.Sprintf("%s-%d on %s has %s in sync, and min.insync.replicas is %d",
			t.Name, p.ID, t.cluster.Alias, finding.CountWithNoun(p.ISR, "replica"), t.minISR))
		fd.AddEvidence(t.String(), fmt.Sprintf("%d in sync of %d, min.insync.replicas %d", p.ISR, p.Replicas, t.minISR))
	}
	fd.Cause = strings.Join(causes, "; ")
	fd.Confirm(topics[0].describeCommand())
	return fd
}

func (topics topicsBelowMinISR) Fixes(check.MergedFinding) []repair.Fix {
	text := "Start the brokers that host the missing replicas (compare Replicas with Isr in the command above). " +
		"Only if they cannot be recovered: move the partition to other brokers, or lower min.insync.replicas."
	if slices.ContainsFunc(topics, internalTopic.hasTooFewReplicas) {
		text = "The topic has fewer replicas than min.insync.replicas. Lower that setting to get writes going. " +
			"Then: " + addReplicas
	}
	var steps []repair.Step
	for _, t := range topics {
		steps = append(steps, repair.TopicConfigStep{
			Text:    "temporarily accept fewer in-sync replicas",
			Cluster: t.cluster,
			Topic:   t.Name,
			Values:  finding.NamedValues{{Name: "min.insync.replicas", Value: max(1, t.weakest.ISR)}},
		})
	}
	return repair.KafkaFix(text, replicaWaitMs, steps...)
}

// singleReplicaTopics lists the internal topics with replication factor 1 on a cluster of several brokers.
type singleReplicaTopics []internalTopic

func (topics singleReplicaTopics) Finding() *finding.Finding {
	first := topics[0]
	fd := &finding.Finding{
		Slug:  slugs.ReplicationFactorLow,
		Cause: fmt.Sprintf("%s has replication factor 1, and the cluster has %d brokers", first, len(first.brokers())),
		Consequence: "Offset translation stops whenever the internal topic's only broker is down. If that broker's " +
			"disk is lost, the topic's records are lost too.",
	}
	for _, t := range topics[1:] {
		fd.Cause += ", " + t.String() + " too"
	}
	for _, t := range topics {
		fd.AddEvidence(t.String(), fmt.Sprintf("replication factor 1, %d brokers", len(t.brokers())))
	}
	fd.Confirm(first.describeCommand())
	return fd
}

func (topics singleReplicaTopics) Fixes(check.MergedFinding) []repair.Fix {
	steps := lists.Map(topics, func(t internalTopic) repair.Step { return repair.AddReplicasStep{Cluster: t.cluster, Topic: t.Topic} })
	return repair.KafkaFix(addReplicas, replicaWaitMs, steps...)
}
