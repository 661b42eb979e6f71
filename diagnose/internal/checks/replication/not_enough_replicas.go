package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var tooFewReplicas = check.Check{
	Code:        codes.RecordsRejected,
	Granularity: finding.PerPartition,
	Applies:     flow.MayBeReplicatedPartition,
}.OnRow(findTooFewReplicas)

// findTooFewReplicas reports a target partition that rejects writes with acks=all.
func findTooFewReplicas(row flow.GroupPartition) check.Problem {
	if !activity.IsRefusedByTarget(row) {
		return nil
	}
	partition := row.TargetPartition().OrZero()
	minISR, _ := row.Flow.Dst.MinInSyncReplicas(row.TargetTopic().OrZero(), partition)
	return partitionBelowMinISR{row: row, partition: partition, minISR: minISR}
}

type partitionBelowMinISR struct {
	row       flow.GroupPartition
	partition snapshot.Partition // on the target
	minISR    int
}

// isPermanent reports whether the partition would have too few replicas even if all were in sync.
func (p partitionBelowMinISR) isPermanent() bool { return p.partition.Replicas < p.minISR }

func (p partitionBelowMinISR) Finding() *finding.Finding {
	f, topic, partition := p.row.Flow, p.row.TargetTopicName, p.partition
	fd := &finding.Finding{
		Slug: slugs.NotEnoughReplicas,
		Cause: fmt.Sprintf("%s-%d on %s has %d of %s in sync, and min.insync.replicas is %d",
			topic, partition.ID, f.Target, partition.ISR, finding.CountWithNoun(partition.Replicas, "replica"), p.minISR),
		Consequence: "The target rejects every record with NOT_ENOUGH_REPLICAS. The source task keeps trying and " +
			"reports RUNNING. Once its buffer is full, its other partitions stop too.",
	}
	if p.isPermanent() {
		fd.Kind = "replication factor"
	}
	fd.AddEvidence("replicas", partition.Replicas)
	fd.AddEvidence("in sync", partition.ISR)
	fd.AddEvidence("min.insync.replicas", p.minISR)
	fd.Confirm(repair.DescribeTopicCommand(f.Dst, topic, "ReplicationFactor, Isr and min.insync.replicas"))
	return fd
}

func (p partitionBelowMinISR) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	if !p.isPermanent() {
		text := "Start the brokers of " + f.Target + " that host the missing replicas. Only if they cannot be " +
			"recovered: move the partitions to other brokers, or lower min.insync.replicas."
		return repair.KafkaFix(text, activity.ReplicationDeadlines(f).FaultMs)
	}
	topics := []string{f.CheckpointsTopic, f.HeartbeatsTopic} // these may have too few replicas as well
	for _, row := range m.GroupPartitions() {
		topics = append(topics, row.TargetTopicName)
	}
	slices.Sort(topics)
	text := "These topics were created with too few replicas. Lower min.insync.replicas to get replication going. " +
		"Then add replicas (kafka-reassign-partitions.sh), and raise replication.factor and " +
		"checkpoints.topic.replication.factor for later topics. Before version 3.5, MirrorMaker 2 resets " +
		"min.insync.replicas unless sync.topic.configs.enabled is false."
	return repair.KafkaFix(text, repair.NextCommitWaitMs(f), lowerMinISRSteps(f, slices.Compact(topics))...)
}

func lowerMinISRSteps(f *flow.Flow, topics []string) (steps []repair.Step) {
	for _, name := range topics {
		t := f.Dst.LookupTopic(name).OrZero()
		if t == nil || len(t.Partitions) == 0 || len(steps) == maxTopicSteps {
			continue
		}
		if f.Dst.IsBelowMinISR(t, t.Partitions[0]) {
			steps = append(steps, repair.TopicConfigStep{
				Text:    "accept the replicas that " + name + " has",
				Cluster: f.Dst,
				Topic:   name,
				Values:  finding.NamedValues{{Name: "min.insync.replicas", Value: t.Partitions[0].Replicas}},
			})
		}
	}
	return steps
}
