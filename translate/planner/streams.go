package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// reportStreamsState warns that Kafka Streams state does not fail over, and says whether each application will find its
// changelog topics.
func (p *drafter) reportStreamsState() {
	byKeepsNames := map[bool][]string{}
	for _, g := range p.draft.groups {
		p.reportOmittedBacklog(g.group.Group)
		g.group.IsStreams = g.group.Type == string(kafka.TypeStreams) || slices.ContainsFunc(g.rows, (*rowDraft).hasStreamTime)
		if g.group.IsStreams && p.mayHaveChangelog(g.group.Group) {
			keepsNames := p.keepsTopicNames(g)
			byKeepsNames[keepsNames] = append(byKeepsNames[keepsNames], g.group.Group)
		}
	}

	for _, keepsNames := range []bool{true, false} {
		if ids := byKeepsNames[keepsNames]; len(ids) > 0 {
			p.draft.addCaveat(p.streamsStateCaveat(ids, keepsNames))
		}
	}
}

// mayHaveChangelog is false only if the source's topics are known, and none is a changelog of the application. ACLs that
// hide groups are taken to hide topics too.
func (p *drafter) mayHaveChangelog(group string) bool {
	isChangelog := func(topic string) bool {
		_, isOwn := kafka.ChangelogOwner(topic, func(owner string) bool { return owner == group })
		return isOwn
	}
	if state := p.sel.State; p.sel.SourceLost && state != nil && state.Inventory != nil && !p.sel.Reverse {
		return state.Inventory.MayLackGroups || slices.ContainsFunc(state.Inventory.Topics, isChangelog)
	}
	topics, areListed := p.from.Topics.Value()
	return !areListed || p.from.SilentGroupOmission() != nil ||
		slices.ContainsFunc(topics, func(t snapshot.Topic) bool { return isChangelog(t.Name) })
}

// omittedBacklog is the problem that a group lags in repartition topics that are not replicated. The plan's offsets in its input
// are past the records from which that backlog came.
type omittedBacklog struct {
	group string
	flow.RepartitionBacklog
}

func (p *drafter) reportOmittedBacklog(group string) {
	if p.sel.SourceLost || len(p.dropped) == 0 {
		return
	}
	isOmitted := func(topic string) bool { return slices.Contains(p.dropped[topic], group) }
	if backlog := p.from.RepartitionBacklogOf(group, isOmitted); backlog.BeyondMarkers > 0 {
		p.draft.warn(omittedBacklog{group, backlog})
	}
}

// hasStreamTime reports whether the source commit has the metadata that Kafka Streams writes.
func (x *rowDraft) hasStreamTime() bool {
	return x.row.SourceCommit != nil && kafka.IsStreamsMetadata(x.row.SourceCommit.Metadata)
}

// keepsTopicNames reports whether a Kafka Streams application's changelog topics have the same names on the target. It
// applies the replication policy to a typical changelog name. If the policy is uncertain, or names may come from
// sampled records or a state file, it judges by the topics that the group consumes.
func (p *drafter) keepsTopicNames(g *groupDraft) bool {
	changelog := g.group.Group + "-store-changelog"
	if name, sure := p.flow.GuessTargetTopic(changelog); sure && !p.sel.pairsByContent() && p.sel.State == nil {
		return name == changelog
	}
	return !slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return x.row.Topic != x.row.TargetTopic })
}
