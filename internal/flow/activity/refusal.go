package activity

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// IsRefusedByTarget reports whether the target partition rejects every record with NOT_ENOUGH_REPLICAS.
func IsRefusedByTarget(row flow.GroupPartition) bool {
	partition, exists := row.TargetPartition().Value()
	return exists && row.Flow.Dst.IsBelowMinISR(row.TargetTopic().OrZero(), partition) && WaitsForAllReplicas(row.Flow)
}

// WaitsForAllReplicas reports whether the source tasks produce with acks=all, as Connect does unless it is told otherwise.
func WaitsForAllReplicas(f *flow.Flow) bool {
	ofWorker := strings.TrimSpace(f.Setting(flow.WorkerComponent, "producer.acks").OrZero().Value)
	return !f.AnySourceConnectorHas("producer.override.acks", func(own string) bool {
		acks := cmp.Or(own, ofWorker)
		return acks == "0" || acks == "1"
	})
}
