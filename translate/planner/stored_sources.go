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
func isFinalTranslationOf(s *statefile.Entry, commit int64, t *TranslationResult) bool {
	isBound := s.Verdict == exactness.Ambiguous || s.Verdict == exactness.AtOffsetSync
	cannotRise := !isBound || s.Level == proof.Proved || s.Obstacle != ""
	isFinal := cannotRise || isAtLeastSyncBound(t, s.Target)
	return s.Offset == commit && s.Unreplicated == 0 && isFinal
}

// fromStoredOffset returns the target offset to use, with its evidence and bounds, from a state file entry that
// translates the group's own source offset.
func (d *Draft) fromStoredOffset(x *rowDraft, t *TranslationResult, s *statefile.Entry) *choice {
	r := x.row
	c := &choice{
		offset:        d.storedOffset(x, t, s),
		proposed:      s.Target,
		basis:         plan.ByState,
		verdict:       s.Verdict,
		sync:          r.Sync,
		evidence:      fmt.Sprintf("translated %s ago, while both clusters were reachable", d.ageOf(s.Time)),
		bound:         &[2]int64{s.Target, s.Target},
		maxDuplicates: storedDuplicates(s, r.TargetLogEnd),
	}
	if s.Level != proof.Proved {
		c.offset = c.offset.AsLowerBound()
	}
	if hold := s.Harm.Hold; hold.Kind != "" && c.offset.Value() >= r.TargetLogStart {
		c.obstacle = &hold
		c.duplicates = hold.Duplicates.Min
		c.isStoredHold = true
	}
	switch {
	case s.Obstacle == proof.Unaccounted:
		c.evidence = "before records that only the target has; " + c.evidence
	case s.Verdict == exactness.Ambiguous:
		c.bound[1] = r.TargetLogEnd
	case s.Verdict == exactness.AtOffsetSync:
		c.verdict, c.bound[1] = exactness.LowerBound, s.Target+s.MaxDuplicates
		c.evidence = "the nearest offset sync, since the group was busy; " + c.evidence
	}
	if t.SyncBounds != nil && t.SyncBounds.IsReplicatedAgain && s.IsExact() { // duplicates may be newer than the state file
		c.verdict = exactness.ExactMayRepeat
	}
	return c
}

// fromStoredLowerBound returns the target offset to use, with its evidence and bounds, from a state file entry that is
// only a lower bound, such as the translation of an earlier source offset.
func (d *Draft) fromStoredLowerBound(x *rowDraft, t *TranslationResult, s *statefile.Entry) *choice {
	high := x.row.TargetLogEnd
	if t.SyncBounds != nil {
		high = max(s.Target, t.SyncBounds.High)
	}
	evidence := fmt.Sprintf("the state file has a translation of the earlier offset %d, from %s ago", s.Offset, d.ageOf(s.Time))
	if s.Unreplicated > 0 {
		evidence = fmt.Sprintf("the state file shows how far replication had got %s ago", d.ageOf(s.Time))
	}
	return &choice{
		offset:        d.storedOffset(x, t, s).AsLowerBound(),
		proposed:      s.Target,
		basis:         plan.ByState,
		verdict:       exactness.LowerBound,
		sync:          x.row.Sync,
		evidence:      evidence,
		bound:         &[2]int64{s.Target, high},
		maxDuplicates: max(0, high-s.Target),
	}
}

// atLeastSavedBound raises c, which may be nil, to the lower bound that was saved for this very commit. That came from
// offset syncs, which are usually lost with the source. It is too rough to say anything about other commits.
func (d *Draft) atLeastSavedBound(x *rowDraft, t *TranslationResult, c *choice) *choice {
	s, r := x.savedEntry, x.row
	if s == nil || !isCheckedLowerBound(s) || s.Offset != r.SourceOffset() {
		return c
	}
	isValid := matchesLogs(r, s) && !d.hasTargetShrunk(x)
	lacksProof := d.sel.Options.LacksRequiredProof(s.Grade)
	isBetter := c == nil || c.mayBeRaisedTo(s.Target) && !lacksProof
	if !isValid || !isBetter {
		return c
	}
	raised := d.fromStoredLowerBound(x, t, s)
	raised.evidence = fmt.Sprintf("the state file has this lower bound, from %s ago", d.ageOf(s.Time))
	return raised
}

