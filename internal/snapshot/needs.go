package snapshot

// Worker holds what decides whether a Connect worker can start.
type Worker struct {
	Cluster string `json:"cluster"` // alias of the cluster with its group and storage topics
	// IsOpposite marks the worker that dedicated mode starts for the opposite direction, if only to emit heartbeats.
	IsOpposite bool          `json:"opposite,omitempty"`
	Settings   []ConfigEntry `json:"settings,omitempty"`
	// Principal and ProducerPrincipal are set on Kafka Connect, where they may differ from that of the connectors.
	Principal         string `json:"principal,omitempty"`
	ProducerPrincipal string `json:"producerPrincipal,omitempty"`
}

// Permission is what the brokers report that mm2doctor may do with a resource (KIP-430). An operation in neither list
// is unknown.
type Permission struct {
	Resource string   `json:"resource"`       // as in Acl
	Name     string   `json:"name,omitempty"` // empty for the cluster
	Allowed  []string `json:"allowed,omitempty"`
	Denied   []string `json:"denied,omitempty"`
}

// TopicProbe is a broker's answer to a CreateTopics request with validateOnly.
type TopicProbe struct {
	Topic string `json:"topic"`
	Code  string `json:"code"` // the name of Kafka's error code, ProbeAccepted or ProbeUnanswered
	Text  string `json:"text,omitempty"`
}

// Values of TopicProbe.Code.
const (
	ProbeAccepted   = "NONE"
	ProbeUnanswered = "unanswered"
)
