package replication

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var unassigned = check.Check{
	Code:        codes.PartitionInNoTask,
	Granularity: finding.PerPartition,
	Applies:     flow.MayBeReplicatedPartition,
}.OnRow(findUnassignedPartition)
var reconfigurationFails = check.Check{
	Code: codes.PartitionInNoTask,
}.OnFlow(findFailedReconfiguration)

// findUnassignedPartition reports a partition that has unreplicated records and is assigned to no source task. The
// connector must have had time to discover the partition, or have logged that it cannot reconfigure its tasks.
func findUnassignedPartition(row flow.GroupPartition) check.Problem {
	f := row.Flow
	if clues.IsInSourceTask(row).ValueOr(true) || !row.TargetPartition().Known() || activity.StatusOf(row.SourceConnector()).IsReplicationDown() {
		return nil
	}
	backlog := activity.Progress(row)
	if !backlog.HasDatedBacklog() {
		return nil
	}
	connectorStart, _ := f.ConnectorStartTime(flow.SourceConnectorClass)
	waitingMs := f.Model.SnapshotEndMs - max(backlog.OldestTimestampMs, connectorStart)
	logged := followerError(f)
	if logged == nil && !standing.DeadlinesOf(f).TopicSearch.FitsIn(waitingMs) {
		return nil
	}
	return unassignedPartition{row: row, backlog: backlog, followerError: logged}
}

// findFailedReconfiguration reports a logged error that a worker could not reconfigure the connector's tasks. It
// reports nothing if a partition is unassigned, because the finding about that partition already quotes the error.
func findFailedReconfiguration(f *flow.Flow) check.Problem {
	logged := followerError(f)
	isUnassigned := func(row flow.GroupPartition) bool { return findUnassignedPartition(row) != nil }
	if logged == nil || slices.ContainsFunc(replicatedPartitions(f), isUnassigned) {
		return nil
	}
	return failedReconfiguration{flow: f, logged: *logged}
}

// followerError returns the log's error that a worker other than the leader could not publish new task configurations
// (KAFKA-10586), or nil.
func followerError(f *flow.Flow) *snapshot.LogError {
	for _, e := range clues.SourceTaskErrors(f) {
		mayBeOfFlow := e.Task == "" || clues.ConnectorOfTask(f, e.Task) != "" || f.Model.IsFromPaste()
		if mayBeOfFlow && mm2.IsFollowerUnableToReconfigure(e.Text) {
			return &e
		}
	}
	return nil
}

const (
	kindFollower  = "follower"
	followerCause = "a connector cannot update its tasks, because its worker cannot reach the REST server of the " +
		"leader worker"
)

type unassignedPartition struct {
	row           flow.GroupPartition
	backlog       *lag.Progress
	followerError *snapshot.LogError // the cause, if the log shows it
}

func (p unassignedPartition) Finding() *finding.Finding {
	row, f, now := p.row, p.row.Flow, p.row.Flow.Model.SnapshotEndMs
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s-%d has %s to replicate, the oldest from %s, but no source task has been assigned "+
			"this partition (task.assigned.partitions)", row.Topic, row.Part, activity.FormatBacklog(p.backlog), flow.FormatTimeAgo(now, p.backlog.OldestTimestampMs)),
		Consequence: "The partition's records and group offsets do not reach " + f.Target + ".",
	}
	fd.AddEvidence("replication lag", p.backlog.Records)
	fd.AddEvidence("oldest record", finding.FormatAge(now-p.backlog.OldestTimestampMs))
	fd.Confirm(repair.ShowAssignedPartitionsCommand(f))
	if e := p.followerError; e != nil {
		fd.Kind, fd.Log = kindFollower, quoteError(*e)
		fd.Cause += ": " + followerCause
		fd.AddEvidence("exception", e.Exception)
	}
	return fd
}

func (p unassignedPartition) Fixes(m check.MergedFinding) []repair.Fix {
	if p.followerError != nil {
		return letWorkersReachLeaderFix(m.Flow)
	}
	return assignNewPartitionsFix(m.Flow)
}

