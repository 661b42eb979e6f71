package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/links"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// applyLogMessages adds each recognised message from MirrorMaker 2's log to the findings that it confirms. A logged failure that confirms
// no finding may become a new one.
func (e *engine) applyLogMessages() {
	for _, f := range e.model.Flows {
		log := f.Log.ValueOr(snapshot.LogSummary{})
		for i, message := range slices.Concat(log.Problems, log.Events) {
			if !isLogMessageRelevant(f, message) || clues.IsLogMessageStale(f, message) {
				continue
			}
			if isOwnTrouble := i < len(log.Problems); !e.attachLogMessage(f, message) && isOwnTrouble {
				e.addLogFinding(f, message)
			}
		}
		e.reportLogErrors(f)
		e.confirmRefusedLogin(f, f.Src)
		e.confirmRefusedLogin(f, f.Dst)
		e.reportChurn(f)
	}
}

// describePastedInputs lists the pasted files for the report. It adds a note if failures in a log were ignored as outdated.
func describePastedInputs(model *flow.Model) *snapshot.PastedInputs {
	if model.Snap.PastedInputs == nil {
		return nil
	}
	texts := *model.Snap.PastedInputs
	texts.Files = slices.Clone(texts.Files)
	for _, f := range model.Flows {
		log := f.Log.ValueOr(snapshot.LogSummary{})
		over := slices.DeleteFunc(slices.Clone(log.Problems), func(message snapshot.LogMessage) bool {
			return !isLogMessageRelevant(f, message) || !clues.IsLogMessageStale(f, message)
		})
		at := slices.IndexFunc(texts.Files, func(t snapshot.InputFile) bool { return slices.Contains(log.Files, t.File) })
		if len(over) == 0 || at < 0 {
			continue
		}
		says := "ignored because it is old or superseded by newer data: " +
			quoteLogMessage(f, slices.MaxFunc(over, func(a, b snapshot.LogMessage) int { return cmp.Compare(a.LastSeen, b.LastSeen) }))
		if len(over) > 1 {
			says += "; and " + finding.CountWithNoun(len(over)-1, "other message")
		}
		if len(log.Files) > 1 {
			says += " (in this log or another)"
		}
		texts.Files[at].Notes = append(slices.Clip(texts.Files[at].Notes), snapshot.InputNote{Message: says})
	}
	return &texts
}

func isLogMessageRelevant(f *flow.Flow, message snapshot.LogMessage) bool {
	return len(message.Codes) > 0 && (message.Group == "" || f.IsGroupSelected(message.Group))
}

// attachLogMessage quotes a log message in each finding that it confirms, unless the finding already quotes one. It
// reports whether the message confirms any finding.
func (e *engine) attachLogMessage(f *flow.Flow, message snapshot.LogMessage) (heard bool) {
	for _, x := range e.candidates {
		agree := func(a, b string) bool { return a == "" || b == "" || a == b || a == f.TargetTopicName(b) }
		if x.subject.Flow != f || !slices.Contains(message.Codes, int(x.finding.Code)) || !agree(message.Group, x.finding.Subject.Group) || !agree(message.Topic, x.finding.Subject.Topic) {
			continue
		}
		if heard = true; x.finding.Log == "" {
			x.finding.Log = quoteLogMessage(f, message)
		}
	}
	return heard
}

var javaPackage = lazy.MustCompile(`\b(?:org|java)(?:\.[a-z]+)+\.`)

