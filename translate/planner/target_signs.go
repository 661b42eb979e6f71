package planner

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/checkpoint"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// lastCheckpoint returns what the checkpoint of x's group says about the target log, if it has one.
func (x *rowDraft) lastCheckpoint() account.Witness {
	if c, isKnown := x.checkpoint.Value(); isKnown {
		return account.Witness{End: c.Downstream, Time: c.Time}
	}
	return account.Witness{}
}

// belowTargetSigns lowers c, a translation without the source, if the target log speaks against it. A sign that could not
// be settled only adds an assumption.
func (d *Draft) belowTargetSigns(x *rowDraft, t *TranslationResult, c *choice) *choice {
	// What was checked while the source was reachable, or consumed on the target, needs no such evidence.
	settled := max(x.row.TargetLogStart, x.consumedOnTarget, d.storedProof(x, d.storedTranslation(x)).Offset)
	passed := proof.Range{Start: settled, End: c.offset.Value()}
	if passed.Len() == 0 || c.basis == plan.ByJournal || c.offset.Grade().Level == proof.Unverified {
		return c
	}
	if d.sel.SourceLost && t.Account != nil && !x.Syncs.Topics.IgnoresTargetOnly {
		x.unsettledSurplus = t.Account.UnreadSurplusIn(passed)
	}
	if t.Signs == nil {
		return c
	}

	if witness := d.witnessOf(x, t, c); !d.hadPresentTopicID(x.row, witness.Time) {
		if t.Signs.IsNewerThan(witness) {
			return x.lowerForSign(c, passed.Start, account.NewerRecords)
		}
		if x.mayBeRecreated = t.Signs.MayBeNewerThan(witness); x.mayBeRecreated {
			c.offset = c.offset.Assuming(proof.AssumeSyncsCurrent)
		}
	}

	// Where the offset syncs account for a range, its batches do not matter.
	switch grade := c.offset.Grade(); {
	case grade.Assumptions&(proof.AssumeOnlyReplicas|proof.AssumeSurplusIsRepeat) == 0:
		return c
	case grade.AssumedOffsets > 0:
		passed = passed.Intersect(grade.AssumedRange)
	}
	if first, isFound := t.Signs.FirstOtherRecord(passed, t.ConsumedRanges); isFound {
		c, passed.End = x.lowerForSign(c, first, account.OtherProducer), first
	} else if surplus := t.Signs.SurplusIn(passed, t.ConsumedRanges, d.trustsCheckpointsOf(x)); surplus.IsOtherProducer {
		c, passed.End = x.lowerForSurplus(c, surplus), surplus.Start
	} else {
		x.unsettledSurplus = max(x.unsettledSurplus, surplus.Records)
	}
	c.offset = c.offset.Assuming(t.Signs.DoubtsAboutWriters(passed, t.ConsumedRanges))
	return c
}

// witnessOf returns when MirrorMaker 2 last vouched for the records below c: in the group's checkpoint, in the offset sync
// below its commit, or in another group's checkpoint that gives the same offset.
func (d *Draft) witnessOf(x *rowDraft, t *TranslationResult, c *choice) account.Witness {
	witness := x.lastCheckpoint().With(t.SyncBounds.Witness())
	if borrowed := d.lowerBoundCheckpoint(x, t); borrowed != nil && borrowed.Downstream == c.proposed && borrowed.Downstream > witness.End {
		witness = witness.With(account.Witness{End: borrowed.Downstream, Time: borrowed.Time})
	}
	return witness
}

// hadPresentTopicID reports whether the state file or the saved snapshot shows that the target topic already existed at the
// given time (ms).
func (d *Draft) hadPresentTopicID(r *plan.Row, at int64) bool {
	if r.TargetTopicID == "" {
		return false
	}
	if s := d.sel.State; s != nil {
		if seen, isSeen := s.Index().Seen[r.TargetTopic][r.TargetTopicID]; isSeen && seen <= at {
			return true
		}
	}
	saved := d.sel.SavedSnapshot
	return saved != nil && saved.TakenAt <= at && d.capturedTarget().TopicID(r.TargetTopic) == r.TargetTopicID
}

