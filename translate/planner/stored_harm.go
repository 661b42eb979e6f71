package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// The functions in this file give a plan without the source what the last plan with it knew.

// entryWithHarm returns the group's own entry, or else that of the group whose translation it borrows, or nil.
func (d *Draft) entryWithHarm(x *rowDraft) *statefile.Entry {
	if s := x.savedEntry; s != nil && s.Target >= 0 && matchesLogs(x.row, s) {
		return s
	}
	return d.storedTranslation(x)
}

// addStoredDeletions adds the records that the target was known to have deleted, however the offset was found. Each offset
// that the group has advanced since may have been one of them.
func (d *Draft) addStoredDeletions(x *rowDraft, c *choice) {
	s := d.entryWithHarm(x)
	if s == nil || s.Harm.DeletedOnTarget == 0 {
		return
	}
	advance := max(0, x.row.SourceOffset()-s.Offset)
	deletedSince := max(0, x.row.TargetLogStart-s.Target)
	c.deletedOnTarget = max(c.deletedOnTarget, s.Harm.DeletedOnTarget+deletedSince-advance)
}

// beyondTargetOnly returns what an entry would have been with --ignore-target-only. The check ended at the first
// target-only record, so it is also assumed that no unconsumed replica follows it.
func beyondTargetOnly(held *statefile.Entry) *statefile.Entry {
	hold := held.Harm.Hold
	if hold.Kind != proof.Unaccounted {
		return held
	}
	s := *held
	s.Target = hold.Proposed
	s.Obstacle = ""
	s.Harm.Hold = account.Obstacle{}
	s.Verdict = exactness.LowerBound
	s.Grade = s.WithAssumptions(proof.AssumeOtherProducersNotNeeded | proof.AssumeInOrder)
	s.MaxDuplicates = max(0, s.MaxDuplicates-hold.Duplicates.Min)
	return &s
}

// isHeldInVain reports whether an entry stays below records that the operator has said to ignore. A file before version
// 6 does not say where they end, so only other evidence can pass them.
func (x *rowDraft) isHeldInVain(s *statefile.Entry) bool {
	return s.Obstacle == proof.Unaccounted && x.Syncs.Topics.IgnoresTargetOnly
}

// storedDoubt is a warning of skipped records that was given when the state file was saved.
type storedDoubt struct {
	topics []string
	text   string
}

func (d *Draft) reportStoredDoubts() {
	topicsByDoubt := map[string][]string{}
	for x := range d.acceptedRows {
		if x.row.IsSkippedUnknown() {
			continue
		}
		if s := d.entryWithHarm(x); s != nil && s.Harm.Doubt != "" {
			x.doubtSkipped(s.Harm.Doubt)
			topicsByDoubt[s.Harm.Doubt] = append(topicsByDoubt[s.Harm.Doubt], x.row.TargetTopic)
		}
	}
	for _, doubt := range slices.Sorted(maps.Keys(topicsByDoubt)) {
		d.warn(storedDoubt{topicsByDoubt[doubt], doubt})
	}
}

const deletedSinceSaved = "the source no longer had this offset when it was last read"

// reportDeletedOffsets names the groups whose owners may have deleted them in order to start again.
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

// hasOutdatedInventory reports whether the service that wrote a state file has failed to renew its list of groups and topics.
func hasOutdatedInventory(s *statefile.State) bool {
	return s.WrittenAt-s.Inventory.ReadAt > 2*statefile.FactsMaxAge.Milliseconds()
}
