package plan

// Caveat is a failover risk that correct offsets do not remove, such as unreplicated records. It does not block the plan.
type Caveat struct {
	Kind     CaveatKind      `json:"kind"`
	Message  string          `json:"because"`
	Subjects []CaveatSubject `json:"subjects,omitempty"` // the full list; the message names only the first few
}

// CaveatKind classifies a caveat. A plan has at most one caveat of each kind, except for CaveatStreamsState.
type CaveatKind string

const (
	CaveatExcludedGroups        CaveatKind = "excluded-groups"
	CaveatUnknownGroups         CaveatKind = "unknown-groups" // groups whose offsets were lost with the source cluster
	CaveatExcludedTopics        CaveatKind = "excluded-topics"
	CaveatUncommittedPartitions CaveatKind = "uncommitted-partitions"
	CaveatProducerTopics        CaveatKind = "producer-topics"         // they exist on the target, and groups get no offset in them
	CaveatMissingProducerTopics CaveatKind = "missing-producer-topics" // they do not exist on the target yet
	CaveatActiveProducers       CaveatKind = "active-producers"
	CaveatUnreplicatedRecords   CaveatKind = "unreplicated-records"
	CaveatUnknownDataLoss       CaveatKind = "unreplicated-unknown" // the source is lost; only the last known replication lag is given
	CaveatStreamsState          CaveatKind = "streams-state"
)

// CaveatSubject is a group, topic or set of partitions that a caveat applies to, named as on the source cluster.
type CaveatSubject struct {
	Group      string  `json:"group,omitempty"`
	Topic      string  `json:"topic,omitempty"`
	Partitions []int32 `json:"partitions,omitempty"`
	Records    *int64  `json:"records,omitempty"`
	// Estimated is set if Records is a difference of offsets, which also counts transaction markers.
	Estimated  bool   `json:"estimated,omitempty"`
	MeasuredAt string `json:"at,omitempty"` // RFC 3339: when Records was measured, if earlier than the plan
}
