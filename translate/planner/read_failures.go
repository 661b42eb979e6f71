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
	OldFormat  bool // the records have a format from before Kafka 0.11
	OverBudget bool // not an error: the read budget ran out
}

// IsLasting reports whether the read would fail again, so that the offset syncs are the best evidence there is.
func (f *ReadFailure) IsLasting() bool { return f.Denied || f.OldFormat }

func (f *ReadFailure) code() finding.Code {
	switch {
	case f.Denied:
		return codes.EvidenceDenied
	case f.OldFormat:
		return codes.APIUnsupported
	}
	return codes.ClusterUnreachable
}

// OldFormatAdvice says what still works for records in a format from before Kafka 0.11.
const OldFormatAdvice = "offset syncs still translate such offsets, with more duplicates. For exact ones, set the topic's " +
	"message.format.version to 0.11.0 or later, and wait until retention has deleted the old records"

// readFailureFindings reports failed reads, which may have made the plan less exact. A lasting failure is only a warning, since
// retrying does not help.
func (d *Draft) readFailureFindings(answers []TranslationResult) (out []finding.Finding) {
	for _, kind := range []plan.Refusal{
		{Code: codes.ClusterUnreachable, Fix: "plan again when both clusters are reachable; translate --no-records plans from the offset syncs alone"},
		{Code: codes.EvidenceDenied, Fix: "grant the ACLs that mm2doctor acls prints with the same inputs and --for translate, or use translate --no-records"},
		{Code: codes.APIUnsupported, Fix: OldFormatAdvice},
	} {
		var failures []*ReadFailure
		for i := range answers {
			if f := answers[i].Failure; f != nil && f.code() == kind.Code {
				failures = append(failures, f)
			}
		}
		if len(failures) == 0 {
			continue
		}
		kind.Slug = slugs.RecordsNotRead
		kind.Reason = fmt.Sprintf("reading failed for %d of %s, so this plan may be less exact than it could be: %s",
			len(failures), finding.CountWithNoun(len(answers), "position"), failures[0].Reason)
		found := d.finding(&kind)
		found.Severity = max(found.Severity, finding.Warning)
		out = append(out, found)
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
