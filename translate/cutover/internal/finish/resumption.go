package finish

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/verify"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/write"
	"github.com/mm2doctor/mm2doctor/translate/cutover/request"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// watchTarget records which groups have resumed on the target. It also records an incident if another client has
// changed a group's offsets there before the group resumed. Offsets that MirrorMaker 2 has lowered may first be
// written again.
func watchTarget(
	ctx, waiting context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, opts request.RunOptions,
	p *plan.Plan, watch *progressWatch,
) error {
	known := rec.Move.NamesIn(history.ChangedOffsets)
	v, err := verify.Offsets(waiting, in, s, rec, p, known)
	if err == nil && write.AgainIfLowered(ctx, in, s, rec, opts, p, v, known) {
		v, err = verify.Offsets(waiting, in, s, rec, p, known)
	}
	if err != nil {
		return err
	}

	verify.RecordCommitting(s, rec, v.Verification)
	changed, reason := verify.ChangedOffsets(s, rec, p, v, known)
	rec.AddIncident(history.ChangedOffsets, changed, reason)
	recordJoined(s, rec, v.Verification)
	narrowLateSync(s, rec, p)
	return cmp.Or(recordCommitsToNewTopics(waiting, in, s, rec), recordProgress(waiting, in, s, rec, v.Verification, watch))
}

// recordCommitsToNewTopics marks groups as resumed that have committed in a topic which was missing on the target when
// the offsets were written. Such a topic is not in the plan, so verifying the plan does not show these commits.
func recordCommitsToNewTopics(ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder) error {
	var ids []string
	for i := range rec.Move.Groups {
		if g := &rec.Move.Groups[i]; len(g.MissingTopics) > 0 && rec.LacksProgress(s, g) {
			ids = append(ids, g.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}

	groups, err := in.Target.Groups(ctx, ids)
	for id, live := range groups {
		g := rec.Move.Group(id)
		for tp, commit := range live.Offsets {
			// A member commits offset 0 without having consumed anything. But for a consumer that uses assign(), and so
			// was never seen to join, that commit is the only sign that it runs.
			showsProgress := commit.Offset > 0 || commit.Offset == 0 && !g.HasRun()
			if showsProgress && slices.Contains(g.MissingTopics, tp.Topic) {
				rec.MarkResumed(g)
			}
		}
	}
	return err
}

// recordJoined records when each group was first seen with members, or with commits of its consumers, on the target.
// It records an incident for those whose offsets are below the planned ones, and counts the difference as duplicates.
func recordJoined(s *situation.Situation, rec *record.Recorder, v *apply.Verification) {
	var below []string
	var distance int64
	for _, g := range v.Groups {
		moved := rec.Move.Group(g.Group)
		if moved == nil || !rec.Awaits(s, moved) || !showsConsumers(g) {
			continue
		}
		rec.MarkJoined(moved)
		for _, partition := range g.Partitions {
			if verify.IsBelowPlan(partition) {
				duplicates := partition.Planned.Offset - partition.Found.Offset
				below = append(below, g.Group)
				distance += duplicates
				again := &history.Offsets{Duplicates: duplicates, MaxDuplicates: duplicates}
				rec.Move.Offsets.Add(again)
				moved.Offsets.Add(again)
			}
		}
	}
	rec.AddIncident(history.ResumedBelow, below, fmt.Sprintf("by at least %s in total", finding.FormatCount(distance)))
}
