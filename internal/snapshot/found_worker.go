package snapshot

import "github.com/mm2doctor/mm2doctor/internal/mm2"

// FoundWorker is the Kafka Connect cluster in whose topics a flow's connectors were found.
type FoundWorker struct {
	Cluster      string `json:"cluster"` // alias of the cluster that holds the topics
	ConfigTopic  string `json:"configTopic"`
	StatusTopic  string `json:"statusTopic"`
	OffsetsTopic string `json:"offsetsTopic,omitempty"` // empty if none was found that can be read
	// Group and URL are those of a live worker that runs one of the connectors. Any client can advertise a URL, so
	// mm2doctor never contacts it.
	Group string `json:"group,omitempty"`
	URL   string `json:"connectUrl,omitempty"`
	// HasLeft is set if none of the workers that last had the connectors and their tasks is in a group any more.
	HasLeft bool `json:"left,omitempty"`
}

func (w FoundWorker) Exists() bool { return w.ConfigTopic != "" }

func (w FoundWorker) name(name mm2.WorkerName) string {
	switch name {
	case mm2.ConfigStorageTopic:
		return w.ConfigTopic
	case mm2.StatusStorageTopic:
		return w.StatusTopic
	case mm2.OffsetStorageTopic:
		return w.OffsetsTopic
	}
	return w.Group
}
