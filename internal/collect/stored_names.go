package collect

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// storedConnectorName returns a connector's name in the worker's topics. Dedicated mode uses the class name. Strimzi prefixes the flow name, because
// one worker runs several flows.
func storedConnectorName(f *snapshot.Flow, class string) string {
	if f.Mode == mm2.ModeStrimzi {
		return f.Name() + "." + class
	}
	return class
}

// workerCluster returns the cluster that holds the worker's topics: the target, unless a Strimzi resource names another.
func (c *collector) workerCluster(f *snapshot.Flow) *cluster {
	if r := f.Resource; r != nil && c.byAlias[r.WorkerCluster] != nil {
		return c.byAlias[r.WorkerCluster]
	}
	return c.byAlias[f.Target]
}

// explainForStrimzi replaces the explanation of a missing Connect internal topic with one that fits a flow run by Strimzi.
func explainForStrimzi(f *snapshot.Flow, reason *snapshot.UnknownReason) *snapshot.UnknownReason {
	if reason == nil || reason.Code != snapshot.ReasonNoOrigin || f.Mode != mm2.ModeStrimzi {
		return reason
	}
	unknown := *reason
	unknown.Why = "the topic in which this resource's worker stores what it runs does not exist: the operator has not started the worker, " +
		"or runs it from a different version of the resource"
	return &unknown
}

// classOf returns the connector class for a stored connector name, and false if the connector belongs to another flow.
func classOf(f *snapshot.Flow, name string) (string, bool) {
	for _, class := range connectorClasses {
		if name == storedConnectorName(f, class) {
			return class, true
		}
	}
	return name, f.Mode != mm2.ModeStrimzi
}

// configsOfFlow picks a Strimzi flow's config records and renames their keys as in dedicated mode. For other flows it returns recs.
func configsOfFlow(f *snapshot.Flow, recs map[string]configRecord) map[string]configRecord {
	if f.Mode != mm2.ModeStrimzi {
		return recs
	}
	out := map[string]configRecord{}
	for key, r := range recs {
		for _, class := range connectorClasses {
			name := storedConnectorName(f, class)
			for _, kind := range []string{"connector-", "commit-", "target-state-"} {
				if key == kind+name {
					out[kind+class] = r
				}
			}
			if number, ok := strings.CutPrefix(key, "task-"+name+"-"); ok {
				out["task-"+class+"-"+number] = r
			}
		}
	}
	return out
}
