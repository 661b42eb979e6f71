package flow

import (
	"math"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// TestCoordinatorPartition: as in Kafka's GroupMetadataManager, the partition is the absolute hash modulo the partition count.
func TestCoordinatorPartition(t *testing.T) {
	ps := make([]snapshot.Partition, 50)
	for i := range ps {
		ps[i] = snapshot.Partition{ID: int32(i), Leader: int32(i % 3)}
	}
	c := newCluster(&snapshot.Cluster{Alias: "b", Topics: snapshot.KnownFact([]snapshot.Topic{{Name: "__consumer_offsets", Partitions: ps}})}, snapshot.Fact[[]snapshot.Group]{}, nil)
	for _, x := range []struct {
		group string
		hash  int32
		part  int32
	}{{"", 0, 0}, {"a", 97, 47}, {"app-00", -1411123924, 24}, {"polygenelubricants", -2147483648, 0}} {
		part, leader := (&Model{Snap: &snapshot.Snapshot{}}).CoordinatorPartitionAndLeader(c, x.group)
		if h := kafka.ConsumerOffsetsPartitionFor(x.group, math.MaxInt32); h != max(x.hash, -x.hash, 0) || part != x.part || leader != x.part%3 {
			t.Errorf("%q: hash %d, partition %d led by %d", x.group, h, part, leader)
		}
	}
	c.ID = snapshot.KnownFact("redpanda.1f2e")
	if part, leader := (&Model{Snap: &snapshot.Snapshot{}}).CoordinatorPartitionAndLeader(c, "a"); part != -1 || leader != -2 {
		t.Errorf("Redpanda: partition %d led by %d, want both unknown", part, leader)
	}
}
