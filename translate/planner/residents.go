package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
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

// DescribeResidents names all residents that were left out. For a lost source, it says what those miss that may also
// have run there.
func DescribeResidents(f *flow.Flow, ids []string, isSourceLost bool) string {
	text := fmt.Sprintf("these groups live on %q, and are left out: %s", f.Target, strings.Join(ids, ", "))
	if !isSourceLost {
		return text
	}
	var onBoth, unread []string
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
	if len(onBoth) > 0 {
		text += fmt.Sprintf(". If %s also ran on %q, the records that were unconsumed there wait until it returns", abbreviatedList(onBoth), f.Source)
	}
	if len(unread) > 0 {
		text += fmt.Sprintf(", because the consumers on %q do not read %s", f.Target, abbreviatedList(unread))
	}
	return text + fmt.Sprintf(". If one belongs to %q and was started too early, name it with --group", f.Source)
}

func (p *drafter) leavesOutResidents() bool {
	namesOffsets := len(p.sel.Groups)+len(p.sel.Overrides)+len(p.sel.GrouplessOffsets) > 0
	return p.sel.LeavesOutResidents && !namesOffsets && !p.sel.Reverse
}

func (p *drafter) isLeftOutAsResident(group string) bool {
	return p.leavesOutResidents() && p.sel.GroupMap[group] == "" && residence.IsResident(p.flow, group, p.sel.SourceLost)
}

// checkAdvanceAtHome guards a group that --group selects, and that a plan of all groups would leave out. Its offsets on
// the source may be a drill's, so raising those at home would skip records.
func (d *Draft) checkAdvanceAtHome(g *groupDraft, x *rowDraft) *plan.Refusal {
	id, row, sel := g.group.Group, x.row, &d.sel
	isPlainTranslation := sel.LeavesOutResidents && !sel.Reverse && !sel.SourceLost && x.override == nil && g.group.TargetGroup == id
	// A rewind has its own guard. Writing the same offset again would erase its leader epoch, which may be all that shows the home.
	isRewind := row.CurrentCommit != nil && *row.TargetOffset < row.CurrentCommit.Offset
	if !isPlainTranslation || isRewind || sel.Options.AllowSkip || !residence.IsResident(d.flow, id, false) {
		return nil
	}
	if awaitsFirstMove := row.CurrentCommit == nil && residence.Of(d.flow, id).Target == residence.DisputedHome; awaitsFirstMove {
		return nil
	}
	return &plan.Refusal{
		Code: codes.PlanWouldSkip,
		Reason: fmt.Sprintf("group %s lives on %s, and its offsets on %s may be left over or those of a drill. With them, "+
			"it could skip records at its home", id, d.to.Alias, d.from.Alias),
		Fix: fmt.Sprintf("Leave the group as it is. If it lives on %s, %s. If it has really processed these records there, "+
			"--allow-skip sets the offset", d.from.Alias, residence.Of(d.flow, id).HowToAssign()),
	}
}

func (p *drafter) reportResidents() {
	ids := slices.Clone(p.exclusions[excludedAsResident])
	if p.sel.SourceLost && p.leavesOutResidents() {
		ids = append(ids, slices.DeleteFunc(Survivors(p.flow), func(id string) bool { return !p.isLeftOutAsResident(id) })...)
	}
	if ids = slices.Compact(slices.Sorted(slices.Values(ids))); len(ids) > 0 {
		p.draft.addCaveat(plan.CaveatResidentGroups, groupSubjects(ids), "%s", DescribeResidents(p.flow, ids, p.sel.SourceLost))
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
	if row.CurrentCommit == nil || x.override != nil || c.refusal != nil {
		return c
	}
	current, translated := row.ClampToTargetLog(row.CurrentCommit.Offset), c.offset.Value()
	if translated <= current {
		return c
	}
	held := *c
	held.offset, held.proposed, held.obstacle = c.offset.AtMost(current).AsLowerBound(), current, nil
	held.duplicates, held.maxDuplicates = 0, c.maxDuplicates+translated-current
	held.skipped = min(c.skipped, current-row.TargetLogStart)
	held.evidence = fmt.Sprintf("not advanced to %d, because the group may live on %s", translated, d.to.Alias)
	if c.verdict != exactness.Unverified {
		held.verdict = exactness.LowerBound
	}
	if c.bound != nil {
		held.bound = &[2]int64{min(current, c.bound[0]), c.bound[1]}
	}
	remark := fmt.Sprintf("it may live on %s, so its offsets there are not advanced, which could undo a rewind. "+
		"If it lived on %s, declare that under homes: in .mm2doctor.yaml for fewer duplicates", d.to.Alias, d.from.Alias)
	if !slices.Contains(g.group.Remarks, remark) {
		g.group.Remarks = append(g.group.Remarks, remark)
	}
	return &held
}
