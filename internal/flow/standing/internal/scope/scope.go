// Package scope keeps what a diagnosis is made for, beside its model.
package scope

import "github.com/mm2doctor/mm2doctor/internal/flow"

// Scope is what a diagnosis is made for.
type Scope struct {
	// IsForMove is set if the diagnosis precedes a move. A move sets every offset of its groups, leftovers too, and
	// waits for MirrorMaker 2 by its own rules.
	IsForMove bool
	// IsWholeDiagnosis is set if all checks run, and not only those that another command has asked for.
	IsWholeDiagnosis bool
	// DisregardsMembers is set if groups are taken for empty, because their members may have died with their cluster.
	DisregardsMembers bool
}

var cache flow.Cache[Scope]

// Fix gives a new model its scope. It cannot change afterwards, since cached answers rest on it.
func Fix(model *flow.Model, s Scope) { cache.PerModel(model, func(*flow.Model) Scope { return s }) }

// Of returns the zero value for a model that was given no scope.
func Of(model *flow.Model) Scope {
	return cache.PerModel(model, func(*flow.Model) Scope { return Scope{} })
}
