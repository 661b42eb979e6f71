package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// returnFlowCodes are the diagnostic checks that apply to a return flow, which replicates records back for a failback.
// Such a flow starts in the middle of its topics and syncs no group offsets.
var returnFlowCodes = []finding.Code{
	codes.ClusterUnreachable,
	codes.AuthenticationFailed,
	codes.EvidenceDenied,
	codes.SourceConnectorNotWorking,
	codes.RecordsRejected,
	codes.AbortedRecordsReplicated,
	codes.SameCluster,
	codes.FailbackReinjects,
}

// checkFlow returns the obstacles that a diagnosis finds in the flow which replicates the wave's records to the target. On the
// groups' first move, it also sets the cost of a failover and the topics that no group consumes.
func (r *route) checkFlow(ctx context.Context, found *checkResult, view *sourceView) ([]Obstacle, error) {
	report, err := r.readDiagnosis(ctx, found.Groups, found.usesReturnFlow)
	if report == nil {
		return nil, err
	}
	obstacles, notes := r.flowObstacles(report, found.Groups)
	found.note(notes...)
	if r.isFirstMove(found.Groups) {
		found.Failover = failoverCostOf(report)
		found.UnconsumedTopics = r.topicsInNoWave(report, view.usedTopics(found.Topics))
	}
	return obstacles, nil
}

// isFirstMove reports whether the move takes groups that no move has brought to its source.
func (r *route) isFirstMove(groups []string) bool { return r.previous == nil && len(groups) > 0 }

// readDiagnosis runs the checks of the diagnose command on the flow in the move's direction. It returns nil if the move needs no
// such flow, or the input lacks it.
func (r *route) readDiagnosis(ctx context.Context, groups []string, usesReturnFlow bool) (*finding.Report, error) {
	fork := r.sessionFor(groups)
	defer fork.Close()
	needsFlow := r.previous == nil || usesReturnFlow
	if !needsFlow || !r.selectOwnFlow(fork) {
		return nil, nil
	}
	fork.Request.AllReplicatedTopics = true
	result, err := diagnose.Run(ctx, fork, r.diagnosisOptions(r.isFirstMove(groups)))
	if err != nil {
		return nil, err
	}

	report := result.Report
	if len(r.wave.Selection.Groups) > 0 { // naming a group says where it lives
		report.Findings = filter(report.Findings, func(f finding.Finding) bool { return f.Code != codes.GroupHomeUnknown })
	}
	return report, nil
}

// flowObstacles returns the obstacles and notes that a diagnosis of the move's flow has for the groups.
func (r *route) flowObstacles(report *finding.Report, groups []string) (obstacles []Obstacle, notes []string) {
	obstacles, notes = diagnosisObstacles(report, r.isFirstMove(groups))
	if !r.isFirstMove(groups) {
		// A return flow that is starting looks like a fault without a cause. The plan shows if records are missing.
		obstacles = filter(obstacles, func(o Obstacle) bool { return o.ID != codes.NoKnownCause.String() })
	}
	return obstacles, notes
}

// diagnosisOptions returns r.Diagnosis with the measuring of replication lag switched on. Unless runsAllChecks is set,
// the checks are limited to returnFlowCodes.
func (r *route) diagnosisOptions(runsAllChecks bool) diagnose.Options {
	o := r.Diagnosis
	o.LoadEngineOptions = func() (engine.Options, error) {
		options, err := r.Diagnosis.LoadEngineOptions()
		options.MeasureLag, options.IsForMove = true, true
		if !runsAllChecks {
			options.OnlyCodes = returnFlowCodes
		}
		return options, err
	}
	return o
}

