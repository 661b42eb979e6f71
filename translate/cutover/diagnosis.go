package cutover

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// returnFlowCodes are the diagnostic checks that apply to a return flow, which replicates records back for a failback.
// Such a flow starts in the middle of its topics and syncs no group offsets.
var returnFlowCodes = []finding.Code{codes.ClusterUnreachable, codes.AuthenticationFailed, codes.EvidenceDenied, codes.SourceConnectorNotWorking, codes.RecordsRejected, codes.AbortedRecordsReplicated, codes.SameCluster, codes.FailbackReinjects}

// diagnose runs the checks of the diagnose command on the flow that replicates the wave's records to its target, and
// returns the findings that are obstacles. It adds the notes and the cost of a failover to ready.
func (r *route) diagnose(ctx context.Context, ready *Readiness, view *sourceView) ([]Obstacle, error) {
	s := r.sessionFor(ready.Groups)
	defer s.Close()
	isFirst := r.previous == nil && len(ready.Groups) > 0
	if needsFlow := r.previous == nil || ready.usesReturnFlow; !needsFlow || !r.selectOwnFlow(s) {
		return nil, nil
	}
	s.Request.AllReplicatedTopics = true
	o := r.Diagnosis
	o.LoadEngineOptions = func() (engine.Options, error) {
		options, err := r.Diagnosis.LoadEngineOptions()
		if options.MeasureLag = true; !isFirst {
			options.OnlyCodes = returnFlowCodes
		}
		return options, err
	}
	result, err := diagnose.Run(ctx, s, o)
	if err != nil {
		return nil, err
	}
	if len(r.wave.Selection.Groups) > 0 { // naming a group says where it lives
		result.Report.Findings = slices.DeleteFunc(result.Report.Findings, func(f finding.Finding) bool { return f.Code == codes.GroupHomeUnknown })
	}
	obstacles, notes := diagnosisObstacles(result.Report, isFirst)
	if !isFirst { // a return flow that is starting looks like that, and the plan shows whether records are missing
		obstacles = slices.DeleteFunc(obstacles, func(o Obstacle) bool { return o.ID == codes.NoKnownCause.String() })
	}
	if ready.Notes = append(ready.Notes, notes...); isFirst {
		sum := result.Report.Summary
		ready.Failover = &FailoverCost{
			Text:           sum.Text,
			ResumingGroups: sum.ResumingGroups,
			Duplicates:     sum.Duplicates,
			Unreplicated:   sum.Unreplicated,
		}
		namesLoss := sum.Outcome == finding.OutcomeSkipsRecords || sum.Outcome == finding.OutcomeRecordsMissing
		if !namesLoss && (sum.ResumingGroups == 0 || sum.ResumingGroups < sum.ExpectedGroups) {
			ready.Failover.Headline = sum.Headline
		}
		consumed := view.setOf(slices.Collect(maps.Keys(view.topicsOf)), ready.Topics).Topics
		for _, t := range result.Report.LagByTopic() {
			if !sortedContains(consumed, t.Topic) && !r.isInOtherWave(t.Topic) {
				ready.UnconsumedTopics = append(ready.UnconsumedTopics, t.Topic)
			}
		}
		slices.Sort(ready.UnconsumedTopics)
	}
	return obstacles, nil
}

func (r *route) isInOtherWave(topic string) bool {
	return slices.ContainsFunc(r.waves, func(w *history.Wave) bool {
		_, found := slices.BinarySearchFunc(w.Moves[0].Topics, topic, func(t history.TopicMove, name string) int { return cmp.Compare(t.Topic, name) })
		return found && w != r.wave
	})
}

// diagnosisObstacles converts the findings of a diagnosis into obstacles and notes. Every error is an obstacle, so that
// a flow that diagnose reports as BROKEN is never ready. So are the warnings about records, excluded groups and
// connections.
func diagnosisObstacles(r *finding.Report, ranAllChecks bool) (obstacles []Obstacle, notes []string) {
	lacksRecords := slices.ContainsFunc(r.Partitions, func(p finding.PartitionResult) bool { return p.Outcome == finding.OutcomeRecordsMissing })
	for _, f := range r.Findings {
		isAboutRecords := f.Stage == finding.StageReplication || slices.Contains([]finding.Code{
			codes.GroupTopicFilteredOut, codes.ACLMissing, codes.TargetRetentionShorter, codes.TargetKeepsLess,
		}, f.Code) || f.Slug == slugs.NoStandbyOffset && lacksRecords || slices.ContainsFunc(f.Consequences, isReplicationProblem)
		switch {
		case f.Severity == finding.Info:
		case f.Slug == slugs.NoStandbyOffset && !isAboutRecords: // the move sets these offsets
		case f.Slug == slugs.GroupAwayFromHome: // noteResidents names these groups, also for a move that is not diagnosed
		case f.Code == codes.ApplicationACLMissing: // accessObstacles makes the same comparison, for the wave
		case f.Severity == finding.Error || isAboutRecords || f.Code == codes.GroupFilteredOut || finding.IsConnectionCode(f.Code):
			o := obstacleOf(&f, modeOf(r))
			o.IsAcceptable, o.IsFailoverOnly = true, !isAboutRecords && (f.Stage == finding.StageCheckpoints || f.Stage == finding.StageCommit)
			obstacles = append(obstacles, o)
		default:
			notes = append(notes, f.CodeText+": "+f.Cause)
		}
	}
	for _, s := range r.Stages {
		if ranAllChecks && s.Stage == finding.StageReplication && s.Status == "unknown" && len(obstacles) == 0 {
			obstacles = append(obstacles, Obstacle{
				ID:           UnknownReplication,
				Title:        "Replication could not be checked",
				Cause:        "it is unknown whether all records are being replicated, although " + s.Text,
				Fix:          textFix("If MirrorMaker 2 has just started, try again in a minute. Otherwise mm2doctor diagnose -v shows what is unknown."),
				IsAcceptable: true,
				IsUnknown:    true,
			})
		}
	}
	return obstacles, notes
}

// isReplicationProblem reports whether a finding that is listed under its cause warns about the replication of records.
func isReplicationProblem(effect finding.RelatedFinding) bool {
	info := finding.LookupSlug(effect.Slug)
	return effect.Severity >= finding.Warning && info != nil && info.Stage == finding.StageReplication
}

func modeOf(r *finding.Report) mm2.DeploymentMode {
	if len(r.Flows) == 0 {
		return ""
	}
	return r.Flows[0].Mode
}
