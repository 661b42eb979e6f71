package plan

import (
	"fmt"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Refusal is a reason not to commit the offsets of a group or partition, with its finding code, cause and fix.
type Refusal struct {
	Code   finding.Code
	Slug   finding.Slug // distinguishes causes that share a Code, such as "sparse-copy"; may be empty
	Reason string
	Fix    string

	// isSeparable is set if the group's other partitions may still be committed when Selection.RefusePerPartition is set.
	isSeparable bool
	topics      []string                // affected topics; Slug and topics form the key that identifies a warning across plans
	unread      *snapshot.UnknownReason // set if the only cause is data that could not be read
}

func (r *Refusal) Error() string { return fmt.Sprintf("%s: %s; %s", r.Code, r.Reason, r.Fix) }

// refusalForUnknown returns a refusal for required data that could not be read. Unknown data is never assumed to be harmless.
func refusalForUnknown(code finding.Code, what string, reason *snapshot.UnknownReason) *Refusal {
	next := "try again; -v shows what could not be read"
	if reason != nil && reason.Code == "denied" {
		next = "grant mm2doctor's user permission to read it (mm2doctor diagnose shows the ACL under MM2D-003), then plan again"
	}
	return &Refusal{Code: code, Reason: "cannot determine " + what + ": " + reason.String(), Fix: next, unread: reason}
}

// ActiveGroupRefusal returns the refusal for a group that has members on the target. The broker would reject the commit (UNKNOWN_MEMBER_ID), and
// running consumers would not pick it up.
func ActiveGroupRefusal(cluster, group, state string, members []snapshot.Member) *Refusal {
	return &Refusal{
		Code: codes.RefusedActiveGroup,
		Reason: fmt.Sprintf("group %s is %s on %s, but must be Empty for its offsets to be set. %s",
			group, state, cluster, describeMembers(members)),
		Fix: fmt.Sprintf("Stop the consumers of %s on %s. When the group is Empty, create the plan again. A "+
			"static or crashed member stays in the group until its session times out", group, cluster),
	}
}

func describeMembers(members []snapshot.Member) string {
	if len(members) == 0 {
		return "Its members are unknown"
	}
	var out []string
	for i, m := range members {
		if i == 5 {
			out = append(out, fmt.Sprintf("and %d more", len(members)-5))
			break
		}
		s := m.ID
		if m.InstanceID != "" {
			s += " (group.instance.id " + m.InstanceID + ")"
		}
		if m.Host != "" {
			s += " on " + strings.TrimPrefix(m.Host, "/")
		}
		out = append(out, s)
	}
	return "It is in use by " + strings.Join(out, ", ")
}

// CheckAge returns a refusal if the plan is older than limit, or dated that far in the future, and nil otherwise. A limit of 0 means MaxAge.
func (p *Plan) CheckAge(now time.Time, limit time.Duration) *Refusal {
	if limit == 0 {
		limit = MaxAge
	}
	made, err := time.Parse(time.RFC3339, p.CreatedAt)
	next := "create a new plan: mm2doctor translate --plan-out"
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
