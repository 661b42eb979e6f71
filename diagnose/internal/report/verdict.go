package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// summarizeVerdict counts the report's findings, and sets its verdict and first broken stage.
func summarizeVerdict(model *flow.Model, r *finding.Report) {
	s, groups := &r.Summary, map[string]bool{}
	for i := range r.Partitions {
		groups[r.Partitions[i].Group] = true
	}
	s.FirstBrokenStage, s.Groups, s.Partitions, s.NotChecked = finding.StageNone, len(groups), len(r.Partitions), len(r.NotChecked)
	isInDoubt := r.SuspectedStop != nil || r.PastedInputs.IsOffline() && r.PastedInputs.HasMissingData() || hasUnknownFact(r)
	for i := range r.Findings {
		f := &r.Findings[i]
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
	isProven := isProvenHealthy(model, r)
	s.HasJudgedNothing = s.ExpectedGroups == 0 && !isProven
	s.HasOnlyExcludedGroups = s.HasJudgedNothing && (len(r.SkippedGroups) > 0 || s.HasNamedGroups)
	a := answer.Of(r)
	isConfirmed := isProven && !isInDoubt
	s.Verdict, s.IsOnlyPending, s.HasGroupAtRisk = a.Verdict(isConfirmed), a.IsOnlyPending(isConfirmed), a.HasGroupAtRisk()
	moveForward(r.Findings, a.Lead)
}

func hasUnknownFact(r *finding.Report) bool {
	return slices.ContainsFunc(r.Stages, func(stage finding.StageStatus) bool { return stage.Status == finding.StageUnknown }) ||
		slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.IsInconclusive() })
}

// moveForward makes a finding the first of its severity, for those who read only the first. lead may be nil.
func moveForward(findings []finding.Finding, lead *finding.Finding) {
	for i := range findings {
		if &findings[i] == lead {
			moved := *lead
			first := slices.IndexFunc(findings, func(f finding.Finding) bool { return f.Severity == moved.Severity })
			copy(findings[first+1:], findings[first:i])
			findings[first] = moved
			return
		}
	}
}
