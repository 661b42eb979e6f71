package plan

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
)

// IsCostly reports whether lowering an offset, so that it skips no record, may cause more duplicates than
// --max-duplicates allows. obstacle says why the offset was lowered, and is nil if it was not.
func (o Options) IsCostly(obstacle *account.Obstacle) bool {
	return obstacle != nil && obstacle.Duplicates.Max > cmp.Or(o.MaxDuplicates, flow.DefaultMaxDuplicates)
}

// beyondObstacle undoes the lowering of an offset: it returns the offset that was first proposed, which may skip
// records. --allow-skip chooses it if the safe offset would cause too many duplicates.
func beyondObstacle(safe *choice) *choice {
	c, o := *safe, safe.obstacle
	c.offset, c.proposed, c.verdict, c.maxDuplicates = proof.Unchecked(o.Proposed), o.Proposed, exactness.Unverified, safe.maxDuplicates-o.Duplicates.Max
	c.duplicates, c.evidence = 0, fmt.Sprintf("--allow-skip: the highest safe offset is %d, %s", safe.offset.Value(), safe.evidence)
	if c.skipped = o.Skipped.Max; o.Skipped.Min < o.Skipped.Max {
		c.skippedIsAtMost = "not every record in between was compared"
	}
	return &c
}

// DescribeObstacle says why the row's offset had to be lowered to safe. It also gives the duplicates at that offset,
// and the skipped records at the one that was first proposed.
func (r *Row) DescribeObstacle(safe int64) string {
	o := r.Obstacle
	cause := fmt.Sprintf("%s-%d has records that the source does not have, as when producers write to both clusters or the source was truncated", r.TargetTopic, r.Partition)
	switch o.Kind {
	case proof.Unconsumed:
		cause = fmt.Sprintf("%s-%d was replicated again only in part, and has unconsumed records that do not come a second time", r.TargetTopic, r.Partition)
	case proof.BeyondLogEnd:
		cause = fmt.Sprintf("the committed offset %d is beyond the log end offset %d of %s-%d, so the source was truncated or recreated and may have new records below it",
			r.sourceOffset(), r.SourceEnd, r.Topic, r.Partition)
	}
	return fmt.Sprintf("%s. Offset %d skips nothing and causes %s; offset %d skips %s", cause,
		safe, formatCount(o.Duplicates, "duplicate"), o.Proposed, formatCount(o.Skipped, "record"))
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
	if r.Obstacle.Kind != proof.Unaccounted {
		return ""
	}
	return "; if the groups do not need the records of other producers, pass --ignore-target-only " + finding.ShellQuote(r.TargetTopic)
}

// costlyRefusal returns the refusal for a safe offset that may cause more duplicates than --max-duplicates allows.
func costlyRefusal(x *rowDraft) *Refusal {
	r, safe := x.row, *x.row.TargetOffset
	reason, flags := r.DescribeObstacle(safe), fmt.Sprint("--max-duplicates ", r.Obstacle.Duplicates.Max)
	if now := r.CurrentCommit; now != nil && now.Offset > safe {
		reason, flags = fmt.Sprintf("%s. The group is already at offset %d there", reason, now.Offset), flags+" --allow-rewind"
	}
	return &Refusal{Code: codes.PlanWouldSkip, Slug: slugs.SafeOffsetCostly, Reason: reason, topics: []string{r.TargetTopic},
		Fix: fmt.Sprintf("%s accepts offset %d%s; --allow-skip accepts offset %d%s",
			flags, safe, x.owner.replayWarning(), r.Obstacle.Proposed, r.IgnoreTargetOnlyHint())}
}

// reportObstacles warns of the accepted offsets that were lowered so that they skip no record, and of those that
// --allow-skip has kept from being lowered.
func (d *Draft) reportObstacles() {
	rows := map[finding.Slug][]*rowDraft{}
	for _, g := range d.groups {
		for _, x := range g.rows {
			switch r := x.row; {
			case r.Obstacle == nil || !r.HasAcceptedOffset():
			case *r.TargetOffset == r.Obstacle.Proposed:
				rows[slugs.SkipsRecords] = append(rows[slugs.SkipsRecords], x)
			default:
				rows[slugs.StartsEarlier] = append(rows[slugs.StartsEarlier], x)
			}
		}
	}
	for _, slug := range []finding.Slug{slugs.StartsEarlier, slugs.SkipsRecords} {
		if len(rows[slug]) == 0 {
			continue
		}
		var topics []string
		for _, x := range rows[slug] {
			topics = append(topics, x.row.TargetTopic)
		}
		first, count := rows[slug][0], finding.CountWithNoun(len(rows[slug]), "offset")
		what, fix := "lowered so that no record is skipped", "use these offsets if the consumers tolerate the duplicates"+first.row.IgnoreTargetOnlyHint()
		if slug == slugs.SkipsRecords {
			what, fix = "accepted because of --allow-skip", "raise --max-duplicates instead, and no record is skipped"
		}
		d.warn(&Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slug,
			topics: topics,
			Fix:    fix,
			Reason: fmt.Sprintf("%s %s. For group %s, %s", count, what, first.owner.group.Group, first.row.DescribeObstacle(first.row.Bound[0])),
		})
	}
}
