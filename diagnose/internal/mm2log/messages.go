// Package mm2log reads the summary of MirrorMaker 2's log as evidence: which errors have one root cause, which are over, which concern
// a symptom, and what each would mean by itself. Whether a check has found the same is for package causes to decide.
package mm2log

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IsOnlyEvidence reports whether the input is pasted output that lacks checkpoints or group offsets, so that only
// the log can show a failure. In all other cases the checks have looked for the effects of a logged failure, and a log
// message alone is not reported as an error.
func IsOnlyEvidence(f *flow.Flow) bool {
	return f.Model.IsFromPaste() && (f.CheckpointSummary.Unknown() || len(f.GroupPartitions) == 0)
}

func IsRelevant(f *flow.Flow, message snapshot.LogMessage) bool {
	return len(message.Codes) > 0 && (message.Group == "" || f.IsGroupSelected(message.Group))
}

var javaPackage = lazy.MustCompile(`\b(?:org|java)(?:\.[a-z]+)+\.`)

func Quote(f *flow.Flow, message snapshot.LogMessage) string {
	text := fmt.Sprintf(`"%s", %s`, javaPackage.ReplaceAllString(message.Text, ""), finding.CountWithNoun(message.Count, "time"))
	when := func(at int64) string {
		if f.Model.IsFromPaste() || at > f.Model.SnapshotEndMs { // print the time, because "5 min ago" would be meaningless
			return "at " + strings.Replace(flow.FormatTimestamp(at)[:len("2006-01-02T15:04:05")], "T", " ", 1)
		}
		return flow.FormatTimeAgo(f.Model.SnapshotEndMs, at)
	}
	if 0 < message.FirstSeen && message.FirstSeen < message.LastSeen {
		text += ", first " + when(message.FirstSeen)
	}
	if message.LastSeen > 0 {
		text += ", last " + when(message.LastSeen)
	}
	return text
}

var logAdvice = map[string]struct{ what, fix string }{
	mm2.LineTargetGroupActive: {"the target rejects its commits because the group has members there",
		"Stop the group's consumers on the target, unless they are meant to run there."},
	mm2.LineAclDenied: {"it lacks a permission", "Grant the ACL that the log line names; a commit needs READ on the group and on the target topic. " +
		"mm2doctor acls --for mm2 lists all that the configuration needs."},
	mm2.LineCommitRefused: {"its commits on the target fail", "Fix the problem that the exception names; the next group offset sync commits again."},
	mm2.LineSyncStoreLoadFailed: {"the checkpoint task did not load its offset syncs, and does nothing although it reports RUNNING",
		"Fix the problem that the exception names, then restart the checkpoint connector."},
	mm2.LineTaskFailed: {"a task has failed",
		"Fix the problem that the exception names, then restart the task: it does not restart automatically."},
	mm2.LineOffsetSyncLost: {"writing or reading offset syncs has failed",
		"Fix the cause of the logged exception, then restart the connector that logged it."},
	mm2.LineGroupLoadTimedOut: {"loading the groups takes longer than admin.timeout.ms (60 s by default), so the checkpoint connector has no task (KAFKA-17232)",
		"Raise admin.timeout.ms, or list fewer groups in `groups`, then restart the checkpoint connector."},
	mm2.LineGroupLoadFailed:   {"the checkpoint connector could not list the groups", "Fix the problem that the exception names, then restart the checkpoint connector."},
	mm2.LineOffsetFetchFailed: {"it cannot reach the coordinator of a group", "Restore the broker that leads the group's partition of __consumer_offsets."},
	mm2.LineConfigRejected:    {"the worker rejected a connector's configuration", "Correct the setting that the log line names (mm2doctor check finds most), then restart."},
	mm2.LineTopicConfigRejected: {"the target rejects a topic setting, so the target topic is not created",
		"Create the target topic manually. Or add the setting to config.properties.exclude, but 2.8 ignores that list when it creates a topic."},
	mm2.LineAuthenticationFailed: {"its authentication to a cluster fails",
		"Correct MirrorMaker 2's credentials for that cluster, then restart MirrorMaker 2."},
	mm2.LineTooFewReplicas: {"a topic needs more replicas than the cluster has brokers",
		"Lower the replication factors in MirrorMaker 2's configuration, then restart MirrorMaker 2."},
}

