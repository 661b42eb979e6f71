package planner

import (
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// notAsked is the reason for a fact that is unknown because it was never requested from the cluster.
var notAsked = &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "not requested"}

func clusterInfo(c *flow.Cluster, lost bool) plan.Cluster {
	return plan.Cluster{Alias: c.Alias, ID: c.ID.OrZero(), Bootstrap: slices.Clone(c.Bootstrap), Lost: lost}
}

// logEndOffset returns a partition's log end offset in the snapshot, or -1 if that is unknown.
func logEndOffset(c *flow.Cluster, topic string, partition int32) int64 {
	return flow.LogEnd(c.Partition(topic, partition)).ValueOr(kafka.NoOffset)
}

// partitionsOf returns a topic's number of partitions, or 0 if the snapshot lacks the topic.
func partitionsOf(c *flow.Cluster, topic string) int {
	if t := c.Topic(topic); t != nil {
		return len(t.Partitions)
	}
	return 0
}

// holdsNoRecord reports whether a topic is known to be empty: every partition's log starts at its log end offset.
func holdsNoRecord(c *flow.Cluster, topic string) bool {
	t := c.Topic(topic)
	return t != nil && len(t.Partitions) > 0 && !slices.ContainsFunc(t.Partitions, func(x snapshot.Partition) bool {
		return !x.End.Known() || x.Start.ValueOr(-1) != x.End.OrZero()
	})
}

// wasNeverWritten reports whether a topic exists and all its log end offsets are known to be 0. Unlike holdsNoRecord,
// it is false for a topic that retention has emptied.
func wasNeverWritten(c *flow.Cluster, topic string) bool {
	mayBeWritten := func(p snapshot.Partition) bool { return !p.End.Known() || p.End.OrZero() > 0 }
	t, exists := c.LookupTopic(topic).Value()
	return exists && !slices.ContainsFunc(t.Partitions, mayBeWritten)
}

// IDsDiffer reports whether two ids are both known and differ: a topic was recreated, or a cluster is another one.
func IDsDiffer(a, b string) bool { return a != "" && b != "" && a != b }

func failedBecause(why string) *snapshot.UnknownReason {
	return &snapshot.UnknownReason{Code: snapshot.ReasonFailed, Why: why}
}

func commitOf(o snapshot.CommittedOffset) *plan.CommittedOffset {

	return &plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata}
}

// flowIn returns the flow with the given name, such as "a->b". It returns nil if s is nil or lacks the flow.
func flowIn(s *snapshot.Snapshot, name string) *snapshot.Flow {
	if s == nil {
		return nil
	}
	for i := range s.Flows {
		if s.Flows[i].Name() == name {
			return &s.Flows[i]
		}
	}
	return nil
}

// syncsIn returns a partition's offset syncs from a snapshot, or nil. It fails if the snapshot has none for the
// whole flow.
func syncsIn(s *snapshot.Snapshot, ref OffsetSyncsRef) (*snapshot.PartitionSyncs, error) {
	f := flowIn(s, ref.Flow)
	if f == nil {
		return nil, errors.New("the snapshot does not contain flow " + ref.Flow)
	}
	if !f.Syncs.Known() {
		return nil, errors.New("the snapshot contains no offset syncs for " + ref.Flow)
	}
	keyOf := func(p *snapshot.PartitionSyncs) (string, int32) { return p.Topic, p.Partition }
	return flow.FindPartition(f.Syncs.OrZero().Partitions, ref.SyncedPartition.Topic, ref.SyncedPartition.Partition, keyOf), nil
}
