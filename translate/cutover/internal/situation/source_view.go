package situation

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// SourceView lists the topics of the cluster that groups are to leave, and which of them each group reads and writes.
// It is used to decide which groups and topics must move together.
type SourceView struct {
	Inventory *saved.Inventory
	Alias     string
	Topics    []string
	TopicsOf  map[string][]string // by group: the topics that it consumes, and its changelogs; sorted
	Outputs   map[string][]string // by group: the topics that it writes in its transactions
}

// NewSourceView returns the view of an inventory. alias names the cluster in errors.
func NewSourceView(alias string, known *saved.Inventory) *SourceView {
	view := &SourceView{
		Inventory: known,
		Alias:     alias,
		Topics:    slices.Clone(known.Topics),
		TopicsOf:  maps.Clone(known.Consumed),
	}
	view.addChangelogs()
	view.addOutputs(known.Pipelines)
	return view
}

// addChangelogs adds each Kafka Streams changelog topic to the topics of its application's group. It would otherwise
// belong to no group, since no group commits offsets in it.
func (v *SourceView) addChangelogs() {
	for _, topic := range v.Topics {
		if id, ok := kafka.ChangelogOwner(topic, func(id string) bool { return v.TopicsOf[id] != nil }); ok {
			v.TopicsOf[id] = sorted.Set(append(slices.Clip(v.TopicsOf[id]), topic))
		}
	}
}

// addOutputs records the topics that each group is known to write, so that they move with the group. It ignores
// pipelines that are not certain.
func (v *SourceView) addOutputs(pipelines []saved.Pipeline) {
	v.Outputs = map[string][]string{}
	for _, p := range pipelines {
		if p.IsCertain {
			v.Outputs[p.Group] = p.Outputs
		}
	}
}

// AddTopics adds topics that a group consumes, and the group if the view lacks it.
func (v *SourceView) AddTopics(group string, topics []string) {
	v.TopicsOf[group] = sorted.Set(slices.Concat(v.TopicsOf[group], topics))
	v.Inventory.Consumed[group] = sorted.Set(slices.Concat(v.Inventory.Consumed[group], topics))
	v.Topics = sorted.Set(append(v.Topics, topics...))
}

// HasGroup reports whether a group consumes any topic.
func (v *SourceView) HasGroup(id string) bool { return len(v.TopicsOf[id]) > 0 }

// UsedBy returns the topics that a group reads or writes.
func (v *SourceView) UsedBy(group string) []string {
	return slices.Concat(v.TopicsOf[group], v.Outputs[group])
}

// ChangelogsOf returns the Kafka Streams changelog topics of a group's application.
func (v *SourceView) ChangelogsOf(group string) []string {
	return slices.DeleteFunc(slices.Clone(v.TopicsOf[group]), func(topic string) bool {
		_, isOwn := kafka.ChangelogOwner(topic, func(owner string) bool { return owner == group })
		return !isOwn
	})
}

// SetOf returns groups with all topics that they use, and with those of moreTopics that exist.
func (v *SourceView) SetOf(groups, moreTopics []string) history.Set {
	topics := nameset.Intersect(moreTopics, v.Topics)
	for _, id := range groups {
		topics = append(topics, v.UsedBy(id)...)
	}
	return history.Set{Groups: groups, Topics: sorted.Set(topics)}
}

// UsedTopics returns the topics that any group reads or writes, and those of moreTopics that exist, sorted.
func (v *SourceView) UsedTopics(moreTopics []string) []string {
	return v.SetOf(slices.Collect(maps.Keys(v.TopicsOf)), moreTopics).Topics
}

// LinkedSets divides groups into those that share topics, directly or through other groups. The largest set comes
// first. For example, if g1 uses topic x, g2 uses x and y, g3 uses y, and g4 uses z, the sets are {g1, g2, g3} and
// {g4}.
func (v *SourceView) LinkedSets(groups []string) []history.Set {
	readers := map[string][]string{}
	for _, id := range groups {
		for _, topic := range v.UsedBy(id) {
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
				for _, topic := range v.UsedBy(id) {
					queue = append(queue, readers[topic]...)
					delete(readers, topic)
				}
			}
		}
		if members != nil {
			sets = append(sets, v.SetOf(sorted.Set(members), nil))
		}
	}

	slices.SortStableFunc(sets, func(a, b history.Set) int { return len(b.Groups) - len(a.Groups) })
	return sets
}

// SharedWithOthers returns the groups outside a set that consume its topics, and those topics. It ignores each pair of
// group and topic for which obstacle.isUnaffected returns true.
func (v *SourceView) SharedWithOthers(set history.Set, isUnaffected func(group, topic string) bool) (shared history.Set) {
	for id, topics := range v.TopicsOf {
		common := nameset.Filter(nameset.Intersect(topics, set.Topics), func(topic string) bool { return !isUnaffected(id, topic) })
		if len(common) > 0 && !sorted.Contains(set.Groups, id) {
			shared.Groups = append(shared.Groups, id)
			shared.Topics = append(shared.Topics, common...)
		}
	}
	return history.Set{Groups: sorted.Set(shared.Groups), Topics: sorted.Set(shared.Topics)}
}
