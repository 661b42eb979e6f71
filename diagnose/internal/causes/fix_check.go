package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lintErrors returns the errors in the settings of flows. A fix that would add one is withheld.
func (p *Problems) lintErrors(flows []snapshot.Flow) []finding.Finding {
	all := lint.RunOnSnapshot(flows, mm2.LowestApacheReleaseOf(p.model.Snap.MM2Version))
	return slices.DeleteFunc(all, func(f finding.Finding) bool { return f.Severity < finding.Error })
}

// reviewedFileFixes passes the fixes of check through the gate with the facts of the clusters. They are stored in the snapshot, so
// an older release may have made them. f may be nil.
func reviewedFileFixes(f *flow.Flow, fixes []finding.Fix) []finding.Fix {
	fixes = slices.Clone(fixes)
	for i, fix := range fixes {
		if f != nil && len(fix.Steps) > 0 && len(fix.Steps[0].Properties) > 0 {
			fixes[i] = repair.ReviewFileFix(f, fix, lint.EffectsOfStoredStep(f.Name(), fix.Steps[0]))
		}
	}
	return fixes
}
