package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Up to 3.4.0, MirrorMaker 2 extrapolates linearly from the latest offset sync, so its translated offsets can skip unconsumed records. From
// 3.4.1 on it does not (KAFKA-12468).

// extrapolates reports whether the MirrorMaker 2 release may be, and whether it must be, 3.4.0 or earlier. Those releases extrapolate
// translated offsets. If the live clusters do not show the release, the saved snapshot is used.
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

// newestOvershoot returns the newest checkpoint beyond the target's log end offset, but only if the source is lost. Otherwise MirrorMaker 2
// may simply have written the checkpoint after mm2doctor read the log end offset.
func (d *Draft) newestOvershoot() overshoot {
	if d.overshoot != nil {
		return *d.overshoot
	}
	d.overshoot = &overshoot{}
	if !d.sel.SourceLost || d.groupSyncFlow == nil {
		return *d.overshoot
	}
	ends := map[kafka.TopicPartition]int64{}
	for _, g := range d.groups {
		for _, x := range g.rows {
			ends[kafka.TopicPartition{Topic: x.row.TargetTopic, Partition: x.row.Partition}] = x.row.TargetLogEnd
		}
	}
	newest := d.groupSyncFlow.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest
	for i := range newest {
		c := &newest[i]
		end, read := ends[kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}]
		if !read {
			end = logEndOffset(d.to, c.Topic, c.Partition)
		}
		if end < 0 || c.Downstream <= end || d.overshoot.checkpoint != nil && c.Time <= d.overshoot.checkpoint.Time {
			continue
		}
		*d.overshoot = overshoot{c, end, c.Time + d.groupSyncFlow.CheckpointDeadlineMs()} // the old release may have kept running after c
	}
	return *d.overshoot
}

// fromExtrapolated returns the choice for an offset that MirrorMaker 2 translated and that may skip records. That requires --allow-skip.
// Without that flag the choice is a refusal, or nil if --fallback earliest applies.
func (d *Draft) fromExtrapolated(x *rowDraft, basis plan.TranslationMethod, offset int64, evidence string) *choice {
	r, o := x.row, d.sel.Options
	c := uncheckedChoice(r, basis, offset, "MirrorMaker 2 3.4.0 or earlier may have written this offset, in which case it may be past unconsumed records")
	c.evidence, c.sync, c.bound = evidence, r.Sync, &[2]int64{r.TargetLogStart, r.TargetLogEnd}
	switch {
	case o.AllowSkip:
		d.unproved = append(d.unproved, x)
	case o.Fallback == plan.FallbackEarliest:
		return nil
	default:
		c.refusal = d.maySkipRefusal(r, offset)
	}
	return c
}

func (d *Draft) maySkipRefusal(r *plan.Row, at int64) *plan.Refusal {
	name := fmt.Sprintf("%s-%d", r.TargetTopic, r.Partition)
	because := fmt.Sprintf("only MirrorMaker 2's own translated offset %d is available for %s, and it may skip records", at, name)
	next := "--fallback earliest makes the groups consume everything again, and skips nothing. To accept the risk " +
		"of skipped records instead, add --allow-skip"
	if d.sel.Options.RequireProof {
		next += " and omit --require-proof"
	}
	may, must := d.extrapolates()
	const who = "either version 3.4.0 or earlier wrote that offset, or the target topic has since been recreated"
	switch b := d.newestOvershoot(); {
	case at > r.TargetLogEnd:
		because += fmt.Sprintf(": it is beyond the target's log end offset %d; %s", r.TargetLogEnd, who)
	case b.checkpoint != nil:
		because += fmt.Sprintf(": another checkpoint has offset %d for %s-%d, whose log end offset is %d; %s", b.checkpoint.Downstream, b.checkpoint.Topic, b.checkpoint.Partition, b.end, who)
	case must:
		because += ": versions up to 3.4.0 extrapolate offsets"
	case !may:
		because += ": it is no newer than checkpoints that version 3.4.0 or earlier has extrapolated"
	default:
		because = "the MirrorMaker 2 version is unknown, and checkpoints from version 3.4.0 or earlier can make a " +
			"group skip records. The plan has no other way to translate the offsets"
		next = "Add --mm2-version with your MirrorMaker 2 version, such as 3.9.1. If you do not know the " +
			"version, " + next
	}
	return &plan.Refusal{Code: codes.PlanWouldSkip, Reason: because, Fix: next}
}

// unprovedWarning returns a warning about the offsets from MirrorMaker 2 that were accepted only because of
// --allow-skip, or nil if there are none.
func (d *Draft) unprovedWarning() *finding.Finding {
	n := 0
	for _, x := range d.unproved {
		if x.row.HasAcceptedOffset() {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	f := d.finding(&plan.Refusal{
		Code:   codes.PlanWouldSkip,
		Slug:   slugs.MaySkip,
		Reason: fmt.Sprintf("for %s in this plan, the only evidence is MirrorMaker 2's own translation, which may skip unconsumed records: accepted because of --allow-skip", finding.CountWithNoun(n, "offset")),
		Fix:    "--fallback earliest instead of --allow-skip reprocesses those partitions and skips nothing",
	})
	f.Severity, f.SubjectCount = finding.Warning, n
	return &f
}
