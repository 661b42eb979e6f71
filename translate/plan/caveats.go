package plan

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
)

// Caveat is a failover risk that correct offsets do not remove, such as unreplicated records. It does not block the plan.
type Caveat struct {
	Kind     CaveatKind      `json:"kind"`
	Message  string          `json:"because"`
	Subjects []CaveatSubject `json:"subjects,omitempty"` // the full list; the message names only the first few
	// ReadBudget is a value of --read-budget that covers the ranges of a CaveatUnreadRanges.
	ReadBudget string `json:"readBudget,omitempty"`
	// SavedAt is the time that a CaveatStateAge names. HasStateGaps is set if it also names what the file lacks.
	SavedAt      time.Time `json:"-"`
	HasStateGaps bool      `json:"-"`
	// Options are those that Message advises for the command that is running.
	Options []option.Option `json:"-"`
}

// CaveatKind classifies a caveat. A plan has at most one caveat of each kind, except for CaveatStreamsState,
// CaveatUncommittedPartitions and CaveatUnknownGroups.
type CaveatKind string

const (
	CaveatExcludedGroups        CaveatKind = "excluded-groups"
	CaveatIgnoredGroups         CaveatKind = "ignored-groups"  // their offsets cannot be set, and an ignore entry accepts that
	CaveatUnknownGroups         CaveatKind = "unknown-groups"  // their offsets were lost with the source, or ACLs may hide them
	CaveatResidentGroups        CaveatKind = "resident-groups" // they live on the target, and are left out
	CaveatGroupsAway            CaveatKind = "groups-away"     // they run away from their assigned home, as in a drill
	CaveatExcludedTopics        CaveatKind = "excluded-topics"
	CaveatUncommittedPartitions CaveatKind = "uncommitted-partitions"
	CaveatFormerTopics          CaveatKind = "former-topics"           // a group has offsets in them only on the target
	CaveatKeptTopics            CaveatKind = "kept-topics"             // a group already reads them on the target, for a third cluster
	CaveatProducerTopics        CaveatKind = "producer-topics"         // they exist on the target, and groups get no offset in them
	CaveatMissingProducerTopics CaveatKind = "missing-producer-topics" // they do not exist on the target yet
	CaveatTopicsWithoutOffsets  CaveatKind = "topics-without-offsets"  // the source is lost, and no group has a checkpoint in them
	CaveatActiveProducers       CaveatKind = "active-producers"
	CaveatUnreplicatedRecords   CaveatKind = "unreplicated-records"
	CaveatUnknownDataLoss       CaveatKind = "unreplicated-unknown" // the source is lost; only the last known replication lag is given
	CaveatStreamsState          CaveatKind = "streams-state"
	CaveatUnusedState           CaveatKind = "unused-state"      // the state file is of another flow
	CaveatStateAge              CaveatKind = "state-age"         // what happened after the state file was saved is unknown
	CaveatStaleState            CaveatKind = "stale-state"       // groups have moved to the source since it saved their offsets
	CaveatClampedOffsets        CaveatKind = "clamped-offsets"   // offsets of --from-file lay outside the target's log
	CaveatDeletedGroups         CaveatKind = "deleted-groups"    // the source no longer had their offsets when it was last read
	CaveatUnreadRanges          CaveatKind = "unread-ranges"     // records below the offsets were beyond the read budget
	CaveatTransforms            CaveatKind = "transforms"        // they may have moved records that were not compared
	CaveatUnsettledSurplus      CaveatKind = "unsettled-surplus" // the source is lost, and the target's extra records may be another producer's
	CaveatFailedReads           CaveatKind = "failed-reads"      // the source is lost, and reads that can lower or refuse an offset have failed
)

// CaveatSubject is a group, topic or set of partitions that a caveat applies to, named as on the source cluster.
type CaveatSubject struct {
	Group      string  `json:"group,omitempty"`
	Topic      string  `json:"topic,omitempty"`
	Partitions []int32 `json:"partitions,omitempty"`
	Records    *int64  `json:"records,omitempty"`
	Bytes      int64   `json:"bytes,omitempty"` // the estimated size of the unread ranges on both clusters; omitted if unknown
	// Estimated is set if Records is a difference of offsets, which also counts transaction markers.
	Estimated  bool   `json:"estimated,omitempty"`
	MeasuredAt string `json:"at,omitempty"` // RFC 3339: when Records was measured, if earlier than the plan
}

// Text returns the message, with the flag that removes the caveat if there is one.
func (c Caveat) Text() string {
	if c.ReadBudget == "" {
		return c.Message
	}
	return c.Message + ". To read them, add --read-budget " + c.ReadBudget
}
