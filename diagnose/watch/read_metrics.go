package watch

import (
	"io"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/prometheus"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// writeReadMetrics writes what the process costs each cluster. The series have no flow, since flows share their clusters.
func writeReadMetrics(w io.Writer, byCluster map[string]wire.ReadTotals) {
	clusters := slices.Sorted(maps.Keys(byCluster))
	bytes := prometheus.Counter(w, "read_bytes_total", "Size of the Fetch responses from a cluster, for users' and for internal topics.")
	for _, alias := range clusters {
		bytes.AddWithoutFlow(float64(byCluster[alias].UserBytes), "alias", alias, "topics", "user")
		bytes.AddWithoutFlow(float64(byCluster[alias].InternalBytes), "alias", alias, "topics", "internal")
	}
	waits := prometheus.Counter(w, "read_wait_seconds_total", "Time in which --read-rate or a quota held back a fetch from a cluster.")
	for _, alias := range clusters {
		waits.AddWithoutFlow(byCluster[alias].LimitWait.Seconds(), "alias", alias, "reason", "read_rate")
		waits.AddWithoutFlow(byCluster[alias].ThrottleWait.Seconds(), "alias", alias, "reason", "quota")
	}
}
