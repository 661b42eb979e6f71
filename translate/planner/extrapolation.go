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
	for _, r := range flow.NewModel(d.sel.SavedSnapshot).Flows {
		if r.Name() == d.groupSyncFlow.Name() {
			return r.ExtrapolatesOffsets()
		}
	}
	return may, must
}

// checkpointEvidence returns the flow's evidence on the checkpoints of a row's partition, with what only a plan knows:
// the saved snapshot, and the log end offsets that it has read since.
func (d *Draft) checkpointEvidence(r *plan.Row) (e checkpoint.Evidence) {
	if d.groupSyncFlow != nil {
		e = d.groupSyncFlow.CheckpointEvidence(r.Topic, r.Partition)
		e.MayBeOfOldTopic = e.MayBeOfOldTopic || d.isTopicRecreated(r.Topic)
	}
	e.MayExtrapolate, _ = d.extrapolates()
	e.OldReleaseUntil, e.TargetEnd = d.newestOvershoot().until, r.TargetLogEnd
	return e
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
	ends := map[kafka.TopicPartition]int64{}
	for x := range d.rows {
		ends[x.row.TargetPartition()] = x.row.TargetLogEnd
	}
	newest := d.groupSyncFlow.CheckpointSummary.OrZero().Newest
	for i := range newest {
		c := &newest[i]
		end, read := ends[kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}]
		if !read {
			end = logEndOffset(d.to, c.Topic, c.Partition)
		}
		isBeyondEnd := end >= 0 && c.Downstream > end
		isNewest := d.overshoot.checkpoint == nil || c.Time > d.overshoot.checkpoint.Time
		if isBeyondEnd && isNewest { // the old release may have kept running after c
			*d.overshoot = overshoot{c, end, c.Time + d.groupSyncFlow.CheckpointDeadlineMs()}
		}
	}
	return *d.overshoot
}

// fromExtrapolated returns the choice for an offset that MirrorMaker 2 translated and that may skip records. That
// requires --allow-skip. Without that flag the choice is a refusal, or nil if --fallback earliest applies.
func (d *Draft) fromExtrapolated(x *rowDraft, basis plan.TranslationMethod, offset int64, evidence string) *choice {
	r, o := x.row, d.sel.Options
	const doubt = "MirrorMaker 2 3.4.0 or earlier may have written this offset, in which case it may be past unconsumed records"
	c := uncheckedChoice(r, basis, offset, doubt)
	c.evidence = evidence
	c.sync = r.Sync
	c.bound = &[2]int64{r.TargetLogStart, r.TargetLogEnd}
	switch {
	case o.AllowSkip:
		d.unproved = append(d.unproved, x)
	case o.Fallback == plan.FallbackEarliest:
		return nil
	default:
		c.problem = mayBeExtrapolated{x, offset, d.signOfExtrapolation(r, offset)}
	}
	return c
}

// mayBeExtrapolated is the problem that the only offset for a row is MirrorMaker 2's, which may skip records.
type mayBeExtrapolated struct {
	*rowDraft
	offset int64
	sign   extrapolationSign
}

type extrapolationSign int

const (
	unknownRelease extrapolationSign = iota
	offsetBeyondLogEnd
	otherOffsetBeyondLogEnd
	oldRelease
	writtenBeforeUpgrade
)

func (d *Draft) signOfExtrapolation(r *plan.Row, offset int64) extrapolationSign {
	switch may, must := d.extrapolates(); {
	case offset > r.TargetLogEnd:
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

// acceptedExtrapolations is the warning that such offsets were accepted because of --allow-skip.
type acceptedExtrapolations struct{ offsets int }

func (d *Draft) acceptedExtrapolations() (accepted acceptedExtrapolations) {
	for _, x := range d.unproved {
		if x.row.HasAcceptedOffset() {
			accepted.offsets++
		}
	}
	return accepted
}
