package engine

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// explanationsInLog proposes each message that concerns the symptom, and that nothing newer contradicts.
func (e *engine) explanationsInLog(s symptom) (proposed []explanation) {
	f, since := s.flow, s.lastWorkedAt()
	if !f.Log.Known() {
		return nil
	}
	isIrrelevant := func(x snapshot.LogError) bool {
		return s.concernOf(x) == unrelated || !clues.MayExplainStall(f, x, since)
	}
	relevant := slices.DeleteFunc(loggedFailures(f), isIrrelevant)
	for _, g := range groupByCause(relevant, func(snapshot.LogError) bool { return false }) {
		if g.cause != nil && g.cause.SideTask {
			continue
		}
		x := g.explanation(s)
		if at := slices.IndexFunc(e.logFindings, func(c *candidate) bool { return c.subject.Flow == f && c.logged.isSameAs(g) }); at >= 0 {
			x.origin = e.logFindings[at]
		}
		proposed = append(proposed, x)
	}
	for _, m := range f.Log.OrZero().Recurring {
		if m.Cause == "" && !isIrrelevant(m.LogError) && s.concernOf(m.LogError) > otherClient {
			g := &errorGroup{LogError: m.LogError, recurring: &m}
			proposed = append(proposed, explanation{strength: recurringMessage, fit: g.fit(s.concernOf(m.LogError)), logged: g})
		}
	}
	return proposed
}

func (g *errorGroup) explanation(s symptom) explanation {
	closest := unrelated
	for _, entry := range g.entries {
		closest = max(closest, s.concernOf(entry))
	}
	x := explanation{strength: g.strength(), fit: g.fit(closest), logged: g}
	// A client that cannot get on says so again and again.
	isIsolated := g.Count == 1 && g.Stops == "" && closest < namesSubject && !s.flow.Model.IsFromPaste()
	switch bug := bugs.FindLoggedBug(s.flow, g.Bugs...); {
	case g.cause == nil && bug != nil:
		x.strength, x.text, x.fixes = loggedBug, bug.Finding().Cause, bug.Fixes(check.MergedFinding{Flow: s.flow})
	case isIsolated || closest == otherClient:
		x.strength = min(x.strength, unknownError)
	case g.cause != nil:
		x.text = "the log shows that " + g.cause.Meaning + g.clientsText(s.flow)
	}
	return x
}

func (g *errorGroup) strength() strength {
	switch cause := g.cause; {
	case cause == nil && logErrorRank(g.LogError) == 0:
		return unknownWarning
	case cause == nil:
		return unknownError
	case cause.Blocks && cause.Family == mm2.FamilyConnection:
		return refusedLogin
	case g.Stops != "":
		return fatalCause
	case cause.Vague || cause.IsTimeout:
		return loggedEffect
	}
	return loggedCause
}

// fit prefers a message that has ended a task, then the closer one, then one with an exception. DEBUG and TRACE come
// last, because no list has their routine messages.
func (g *errorGroup) fit(closest concern) int {
	fit := 2 * int(closest)
	if g.Stops != "" {
		fit += 100 * logErrorRank(g.LogError)
	}
	if g.Exception != "" {
		fit++
	}
	if g.Level == "DEBUG" || g.Level == "TRACE" {
		fit -= 100
	}
	return fit
}

func (g *errorGroup) isSameAs(other *errorGroup) bool {
	return g.isOver == other.isOver && cmp.Or(g.Cause, g.Exception, g.Text) == cmp.Or(other.Cause, other.Exception, other.Text)
}

// connectorsWithCause returns the classes of the connectors that currently log a cause.
func connectorsWithCause(f *flow.Flow, cause *mm2.FailureCause) (classes []string) {
	for _, x := range f.Log.OrZero().Errors {
		if class := clues.ConnectorOfTask(f, x.Task); class != "" && x.Cause == cause.ID && clues.MayExplainStall(f, x, f.LastCheckpointTime()) {
			classes = append(classes, class)
		}
	}
	return classes
}
