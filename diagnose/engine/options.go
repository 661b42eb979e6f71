package engine

import (
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

type Options struct {
	Command string
	Tool    finding.ToolInfo
	// OnlyCodes limits the run to these checks; nil runs all. The verdict then covers only those checks.
	OnlyCodes []finding.Code
	// FindingsOnly leaves everything but the findings out of the report, and requests no further snapshot.
	FindingsOnly bool
	MeasureLag   bool              // fill in Report.Lag
	Expect       lint.Expectations // groups and topics that must be replicated
	StateFile    string            // the state file that suggested commands name; empty if none is known
	SavedFlows   []string          // the flows in that file; nil if it was not read
	// IsForMove judges the flow for a move, which sets every offset of its groups: no offset counts as a leftover.
	IsForMove bool
	// Launcher precedes each suggested mm2doctor command, such as the kubectl exec that reaches this process's pod.
	Launcher string
	// WaitsForCheckpoints requests a snapshot for when a late checkpoint or commit is due.
	WaitsForCheckpoints bool
	// ReadableSince is when a command that keeps polling began to read the flows that it reads now (Unix ms), or 0.
	ReadableSince int64
	// LagHistory, if not nil, has each partition's progress in earlier rounds. The run adds what it measures.
	LagHistory *lag.History
	// AcceptReason, if not nil, returns the user's reason for ignoring a finding, or "" to report it.
	AcceptReason func(*finding.Finding) string
	// ReasonToIgnoreGroup, if not nil, returns the user's reason for leaving a group of a flow out of the verdict, or "". It does not
	// apply to a group that is named or expected, nor before a move.
	ReasonToIgnoreGroup func(flow, group string) string
	// SeverityOverride, if not nil, returns the user's severity override for a finding, or 0 to keep the default.
	SeverityOverride func(*finding.Finding) finding.Severity
}

// ignoreReason is AcceptReason for a finding that no check has made yet.
func (o Options) ignoreReason(slug finding.Slug, flow string, subject finding.Subject) string {
	if o.AcceptReason == nil {
		return ""
	}
	code := finding.LookupSlug(slug).Code
	return o.AcceptReason(&finding.Finding{Code: code, ID: code.String(), Slug: slug, Flow: flow, Subject: subject})
}
