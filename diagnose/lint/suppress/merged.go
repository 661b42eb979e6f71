package suppress

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// separateMerged replaces a merged finding by its parts if the user has suppressed one of them, or given it another severity.
// An accepted error thus stays accepted, and an accepted typo does not hide the error that follows from it.
func separateMerged(found []finding.Finding, rules []*rule, o Options) (separated []finding.Finding) {
	isOverruled := func(part finding.Finding) bool {
		_, suppressed := splitSuppressed(part, rules, o)
		return len(suppressed) > 0 || o.Settings.SeverityOverride(&part) != 0
	}
	isSwitchedOff := func(part finding.Finding) bool { return finding.IsSwitchedOff(part.Slug) }
	for _, f := range found {
		switch {
		case !slices.ContainsFunc(f.Parts, isOverruled):
			separated = append(separated, f)
		case isOverruled(f.Parts[0]): // to accept that a switch is ignored is to accept that it is off
			separated = append(separated, slices.DeleteFunc(slices.Clone(f.Parts), isSwitchedOff)...)
		default:
			separated = append(separated, f.Parts...)
		}
	}
	return separated
}
