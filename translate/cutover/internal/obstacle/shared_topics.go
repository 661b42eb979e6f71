package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/scope"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// SharedTopics returns an obstacle if groups outside the move consume the topics whose producers it moves.
func SharedTopics(s *situation.Situation, moving history.Set, view *situation.SourceView) []cutover.Obstacle {
	if s.IsSourceLost() { // no producer can stay, and no group on the source is worse off for this move
		return nil
	}
	shared := view.SharedWithOthers(moving, func(group, topic string) bool {
		return isUnaffected(s, group, topic) || s.IsOptional(group)
	})
	if len(shared.Groups) == 0 {
		return nil
	}

	from, to := s.From.Alias, s.To.Alias
	remedy := "Add these groups to this move with --group."
	if s.History.HasWritten(s.Wave) { // groups cannot be added to a wave that has already moved
		remedy = "Move all groups together: run cutover with a new wave name and without --group."
	}

	if s.Wave.IsConsumersOnly {
		return []cutover.Obstacle{{
			ID:     cutover.SharedTopics,
			Title:  "Groups outside this move consume its output",
			Groups: shared.Groups,
			Topics: shared.Topics,
			Cause: fmt.Sprintf("these groups stay on %q, and the moving groups will write these topics on %q",
				from, to),
			Impact:       "These groups get no more records from the moving groups.",
			Fix:          advice.TextFix("Move these groups first, or in the same wave."),
			IsAcceptable: true,
		}}
	}

	return []cutover.Obstacle{{
		ID:           cutover.SharedTopics,
		Title:        "Groups outside this move consume the same topics",
		Groups:       shared.Groups,
		Topics:       shared.Topics,
		IsAcceptable: true,
		Cause:        fmt.Sprintf("these groups stay on %q", from),
		Impact:       fmt.Sprintf("These groups get no more records once the producers write to %q.", to),
		Fix:          advice.TextFix("%s Or leave the producers on %q with --consumers-only.", remedy, from),
	}}
}

// isUnaffected reports whether a group outside the wave loses nothing if the producers of a topic move to the target.
// That is so if the group already runs on the target, although it may still have offsets on the source, or if the
// target's records are replicated back to it.
func isUnaffected(s *situation.Situation, group, topic string) bool {
	isOneWay := !s.IsTwoWay
	isPlacedByHistory := s.History.HasMoved(group) || s.Previous != nil && isOneWay
	if isPlacedByHistory && s.History.Location(group) != s.From.Alias {
		return true
	}

	location := s.History.ProducersOf(topic)
	haveStayedOnTarget := isOneWay && location.Cluster == s.To.Alias && slices.Contains(location.Readers, group)
	return haveStayedOnTarget || scope.IsResident(s, group) || s.GetsRecordsOfTarget(group, topic)
}
