package plan

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// OverwriteForecast predicts whether a group's offsets will survive MirrorMaker 2's group offset sync.
type OverwriteForecast struct {
	// Status is "holds" (MirrorMaker 2 does not change them), "raised" (it may advance but never rewind them), "overwritten" (it will
	// replace them with its own offsets) or "unknown".
	Status string `json:"status"`
	Reason string `json:"because,omitempty"`
	// Steps lists, in order, what the operator must do so that MirrorMaker 2 does not overwrite the offsets. It may be empty.
	Steps []finding.FixStep `json:"first,omitempty"`
	// Skips is set if the offset that MirrorMaker 2 would commit skips records. Plans of earlier releases lack it.
	Skips *SkippingCommit `json:"skips,omitempty"`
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

// SkippingCommit is an offset that group offset sync would commit over a planned one, and at which the group skips records.
type SkippingCommit struct {
	Topic     string `json:"topic"` // on the target
	Partition int32  `json:"partition"`
	Planned   int64  `json:"planned"`
	Offset    int64  `json:"offset"`
	// IsCheckpointed is set if Offset is in a checkpoint already. Otherwise the next checkpoint will have it.
	IsCheckpointed bool `json:"checkpointed"`
	// WasRunning is set if MirrorMaker 2 was seen to run when the plan was made.
	WasRunning bool `json:"running"`
}

// OverwriteRisk says how certain a SkippingCommit is once the plan has been applied. The least certain comes first.
type OverwriteRisk int

const (
	NoOverwrite            OverwriteRisk = iota
	OverwriteIfRunning                   // MirrorMaker 2 is stopped, or not known to run
	OverwriteUnlessStopped               // it ran when the plan was made, and nothing newer is known
	OverwriteByRunning
	OverwriteSeen
)

// IsExpected reports whether the offsets will not last, by the newest evidence.
func (r OverwriteRisk) IsExpected() bool { return r >= OverwriteUnlessStopped }

var overwriteRiskNames = []string{"none", "if-running", "unless-stopped", "running", "seen"}

func (r OverwriteRisk) MarshalText() ([]byte, error) { return []byte(overwriteRiskNames[r]), nil }

func (r *OverwriteRisk) UnmarshalText(text []byte) error {
	i := slices.Index(overwriteRiskNames, string(text))
	if i < 0 {
		return fmt.Errorf("unknown risk of an overwrite: %q", text)
	}
	*r = OverwriteRisk(i)
	return nil
}
