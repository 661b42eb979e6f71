package planner

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedTranslation returns the state file's entry for the committed source offset of x, one group's row for one
// partition. Failing that, it returns any group's entry for the nearest lower offset, a safe lower bound. It ignores
// entries saved after x's offset was read: the topic may have been recreated in between.
func (d *Draft) storedTranslation(x *rowDraft) *statefile.Entry {
	r := x.row
	if d.sel.State == nil || d.sel.Reverse || r.SourceCommit == nil {
		return nil
	}
	l := d.storedOffsetsOf(x)
	if d.hasNoUsableEntry(l, r) {
		return nil
	}
	// Prefer the group's own entry. If the source log was truncated, two groups at the same source offset can need
	// different target offsets.
	for _, s := range l.byGroup[x.groupID()] {
		if s.Offset == r.SourceOffset() && !d.isNewerThanRow(s, r) {
			return s
		}
	}
	var best *statefile.Entry
	for _, s := range slices.Backward(l.stored[:l.firstAbove(r.SourceOffset())]) {
		if !d.isNewerThanRow(s, r) {
			best = s
			break
		}
	}
	if best != nil && best.Offset == r.SourceOffset() {
		return best
	}
	for _, s := range l.highWater {
		isHigher := best == nil || s.Target > best.Target
		if s.Offset <= r.SourceOffset() && isHigher && !d.isNewerThanRow(s, r) {
			best = s
		}
	}
	return best
}

// isNewerThanRow reports whether the state file entry s was saved after r's source offset was read.
func (d *Draft) isNewerThanRow(s *statefile.Entry, r *plan.Row) bool {
	// Age 0 means that the offset was just read, so no entry is newer. d.now is too coarse (seconds) to show that.
	return s.Time > d.now-r.SourceOffsetAgeMs && r.SourceOffsetAgeMs > 0
}

// matchesLogs reports whether a state file entry still applies: no topic was recreated, and the target log still reaches it.
func matchesLogs(r *plan.Row, s *statefile.Entry) bool {
	wasRecreated := idsDiffer(s.TargetTopicID, r.TargetTopicID) || idsDiffer(s.TopicID, r.TopicID)
	return s.TargetTopic == r.TargetTopic && s.Target <= r.TargetLogEnd && !wasRecreated
}

// isStateOfFlow reports whether a state file has the flow's name, or its clusters under other aliases.
func (d *Draft) isStateOfFlow(s *statefile.State) bool {
	return s.Flow == d.flow.Name() || s.IsBetween(d.flow.Src.ID.OrZero(), d.flow.Dst.ID.OrZero())
}

// reportUnusedState says if EarlierState is of no help. That is no reason to refuse, since the source can still be read.
func (d *Draft) reportUnusedState() {
	switch s := d.sel.EarlierState; {
	case s == nil:
	case !d.isStateOfFlow(s):
		d.addCaveat(d.stateOfOtherFlowCaveat(s))
	case idsDiffer(s.SourceID, d.flow.Src.ID.OrZero()), idsDiffer(s.TargetID, d.flow.Dst.ID.OrZero()):
		d.addCaveat(stateOfOtherClustersCaveat(s))
	}
}

// capturedTarget returns the target cluster as the saved snapshot recorded it. The result is cached.
func (d *Draft) capturedTarget() *flow.Cluster {
	if d.capturedTo == nil {
		d.capturedTo = flow.ClusterByAlias(d.sel.SavedSnapshot, d.to.Alias)
	}
	return d.capturedTo
}
