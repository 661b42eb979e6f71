package causes

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ruling is the status of a row, as the problems and the operator's choices decide it.
type ruling struct {
	status      finding.PartitionStatus
	disposition finding.Disposition
	note        string
	isAccepted  bool
	// settlesUnknown is set if the status takes the place of the remark that a fact is unknown.
	settlesUnknown bool
	// isUnchecked lists the row as not checked, for the reason whyUnchecked.
	isUnchecked  bool
	whyUnchecked *snapshot.UnknownReason
}

// rulingOfFacts is for a row that no problem explains.
func rulingOfFacts(a outcome.Assessment) ruling {
	return ruling{
		status:       finding.PartitionStatus{State: a.Status},
		disposition:  a.Disposition,
		note:         a.Note,
		isUnchecked:  a.Status == finding.PartitionUnknown,
		whyUnchecked: a.UnknownReason,
	}
}

// acceptedRuling takes a row out of the verdict, for the reason that the operator has given.
func acceptedRuling(code finding.Code, reason string) ruling {
	return ruling{
		status:         finding.PartitionStatus{Code: code},
		disposition:    finding.DispositionIntended,
		note:           "accepted: " + reason,
		isAccepted:     true,
		settlesUnknown: true,
	}
}

func faultyRuling(code finding.Code, note string) ruling {
	return ruling{status: finding.PartitionStatus{Code: code}, disposition: finding.DispositionFaulty, note: note}
}

// rulingByCause makes the code of a problem, which has the given severity, the status of a row.
func rulingByCause(a outcome.Assessment, cause *candidate, severity finding.Severity) ruling {
	code := cause.finding.Code
	needsSecondSnapshot := a.UnknownReason.HasCode(snapshot.ReasonNeedsSecondSnapshot)
	switch {
	case cause.acceptReason != "":
		return acceptedRuling(code, cause.acceptReason)
	case severity >= finding.Warning && needsSecondSnapshot:
		settled := faultyRuling(code, "")
		settled.settlesUnknown = true
		return settled
	case severity >= finding.Warning:
		return faultyRuling(code, a.Note)
	case a.Status == finding.PartitionUnknown: // an info finding leaves the status unknown
		return ruling{status: finding.PartitionStatus{State: a.Status}, disposition: a.Disposition, note: a.Note}
	}
	return ruling{status: finding.PartitionStatus{Code: code}, disposition: a.Disposition, note: a.Note}
}

// rulingOn is for a partition that the flow replicates. cause may be nil.
func (p *Problems) rulingOn(row flow.GroupPartition, a outcome.Assessment, cause *candidate) ruling {
	switch {
	case cause == nil && a.Status == finding.PartitionBlocked:
		return p.rulingOnBlocked(row, a)
	case cause == nil, a.Status == finding.PartitionUnknown && cause.finding.Severity == finding.Info && cause.acceptReason == "":
		return rulingOfFacts(a)
	}
	return rulingByCause(a, cause, cause.finding.Severity)
}

// rulingOnBlocked is for a blocked row that no problem explains.
func (p *Problems) rulingOnBlocked(row flow.GroupPartition, a outcome.Assessment) ruling {
	reason := p.startupUnknownReason(row, a)
	if reason == nil && a.MayBeStarting() { // no check found a fault, so assume that the flow has just started
		return ruling{status: finding.PartitionStatus{State: finding.PartitionPending}, disposition: finding.DispositionExpected, note: a.Note}
	}
	return ruling{
		status:       finding.PartitionStatus{State: finding.PartitionUnknown},
		disposition:  finding.DispositionUnknown,
		note:         a.Note,
		isUnchecked:  true,
		whyUnchecked: cmp.Or(reason, snapshot.Undetermined(a.Note+", and no cause was found")),
	}
}

// namesCause reports whether a warning or an error explains the row, or the operator has accepted its cause.
func (r ruling) namesCause() bool { return r.isAccepted || r.disposition == finding.DispositionFaulty }

// blamedOn returns the ruling on a row whose bad outcome is all that makes c a fault. An unknown fact stays unknown.
func (r ruling) blamedOn(c *candidate) ruling {
	if c.acceptReason == "" {
		return faultyRuling(c.finding.Code, r.note)
	}
	accepted := acceptedRuling(c.finding.Code, c.acceptReason)
	accepted.settlesUnknown = false
	return accepted
}

// startupChecks detect a missing offset sync, target topic or partition. Only they can tell such a fault from a flow that just started.
var startupChecks = []finding.Code{codes.NoSyncForPartition, codes.TopicNotReplicated, codes.PartitionCountDiffers}

// startupUnknownReason returns why it is unknown whether a flow is broken or has only just started. It returns nil if that is known.
func (p *Problems) startupUnknownReason(row flow.GroupPartition, a outcome.Assessment) *snapshot.UnknownReason {
	if !a.MayBeStarting() {
		return nil
	}
	if reason := outcome.StartupUnknownReason(row.Flow); reason != nil {
		return reason
	}
	if a.Stage == finding.StageReplication {
		return cmp.Or(p.skippedAt[codes.TopicNotReplicated].Of(row), p.skippedAt[codes.PartitionCountDiffers].Of(row))
	}
	return p.skippedAt[codes.NoSyncForPartition].Of(row)
}

// objectionTo returns what the checks hold against the outcome of a row. cause may be nil.
func objectionTo(r ruling, a outcome.Assessment, cause *candidate) outcome.Objection {
	switch {
	case cause == nil && a.Status == finding.PartitionBlocked && r.status.State == finding.PartitionUnknown:
		return outcome.NotChecked
	case cause == nil:
		return outcome.NoObjection
	case cause.finding.Severity == finding.Info:
		return outcome.Info
	case cause.finding.Severity == finding.Warning && cause.finding.AsksIfOffsetIsNeeded():
		return outcome.Question
	case asksForSubscription(cause.finding):
		return outcome.SubscriptionInQuestion
	case cause.finding.Severity == finding.Warning:
		return outcome.Warning
	case cause.finding.Code == codes.StreamsStateMissing:
		return outcome.NoStreamsState
	case cause.finding.Stage == finding.StageCommit:
		return outcome.FaultOfCommit
	}
	return outcome.Fault
}
