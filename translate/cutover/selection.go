package cutover

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The functions in this file decide, from the history, which groups a run moves.

// errNoGroupLeft is returned if the selection matches only groups that are not on the source.
var errNoGroupLeft = errors.New("no group is left to move")

// selectSet returns the groups of the next move, with their topics. It also sets r.previous and r.outputs.
func (r *route) selectSet(view *sourceView) (history.Set, error) {
	groups := r.ownGroups
	var topics []string
	// A failover takes all that its selection matches today, since its name may have been used for an earlier one.
	selectsAnew := !r.wave.HasWritten() || r.isSourceLost() && !r.movesAgain
	if selectsAnew {
		following := r.followingTopics()
		if r.isSourceLost() {
			view.topics = sortedSet(append(view.topics, following...))
		}
		selected, err := r.selectByFlags(view)
		movesOnlyOthers := len(groups)+len(following) > 0 && errors.Is(err, errNoGroupLeft)
		if err != nil && !movesOnlyOthers {
			return history.Set{}, r.withResidents(err, view)
		}
		groups = sortedSet(slices.Concat(groups, selected.Groups))
		topics = slices.Concat(selected.Topics, following)
	}

	if err := r.refusePending(groups); err != nil {
		return history.Set{}, err
	}
	r.previous = r.history.ArrivalBefore(r.fromInfo.Alias, history.Set{Groups: groups, Topics: topics})
	if r.previous != nil && len(groups) > 0 {
		from, to := history.TopicNames(r.previous.Topics)
		topics = slices.Concat(topics, from, to)
	}
	r.outputs = r.outputsOf(groups, view)
	return view.setOf(append([]string{}, groups...), topics), nil
}

// selectByFlags returns the groups on the source that --group, --exclude-group and --topic select. It also sets
// r.takesAll, and adds to view the groups that only the history places on the source.
func (r *route) selectByFlags(view *sourceView) (history.Set, error) {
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
	isFree := func(id string) bool { return isOnSource(id) && r.mayTakeUnnamed(id) }
	set, err := view.selectSet(sel, isFree)
	leftOut := without(slices.Collect(maps.Keys(view.topicsOf)), set.Groups)
	r.takesAll = r.isSourceLost() && !slices.ContainsFunc(leftOut, isFree)
	if err != nil {
		return set, err
	}

	onSource := filter(set.Groups, isOnSource)
	elsewhere := without(set.Groups, onSource)
	maySkipOthers := r.wave.HasWritten() || r.isSourceLost() && len(onSource) > 0
	switch {
	case len(elsewhere) == 0:
		return set, nil
	case !maySkipOthers:
		return set, r.notOnSourceError(elsewhere)
	case len(onSource) == 0:
		return history.Set{Topics: set.Topics}, view.noGroupLeft()
	}
	return view.setOf(onSource, nil), nil
}

// takesUnmovedGroups reports whether a group that has never moved may be at home on the source. MirrorMaker 2 gives a
// group offsets on a cluster where it has never run. So a move against the first direction takes only the groups that
// came from there, unless --flow and --group say that others are at home there.
func (r *route) takesUnmovedGroups() bool {
	from := r.fromInfo.Alias
	leavesStandby := from != r.history.Home.Source && len(r.history.GroupsOn(from)) > 0
	isWayBack := r.Planning.Reverse || leavesStandby && len(r.wave.Selection.Groups) == 0
	return !isWayBack || r.pair.isTwoWay
}

// mayTakeUnnamed reports whether a group on the source can be part of the move although --group does not name it.
func (r *route) mayTakeUnnamed(group string) bool {
	if r.isResident(group) || r.isPendingElsewhere(group) {
		return false
	}
	// On a two-way pair, the source has groups of its own, which --reverse does not take.
	takesOnlyGuests := r.pair.isTwoWay && r.Planning.Reverse && !r.isSourceLost()
	isGuest := r.history.HasMoved(group) && r.history.Origin(group) != r.fromInfo.Alias
	return isGuest || !takesOnlyGuests
}

func (r *route) notOnSourceError(groups []string) error {
	why := fmt.Sprintf("no wave has moved %s to %q", groups[0], r.fromInfo.Alias)
	if last, hasMoved := r.history.LastArrival(groups[0]); hasMoved {
		why = fmt.Sprintf("%s has moved to %q with wave %s", groups[0], last.To.Alias, last.Wave.Name)
	}
	return refusef("%s; nothing was written. Leave out %s with --exclude-group; "+
		"mm2doctor cutover status shows where each group is, and how to move it", why, flow.JoinTruncated(groups, 5))
}

// isPendingElsewhere reports whether another wave has begun to move the group. A failover does not wait for that.
func (r *route) isPendingElsewhere(group string) bool {
	e, isPending := r.history.PendingMove(group)
	return isPending && e.Wave.Name != r.wave.Name && !r.isSourceLost()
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
