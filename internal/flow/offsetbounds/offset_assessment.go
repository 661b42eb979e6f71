package offsetbounds

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// OffsetAssessment says whether a group can resume at a target offset, how certain that is, and what it costs.
type OffsetAssessment struct {
	// Safe is the assessed offset or, if the checker does not accept that, the highest one below it that it does. Grade is
	// the evidence level of Safe, as translate would give it.
	Safe  int64
	Grade proof.Grade
	// Skipped and Duplicates count the records at the assessed offset.
	Skipped, Duplicates *finding.CountRange
	// Obstacle is set if unconsumed records may lie below the offset, although it is within the Bounds.
	Obstacle *Obstacle
}

// Accepts reports whether Grade applies to the assessed offset. If the bounds leave open whether it skips records, it can
// only be assumed.
func (a OffsetAssessment) Accepts(offset int64) bool {
	isAssumed := a.Skipped.Min == 0 && a.Grade.Level == proof.Assumed
	return a.Safe == offset && (a.Skipped.IsZeroCount() || isAssumed)
}

// AssessTargetOffset assesses the group's committed offset on the target. Unless that offset is known to skip records,
// it also counts those that due would skip, the higher offset that MirrorMaker 2 is about to commit. due is -1 if there is none.
func AssessTargetOffset(row flow.GroupPartition, b *Bounds, offset, due int64) OffsetAssessment {
	out := assessOffset(row, b, offset)
	end, _ := row.TargetLogEndOffset()
	isCertain := out.Obstacle != nil && out.Obstacle.Skipped.Min > 0
	isDue := offset < due && due <= end && row.Flow.IsGroupOffsetSyncOn() != tristate.No
	if isDue && !isCertain {
		if next := assessOffset(row, b, due).Obstacle; next != nil && (out.Obstacle == nil || next.Skipped.Min > 0) {
			next.IsPending, out.Obstacle = true, next
		}
	}
	switch o := out.Obstacle; {
	case o == nil:
	case out.Skipped.Min > 0 && (o.IsPending || o.Skipped.Min == 0):
		out.Obstacle = nil // the bounds already prove that records are skipped now, which is worse
	default:
		out.Skipped = finding.CountBetween(max(out.Skipped.Min, o.Skipped.Min), max(*out.Skipped.Max, *o.Skipped.Max))
	}
	return out
}

// assessOffset adds what a state file knows to what the logs show now. Offset syncs often cannot show a target-only record.
func assessOffset(row flow.GroupPartition, b *Bounds, offset int64) OffsetAssessment {
	out := assessByLogs(row, b, offset)
	stored := storedObstacle(row, b, offset)
	if stored != nil && (out.Obstacle == nil || out.Obstacle.Skipped.Min < stored.Skipped.Min) {
		out.Safe, out.Obstacle = min(out.Safe, stored.Safe), stored
	}
	if earlier := EarlierRecordsBelow(row, offset); earlier != nil && out.Obstacle == nil {
		out.Safe, out.Obstacle = min(out.Safe, earlier.Safe), earlier
	}
	return out
}

// assessByLogs takes the counts from the bounds. It takes the rest from compared records if there are any,
// and otherwise from a stored proof or the offset syncs.
func assessByLogs(row flow.GroupPartition, b *Bounds, offset int64) OffsetAssessment {
	out := OffsetAssessment{Safe: offset, Skipped: b.SkippedIfResumedAt(offset), Duplicates: b.DuplicatesIfResumedAt(offset)}
	if row.SyncSummary().Absent() && HasConsumedAll(row, b.SourceOffset) {
		out.Skipped = finding.CountBetween(0, 0)
	}
	if c := RecordComparison(row); c != nil && c.TargetOffset != nil && c.SourceOffset == b.SourceOffset {
		impact, isCounted := b.comparedImpactAt(offset)
		switch {
		case offset <= *c.TargetOffset, isCounted && impact.Skipped == 0:
			out.Grade = gradeOfComparison(c)
			return out
		case c.TargetOnly != nil:
			out.Safe, out.Grade, out.Obstacle = *c.TargetOffset, gradeOfComparison(c), targetOnlyObstacle(row, c, offset)
			return out
		}
	}
	a := accountOf(row)
	if a == nil {
		return out
	}
	isConfirmed := out.Skipped.IsZeroCount()
	c, trust := checkpointFor(row, b.SourceOffset)
	restsOnCheckpoint := !isConfirmed && c.Downstream == offset && trust == checkpoint.Doubtful
	proposal := account.Proposal{Commit: b.SourceOffset, Offset: offset, IsLocated: isConfirmed || restsOnCheckpoint}
	if stored, isStored := storedSafeOffset(row, b.SourceOffset); isStored && offset <= stored {
		proposal.Before = proof.Stored{Commit: b.SourceOffset, Offset: offset, Grade: proof.Grade{Level: proof.Bounded}}
	} else if b.confirmedBy != nil && offset <= b.Low {
		proposal.Before = proof.Stored{Commit: b.SourceOffset, Offset: offset, Grade: GradeOfSaved(b.confirmedBy)}
	}
	settled := a.Settle(proposal)
	safe := settled.Safe.AsLowerBound()
	if restsOnCheckpoint {
		safe = safe.Assuming(proof.AssumeCheckpointRight)
	}
	if safe.Value() > b.logStart && row.SourcePartition().OrZero().MayBeTruncatedSince(row.SourceCommit().OrZero().LeaderEpoch) {
		safe = safe.Assuming(proof.AssumeSourceNotTruncated)
	}
	if safe.Value() > max(b.logStart, proposal.Before.Offset) && row.MayHaveOutgrownOldSyncs() {
		safe = safe.Assuming(proof.AssumeSyncsCurrent)
	}
	out.Safe, out.Grade = safe.Value(), safe.Grade()
	// Only a rewind of replication makes an Obstacle. An offset that is simply too high lies above b.High.
	isUnconsumed := settled.Obstacle != nil && settled.Obstacle.Kind == proof.Unconsumed
	isBeforeRewind := a.rewinds.last != nil && out.Safe < a.rewinds.last.After.Downstream
	if isUnconsumed && isBeforeRewind && a.hasAnchors && offset <= b.High {
		out.Obstacle = a.rewinds.rewindObstacle(a.Account, proposal, settled)
	}
	return out
}

