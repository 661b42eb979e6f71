package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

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

// costlyRefusal returns the refusal for a safe offset that may cause more duplicates than --max-duplicates allows.
// adviseOnCostlyOffsets adds the fix, once all rows are known.
func costlyRefusal(x *rowDraft) *plan.Refusal {
	r, safe := x.row, *x.row.TargetOffset
	reason := r.DescribeObstacle(safe)
	if now := r.CurrentCommit; now != nil && now.Offset > safe {
		reason = fmt.Sprintf("%s. The group is already at offset %d there", reason, now.Offset)
	}
	return &plan.Refusal{Code: codes.PlanWouldSkip, Slug: slugs.SafeOffsetCostly, Reason: reason, Topics: []string{r.TargetTopic}}
}

// adviseOnCostlyOffsets suggests one value of --max-duplicates that covers all rows, since only the first row's fix may be shown.
func (d *Draft) adviseOnCostlyOffsets() {
	var costly []*rowDraft
	var most int64
	for _, g := range d.groups {
		for _, x := range g.rows {
			if x.refusal != nil && x.refusal.Slug == slugs.SafeOffsetCostly {
				costly, most = append(costly, x), max(most, x.row.Obstacle.Duplicates.Max)
			}
		}
	}
	for _, x := range costly {
		r, safe := x.row, *x.row.TargetOffset
		flags := fmt.Sprint("--max-duplicates ", most)
		if now := r.CurrentCommit; now != nil && now.Offset > safe {
			flags += " --allow-rewind"
		}
		if r.Obstacle.Duplicates.Max < most {
			flags += " covers the costliest offset of the plan, and"
		}
		x.refusal.Fix += fmt.Sprintf("%s accepts offset %d%s; --allow-skip accepts offset %d%s",
			flags, safe, x.owner.replayWarning(), r.Obstacle.Proposed, r.IgnoreTargetOnlyHint())
	}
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
		what, fix := "lowered to avoid skipping records", "use these offsets if the consumers tolerate the duplicates"+first.row.IgnoreTargetOnlyHint()
		if slug == slugs.SkipsRecords {
			what, fix = "accepted because of --allow-skip", "raise --max-duplicates instead, and these records are not skipped"
		}
		d.warn(&plan.Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slug,
			Topics: topics,
			Fix:    fix,
			Reason: fmt.Sprintf("%s %s. For group %s, %s", count, what, first.owner.group.Group, first.row.DescribeObstacle(first.row.Bound[0])),
		})
	}
}

// reportStoredHolds warns of the accepted offsets that were already lowered when the state file was saved. Their rows
// have no Obstacle, if the group has advanced since, or the file is older than version 6.
func (d *Draft) reportStoredHolds() {
	var groups, topics []string
	var duplicates int64
	for _, g := range d.groups {
		for _, x := range g.rows {
			r := x.row
			if r.Basis != plan.ByState || r.Obstacle != nil || !r.HasAcceptedOffset() {
				continue
			}
			if s := d.storedTranslation(x); s != nil && s.Obstacle == proof.Unaccounted && s.Target == *r.TargetOffset {
				groups, topics, duplicates = append(groups, g.group.Group), append(topics, r.TargetTopic), duplicates+r.MaxDuplicates
			}
		}
	}
	if len(groups) > 0 {
		d.warn(&plan.Refusal{
			Code:   codes.PlanWouldSkip,
			Slug:   slugs.StartsEarlier,
			Topics: topics,
			Reason: fmt.Sprintf("the state file holds %s before records of %s that only the target has, which causes up to %s",
				abbreviatedList(groups), abbreviatedList(topics), finding.CountWithNoun(int(duplicates), "duplicate")),
			Fix: "use these offsets if the consumers tolerate the duplicates; higher ones would skip those records",
		})
	}
}
