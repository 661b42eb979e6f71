package snapshot

// ListedCluster is an entry of "clusters" in an mm2.properties.
type ListedCluster struct {
	Alias     string   `json:"alias"`
	Bootstrap []string `json:"bootstrap,omitempty"`
	// HasWorker is set if MirrorMaker 2 starts a Connect worker that keeps its state on this cluster. It does so also for a
	// disabled flow, to emit heartbeats (KAFKA-10710).
	HasWorker bool `json:"hasWorker,omitempty"`
	// IsSilent is set if the cluster is not among Snapshot.Clusters, was tried, and accepted no connection.
	IsSilent bool `json:"silent,omitempty"`
}
