package obstacle

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// OfFlow returns the obstacles and notes that a diagnosis of the move's flow has for the groups.
func OfFlow(s *situation.Situation, report *finding.Report, groups []string) (obstacles []cutover.Obstacle, notes []string) {
	obstacles, notes = OfDiagnosis(report, s.IsFirstMove(groups))
	if !s.IsFirstMove(groups) {
		// A return flow that is starting looks like a fault without a cause. The plan shows if records are missing.
		obstacles = nameset.Filter(obstacles, func(o cutover.Obstacle) bool { return o.ID != codes.NoKnownCause.String() })
	}
	return obstacles, notes
}

// OfDiagnosis converts the findings of a diagnosis into obstacles and notes. Every error is an obstacle, unless the
// move itself makes up for it. So are the warnings about records, excluded groups and connections.
func OfDiagnosis(r *finding.Report, ranAllChecks bool) (obstacles []cutover.Obstacle, notes []string) {
	lacksRecords := slices.ContainsFunc(r.Partitions, func(p finding.PartitionResult) bool {
		return p.Outcome == finding.OutcomeRecordsMissing
	})
	for _, f := range r.Findings {
		isAboutRecords := concernsRecords(&f) || f.Slug == slugs.NoStandbyOffset && lacksRecords
		isGraveWarning := isAboutRecords || f.Code == codes.GroupFilteredOut || finding.IsConnectionCode(f.Code)
		switch {
		case f.Severity == finding.Info:
		case f.Slug == slugs.NoStandbyOffset && !isAboutRecords: // the move sets these offsets
		case f.Code == codes.GroupOffsetSyncDisabled && !isAboutRecords: // and these; note.FailoverCost says what a failover would lack
		case f.Slug == slugs.GroupAwayFromHome: // note.Residents names these groups, also without a diagnosis
		case f.Code == codes.DrillUnderWay: // the move waits for the test consumers, and rewinds their offsets
		case f.Code == codes.ApplicationACLMissing: // check.checkAccess makes the same comparison, for the wave
		case f.Severity == finding.Error || isGraveWarning:
			isAboutOffsets := f.Stage == finding.StageCheckpoints || f.Stage == finding.StageCommit
			o := OfFinding(&f, ModeOf(r))
			o.IsAcceptable = true
			o.IsFailoverOnly = isAboutOffsets && !isAboutRecords
			obstacles = append(obstacles, o)
		default:
			notes = append(notes, f.CodeText+": "+f.Cause)
		}
	}

	if ranAllChecks && len(obstacles) == 0 {
		obstacles = uncheckedReplication(r)
	}
	return obstacles, notes
}

// concernsRecords reports whether a finding, or one that it causes, means that the target may lack records.
func concernsRecords(f *finding.Finding) bool {
	switch f.Code {
	case codes.GroupTopicFilteredOut, codes.ACLMissing, codes.TargetRetentionShorter, codes.TargetKeepsLess:
		return true
	}
	return f.Stage == finding.StageReplication || slices.ContainsFunc(f.Consequences, isReplicationProblem)
}

// isReplicationProblem reports whether a finding that is listed under its cause warns about the replication of records.
func isReplicationProblem(effect finding.RelatedFinding) bool {
	info := finding.LookupSlug(effect.Slug)
	return effect.Severity >= finding.Warning && info != nil && info.Stage == finding.StageReplication
}

// WithoutRefutedByPlan removes, in place, the obstacles of a diagnosis that do not hold for the move that p plans.
func WithoutRefutedByPlan(s *situation.Situation, obstacles []cutover.Obstacle, p *plan.Plan) []cutover.Obstacle {
	if slices.ContainsFunc(p.Groups, func(g plan.Group) bool { return g.Persistence.IsPrevented }) {
		// The operator has switched off the sync for these groups, as the fix of MM2D-710 says.
		obstacles = slices.DeleteFunc(obstacles, func(o cutover.Obstacle) bool { return o.IsFailoverOnly })
	}
	return slices.DeleteFunc(obstacles, func(o cutover.Obstacle) bool { return isCausedByOtherParts(s, o) })
}

// isCausedByOtherParts reports whether an obstacle says only that groups have consumers on the target, where other parts of
// them run. The move waits for those to stop.
func isCausedByOtherParts(s *situation.Situation, o cutover.Obstacle) bool {
	isAboutMembers := o.ID == codes.GroupActiveOnTarget.String() || o.ID == codes.ReadsAnotherTopic.String()
	hasNoOtherPart := func(id string) bool { return len(s.KeptTopics[id]) == 0 }
	return isAboutMembers && len(o.Groups) > 0 && !slices.ContainsFunc(o.Groups, hasNoOtherPart)
}
