package planner

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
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
	advance, deletedSince := max(0, x.row.SourceOffset()-s.Offset), max(0, x.row.TargetLogStart-s.Target)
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
	s.Target, s.Obstacle, s.Harm.Hold, s.Verdict = hold.Proposed, "", account.Obstacle{}, exactness.LowerBound
	s.Grade = s.WithAssumptions(proof.AssumeOtherProducersNotNeeded | proof.AssumeInOrder)
	s.MaxDuplicates = max(0, s.MaxDuplicates-hold.Duplicates.Min)
	return &s
}

// isHeldInVain reports whether an entry stays below records that the operator has said to ignore. A file before version
// 6 does not say where they end, so only other evidence can pass them.
func (x *rowDraft) isHeldInVain(s *statefile.Entry) bool {
	return s.Obstacle == proof.Unaccounted && x.Syncs.Topics.IgnoresTargetOnly
}

func (d *Draft) reportStoredDoubts() {
	topics := map[string][]string{} // by doubt
	for _, g := range d.groups {
		for _, x := range g.rows {
			r := x.row
			if !r.HasAcceptedOffset() || r.IsSkippedUnknown() {
				continue
			}
			s := d.entryWithHarm(x)
			if s == nil || s.Harm.Doubt == "" {
				continue
			}
			x.doubtSkipped(s.Harm.Doubt)
			topics[s.Harm.Doubt] = append(topics[s.Harm.Doubt], r.TargetTopic)
		}
	}
	for _, doubt := range slices.Sorted(maps.Keys(topics)) {
		names := slices.Compact(slices.Sorted(slices.Values(topics[doubt])))
		d.warn(&plan.Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slugs.SuspectRecords,
			Topics: names,
			Reason: fmt.Sprintf("the state file says that records of %s may be skipped: %s", abbreviatedList(names), doubt),
			Fix:    "if they must be consumed, set lower offsets with --from-file",
		})
	}
}

const deletedSinceSaved = "the source no longer had this offset when it was last read"

// reportDeletedOffsets names the groups whose owners may have deleted them in order to start again.
func (d *Draft) reportDeletedOffsets() {
	var ids []string
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.wasDeleted && x.override == nil {
				x.doubtSkipped(deletedSinceSaved)
				ids = append(ids, g.group.Group)
			}
		}
	}
	if ids = slices.Compact(ids); len(ids) > 0 {
		d.addCaveat(plan.CaveatDeletedGroups, groupSubjects(ids), "offsets of %s had been deleted or had expired on %s when it was "+
			"last read. The plan has their earlier offsets, unverified. If a group was to start again from the beginning, "+
			"leave it out, and delete it on %s", abbreviatedList(ids), d.from.Alias, d.to.Alias)
	}
}

func (d *Draft) reportStateAge() {
	s := d.sel.State
	if s == nil {
		return
	}
	text := fmt.Sprintf("the state file is from %s (%s ago). A later rewind or deletion of a group may be unseen, and the "+
		"group would then skip records", formatTime(s.WrittenAt), d.ageOf(s.WrittenAt))
	if s.Inventory == nil {
		text += ". This file does not say which groups were deleted, and may not say which records the target lacks"
	} else if s.WrittenAt-s.Inventory.ReadAt > 2*statefile.FactsMaxAge.Milliseconds() {
		text += fmt.Sprintf(". Its list of groups, topics and ACLs is %s old", d.ageOf(s.Inventory.ReadAt))
	}
	d.addCaveat(plan.CaveatStateAge, nil, "%s", text)
}
