package mm2log

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Symptom is the work that is not done, and that a message has to concern.
type Symptom struct {
	Flow           *flow.Flow
	Connector      string          // empty if either connector may be at fault
	Clients        []string        // the roles of the clients that do the work; empty for all of the connector's
	Topics, Groups map[string]bool // topics by their names on both clusters
	LastWorkedAt   int64           // Unix ms
}

// Evidence is a group of messages that concerns a symptom, and that nothing newer contradicts.
type Evidence struct {
	*ErrorGroup
	// Fit is higher the more closely the messages concern the symptom.
	Fit int
	// IsIncidental is set if another client has logged them, or only once: a client that cannot get on says so again and again.
	IsIncidental bool
}

// EvidenceFor returns the errors first, the most severe leading, and then the recurring messages that no list knows.
func EvidenceFor(s Symptom) (found []Evidence) {
	f := s.Flow
	isIrrelevant := func(x snapshot.LogError) bool {
		return s.concernOf(x) == unrelated || !clues.MayExplainStall(f, x, s.LastWorkedAt)
	}
	relevant := slices.DeleteFunc(loggedFailures(f), isIrrelevant)
	for _, g := range groupByCause(relevant, func(snapshot.LogError) bool { return false }) {
		if g.Known != nil && g.Known.SideTask {
			continue
		}
		closest := unrelated
		for _, entry := range g.Entries {
			closest = max(closest, s.concernOf(entry))
		}
		isIsolated := g.Count == 1 && g.Stops == "" && closest < namesSubject && !f.Model.IsFromPaste()
		found = append(found, Evidence{g, g.fit(closest), isIsolated || closest == otherClient})
	}
	for _, m := range f.Log.OrZero().Recurring {
		if m.Cause == "" && !isIrrelevant(m.LogError) && s.concernOf(m.LogError) > otherClient {
			g := &ErrorGroup{LogError: m.LogError, Recurring: &m}
			found = append(found, Evidence{ErrorGroup: g, Fit: g.fit(s.concernOf(m.LogError))})
		}
	}
	return found
}

// concern says how closely a logged message concerns a symptom.
type concern int

const (
	unrelated   concern = iota
	otherClient         // of the same connector, which may block the task all the same
	mayConcern
	ownClient
	namesSubject
)

// connectorOfLine has the messages that name no task, because a thread of the admin client logs them.
var connectorOfLine = map[string]string{
	mm2.LineTargetGroupActive: flow.CheckpointConnectorClass,
	mm2.LineCommitRefused:     flow.CheckpointConnectorClass,
}

func (s Symptom) concernOf(x snapshot.LogError) concern {
	loggedBy := cmp.Or(clues.ConnectorOfTask(s.Flow, x.Task), connectorOfLine[x.Kind])
	isOfOtherConnector := loggedBy == flow.HeartbeatConnectorClass || loggedBy != "" && s.Connector != "" && loggedBy != s.Connector
	namesOther := x.Group != "" || x.Topic != "" && !s.Flow.IsKafkaOrMM2InternalTopic(x.Topic)
	switch {
	case isOfOtherConnector, isOfForeignConnector(s.Flow, x):
		return unrelated
	case s.Topics[x.Topic] || s.Groups[x.Group]:
		return namesSubject
	case namesOther:
		return unrelated
	case slices.Contains(s.Clients, x.Client):
		return ownClient
	case x.Client != "" && len(s.Clients) > 0:
		return otherClient
	}
	return mayConcern
}

// fit prefers a message that has ended a task, then the closer one, then one with an exception. DEBUG and TRACE come
// last, because no list has their routine messages.
func (g *ErrorGroup) fit(closest concern) int {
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

// ConnectorsWithCause returns the classes of the connectors that currently log a cause.
func ConnectorsWithCause(f *flow.Flow, cause *mm2.FailureCause) (classes []string) {
	for _, x := range f.Log.OrZero().Errors {
		if class := clues.ConnectorOfTask(f, x.Task); class != "" && x.Cause == cause.ID && clues.MayExplainStall(f, x, f.LastCheckpointTime()) {
			classes = append(classes, class)
		}
	}
	return classes
}

// Clue returns the group as the report lists it beside a symptom.
func (g *ErrorGroup) Clue() finding.LogClue {
	clue := finding.LogClue{Level: g.Level, Exception: g.Exception, Count: g.Count, Text: g.Text}
	if m := g.Recurring; m != nil {
		clue.Logger, clue.File, clue.Line, clue.Text = m.Logger, m.File, m.Line, m.LocalText
	}
	clue.Text = javaPackage.ReplaceAllString(clientPrefix.ReplaceAllString(clue.Text, ""), "")
	return clue
}

var clientPrefix = lazy.MustCompile(`^\[\w+ clientId=[^\]]*\] `)
