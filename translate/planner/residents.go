package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// Survivors returns the residents of the target that consume a topic of the lost source, under either of its names.
// A state file need not know them.
func Survivors(f *flow.Flow) (ids []string) {
	isOfFlow := func(topic string) bool {
		_, isReplica := f.SourceTopicOf(topic)
		return isReplica || f.Dst.Topic(f.TargetTopicName(topic)) != nil
	}
	for _, g := range f.Dst.Groups().OrZero() {
		if residence.IsResident(f, g.ID, true) && slices.ContainsFunc(topicsReadOnTarget(f, g.ID), isOfFlow) {
			ids = append(ids, g.ID)
		}
	}
	return ids
}

// topicsReadOnTarget prefers the subscriptions, since group offset sync also commits in topics that nobody reads.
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
		topics, before := topicsReadOnTarget(f, id), len(unread)
		for _, topic := range topics {
			if replica := f.TargetTopicName(topic); f.Dst.Topic(replica) != nil && !slices.Contains(topics, replica) {
				unread = append(unread, replica)
			}
		}
		if len(unread) > before || residence.Of(f, id).Assigned.Home == residence.OnBoth {
			onBoth = append(onBoth, id)
		}
	}
	return onBoth, unread
}

func (p *drafter) leavesOutResidents() bool {
	namesOffsets := len(p.sel.Groups) > 0 || p.sel.givesOffsets()
	return p.sel.LeavesOutResidents && !namesOffsets && !p.sel.Reverse
}

func (p *drafter) isLeftOutAsResident(group string) bool {
	return p.leavesOutResidents() && p.sel.GroupMap[group] == "" && residence.IsResident(p.flow, group, p.sel.SourceLost)
}

func (p *drafter) reportResidents() {
	ids := p.excluded(residentGroup)
	if p.sel.SourceLost && p.leavesOutResidents() {
		ids = append(ids, slices.DeleteFunc(Survivors(p.flow), func(id string) bool { return !p.isLeftOutAsResident(id) })...)
	}
	if len(ids) > 0 {
		p.draft.addCaveat(p.residentsCaveat(sortedSet(ids)))
	}
}

// mayLiveOnTarget reports whether the saved offsets of a lost source may be mere translations of the group's earlier
// offsets on the target.
func (p *drafter) mayLiveOnTarget(g *groupDraft, saved []rowKey) bool {
	id := g.group.Group
	if stay, _ := p.sel.Move.stayOf(id); p.sel.Reverse || stay.hasEnded() || g.group.TargetGroup != id {
		return false
	}
	topics := make([]string, len(saved))
	for i, k := range saved {
		topics[i] = k.topic
	}
	return residence.MayHaveLostOnlyStandby(p.flow, id, topics, p.sel.Move != nil && p.sel.Move.IsTwoWay)
}

// withoutAdvance lowers a choice to the group's offset on the target, to which its owner may have rewound it.
func (d *Draft) withoutAdvance(g *groupDraft, x *rowDraft, c *choice) *choice {
	row := x.row
	if row.CurrentCommit == nil || x.override != nil || c.problem != nil {
		return c
	}
	current := row.ClampToTargetLog(row.CurrentCommit.Offset)
	translated := c.offset.Value()
	if translated <= current {
		return c
	}
	held := *c
	held.offset = c.offset.AtMost(current).AsLowerBound()
	held.proposed = current
	held.obstacle = nil
	held.duplicates, held.maxDuplicates = 0, c.maxDuplicates+translated-current
	held.skipped = min(c.skipped, current-row.TargetLogStart)
	held.evidence = fmt.Sprintf("not advanced to %d, because the group may live on %s", translated, d.to.Alias)
	if c.verdict != exactness.Unverified {
		held.verdict = exactness.LowerBound
	}
	if c.bound != nil {
		held.bound = &[2]int64{min(current, c.bound[0]), c.bound[1]}
	}
	g.remark(d.notAdvancedRemark())
	return &held
}

// reportGroupsAway names the selected groups that run away from their assigned home.
func (p *drafter) reportGroupsAway() {
	if !residence.HasAssignments(p.flow) {
		return
	}
	ids := p.excluded(residentGroup)
	for _, g := range p.draft.groups {
		ids = append(ids, g.group.Group)
	}
	if away := DescribeGroupsAway(p.flow, ids); away != nil {
		p.draft.addCaveat(*away)
	}
}

// homeClaim says what speaks for the target being a group's home, where it must not be stopped or rewound lightly.
type homeClaim int

const (
	noClaim homeClaim = iota
	mayHaveMovedThere
	assignedThere
	movedThere // according to the history, and it does not run elsewhere
)

func (in *inputs) claimToTarget(g *groupDraft) (homeClaim, residence.Residence) {
	// A wave is the operator's word that its groups have yet to arrive.
	if in.sel.Move != nil || g.group.TargetGroup != g.group.Group {
		return noClaim, residence.Residence{}
	}
	home, target := residence.Of(in.flow, g.group.Group), residence.OnTarget
	if in.sel.Reverse {
		target = residence.OnSource
	}
	isRecordedThere := home.Assigned == residence.Assignment{Home: target, By: residence.History}
	switch {
	case isRecordedThere && !home.IsAway():
		return movedThere, home
	case home.Assigned.Home.Includes(target):
		return assignedThere, home
	case !in.sel.Reverse && home.MayBelongOnTarget():
		return mayHaveMovedThere, home
	}
	return noClaim, home
}