// gradeOfComparison returns the grade that the checker gave when the records were compared.
func gradeOfComparison(c *snapshot.RecordComparison) proof.Grade {
	grade := proof.Grade{Level: proof.Level(c.EvidenceLevel)}
	_ = grade.Assumptions.UnmarshalText([]byte(c.Assumptions)) // it ignores unknown names, and never fails
	return grade.WithDefaultLevel()
}

// CheckpointSkipsRecords reports whether unconsumed records are known to lie below the offset that group offset sync
// would commit next. It does not matter whether group offset sync is enabled.
func CheckpointSkipsRecords(row flow.GroupPartition) bool {
	if row.SourceOffset().ValueOr(-1) < 0 || row.Part < 0 {
		return false
	}
	o := assessCheckpoint(row).Obstacle
	return o != nil && o.Skipped.Min > 0
}

// assessCheckpoint assesses the offset that group offset sync would commit for a group with a commit on the source.
func assessCheckpoint(row flow.GroupPartition) OffsetAssessment {
	commit := row.SourceOffset().OrZero()
	return assessOffset(row, Of(row, commit), row.PendingCommit(commit))
}

var storedProofsCache flow.Cache[map[rowID][]snapshot.StoredProof]

// storedSafeOffset returns the highest target offset that a stored proof allows for the committed source offset.
func storedSafeOffset(row flow.GroupPartition, sourceOffset int64) (offset int64, ok bool) {
	for _, p := range storedProofsOf(row) {
		if p.SourceOffset <= sourceOffset {
			offset, ok = max(offset, p.SafeOffset), true
		}
	}
	return offset, ok
}

// HasItsTranslation reports whether the group's offset on the target is the one that a plan or journal has for its present commit.
func HasItsTranslation(row flow.GroupPartition) bool {
	return slices.ContainsFunc(storedProofsOf(row), func(p snapshot.StoredProof) bool {
		return p.SourceOffset == row.SourceOffset().ValueOr(-1) && p.SafeOffset == row.TargetOffset().ValueOr(-1)
	})
}

// HasStartedSafely reports whether a journal shows that the group had an offset on the target that skips nothing.
func HasStartedSafely(row flow.GroupPartition) bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	return slices.ContainsFunc(storedProofsOf(row), func(p snapshot.StoredProof) bool { return p.WasCommitted && p.SourceOffset <= sourceOffset })
}

func storedProofsOf(row flow.GroupPartition) []snapshot.StoredProof {
	if len(row.Flow.StoredProofs) == 0 {
		return nil
	}
	proofs := storedProofsCache.PerFlow(row.Flow, func(f *flow.Flow) map[rowID][]snapshot.StoredProof {
		out := map[rowID][]snapshot.StoredProof{}
		for _, p := range f.StoredProofs {
			id := rowID{p.Group, p.Topic, p.Partition}
			out[id] = append(out[id], p)
		}
		return out
	})
	return proofs[rowID{row.Group, row.Topic, row.Part}]
}

// IsTargetOffsetProved reports whether a plan, journal or state file shows that the group's offset on the target skips nothing.
func IsTargetOffsetProved(row flow.GroupPartition) bool {
	offset, hasOffset := row.TargetOffset().Value()
	stored, isStored := storedSafeOffset(row, row.SourceOffset().ValueOr(-1))
	return hasOffset && isStored && offset <= stored
}

// HasConsumedAll reports whether the group is at the source's log end offset. No offset within the target's log can
// then skip a record, because mm2doctor reads the source's log end offset after the target's. It returns false for
// pasted CLI output, which may have been taken in any order.
func HasConsumedAll(row flow.GroupPartition, sourceOffset int64) bool {
	end, state := row.SourcePartition().ValueOr(snapshot.Partition{}).End.Get()
	return state == snapshot.Known && sourceOffset == end && !row.Flow.Model.IsFromPaste()
}

// StartsAtLogStart reports whether the group's target offset is the log start offset, which skips nothing whatever the
// offset syncs say of deleted records.
func StartsAtLogStart(row flow.GroupPartition) bool {
	start, isKnown := row.TargetPartition().OrZero().Start.Value()
	return isKnown && row.TargetOffset().ValueOr(-1) == start
}
