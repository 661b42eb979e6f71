package history

import (
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// GroupMove records what happened to one consumer group in a move, that is, a cutover, failover or failback.
type GroupMove struct {
	ID         string    `json:"group"`
	LastActive time.Time `json:"lastActive,omitzero"` // on the source; zero if it was never seen running
	// Joined is when it was seen to start on the target. Resumed is the same time, and is set once the group has made
	// progress or, with HadNoRecords, had none to make. Before format 4 there is only Resumed, which meant Joined.
	Joined       time.Time `json:"joined,omitzero"`
	Resumed      time.Time `json:"resumed,omitzero"`
	HadNoRecords bool      `json:"hadNoRecords,omitempty"`
	Offsets      *Offsets  `json:"offsets,omitempty"`

	// SourceTopics are those in which it had committed, or to which it subscribed, when the move was checked.
	SourceTopics []string `json:"sourceTopics,omitempty"`
	// Topics are those that it must consume on the target. MissingTopics are those of them that did not exist at the
	// write.
	Topics        []string `json:"topics,omitempty"`
	MissingTopics []string `json:"missingTopics,omitempty"`
	// NoticedOffsetSum is the sum of its offsets on the source, when it was last found to have committed there after it
	// left.
	NoticedOffsetSum int64 `json:"noticedOffsetSum,omitempty"`
}

// HasRun reports whether the group was seen on the target, with or without progress.
func (g *GroupMove) HasRun() bool { return !g.Joined.IsZero() || !g.Resumed.IsZero() }

// IsAwaited reports whether the move still waits for the group to resume on the target. A group that was never seen
// running on the source is awaited only if it has started on the target, and has records to consume.
func (g *GroupMove) IsAwaited() bool {
	wasActive := !g.LastActive.IsZero()
	hasRecordsToConsume := g.HasRun() && !g.HadNoRecords
	return g.Resumed.IsZero() && (wasActive || hasRecordsToConsume)
}

// Downtime returns the time between the group's last activity on the source and its start on the target.
func (g *GroupMove) Downtime() (_ time.Duration, isKnown bool) {
	return g.Resumed.Sub(g.LastActive), !g.Resumed.IsZero() && !g.LastActive.IsZero()
}

// StreamsApplication is a moving group that has a changelog topic, or that commits as Kafka Streams does.
type StreamsApplication struct {
	Group string    `json:"group"`
	Risk  StateRisk `json:"risk,omitempty"` // empty if none is known
}

// StateRisk is a reason why an application's state stores may not match its offsets on the target. Kafka Streams
// commits both in one transaction, but MirrorMaker 2 replicates each partition by itself.
type StateRisk string

const (
	RiskNoChangelog    StateRisk = "no-changelog" // a changelog does not reach the target under its own name
	RiskFailover       StateRisk = "failover"
	RiskAfterFailover  StateRisk = "after-failover"  // the target's topics still have what the failover left behind
	RiskInexactOffsets StateRisk = "inexact-offsets" // records come twice or not at all
)

// MissingTopics returns the topics that the groups must consume on the target, and that did not exist at the time of the move.
func (m *Move) MissingTopics() []string {
	return sorted.Set(lists.FlatMap(m.Groups, func(g GroupMove) []string { return g.MissingTopics }))
}
