package planner

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// beyondObstacle undoes the lowering of an offset: it returns the offset that was first proposed, which may skip
// records. --allow-skip chooses it if the safe offset would cause too many duplicates.
func beyondObstacle(safe *choice) *choice {
	c, o := *safe, safe.obstacle
	c.offset = proof.Unchecked(o.Proposed)
	c.proposed = o.Proposed
	c.verdict = exactness.Unverified
	c.duplicates, c.maxDuplicates = 0, safe.maxDuplicates-o.Duplicates.Max
	c.evidence = fmt.Sprintf("%s: the highest safe offset is %d, %s", option.AllowSkip, safe.offset.Value(), safe.evidence)
	c.skipped = o.Skipped.Max
	if o.Skipped.Min < o.Skipped.Max {
		c.skippedIsAtMost = "not every record in between was compared"
	}
	return &c
}

// These warnings are about the accepted offsets that have an obstacle.
type (
	loweredOffsets  struct{ rows []*rowDraft } // so that they skip no record
	skippingOffsets struct{ rows []*rowDraft } // --allow-skip has kept them from being lowered
)

func (d *Draft) reportObstacles() {
	var lowered, skipping []*rowDraft
	for x := range d.acceptedRows {
		switch r := x.row; {
		case r.Obstacle == nil:
		case *r.TargetOffset == r.Obstacle.Proposed:
			skipping = append(skipping, x)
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

func (d *Draft) reportStoredHolds() {
	var holds storedHolds
	for x := range d.acceptedRows {
		r := x.row
		if r.Basis != plan.ByState || r.Obstacle != nil {
			continue
		}
		if s := d.storedTranslation(x); s != nil && s.Obstacle == proof.Unaccounted && s.Target == *r.TargetOffset {
			holds.groups = append(holds.groups, x.groupID())
			holds.topics = append(holds.topics, r.TargetTopic)
			holds.duplicates += r.MaxDuplicates
		}
	}
	if len(holds.groups) > 0 {
		d.warn(holds)
	}
}
