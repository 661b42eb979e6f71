// Package uncommitted decides what a failover means in a partition that a group reads, and in which it is known to have no
// commit on the source. The group may then need every record from the source's log start offset on. An offset that it has on
// the target is left from before the group was deleted, or from a drill. It is progress only if the commit has expired.
//
// Callers establish that the commit is absent, not just unknown, and that the group does not live on the target.
package uncommitted

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// Reader is what shows which source topics a group reads.
type Reader struct {
	// Subscriptions has the topics of its members. It is empty if they are not known.
	Subscriptions []string
	// CommittedTopics has the topics in which it has a commit, in any order and with repeats.
	CommittedTopics []string
}

// Topics returns the topics that the group reads, sorted. Subscriptions take precedence, because commits outlast them.
func (r Reader) Topics() []string {
	topics := r.Subscriptions
	if len(topics) == 0 {
		topics = r.CommittedTopics
	}
	return sorted.Set(topics)
}

// FormerTopics returns those of the topics with an offset on the target that the group may still read, although it has no commit
// there on the source. They look the same after the group has left them, and after it was deleted to replay them.
func (r Reader) FormerTopics(withTargetOffset []string) []string {
	if len(r.Subscriptions) > 0 {
		return nil
	}
	isCommitted := func(topic string) bool { return slices.Contains(r.CommittedTopics, topic) }
	return slices.DeleteFunc(sorted.Set(withTargetOffset), isCommitted)
}

// Partition is a source partition without a commit of the group, and its target partition.
type Partition struct {
	Source *proof.Range // the source log; nil if it is unknown
	Target proof.Range
	// Offset is the group's committed offset on the target. It is negative if there is none.
	Offset int64
	// Passed counts the target's records between the translation of the source's log start offset and Offset. It is nil if
	// nothing was translated. Records before that translation do not count, since the group would not get them on the source.
	Passed *loss.Count
	// MayHaveExpired is set if Offset may be the translation of a commit that has expired; see Expiry.
	MayHaveExpired bool
}

// Effect is what a group's offset on the target does.
type Effect int

const (
	// Resets means that the offset is missing or below the log start offset, so auto.offset.reset decides.
	Resets Effect = iota
	// SkipsNothing means that the group gets every record that the source holds.
	SkipsNothing
	// BeyondLogEnd means that auto.offset.reset decides until the log reaches the offset, which then skips records.
	BeyondLogEnd
	MaySkip
	// SkipsUnlessExpired means that the offset passes records, which the group has consumed if its commit has expired.
	SkipsUnlessExpired
	Skips
)

// IsStale reports whether the offset must be replaced to be sure that no record is skipped.
func (e Effect) IsStale() bool { return e >= BeyondLogEnd }

// Start is what a group gets if it starts on the target.
type Start struct {
	Effect Effect
	// Skipped counts the records that it never gets. Where auto.offset.reset decides, the maximum is for "latest".
	Skipped loss.Count
	// Replayed counts the old records that it gets from its offset on. They are possible duplicates: on the source,
	// auto.offset.reset=latest passes them, and its members may have processed them without a commit.
	Replayed loss.Count
}

// Start returns what the group would get in the partition after a failover.
func (p Partition) Start() Start {
	needed := p.Target.Len()
	if p.Source != nil {
		needed = p.Source.Len()
	}
	switch {
	case p.Offset < p.Target.Start:
		return Start{Effect: Resets, Skipped: loss.Count{Max: needed}}
	case p.Offset > p.Target.End:
		return Start{Effect: BeyondLogEnd, Skipped: loss.Count{Max: needed}}
	}

	skipped := loss.Count{Max: min(needed, p.Offset-p.Target.Start)}
	if p.Passed != nil {
		skipped = loss.Count{Min: min(skipped.Max, p.Passed.Min), Max: min(skipped.Max, p.Passed.Max)}
	}
	start := Start{Effect: SkipsNothing, Skipped: skipped, Replayed: loss.Count{Max: p.Target.End - p.Offset}}
	switch {
	case skipped.Min > 0 && p.MayHaveExpired:
		start.Effect, start.Skipped.Min = SkipsUnlessExpired, 0
	case skipped.Min > 0:
		start.Effect = Skips
	case skipped.Max > 0:
		start.Effect = MaySkip
	}
	return start
}
