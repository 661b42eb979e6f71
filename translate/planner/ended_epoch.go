package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A commit beyond the end of its leader epoch has two possible causes, which can leave the same traces. Either the log
// was truncated (KIP-320), or the client commits a stale epoch, as sarama does (IBM/sarama#3418). The end of the epoch
// is safe in both cases, so it is translated unless the epoch is known to be stale.
//
// For example, if a group has committed 150 with an epoch that ends at 100, then 100 is translated (ResumeAt). After a
// truncation, that is where a consumer would resume. With a stale epoch, it causes up to 50 duplicates.

// CommittedEpoch is the leader epoch that a group commits in a source partition.
type CommittedEpoch struct {
	group     string
	partition kafka.TopicPartition
	epoch     int32
}

// CommittedEpochOf returns the leader epoch of a row's source commit, which must not be nil.
func CommittedEpochOf(group string, r *plan.Row) CommittedEpoch {
	return CommittedEpoch{group, kafka.TopicPartition{Topic: r.Topic, Partition: r.Partition}, r.SourceCommit.LeaderEpoch}
}

// isEpochKnownToBeStale reports whether the leader epoch of a source commit may be ignored, because an earlier plan
// found it stale while the group was running, or the operator has accepted stale epochs.
func (p *drafter) isEpochKnownToBeStale(group string, r *plan.Row) bool {
	wasSeen := p.sel.Move != nil && p.sel.Move.StaleEpochs[CommittedEpochOf(group, r)]
	return wasSeen || p.sel.Options.Accepts(plan.AcceptStaleEpoch)
}

// MayHaveStaleEpoch reports whether ResumeAt was translated instead of a commit, although nothing but the leader epoch
// speaks for a truncation.
func (t *TranslationResult) MayHaveStaleEpoch(commit int64) bool {
	if t.ResumeAt == nil || t.IsTruncationKnown {
		return false
	}
	isBeyondLogEnd := t.Source != nil && commit > t.Source.End
	hasLostTailOnTarget := t.RecordMatch != nil && t.RecordMatch.Safe.Grade().Assumptions&proof.AssumeConsumedEarlier != 0
	return !isBeyondLogEnd && !hasLostTailOnTarget
}

// allowForEndedEpoch adjusts the candidate offset c if the commit lies beyond the end of its leader epoch. If the epoch
// was ignored as stale, c gets the assumption that the source was not truncated. Otherwise its evidence says which
// offset was translated and, if the epoch may be stale, the offsets in between count as possible duplicates.
func allowForEndedEpoch(x *rowDraft, t *TranslationResult, c *choice) {
	row := x.row
	switch {
	case t.HasStaleEpoch:
		// This remains an assumption: a slow consumer also advances beyond the end of its epoch, through records that
		// it fetched before a truncation.
		c.offset = c.offset.Assuming(proof.AssumeSourceNotTruncated)
	case row.ResumeAt == nil: // the commit itself was translated
	case t.MayHaveStaleEpoch(row.SourceCommit.Offset):
		x.mayHaveStaleEpoch = true
		c.evidence = fmt.Sprintf("the commit's leader epoch ends at %d, which was translated instead of %d; %s",
			*row.ResumeAt, row.SourceCommit.Offset, c.evidence)
		beyondEpoch := row.SourceCommit.Offset - *row.ResumeAt
		c.maxDuplicates = max(c.maxDuplicates, c.duplicates+beyondEpoch)
		if c.verdict == exactness.Exact {
			c.verdict = exactness.ExactMayRepeat
		}
		if impact := row.CurrentImpact; impact != nil && impact.Duplicates >= 0 { // its counts assume a truncation
			impact.IsExact = false
			impact.Duplicates += max(0, beyondEpoch-impact.Skipped)
		}
	default:
		c.evidence = fmt.Sprintf("the source log was truncated, so %d was translated instead of %d; %s",
			*row.ResumeAt, row.SourceCommit.Offset, c.evidence)
	}
}

// These warnings are about the rows in which the end of the epoch was translated.
type (
	truncatedCommits struct{ rows []*rowDraft }
	undecidedEpochs  struct{ rows []*rowDraft } // a truncation and a stale epoch are both possible
)

// reportEndedEpochs warns of the commits that were translated at the end of their leader epoch: once for those that
// were truncated, and once for those whose epoch may only be stale.
func (d *Draft) reportEndedEpochs() {
	var truncated, undecided []*rowDraft
	for x := range d.rows {
		if x.mayHaveStaleEpoch {
			undecided = append(undecided, x)
		} else if x.row.ResumeAt != nil {
			truncated = append(truncated, x)
		}
	}
	if len(truncated) > 0 {
		d.warn(truncatedCommits{truncated})
	}
	if len(undecided) > 0 {
		d.warn(undecidedEpochs{undecided})
	}
}
