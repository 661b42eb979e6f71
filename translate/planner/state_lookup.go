package planner

import (
	"iter"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// storedTranslation returns the state file's entry for the committed source offset of x, one group's row for one
// partition. Failing that, it returns any group's entry for the nearest lower offset, a safe lower bound. It ignores
// entries saved after x's offset was read: the topic may have been recreated in between.
func (d *Draft) storedTranslation(x *rowDraft) *statefile.Entry {
	row := x.row
	if d.sel.State == nil || d.sel.Reverse || row.SourceCommit == nil {
		return nil
	}
	offsets := d.storedOffsetsOf(x)
	if d.hasNoUsableEntry(offsets, row) {
		return nil
	}

	// Prefer the group's own entry. If the source log was truncated, two groups at the same source offset can need
	// different target offsets.
	for _, entry := range offsets.byGroup[x.groupID()] {
		if entry.Offset == row.SourceOffset() && !d.isNewerThanRow(entry, row) {
			return entry
		}
	}

	// Otherwise use the nearest entry of any group at or below the source offset.
	var best *statefile.Entry
	atOrBelow := offsets.stored[:offsets.firstAbove(row.SourceOffset())]
	for _, entry := range slices.Backward(atOrBelow) {
		if !d.isNewerThanRow(entry, row) {
			best = entry
			break
		}
	}
	if best != nil && best.Offset == row.SourceOffset() {
		return best
	}

	// Without an entry for this very offset, the saved progress of replication may give a higher lower bound.
	for _, entry := range offsets.highWater {
		isHigher := best == nil || entry.Target > best.Target
		if entry.Offset <= row.SourceOffset() && isHigher && !d.isNewerThanRow(entry, row) {
			best = entry
		}
	}
	return best
}

// isNewerThanRow reports whether a state file entry was saved after the row's source offset was read.
func (d *Draft) isNewerThanRow(entry *statefile.Entry, row *plan.Row) bool {
	readAt := d.now - row.SourceOffsetAgeMs
	// Age 0 means that the offset was just read, so no entry is newer. d.now is too coarse (seconds) to show that.
	return entry.Time > readAt && row.SourceOffsetAgeMs > 0
}

// matchesLogs reports whether a state file entry still applies: no topic was recreated, and the target log still
// reaches it.
func matchesLogs(row *plan.Row, entry *statefile.Entry) bool {
	wasRecreated := IDsDiffer(entry.TargetTopicID, row.TargetTopicID) || IDsDiffer(entry.TopicID, row.TopicID)
	return entry.TargetTopic == row.TargetTopic && entry.Target <= row.TargetLogEnd && !wasRecreated
}

// isStateOfFlow reports whether a state file has the flow's name, or its clusters under other aliases.
func (d *Draft) isStateOfFlow(state *statefile.State) bool {
	return state.Flow == d.flow.Name() || state.IsBetween(d.flow.Src.ID.OrZero(), d.flow.Dst.ID.OrZero())
}

// reportUnusedState adds a caveat if the state file Selection.EarlierState belongs to another flow or to other
// clusters. The plan is not refused, since the source can still be read.
func (d *Draft) reportUnusedState() {
	switch state := d.sel.EarlierState; {
	case state == nil:
	case d.sel.Move != nil && state.IsBetween(d.flow.Dst.ID.OrZero(), d.flow.Src.ID.OrZero()): // a way back keeps the failover's file
	case !d.isStateOfFlow(state):
		d.addCaveat(d.stateOfOtherFlowCaveat(fileOf(state, d.sel.EarlierStates)))
	case IDsDiffer(state.SourceID, d.flow.Src.ID.OrZero()), IDsDiffer(state.TargetID, d.flow.Dst.ID.OrZero()):
		d.addCaveat(stateOfOtherClustersCaveat(state))
	}
}

// fileOf returns the flows of the file that a state comes from. A caller need not give those of a file with one flow.
func fileOf(state *statefile.State, all statefile.Flows) statefile.Flows {
	if len(all) == 0 {
		return statefile.Flows{state}
	}
	return all
}

// capturedTarget returns the target cluster as the saved snapshot recorded it. The result is cached.
func (d *Draft) capturedTarget() *flow.Cluster {
	if d.capturedTo == nil {
		d.capturedTo = flow.ClusterByAlias(d.sel.SavedSnapshot, d.to.Alias)
	}
	return d.capturedTo
}

// oldestSavedTime returns when the oldest of the state file's entries in this plan was last read on the source. An entry
// without a translation counts too, since the plan uses its source offset.
func (d *Draft) oldestSavedTime() int64 { return d.sel.State.ConfirmedAt(savedEntriesOf(d.rows)) }

// translationsSavedAt returns when the oldest of a group's saved translations was last read on the source.
func (d *Draft) translationsSavedAt(g *groupDraft) int64 {
	isUntranslated := func(e *statefile.Entry) bool { return !e.IsTranslated() }
	return d.sel.State.ConfirmedAt(slices.DeleteFunc(savedEntriesOf(slices.Values(g.rows)), isUntranslated))
}

func savedEntriesOf(rows iter.Seq[*rowDraft]) (entries []*statefile.Entry) {
	for x := range rows {
		if x.savedEntry != nil {
			entries = append(entries, x.savedEntry)
		}
	}
	return entries
}
