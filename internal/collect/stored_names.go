package collect

import (
	"maps"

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

// IsNamedByStrimzi reports whether a flow's connectors have the names that Strimzi's operator gives them.
func IsNamedByStrimzi(f *snapshot.Flow) bool {
	return f.SourceConnector == f.Name()+".MirrorSourceConnector" || f.CheckpointConnector == f.Name()+".MirrorCheckpointConnector"
}

// workerCluster returns the cluster that holds the worker's topics: the target, unless they were found on the source or a
// Strimzi resource names another.
func (c *collector) workerCluster(f *snapshot.Flow) *cluster {
	if found := c.byAlias[f.FoundWorker.Cluster]; found != nil {
		return found
	}
	if r := f.Resource; r != nil && c.byAlias[r.WorkerCluster] != nil {
		return c.byAlias[r.WorkerCluster]
	}
	return c.byAlias[f.Target]
}

// missingTopicReason explains why one of the worker's topics does not exist.
func missingTopicReason(f *snapshot.Flow, cluster, topic string) *snapshot.UnknownReason {
	reason := &snapshot.UnknownReason{Code: snapshot.ReasonNoOrigin, Cluster: cluster, API: "Metadata " + topic}
	switch {
	case f.FoundWorker.Exists():
		reason.Why = "the topic of the Connect worker has been deleted"
	case f.Mode == mm2.ModeStrimzi:
		reason.Why = "the topic in which this resource's worker stores what it runs does not exist: the operator has not started the worker, " +
			"or runs it from a different version of the resource"
	default:
		reason.Why = "the topic does not exist: MirrorMaker 2 has not run this flow in dedicated mode, or its worker uses different topic names"
	}
	return reason
}

// configsOfFlow picks a Strimzi flow's config records and renames their keys as in dedicated mode. For other flows it returns recs.
func configsOfFlow(f *snapshot.Flow, recs configRecords) configRecords {
	if f.Mode != mm2.ModeStrimzi {
		return recs
	}
	out := configRecords{}
	for _, class := range connectorClasses {
		maps.Copy(out, recs.of(storedConnectorName(f, class), class))
	}
	return out
}
