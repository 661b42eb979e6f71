package plan

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

// DuplicatesLimit returns MaxDuplicates, or the default of --max-duplicates if that is not set.
func (o Options) DuplicatesLimit() int64 { return cmp.Or(o.MaxDuplicates, flow.DefaultMaxDuplicates) }

// IsCostly reports whether lowering an offset, so that it skips no record, may cause more duplicates than
// --max-duplicates allows. obstacle says why the offset was lowered, and is nil if it was not.
func (o Options) IsCostly(obstacle *account.Obstacle) bool {
	return obstacle != nil && obstacle.Duplicates.Max > o.DuplicatesLimit()
}

// DescribeObstacle says why the row's offset had to be lowered to safe. It also gives the duplicates at that offset,
// and the skipped records at the one that was first proposed.
func (r *Row) DescribeObstacle(safe int64) string {
	o := r.Obstacle
	cause := fmt.Sprintf("%s-%d has records that the source does not have, as when producers write to both clusters, "+
		"a failover left records unreplicated, or the source was truncated", r.TargetTopic, r.Partition)
	switch o.Kind {
	case proof.Unaccounted:
		if r.IsHeldByLeftBehind() {
			cause = fmt.Sprintf("%s-%d has records that a failover left behind", r.TargetTopic, r.Partition)
		}
	case proof.Unconsumed:
		cause = fmt.Sprintf("%s-%d was replicated again only in part, and has unconsumed records that do not come a second time", r.TargetTopic, r.Partition)
	case proof.BeyondLogEnd:
		end := fmt.Sprintf("is beyond the log end offset %d", r.SourceEnd)
		if r.SourceEnd < 0 { // a failover knows that only from its state file
			end = "was beyond the log end offset"
		}
		cause = fmt.Sprintf("the committed offset %d %s of %s-%d, so the source was truncated or recreated and may have new records below it",
			r.SourceOffset(), end, r.Topic, r.Partition)
	}
	switch o.Sign {
	case account.NewerRecords:
		cause = fmt.Sprintf("the records of %s-%d are newer than the checkpoint that points past them. "+
			"If the topic was recreated, its earlier records are missing", r.TargetTopic, r.Partition)
	case account.OtherProducer:
		cause = fmt.Sprintf("%s-%d has batches of another producer between MirrorMaker 2's, as when a producer has moved early", r.TargetTopic, r.Partition)
	case account.SurplusRecords:
		cause = fmt.Sprintf("%s-%d has more distinct records than the source had offsets, as when a producer has moved early", r.TargetTopic, r.Partition)
	}
	effect := "causes " + formatCount(o.Duplicates, "duplicate")
	switch {
	case r.Absent().Total().Max > 0: // a record that is missing in its place may have been replicated earlier, below the offset
		effect += ", and may skip the records that are reported as missing"
	case !r.IsAssumedOrUnverified():
		effect = "skips nothing and " + effect
	case r.Assumptions != 0:
		effect += ", and skips nothing only if " + SummarizeAssumptions(r.Assumptions)
	}
	return fmt.Sprintf("%s. Offset %d %s; offset %d skips %s", cause, safe, effect, o.Proposed, formatCount(o.Skipped, "record"))
}

// IsHeldByLeftBehind reports whether the row's Obstacle begins with records that a failover has left behind. After
// --accept pass-left-behind, it is about other records.
func (r *Row) IsHeldByLeftBehind() bool {
	return r.LeftBehind != nil && r.Obstacle != nil && r.Bound != nil && r.LeftBehind.Range.Contains(r.Bound[0])
}

func formatCount(c account.Count, noun string) string {
	switch {
	case c.Min == c.Max:
		return finding.CountWithNoun(int(c.Max), noun)
	case c.Min <= 1:
		return "up to " + finding.CountWithNoun(int(c.Max), noun)
	}
	return fmt.Sprintf("%d to %s", c.Min, finding.CountWithNoun(int(c.Max), noun))
}

// IgnoreTargetOnlyHint returns advice, to append to a fix, for a topic that other producers write to on purpose.
func (r *Row) IgnoreTargetOnlyHint() string {
	if r.Obstacle.Kind != proof.Unaccounted || r.Obstacle.Sign == account.NewerRecords || r.IsHeldByLeftBehind() {
		return ""
	}
	return "; if the groups do not need those records, pass --ignore-target-only " + finding.ShellQuote(r.TargetTopic)
}
