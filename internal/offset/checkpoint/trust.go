// Package checkpoint decides whether an offset that MirrorMaker 2 has translated can be trusted to skip no record. A
// trusted offset is still only a proposal, which internal/offset/proof grades. The package does no I/O.
package checkpoint

// Trust says what a checkpoint may be used for.
type Trust uint8

const (
	// MaySkip: a release up to 3.4.0 may have extrapolated the offset, past unconsumed records (KAFKA-12468).
	MaySkip Trust = iota
	// Doubtful: something speaks against the offset, so it raises no bound, and is at best assumed.
	Doubtful
	// LowerBound: the correct offset is this one or a higher one.
	LowerBound
)

// Evidence is what is known about the checkpoints of one partition. Times are in ms, and 0 if there was no such event.
type Evidence struct {
	// MayExtrapolate is set unless the running release is known to be 3.4.1 or later.
	MayExtrapolate bool
	// OldReleaseUntil is when an earlier release may last have run. Its checkpoints survive an upgrade.
	OldReleaseUntil int64
	// LastExtrapolated is the time of the flow's newest checkpoint that only extrapolation from an offset sync explains.
	LastExtrapolated int64
	// AreSyncsCompacted is set if offset syncs are gone. A checkpoint whose own sync is among them can look extrapolated.
	AreSyncsCompacted bool
	// MayBeOfOldTopic is set if either topic may have been recreated or truncated since replication began.
	MayBeOfOldTopic bool
	// TargetEnd is the target's log end offset, or negative if that is unknown.
	TargetEnd int64
}

// Trust judges a target offset that MirrorMaker 2 translated at the given time.
func (e Evidence) Trust(offset, written int64) Trust {
	isOfOldRelease := e.MayExtrapolate || e.OldReleaseUntil > 0 && written <= e.OldReleaseUntil
	looksExtrapolated := e.LastExtrapolated > 0 && written <= e.LastExtrapolated
	isInLog := 0 <= offset && offset <= e.TargetEnd
	switch {
	case isOfOldRelease, looksExtrapolated && !e.AreSyncsCompacted:
		return MaySkip
	case looksExtrapolated, e.MayBeOfOldTopic, !isInLog:
		return Doubtful
	}
	return LowerBound
}
