package replication

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var unassigned = check.Check{Code: codes.PartitionInNoTask, Granularity: finding.PerPartition, OptionalFacts: finding.LogMessages | finding.TopicConfigs,
	Applies: flow.MayBeReplicatedPartition, Run: findUnassigned, Fixes: fixAssignment}

var reconfigurationFails = check.Check{Code: codes.PartitionInNoTask, Granularity: finding.PerFlow, OptionalFacts: finding.LogMessages | finding.TopicConfigs, Run: findFailedReconfiguration, Fixes: fixAssignment}

const kindFollower = "follower"

// followerError returns the log's error that a worker other than the leader could not publish new task configurations.
func followerError(f *flow.Flow) (snapshot.LogError, bool) {
	errors := f.SourceTaskErrors()
	if i := slices.IndexFunc(errors, func(e snapshot.LogError) bool {
		return mm2.IsFollowerUnableToReconfigure(e.Text) && (e.Task == "" || f.ConnectorOfTask(e.Task) != "" || f.Model.IsFromPaste())
	}); i >= 0 {
		return errors[i], true
	}
	return snapshot.LogError{}, false
}

const followerCause = "a connector runs on a worker that is not the leader and cannot reach the leader's REST server, so it cannot change its tasks"

// findFailedReconfiguration reports that error of the log, unless findUnassigned reports it with the partitions that it affects.
func findFailedReconfiguration(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	e, failed := followerError(f)
	if !failed {
		return nil
	}
	for _, partition := range model.CheckSubjects(finding.PerPartition) {
		if partition.Flow == f && flow.MayBeReplicatedPartition(model, partition) && findUnassigned(model, partition) != nil {
			return nil
		}
	}
	severity := finding.Warning // the worker retries, and no partition is seen to be affected
	if model.IsFromPaste() && e.Count > 1 {
		severity = finding.Error
	}
	return &finding.Finding{Severity: severity, Kind: kindFollower, Log: quoteError(e), Observed: finding.NamedValues{{Name: "exception", Value: e.Exception}},
		Cause:           followerCause,
		Consequence:     "While this lasts, new topics, partitions and groups are assigned to no task, so they are not replicated.",
		ConfirmCommands: []finding.SuggestedCommand{repair.ShowAssignedPartitionsCommand(f)}}
}

// findUnassigned reports a partition with records that no source task has, although the connector has had time to discover it.
func findUnassigned(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	f := s.Flow
	if s.Row.IsInSourceTask().ValueOr(true) || !s.Row.TargetPartition().Known() || f.SourceConnectorDownReason() != "" || f.MM2DownReason() != nil {
		return nil
	}
	backlog, waits := s.Row.Backlog()
	started, _ := f.ConnectorStartTime(flow.SourceConnectorClass)
	age := model.SnapshotEndMs - max(backlog.OldestTime, started)
	e, failed := followerError(f)
	if !waits || age < f.TopicDiscoveryDeadlineMs() && !failed {
		return nil
	}
	fd := &finding.Finding{
		Observed: finding.NamedValues{{Name: "replication lag", Value: backlog.Records}, {Name: "oldest record", Value: finding.FormatAge(model.SnapshotEndMs - backlog.OldestTime)}},
		Cause: fmt.Sprintf("%s-%d has %s to replicate, the oldest from %s, but it is in the task.assigned.partitions of no source task",
			s.Topic, s.Row.Part, backlog.RecordsText(), flow.FormatTimeAgo(model.SnapshotEndMs, backlog.OldestTime)),
		Consequence:     "The partition's records and group offsets do not reach " + f.Target + ".",
		ConfirmCommands: []finding.SuggestedCommand{repair.ShowAssignedPartitionsCommand(f)}}
	if failed {
		fd.Kind, fd.Log, fd.Cause = kindFollower, quoteError(e), fd.Cause+": "+followerCause
		fd.AddEvidence("exception", e.Exception)
	}
	return fd
}

func fixAssignment(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	wait := repair.RestartToFirstCommitMs(f)
	restart := repair.RestartStep{flow.SourceConnectorClass}
	refreshes, _, known := f.BoolSetting(flow.SourceConnectorClass, "refresh.topics.enabled")
	switch v := f.PossibleReleases().Version; {
	case known && !refreshes && x.Finding.Kind != kindFollower:
		return repair.MM2Fix("Let the source connector discover new partitions.", wait, repair.SetSourceConnectorConfigStep(f, "refresh.topics.enabled", "true"))
	case f.RunsOnConnect():
		return repair.MM2Fix("Check that every worker reaches the others at their rest.advertised.host.name and port, then restart the connector.", wait, restart)
	case !v.IsZero() && v.Before(3, 5, 0):
		return repair.MM2Fix("Before 3.5 only the leader among several nodes can change tasks (KAFKA-10586). Stop all nodes and run only one, or upgrade and set dedicated.mode.enable.internal.rest = true.", wait, restart)
	}
	return repair.MM2Fix("With several nodes, each must reach the leader: turn on the internal REST server (3.5 or newer; port 8083 unless `listeners` is set) and restart all nodes. A single node only needs the restart.", wait,
		repair.ManualStep{Text: "set it on every node", File: repair.PropertiesFilePath(f), Properties: finding.NamedValues{{Name: "dedicated.mode.enable.internal.rest", Value: "true"}}, Undo: "remove the setting"}, restart)
}
