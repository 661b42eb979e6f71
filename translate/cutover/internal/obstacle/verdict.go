package obstacle

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// SetVerdict sorts the obstacles into remaining, accepted and unavoidable ones, and sets the verdict. That is Ready if none
// remains, Unknown if all that remain are things that could not be checked, and otherwise cutover.NotReady.
func SetVerdict(s *situation.Situation, ready *cutover.Readiness, obstacles []cutover.Obstacle) {
	ready.Obstacles, ready.Accepted = splitAccepted(holdingInDrill(s, obstacles), s.AcceptedIDs())
	if ready.From.Lost {
		ready.Obstacles, ready.Unavoidable = splitAccepted(ready.Obstacles, []string{cutover.MissingRecords, cutover.UnreplicatedTopics})
	}
	// An empty list must be [] in JSON, not null.
	ready.Notes = append([]string{}, ready.Notes...)
	for _, o := range ready.Obstacles {
		ready.FlowToCreate = cmp.Or(ready.FlowToCreate, o.FlowToCreate)
	}

	// Proven obstacles are sorted first, so if the first is unknown, all are.
	switch {
	case len(ready.Obstacles) == 0:
		ready.Verdict = cutover.Ready
	case ready.Obstacles[0].IsUnknown:
		ready.Verdict = cutover.Unknown
	default:
		ready.Verdict = cutover.NotReady
	}
}

// AnyRemains reports whether the operator has yet to remove or accept one of the obstacles.
func AnyRemains(s *situation.Situation, obstacles []cutover.Obstacle) bool {
	remaining, _ := splitAccepted(obstacles, s.AcceptedIDs())
	return len(remaining) > 0
}

// splitAccepted separates the obstacles that the operator has accepted (ids) from those that remain. The remaining
// ones are sorted by rank.
func splitAccepted(all []cutover.Obstacle, ids []string) (remaining, accepted []cutover.Obstacle) {
	remaining = []cutover.Obstacle{}
	for _, o := range all {
		if o.IsAcceptable && slices.Contains(ids, o.ID) {
			accepted = append(accepted, o)
		} else {
			remaining = append(remaining, o)
		}
	}
	slices.SortStableFunc(remaining, func(a, b cutover.Obstacle) int { return cmp.Compare(rank(a), rank(b)) })
	return remaining, accepted
}

// rank returns the obstacle's sort key. Proven obstacles sort before unknown ones, and within each kind, those that
// concern only a failover come last.
func rank(o cutover.Obstacle) int {
	switch {
	case o.IsUnknown && o.IsFailoverOnly:
		return 3
	case o.IsUnknown:
		return 2
	case o.IsFailoverOnly:
		return 1
	}
	return 0
}

// holdingInDrill returns those obstacles of a failover that also hold for the run's drill. MirrorMaker 2 keeps running in
// a drill, and may raise the offsets as on any other day. Its end must not wait for anything that the operator could accept.
func holdingInDrill(s *situation.Situation, obstacles []cutover.Obstacle) []cutover.Obstacle {
	return slices.DeleteFunc(obstacles, func(o cutover.Obstacle) bool {
		isOnlyShown := o.ID == cutover.MissingRecords
		return s.Drill == cutover.StartDrill && IsOverwrite(o) || s.Drill == cutover.EndDrill && o.IsAcceptable && !isOnlyShown
	})
}

// Has reports whether one of the obstacles has an ID.
func Has(obstacles []cutover.Obstacle, id string) bool {
	return slices.ContainsFunc(obstacles, func(o cutover.Obstacle) bool { return o.ID == id })
}

// WithoutIDsOf returns the obstacles whose ID is not that of one in reported. It filters obstacles in place.
func WithoutIDsOf(reported, obstacles []cutover.Obstacle) []cutover.Obstacle {
	return slices.DeleteFunc(obstacles, func(o cutover.Obstacle) bool { return Has(reported, o.ID) })
}
