package plan

import "github.com/mm2doctor/mm2doctor/internal/finding"

// OverwriteForecast predicts whether a group's offsets will survive MirrorMaker 2's group offset sync.
type OverwriteForecast struct {
	// Status is "holds" (MirrorMaker 2 does not change them), "raised" (it may advance but never rewind them), "overwritten" (it will
	// replace them with its own offsets) or "unknown".
	Status string `json:"status"`
	Reason string `json:"because,omitempty"`
	// Steps lists, in order, what the operator must do so that MirrorMaker 2 does not overwrite the offsets. It may be empty.
	Steps []finding.FixStep `json:"first,omitempty"`
	// Actions is the deployment-independent form of Steps. It is not saved in plan files.
	Actions []MM2Action `json:"-"`
	// IsPrevented is set in a move if the offsets hold only because group offset sync is stopped, or excludes the group.
	IsPrevented bool `json:"-"`
}

// MayBeOverwritten reports whether MirrorMaker 2 will, or may, replace the offsets with its own.
func (f OverwriteForecast) MayBeOverwritten() bool {
	return f.Status == StatusOverwritten || f.Status == StatusUnknown
}

// IsOnlyRaised reports whether MirrorMaker 2 may advance the offsets, but only over records that the group has consumed.
func (f OverwriteForecast) IsOnlyRaised() bool { return f.Status == StatusRaised }

// Values of OverwriteForecast.Status: what a running MirrorMaker 2 will do to the offsets that a plan commits.
const (
	StatusHolds       = "holds"
	StatusRaised      = "raised"
	StatusOverwritten = "overwritten"
	StatusUnknown     = "unknown"
)
