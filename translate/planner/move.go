package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Move describes a move of groups to the target cluster, as in a cutover. It asks for a plan with an offset in every
// partition that the groups will read, so that none depends on auto.offset.reset.
//
// One stream of records has up to two names on each cluster: "orders", which the producers there write, and "a.orders"
// or "b.orders", which MirrorMaker 2 fills from the other cluster. A group that moves reads both. So the plan covers
// both names, even where the group has no commit to translate.
type Move struct {
	// Subscriptions has, by group, the source topics that its members subscribe to, with or without a commit.
	Subscriptions map[string][]string
	// Stays has the last stay on the target of each group that has been there before.
	Stays map[string]Stay
	// StaleEpochs has the committed leader epochs that earlier plans found to be stale while the groups were running. A
	// commit beyond the end of such an epoch is not taken for a log truncation.
	StaleEpochs map[CommittedEpoch]bool

	// EarlierFlows are the flows along which any group has moved, and Parts what those moves have left of each group.
	EarlierFlows []mm2.FlowID
	Parts        Parts
	// KeptTopics has, by group, the target topics that an earlier plan of this move found other parts to read. Their
	// subscriptions can be seen only while they run.
	KeptTopics map[string][]string
	// LeavesOut, unless nil, reports whether a group's offsets in a source topic belong to a part that does not move.
	LeavesOut func(group, topic string) bool

	IsTwoWay             bool // each cluster is the standby of the other
	IsConsumersOnly      bool // the producers keep running, so the source logs are always ahead
	IsProducersOnly      bool // the plan has no group, and only measures the lag of Selection.ExtraTopics
	StartsAtEnd          bool // a partition without a commit starts after its present records, not before them
	KeepsTargetOffsets   bool // the operator confirms that the groups have consumed up to their offsets on the target
	KeepsRestoredOffsets bool // the same, but only for partitions whose source offsets have expired
	AcceptsLag           bool // the operator goes on without the records that the target lacks
	IsBesideFollow       bool // mm2doctor follow still commits on the target, and will pause before the move writes
}

// Stay describes an earlier period that a group spent on a cluster. The group has consumed all records there below the
// offsets at which it left.
type Stay struct {
	Topics []string // the topics that the group read there
	// Departure has the offsets at which it left. It is nil if nobody could read them then.
	Departure map[kafka.TopicPartition]Departure
	HasRun    bool // its consumers have run there
	WasLost   bool // it left because the cluster was lost, and so may have consumed more than it has committed
}

// hasEnded reports whether the group is known to have left the cluster.
func (s Stay) hasEnded() bool { return s.WasLost || s.Departure != nil }

// Departure is a committed offset with the id of its topic (KIP-516), which shows whether that was recreated since.
type Departure struct {
	Offset  int64
	TopicID string
}

// stayOf returns a group's last stay on the target. m may be nil.
func (m *Move) stayOf(group string) (_ Stay, hasStayed bool) {
	if m == nil {
		return Stay{}, false
	}
	stay, hasStayed := m.Stays[group]
	return stay, hasStayed
}

// hasTopicsFor reports whether a group will read topics on the target even if it has no commit. m may be nil.
func (m *Move) hasTopicsFor(group string) bool {
	return m != nil && len(m.Subscriptions[group])+len(m.Stays[group].Topics) > 0
}

// keepsTargetOffset reports whether the operator has confirmed that, in the row's partition, the group has consumed up
// to its committed offset on the target.
func (m *Move) keepsTargetOffset(row *plan.Row) bool {
	return m.KeepsTargetOffsets || m.KeepsRestoredOffsets && row.SourceOrigin != plan.FromCommit
}

// leavesOut is LeavesOut. m may be nil.
func (m *Move) leavesOut(group, topic string) bool {
	return m != nil && m.LeavesOut != nil && m.LeavesOut(group, topic)
}