// failoverCostOf returns what losing the source now would cost, according to the summary of a diagnosis.
func failoverCostOf(report *finding.Report) *FailoverCost {
	sum := report.Summary
	cost := &FailoverCost{
		Text:           sum.Text,
		ResumingGroups: sum.ResumingGroups,
		Duplicates:     sum.Duplicates,
		Unreplicated:   sum.Unreplicated,
	}
	namesLoss := sum.Outcome == finding.OutcomeSkipsRecords || sum.Outcome == finding.OutcomeRecordsMissing
	wouldAllResume := sum.ResumingGroups > 0 && sum.ResumingGroups >= sum.ExpectedGroups
	if !namesLoss && !wouldAllResume {
		cost.Headline = sum.Headline
	}
	return cost
}

// topicsInNoWave returns the replicated topics that are neither among the used ones nor part of another wave, sorted.
func (r *route) topicsInNoWave(report *finding.Report, used []string) (topics []string) {
	topics = lists.Map(report.LagByTopic(), func(t finding.TopicLag) string { return t.Topic })
	for _, w := range r.waves {
		if w != r.wave && !w.KindAmong(r.waves, w.Moves[0]).IsDrill() {
			taken, _ := history.TopicNames(w.Moves[0].Topics)
			topics = without(topics, taken)
		}
	}
	slices.Sort(topics)
	return without(topics, used)
}

// diagnosisObstacles converts the findings of a diagnosis into obstacles and notes. Every error is an obstacle, so that
// a flow that diagnose reports as BROKEN is never ready. So are the warnings about records, excluded groups and
// connections.
func diagnosisObstacles(r *finding.Report, ranAllChecks bool) (obstacles []Obstacle, notes []string) {
	lacksRecords := slices.ContainsFunc(r.Partitions, func(p finding.PartitionResult) bool {
		return p.Outcome == finding.OutcomeRecordsMissing
	})
	for _, f := range r.Findings {
		isAboutRecords := concernsRecords(&f) || f.Slug == slugs.NoStandbyOffset && lacksRecords
		isGraveWarning := isAboutRecords || f.Code == codes.GroupFilteredOut || finding.IsConnectionCode(f.Code)
		switch {
		case f.Severity == finding.Info:
		case f.Slug == slugs.NoStandbyOffset && !isAboutRecords: // the move sets these offsets
		case f.Slug == slugs.GroupAwayFromHome: // residentsNotes names these groups, also without a diagnosis
		case f.Code == codes.DrillUnderWay: // the move waits for the test consumers, and rewinds their offsets
		case f.Code == codes.ApplicationACLMissing: // checkAccess makes the same comparison, for the wave
		case f.Severity == finding.Error || isGraveWarning:
			isAboutOffsets := f.Stage == finding.StageCheckpoints || f.Stage == finding.StageCommit
			o := obstacleOf(&f, modeOf(r))
			o.IsAcceptable = true
			o.IsFailoverOnly = isAboutOffsets && !isAboutRecords
			obstacles = append(obstacles, o)
		default:
			notes = append(notes, f.CodeText+": "+f.Cause)
		}
	}

	if ranAllChecks && len(obstacles) == 0 {
		obstacles = uncheckedReplicationObstacle(r)
	}
	return obstacles, notes
}

// uncheckedReplicationObstacle returns an obstacle if the diagnosis could not tell whether records are replicated.
func uncheckedReplicationObstacle(r *finding.Report) []Obstacle {
	const advice = "If MirrorMaker 2 has just started, try again in a minute. " +
		"Otherwise mm2doctor diagnose -v shows what is unknown."
	for _, s := range r.Stages {
		if s.Stage == finding.StageReplication && s.Status == "unknown" {
			return []Obstacle{{
				ID:           UnknownReplication,
				Title:        "Replication could not be checked",
				Cause:        "it is unknown whether all records are being replicated, although " + s.Text,
				Fix:          textFix(advice),
				IsAcceptable: true,
				IsUnknown:    true,
			}}
		}
	}
	return nil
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

// modeOf returns how MirrorMaker 2 is deployed for the report's first flow, or "" if the report has no flow.
func modeOf(r *finding.Report) mm2.DeploymentMode {
	if len(r.Flows) == 0 {
		return ""
	}
	return r.Flows[0].Mode
}
