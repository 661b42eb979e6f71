package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// An obstacle is a reason why a proposed target offset might skip records, so that a lower one is used. For example, a
// commit translates to 500, but another producer wrote target offset 420. The group then starts at 420, and gets the
// replicated records between there and 500 as duplicates.

const notAllCompared = "not every record in between was compared"

// beyondObstacle undoes the lowering of an offset: it returns the offset that was first proposed, which may skip
// records. --allow-skip chooses it if the safe offset would cause too many duplicates.
func beyondObstacle(safe *choice) *choice {
	c, obstacle := *safe, safe.obstacle
	c.offset = proof.Unchecked(obstacle.Proposed)
	c.proposed = obstacle.Proposed
	c.verdict = exactness.Unverified
	c.duplicates = 0
	c.maxDuplicates = safe.maxDuplicates - obstacle.Duplicates.Max
	c.evidence = fmt.Sprintf("%s: the highest safe offset is %d, %s", option.AllowSkip, safe.offset.Value(), safe.evidence)
	c.skipped = safe.skipped + obstacle.Skipped.Max
	if obstacle.Skipped.Min < obstacle.Skipped.Max {
		c.skippedIsAtMost = notAllCompared
	}
	if safe.leftBehind != nil {
		c.leftBehind = new(*safe.leftBehind)
		c.leftBehind.IsPassed = true
	}
	return &c
}

// These warnings are about the accepted offsets that have an obstacle.
type (
	loweredOffsets  struct{ rows []*rowDraft } // they were lowered so that they skip no record
	skippingOffsets struct{ rows []*rowDraft } // --allow-skip has kept them from being lowered
)

// reportObstacles adds one warning for the offsets that were lowered, and one for those that --allow-skip kept.
func (d *Draft) reportObstacles() {
	var lowered, skipping []*rowDraft
	for x := range d.acceptedRows {
		switch r := x.row; {
		case r.Obstacle == nil:
		case *r.TargetOffset == r.Obstacle.Proposed:
			skipping = append(skipping, x)
		case r.IsHeldByLeftBehind(): // reportLeftBehind covers it
		default:
			lowered = append(lowered, x)
		}
	}
	if len(lowered) > 0 {
		d.warn(loweredOffsets{lowered})
	}
	if len(skipping) > 0 {
		d.warn(skippingOffsets{skipping})
	}
}

// storedHolds is the warning that offsets were already lowered when the state file was saved. Their rows have no Obstacle
// if the group has advanced since, or the file is older than version 6.
type storedHolds struct {
	groups, topics []string
	duplicates     int64
}

// reportStoredHolds warns of the offsets from the state file that are held below target records of unknown origin, and
// that reportObstacles does not cover.
func (d *Draft) reportStoredHolds() {
	var holds storedHolds
	for x := range d.acceptedRows {
		row := x.row
		if row.Basis != plan.ByState || row.Obstacle != nil {
			continue
		}
		if s := d.storedTranslation(x); s != nil && s.Obstacle == proof.Unaccounted && s.Target == *row.TargetOffset {
			holds.groups = append(holds.groups, x.groupID())
			holds.topics = append(holds.topics, row.TargetTopic)
			holds.duplicates += row.MaxDuplicates
		}
	}
	if len(holds.groups) > 0 {
		d.warn(holds)
	}
}
