package flow

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IsFromPaste reports whether the snapshot was built only from pasted Kafka CLI output, which has no record timestamps.
func (model *Model) IsFromPaste() bool { return model.Snap.PastedInputs.IsOffline() }

// CheckpointUnknownReason returns why a group partition's checkpoint is unknown, or nil. It is always nil for a snapshot built from pasted
// CLI output, because the user need not paste the checkpoints topic.
func CheckpointUnknownReason(model *Model, s CheckSubject) *snapshot.UnknownReason {
	if c := s.Row.Checkpoint(); c.Unknown() && !model.IsFromPaste() {
		return cmp.Or(c.Reason(), &snapshot.UnknownReason{Code: snapshot.ReasonNotAsked, Why: "not requested"})
	}
	return nil
}

// MayHaveGroupPartitions is HasGroupPartitions, but also true if pasted output does not show the source's groups. It is for checks
// that need no group to see their fault.
func MayHaveGroupPartitions(model *Model, s CheckSubject) bool {
	return HasGroupPartitions(model, s) || model.IsFromPaste() && s.Flow.Src.Groups().Unknown()
}
