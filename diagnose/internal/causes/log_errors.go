package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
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

func (e *explainer) findCandidate(f *flow.Flow, fits func(*finding.Finding) bool) *candidate {
	if i := slices.IndexFunc(e.candidates, func(x *candidate) bool { return x.subject.Flow == f && fits(x.finding) }); i >= 0 {
		return e.candidates[i]
	}
	return nil
}

// isExceptionReported reports whether a check has already reported this Java exception. Such a finding has it as
// evidence under the name "exception".
func (e *explainer) isExceptionReported(f *flow.Flow, exception string) bool {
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

// reportLogErrors reports each root cause in the log once: in the finding about the failure that it led to, or else in a new finding.
func (e *explainer) reportLogErrors(f *flow.Flow) {
	explained := e.explainFailedTasks(f)
	var unknown []*finding.Finding
	for _, g := range e.groupLogErrors(f) {
		isIsolated := g.Count == 1 && (g.Stops == "" || g.IsOver) && (g.IsOver || !mm2log.IsOnlyEvidence(f))
		if isIsolated && len(g.Bugs) == 0 {
			continue
		}
		if x := cmp.Or(explained[g.Cause], e.findingExplainedBy(f, g)); x != nil && !g.IsOver {
			if x.finding.Log == "" || x.finding.Kind == mm2log.KindCauseKnown && g.Exception != "" && !strings.Contains(x.finding.Log, g.Exception) {
				x.finding.Log = g.Quote(f)
			}
			continue
		}
		p := g.Problem(f)
		fd := p.Finding()
		if g.Known == nil && fd.Code == codes.TroubleInLog {
			if unknown = append(unknown, fd); len(unknown) > maxUnknownErrors {
				unknown[maxUnknownErrors-1].AddEvidence(fmt.Sprint("other error ", len(unknown)-maxUnknownErrors), fd.Log)
				continue
			}
		}
		added := e.addOfLog(flow.CheckSubject{Flow: f}, p)
		added.logged, e.logFindings = g, append(e.logFindings, added)
	}
}

// explainFailedTasks looks for a known cause in the stack trace of each failed task, and proposes it for the finding
// about that task's connector. It returns those findings by the ID of their cause.
func (e *explainer) explainFailedTasks(f *flow.Flow) map[string]*candidate {
	out := map[string]*candidate{}
	for _, t := range f.Tasks.ValueOr(nil) {
		if cause := mm2.MatchFailureCause(t.Trace); t.State == snapshot.Failed && cause != nil {
			if x := e.proposeFatalCause(f, mm2log.FailureCodes[t.Connector], cause); x != nil {
				out[cause.ID] = x
			}
		}
	}
	return out
}

// proposeFatalCause proposes a cause for the flow's finding with the given code. It returns that finding, or nil if
// there is none or it has a cause already.
func (e *explainer) proposeFatalCause(f *flow.Flow, code finding.Code, cause *mm2.FailureCause) *candidate {
	x := e.findCandidate(f, func(fd *finding.Finding) bool {
		isFailure := fd.Code != codes.CheckpointConnectorNotWorking || fd.Slug == slugs.CheckpointConnectorFailed
		return fd.Code == code && isFailure && fd.Kind != mm2log.KindCauseKnown && observedException(fd) == ""
	})
	if x == nil {
		return nil
	}
	x.finding.Kind = mm2log.KindCauseKnown
	x.explanations = append(x.explanations, explanation{
		strength: fatalCause,
		logged:   &mm2log.ErrorGroup{LogError: snapshot.LogError{Cause: cause.ID}, Known: cause},
		text:     cause.Meaning,
		fixes:    repair.FixAndRestart(f, mm2log.AdviceFor(f, cause), mm2log.ConnectorsDownWith(code)),
	})
	return x
}

// findingExplainedBy returns the existing finding that the logged errors in g explain, or nil.
func (e *explainer) findingExplainedBy(f *flow.Flow, g *mm2log.ErrorGroup) *candidate {
	isDenial := g.Cause == mm2.CauseAclDenied && g.Stops != mm2.StoppedWorker
	x := e.findCandidate(f, func(fd *finding.Finding) bool {
		if fd.Slug == slugs.TopicRefused && g.Cause == mm2.CauseMissingTopic {
			return !slices.ContainsFunc(g.Entries, func(x snapshot.LogError) bool { return x.Topic == "" || !strings.Contains(fd.Log, "'"+x.Topic+"'") })
		}
		return isDenial && (fd.Code == codes.ACLMissing || fd.Code == codes.GroupOffsetCommitDenied) || slices.ContainsFunc(g.Bugs, func(id string) bool { return slices.Contains(fd.Bugs, id) })
	})
	switch {
	case x != nil || g.Known == nil || g.IsOver:
		return x
	case g.Kind == mm2.LineSyncStoreLoadFailed:
		return e.proposeFatalCause(f, codes.StoreLoadFailed, g.Known)
	// In a pasted log, the stack trace may be separate from the line that says that the task has stopped.
	case g.Stops != "" || g.Known.Blocks && mm2log.IsOnlyEvidence(f):
		return e.proposeFatalCause(f, g.FailureCode(f), g.Known)
	}
	return nil
}

// confirmRefusedLogin turns a refused login into a fault of the flow, if MirrorMaker 2 cannot connect to that cluster either.
// The other troubles in the log then follow from it, and their advice would mislead.
func (e *explainer) confirmRefusedLogin(f *flow.Flow, c *flow.Cluster) {
	isRefusal := func(x *candidate) bool {
		return x.finding.Code == codes.AuthenticationFailed && x.finding.Subject.Cluster == c.Alias
	}
	at := slices.IndexFunc(e.candidates, isRefusal)
	if at < 0 || !mm2log.IsReadWithMM2Settings(f, c) {
		return
	}
	logged := slices.IndexFunc(e.logFindings, func(x *candidate) bool {
		return x.subject.Flow == f && x.finding.Severity > finding.Info && x.logged.IsFailedConnectionTo(f, c)
	})
	if logged < 0 {
		return
	}
	fd := e.candidates[at].finding
	fd.Kind, fd.Title, fd.Log = finding.KindSharedByMM2, "MirrorMaker 2 cannot log in to "+c.Alias, e.logFindings[logged].finding.Log
	fd.Consequence = "What needs that login does not reach " + f.Target + "."
	for _, x := range e.candidates {
		if x.subject.Flow == f && x.finding.Code == codes.TroubleInLog {
			x.finding.Severity = finding.Info
		}
	}
}

func (e *explainer) groupLogErrors(f *flow.Flow) []*mm2log.ErrorGroup {
	return mm2log.Errors(f, func(exception string) bool { return e.isExceptionReported(f, exception) })
}