// ProblemOf returns what a recognised message means if no check has found its effect, or nil if that is nothing.
func ProblemOf(f *flow.Flow, message snapshot.LogMessage) check.Problem {
	if message.Cause != "" && message.Kind != mm2.LineSyncStoreLoadFailed {
		return nil // its ErrorGroup names the specific cause
	}
	if bug := disabledConnectorBug(f, message); bug != nil {
		return bug
	}
	var blocker standing.Residence // of a group whose members keep MirrorMaker 2 from committing
	if message.Kind == mm2.LineTargetGroupActive && message.Group != "" {
		blocker = standing.GroupOf(f, message.Group).Residence
		hasLeft := standing.Of(f).Purpose.MayBeLeft() && blocker.Home == standing.OnTarget
		if blocker.Assigned.Home.Includes(standing.OnTarget) || standing.GroupOf(f, message.Group).Move.IsFinished() || hasLeft {
			return nil // after a move, MirrorMaker 2 logs this until the group is excluded
		}
	}
	code := finding.Code(message.Codes[0])
	unopposed := IsOnlyEvidence(f) || f.Model.IsFromPaste() && message.Group != "" && flow.LookupGroup(f.Dst, message.Group).Unknown()
	ofOtherConnector := message.Kind == mm2.LineTaskFailed && strings.Contains(message.Text, "{id=") &&
		!namesConnector(message.Text, f, flow.SourceConnectorClass) && !namesConnector(message.Text, f, flow.CheckpointConnectorClass)
	if isFailure := message.BlocksOffsetSync || message.Kind == mm2.LineTargetGroupActive; !isFailure && !unopposed || ofOtherConnector && f.FileConfig.Known() {
		return nil
	}
	if message.Kind == mm2.LineTaskFailed && namesConnector(message.Text, f, flow.CheckpointConnectorClass) {
		code = codes.CheckpointConnectorNotWorking
	}
	if !unopposed || ofOtherConnector || !slices.Contains(codesOfMessages, code) || message.Kind == mm2.LineCommitRefused {
		code = codes.TroubleInLog
	}
	if code == codes.TroubleInLog && message.Kind == mm2.LineAclDenied && !ofOtherConnector {
		code = codes.ACLMissing
	}
	means := logAdvice[message.Kind]
	if message.Kind == mm2.LineGroupLoadTimedOut && (hasRunningTask(f, flow.CheckpointConnectorClass) || standing.JobsOf(f).HasWrittenCheckpointsSince(0)) {
		code, means.what = codes.TroubleInLog, "loading the groups takes longer than admin.timeout.ms (60 s by default), so the running checkpoint tasks get no new groups"
	}
	fd := &finding.Finding{
		Code:            code,
		Subject:         finding.Subject{Group: message.Group, Topic: message.Topic},
		Log:             Quote(f, message),
		Kind:            message.Kind,
		Observed:        finding.NamedValues{{Name: "log files", Value: flow.JoinTruncated(f.Log.ValueOr(snapshot.LogSummary{}).Files, 3)}},
		Cause:           "MirrorMaker 2's log shows that " + means.what + ". There is no later sign of recovery",
		Consequence:     "While the logged failure lasts, group offsets on " + f.Target + " may fall behind.",
		ConfirmCommands: []finding.SuggestedCommand{repair.CheckpointConnectorStatusCommand(f)},
	}
	if code == codes.SourceConnectorNotWorking {
		fd.Consequence = consequenceOfFailure(f, code)
	}
	if !message.BlocksOffsetSync || code == codes.ACLMissing && !unopposed {
		fd.Severity = finding.Warning
	}
	fixes := repair.MM2Fix(means.fix, repair.NextCommitWaitMs(f))
	if blocker.MayBelongOnTarget() {
		fixes = slices.Insert(fixes, 0, repair.SettleHomeFix(f, message.Group))
	}
	return check.Prebuilt(fd, fixes)
}

func hasRunningTask(f *flow.Flow, connector string) bool {
	return slices.ContainsFunc(f.Tasks.ValueOr(nil), func(t snapshot.TaskStatus) bool {
		return t.Connector == connector && t.Task >= 0 && t.State == snapshot.Running
	})
}

func namesConnector(text string, f *flow.Flow, class string) bool {
	return slices.ContainsFunc(f.PerConnector(class), func(own *flow.Flow) bool { return strings.Contains(text, own.ConnectorName(class)) })
}

// codesOfMessages are the findings that a message can make without a check.
var codesOfMessages = []finding.Code{
	codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking, codes.GroupActiveOnTarget, codes.GroupOffsetCommitDenied,
	codes.KnownBug, codes.ACLMissing, codes.StoreLoadFailed,
}

// disabledConnectorBug returns KAFKA-18021, or nil: a disabled checkpoint connector never loads the groups, and affected releases
// log that as a timeout.
func disabledConnectorBug(f *flow.Flow, message snapshot.LogMessage) check.Problem {
	if message.Kind != mm2.LineGroupLoadTimedOut {
		return nil
	}
	for _, key := range []string{"enabled", mm2.KeyEmitCheckpointsEnabled} {
		on, _, known := f.BoolSetting(flow.CheckpointConnectorClass, key)
		if bug := bugs.FindLoggedBug(f, "KAFKA-18021"); known && !on && bug != nil {
			fd := bug.Finding()
			fd.Code, fd.Log = codes.KnownBug, Quote(f, message)
			fd.Cause = "nothing timed out: the checkpoint connector has " + key + "=false, which this release logs as a timeout (KAFKA-18021)"
			return check.Prebuilt(fd, bug.Fixes(check.MergedFinding{Flow: f}))
		}
	}
	return nil
}
