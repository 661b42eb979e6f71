package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// A state file entry has a Harm: the missing records and the risks of skipping that were found while the source was
// reachable. The functions in this file carry that over into a plan for a lost source, which cannot find them again.

// entryWithHarm returns the state file entry whose Harm applies to x, one group's offset in one partition. That is the
// group's own entry if it is still valid, or else the entry from which x's translation is taken, or nil.
func (d *Draft) entryWithHarm(x *rowDraft) *statefile.Entry {
	if s := x.savedEntry; s != nil && s.Target >= 0 && matchesLogs(x.row, s) {
		return s
	}
	return d.storedTranslation(x)
}

// addStoredDeletions updates the chosen offset c with the number of unconsumed records that the target has deleted, if
// the state file knows of any. Suppose that the file counted 50, the log start is now 20 above the saved target offset,
// and the group has since advanced by 30 on the source. The number is then raised to 50 + 20 - 30 = 40.
func (d *Draft) addStoredDeletions(x *rowDraft, c *choice) {
	entry := d.entryWithHarm(x)
	if entry == nil || entry.Harm.DeletedOnTarget == 0 {
		return
	}
	advance := max(0, x.row.SourceOffset()-entry.Offset)
	deletedSince := max(0, x.row.TargetLogStart-entry.Target)
	c.deletedOnTarget = max(c.deletedOnTarget, entry.Harm.DeletedOnTarget+deletedSince-advance)
}

// beyondTargetOnly returns an entry as it would have been saved with --ignore-target-only. If its offset was lowered to
// avoid skipping target-only records, the result is a copy with the offset that was first proposed. The check for
// skipped records ended at the first target-only record, so the copy assumes that no unconsumed record lies in between.
func beyondTargetOnly(held *statefile.Entry) *statefile.Entry {
	hold := held.Harm.Hold
	if hold.Kind != proof.Unaccounted {
		return held
	}
	entry := *held
	entry.Target = hold.Proposed
	entry.Obstacle = ""
	entry.Harm.Hold = account.Obstacle{}
	entry.Verdict = exactness.LowerBound
	entry.Grade = entry.WithAssumptions(proof.AssumeOtherProducersNotNeeded | proof.AssumeInOrder)
	entry.MaxDuplicates = max(0, entry.MaxDuplicates-hold.Duplicates.Min)
	return &entry
}

// isHeldInVain reports whether an entry's offset was lowered for target-only records that the group need not get,
// so that a higher offset must come from other evidence. Either the group has read them on the target, and the file's
// writer lacked the history. Or the operator has said to ignore them, and the file is from before version 6, which lacks
// the offset that beyondTargetOnly would restore.
func (x *rowDraft) isHeldInVain(t *TranslationResult, s *statefile.Entry) bool {
	return s.Obstacle == proof.Unaccounted && (x.Syncs.Topics.IgnoresTargetOnly || t.ConsumedRanges.Contains(s.Target))
}

// storedDoubt is a warning of skipped records that was given when the state file was saved.
type storedDoubt struct {
	topics []string
	text   string
}

// reportStoredDoubts repeats the state file's warnings that accepted offsets may skip records, once for each reason.
func (d *Draft) reportStoredDoubts() {
	topicsByDoubt := map[string][]string{}
	for x := range d.acceptedRows {
		if x.row.IsSkippedUnknown() {
			continue
		}
		if entry := d.entryWithHarm(x); entry != nil && entry.Harm.Doubt != "" {
			x.doubtSkipped(entry.Harm.Doubt)
			topicsByDoubt[entry.Harm.Doubt] = append(topicsByDoubt[entry.Harm.Doubt], x.row.TargetTopic)
		}
	}

	for _, doubt := range slices.Sorted(maps.Keys(topicsByDoubt)) {
		d.warn(storedDoubt{topicsByDoubt[doubt], doubt})
	}
}

const deletedSinceSaved = "the source no longer had this offset when it was last read"

// reportDeletedOffsets adds a caveat on the groups whose offsets disappeared from the source after they were saved.
// Their owners may have deleted the offsets in order to start again, in which case the saved ones would skip records.
func (d *Draft) reportDeletedOffsets() {
	var ids []string
	for x := range d.rows {
		if x.wasDeleted && x.override == nil {
			x.doubtSkipped(deletedSinceSaved)
			ids = append(ids, x.groupID())
		}
	}
	if len(ids) > 0 {
		d.addCaveat(d.deletedGroupsCaveat(slices.Compact(ids)))
	}
}

func (d *Draft) reportStateAge() {
	if d.sel.State != nil {
		d.addCaveat(d.stateAgeCaveat(d.sel.State))
	}
}

// hasOutdatedInventory reports whether the service that wrote a state file has failed to renew its list of groups
// and topics.
func hasOutdatedInventory(s *statefile.State) bool {
	return s.WrittenAt-s.Inventory.ReadAt > 2*statefile.FactsMaxAge.Milliseconds()
}
