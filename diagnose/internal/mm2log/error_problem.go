package mm2log

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

const KindCauseKnown = "cause-known"

var FailureCodes = map[string]finding.Code{flow.SourceConnectorClass: codes.SourceConnectorNotWorking, flow.CheckpointConnectorClass: codes.CheckpointConnectorNotWorking}

// FailureCode returns the finding code to report if the worker or connector that logged the errors is down. It returns
// 0 for the heartbeat connector, on which only heartbeats depend.
func (g *ErrorGroup) FailureCode(f *flow.Flow) finding.Code {
	if g.Stops == mm2.StoppedWorker {
		return codes.SourceConnectorNotWorking
	}
	return FailureCodes[cmp.Or(clues.ConnectorOfTask(f, g.Task), flow.SourceConnectorClass)]
}

func (g *ErrorGroup) Problem(f *flow.Flow) check.Problem {
	p := g.baseProblem(f)
	fd := p.Finding()
	fd.Log = g.Quote(f)
	if names := g.names(f); names != "" {
		fd.Cause += " (" + names + ")"
	}
	if g.Exception != "" {
		fd.AddEvidence("root cause", g.Exception)
	}
	fd.AddEvidence("log files", flow.JoinTruncated(f.Log.ValueOr(snapshot.LogSummary{}).Files, 3))
	bugs.AddCandidates(f, fd, g.Bugs)
	if g.IsOver {
		fd.Severity, fd.Kind, fd.Consequence = finding.Info, check.KindHarmless, "None now: the error is old, or superseded by newer data."
	}
	return p
}

// baseProblem returns a finding and fixes for the logged errors, without the quotation from the log. The finding is an
// error only if the failure is fatal or lasting, and MirrorMaker 2 is silent or the state of the clusters is unknown.
func (g *ErrorGroup) baseProblem(f *flow.Flow) check.Problem {
	fd := &finding.Finding{Code: codes.TroubleInLog, Slug: slugs.UnknownErrorInLog, Severity: finding.Warning,
		Cause:       "MirrorMaker 2's log shows " + cmp.Or(g.Exception, "a warning or error") + ", for which mm2doctor knows no cause",
		Consequence: "While the logged error lasts, records or group offsets may not reach " + f.Target + "."}
	fix := "Read the first occurrence in the log, with its stack trace and the lines before it, and correct what it names."
	if g.Known != nil {
		fd.Slug, fd.Cause, fix = finding.Slug(g.Known.Family), "the log shows that "+g.Known.Meaning, AdviceFor(f, g.Known)
		AddRelevantSettings(f, fd, g.Known)
	} else if bug := bugs.FindLoggedBug(f, g.Bugs...); bug != nil && g.Stops == "" {
		return check.Prebuilt(bug.Finding(), bug.Fixes(check.MergedFinding{Flow: f}))
	}
	code := g.FailureCode(f)
	isFatal := g.Stops != "" || g.Known != nil && g.Known.Blocks
	isDown := isFatal && code != 0 && (IsOnlyEvidence(f) || walk.Of(f).IsWorkerDown()) && !g.IsOver
	switch {
	case isDown:
		fd.Code, fd.Slug, fd.Severity, fd.Consequence = code, "", finding.Error, consequenceOfFailure(f, code)
	case g.Known != nil && g.Known.SideTask:
		fd.Consequence = "Records and group offsets are not affected."
		if !IsOnlyEvidence(f) {
			fd.Severity = finding.Info
		}
	case g.Known != nil && g.Known.ID != mm2.CausePositionLost && g.Count == 1 && g.Level == "WARN" && g.LastSeen > 0 && g.LogEndTime-g.LastSeen > flow.StartupGraceMs:
		fd.Severity = finding.Info // the client retries, and the warning does not recur later in the log
	case g.Known == nil && g.Level == "WARN" && (g.Exception == "" || !IsOnlyEvidence(f)):
		fd.Severity = finding.Info
	}
	switch {
	case g.Stops == mm2.StoppedWorker && isDown:
		fd.Slug, fd.Cause, fd.Consequence = slugs.MM2NotRunning, "the worker exits: "+fd.Cause, "Neither records nor offsets are replicated until it starts again."
	case g.Stops != "":
		fd.Cause = "a " + g.Stops + " has stopped: " + fd.Cause
	}
	if g.Cause == mm2.CauseAclDenied {
		fd.Code, fd.Slug = codes.ACLMissing, ""
		if logErrorRank(g.LogError) > 0 && IsOnlyEvidence(f) {
			fd.Severity = finding.Error
		}
	}
	fd.Kind = KindCauseKnown
	if g.NeedsRestart() {
		stuck := ConnectorsDownWith(fd.Code)
		if fd.Code == codes.TroubleInLog && g.Stops != mm2.StoppedWorker {
			stuck = g.Connectors(f)
		}
		return check.Prebuilt(fd, repair.FixAndRestart(f, fix, stuck))
	}
	changesSource := g.Known != nil && len(g.Known.Settings) > 0 && code == codes.SourceConnectorNotWorking
	return check.Prebuilt(fd, []repair.Fix{{Text: fix, WaitMs: repair.NextCommitWaitMs(f), RestartsSourceTasks: changesSource}})
}

func consequenceOfFailure(f *flow.Flow, code finding.Code) string {
	if code == codes.CheckpointConnectorNotWorking {
		return "No checkpoints are written, and group offsets on " + f.Target + " do not advance."
	}
	return "Until this is corrected, what the failing client or task replicates does not reach " + f.Target + "."
}

// ConnectorsDownWith returns the connectors that need a restart after a failure. Checkpoints depend on the source connector.
func ConnectorsDownWith(code finding.Code) []string {
	if code == codes.CheckpointConnectorNotWorking || code == codes.StoreLoadFailed {
		return []string{flow.CheckpointConnectorClass}
	}
	return flow.SourceAndCheckpointConnectors
}

// AddRelevantSettings adds as evidence the settings of the connectors and the worker that relate to the cause of a
// logged failure. The user can then see which Kafka client has such a setting and which lacks it.
func AddRelevantSettings(f *flow.Flow, fd *finding.Finding, cause *mm2.FailureCause) {
	configs := cmp.Or(f.Settings().Running, f.Settings().Configured, &snapshot.ConnectorConfigs{})
	seen := map[string]bool{}
	for _, entry := range slices.Concat(configs.Source, configs.Checkpoint, configs.Worker) {
		bears := slices.ContainsFunc(cause.Settings, func(suffix string) bool { return strings.HasSuffix(entry.Key, suffix) })
		if origin := flow.ConfigOrigin(entry) + entry.Value; bears && !entry.Default && !entry.Hidden && !seen[origin] {
			seen[origin] = true
			fd.AddEvidence(entry.Key, entry.Value)
		}
	}
	fd.Suspect = cmp.Or(fd.Suspect, SuspectSettings(cause))
}

func SuspectSettings(cause *mm2.FailureCause) string {
	if cause == nil || len(cause.Settings) == 0 {
		return ""
	}
	return "the settings that end in " + strings.Join(cause.Settings, ", ")
}

// NeedsRestart reports whether the client stays stuck after the cause is corrected. One that only times out tries again.
func (g *ErrorGroup) NeedsRestart() bool {
	return g.Stops != "" || g.Known != nil && (g.Known.Blocks || g.Known.ID == mm2.CauseAclDenied)
}
