package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// isFinalTranslationOf reports whether a state file entry translates exactly this committed offset, and no other
// evidence can improve on it. If records were still unreplicated when it was saved, or it is only a lower bound, newer
// offset syncs may give a higher offset.
func isFinalTranslationOf(entry *statefile.Entry, commit int64, t *TranslationResult) bool {
	isBound := entry.Verdict == exactness.Ambiguous || entry.Verdict == exactness.AtOffsetSync
	cannotRise := !isBound || entry.Level == proof.Proved || entry.Obstacle != ""
	isFinal := cannotRise || isAtLeastSyncBound(t, entry.Target)
	return entry.Offset == commit && entry.Unreplicated == 0 && isFinal
}

// fromStoredOffset returns the target offset to use, with its evidence and bounds, from a state file entry that
// translates the group's own source offset.
func (d *Draft) fromStoredOffset(x *rowDraft, t *TranslationResult, entry *statefile.Entry) *choice {
	row := x.row
	c := &choice{
		offset:        d.storedOffset(x, t, entry),
		proposed:      entry.Target,
		basis:         plan.ByState,
		verdict:       entry.Verdict,
		sync:          row.Sync,
		evidence:      fmt.Sprintf("translated %s ago, while both clusters were reachable", d.ageOf(entry.Time)),
		bound:         &[2]int64{entry.Target, entry.Target},
		maxDuplicates: storedDuplicates(entry, row.TargetLogEnd),
	}
	if entry.Level != proof.Proved {
		c.offset = c.offset.AsLowerBound()
	}

	// If the saved offset was lowered to avoid skipping records, keep the reason and the duplicates that it causes.
	if hold := entry.Harm.Hold; hold.Kind != "" && c.offset.Value() >= row.TargetLogStart {
		c.obstacle = &hold
		c.duplicates = hold.Duplicates.Min
		c.isStoredHold = true
	}

	switch {
	case entry.Obstacle == proof.Unaccounted:
		c.evidence = "before records that only the target has; " + c.evidence
	case entry.Verdict == exactness.Ambiguous:
		c.bound[1] = row.TargetLogEnd
	case entry.Verdict == exactness.AtOffsetSync:
		c.verdict = exactness.LowerBound
		c.bound[1] = entry.Target + entry.MaxDuplicates
		c.evidence = "the nearest offset sync, since the group was busy; " + c.evidence
	}

	isReplicatedAgain := t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain
	if isReplicatedAgain && entry.IsExact() { // duplicates may be newer than the state file
		c.verdict = exactness.ExactMayRepeat
	}
	return c
}

// fromStoredLowerBound returns the target offset to use, with its evidence and bounds, from a state file entry that is
// only a lower bound, such as the translation of an earlier source offset.
func (d *Draft) fromStoredLowerBound(x *rowDraft, t *TranslationResult, entry *statefile.Entry) *choice {
	high := x.row.TargetLogEnd
	if t.SyncBounds != nil {
		high = max(entry.Target, t.SyncBounds.High)
	}

	age := d.ageOf(entry.Time)
	evidence := fmt.Sprintf("the state file has a translation of the earlier offset %d, from %s ago", entry.Offset, age)
	if entry.Unreplicated > 0 {
		evidence = fmt.Sprintf("the state file shows how far replication had got %s ago", age)
	}
	return &choice{
		offset:        d.storedOffset(x, t, entry).AsLowerBound(),
		proposed:      entry.Target,
		basis:         plan.ByState,
		verdict:       exactness.LowerBound,
		sync:          x.row.Sync,
		evidence:      evidence,
		bound:         &[2]int64{entry.Target, high},
		maxDuplicates: max(0, high-entry.Target),
	}
}

// atLeastSavedBound raises the chosen target offset c, which may be nil, to the lower bound that the state file has for
// the same group and committed offset. The bound came from offset syncs, which are usually lost with the source. It is
// too rough to be used for other commits.
func (d *Draft) atLeastSavedBound(x *rowDraft, t *TranslationResult, c *choice) *choice {
	entry, row := x.savedEntry, x.row
	if entry == nil || !isCheckedLowerBound(entry) || entry.Offset != row.SourceOffset() {
		return c
	}

	isValid := matchesLogs(row, entry) && !d.hasTargetShrunk(x)
	lacksProof := d.sel.Options.LacksRequiredProof(entry.Grade)
	isBetter := c == nil || c.mayBeRaisedTo(entry.Target) && !lacksProof
	if !isValid || !isBetter {
		return c
	}

	raised := d.fromStoredLowerBound(x, t, entry)
	raised.evidence = fmt.Sprintf("the state file has this lower bound, from %s ago", d.ageOf(entry.Time))
	return raised
}

// isCheckedLowerBound reports whether an entry is a lower bound that was checked for skipped records before it
// was saved.
func isCheckedLowerBound(entry *statefile.Entry) bool {
	return entry.Verdict == exactness.LowerBound && entry.IsCertified && entry.Target >= 0
}

