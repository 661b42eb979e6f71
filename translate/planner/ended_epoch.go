package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// A commit beyond the end of its leader epoch has two readings, which can leave the same traces. Either the log was
// truncated (KIP-320), or the client commits a stale epoch, as sarama does (IBM/sarama#3418). The end of the epoch is
// safe under both, so it is translated unless the second reading is known to be true.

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

// allowForEndedEpoch adds to c what follows from a commit beyond the end of its leader epoch.
func allowForEndedEpoch(x *rowDraft, t *TranslationResult, c *choice) {
	r := x.row
	switch {
	case t.HasStaleEpoch: // a slow consumer also advances like that, through records that it fetched before a truncation
		c.offset = c.offset.Assuming(proof.AssumeSourceNotTruncated)
	case r.ResumeAt == nil:
	case t.MayHaveStaleEpoch(r.SourceCommit.Offset):
		x.mayHaveStaleEpoch = true
		c.evidence = fmt.Sprintf("the commit's leader epoch ends at %d, which was translated instead of %d; %s",
			*r.ResumeAt, r.SourceCommit.Offset, c.evidence)
		c.maxDuplicates = max(c.maxDuplicates, c.duplicates+r.SourceCommit.Offset-*r.ResumeAt)
		if c.verdict == exactness.Exact {
			c.verdict = exactness.ExactMayRepeat
		}
		if now := r.CurrentImpact; now != nil && now.Duplicates >= 0 { // it was counted for a truncation
			now.IsExact = false
			now.Duplicates += max(0, r.SourceCommit.Offset-*r.ResumeAt-now.Skipped)
		}
	default:
		c.evidence = fmt.Sprintf("the source log was truncated, so %d was translated instead of %d; %s",
			*r.ResumeAt, r.SourceCommit.Offset, c.evidence)
	}
}

// These warnings are about the rows in which the end of the epoch was translated.
type (
	truncatedCommits struct{ rows []*rowDraft }
	undecidedEpochs  struct{ rows []*rowDraft } // both readings are possible
)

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
