package cutover

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The functions in this file decide, from the history, which groups a run moves. A wave is a named set of groups
// that move together, and the history is the record of all waves' earlier moves.

// errNoGroupLeft is returned if the selection matches only groups that are not on the source.
var errNoGroupLeft = errors.New("no group is left to move")

// choice is the groups of the next move, with their topics.
type choice struct {
	history.Set
	previous *history.Arrival // how the groups came to the source; nil if no move has brought them there
	outputs  []string         // the topics that the groups themselves write, sorted
	takesAll bool             // see history.Move.TakesAll
}

// selectSet chooses the groups and topics of the next move. It fails if another wave is moving one of the groups.
func (r *route) selectSet(view *sourceView) (chosen choice, _ error) {
	groups := r.ownGroups
	if r.Drill == EndDrill {
		groups = slices.DeleteFunc(filter(groups, view.hasGroup), r.isDeletedOnSource)
	}
	var topics []string
	// A wave that has moved before keeps its groups. A new failover evaluates the flags again, because it may reuse
	// the wave of an earlier failover.
	selectsAnew := (!r.history.HasWritten(r.wave) || r.isSourceLost()) && !r.movesAgain
	if selectsAnew {
		following := r.followingTopics()
		if r.isSourceLost() {
			view.topics = sorted.Set(append(view.topics, following...))
		}
		selected, takesAll, err := r.selectByFlags(view)
		movesOnlyOthers := len(groups)+len(following) > 0 && errors.Is(err, errNoGroupLeft)
		if err != nil && !movesOnlyOthers {
			return choice{}, r.withResidents(err, view)
		}
		groups = sorted.Set(slices.Concat(groups, selected.Groups))
		topics = slices.Concat(selected.Topics, following)
		chosen.takesAll = takesAll
	}

	if err := cmp.Or(r.refusePending(groups), r.refuseDeparted(groups)); err != nil {
		return choice{}, err
	}

	chosen.previous = r.history.ArrivalBefore(r.fromInfo.Alias, history.Set{Groups: groups, Topics: topics})
	if chosen.previous != nil && len(groups) > 0 {
		from, to := history.TopicNames(chosen.previous.Topics)
		topics = slices.Concat(topics, from, to)
	}
	chosen.outputs = r.outputsOf(groups, view)
	chosen.Set = view.setOf(append([]string{}, groups...), topics)
	return chosen, nil
}

// selectByFlags returns the groups on the source that --group, --exclude-group and --topic select. It also adds
// to view the groups that only the history places on the source.
func (r *route) selectByFlags(view *sourceView) (_ history.Set, takesAll bool, _ error) {
	sel := r.wave.Selection
	mayLackTopics := r.isSourceLost() && r.savedInventory() == nil
	if mayLackTopics && len(sel.Groups) > 0 { // a pattern without a match is then no mistake
		sel.Topics = filter(sel.Topics, func(pattern string) bool {
			_, err := namesMatching("--topic", []string{pattern}, view.topics, "")
			return err == nil
		})
	}

	for _, id := range r.history.GroupsOn(r.fromInfo.Alias) { // its offsets there may have expired
		if view.topicsOf[id] == nil {
			view.topicsOf[id] = []string{}
		}
	}

	takesUnmoved := r.takesUnmovedGroups()
	isOnSource := func(id string) bool {
		return r.history.Location(id) == r.fromInfo.Alias || takesUnmoved && !r.history.HasMoved(id)
	}
	isFree := func(id string) bool { return isOnSource(id) && r.mayTakeUnnamed(id) && r.thirdHostOf(id) == "" }
	set, err := selectAmong(view, sel, isFree)
	leftOut := without(slices.Collect(maps.Keys(view.topicsOf)), set.Groups)
	takesAll = r.isSourceLost() && !slices.ContainsFunc(leftOut, isFree)
	if err != nil {
		return set, takesAll, err
	}

	// --group may match groups that are not on the source. That is an error, unless the wave has moved before, or this
	// is a failover with other groups to move.
	onSource := filter(set.Groups, isOnSource)
	elsewhere := without(set.Groups, onSource)
	maySkipOthers := r.history.HasWritten(r.wave) || r.isSourceLost() && len(onSource) > 0
	switch {
	case len(elsewhere) == 0:
		return set, takesAll, nil
	case !maySkipOthers:
		return set, takesAll, r.notOnSourceError(elsewhere)
	case len(onSource) == 0:
		return history.Set{Topics: set.Topics}, takesAll, noGroupLeft(view)
	}
	return view.setOf(onSource, nil), takesAll, nil
}

// takesUnmovedGroups reports whether the move may select groups that have never moved.
//
// Offsets on the source do not prove that a group runs there, since MirrorMaker 2 may have synced them. A move against
// the first direction therefore takes only the groups that a move has brought to its source, unless --flow and --group
// name others, or each cluster is the other's standby.
func (r *route) takesUnmovedGroups() bool {
	from := r.fromInfo.Alias
	leavesStandby := from != r.history.Home.Source && len(r.history.GroupsOn(from)) > 0
	isWayBack := r.Planning.Reverse || leavesStandby && len(r.wave.Selection.Groups) == 0
	return !isWayBack || r.pair.isTwoWay
}

// mayTakeUnnamed reports whether a group on the source can be part of the move although --group does not name it. It
// cannot if it is a resident, which belongs on the target or on both clusters, or if another wave is moving it.
func (r *route) mayTakeUnnamed(group string) bool {
	if r.isResident(group) || r.isPendingElsewhere(group) || r.Drill == StartDrill && !r.mayDrillUnnamed(group) {
		return false
	}
	// On a two-way pair, the source has groups of its own, which --reverse does not take.
	takesOnlyGuests := r.pair.isTwoWay && r.Planning.Reverse && !r.isSourceLost()
	isGuest := r.history.HasMoved(group) && r.history.Origin(group) != r.fromInfo.Alias
	return isGuest || !takesOnlyGuests
}

// notOnSourceError returns the error for selected groups that the history does not place on the source. It gives the
// reason for the first of them.
func (r *route) notOnSourceError(groups []string) error {
	why := fmt.Sprintf("no wave has moved %s to %q", groups[0], r.fromInfo.Alias)
	if last, hasMoved := r.history.LastArrival(groups[0]); hasMoved {
		why = fmt.Sprintf("%s has moved to %q with wave %s", groups[0], last.To.Alias, last.Wave.Name)
	}
	return refusef("%s; nothing was written. Leave out %s with --exclude-group; "+
		"mm2doctor cutover status shows where each group is, and how to move it", why, flow.JoinTruncated(groups, 5))
}

// isPendingElsewhere reports whether another wave has begun to move the group. It is always false in a failover, which
// does not wait for other waves.
func (r *route) isPendingElsewhere(group string) bool {
	e, isPending := r.history.PendingMove(group)
	return isPending && e.Wave.Name != r.wave.Name && (!r.isSourceLost() || r.Drill == StartDrill)
}

// refusePending returns an error if another wave has begun to move one of the groups.
func (r *route) refusePending(groups []string) error {
	taken := filter(groups, r.isPendingElsewhere)
	if len(taken) == 0 {
		return nil
	}
	e, _ := r.history.PendingMove(taken[0])
	return refusef("%s is being moved by wave %s; nothing was written. Leave out %s "+
		"with --exclude-group, or continue that wave. To abandon that wave instead: %s",
		taken[0], e.Wave.Name, flow.JoinTruncated(taken, 5),
		r.commandTo(e.Wave, e.From.Alias))
}
