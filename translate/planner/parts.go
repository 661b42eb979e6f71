package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/topology"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Part is the share of a group that has first run on one cluster, its home, and that a move or a drill has taken to another,
// its host. One group ID may run in several regions, and each region's part moves by itself. On one host, the parts are one
// consumer group.
type Part struct {
	Home, Host string // aliases
	IsOnHost   bool   // it has neither gone back nor moved on
	// Topics are those that it reads on the host. ProducerTopics are those whose producers have come from its home too.
	Topics, ProducerTopics []string
	// Departure has the offsets at which it left its home. It is nil if they are unknown, or of no use to the move.
	Departure map[kafka.TopicPartition]Departure
	// Arrival has the offsets that its move has set on the host. It is nil if Departure is.
	Arrival map[kafka.TopicPartition]int64
}

// Parts has the recorded parts by group, apart from those between the two clusters of the present move.
type Parts map[string][]Part

// On returns the parts of a group that run on a cluster.
func (ps Parts) On(alias, group string) []Part {
	return slices.DeleteFunc(slices.Clone(ps[group]), func(p Part) bool { return p.Host != alias || !p.IsOnHost })
}

// TopicsOn returns what those parts read there, sorted.
func (ps Parts) TopicsOn(alias, group string) []string {
	return sorted.Set(lists.FlatMap(ps.On(alias, group), func(p Part) []string { return p.Topics }))
}

// HaveTakenProducersOf reports whether the producers of a stream have left its cluster.
func (ps Parts) HaveTakenProducersOf(stream topology.Place) bool {
	for _, parts := range ps {
		for _, p := range parts {
			if p.Home == stream.Cluster && slices.Contains(p.ProducerTopics, stream.Topic) {
				return true
			}
		}
	}
	return false
}

// departureFrom returns the offset in a stream at which a group has left the stream's cluster for host. row is the group's row in
// a move that leads on from host. If that shows a rewind since the group's arrival, the departure says nothing.
func (ps Parts) departureFrom(group string, stream topology.Place, host string, row *plan.Row) (_ Departure, isKnown bool) {
	for _, p := range ps[group] {
		if p.Home == stream.Cluster && p.Host == host {
			left, isKnown := p.Departure[kafka.TopicPartition{Topic: stream.Topic, Partition: row.Partition}]
			wasRewound := row.SourceCommit != nil && row.SourceCommit.Offset < p.Arrival[row.SourcePartition()]
			return left, isKnown && !wasRewound
		}
	}
	return Departure{}, false
}

// topicsOfOtherParts returns the target topics that a group reads there already, for other clusters than the source. Where
// the history is silent, the group's consumers show them. An offset alone does not, since MirrorMaker 2 may have synced it.
func (p *drafter) topicsOfOtherParts(g *groupDraft) []string {
	move, id := p.sel.Move, g.group.Group
	if move == nil {
		return nil
	}
	recorded := move.Parts.TopicsOn(p.to.Alias, id)
	isOfUnrecordedPart := func(topic string) bool {
		feeder := p.lineage.FeederOf(p.to.Alias, topic)
		isRecorded := slices.ContainsFunc(move.Parts[id], func(part Part) bool { return part.Home == feeder && part.Host == p.to.Alias })
		return feeder != "" && feeder != p.from.Alias && !isRecorded
	}
	if seen := p.topicsSeenToBeRead(g); slices.ContainsFunc(seen, isOfUnrecordedPart) {
		recorded = append(recorded, seen...)
	}
	return sorted.Set(slices.Concat(recorded, move.KeptTopics[id]))
}

// topicsSeenToBeRead returns the target topics to which the group's members subscribe, or in which its consumers have committed.
func (p *drafter) topicsSeenToBeRead(g *groupDraft) (topics []string) {
	if g.target == nil || p.drillOnTarget(g) != nil {
		return nil
	}
	if _, hasStayed := p.sel.Move.stayOf(g.group.Group); hasStayed || len(g.target.Subscriptions) > 0 {
		return g.target.Subscriptions // the commits may be those of that stay
	}
	for _, commit := range g.target.Offsets.OrZero() {
		if committer.AuthorOf(p.evidenceOf(g.target, commit)).Is(committer.Consumer) {
			topics = append(topics, commit.Topic)
		}
	}
	return topics
}

// awaitsOtherParts reports whether a group's consumers on the target are those of other parts, for which a move waits.
func (g *groupDraft) awaitsOtherParts() bool { return len(g.keptTopics) > 0 }

// isOfOtherPart reports whether a group's commits in a target topic are those of another part, or of the flow that syncs the
// offsets of one.
func (p *drafter) isOfOtherPart(g *groupDraft, topic string) bool {
	isOfThirdCluster := func(r flow.Route) bool { return r.Hops[len(r.Hops)-1].Flow.Source != p.from.Alias }
	routes := p.flow.Model.RoutesInto(p.to.Alias, topic)
	return sorted.Contains(g.keptTopics, topic) || slices.ContainsFunc(routes, isOfThirdCluster)
}

// keepsOffsetIn reports whether another part of the group has its progress in a target partition.
func (p *drafter) keepsOffsetIn(g *groupDraft, tp kafka.TopicPartition) bool {
	return sorted.Contains(g.keptTopics, tp.Topic) && !p.to.CommittedOffset(g.group.TargetGroup, tp.Topic, tp.Partition).Absent()
}

// hasRowFor reports whether a group gets offsets in a topic with the same records as a target topic.
func (p *drafter) hasRowFor(g *groupDraft, targetTopic string) bool {
	stream := p.lineage.StreamOf(p.to.Alias, targetTopic)
	return slices.ContainsFunc(g.rows, func(x *rowDraft) bool {
		return x.row.Partition == 0 && p.lineage.StreamOf(p.to.Alias, x.row.TargetTopic) == stream
	})
}

// reportKeptTopics adds a caveat with the topics that must stay in the groups' subscriptions. It leaves out a second name
// of a stream that the plan covers.
func (p *drafter) reportKeptTopics() {
	var subjects []plan.CaveatSubject
	for _, g := range p.draft.groups {
		for _, topic := range g.keptTopics {
			if !p.hasRowFor(g, topic) {
				subjects = append(subjects, plan.CaveatSubject{Group: g.group.Group, Topic: topic})
			}
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(p.keptTopicsCaveat(subjects))
	}
}

// isOnlyUsedByOtherParts reports whether the group's consumers on the target have all been those of other parts, which do not
// read the row's topic.
func (d *Draft) isOnlyUsedByOtherParts(x *rowDraft) bool {
	g := x.owner
	_, hasStayed := d.sel.Move.stayOf(g.group.Group)
	return g.awaitsOtherParts() && !hasStayed && !sorted.Contains(g.keptTopics, x.row.TargetTopic) && x.row.MayBeSynced
}
