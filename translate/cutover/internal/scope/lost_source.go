package scope

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// RecallInventory reconstructs the groups and topics of a lost source from the state file, and completes them from the
// plan of all groups and the target's topics, which may be newer. It includes only groups whose offsets are known.
func RecallInventory(s *situation.Situation, all *plan.Plan) *situation.SourceView {
	known := *cmp.Or(s.SavedInventory(), &saved.Inventory{})
	topics, consumed := slices.Concat(known.Topics, s.ReplicatedTopics()), map[string][]string{}
	for _, g := range all.GroupsWithOmitted() {
		for i := range g.Rows {
			consumed[g.Group] = append(consumed[g.Group], g.Rows[i].Topic)
			topics = append(topics, g.Rows[i].Topic)
		}
	}
	for id := range consumed {
		consumed[id] = sorted.Set(append(consumed[id], known.Consumed[id]...))
	}
	known.Topics, known.Consumed = sorted.Set(topics), consumed
	view := situation.NewSourceView(s.From.Alias+" that the state file or the checkpoints record", &known)
	addSurvivors(s, view)
	return view
}

// RecallChainedTopics adds the groups that have come to a lost source from third clusters, with their topics. The flow to the
// target need not replicate those, and then has no checkpoint for them.
func RecallChainedTopics(s *situation.Situation, view *situation.SourceView) {
	if !s.IsSourceLost() {
		return
	}
	known := s.SavedInventory()
	for id := range s.Third.Parts {
		topics := s.Third.Parts.TopicsOn(s.From.Alias, id)
		if known != nil && len(topics) > 0 && known.Consumed[id] != nil {
			topics = known.Consumed[id]
		}
		if slices.ContainsFunc(topics, func(topic string) bool { return thirdcluster.IsChained(s, topic) }) {
			view.AddTopics(id, topics)
		}
	}
}

// IsNothingKnown reports whether a failover has neither groups nor producers to move.
func IsNothingKnown(s *situation.Situation, view *situation.SourceView) bool {
	return s.IsSourceLost() && len(view.Inventory.Consumed)+len(followingTopics(s, s.Wave.Selection)) == 0
}

// WouldFailOver reports whether the wave would take a group if its offsets were known. A drill moves no production.
func WouldFailOver(s *situation.Situation, group string) bool {
	sel := s.Wave.Selection
	isSelected := nameset.MatchAnyOf(sel.Groups)(group)
	if len(sel.Groups) == 0 {
		isSelected = len(sel.Topics) == 0 || slices.ContainsFunc(s.SourceTopics[group], nameset.MatchAnyOf(sel.Topics))
	}
	hasLeft := s.History.HasMoved(group) && s.History.Location(group) != s.From.Alias
	return isSelected && !nameset.MatchAnyOf(sel.ExcludedGroups)(group) && !hasLeft && s.Drill == cutover.NoDrill
}

// UnconsumedTopics returns the replicated topics that no group uses, and whether the failover takes them. Their producers have
// lost their cluster too, and a failback replicates only the topics that have moved. A failover leaves them if it selects
// groups or topics, or no state file lists the source's topics.
func UnconsumedTopics(s *situation.Situation, view *situation.SourceView, selected []string) (unused []string, areTaken bool) {
	if s.IsTwoWay { // producers may run on either cluster
		return nil, false
	}
	unused = nameset.Without(s.ReplicatedTopics(), view.UsedTopics(selected))
	unused = nameset.Filter(unused, func(topic string) bool { return s.History.ProducersOf(topic).Cluster != s.To.Alias })
	known, sel := s.SavedInventory(), s.Wave.Selection
	if known != nil { // any other topic may be the target's own
		unused = nameset.Intersect(unused, known.Topics)
	}
	return unused, known != nil && len(sel.Groups)+len(sel.Topics) == 0
}
