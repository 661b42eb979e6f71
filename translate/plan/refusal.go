package plan

import (
	"cmp"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// Refusal is a reason not to commit the offsets of a group or partition, with its finding code, cause and fix.
type Refusal struct {
	Code   finding.Code
	Reason string
	Fix    string
}

func (r *Refusal) Error() string { return fmt.Sprintf("%s: %s; %s", r.Code, r.Reason, r.Fix) }

// CheckAge returns a refusal if the plan is older than limit, or dated that far in the future, and nil otherwise. A limit of 0 means MaxAge.
func (p *Plan) CheckAge(now time.Time, limit time.Duration) *Refusal {
	limit = cmp.Or(limit, MaxAge)
	made, err := time.Parse(time.RFC3339, p.CreatedAt)
	next := "create a new plan: mm2doctor translate CONFIG --plan-out plan.json"
	switch old := now.Sub(made); {
	case err != nil:
		return &Refusal{Code: codes.PlanStale, Reason: "the plan's creation time is invalid: " + p.CreatedAt, Fix: next}
	case old > limit:
		return &Refusal{
			Code:   codes.PlanStale,
			Reason: fmt.Sprintf("the plan is based on data read %s ago, and the limit is %s", finding.FormatAge(old.Milliseconds()), finding.FormatAge(limit.Milliseconds())),
			Fix:    next,
		}
	case old < -limit:
		return &Refusal{
			Code:   codes.PlanStale,
			Reason: fmt.Sprintf("the plan is based on data read at %s, which is %s in the future according to this host's clock", p.CreatedAt, finding.FormatAge(-old.Milliseconds())),
			Fix:    "correct the clock, or create a new plan on this host",
		}
	}
	return nil
}

const MaxAge = 60 * time.Minute

// CheckClusterID returns a refusal unless id is the plan's target cluster id. A plan without a cluster id is always refused.
func (p *Plan) CheckClusterID(id string) *Refusal {
	next := fmt.Sprintf("check the address given for %s, or create a new plan for the intended cluster", p.To.Alias)
	switch {
	case p.To.ID == "":
		return &Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the plan does not contain the cluster id of %s, so there is no proof that this is the cluster it was created for", p.To.Alias),
			Fix:    "create a new plan with a connection to " + p.To.Alias,
		}
	case id == "":
		return &Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the cluster at the address of %s does not report its id", p.To.Alias),
			Fix:    next,
		}
	case id != p.To.ID:
		return &Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the plan is for cluster %s (%s), but the given address leads to %s", p.To.ID, p.To.Alias, id),
			Fix:    next,
		}
	}
	return nil
}

// UnwritableJournalRefusal returns the refusal for an unwritable journal, without which commits could not be rolled back.
func UnwritableJournalRefusal(err error) *Refusal {
	return &Refusal{
		Code:   codes.JournalUnwritable,
		Reason: "the journal cannot be written: " + err.Error(),
		Fix:    "free up disk space, or choose a writable path; nothing is written to Kafka without a journal",
	}
}