func isCheckedLowerBound(s *statefile.Entry) bool {
	return s.Verdict == exactness.LowerBound && s.IsCertified && s.Target >= 0
}

// storedOffset returns the target offset of the state file entry s, with how certain it is today that the offset skips
// no record. That may be less certain than when it was saved, since the logs may have changed.
func (d *Draft) storedOffset(x *rowDraft, t *TranslationResult, s *statefile.Entry) proof.Offset {
	r := x.row
	safe, isSafe := t.accountOr(r.TargetLog()).Check(r.SourceOffset(), s.Target, d.storedProof(x, s))
	if !isSafe { // the entry has no level, or one that this release does not know
		return proof.Unchecked(s.Target)
	}
	return safe
}

// storedProof converts a state file entry to a proof.Stored, and adds what must be assumed to rely on it now, such as
// that the target log was not truncated. The result is empty if s is nil.
func (d *Draft) storedProof(x *rowDraft, s *statefile.Entry) proof.Stored {
	if s == nil {
		return proof.Stored{}
	}
	var doubts proof.Assumptions
	if s.Group != x.groupID() { // after a truncation, the same source offset stands for other records
		doubts |= proof.AssumeSourceNotTruncated
	}
	if !d.isTargetKnownIntact(x, s) {
		doubts |= proof.AssumeTargetNotTruncated
	}
	return s.Proof(doubts)
}

// isTargetKnownIntact reports whether the target partition has the topic id (KIP-516) that the state file records, and
// was not truncated since. A recreated topic starts at epoch 0 again, so the epoch alone shows nothing.
func (d *Draft) isTargetKnownIntact(x *rowDraft, s *statefile.Entry) bool {
	if s.TargetTopicID == "" || s.TargetTopicID != x.row.TargetTopicID {
		return false
	}
	stored := d.sel.State.Index().Ends[x.From.TopicPartition].TargetEpoch
	return stored != nil && x.leaderEpoch != nil && !d.mayBeTruncatedSinceStored(x, s.Target)
}

// advancesBeyondStored reports whether a target offset lies further above the state file's translation than the
// committed offset has advanced on the source since then. Records were then replicated again, or other producers write
// to the topic, and nothing shows which records lie in between. If the state file maps 100 to 500 and the group has
// since committed 130, that holds for any target offset above 530. Records that were still unreplicated when the entry
// was saved raise that limit by their number.
func (d *Draft) advancesBeyondStored(x *rowDraft, offset int64) bool {
	s := d.storedTranslation(x)
	return s != nil && !x.isHeldInVain(s) && offset-s.CountedTarget() > x.row.SourceOffset()-s.Offset+s.Unreplicated
}

// preferStoredIfSafer returns the state file's translation instead of c if c is not proved, and has advanced further on
// the target than the group has on the source. Otherwise it returns c.
func (d *Draft) preferStoredIfSafer(x *rowDraft, t *TranslationResult, c *choice) *choice {
	if !c.assumesNothing() && d.advancesBeyondStored(x, c.offset.Value()) {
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
	stored, passed := d.storedOffsetsOf(x), x.row.TargetLogStart
	for _, own := range stored.byGroup[x.groupID()] {
		if own.Offset <= x.row.SourceOffset() {
			passed = max(passed, own.ConsumedOnTarget())
		}
	}
	obstacles := slices.Concat(stored.held, t.StoredObstacles)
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

// storedDuplicates returns the maximum number of duplicates for a translation from the state file. Older files lack this
// number. For them, all records up to the target's log end count, unless the translation is exact.
func storedDuplicates(s *statefile.Entry, targetEnd int64) int64 {
	if s.Level == "" && !s.IsExact() {
		return targetEnd - s.Target
	}
	return s.MaxDuplicates
}
