package engine

import (
	"cmp"
	"fmt"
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

// maxUnknownErrors is how many logged errors without a known cause get a finding of their own in each flow. Any further
// ones are listed as evidence in the last of those findings.
const maxUnknownErrors = 6

func (e *engine) findCandidate(f *flow.Flow, fits func(*finding.Finding) bool) *candidate {
	if i := slices.IndexFunc(e.candidates, func(x *candidate) bool { return x.subject.Flow == f && fits(x.finding) }); i >= 0 {
		return e.candidates[i]
	}
	return nil
}

// isExceptionReported reports whether a check has already reported this Java exception. Such a finding has it as
// evidence under the name "exception".
func (e *engine) isExceptionReported(f *flow.Flow, exception string) bool {
	return exception != "" && e.findCandidate(f, func(fd *finding.Finding) bool { return observedException(fd) == exception }) != nil
}

func observedException(fd *finding.Finding) string {
	for _, v := range fd.Observed {
		if name, ok := v.Value.(string); ok && v.Name == "exception" {
			return name
		}
	}
	return ""
}

var failureCodes = map[string]finding.Code{flow.SourceConnectorClass: codes.SourceConnectorNotWorking, flow.CheckpointConnectorClass: codes.CheckpointConnectorNotWorking}

// reportLogErrors reports each root cause in the log once: in the finding about the failure that it led to, or else in a new finding.
func (e *engine) reportLogErrors(f *flow.Flow) {
	explained := e.explainFailedTasks(f)
	var unknown []*finding.Finding
	for _, g := range e.groupLogErrors(f) {
		isIsolated := g.Count == 1 && (g.Stops == "" || g.isOver) && (g.isOver || !isLogOnlyEvidence(f))
		if isIsolated && len(g.Bugs) == 0 {
			continue
		}
		if x := cmp.Or(explained[g.Cause], e.findingExplainedBy(f, g)); x != nil && !g.isOver {
			if x.finding.Log == "" || x.finding.Kind == kindCauseKnown && g.Exception != "" && !strings.Contains(x.finding.Log, g.Exception) {
				x.finding.Log = g.quote(f)
			}
			continue
		}
		p := g.problem(f)
		fd := p.finding
		if g.cause == nil && fd.Code == codes.TroubleInLog {
			if unknown = append(unknown, fd); len(unknown) > maxUnknownErrors {
				unknown[maxUnknownErrors-1].AddEvidence(fmt.Sprint("other error ", len(unknown)-maxUnknownErrors), fd.Log)
				continue
			}
		}
		added := e.add(logChecks[fd.Code], flow.CheckSubject{Flow: f}, p)
		added.logged, e.logFindings = g, append(e.logFindings, added)
	}
}

// explainFailedTasks looks for a known cause in the stack trace of each failed task, and proposes it for the finding
// about that task's connector. It returns those findings by the ID of their cause.
func (e *engine) explainFailedTasks(f *flow.Flow) map[string]*candidate {
	out := map[string]*candidate{}
	for _, t := range f.Tasks.ValueOr(nil) {
		if cause := mm2.MatchFailureCause(t.Trace); t.State == snapshot.Failed && cause != nil {
			if x := e.proposeFatalCause(f, failureCodes[t.Connector], cause); x != nil {
				out[cause.ID] = x
			}
		}
	}
	return out
}

// proposeFatalCause proposes a cause for the flow's finding with the given code. It returns that finding, or nil if
// there is none or it has a cause already.
func (e *engine) proposeFatalCause(f *flow.Flow, code finding.Code, cause *mm2.FailureCause) *candidate {
	x := e.findCandidate(f, func(fd *finding.Finding) bool {
		isFailure := fd.Code != codes.CheckpointConnectorNotWorking || fd.Slug == slugs.CheckpointConnectorFailed
		return fd.Code == code && isFailure && fd.Kind != kindCauseKnown && observedException(fd) == ""
	})
	if x == nil {
		return nil
	}
	x.finding.Kind = kindCauseKnown
	x.explanations = append(x.explanations, explanation{
		strength: fatalCause,
		logged:   &errorGroup{LogError: snapshot.LogError{Cause: cause.ID}, cause: cause},
		text:     cause.Meaning,
		fixes:    fixAndRestart(f, adviceFor(f, cause), connectorsDownWith(code)),
	})
	return x
}

const kindCauseKnown = "cause-known"

// findingExplainedBy returns the existing finding that the logged errors in g explain, or nil.
func (e *engine) findingExplainedBy(f *flow.Flow, g *errorGroup) *candidate {
	isDenial := g.Cause == mm2.CauseAclDenied && g.Stops != mm2.StoppedWorker
	x := e.findCandidate(f, func(fd *finding.Finding) bool {
		if fd.Slug == slugs.TopicRefused && g.Cause == mm2.CauseMissingTopic {
			return !slices.ContainsFunc(g.entries, func(x snapshot.LogError) bool { return x.Topic == "" || !strings.Contains(fd.Log, "'"+x.Topic+"'") })
		}
		return isDenial && (fd.Code == codes.ACLMissing || fd.Code == codes.GroupOffsetCommitDenied) || slices.ContainsFunc(g.Bugs, func(id string) bool { return slices.Contains(fd.Bugs, id) })
	})
	switch {
	case x != nil || g.cause == nil || g.isOver:
		return x
	case g.Kind == mm2.LineSyncStoreLoadFailed:
		return e.proposeFatalCause(f, codes.StoreLoadFailed, g.cause)
	// In a pasted log, the stack trace may be separate from the line that says that the task has stopped.
	case g.Stops != "" || g.cause.Blocks && isLogOnlyEvidence(f):
		return e.proposeFatalCause(f, g.failureCode(f), g.cause)
	}
	return nil
}

// failureCode returns the finding code to report if the worker or connector that logged the errors is down. It returns
// 0 for the heartbeat connector, on which only heartbeats depend.
func (g *errorGroup) failureCode(f *flow.Flow) finding.Code {
	if g.Stops == mm2.StoppedWorker {
		return codes.SourceConnectorNotWorking
	}
	return failureCodes[cmp.Or(clues.ConnectorOfTask(f, g.Task), flow.SourceConnectorClass)]
}

func (g *errorGroup) problem(f *flow.Flow) prebuiltProblem {
	p := g.baseProblem(f)
	fd := p.finding
	fd.Log = g.quote(f)
	if names := g.names(f); names != "" {
		fd.Cause += " (" + names + ")"
	}
	if g.Exception != "" {
		fd.AddEvidence("root cause", g.Exception)
	}
	fd.AddEvidence("log files", flow.JoinTruncated(f.Log.ValueOr(snapshot.LogSummary{}).Files, 3))
	bugs.AddCandidates(f, fd, g.Bugs)
	if g.isOver {
		fd.Severity, fd.Kind, fd.Consequence = finding.Info, check.KindHarmless, "None now: the error is old, or superseded by newer data."
	}
	return p
}

// baseProblem returns a finding and fixes for the logged errors, without the quotation from the log. The finding is an
// error only if the failure is fatal or lasting, and MirrorMaker 2 is silent or the state of the clusters is unknown.
func (g *errorGroup) baseProblem(f *flow.Flow) prebuiltProblem {
	fd := &finding.Finding{Code: codes.TroubleInLog, Slug: slugs.UnknownErrorInLog, Severity: finding.Warning,
		Cause:       "MirrorMaker 2's log shows " + cmp.Or(g.Exception, "a warning or error") + ", for which mm2doctor knows no cause",
		Consequence: "While the logged error lasts, records or group offsets may not reach " + f.Target + "."}
	fix := "Read the first occurrence in the log, with its stack trace and the lines before it, and correct what it names."
	if g.cause != nil {
		fd.Slug, fd.Cause, fix = finding.Slug(g.cause.Family), "the log shows that "+g.cause.Meaning, adviceFor(f, g.cause)
		addRelevantSettings(f, fd, g.cause)
	} else if bug := bugs.FindLoggedBug(f, g.Bugs...); bug != nil && g.Stops == "" {
		return prebuiltProblem{bug.Finding(), bug.Fixes(check.MergedFinding{Flow: f})}
	}
	code := g.failureCode(f)
	isFatal := g.Stops != "" || g.cause != nil && g.cause.Blocks
	isDown := isFatal && code != 0 && (isLogOnlyEvidence(f) || walk.Of(f).IsWorkerDown()) && !g.isOver
	switch {
	case isDown:
		fd.Code, fd.Slug, fd.Severity, fd.Consequence = code, "", finding.Error, consequenceOfFailure(f, code)
	case g.cause != nil && g.cause.SideTask:
		fd.Consequence = "Records and group offsets are not affected."
		if !isLogOnlyEvidence(f) {
			fd.Severity = finding.Info
		}
	case g.cause != nil && g.cause.ID != mm2.CausePositionLost && g.Count == 1 && g.Level == "WARN" && g.LastSeen > 0 && g.LogEndTime-g.LastSeen > flow.StartupGraceMs:
		fd.Severity = finding.Info // the client retries, and the warning does not recur later in the log
	case g.cause == nil && g.Level == "WARN" && (g.Exception == "" || !isLogOnlyEvidence(f)):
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
		if logErrorRank(g.LogError) > 0 && isLogOnlyEvidence(f) {
			fd.Severity = finding.Error
		}
	}
	fd.Kind = kindCauseKnown
	if g.needsRestart() {
		stuck := connectorsDownWith(fd.Code)
		if fd.Code == codes.TroubleInLog && g.Stops != mm2.StoppedWorker {
			stuck = g.connectors(f)
		}
		return prebuiltProblem{fd, fixAndRestart(f, fix, stuck)}
	}
	changesSource := g.cause != nil && len(g.cause.Settings) > 0 && code == codes.SourceConnectorNotWorking
	return prebuiltProblem{fd, []repair.Fix{{Text: fix, WaitMs: repair.NextCommitWaitMs(f), RestartsSourceTasks: changesSource}}}
}

func consequenceOfFailure(f *flow.Flow, code finding.Code) string {
	if code == codes.CheckpointConnectorNotWorking {
		return "No checkpoints are written, and group offsets on " + f.Target + " do not advance."
	}
	return "Until this is corrected, what the failing client or task replicates does not reach " + f.Target + "."
}

// connectorsDownWith returns the connectors that need a restart after a failure. Checkpoints depend on the source connector.
func connectorsDownWith(code finding.Code) []string {
	if code == codes.CheckpointConnectorNotWorking || code == codes.StoreLoadFailed {
		return []string{flow.CheckpointConnectorClass}
	}
	return flow.SourceAndCheckpointConnectors
}

// addRelevantSettings adds as evidence the settings of the connectors and the worker that relate to the cause of a
// logged failure. The user can then see which Kafka client has such a setting and which lacks it.
func addRelevantSettings(f *flow.Flow, fd *finding.Finding, cause *mm2.FailureCause) {
	configs := cmp.Or(f.Settings().Running, f.Settings().Configured, &snapshot.ConnectorConfigs{})
	seen := map[string]bool{}
	for _, entry := range slices.Concat(configs.Source, configs.Checkpoint, configs.Worker) {
		bears := slices.ContainsFunc(cause.Settings, func(suffix string) bool { return strings.HasSuffix(entry.Key, suffix) })
		if origin := flow.ConfigOrigin(entry) + entry.Value; bears && !entry.Default && !entry.Hidden && !seen[origin] {
			seen[origin] = true
			fd.AddEvidence(entry.Key, entry.Value)
		}
	}
	fd.Suspect = cmp.Or(fd.Suspect, suspectSettings(cause))
}
