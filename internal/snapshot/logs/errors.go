package logs

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// This file groups all warnings and errors of a log by root cause, whether or not the message is known.

// FlowError is an aggregated error with the flow and connector that logged it. Either may be empty.
type FlowError struct {
	snapshot.LogError
	Flow, Connector string
}

type errorKey struct {
	exception, cause, kind, level, stops, flow, connector, client string
	wording                                                       uint64
	names                                                         [4]string // topic, group, task, broker
}

const exceptionClass = `\b(?:[a-z][\w]*\.){2,}([\w$]*(?:Exception|Error))\b`

var (
	exceptionName = lazy.MustCompile(exceptionClass)
	// traceStart matches the first line of a stack trace, as the JVM prints it or as a connector's status quotes it.
	traceStart = lazy.MustCompile(`^\s*(?:(?:- )?"?(?:trace|[Mm]essage)"?: *["']?|Exception in thread "[^"]*" |Exception: |Caused by: )?` + exceptionClass)
	// clientPrefix matches the start of a message of a Kafka client or a task, for lines that were pasted without their level.
	clientPrefix = lazy.MustCompile(`^\s*(?:\[(?:Producer|Consumer|AdminClient|Worker) clientId=|\w*WorkerSourceTask\{id=|Connection to node -?\d|Bootstrap broker \S+ \(id|Scheduler for Mirror|Got error produce response|Error while fetching metadata)`)

	errorCode  = lazy.MustCompile(`(?:[Ee]rror(?: code)?:? |[{ ][\w.-]+=)([A-Z]+(?:_[A-Z]+)+)\b`)
	topicName  = lazy.MustCompile(`topics:? \[([\w.-]+)|(?:topic-partition|partition|record\(s\) for) ([\w.-]+)-\d+\b|\{([\w.-]+)=[A-Z]+_[A-Z]|[Tt]opic(?:\(s\))? '([\w.-]+)'|(?:record to|(?:create|of|checkpoints) topic) ([\w.-]*\w)|Topic ([\w.-]+) not present`)
	taskName   = lazy.MustCompile(`\{id=([^}]+)\}|clientId=connector-producer-([^\],\s]+)|Failed to start (?:task|connector) '?([^\s']+)|Failed to configure (\w+)|connector's tasks \(([^)]+)\)`)
	taskClass  = lazy.MustCompile(`Mirror(Source|Checkpoint|Heartbeat)(?:Task|Connector)`)
	brokerName = lazy.MustCompile(`node -?\d+ \(([\w.-]+)(?:/[^\s)]*)?(:\d+)\)|node -?\d+ \(/([\d.]+:\d+)\)|(?:Bootstrap broker|connecting to node|resolve server) ([\w.-]+:\d+)`)

	// Every match of topicName contains one of topicWords, and every match of brokerName one of brokerWords. Searching
	// for these words first is much faster than running the regular expressions.
	topicWords  = []string{"topic", "Topic", "partition", "record", "{"}
	brokerWords = []string{"node ", "Bootstrap broker", "resolve server"}
)

// exceptionLines returns the lines of a stack trace that name an exception, outermost first.
func exceptionLines(trace string) (out []string) {
	trace = strings.ReplaceAll(trace, " error(s):\n", " error(s): ") // Connect names an invalid setting on the next line
	for line := range strings.Lines(trace) {
		line = strings.TrimSpace(line)
		if !strings.HasPrefix(line, "at ") && !strings.HasPrefix(line, "Suppressed: ") && exceptionName.MatchString(line) {
			out = append(out, mm2.WithoutRecordData(strings.TrimPrefix(line, "Caused by: ")))
		}
	}
	return out
}

