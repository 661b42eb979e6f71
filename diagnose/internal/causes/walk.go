package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
)

// This file proposes what the walk of a flow has found as the explanation of the symptoms that follow from it.

// symptomsOfStep has the codes that report the missing trace of a step. An unmet need gets the first, unless it is an ACL.
func symptomsOfStep(id steps.ID) []finding.Code {
	switch id {
	case steps.CreateSyncsTopic:
		return []finding.Code{codes.OffsetSyncsMissing}
	case steps.ListTopics, steps.CreateTargetTopics:
		return []finding.Code{codes.TopicNotReplicated, codes.PartitionInNoTask}
	case steps.AddPartitions:
		return []finding.Code{codes.PartitionCountDiffers}
	case steps.Fetch, steps.Produce:
		return []finding.Code{codes.ReplicationStalled, codes.ReplicationLagging}
	case steps.WriteSyncs:
		return []finding.Code{codes.NoSyncForPartition, codes.OffsetSyncStale}
	case steps.CreateCheckpointsTopic:
		return []finding.Code{codes.CheckpointsMissing}
	case steps.ListGroups:
		return []finding.Code{codes.GroupWithoutCheckpoint, codes.GroupNotYetDiscovered}
	case steps.ReadSyncs, steps.WriteCheckpoints:
		return []finding.Code{codes.CheckpointsEmpty, codes.GroupWithoutCheckpoint, codes.StoreLoadFailed, codes.CheckpointConnectorNotWorking}
	case steps.Commit:
		return []finding.Code{codes.TargetBehindCheckpoint}
	case steps.StoreOffsets, steps.ReportStatus:
		return []finding.Code{codes.InternalTopicFragile}
	}
	return []finding.Code{codes.SourceConnectorNotWorking, codes.FlowNotFound}
}

// misleadingCodes say that the flow uses other clusters or topic names than those that the walk has looked at.
var misleadingCodes = []finding.Code{
	codes.ClusterUnreachable, codes.AuthenticationFailed, codes.NotMM2, codes.SameCluster, codes.LocationMismatch,
	codes.OffsetSyncsWrongAlias, codes.CheckpointsOnWrongCluster, codes.CheckpointTopicUnknown,
}

// codesOfNeed has the checks that watch a need also while its step works, and so know more about it.
var codesOfNeed = map[steps.Kind][]finding.Code{
	steps.Leaders:         {codes.PartitionLeaderless},
	steps.InSyncReplicas:  {codes.RecordsRejected, codes.InternalTopicFragile},
	steps.AcceptedRecords: {codes.RecordsRejected},
	steps.FreeName:        {codes.RecordsRejected},
}

func (e *explainer) explainByWalk(f *flow.Flow) {
	isMisleading := func(c *candidate) bool {
		fd := c.finding
		isOfFlow := c.subject.Flow == f || fd.Subject.Cluster == f.Source || fd.Subject.Cluster == f.Target
		namesDiffer := fd.Code == codes.ConfigNotInForce && topicNamingDiffers(c, nil) || fd.Slug == slugs.SourceTargetExchanged
		return isOfFlow && fd.Severity > finding.Info && (namesDiffer || slices.Contains(misleadingCodes, fd.Code))
	}
	if e.model.IsFromPaste() || standing.Of(f).Departure.Stop == standing.Retired || slices.ContainsFunc(e.candidates, isMisleading) {
		return
	}
	w := walk.Of(f)
	cause, exit := w.Cause(), e.findLoggedExit(f)
	if len(cause) > 0 && cause[0].Step.ID.IsOfCheckpointConnector() && standing.Of(f).Judged == standing.ByRecordsAlone {
		cause = nil
	}
	switch {
	case len(cause) > 0 && (exit == nil || !cause[0].MayBeAllowed):
		lead := e.reportUnmetNeed(f, cause)
		if exit != nil && lead != nil {
			lead.finding.Log = exit.finding.Log
		}
	case exit != nil:
		e.proposeFailedStep(exit, steps.CreateStorage, nil)
	case w.IsWorkerDown():
		e.reportUnstartedWorker(f, w)
	}
}

