package cutover

import (
	"errors"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The functions in this file decide, from the history, which groups a run moves.

// errNoGroupLeft is returned if the selection matches only groups that are not on the source.
var errNoGroupLeft = errors.New("no group is left to move")

// selectSet returns the groups of the next move, with their topics. It also sets r.previous and r.outputs.
func (r *route) selectSet(view *sourceView) (history.Set, error) {
	groups, topics := r.ownGroups, []string(nil)
	// A failover takes all that its selection matches today, since its name may have been used for an earlier one.
	if !r.wave.HasWritten() || r.isSourceLost() && !r.movesAgain {
		following := r.followingTopics()
		if r.isSourceLost() {
			view.topics = sortedSet(append(view.topics, following...))
		}
		selected, err := r.selectByFlags(view)
		if err != nil && (len(groups)+len(following) == 0 || !errors.Is(err, errNoGroupLeft)) {
			return history.Set{}, r.withResidents(err, view)
		}
		groups, topics = sortedSet(slices.Concat(groups, selected.Groups)), slices.Concat(selected.Topics, following)
	}
	if err := r.refusePending(groups); err != nil {
		return history.Set{}, err
	}
	if r.previous = r.history.ArrivalBefore(r.fromInfo.Alias, history.Set{Groups: groups, Topics: topics}); r.previous != nil && len(groups) > 0 {
		from, to := history.TopicNames(r.previous.Topics)
		topics = slices.Concat(topics, from, to)
	}
	r.outputs = r.outputsOf(groups, view)
	return view.setOf(append([]string{}, groups...), topics), nil
}

// selectByFlags returns the groups on the source that --group, --exclude-group and --topic select.
func (r *route) selectByFlags(view *sourceView) (history.Set, error) {
	h, from, sel := r.history, r.fromInfo.Alias, r.wave.Selection
	if r.isSourceLost() && len(sel.Groups) > 0 && r.savedInventory() == nil { // not all topics of the source are known
		sel.Topics = slices.DeleteFunc(slices.Clone(sel.Topics), func(pattern string) bool {
			_, err := namesMatching("--topic", []string{pattern}, view.topics, "")
			return err != nil
		})
	}
	arrived := h.GroupsOn(from)
	for _, id := range arrived { // its offsets there may have expired
		if view.topicsOf[id] == nil {
			view.topicsOf[id] = []string{}
		}
	}
	// MirrorMaker 2 gives a group offsets on a cluster where it has never run. So a move against the first direction takes
	// only the groups that came from there, unless --flow and --group say that others are at home there.
	isWayBack := r.Planning.Reverse || from != h.Home.Source && len(arrived) > 0 && len(sel.Groups) == 0
	isHere := func(id string) bool {
		return h.Location(id) == from || (!isWayBack || r.pair.isTwoWay) && !h.HasMoved(id)
	}
	// On a two-way pair, the source has groups of its own, which --reverse does not take.
	takesOnlyGuests := r.pair.isTwoWay && r.Planning.Reverse && !r.isSourceLost()
	isFree := func(id string) bool {
		isGuest := h.HasMoved(id) && h.Origin(id) != from
		return isHere(id) && !r.isResident(id) && !r.isPendingElsewhere(id) && (isGuest || !takesOnlyGuests)
	}
	set, err := view.selectSet(sel, isFree)
	r.takesAll = r.isSourceLost()
	for id := range view.topicsOf {
		r.takesAll = r.takesAll && (!isFree(id) || sortedContains(set.Groups, id))
	}
	if err != nil {
		return set, err
	}
	elsewhere := slices.DeleteFunc(slices.Clone(set.Groups), isHere)
	switch {
	case len(elsewhere) == 0:
		return set, nil
	case r.wave.HasWritten() || r.isSourceLost() && len(elsewhere) < len(set.Groups):
		if set.Groups = slices.DeleteFunc(set.Groups, func(id string) bool { return !isHere(id) }); len(set.Groups) == 0 {
			return set, view.noGroupLeft()
		}
		return view.setOf(set.Groups, nil), nil
	}
	why := fmt.Sprintf("no wave has moved %s to %q", elsewhere[0], from)
	if last, hasMoved := h.LastArrival(elsewhere[0]); hasMoved {
		why = fmt.Sprintf("%s has moved to %q with wave %s", elsewhere[0], last.To.Alias, last.Wave.Name)
	}
	return set, problem.Errorf(problem.WriteRefused, "%s; nothing was written. Leave out %s with --exclude-group; "+
		"mm2doctor cutover status shows where each group is, and how to move it", why, flow.JoinTruncated(elsewhere, 5))
}

// isPendingElsewhere reports whether another wave has begun to move the group. A failover does not wait for that.
func (r *route) isPendingElsewhere(group string) bool {
	e, isPending := r.history.PendingMove(group)
	return isPending && e.Wave.Name != r.wave.Name && !r.isSourceLost()
}

func (r *route) refusePending(groups []string) error {
	taken := slices.DeleteFunc(slices.Clone(groups), func(id string) bool { return !r.isPendingElsewhere(id) })
	if len(taken) == 0 {
		return nil
	}
	e, _ := r.history.PendingMove(taken[0])
	return problem.Errorf(problem.WriteRefused, "%s is being moved by wave %s; nothing was written. Leave out %s "+
		"with --exclude-group, or continue that wave. To abandon that wave instead: %s",
		taken[0], e.Wave.Name, flow.JoinTruncated(taken, 5),
		r.commandTo(e.Wave, e.From.Alias))
}