// rootCause returns the innermost exception's simple class name (or else Kafka's error code), the message together with that exception,
// and the known cause, which may be nil.
func rootCause(message, trace string) (exception, text string, cause *mm2.FailureCause) {
	text, chain := mm2.WithoutRecordData(message), exceptionLines(trace)
	cause = mm2.MatchFailureCause(text + "\n" + strings.Join(chain, "\n") + "\n" + mm2.RecordHandlingFrame(trace))
	innermost := text
	if len(chain) > 0 {
		innermost = chain[len(chain)-1]
	}
	var all [][]int
	if mm2.ContainsAny(innermost, []string{"Exception", "Error"}) { // a quick test that usually avoids the slow regular expression
		all = exceptionName.FindAllStringSubmatchIndex(innermost, -1)
	}
	if all == nil {
		if !strings.Contains(text, "_") { // errorCode is slow, and matches only text with an underscore
			return "", text, cause
		}
		if m := errorCode.FindStringSubmatch(mm2.RedactMessage(text)); m != nil && !strings.HasPrefix(m[1], "SASL_") {
			exception = m[1]
		}
		return exception, text, cause
	}
	last := all[len(all)-1]
	exception, detail := innermost[last[2]:last[3]], innermost[last[0]:]
	if mm2.IsRecordHandlingFailure(message) || mm2.IsRecordHandlingFailure(trace) || cause == nil && mm2.QuotesItsInput(exception) {
		detail = innermost[last[0]:last[1]]
	} else if len(chain) == 0 && len(text) <= maxMessageLen {
		return exception, text, cause
	}
	// A long message must not push the exception out of the shortened text.
	if at := exceptionName.FindStringIndex(text); at != nil {
		text = text[:at[0]]
	}
	if text = strings.TrimSpace(text); text == "" {
		return exception, detail, cause
	}
	return exception, abbreviate(mm2.RedactMessage(truncate(text, 4*maxMessageLen)), max(maxMessageLen/2, maxMessageLen-len(detail)-3)) + " - " + detail, cause
}

// firstCapture returns the text of the capture groups in the first match of re in s, concatenated, or "" if there is no
// match.
func firstCapture(re *lazy.Regexp, s string) string {
	m := re.FindStringSubmatch(s)
	if m == nil {
		return ""
	}
	return strings.Clone(strings.ToValidUTF8(truncate(strings.Join(m[1:], ""), maxMessageLen), ""))
}

// describeError returns what a warning or error says, or false if it is harmless.
func describeError(e *event, message, connector string) (snapshot.LogError, bool) {
	if mm2.IsHarmlessLog(message, e.trace != "") || mm2.ContainsAny(message, cleanShutdown) || mm2.ContainsAny(e.trace, cleanShutdown) {
		return snapshot.LogError{}, false
	}
	exception, text, cause := rootCause(message, e.trace)
	whole := mm2.WithoutRecordData(message) + "\n" + strings.Join(exceptionLines(e.trace), "\n")
	task, client := clientIn(message)
	out := snapshot.LogError{
		Exception: strings.Clone(exception),
		Text:      sanitizeMessage(text),
		Bugs:      knownBugIDs(e),
		Stops:     mm2.ComponentStoppedBy(cmp.Or(message, e.trace)),
		Group:     strings.TrimRight(firstCapture(deniedGroup, whole), "."),
		Task:      cmp.Or(firstCapture(taskName, message), strings.Clone(connector), sanitizeMessage(task)),
		Client:    strings.Clone(client),
	}
	if mm2.ContainsAny(whole, brokerWords) {
		out.Broker = firstCapture(brokerName, whole)
	}
	if mm2.IsRecordHandlingFailure(message) || mm2.IsRecordHandlingFailure(e.trace) {
		whole = text
	}
	if mm2.ContainsAny(whole, topicWords) {
		out.Topic = firstCapture(topicName, whole)
	}
	if class := firstCapture(taskClass, message+e.trace); out.Task == "" && class != "" {
		out.Task = "Mirror" + class + "Connector"
	}
	if !e.lacksLevel {
		out.Level = e.level
	}
	if line := mm2.MatchWarnOrErrorLog(message, e.trace); line != nil {
		if out.Kind = line.Kind; line.ExtractGroupID(message) != "" {
			cause = nil // the message names a group, and the checks of that group give a more precise cause
		}
	}
	if cause != nil {
		out.Cause = cause.ID
	}
	return out, true
}