// findLoggedExit returns the finding that quotes the error with which the worker's process ended, or nil.
func (e *explainer) findLoggedExit(f *flow.Flow) *candidate {
	if !walk.Of(f).IsWorkerDown() {
		return nil
	}
	for _, g := range e.groupLogErrors(f) {
		if g.Stops == mm2.StoppedWorker && !g.IsOver {
			quote := g.Quote(f)
			return e.findCandidate(f, func(fd *finding.Finding) bool { return fd.Log == quote })
		}
	}
	return nil
}

// reportUnmetNeed returns nil if it leaves the need to a check.
func (e *explainer) reportUnmetNeed(f *flow.Flow, cause walk.Results) *candidate {
	need, first := worker.UnmetNeed{Flow: f, Results: cause}, cause[0]
	isOfCheck := func(fd *finding.Finding) bool {
		return fd.Severity == finding.Error && slices.Contains(codesOfNeed[first.Kind], fd.Code)
	}
	if first.Step.Role != steps.WorkerStart && e.findCandidate(f, isOfCheck) != nil {
		return nil
	}
	var lead *candidate
	reported := lists.Filter(e.candidates, func(c *candidate) bool { return c.subject.Flow == f && need.IsReportedBy(c.problem) })
	if len(reported) > 0 && (reported[0].finding.Severity == finding.Error || first.MayBeHarmless || first.MayBeAllowed) {
		lead = reported[0]
	} else {
		lead = e.add(&check.Check{Code: codeOfUnmet(first), Granularity: finding.PerFlow}, flow.CheckSubject{Flow: f}, need)
		for _, c := range reported {
			c.explanations = append(c.explanations, explanation{strength: failedStep, origin: lead})
		}
		if !f.IsKafkaOrMM2InternalTopic(first.SourceTopic) {
			lead.finding.Subject.Topic = first.SourceTopic
		}
	}
	if first.MayBeHarmless {
		lead.isUnmetNeed, lead.mayBeHarmless = true, true
	} else {
		e.proposeFailedStep(lead, first.Step.ID, cause)
	}
	return lead
}

func codeOfUnmet(r walk.Result) finding.Code {
	switch {
	case r.Kind != steps.ACL:
		return symptomsOfStep(r.Step.ID)[0]
	case r.Step.ID == steps.Commit:
		return codes.GroupOffsetCommitDenied
	}
	return codes.ACLMissing
}

// proposeFailedStep proposes a finding as the cause of the symptoms of a failed step, and of the steps after it.
func (e *explainer) proposeFailedStep(lead *candidate, failed steps.ID, cause walk.Results) {
	lead.isUnmetNeed = len(cause) > 0
	stop := walk.Of(lead.subject.Flow).Stop()
	isFirst := failed <= steps.WriteSyncs || stop == nil || stop.ID > steps.WriteSyncs
	lead.stopsFirstStep = isFirst && lead.finding.Subject.Group == "" // the other groups do not wait for one
	isHeldUp := heldUpBy(failed, cause)
	for _, c := range e.candidates {
		if c == lead || c.cause != nil || c.subject.Flow != lead.subject.Flow || !isHeldUp(c) {
			continue
		}
		if isSibling := c.check == lead.check && c.check.Granularity > finding.PerFlow; !isSibling {
			c.explanations = append(c.explanations, explanation{strength: failedStep, origin: lead})
		}
	}
}

