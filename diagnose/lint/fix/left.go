package fix

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// Reason is why a finding gets no automatic fix.
type Reason int

const (
	NeedsDecision Reason = iota // the advice names no definite edit
	MayChangeFlow
	IsUncertain // the edit is harmless, but may not be what was meant
	RemovesSetting
	IsInScript
)

func (r Reason) String() string {
	return [...]string{
		NeedsDecision:  "the fix needs your decision",
		MayChangeFlow:  "the fix could change what a running flow does",
		IsUncertain:    "it is not certain what was meant",
		RemovesSetting: "the fix deletes a setting, which a plugin might read",
		IsInScript:     "--fix does not edit the connectors in a shell script",
	}[r]
}

// WhyLeft returns the reason why ApplySafeFixes has left a finding.
func WhyLeft(f *finding.Finding, isInScript bool) Reason {
	if isInScript {
		return IsInScript
	}
	if len(f.Fixes) == 0 || len(f.Fixes[0].Steps) == 0 {
		return NeedsDecision
	}
	fix := f.Fixes[0]
	keepsSetting := func(step finding.FixStep) bool { return step.Remove == "" }
	switch {
	case f.IsIdleKey && !slices.ContainsFunc(fix.Steps, keepsSetting):
		return RemovesSetting
	case !fix.Trial.IsHarmless:
		return MayChangeFlow
	}
	return IsUncertain
}
