package snapshot

// ConnectorState is the state of a connector or task, as Kafka Connect spells it. A worker may report others, such as RESTARTING.
type ConnectorState string

const (
	Running    ConnectorState = "RUNNING"
	Paused     ConnectorState = "PAUSED"
	Stopped    ConnectorState = "STOPPED" // KIP-875, since 3.5
	Failed     ConnectorState = "FAILED"
	Unassigned ConnectorState = "UNASSIGNED"
)
