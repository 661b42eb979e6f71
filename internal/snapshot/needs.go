package snapshot

// Worker holds what decides whether a Connect worker can start.
type Worker struct {
	Cluster string `json:"cluster"` // alias of the cluster with its group and storage topics
	// IsOpposite marks the worker that dedicated mode starts for the opposite direction, if only to emit heartbeats.
	IsOpposite bool          `json:"opposite,omitempty"`
	Settings   []ConfigEntry `json:"settings,omitempty"`
	// HasTasksOfDisabledFlow is set if the worker's flow is disabled, and its config topic was seen to hold source or
	// checkpoint tasks all the same.
	HasTasksOfDisabledFlow bool `json:"tasksOfDisabledFlow,omitempty"`
	// AreTasksOrphaned is set if the stored connectors of those tasks are disabled too, so that no other file can be running them.
	AreTasksOrphaned bool `json:"tasksOrphaned,omitempty"`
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

// OddClient is a client of MirrorMaker 2 that connects in another way than its others, or than mm2doctor has connected to
// the same address. The values are not stored.
type OddClient struct {
	Cluster   string           `json:"cluster"`
	Type      ClientType       `json:"type"`
	DiffersIn ConnectionAspect `json:"kind"`
	Principal string           `json:"principal,omitempty"` // for AspectLogin, if it is known
}

// ClientType is a kind of Kafka client, as the prefix of its settings names it.
type ClientType string

const (
	Consumer    ClientType = "consumer"
	Producer    ClientType = "producer"
	AdminClient ClientType = "admin"
)

// ConnectionAspect is something that a client must get right to connect.
type ConnectionAspect string

const (
	AspectAddress   ConnectionAspect = "address"
	AspectProtocol  ConnectionAspect = "protocol"
	AspectMechanism ConnectionAspect = "mechanism"
	AspectLogin     ConnectionAspect = "login"
)

// Key returns the client setting that decides the aspect.
func (a ConnectionAspect) Key() string {
	switch a {
	case AspectAddress:
		return "bootstrap.servers"
	case AspectProtocol:
		return "security.protocol"
	case AspectMechanism:
		return "sasl.mechanism"
	}
	return "sasl.jaas.config"
}
