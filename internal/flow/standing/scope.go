package standing

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/residence"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/selection"
)

// Scope is what a diagnosis is made for. It is the zero value for a model that is not diagnosed.
type Scope = scope.Scope

// ScopeOf returns the scope that Prepare was given.
func ScopeOf(model *flow.Model) Scope { return scope.Of(model) }

// Prepare fixes the scope of a new model, and selects the group partitions that --group and --topic ask for.
func Prepare(model *flow.Model, s Scope) {
	scope.Fix(model, s)
	residence.MarkSharedGroups(model)
	selection.Apply(model)
}

// Narrow takes a prepared model. In a whole diagnosis, it deselects the group partitions that a flow is not meant to protect,
// unless the operator expects it to.
func Narrow(model *flow.Model) {
	if ScopeOf(model).IsWholeDiagnosis {
		selection.DeselectGroupsOfThirdClusters(model)
		residence.ApplyPurposes(model, ScopeOf(model).Expects)
	}
}

// SelectGroups takes the place of Prepare for a reader that needs the selected group partitions, and makes no diagnosis.
func SelectGroups(model *flow.Model) { selection.Apply(model) }
