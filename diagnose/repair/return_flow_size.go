package repair

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// CountBrokers returns the size of a cluster, or 0 if it is unknown. Earlier snapshots lack the brokers that are down, so
// the replicas of the topics count too.
func CountBrokers(c *flow.Cluster) int {
	brokers := c.BrokerCount()
	for _, t := range c.Topics.OrZero() {
		for _, p := range t.Partitions {
			brokers = max(brokers, p.Replicas)
		}
	}
	return brokers
}

// withFittingFactors corrects the replication factors of a new flow, whose own settings are given. The factors that it
// shares with the opposite flow, or inherits, were chosen for the other cluster.
func (r *ReturnFlow) withFittingFactors(values finding.NamedValues) finding.NamedValues {
	f := r.Flow
	valueOf := func(connector, key string) string {
		if value, isInherited := r.inherited(key); isInherited {
			return value
		}
		return f.Setting(connector, key).OrZero().Value
	}
	fit := func(connector, key, cluster string, byDefault int) {
		replicas, err := strconv.Atoi(cmp.Or(valueOf(connector, key), strconv.Itoa(byDefault)))
		if fitting := r.fittingFactor(replicas, cluster); err == nil && fitting != replicas {
			values = slices.DeleteFunc(values, func(v snapshot.NameValue) bool { return v.Name == key })
			values = append(values, snapshot.NameValue{Name: key, Value: strconv.Itoa(fitting)})
		}
	}

	syncsCluster := f.Source
	if valueOf(flow.SourceConnectorClass, mm2.KeyOffsetSyncsLocation) == "target" {
		syncsCluster = f.Target
	}
	fit(flow.SourceConnectorClass, "replication.factor", f.Target, 2)
	fit(flow.SourceConnectorClass, "offset-syncs.topic.replication.factor", syncsCluster, mm2.RecommendedReplicationFactor)
	if !f.RunsOnConnect() { // on Connect, the new flow has only a source connector
		fit(flow.CheckpointConnectorClass, "checkpoints.topic.replication.factor", f.Target, mm2.RecommendedReplicationFactor)
		fit(flow.HeartbeatConnectorClass, "heartbeats.topic.replication.factor", f.Target, mm2.RecommendedReplicationFactor)
	}
	return values
}

// fittingFactor lowers a replication factor that a cluster cannot meet, and raises one that was only as low as it is
// because of the other cluster's size. With 3 brokers and 1, it turns 1 into 3 on the first, and 3 into 1 on the second.
func (r *ReturnFlow) fittingFactor(replicas int, cluster string) int {
	brokers := r.Brokers[cluster]
	smallest := min(r.Brokers[r.Flow.Source], r.Brokers[r.Flow.Target])
	switch {
	case brokers == 0:
		return replicas
	case replicas == smallest:
		return max(replicas, min(brokers, mm2.RecommendedReplicationFactor))
	}
	return min(replicas, brokers)
}

// storageFactors returns the replication factors for the storage topics of new workers, or none if those of the
// opposite flow's workers suit both clusters.
func (r *ReturnFlow) storageFactors() map[string]any {
	fitting := func(cluster string) int { return min(r.Brokers[cluster], mm2.RecommendedReplicationFactor) }
	factors := map[string]any{}
	if replicas := fitting(r.Flow.Target); replicas > 0 && replicas != fitting(r.Flow.Source) {
		for _, topic := range []string{"config", "offset", "status"} {
			factors[topic+".storage.replication.factor"] = replicas
		}
	}
	return factors
}
