package cutover

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// sourceView lists the topics of the cluster that groups are to leave, and which of them each group reads and writes.
// It is used to decide which groups and topics must move together.
type sourceView struct {
	inventory *saved.Inventory
	alias     string
	topics    []string
	topicsOf  map[string][]string // by group: the topics that it consumes, and its changelogs; sorted
	outputs   map[string][]string // by group: the topics that it writes in its transactions
}

func newSourceView(alias string, known *saved.Inventory) *sourceView {
	view := &sourceView{
		inventory: known,
		alias:     alias,
		topics:    slices.Clone(known.Topics),
		topicsOf:  maps.Clone(known.Consumed),
	}
	view.addChangelogs()
	view.addOutputs(known.Pipelines)
	return view
}

// addChangelogs adds each Kafka Streams changelog topic to the topics of its application's group. It would otherwise
// belong to no group, since no group commits offsets in it.
func (v *sourceView) addChangelogs() {
	for _, topic := range v.topics {
		if id, ok := kafka.ChangelogOwner(topic, func(id string) bool { return v.topicsOf[id] != nil }); ok {
			v.topicsOf[id] = sorted.Set(append(slices.Clip(v.topicsOf[id]), topic))
		}
	}
}

// addOutputs records the topics that each group is known to write, so that they move with the group. It ignores
// pipelines that are not certain.
func (v *sourceView) addOutputs(pipelines []saved.Pipeline) {
	v.outputs = map[string][]string{}
	for _, p := range pipelines {
		if p.IsCertain {
			v.outputs[p.Group] = p.Outputs
		}
	}
}

// addTopics adds topics that a group consumes, and the group if the view lacks it.
func (v *sourceView) addTopics(group string, topics []string) {
	v.topicsOf[group] = sorted.Set(slices.Concat(v.topicsOf[group], topics))
	v.inventory.Consumed[group] = sorted.Set(slices.Concat(v.inventory.Consumed[group], topics))
	v.topics = sorted.Set(append(v.topics, topics...))
}

// usedBy returns the topics that a group reads or writes.
func (v *sourceView) usedBy(group string) []string {
	return slices.Concat(v.topicsOf[group], v.outputs[group])
}

// selectAmong returns the selected groups with all of their topics, because a group cannot move with only some. Unless
// --group names it, a group is selected only if isFree reports that it can move.
func selectAmong(v *sourceView, sel history.Selection, isFree func(group string) bool) (history.Set, error) {
	ids := slices.Sorted(maps.Keys(v.topicsOf))
	groupKind := "group with committed offsets on " + v.alias
	named, groupErr := namesMatching("--group", sel.Groups, ids, groupKind)
	excluded, excludedErr := namesMatching("--exclude-group", sel.ExcludedGroups, ids, groupKind)
	topics, topicErr := namesMatching("--topic", sel.Topics, v.topics, "topic on "+v.alias)
	if err := cmp.Or(groupErr, excludedErr, topicErr); err != nil {
		return history.Set{}, err
	}

	if len(sel.Groups) == 0 {
		named = slices.DeleteFunc(ids, func(id string) bool {
			return !isFree(id) || len(sel.Topics) > 0 && !overlaps(v.topicsOf[id], topics)
		})
	}
	groups := without(named, excluded)
	if len(groups) == 0 {
		return history.Set{Topics: topics}, noGroupLeft(v)
	}
	return v.setOf(groups, topics), nil
}

// noGroupLeft returns errNoGroupLeft as a usage error that names the cluster.
func noGroupLeft(v *sourceView) error {
	return problem.Errorf(problem.Usage, "%w on %s; mm2doctor cutover status shows all groups", errNoGroupLeft, v.alias)
}

// setOf returns groups with all topics that they use, and with those of moreTopics that exist.
func (v *sourceView) setOf(groups, moreTopics []string) history.Set {
	topics := intersect(moreTopics, v.topics)
	for _, id := range groups {
		topics = append(topics, v.usedBy(id)...)
	}
	return history.Set{Groups: groups, Topics: sorted.Set(topics)}
}

// usedTopics returns the topics that any group reads or writes, and those of moreTopics that exist, sorted.
func (v *sourceView) usedTopics(moreTopics []string) []string {
	return v.setOf(slices.Collect(maps.Keys(v.topicsOf)), moreTopics).Topics
}

// linkedSets divides groups into those that share topics, directly or through other groups. The largest set comes
// first. For example, if g1 uses topic x, g2 uses x and y, g3 uses y, and g4 uses z, the sets are {g1, g2, g3} and
// {g4}.
func (v *sourceView) linkedSets(groups []string) []history.Set {
	readers := map[string][]string{}
	for _, id := range groups {
		for _, topic := range v.usedBy(id) {
			readers[topic] = append(readers[topic], id)
		}
	}

	// Search breadth-first from each group. A topic is deleted from readers so that it is followed only once.
	sets, seen := []history.Set{}, map[string]bool{}
	for _, first := range groups {
		var members []string
		for queue := []string{first}; len(queue) > 0; queue = queue[1:] {
			if id := queue[0]; !seen[id] {
				seen[id] = true
				members = append(members, id)
				for _, topic := range v.usedBy(id) {
					queue = append(queue, readers[topic]...)
					delete(readers, topic)
				}
			}
		}
		if members != nil {
			sets = append(sets, v.setOf(sorted.Set(members), nil))
		}
	}

	slices.SortStableFunc(sets, func(a, b history.Set) int { return len(b.Groups) - len(a.Groups) })
	return sets
}

// sharedWithOthers returns the groups outside a set that consume its topics, and those topics. It ignores each pair of
// group and topic for which isUnaffected returns true.
func (v *sourceView) sharedWithOthers(set history.Set, isUnaffected func(group, topic string) bool) (shared history.Set) {
	for id, topics := range v.topicsOf {
		common := filter(intersect(topics, set.Topics), func(topic string) bool { return !isUnaffected(id, topic) })
		if len(common) > 0 && !sorted.Contains(set.Groups, id) {
			shared.Groups = append(shared.Groups, id)
			shared.Topics = append(shared.Topics, common...)
		}
	}
	return history.Set{Groups: sorted.Set(shared.Groups), Topics: sorted.Set(shared.Topics)}
}

func (v *sourceView) hasGroup(id string) bool { return len(v.topicsOf[id]) > 0 }
