package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/mm2log"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// applyLogMessages adds each recognised message from MirrorMaker 2's log to the findings that it confirms. A logged failure that confirms
// no finding may become a new one.
func (e *explainer) applyLogMessages() {
	for _, f := range e.model.Flows {
		log := f.Log.ValueOr(snapshot.LogSummary{})
		for i, message := range slices.Concat(log.Problems, log.Events) {
			if !mm2log.IsRelevant(f, message) || clues.IsLogMessageStale(f, message) {
				continue
			}
			isOwnTrouble := i < len(log.Problems)
			if e.attachLogMessage(f, message) || !isOwnTrouble || e.isExceptionReported(f, message.Exception) {
				continue
			}
			if p := mm2log.ProblemOf(f, message); p != nil {
				e.addOfLog(flow.CheckSubject{Flow: f, Group: message.Group}, p)
			}
		}
		e.reportLogErrors(f)
		e.confirmRefusedLogin(f, f.Src)
		e.confirmRefusedLogin(f, f.Dst)
		e.reportChurn(f)
	}
}

// attachLogMessage quotes a log message in each finding that it confirms, unless the finding already quotes one. It
// reports whether the message confirms any finding.
func (e *explainer) attachLogMessage(f *flow.Flow, message snapshot.LogMessage) (heard bool) {
	for _, x := range e.candidates {
		agree := func(a, b string) bool { return a == "" || b == "" || a == b || a == f.TargetTopicName(b) }
		if x.subject.Flow != f || !slices.Contains(message.Codes, int(x.finding.Code)) || !agree(message.Group, x.finding.Subject.Group) || !agree(message.Topic, x.finding.Subject.Topic) {
			continue
		}
		if heard = true; x.finding.Log == "" {
			x.finding.Log = mm2log.Quote(f, message)
		}
	}
	return heard
}

// addOfLog takes a problem whose finding has its code.
func (e *explainer) addOfLog(s flow.CheckSubject, p check.Problem) *candidate {
	return e.add(&check.Check{Code: p.Finding().Code, Granularity: finding.PerFlow, SplitBy: finding.PerGroup}, s, p)
}

// reportChurn quotes a series of rebalances or task starts in the finding that it confirms, or else reports it.
func (e *explainer) reportChurn(f *flow.Flow) {
	churn := mm2log.Churn(f)
	if churn == nil {
		return
	}
	if x := e.findCandidate(f, func(fd *finding.Finding) bool { return fd.Code == codes.CheckpointTaskStorm }); x != nil {
		x.finding.Log = churn.Finding().Log
		return
	}
	e.addOfLog(flow.CheckSubject{Flow: f}, churn)
}