// heldUpBy returns a test for the findings that a failed step explains.
func heldUpBy(failed steps.ID, cause walk.Results) func(*candidate) bool {
	var symptoms []finding.Code
	for id := failed; id <= steps.Commit; id++ {
		symptoms = append(symptoms, symptomsOfStep(id)...)
	}
	isNamed, isFlowWide := map[string]bool{}, len(cause) == 0
	for _, r := range cause {
		isNamed[cmp.Or(r.SourceTopic, r.Name)] = true
		isFlowWide = isFlowWide || r.SourceTopic == "" && r.On != steps.SourceGroup && r.On != steps.TargetGroup
	}
	isDenial := len(cause) > 0 && cause[0].Kind == steps.ACL
	return func(c *candidate) bool {
		fd, f := c.finding, c.subject.Flow
		switch {
		case fd.Code == codes.ACLMissing:
			return isDenial && fd.Kind == mm2log.KindCauseKnown // it only quotes the log
		case failed.Step().Role == steps.WorkerStart:
			return slices.Contains(symptoms, fd.Code) || fd.Code == codes.TroubleInLog
		case fd.Code == codes.SourceConnectorNotWorking || fd.Code == codes.CheckpointConnectorNotWorking:
			return failed == steps.StartTasks && activity.PausedOrStoppedState(f, flow.SourceConnectorClass) == "" // otherwise its own error says why
		case fd.Code == codes.TopicNotReplicated || fd.Code == codes.PartitionCountDiffers || fd.Code == codes.CheckpointsMissing:
			return slices.Contains(symptoms, fd.Code) && (isNamed[fd.Subject.Topic] || failed == steps.CreateCheckpointsTopic)
		}
		blocksTask := failed != steps.ListTopics && failed <= steps.Produce && fd.Stage == finding.StageReplication
		isCovered := isFlowWide || blocksTask || isNamed[fd.Subject.Topic] || isNamed[fd.Subject.Group]
		return isCovered && slices.Contains(symptoms, fd.Code)
	}
}

// reportUnstartedWorker reports a worker that has never run a connector, if no finding says so yet.
func (e *explainer) reportUnstartedWorker(f *flow.Flow, w walk.Walk) {
	stop := w.Stop()
	var tested walk.Results
	for _, v := range w {
		tested = append(tested, v.Results...)
	}
	saysSo := func(fd *finding.Finding) bool {
		return slices.Contains(symptomsOfStep(stop.ID), fd.Code) || fd.Code == codes.PodNotRunning
	}
	isUnstartedConnect := f.Mode == mm2.ModeConnect && stop.ID == steps.CreateStorage
	areStatesRead := f.Tasks.Known() || len(f.Workers) > 0 && (f.ConnectURL != "" || isUnstartedConnect)
	if _, hasRun := activity.LastActivity(f); hasRun || !areStatesRead || f.Syncs.Unknown() || e.findCandidate(f, saysSo) != nil {
		return
	}
	fd := &finding.Finding{
		Code:          codes.SourceConnectorNotWorking,
		Title:         finding.TitleOfUnstartedWorker,
		Slug:          slugs.MM2NotRunning,
		Cause:         "no connector has run; the worker was not started, or has not finished its start",
		IfUnexplained: tested.Summary(),
		Consequence:   "Neither records nor offsets are replicated.",
	}
	if e.findCandidate(f, func(fd *finding.Finding) bool { return fd.Severity == finding.Error }) == nil {
		fd.Kind = finding.KindTransient
	}
	if activity.IsInFirstStart(f) {
		fd.Cause += ". Run again with --observe 1m to find out which"
	}
	fd.AddEvidence("step", stop.Action)
	fd.Confirm(repair.ConnectorStatusCommand(f, flow.SourceConnectorClass))
	text := "Start the worker, unless it is starting. If it exits or hangs, diagnose again with its log."
	fixes := repair.SearchLogFix(flow.SourceConnectorClass, text, repair.RestartToFirstCommitMs(f), repair.DiagnoseWithLogStep(f))
	fixes[0].Effects = repair.OnFlow(gate.Start, f)
	e.proposeFailedStep(e.addOfLog(flow.CheckSubject{Flow: f}, check.Prebuilt(fd, fixes)), stop.ID, nil)
}

// StageOfStep returns the stage of the findings that report a step's failure.
func StageOfStep(id steps.ID) finding.Stage { return finding.LookupCode(symptomsOfStep(id)[0]).Stage }
