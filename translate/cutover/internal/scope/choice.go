package scope

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// The functions in this file decide, from the history, which groups a run moves. A wave is a named set of groups
// that move together, and the history is the record of all waves' earlier moves.

// ErrNoGroupLeft is returned if the selection matches only groups that are not on the source.
var ErrNoGroupLeft = errors.New("no group is left to move")

// Choice is the groups of the next move, with their topics.
type Choice struct {
	history.Set
	Previous *history.Arrival // how the groups came to the source; nil if no move has brought them there
	Outputs  []string         // the topics that the groups themselves write, sorted
	TakesAll bool             // see history.Move.TakesAll
	// Added are the topics that --topic names without selecting a group by them, sorted.
	Added []string
}

// Choose chooses the groups and topics of the next move. It fails if another wave is moving one of the groups.
func Choose(s *situation.Situation, view *situation.SourceView) (chosen Choice, _ error) {
	groups := s.OwnGroups
	if s.Drill == cutover.EndDrill {
		groups = slices.DeleteFunc(nameset.Filter(groups, view.HasGroup), s.IsDeletedOnSource)
	}
	var topics []string
	// A wave that has moved before keeps its groups. A new failover evaluates the flags again, because it may reuse
	// the wave of an earlier failover.
	selectsAnew := (!s.History.HasWritten(s.Wave) || s.IsSourceLost()) && !s.MovesAgain
	if selectsAnew {
		sel := s.Wave.Selection
		if chosen.Added = addedTopics(s, view); len(chosen.Added) > 0 {
			sel.Topics = nil
		}
		following := followingTopics(s, sel)
		if s.IsSourceLost() {
			view.Topics = sorted.Set(append(view.Topics, following...))
		}
		selected, takesAll, err := selectByFlags(s, sel, view)
		if hasNoGroup := len(groups)+len(selected.Groups) == 0; hasNoGroup && len(chosen.Added) > 0 {
			following = topicsToMoveAlone(s, chosen.Added)
		} else {
			selected.Topics = append(selected.Topics, chosen.Added...)
		}
		movesOnlyOthers := len(groups)+len(following) > 0 && errors.Is(err, ErrNoGroupLeft)
		if err != nil && !movesOnlyOthers {
			return Choice{}, withResidents(s, err, view)
		}
		groups = sorted.Set(slices.Concat(groups, selected.Groups))
		topics = slices.Concat(selected.Topics, following)
		chosen.TakesAll = takesAll
	}

	if err := cmp.Or(RefusePending(s, groups), RefuseDeparted(s, groups)); err != nil {
		return Choice{}, err
	}

	chosen.Previous = s.History.ArrivalBefore(s.From.Alias, history.Set{Groups: groups, Topics: topics})
	if chosen.Previous != nil && len(groups) > 0 {
		from, to := history.TopicNames(chosen.Previous.Topics)
		topics = slices.Concat(topics, from, to)
	}
	chosen.Outputs = sorted.Set(append(outputsOf(s, groups, view), chosen.Added...))
	chosen.Set = view.SetOf(append([]string{}, groups...), topics)
	return chosen, nil
}

// selectByFlags returns the groups on the source that --group, --exclude-group and --topic select. It also adds
// to view the groups that only the history places on the source.
func selectByFlags(s *situation.Situation, sel history.Selection, view *situation.SourceView) (_ history.Set, takesAll bool, _ error) {
	mayLackTopics := s.IsSourceLost() && s.SavedInventory() == nil
	if mayLackTopics && len(sel.Groups) > 0 { // a pattern without a match is then no mistake
		sel.Topics = nameset.Filter(sel.Topics, func(pattern string) bool {
			_, err := NamesMatching("--topic", []string{pattern}, view.Topics, "")
			return err == nil
		})
	}

	for _, id := range s.History.GroupsOn(s.From.Alias) { // its offsets there may have expired
		if view.TopicsOf[id] == nil {
			view.TopicsOf[id] = []string{}
		}
	}

	takesUnmoved := takesUnmovedGroups(s)
	isOnSource := func(id string) bool {
		return s.History.Location(id) == s.From.Alias || takesUnmoved && !s.History.HasMoved(id)
	}
	isFree := func(id string) bool {
		return isOnSource(id) && mayTakeUnnamed(s, id) && thirdcluster.HostOf(s, id) == ""
	}
	set, err := SelectAmong(view, sel, isFree)
	leftOut := nameset.Without(slices.Collect(maps.Keys(view.TopicsOf)), set.Groups)
	takesAll = s.IsSourceLost() && !slices.ContainsFunc(leftOut, isFree)
	if err != nil {
		return set, takesAll, err
	}

	// --group may match groups that are not on the source. That is an error, unless the wave has moved before, or this
	// is a failover with other groups to move.
	onSource := nameset.Filter(set.Groups, isOnSource)
	elsewhere := nameset.Without(set.Groups, onSource)
	maySkipOthers := s.History.HasWritten(s.Wave) || s.IsSourceLost() && len(onSource) > 0
	switch {
	case len(elsewhere) == 0:
		return set, takesAll, nil
	case !maySkipOthers:
		return set, takesAll, NotOnSourceError(s, elsewhere)
	case len(onSource) == 0:
		return history.Set{Topics: set.Topics}, takesAll, noGroupLeft(view)
	}
	return view.SetOf(onSource, nil), takesAll, nil
}

// takesUnmovedGroups reports whether the move may select groups that have never moved.
//
// Offsets on the source do not prove that a group runs there, since MirrorMaker 2 may have synced them. A move against
// the first direction therefore takes only the groups that a move has brought to its source, unless --flow and --group
// name others, or each cluster is the other's standby.
func takesUnmovedGroups(s *situation.Situation) bool {
	from := s.From.Alias
	leavesStandby := from != s.History.Home.Source && len(s.History.GroupsOn(from)) > 0
	isWayBack := s.IsReverse || leavesStandby && len(s.Wave.Selection.Groups) == 0
	return !isWayBack || s.IsTwoWay
}

// mayTakeUnnamed reports whether a group on the source can be part of the move although --group does not name it. It
// cannot if it is a resident, which belongs on the target or on both clusters, or if another wave is moving it.
func mayTakeUnnamed(s *situation.Situation, group string) bool {
	if IsResident(s, group) || isPendingElsewhere(s, group) || s.Drill == cutover.StartDrill && !mayDrillUnnamed(s, group) {
		return false
	}
	// On a two-way pair, the source has groups of its own, which --reverse does not take.
	takesOnlyGuests := s.IsTwoWay && s.IsReverse && !s.IsSourceLost()
	isGuest := s.History.HasMoved(group) && s.History.Origin(group) != s.From.Alias
	return isGuest || !takesOnlyGuests
}

// mayDrillUnnamed reports whether a drill can take a group that --group does not name. A drill rewinds the group on the
// standby, and fixes its home, so on a two-way pair it needs evidence that the group lives on the source.
func mayDrillUnnamed(s *situation.Situation, group string) bool {
	if s.IsDeletedOnSource(group) {
		return false
	}
	known := s.PairAsRead()
	f := known.ForwardFlow()
	if f == nil || !known.IsTwoWay || known.HomeOf(group) == s.From.Alias {
		return true
	}
	return !standing.MayHaveLostOnlyStandby(f, group, s.SourceTopics[group], true)
}
