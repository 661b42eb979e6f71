package lint

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Expectations is the `expect` section of .mm2doctor.yaml: the groups and topics that must be replicated.
type Expectations struct {
	Groups, Topics []string
	// ActiveCluster is the alias of the cluster where consumers run, unless a recorded move has taken them elsewhere. If
	// it is empty, the expectations apply to every flow.
	ActiveCluster string
}

// FlowExpectations says which of the expected groups and topics one flow must replicate.
type FlowExpectations struct {
	Expectations
	source string
	moves  snapshot.RecordedMoves
}

// Along applies the expectations to a flow from source. moves is the history of that flow, or nil.
func (e Expectations) Along(source string, moves *snapshot.RecordedMoves) FlowExpectations {
	return FlowExpectations{e, source, *cmp.Or(moves, &snapshot.RecordedMoves{})}
}

// AppliesToGroup reports whether the flow must replicate the offsets of a group, if the group is expected.
func (e FlowExpectations) AppliesToGroup(id string) bool {
	return e.appliesTo(id, e.moves.Returned, e.moves.OnTarget)
}

// AppliesToTopic reports whether the flow must replicate a topic, if the topic is expected.
func (e FlowExpectations) AppliesToTopic(name string) bool {
	return e.appliesTo(name, e.moves.ProducedOnSource, e.moves.ProducedOnTarget)
}

func (e FlowExpectations) appliesTo(name string, onSource, onTarget []string) bool {
	switch {
	case slices.Contains(onTarget, name):
		return false
	case e.moves.IsReturnFlow: // it only serves a failback, unless the operator has made its source the active side
		return e.ActiveCluster == e.source
	}
	return slices.Contains(onSource, name) || e.ActiveCluster == "" || e.ActiveCluster == e.source
}

// AreAllAmong reports whether moved has any group, and each that is expected by name.
func (e Expectations) AreAllAmong(moved []string) bool {
	isLeft := func(id string) bool { return !slices.Contains(moved, id) }
	return len(moved) > 0 && !slices.ContainsFunc(withoutGlobs(e.Groups), isLeft)
}

func (f *flow) expectations() FlowExpectations {
	opts := f.setup.files.opts
	return opts.Expect.Along(f.Source, opts.Moves[f.Name()])
}

// MayApply reports whether the flow's source is the active side of any group or topic.
func (e FlowExpectations) MayApply() bool {
	return e.ActiveCluster == "" || e.ActiveCluster == e.source || slices.ContainsFunc(e.moves.Returned, e.AppliesToGroup)
}
