package activity

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// WaitsForAllReplicas reports whether the source tasks produce with acks=all, as Connect does unless it is told otherwise.
func WaitsForAllReplicas(f *flow.Flow) bool {
	ofWorker := strings.TrimSpace(f.Setting(flow.WorkerComponent, "producer.acks").OrZero().Value)
	return !f.AnySourceConnectorHas("producer.override.acks", func(own string) bool {
		acks := cmp.Or(own, ofWorker)
		return acks == "0" || acks == "1"
	})
}