type failedReconfiguration struct {
	flow   *flow.Flow
	logged snapshot.LogError
}

func (p failedReconfiguration) Finding() *finding.Finding {
	fd := &finding.Finding{
		Severity:    finding.Warning, // the worker retries, and no partition is seen to be affected
		Kind:        kindFollower,
		Log:         quoteError(p.logged),
		Cause:       followerCause,
		Consequence: "New topics, partitions and groups are not assigned to any task, so they are not replicated.",
	}
	if p.flow.Model.IsFromPaste() && p.logged.Count > 1 {
		fd.Severity = finding.Error
	}
	fd.AddEvidence("exception", p.logged.Exception)
	fd.Confirm(repair.ShowAssignedPartitionsCommand(p.flow))
	return fd
}

func (p failedReconfiguration) Fixes(check.MergedFinding) []repair.Fix {
	return letWorkersReachLeaderFix(p.flow)
}

// assignNewPartitionsFix returns the fix for a partition that is assigned to no task, for use when the log does not
// show why.
func assignNewPartitionsFix(f *flow.Flow) []repair.Fix {
	if isTopicRefreshOff(f) {
		return enableTopicRefreshFix(f)
	}
	return letWorkersReachLeaderFix(f)
}

const keyRefreshTopicsEnabled = "refresh.topics.enabled"

// topicRefreshSwitch returns the setting that turns the search for topics off, with its value and the right one. key is "" if none does.
func topicRefreshSwitch(f *flow.Flow) (key, value, right string) {
	if refreshes, _, isKnown := f.BoolSetting(flow.SourceConnectorClass, keyRefreshTopicsEnabled); isKnown && !refreshes {
		return keyRefreshTopicsEnabled, "false", "true"
	}
	interval := strings.TrimSpace(f.Setting(flow.SourceConnectorClass, mm2.KeyRefreshTopics).OrZero().Value)
	if seconds, err := strconv.ParseInt(interval, 10, 64); err == nil && seconds < 0 {
		return mm2.KeyRefreshTopics, interval, "600"
	}
	return "", "", ""
}

func isTopicRefreshOff(f *flow.Flow) bool {
	key, _, _ := topicRefreshSwitch(f)
	return key != ""
}

func enableTopicRefreshFix(f *flow.Flow) []repair.Fix {
	text := "Let the source connector discover new partitions" + repair.DeploymentPhrasesFor(f).ApplyConfigHint + "."
	key, _, right := topicRefreshSwitch(f)
	enable := repair.SetSourceConnectorConfigStep(f, key, right)
	return repair.MM2Fix(text, repair.RestartToFirstCommitMs(f), enable)
}

func letWorkersReachLeaderFix(f *flow.Flow) []repair.Fix {
	wait := repair.RestartToFirstCommitMs(f)
	if f.RunsOnConnect() {
		text := "Check that every worker reaches the others at their rest.advertised.host.name and port, then " +
			"restart the connector."
		return repair.MM2Fix(text, wait, restartConnectorStep())
	}
	if v := f.PossibleReleases().Version; !v.IsZero() && v.Before(3, 5, 0) {
		text := "Before version 3.5, only the leader node can change tasks (KAFKA-10586). Stop all nodes and run " +
			"only one, or upgrade and set dedicated.mode.enable.internal.rest = true."
		return []repair.Fix{{Text: text, WaitMs: wait, Steps: []repair.Step{restartConnectorStep()}, Effects: repair.OnFlow(gate.Stop, f)}}
	}
	text := "If MirrorMaker 2 runs on several nodes, turn on their internal REST server, and restart them all. Since " +
		"version 3.5, the nodes share tasks through that server (port 8083 by default). If there is only one node, " +
		"just restart it."
	enableREST := repair.ManualStep{
		Text:       "enable the internal REST server on every node",
		File:       repair.PropertiesFilePath(f),
		Properties: finding.NamedValues{{Name: "dedicated.mode.enable.internal.rest", Value: "true"}},
		Undo:       "remove the setting",
	}
	return repair.MM2Fix(text, wait, enableREST, restartConnectorStep())
}
