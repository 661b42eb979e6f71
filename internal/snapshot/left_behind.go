package snapshot

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
)

// LeftBehind is what the history knows of the records that had not been replicated when groups failed over: where they
// lie, where they were saved, and what has become of them.
type LeftBehind struct {
	Wave       string `json:"wave"`
	From       string `json:"from"` // the cluster that was lost, and has them
	To         string `json:"to"`
	FailedOver int64  `json:"failedOver"` // Unix ms

	Ranges []LeftRange `json:"ranges,omitempty"` // sorted by topic and partition
	// IsCounted is set if all topics of the failover were compared, so that there are no other such records.
	IsCounted bool `json:"counted,omitempty"`
	// Files are the exports that have records of Ranges.
	Files []string `json:"files,omitempty"`
	// ExportFaults has the exports that are missing or damaged. They concern the files of this machine, and are not stored.
	ExportFaults []ExportFault `json:"-"`
	// Passed lists the groups that were moved back to offsets above records that they had not consumed, by name.
	Passed []PassedRecords `json:"passed,omitempty"`
	Replay ReplayAnswer    `json:"replay,omitempty"`
}

// ExportFault says why a file does not count as the export of a failover.
type ExportFault struct {
	File   string `json:"file"`
	Reason string `json:"reason"`
}

// LeftRange is the part of a LeftBehind that lies in one partition.
type LeftRange struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	loss.LeftRange
	IsSaved bool `json:"saved,omitempty"`
	// WasSaved is set instead if the export has been deleted or changed since. What it has counted still holds.
	WasSaved bool `json:"-"`
	// StaysBehind is set once replication has to go on above the range. That is so after a failback if the topic has the
	// same name on both clusters, since the records that came back follow the range.
	StaysBehind bool `json:"staysBehind,omitempty"`
	// IsObsolete is set if the topic was recreated on either cluster, so that the offsets explain nothing. Groups that have
	// passed the records still lack them.
	IsObsolete bool `json:"obsolete,omitempty"`
	// The IDs of the topic on both clusters at the failback (KIP-516); either may be empty.
	TopicID, TargetTopicID string `json:"-"`
}

// PassedRecords counts the records that a group has skipped.
type PassedRecords struct {
	Group   string     `json:"group"`
	Records loss.Count `json:"records"`
}

// ReplayAnswer is what the operator has said about producing the exported records again. It is empty until then.
type ReplayAnswer string

const (
	Replayed       ReplayAnswer = "replayed"
	ReplayDeclined ReplayAnswer = "declined"
)

// Records counts the records in all ranges.
func (l *LeftBehind) Records() (sum loss.Count) {
	for _, r := range l.Ranges {
		sum = sum.Plus(r.Records)
	}
	return sum
}

// IsSaved reports whether every range is in an export.
func (l *LeftBehind) IsSaved() bool {
	return !slices.ContainsFunc(l.Ranges, func(r LeftRange) bool { return !r.IsSaved })
}

// HasFailedBack reports whether a failback has left any of the ranges behind for good.
func (l *LeftBehind) HasFailedBack() bool {
	return slices.ContainsFunc(l.Ranges, func(r LeftRange) bool { return r.StaysBehind })
}

// OffersReplay reports whether groups lack records that a replay could give them. l may be nil.
func (l *LeftBehind) OffersReplay() bool { return l != nil && len(l.Passed) > 0 && len(l.Ranges) > 0 }

// AwaitsReplay reports whether the operator has yet to replay the records, or to decline that. l may be nil.
func (l *LeftBehind) AwaitsReplay() bool { return l.OffersReplay() && l.Replay == "" }

// RangeIn returns the range in a partition, or nil.
func (l *LeftBehind) RangeIn(tp kafka.TopicPartition) *LeftRange {
	for i := range l.Ranges {
		if r := &l.Ranges[i]; r.Partition == tp.Partition && r.Topic == tp.Topic && !r.IsObsolete {
			return r
		}
	}
	return nil
}

// LeftOn returns the failovers that have left records in a partition of a cluster, oldest first. m may be nil.
func (m *RecordedMoves) LeftOn(alias string, tp kafka.TopicPartition) (failovers []*LeftBehind) {
	if m == nil {
		return nil
	}
	for i := range m.LeftBehind {
		if l := &m.LeftBehind[i]; l.From == alias && l.RangeIn(tp) != nil {
			failovers = append(failovers, l)
		}
	}
	return failovers
}

// LastLeftOn returns the last failover that has left records on a cluster, or nil. m may be nil.
func (m *RecordedMoves) LastLeftOn(alias string) *LeftBehind { return m.outagesOf(alias).Last() }

// AwaitingReplayOn applies Outages.AwaitingReplay to the failovers from a cluster. m may be nil.
func (m *RecordedMoves) AwaitingReplayOn(alias string) *LeftBehind {
	return m.outagesOf(alias).AwaitingReplay()
}

func (m *RecordedMoves) outagesOf(alias string) (all Outages) {
	for i := 0; m != nil && i < len(m.LeftBehind); i++ {
		all = append(all, &m.LeftBehind[i])
	}
	return all.Of(alias)
}

// Outages has what each loss of a cluster has left behind, oldest first.
type Outages []*LeftBehind

// Of returns the outages of one cluster.
func (all Outages) Of(alias string) Outages {
	return slices.DeleteFunc(slices.Clone(all), func(l *LeftBehind) bool { return l.From != alias })
}

// Last returns nil if there is none.
func (all Outages) Last() *LeftBehind { return all.last(func(*LeftBehind) bool { return true }) }

// AwaitingReplay returns the outage about whose replay the operator is asked next, or nil. That is the last without an answer.
func (all Outages) AwaitingReplay() *LeftBehind { return all.last((*LeftBehind).AwaitsReplay) }

// ToAnswer returns the outage that an answer on the replay is for, or nil. If none awaits one, the last answer is changed.
func (all Outages) ToAnswer() *LeftBehind {
	return cmp.Or(all.AwaitingReplay(), all.last((*LeftBehind).OffersReplay))
}

func (all Outages) last(matches func(*LeftBehind) bool) *LeftBehind {
	for _, l := range slices.Backward(all) {
		if matches(l) {
			return l
		}
	}
	return nil
}

// LeftAt returns the failover that has left the record at an offset of a cluster's partition, or nil. m may be nil.
func (m *RecordedMoves) LeftAt(alias string, tp kafka.TopicPartition, offset int64) *LeftBehind {
	return lists.FindOrZero(m.LeftOn(alias, tp), func(l *LeftBehind) bool { return l.RangeIn(tp).Source.Contains(offset) })
}

// NeverReplicated returns the ranges of a cluster's partition that replication leaves out for good. m may be nil.
func (m *RecordedMoves) NeverReplicated(alias string, tp kafka.TopicPartition) (ranges loss.LeftBehind) {
	for _, l := range m.LeftOn(alias, tp) {
		if r := *l.RangeIn(tp); r.StaysBehind {
			r.IsReplayed = l.Replay == Replayed && r.IsSaved
			ranges = append(ranges, r.LeftRange)
		}
	}
	return ranges
}
