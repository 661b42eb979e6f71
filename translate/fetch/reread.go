package fetch

import (
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// A stored page may have records that compaction has removed since. No offset is unsafe for that, but three claims of
// harm can be false: that a higher offset skips those records, that a group must be held before them, and that the target
// lacks them. This file reads the logs again before such a claim is made.

// maxHoldAge is how long stored pages can keep a group held in a compacted topic.
const maxHoldAge = 5 * time.Minute

// Claim is the harm that a result shows in one partition. The zero value is none.
type Claim struct {
	// SkipsAt is the lowest and the highest of the compared target offsets that seem to skip records.
	SkipsAt [2]int64
	// IsHeld is set if the translation was lowered to HeldAt, before records that only the target has.
	IsHeld bool
	HeldAt int64
}

// ClaimOf returns what a result says against its own translation, and against other offsets at which the group may start.
func ClaimOf(a *planner.TranslationResult, others []int64) (c Claim) {
	skipping := slices.DeleteFunc(slices.Clone(others), func(offset int64) bool { return !a.SeemsToSkipAt(offset) })
	if len(skipping) > 0 {
		c.SkipsAt = [2]int64{slices.Min(skipping), slices.Max(skipping)}
	}
	if found := a.RecordMatch; found != nil && found.Obstacle != nil && found.Obstacle.Kind == proof.Unaccounted {
		c.IsHeld, c.HeldAt = true, found.Offset
	}
	return c
}

// Rereader confirms the claims of one translation.
type Rereader struct {
	Records *RecordStore // may be nil
	// Begun is when the translation began, by the clock of Records. Pages that were fetched since are fresh.
	Begun time.Time
}

// rereaderFromNow is for a translation that is about to begin. s may be nil.
func (s *RecordStore) rereaderFromNow() Rereader {
	if s == nil {
		return Rereader{}
	}
	return Rereader{Records: s, Begun: s.now()}
}

// IsHoldOverdue reports whether a claim holds a group on pages so old that compaction may have ended the reason.
func (r Rereader) IsHoldOverdue(x *planner.TranslationRequest, c Claim) bool {
	mayEnd := c.IsHeld && x.Syncs.Topics.IsCompacted && r.Records != nil
	return mayEnd && r.Records.hasFetchedBefore(x.PartitionPair, r.Begun.Add(-maxHoldAge))
}

// Confirm translates the requests at the given indexes again, without their older pages, and replaces their results. It
// returns the indexes of those that it has replaced. A failed read refutes nothing, so the first result then stands.
func (r Rereader) Confirm(
	ps []planner.TranslationRequest, answers []planner.TranslationResult, at []int,
	translate func([]planner.TranslationRequest) ([]planner.TranslationResult, error),
) (replaced []int, _ error) {
	if len(at) == 0 {
		return nil, nil
	}
	again := make([]planner.TranslationRequest, len(at))
	for n, i := range at {
		again[n] = ps[i]
		r.forgetOlderPages(ps[i].PartitionPair)
	}
	fresh, err := translate(again)
	if err != nil {
		return nil, err
	}
	for n, i := range at {
		if fresh[n].WasRead() {
			ps[i], answers[i], replaced = again[n], fresh[n], append(replaced, i)
		}
	}
	return replaced, nil
}

// doubtfulClaims returns the indexes of the results to confirm, for a caller that remembers no earlier claims.
func (r Rereader) doubtfulClaims(ps []planner.TranslationRequest, answers []planner.TranslationResult) (at []int) {
	for i := range ps {
		x := &ps[i]
		c := ClaimOf(&answers[i], x.CompareOffsets)
		isSkipDoubtful := c.SkipsAt != [2]int64{} && r.Records.hasFetchedBefore(x.PartitionPair, r.Begun)
		if isSkipDoubtful || r.IsHoldOverdue(x, c) {
			at = append(at, i)
		}
	}
	return at
}

// countHoles calls count, which settles the holes that were found. It counts again if a new loss may rest on older pages.
func (r Rereader) countHoles(pair *planner.PartitionPair, found loss.Holes, count func() loss.Holes) loss.Holes {
	counted := count()
	isNewLoss := counted.MissingFrom(0).Min > found.MissingFrom(0).Min
	if isNewLoss && found.Excuse == loss.Compaction && r.forgetOlderPages(pair) {
		return count()
	}
	return counted
}

// forgetOlderPages reports whether there were any.
func (r Rereader) forgetOlderPages(pair *planner.PartitionPair) bool {
	return r.Records != nil && r.Records.forgetFetchedBefore(pair, r.Begun)
}
