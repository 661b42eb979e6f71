// Package answer derives one value from the groups and findings of a report: the rows in the order of their harm, and the
// faults of the flows themselves. The verdict, and what the headline, the cause and the fix are about, follow from that
// value. A check proposes a finding, and chooses none of them.
package answer

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

// Basis is all that an answer follows from.
type Basis struct {
	Findings      []finding.Finding // sorted by severity
	Groups        []finding.GroupOutcome
	SkippedGroups []finding.SkippedGroups
	SuspectedStop *finding.SuspectedStop
}

// Answer points into the Basis that it was made of, and does not modify it.
type Answer struct {
	Rows []Row // the worst first
	// Faults are the warnings and errors that no row has, the gravest first.
	Faults []*finding.Finding
	// Causes are the independent findings that need a fix, the worst first.
	Causes []*finding.Finding
	// Lead is the first cause, which the headline is about. It is nil if nothing is known to be wrong, if Stop is set,
	// or if groups that wait matter more.
	Lead *finding.Finding
	// Stop is the report's suspected stop, if that takes the place of Lead.
	Stop *finding.SuspectedStop

	findings   []finding.Finding
	worstRowOf map[*finding.Finding]*Row
}

// Of returns the answer that a finished report gives.
func Of(r *finding.Report) *Answer {
	b := Basis{Findings: r.Findings, Groups: r.Groups, SkippedGroups: r.SkippedGroups, SuspectedStop: r.SuspectedStop}
	return b.answer(r.Summary.IsOnlyPending)
}

// Answer returns the answer from which a report takes its verdict. It has a Lead even if groups that wait matter more.
func (b Basis) Answer() *Answer { return b.answer(false) }

func (b Basis) answer(isOnlyPending bool) *Answer {
	a := &Answer{Rows: rowsOf(b), findings: b.Findings, worstRowOf: map[*finding.Finding]*Row{}}
	for i, row := range slices.Backward(a.Rows) {
		if row.Finding != nil {
			a.worstRowOf[row.Finding] = &a.Rows[i]
		}
	}
	for i := range b.Findings {
		if f := &b.Findings[i]; f.Severity > finding.Info && a.RowOf(f) == nil && !a.hasRowOfSameSetting(f) {
			a.Faults = append(a.Faults, f)
		}
	}
	a.Causes = a.causesAmong(b.Findings)
	if b.SuspectedStop != nil && !a.outranksSuspectedStop(b.Findings) {
		a.Stop = b.SuspectedStop
	} else if len(a.Causes) > 0 && !isOnlyPending {
		a.Lead = a.Causes[0]
	}
	for i := range b.Findings {
		if f := &b.Findings[i]; f.IsAwaited && f.Severity == finding.Info && (a.Lead != nil || a.Stop != nil) {
			a.Causes = append(a.Causes, f)
		}
	}
	return a
}

// hasRowOfSameSetting allows for offset sync that is off: it has a finding for each severity, and the rows have only the gravest.
func (a *Answer) hasRowOfSameSetting(f *finding.Finding) bool {
	return f.Code == codes.GroupOffsetSyncDisabled && slices.ContainsFunc(a.Rows, func(row Row) bool {
		return row.Finding != nil && row.Finding.Code == f.Code && row.Finding.Flow == f.Flow
	})
}

// Verdict is that of the worst row or fault. isConfirmed says that everything which a failover needs was seen to work,
// since health never follows from the absence of a known fault.
func (a *Answer) Verdict(isConfirmed bool) finding.Verdict {
	has := func(state State) bool {
		return slices.ContainsFunc(a.Rows, func(row Row) bool { return row.State == state }) ||
			slices.ContainsFunc(a.Faults, func(f *finding.Finding) bool { return stateOfFinding(f) == state })
	}
	switch {
	case has(Broken):
		return finding.VerdictBroken
	case has(Degraded) && !a.IsOnlyPending(isConfirmed):
		return finding.VerdictDegraded
	case has(Unknown), !isConfirmed, a.HasGroupAtRisk():
		return finding.VerdictUnknown
	}
	return finding.VerdictHealthy
}

// RowOf returns the worst row that a finding explains, or nil.
func (a *Answer) RowOf(f *finding.Finding) *Row { return a.worstRowOf[f] }

// HasGroupAtRisk reports whether some group in scope is not seen to get its records after a failover, and the operator has not
// excused that. Exit code 0 promises the opposite, whatever the findings say.
func (a *Answer) HasGroupAtRisk() bool {
	return slices.ContainsFunc(a.Rows, func(row Row) bool { return row.isAtRisk })
}

// IsPending reports whether nothing is worse than that some group still waits for its offset, its records or a
// checkpoint. The report must have its verdict.
func (a *Answer) IsPending(r *finding.Report) bool {
	s := &r.Summary
	lacksCheckpoint := s.Outcome == finding.OutcomePending && a.Lead == nil && a.Stop == nil && r.AwaitsOnlyCheckpoints()
	return s.IsOnlyPending || lacksCheckpoint
}

// IsOnlyPending takes the argument of Verdict. It reports whether nothing is worse than that some groups wait for work which is
// under way. A standing warning of duplicates must not hide them, since they are why a failover has to wait.
func (a *Answer) IsOnlyPending(isConfirmed bool) bool {
	isWorse := func(row Row) bool {
		waitsBesideWarning := row.Harm == IsWaiting && row.Finding != nil && row.Finding.IsBackground
		costsOnlyDuplicates := row.State == Degraded && (row.Harm == HasExcessDuplicates && !row.isAtRisk || waitsBesideWarning)
		return row.State != Pending && !costsOnlyDuplicates && (row.isAtRisk || row.State != OK && row.State != Neutral)
	}
	isPending := func(row Row) bool { return row.State == Pending }
	mayHarmGroups := func(f *finding.Finding) bool { return !f.IsBackground || f.IsInconclusive() }
	return isConfirmed && slices.ContainsFunc(a.Rows, isPending) && !slices.ContainsFunc(a.Rows, isWorse) && !slices.ContainsFunc(a.Faults, mayHarmGroups)
}

// HoldsUpFlow reports whether a finding is the one cause of all that groups suffer at once.
func (a *Answer) HoldsUpFlow(f *finding.Finding) bool { return isOfWholeFlow(f) && a.RowOf(f) != nil }

func isOfWholeFlow(f *finding.Finding) bool {
	return f.Subject.Group == "" && f.Subject.Topic == "" || f.Code == codes.GroupOffsetSyncDisabled
}

// outranksSuspectedStop reports whether something is known that is worse than a stop, or may be its cause. A standing
// warning must not hide a new stop.
func (a *Answer) outranksSuspectedStop(findings []finding.Finding) bool {
	for i := range findings {
		f := &findings[i]
		mayBeCause := f.ComesFirst || f.Code == codes.TroubleInLog || f.Subject.Connector != "" || a.HoldsUpFlow(f)
		row := a.RowOf(f)
		harmsMore := row != nil && row.Harm < HasStopped && row.Harm != MayLoseRecords && f.Kind != finding.KindQuestion
		isWorse := f.Severity == finding.Error || harmsMore
		if f.IsAboutConnection() || f.Severity > finding.Info && (mayBeCause || isWorse) {
			return true
		}
	}
	return false
}