// storedOffset returns the target offset of a state file entry, with how certain it is today that the offset skips
// no record. That may be less certain than when it was saved, since the logs may have changed.
func (d *Draft) storedOffset(x *rowDraft, t *TranslationResult, entry *statefile.Entry) proof.Offset {
	row := x.row
	origins := t.accountOr(row.TargetLog())
	safe, isSafe := origins.Check(row.SourceOffset(), entry.Target, d.storedProof(x, entry))
	if !isSafe { // the entry has no level, or one that this release does not know
		return proof.Unchecked(entry.Target)
	}
	return safe
}

// storedProof converts a state file entry to a proof.Stored, and adds what must be assumed to rely on it now, such as
// that the target log was not truncated. The result is empty if entry is nil.
func (d *Draft) storedProof(x *rowDraft, entry *statefile.Entry) proof.Stored {
	if entry == nil {
		return proof.Stored{}
	}
	var doubts proof.Assumptions
	if entry.Group != x.groupID() { // after a truncation, the same source offset stands for other records
		doubts |= proof.AssumeSourceNotTruncated
	}
	if !d.isTargetKnownIntact(x, entry) {
		doubts |= proof.AssumeTargetNotTruncated
	}
	return entry.Proof(doubts)
}

// isTargetKnownIntact reports whether the target partition has the topic id (KIP-516) that the state file records, and
// was not truncated since. A recreated topic starts at epoch 0 again, so the epoch alone shows nothing.
func (d *Draft) isTargetKnownIntact(x *rowDraft, entry *statefile.Entry) bool {
	if entry.TargetTopicID == "" || entry.TargetTopicID != x.row.TargetTopicID {
		return false
	}
	stored := d.sel.State.Index().Ends[x.From.TopicPartition].TargetEpoch
	return stored != nil && x.leaderEpoch != nil && !d.mayBeTruncatedSinceStored(x, entry.Target)
}

// advancesBeyondStored reports whether a target offset lies further above the state file's translation than the
// committed offset has advanced on the source since then. Records were then replicated again, or other producers write
// to the topic, and nothing shows which records lie in between. If the state file maps 100 to 500 and the group has
// since committed 130, that holds for any target offset above 530. Records that were still unreplicated when the entry
// was saved raise that limit by their number.
func (d *Draft) advancesBeyondStored(x *rowDraft, t *TranslationResult, offset int64) bool {
	entry := d.storedTranslation(x)
	if entry == nil {
		return false
	}
	if x.isHeldInVain(t, entry) {
		if entry.Harm.Hold.Kind != proof.Unaccounted { // the file lacks the offset that was first proposed
			return false
		}
		entry = beyondTargetOnly(entry)
	}
	targetAdvance := offset - entry.CountedTarget()
	sourceAdvance := x.row.SourceOffset() - entry.Offset
	return targetAdvance > sourceAdvance+entry.Unreplicated
}

// preferStoredIfSafer returns the state file's translation instead of c if c is not proved, and has advanced further on
// the target than the group has on the source. Otherwise it returns c.
func (d *Draft) preferStoredIfSafer(x *rowDraft, t *TranslationResult, c *choice) *choice {
	if !c.assumesNothing() && d.advancesBeyondStored(x, t, c.offset.Value()) {
		return d.fromStoredLowerBound(x, t, d.storedTranslation(x))
	}
	return c
}

// belowStoredObstacle lowers the chosen target offset c so that it does not skip records that, according to the state
// file, only the target has. They were found while the source was reachable, and without the source they look like
// replicated records.
func (d *Draft) belowStoredObstacle(x *rowDraft, t *TranslationResult, c *choice) *choice {
	if d.sel.State == nil || x.Syncs.Topics.IgnoresTargetOnly {
		return c
	}

	stored := d.storedOffsetsOf(x)
	passed := x.row.TargetLogStart // records below this offset are deleted or consumed
	for _, own := range stored.byGroup[x.groupID()] {
		if own.Offset <= x.row.SourceOffset() {
			passed = max(passed, own.ConsumedOnTarget())
		}
	}

	// Find the first target-only record that the group has yet to consume. c must not lie above it.
	obstacles := slices.DeleteFunc(slices.Concat(stored.held, t.StoredObstacles), t.ConsumedRanges.Contains)
	slices.Sort(obstacles)
	next, _ := slices.BinarySearch(obstacles, passed)
	if next == len(obstacles) || c.offset.Value() <= obstacles[next] {
		return c
	}

	held := obstacles[next]
	between := c.offset.Value() - held
	c.lowerTo(c.offset.AtMost(held), &account.Obstacle{
		Kind:       proof.Unaccounted,
		Proposed:   c.offset.Value(),
		Skipped:    account.Count{Min: 1, Max: between},
		Duplicates: account.Count{Max: between},
	})
	c.bound[1] = held
	return c
}

// storedDuplicates returns the maximum number of duplicates for a translation from the state file. Older files lack
// this number. For them, all records up to the target's log end count, unless the translation is exact.
func storedDuplicates(entry *statefile.Entry, targetEnd int64) int64 {
	if entry.Level == "" && !entry.IsExact() {
		return targetEnd - entry.Target
	}
	return entry.MaxDuplicates
}
