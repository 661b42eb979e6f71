package logs

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file groups the messages below WARN that no list knows. Kafka's clients report much that stops them only there.

// FlowMessage is a recurring message with the flow and connector that logged it. Either may be empty.
type FlowMessage struct {
	snapshot.RecurringMessage
	Flow, Connector string
	lastLine        int64
}

// className tells a logger from a word in parentheses at the end of a message, which must not be stored.
var className = lazy.MustCompile(`^(?:(?:[a-z]\w*\.){2,}[A-Z][\w$]*(?::\d+)?|(?:[A-Z][a-z]+)+:\d+)$`)

// countRecurring adds a message to the entry for its log statement and client.
func (a *aggregator) countRecurring(e *event, message string, from Message) {
	if mm2.IsRoutineLog(e.logger, truncate(message, maxMessageLen)) {
		return
	}
	task, client := clientIn(message)
	pattern := fingerprint(true, e.level, e.logger, from.Flow, from.Connector, task, client) ^ hashFirstWords(message)
	entry := a.recurring[pattern]
	if entry == nil {
		a.makeRoomForPattern()
		entry = &FlowMessage{}
		a.recurring[pattern] = entry
	}
	if e.timestamp-entry.LastSeen > seriesGapMs {
		entry.Count, entry.FirstSeen = 0, e.timestamp
	}
	entry.Count++
	entry.LastSeen, entry.lastLine = e.timestamp, e.line
	if entry.Count == minRecurrences { // most patterns of a noisy log never get here, so the slow work waits until now
		entry.describe(e, message, from)
	}
}

const minRecurrences = 2

func (m *FlowMessage) describe(e *event, message string, from Message) {
	task, client := clientIn(message)
	if _, rest, hasPrefix := strings.Cut(message, "] "); hasPrefix && client != "" {
		message = rest
	}
	m.Flow, m.Connector = strings.Clone(from.Flow), strings.Clone(from.Connector)
	m.Line, m.Level, m.Client = e.line, e.level, strings.Clone(client)
	m.Task = sanitizeMessage(cmp.Or(task, from.Connector))
	thrown, _, _ := strings.Cut(cmp.Or(e.secondLine, e.trace), "\n")
	text := mm2.WithoutRecordData(message)
	if m.Exception = firstCapture(traceStart, thrown); m.Exception != "" {
		_, text, _ = rootCause(message, thrown)
	}
	m.LocalText = sanitizeMessage(text)
	if className.MatchString(e.logger) {
		m.Logger = strings.Clone(truncate(e.logger, maxMessageLen))
	}
	if cause, phrase := mm2.MatchFailureBelowWarn(message); cause != nil {
		m.Cause, m.Text = cause.ID, phrase
	}
}

// makeRoomForPattern halves a full table. It keeps the patterns that have recurred, and of those the latest.
func (a *aggregator) makeRoomForPattern() {
	if len(a.recurring) < maxDistinctMessages {
		return
	}
	patterns := slices.SortedFunc(maps.Keys(a.recurring), func(p, q uint64) int {
		x, y := a.recurring[p], a.recurring[q]
		return cmp.Or(cmp.Compare(min(x.Count, minRecurrences), min(y.Count, minRecurrences)), cmp.Compare(x.lastLine, y.lastLine))
	})
	for _, pattern := range patterns[:len(patterns)/2] {
		delete(a.recurring, pattern)
	}
}

// currentRecurring returns the messages that still recur at the end of the log, in the order of their last lines.
func (a *aggregator) currentRecurring(file string) (current []FlowMessage) {
	for _, m := range a.recurring {
		if m.Count >= minRecurrences && a.out.LastTime-m.LastSeen <= seriesGapMs {
			m.File, m.LogEndTime = file, a.out.LastTime
			current = append(current, *m)
		}
	}
	slices.SortFunc(current, func(x, y FlowMessage) int { return cmp.Compare(x.lastLine, y.lastLine) })
	return current
}

// clientIn returns the task and the role of the client that starts a message with "[Consumer clientId=ID, …]".
func clientIn(message string) (task, role string) {
	const longestPrefix = len("[AdminClient clientId=")
	at := strings.Index(truncate(message, longestPrefix), " clientId=")
	if at < 0 {
		return "", ""
	}
	id := message[at+len(" clientId="):]
	return mm2.ParseClientID(id[:max(0, strings.IndexAny(id, ",]"))])
}
