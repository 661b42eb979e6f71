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
	// IsExpected reports whether the operator requires the flow to protect a group. It may be nil.
	IsExpected func(f *flow.Flow, group string) bool
	// ReasonToIgnore returns why the operator leaves a group of a flow out of the verdict, or "". It may be nil.
	ReasonToIgnore func(flow, group string) string
	// IsLeftOut deselects group partitions, to see what a check finds without them. It may be nil.
	IsLeftOut func(flow.GroupPartition) bool
}

// Expects is IsExpected, and false if that is nil.
func (s Scope) Expects(f *flow.Flow, group string) bool {
	return s.IsExpected != nil && s.IsExpected(f, group)
}

// MayDoWithout reports whether it is for the operator to say if a group matters: a whole diagnosis is made, no move depends on it,
// and the group is neither named nor expected.
func (s Scope) MayDoWithout(f *flow.Flow, group string) bool {
	return s.IsWholeDiagnosis && !s.IsForMove && !f.SelectedByFlag.Groups && !s.Expects(f, group)
}

var cache flow.Cache[Scope]

// Fix gives a new model its scope. It cannot change afterwards, since cached answers rest on it.
func Fix(model *flow.Model, s Scope) { cache.PerModel(model, func(*flow.Model) Scope { return s }) }

// Of returns the zero value for a model that was given no scope.
func Of(model *flow.Model) Scope {
	return cache.PerModel(model, func(*flow.Model) Scope { return Scope{} })
}
