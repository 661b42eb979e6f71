package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// summarizeVerdict counts the findings, and sets the verdict and the first broken stage. s must have the outcomes of the groups.
func summarizeVerdict(s *finding.Summary, model *flow.Model, b *body, a *answer.Answer) {
	groups := map[string]bool{}
	for i := range b.Partitions {
		groups[b.Partitions[i].Group] = true
	}
	s.FirstBrokenStage, s.Groups, s.Partitions, s.NotChecked = finding.StageNone, len(groups), len(b.Partitions), len(b.NotChecked)
	isInDoubt := b.SuspectedStop != nil || b.PastedInputs.IsOffline() && b.PastedInputs.HasMissingData() || b.hasUnknownFact()
	for i := range b.Findings {
		f := &b.Findings[i]
		switch f.Severity {
		case finding.Error:
			s.Errors++
		case finding.Warning:
			s.Warnings++
		default:
			s.Infos++
		}
		isEarlier := s.FirstBrokenStage == finding.StageNone || f.Stage < s.FirstBrokenStage
		if f.Severity == finding.Error && !f.IsInconclusive() && f.Stage != finding.StageNone && isEarlier {
			s.FirstBrokenStage = f.Stage
		}
	}
	s.HasNamedGroups = len(model.Snap.Scope.Groups) > 0
	isProven := isProvenHealthy(s, model, b)
	s.HasJudgedNothing = s.ExpectedGroups == 0 && !isProven
	s.HasOnlyExcludedGroups = s.HasJudgedNothing && (len(b.SkippedGroups) > 0 || s.HasNamedGroups)
	isConfirmed := isProven && !isInDoubt
	s.Verdict, s.IsOnlyPending, s.HasGroupAtRisk = a.Verdict(isConfirmed), a.IsOnlyPending(isConfirmed), a.HasGroupAtRisk()
}

// isProvenHealthy reports whether every checked group would resume correctly or is making progress, and MirrorMaker 2 was seen running.
func isProvenHealthy(s *finding.Summary, model *flow.Model, b *body) bool {
	switch {
	case slices.ContainsFunc(b.Flows, finding.FlowInfo.MayLackRecords):
		return false
	case s.ExpectedGroups == 0 && needsNoGroups(model, b):
		return true
	case s.ExpectedGroups == 0: // no group is expected to fail over; that is healthy only if the user chose to ignore a finding
		return hasAcceptedRow(b) || hasAnsweredType(model)
	case outcome.Rank(s.Outcome) > outcome.Rank(finding.OutcomeDuplicates): // those have their warning
		return false
	case b.PastedInputs.IsOffline(): // pasted output cannot show progress, so a pending partition does not count as healthy
		isPending := func(row finding.PartitionResult) bool { return row.Status.State == finding.PartitionPending }
		return !finding.IsAnyStalled(b.Partitions) && !slices.ContainsFunc(b.Partitions, isPending)
	}
	return !finding.IsAnyStalled(b.Partitions) && !slices.ContainsFunc(b.Flows, func(f finding.FlowInfo) bool {
		mayBeStopped := f.SignOfStop != "" || f.LastActivity == nil && f.Running != finding.ProcessRunning
		return mayBeStopped && slices.ContainsFunc(b.Groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name })
	})
}
