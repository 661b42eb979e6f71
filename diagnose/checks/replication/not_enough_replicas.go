package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var tooFewReplicas = check.Check{Code: codes.RecordsRejected, Granularity: finding.PerPartition, OptionalFacts: finding.InternalTopics,
	Applies: flow.MayBeReplicatedPartition, Run: findTooFewReplicas, Fixes: fixTooFewReplicas}

// kindReplicationFactor marks a partition whose replicas are all in sync, but are too few.
const kindReplicationFactor = "replication factor"

// belowMinISR returns the min.insync.replicas that a partition with a leader does not meet.
func belowMinISR(c *flow.Cluster, t *snapshot.Topic, p snapshot.Partition) (needed int, yes bool) {
	if t.Partial != nil || p.Leader < 0 {
		return 0, false
	}
	needed, known := c.MinInSyncReplicas(t, p)
	return needed, known && p.ISR < needed
}

func findTooFewReplicas(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	p, st := s.Row.TargetPartition().Get()
	if st != snapshot.Known {
		return nil
	}
	needed, below := belowMinISR(f.Dst, s.Row.TargetTopic().ValueOr(nil), p)
	if !below || !f.WaitsForAllReplicas() {
		return nil
	}
	fd := &finding.Finding{Slug: slugs.NotEnoughReplicas,
		Observed:        finding.NamedValues{{Name: "replicas", Value: p.Replicas}, {Name: "in sync", Value: p.ISR}, {Name: "min.insync.replicas", Value: needed}},
		Cause:           fmt.Sprintf("%s-%d on %s has %d of %s in sync, and min.insync.replicas is %d", s.Row.TargetTopicName, p.ID, f.Target, p.ISR, finding.CountWithNoun(p.Replicas, "replica"), needed),
		Consequence:     "The target rejects every record with NOT_ENOUGH_REPLICAS. The task keeps trying and reports RUNNING; once its buffer is full, its other partitions stop too.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeTopicCommand(f.Dst, s.Row.TargetTopicName, "ReplicationFactor, Isr and min.insync.replicas")}}
	if p.Replicas < needed {
		fd.Kind = kindReplicationFactor
	}
	return fd
}

// fixTooFewReplicas covers the data topics and the checkpoints topic at once, since they were created with the same mistake.
func fixTooFewReplicas(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	if x.Finding.Kind != kindReplicationFactor {
		return repair.KafkaFix("Start the brokers of "+f.Target+" that host the missing replicas. Only if they cannot be recovered: move the partitions to other brokers, or lower min.insync.replicas.", stallTimeoutMs(f))
	}
	names := []string{f.CheckpointsTopic, f.HeartbeatsTopic}
	for _, row := range x.GroupPartitions() {
		names = append(names, row.TargetTopicName)
	}
	slices.Sort(names)
	var steps []repair.Step
	for _, name := range slices.Compact(names) {
		t := f.LookupInternalTopic(f.Dst, name).ValueOr(nil)
		if t == nil || len(t.Partitions) == 0 || len(steps) == maxTopicSteps {
			continue
		}
		if needed, below := belowMinISR(f.Dst, t, t.Partitions[0]); below {
			steps = append(steps, repair.TopicStep{Text: "accept the replicas that " + name + " has", Undo: fmt.Sprintf("set it back to %d", needed),
				Command: repair.AlterTopicConfigCommand(f.Dst, name, fmt.Sprintf("min.insync.replicas=%d", t.Partitions[0].Replicas))})
		}
	}
	return repair.KafkaFix("These topics were created with too few replicas. Lower min.insync.replicas to get replication going, then add replicas "+
		"(kafka-reassign-partitions.sh), and raise replication.factor and checkpoints.topic.replication.factor for later topics. "+
		"MirrorMaker 2 before 3.5 resets the first change unless sync.topic.configs.enabled is false.", repair.NextCommitWaitMs(f), steps...)
}
