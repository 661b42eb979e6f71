package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// GroupTypeUnknownReason returns why the type of the group on the target is unknown, or nil if it is known. If that
// group is a streams group, the type of the group on the source must be known too.
func GroupTypeUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	target, exists := s.Row.TargetGroup().Value()
	if !exists {
		return nil
	}
	targetType, known := target.EffectiveType()
	if !known {
		return target.Type.Reason()
	}
	if source := s.Flow.Src.Group(s.Group); source != nil && targetType == kafka.TypeStreams {
		if _, known := source.EffectiveType(); !known {
			return source.Type.Reason()
		}
	}
	return nil
}

// MayMM2LowerTargetOffset reports whether MirrorMaker 2 may lower, or may have lowered, the group's target offset to the
// checkpoint. This happens to groups without members whose type it cannot describe.
func MayMM2LowerTargetOffset(model *flow.Model, s flow.CheckSubject) bool {
	row := s.Row
	g := row.TargetGroup().OrZero()
	if !flow.MayPassCheckpointFilters(model, s) || g.State.OrZero() != kafka.StateEmpty {
		return false
	}
	if groupType, known := g.EffectiveType(); known && s.Flow.CannotDescribeGroupType(groupType) == tristate.No {
		return false
	}
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	offset, hasOffset := row.TargetOffset().Value()
	if !hasCheckpoint || !hasOffset {
		return !row.Checkpoint().Absent() && !row.TargetOffset().Absent()
	}
	if offset != checkpoint.Downstream {
		return offset > checkpoint.Downstream
	}
	_, hasDropped := DroppedToCheckpoint(row)
	previous, ok := row.InPreviousSnapshot()
	return hasDropped || ok && previous.TargetOffset().Unknown()
}

// OverwriteRiskUnknownReason returns a reason if it is unknown whether MirrorMaker 2 overwrites the group's offsets
// unconditionally.
func OverwriteRiskUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	g, exists := s.Row.TargetGroup().Value()
	if !exists {
		return nil
	}
	groupType, known := g.EffectiveType()
	if !known {
		return g.Type.Reason()
	}
	if s.Flow.CannotDescribeGroupType(groupType) == tristate.Unknown {
		return snapshot.Undetermined("MirrorMaker 2 before 3.8.0 overwrites the offsets of an empty KIP-848 group on " +
			"every sync, but later versions do not. The version is unknown, so pass --mm2-version")
	}
	if _, hasDropped := DroppedToCheckpoint(s.Row); hasDropped {
		return nil
	}
	return s.Flow.Settings().UnknownReason // only the settings show whether group offset sync is on
}

// DroppedToCheckpoint returns the previous snapshot's target offset, and whether it has since dropped to the checkpoint.
func DroppedToCheckpoint(row flow.GroupPartition) (before int64, hasDropped bool) {
	previous, ok := row.InPreviousSnapshot()
	offset := row.TargetOffset().ValueOr(-1)
	if !ok || offset != row.Checkpoint().OrZero().Downstream {
		return 0, false
	}
	before, hadOffset := previous.TargetOffset().Value()
	return before, hadOffset && before > offset
}
