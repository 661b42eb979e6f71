package planner

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Up to 3.4.0, MirrorMaker 2 extrapolates linearly from the latest offset sync, so its translated offsets can skip
// unconsumed records. From 3.4.1 on it does not (KAFKA-12468).

// extrapolates reports whether the MirrorMaker 2 release may be, and whether it must be, 3.4.0 or earlier. Those
// releases extrapolate translated offsets. If the live clusters do not show the release, the saved snapshot is used.
func (d *Draft) extrapolates() (may, must bool) {
	if d.groupSyncFlow == nil {
		return true, false
	}
	may, must = d.groupSyncFlow.ExtrapolatesOffsets()
	if !may || must || d.sel.SavedSnapshot == nil {
		return may, must
	}
	for _, saved := range flow.NewModel(d.sel.SavedSnapshot).Flows {
		if saved.Name() == d.groupSyncFlow.Name() {
			return saved.ExtrapolatesOffsets()
		}
	}
	return may, must
}

// checkpointEvidence returns the facts that decide whether the checkpoints of a row's partition can be trusted. It adds
// to the flow's own evidence what the saved snapshot shows, and the log end offset that was read while translating.
func (d *Draft) checkpointEvidence(row *plan.Row) (evidence checkpoint.Evidence) {
	if d.groupSyncFlow != nil {
		evidence = d.groupSyncFlow.CheckpointEvidence(row.Topic, row.Partition)
		evidence.MayBeOfOldTopic = evidence.MayBeOfOldTopic || d.isTopicRecreated(row.Topic)
	}
	evidence.MayExtrapolate, _ = d.extrapolates()
	evidence.OldReleaseUntil = d.newestOvershoot().until
	evidence.TargetEnd = row.TargetLogEnd
	return evidence
}

// overshoot is a checkpoint beyond the target's log end offset. Only MirrorMaker 2 before 3.4.1 writes such checkpoints.
type overshoot struct {
	checkpoint *snapshot.Checkpoint // nil if there is none
	end        int64
	until      int64 // ms; any checkpoint written up to this time may also be extrapolated
}

// newestOvershoot returns the newest checkpoint beyond the target's log end offset, but only if the source is lost.
// Otherwise MirrorMaker 2 may simply have written the checkpoint after mm2doctor read the log end offset.
func (d *Draft) newestOvershoot() overshoot {
	if d.overshoot != nil {
		return *d.overshoot
	}
	d.overshoot = &overshoot{}
	if !d.sel.SourceLost || d.groupSyncFlow == nil {
		return *d.overshoot
	}

	// Prefer the log end offsets that were read while translating, which are newer than those of the snapshot.
	ends := map[kafka.TopicPartition]int64{}
	for x := range d.rows {
		ends[x.row.TargetPartition()] = x.row.TargetLogEnd
	}

	newest := d.groupSyncFlow.CheckpointSummary.OrZero().Newest
	for i := range newest {
		candidate := &newest[i]
		end, wasRead := ends[kafka.TopicPartition{Topic: candidate.Topic, Partition: candidate.Partition}]
		if !wasRead {
			end = logEndOffset(d.to, candidate.Topic, candidate.Partition)
		}
		isBeyondEnd := end >= 0 && candidate.Downstream > end
		isNewest := d.overshoot.checkpoint == nil || candidate.Time > d.overshoot.checkpoint.Time
		if isBeyondEnd && isNewest { // the old release may have kept running after it
			until := candidate.Time + d.groupSyncFlow.CheckpointDeadlineMs()
			*d.overshoot = overshoot{checkpoint: candidate, end: end, until: until}
		}
	}
	return *d.overshoot
}

// fromExtrapolated returns the choice for an offset that MirrorMaker 2 translated and that may skip records. That
// requires --allow-skip. Without that flag the choice is a refusal, or nil if --fallback earliest applies.
func (d *Draft) fromExtrapolated(x *rowDraft, basis plan.TranslationMethod, offset int64, evidence string) *choice {
	row, options := x.row, d.sel.Options
	const doubt = "MirrorMaker 2 3.4.0 or earlier may have written this offset, in which case it may be past unconsumed records"
	c := uncheckedChoice(row, basis, offset, doubt)
	c.evidence = evidence
	c.sync = row.Sync
	c.bound = &[2]int64{row.TargetLogStart, row.TargetLogEnd}
	switch {
	case options.AllowSkip:
		d.unproved = append(d.unproved, x)
	case options.Fallback == plan.FallbackEarliest:
		return nil
	default:
		c.problem = mayBeExtrapolated{x, offset, d.signOfExtrapolation(row, offset)}
	}
	return c
}

// mayBeExtrapolated is the problem that the only offset for a row is MirrorMaker 2's, which may skip records.
type mayBeExtrapolated struct {
	*rowDraft
	offset int64
	sign   extrapolationSign
}

// needsRelease reports whether the row is refused only because it is unknown which release wrote its checkpoint.
func (x *rowDraft) needsRelease() bool {
	switch problem := x.problem.(type) {
	case mayBeExtrapolated:
		return problem.sign == unknownRelease
	case wouldRewind:
		return problem.needsMM2Version
	}
	return false
}

// extrapolationSign is the reason to suspect that MirrorMaker 2 has extrapolated an offset.
type extrapolationSign int

const (
	unknownRelease          extrapolationSign = iota // nothing shows which release is running
	offsetBeyondLogEnd                               // this offset lies beyond the target's log end offset
	otherOffsetBeyondLogEnd                          // another checkpoint of the flow does
	oldRelease                                       // the release is known to be 3.4.0 or earlier
	writtenBeforeUpgrade                             // the release is newer, but the offset may predate the upgrade
)

// signOfExtrapolation returns the strongest reason to suspect that an offset was extrapolated.
func (d *Draft) signOfExtrapolation(row *plan.Row, offset int64) extrapolationSign {
	switch may, must := d.extrapolates(); {
	case offset > row.TargetLogEnd:
		return offsetBeyondLogEnd
	case d.newestOvershoot().checkpoint != nil:
		return otherOffsetBeyondLogEnd
	case must:
		return oldRelease
	case !may:
		return writtenBeforeUpgrade
	}
	return unknownRelease
}

// acceptedExtrapolations is the warning that possibly extrapolated offsets were accepted because of --allow-skip.
type acceptedExtrapolations struct{ offsets int }

// acceptedExtrapolations counts the offsets that fromExtrapolated allowed, and that no later check has refused.
func (d *Draft) acceptedExtrapolations() (accepted acceptedExtrapolations) {
	for _, x := range d.unproved {
		if x.row.HasAcceptedOffset() {
			accepted.offsets++
		}
	}
	return accepted
}
