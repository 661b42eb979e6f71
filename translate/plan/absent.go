package plan

import (
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// Absent counts the unconsumed records that only the source has, although replication has passed them.
func (r *Row) Absent() loss.Absent { return r.harm().Absent() }

// Absent is the total of Row.Absent over the offsets that the plan sets or keeps. A record counts once for each group.
func (p *Plan) Absent() (sum loss.Count) {
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() {
			sum = sum.Plus(r.Absent().Total())
		}
	}
	return sum
}

func (r *Row) harm() statefile.Harm {
	return statefile.Harm{
		DeletedOnTarget: r.DeletedOnTarget,
		MinDeleted:      r.MinDeleted,
		DeletedOnBoth:   r.DeletedOnBoth,
		Missing:         r.Missing + r.Replayed,
		Replayed:        r.Replayed,
		MaxMissing:      r.MaxMissing,
		CountedFrom:     r.CountedFrom,
	}
}