// lowerForSign lowers c to the offset held. Without the source, any record in between may be a duplicate or an unconsumed one.
func (x *rowDraft) lowerForSign(c *choice, held int64, sign account.Sign) *choice {
	proposed := c.offset.Value()
	if earlier := c.obstacle; earlier != nil { // the new obstacle includes it
		proposed, c.isStoredHold = earlier.Proposed, false
		c.maxDuplicates -= earlier.Duplicates.Max
	}
	safe := c.offset.AtMost(held)
	if held == x.row.TargetLogStart {
		safe = proof.LogStart(x.row.TargetLog())
	}
	between := proposed - held
	c.lowerTo(safe, &account.Obstacle{
		Kind:       proof.Unaccounted,
		Sign:       sign,
		Proposed:   proposed,
		Skipped:    account.Count{Min: 1, Max: between},
		Duplicates: account.Count{Max: between},
	})
	if current := x.row.CurrentImpact; current != nil {
		current.Skipped = max(current.Skipped, x.row.ClampToTargetLog(current.Offset)-held)
	}
	return c
}

// lowerForSurplus lowers c to the start of a range in which another producer's records lie at unknown offsets.
func (x *rowDraft) lowerForSurplus(c *choice, surplus account.Surplus) *choice {
	certain := surplus.Records - max(0, surplus.End-c.offset.Value())
	c = x.lowerForSign(c, surplus.Start, account.SurplusRecords)
	c.obstacle.Skipped.Min = max(0, certain)
	return c
}

// trustsCheckpointsOf returns a function that says whether the checkpoints behind a surplus describe x's present topics, and
// are not extrapolated.
func (d *Draft) trustsCheckpointsOf(x *rowDraft) func(account.Surplus) bool {
	return func(s account.Surplus) bool {
		return d.checkpointEvidence(x.row).Trust(s.End, s.Since) == checkpoint.LowerBound && !d.isRecreatedSince(x.row, s.Since)
	}
}

// reportUnsettledSurplus counts, for each topic, the extra records that offsets pass and that nothing has explained.
func (d *Draft) reportUnsettledSurplus() {
	records := map[kafka.TopicPartition]int64{} // the groups of a partition share them
	for x := range d.acceptedRows {
		if x.unsettledSurplus > 0 && *x.row.TargetOffset > x.row.TargetLogStart {
			records[x.From.TopicPartition] = max(records[x.From.TopicPartition], x.unsettledSurplus)
		}
	}
	var subjects []plan.CaveatSubject
	for _, tp := range slices.SortedFunc(maps.Keys(records), kafka.TopicPartition.Compare) {
		if n := len(subjects); n == 0 || subjects[n-1].Topic != tp.Topic {
			subjects = append(subjects, plan.CaveatSubject{Topic: tp.Topic, Records: new(int64), Estimated: true})
		}
		s := &subjects[len(subjects)-1]
		s.Partitions, *s.Records = append(s.Partitions, tp.Partition), *s.Records+records[tp]
	}
	if len(subjects) > 0 {
		slices.SortStableFunc(subjects, func(a, b plan.CaveatSubject) int { return cmp.Compare(*b.Records, *a.Records) })
		d.addCaveat(d.unsettledSurplusCaveat(subjects))
	}
}

// newerTopics is the warning that target topics begin after the checkpoints, and that their records could not be read.
type newerTopics struct{ topics []string }

func (d *Draft) reportNewerTopics() {
	var topics []string
	for x := range d.acceptedRows {
		if x.mayBeRecreated && *x.row.TargetOffset > x.row.TargetLogStart {
			x.doubtSkipped("the target topic may have been recreated")
			topics = append(topics, x.row.TargetTopic)
		}
	}
	if len(topics) > 0 {
		d.warn(newerTopics{topics})
	}
}
