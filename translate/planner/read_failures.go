package planner

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type ReadFailure struct {
	Reason     string
	Denied     bool // by an ACL
	OverBudget bool // not an error: the read budget ran out
}

// readFailureFindings reports failed reads, which may have made the plan less exact. A missing ACL is only a warning, since it may be
// intentional and retrying does not help.
func (d *Draft) readFailureFindings(answers []TranslationResult) (out []finding.Finding) {
	for _, kind := range []struct {
		denied bool
		plan.Refusal
	}{
		{false, plan.Refusal{Code: codes.ClusterUnreachable, Fix: "plan again when both clusters are reachable; --no-records plans from the offset syncs alone"}},
		{true, plan.Refusal{Code: codes.EvidenceDenied, Fix: "grant the ACLs that mm2doctor acls prints with the same inputs and --for translate, or use --no-records"}},
	} {
		var failures []*ReadFailure
		for i := range answers {
			if f := answers[i].Failure; f != nil && f.Denied == kind.denied {
				failures = append(failures, f)
			}
		}
		if len(failures) == 0 {
			continue
		}
		kind.Slug = slugs.RecordsNotRead
		kind.Reason = fmt.Sprintf("reading failed for %d of %s, so this plan may be less exact than it could be: %s",
			len(failures), finding.CountWithNoun(len(answers), "position"), failures[0].Reason)
		out = append(out, d.finding(&kind.Refusal))
	}
	return out
}

// unreachableFinding returns a finding if a failed or timed-out request has caused any refusal, and nil otherwise.
func (d *Draft) unreachableFinding() *finding.Finding {
	var refusals []*plan.Refusal
	for _, g := range d.groups {
		refusals = append(refusals, g.refusals...)
		for _, row := range g.rows {
			if row.refusal != nil {
				refusals = append(refusals, row.refusal)
			}
		}
	}
	i := slices.IndexFunc(refusals, isCausedByFailedRequest)
	if i < 0 {
		return nil
	}
	f := d.finding(&plan.Refusal{Code: codes.ClusterUnreachable, Reason: "some requests to a cluster failed: " + refusals[i].Unread.String(),
		Fix: "plan again when it is reachable"})
	return &f
}

func isCausedByFailedRequest(r *plan.Refusal) bool {
	return r != nil && r.Unread != nil && r.Unread.API != "" && (r.Unread.Code == "failed" || r.Unread.Code == "timeout")
}
