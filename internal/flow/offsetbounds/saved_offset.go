package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// FreshStateMs is the age up to which a state file counts as being kept current: ten rounds of watch.
const FreshStateMs = 5 * 60_000

// HasFreshState reports whether a state file of this flow was read, and is being kept current.
func HasFreshState(f *flow.Flow) bool {
	return f.StateWrittenAt > 0 && f.Model.Snap.TakenAt-f.StateWrittenAt <= FreshStateMs
}

var savedOffsetsCache flow.Cache[map[rowID]*snapshot.SavedOffset]

// freshSavedOffset returns the newest translation in the state files, or nil if it no longer describes the group.
func freshSavedOffset(row flow.GroupPartition) *snapshot.SavedOffset {
	f := row.Flow
	if !HasFreshState(f) {
		return nil
	}
	saved := savedOffsetsCache.PerFlow(f, newestSavedOffsets)[rowID{row.Group, row.Topic, row.Part}]
	if saved == nil {
		return nil
	}
	commit := row.SourceOffset().OrZero()
	isOutdated := saved.SourceOffset != commit && f.Model.Snap.TakenAt-saved.Time > FreshStateMs
	wasRewoundSince := saved.SourceOffset > commit && saved.Time < f.Model.Snap.StartedAt
	if isOutdated || wasRewoundSince {
		return nil
	}
	return saved
}

// HasSavedOffset reports whether a state file that is kept current has an offset that a failover could set.
func HasSavedOffset(row flow.GroupPartition) bool {
	if f := row.Flow; !row.SourceOffset().Known() { // a share group has no commit that could confirm an older entry
		saved := savedOffsetsCache.PerFlow(f, newestSavedOffsets)[rowID{row.Group, row.Topic, row.Part}]
		return saved != nil && saved.TargetOffset >= 0 && f.Model.Snap.TakenAt-saved.Time <= FreshStateMs
	}
	saved := freshSavedOffset(row)
	return saved != nil && saved.TargetOffset >= 0
}

func newestSavedOffsets(f *flow.Flow) map[rowID]*snapshot.SavedOffset {
	out := map[rowID]*snapshot.SavedOffset{}
	for i, s := range f.SavedOffsets {
		if id := (rowID{s.Group, s.Topic, s.Partition}); out[id] == nil || out[id].Time <= s.Time {
			out[id] = &f.SavedOffsets[i]
		}
	}
	return out
}

// GradeOfSaved returns the grade that the checker gave when the offset was saved.
func GradeOfSaved(saved *snapshot.SavedOffset) proof.Grade {
	grade := proof.Grade{Level: proof.Level(saved.EvidenceLevel)}
	_ = grade.Assumptions.UnmarshalText([]byte(saved.Assumptions)) // it accepts every text
	return grade
}
