package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// lintErrors returns the errors in the settings of flows. A fix that would add one is withheld.
func (e *engine) lintErrors(flows []snapshot.Flow) []finding.Finding {
	all := lint.RunOnSnapshot(flows, mm2.LowestApacheReleaseOf(e.model.Snap.MM2Version))
	return slices.DeleteFunc(all, func(f finding.Finding) bool { return f.Severity < finding.Error })
}
