package residence

import "github.com/mm2doctor/mm2doctor/internal/flow"

// MayHaveStayed reports whether a group's production may still be on the cluster that the history says it has left. Its
// offsets there must then not be raised: it would skip what test consumers have read on the other cluster.
//
// That is so if the move is disputed, and after a failover until the operator takes a step that no drill needs: excluding
// the group from the flow along which it moved, or setting up a return flow. f may be either flow of the pair.
func MayHaveStayed(f *flow.Flow, group string) bool {
	move := f.Moves.UnconfirmedMoveOf(group)
	if move == nil {
		return false
	}
	forward, back := f, f.ReverseFlow()
	if f.Source != move.From {
		forward, back = back, f
	}
	isExcluded := forward != nil && forward.IsExcludedByUser(group)
	hasReturnFlow := back != nil && isReturnFlow(back)
	return move.IsDisputed() || !isExcluded && !hasReturnFlow
}