// countError adds a warning or error to the entry for its root cause. It returns false if it is harmless.
func (a *aggregator) countError(e *event, message string, from Message) bool {
	shape := fingerprint(true, e.level, e.message, e.trace)
	entry, ok := a.errorCache[shape]
	if !ok {
		if len(a.errorCache) >= maxCacheEntries {
			clear(a.errorCache)
		}
		if described, isError := describeError(e, message, from.Connector); isError {
			entry = a.errorEntry(FlowError{described, strings.Clone(from.Flow), strings.Clone(from.Connector)}, message)
		}
		a.errorCache[shape] = entry
	}
	if entry != nil {
		entry.Count++
		entry.FirstSeen, entry.LastSeen = minNonZero(entry.FirstSeen, e.timestamp), max(entry.LastSeen, e.timestamp)
	}
	return entry != nil
}

// errorEntry returns the entry of a.errors that x belongs to. It adds a new entry unless the map is full, in which case
// it returns nil. Once the map is half full, errors that differ only in topic, group or broker share an entry, so that
// one error about thousands of topics cannot displace the others.
func (a *aggregator) errorEntry(x FlowError, message string) *FlowError {
	key := errorKey{x.Exception, x.Cause, x.Kind, x.Level, x.Stops, x.Flow, x.Connector, x.Client,
		hashFirstWords(message), [4]string{x.Topic, x.Group, x.Task, x.Broker}}
	if isPlain := x.Exception+x.Cause == ""; a.errors[key] == nil && (isPlain || len(a.errors) >= maxDistinctMessages/2) {
		key.names = [4]string{2: x.Task}
	}
	entry := a.errors[key]
	switch {
	case entry == nil && (len(a.errors) < maxDistinctMessages || x.Stops != "" && len(a.errors) < 2*maxDistinctMessages):
		entry = &x
		a.errors[key] = entry
	case entry != nil && (entry.Topic != x.Topic || entry.Group != x.Group || entry.Broker != x.Broker):
		entry.Topic, entry.Group, entry.Broker = "", "", ""
	}
	return entry
}

// hashFirstWords hashes the first plain words of a message, which are the same for every occurrence of one log statement.
func hashFirstWords(message string) uint64 {
	words := make([]string, 0, 6)
	for word := range strings.FieldsSeq(truncate(message, maxMessageLen)) {
		if !strings.ContainsAny(word, "0123456789=.-_'[{(") {
			if words = append(words, word); len(words) == cap(words) {
				break
			}
		}
	}
	return fingerprint(false, words...)
}

func compareErrors(a, b snapshot.LogError) int {
	return cmp.Or(cmp.Compare(b.Count, a.Count), cmp.Compare(a.Text, b.Text), cmp.Compare(a.Task, b.Task), cmp.Compare(a.Topic, b.Topic),
		cmp.Compare(a.Level, b.Level), cmp.Compare(a.FirstSeen, b.FirstSeen))
}

// StartsErrorWithoutLevel reports whether line is an error without a log level: the start of a stack trace, or a known message of a client.
func StartsErrorWithoutLevel(line string) bool {
	if strings.Contains(line, "Exception") || strings.Contains(line, "Error") {
		if traceStart.MatchString(line) {
			return true
		}
	}
	isKafkas := clientPrefix.MatchString(line) || strings.Contains(line, " (org.apache.kafka.")
	return isKafkas && (mm2.MatchFailureCause(line) != nil || mm2.RejectionIn(line) != mm2.NotRejected || mm2.MatchWarnOrErrorLog(line, "") != nil)
}

var unescapeTrace = strings.NewReplacer(`\n`, "\n", `\t`, "\t")

// bareEvent converts a line without a log level, which StartsErrorWithoutLevel has accepted, to an event. It unescapes line
// breaks, because a connector's status has the whole stack trace on one line.
func bareEvent(line string) event {
	if !traceStart.MatchString(line) {
		message, logger := splitLogger(strings.TrimSpace(line))
		return event{level: "WARN", lacksLevel: true, message: message, logger: logger}
	}
	return event{level: "ERROR", lacksLevel: true, trace: truncate(unescapeTrace.Replace(line), maxTraceLen) + "\n"}
}