func quoteLogMessage(f *flow.Flow, message snapshot.LogMessage) string {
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

// logChecks are placeholder checks, without Detect, for findings that are created from log messages.
var logChecks = func() map[finding.Code]*check.Check {
	out := map[finding.Code]*check.Check{}
	for _, code := range []finding.Code{codes.SourceConnectorNotWorking, codes.CheckpointConnectorNotWorking, codes.GroupActiveOnTarget, codes.GroupOffsetCommitDenied, codes.KnownBug, codes.ACLMissing, codes.StoreLoadFailed, codes.TroubleInLog} {
		out[code] = &check.Check{Code: code, Granularity: finding.PerFlow, SplitBy: finding.PerGroup}
	}
	return out
}()

// isLogOnlyEvidence reports whether the input is pasted output that lacks checkpoints or group offsets, so that only
// the log can show a failure. In all other cases the checks have looked for the effects of a logged failure, and a log
// message alone is not reported as an error.
func isLogOnlyEvidence(f *flow.Flow) bool {
	return f.Model.IsFromPaste() && (f.CheckpointSummary.Unknown() || len(f.GroupPartitions) == 0)
}

func hasRunningTask(f *flow.Flow, connector string) bool {
	return slices.ContainsFunc(f.Tasks.ValueOr(nil), func(t snapshot.TaskStatus) bool {
		return t.Connector == connector && t.Task >= 0 && t.State == snapshot.Running
	})
}

func (e *engine) addLogFinding(f *flow.Flow, message snapshot.LogMessage) {
	if message.Cause != "" && message.Kind != mm2.LineSyncStoreLoadFailed || e.isExceptionReported(f, message.Exception) {
		return // reportLogErrors or a check names the specific cause
	}
	if message.Kind == mm2.LineGroupLoadTimedOut && e.addDisabledConnectorBug(f, message) {
		return
	}
	var blocker residence.Residence // of a group whose members keep MirrorMaker 2 from committing
	if message.Kind == mm2.LineTargetGroupActive && message.Group != "" {
		blocker = residence.Of(f, message.Group)
		hasLeft := residence.MayBeLeft(f) && blocker.Home == residence.OnTarget
		if blocker.Assigned.Home.Includes(residence.OnTarget) || residence.HasFinishedMove(f, message.Group) || hasLeft {
			return // after a move, MirrorMaker 2 logs this until the group is excluded
		}
	}
	code := finding.Code(message.Codes[0])
	unopposed := isLogOnlyEvidence(f) || e.model.IsFromPaste() && message.Group != "" && flow.LookupGroup(f.Dst, message.Group).Unknown()
	ofOtherConnector := message.Kind == mm2.LineTaskFailed && strings.Contains(message.Text, "{id=") &&
		!namesConnector(message.Text, f, flow.SourceConnectorClass) && !namesConnector(message.Text, f, flow.CheckpointConnectorClass)
	if isFailure := message.BlocksOffsetSync || message.Kind == mm2.LineTargetGroupActive; !isFailure && !unopposed || ofOtherConnector && f.FileConfig.Known() {
		return
	}
	if message.Kind == mm2.LineTaskFailed && namesConnector(message.Text, f, flow.CheckpointConnectorClass) {
		code = codes.CheckpointConnectorNotWorking
	}
	if !unopposed || ofOtherConnector || logChecks[code] == nil || message.Kind == mm2.LineCommitRefused {
		code = codes.TroubleInLog
	}
	if code == codes.TroubleInLog && message.Kind == mm2.LineAclDenied && !ofOtherConnector {
		code = codes.ACLMissing
	}
	means := logAdvice[message.Kind]
	if message.Kind == mm2.LineGroupLoadTimedOut && (hasRunningTask(f, flow.CheckpointConnectorClass) || links.HasWrittenCheckpointsSince(f, 0)) {
		code, means.what = codes.TroubleInLog, "loading the groups takes longer than admin.timeout.ms (60 s by default), so the running checkpoint tasks get no new groups"
	}
	fd := &finding.Finding{
		Subject:         finding.Subject{Group: message.Group, Topic: message.Topic},
		Log:             quoteLogMessage(f, message),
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
	e.add(logChecks[code], flow.CheckSubject{Flow: f, Group: message.Group}, prebuiltProblem{fd, fixes})
}

func namesConnector(text string, f *flow.Flow, class string) bool {
	return slices.ContainsFunc(f.PerConnector(class), func(own *flow.Flow) bool { return strings.Contains(text, own.ConnectorName(class)) })
}
