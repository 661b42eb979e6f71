package planner

import (
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReadFailure says why records could not be read.
type ReadFailure struct {
	Reason     string
	Denied     bool // by an ACL
	OldFormat  bool // the records have a format from before Kafka 0.11
	OverBudget bool // not an error: the read budget ran out
}

// IsLasting reports whether the read would fail again, so that the offset syncs are the best evidence there is.
func (f *ReadFailure) IsLasting() bool { return f.Denied || f.OldFormat }

// code returns the finding code under which the failure is reported.
func (f *ReadFailure) code() finding.Code {
	switch {
	case f.Denied:
		return codes.EvidenceDenied
	case f.OldFormat:
		return codes.APIUnsupported
	}
	return codes.ClusterUnreachable
}

// unreadRecords is the problem that reads have failed in one way, which may have made the plan less exact.
type unreadRecords struct {
	failures  []*ReadFailure
	positions int // that were to be translated
}

// readFailureFindings returns one finding for each kind of failed read in answers: denied by an ACL, an old record
// format, or any other failure. Each is at least a warning. The first two are not errors, since retrying does not help.
func (d *Draft) readFailureFindings(answers []TranslationResult) (findings []finding.Finding) {
	byCode := map[finding.Code][]*ReadFailure{}
	for i := range answers {
		if failure := answers[i].Failure; failure != nil {
			byCode[failure.code()] = append(byCode[failure.code()], failure)
		}
	}

	if d.sel.SourceLost && !d.hasRefusedRow() { // a failover goes on, and reportFailedReads names them
		delete(byCode, codes.ClusterUnreachable)
	}
	for _, code := range slices.Sorted(maps.Keys(byCode)) {
		f := d.finding(d.state(unreadRecords{byCode[code], len(answers)}))
		f.Severity = max(f.Severity, finding.Warning)
		findings = append(findings, f)
	}
	return findings
}

func (d *Draft) hasRefusedRow() bool {
	for x := range d.rows {
		if x.problem != nil {
			return true
		}
	}
	return false
}

// failedRequest is the problem that a request has failed or timed out, and so caused a refusal.
type failedRequest struct{ reason *snapshot.UnknownReason }

// firstFailedRequest returns the first failed Kafka request that caused a group or an offset to be refused, or nil.
func (d *Draft) firstFailedRequest() problem {
	for _, g := range d.groups {
		for _, p := range g.problems {
			if failed := failedRequestBehind(p); failed != nil {
				return failed
			}
		}
		for _, x := range g.rows {
			if failed := failedRequestBehind(x.problem); failed != nil {
				return failed
			}
		}
	}
	return nil
}

// failedRequestBehind returns a failedRequest if p was caused by a Kafka request that failed or timed out. It returns
// nil for any other cause, such as a missing ACL, and if p is nil.
func failedRequestBehind(p problem) problem {
	read, isFailedRead := p.(failedRead)
	if !isFailedRead {
		return nil
	}
	reason := read.cause()
	isOfRequest := reason != nil && reason.API != ""
	if isOfRequest && (reason.Code == snapshot.ReasonFailed || reason.Code == snapshot.ReasonTimeout || reason.Code == snapshot.ReasonNoCoordinator) {
		return failedRequest{reason}
	}
	return nil
}
