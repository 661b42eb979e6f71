package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// A resident is a group that normally runs on the target. A plan of all groups leaves it out, since its offsets there are
// its own progress.

// Survivors returns the residents of the target that consume a topic of the lost source, under either of its names.
// A state file need not know them.
func Survivors(f *flow.Flow) (ids []string) {
	const isSourceLost = true
	isOfFlow := func(topic string) bool {
		_, isReplica := f.SourceTopicOf(topic)
		return isReplica || f.Dst.Topic(f.TargetTopicName(topic)) != nil
	}
	for _, g := range f.Dst.Groups().OrZero() {
		if standing.GroupOf(f, g.ID).IsResident(isSourceLost) && slices.ContainsFunc(topicsReadOnTarget(f, g.ID), isOfFlow) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// topicsReadOnTarget returns the topics that a group consumes on the target. It prefers subscriptions to committed offsets,
// since group offset sync also commits in topics that nobody reads.
func topicsReadOnTarget(f *flow.Flow, group string) (topics []string) {
	g := flow.LookupGroup(f.Dst, group).OrZero()
	if len(g.Subscriptions) > 0 {
		return g.Subscriptions
	}
	for _, o := range g.Offsets.OrZero() {
		topics = append(topics, o.Topic)
	}
	return topics
}

// residentsOnBoth returns those of the target's residents that may also have run on the source, and the replicas of their
// topics that they do not read.
func residentsOnBoth(f *flow.Flow, ids []string) (onBoth, unread []string) {
	for _, id := range ids {
		missed := unreadReplicas(f, id)
		unread = append(unread, missed...)
		if len(missed) > 0 || standing.GroupOf(f, id).Assigned.Home == standing.OnBoth {
			onBoth = append(onBoth, id)
		}
	}
	return onBoth, unread
}

// unreadReplicas returns a.orders, for example, if the target has that topic and the group reads only orders there.
func unreadReplicas(f *flow.Flow, group string) (unread []string) {
	topics := topicsReadOnTarget(f, group)
	for _, topic := range topics {
		replica := f.TargetTopicName(topic)
		if f.Dst.Topic(replica) != nil && !slices.Contains(topics, replica) {
			unread = append(unread, replica)
		}
	}
	return unread
}

func (p *drafter) leavesOutResidents() bool {
	namesOffsets := len(p.sel.Groups) > 0 || p.sel.givesOffsets()
	return p.sel.LeavesOutResidents && !namesOffsets && !p.sel.Reverse
}

func (p *drafter) isLeftOutAsResident(group string) bool {
	return p.leavesOutResidents() && p.sel.GroupMap[group] == "" && standing.GroupOf(p.flow, group).IsResident(p.sel.SourceLost)
}

// reportResidents adds a caveat that names the residents which the plan leaves out.
func (p *drafter) reportResidents() {
	ids := p.excluded(residentGroup)
	if p.sel.SourceLost && p.leavesOutResidents() {
		for _, id := range Survivors(p.flow) {
			if p.isLeftOutAsResident(id) {
				ids = append(ids, id)
			}
		}
	}
	if len(ids) > 0 {
		p.draft.addCaveat(p.residentsCaveat(sorted.Set(ids)))
	}
}

// reportGroupsAway names the selected groups that run away from their assigned home.
func (p *drafter) reportGroupsAway() {
	if standing.PairOf(p.flow).Record == standing.NoHomes {
		return
	}
	for _, dispute := range p.disputeCaveats() {
		p.draft.addCaveat(dispute)
	}
	ids := p.excluded(residentGroup)
	for _, g := range p.draft.groups {
		ids = append(ids, g.group.Group)
	}
	if away := DescribeGroupsAway(p.flow, ids); away != nil {
		p.draft.addCaveat(*away)
	}
}
