package logs

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/bugs"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// maxDistinctMessages limits the number of distinct messages kept. Further ones are only counted in FileSummary.Dropped.
const maxDistinctMessages = 500

const maxMessageLen = 300

type FileSummary struct {
	File        string
	Version     string // Kafka version logged at the most recent start
	FirstTime   int64  // earliest timestamp (ms); times without a zone are read as UTC
	LastTime    int64
	Lines       int64
	Flows       []string    // every flow named in the log, sorted
	ActiveFlows []string    // the flows seen replicating or checkpointing
	Problems    []Message   // recognised warnings and errors
	Events      []Message   // recognised routine messages
	Errors      []FlowError // all warnings and errors, by root cause
	Recurring   []FlowMessage
	Dropped     int64
	UsedLines   int64 // number of recognised lines, including their stack traces
}

// Message is a recognised log message with the flow and connector that logged it. Either may be empty.
type Message struct {
	snapshot.LogMessage
	Flow      string // "a->b"
	Connector string
}

// Error explains why a file could not be used as a log.
type Error struct {
	File, Why, Advice string
	Err               error
	Lines             int64 // number of lines read before the failure
}

func (e *Error) Error() string {
	why := e.Why
	if e.Err != nil {
		why += " (" + e.Err.Error() + ")"
	}
	return fmt.Sprintf("%s: cannot be read as a MirrorMaker 2 log: %s; %s", e.File, why, e.Advice)
}

func (e *Error) Unwrap() error { return e.Err }

const logAdvice = "pass the log that connect-mirror-maker or the Connect worker writes (connect.log, or kubectl logs of its pod)"

var gzipMagic = []byte{0x1f, 0x8b}

// IsLog reports whether head, the first few kilobytes of a file, looks like a plain or gzipped log.
func IsLog(head []byte) bool {
	if bytes.HasPrefix(head, gzipMagic) {
		z, err := gzip.NewReader(bytes.NewReader(head))
		if err != nil {
			return false
		}
		plain := make([]byte, limit.HeadBytes)
		n, _ := io.ReadFull(z, plain) // head is only the start of the file, so an unexpected EOF is normal
		head = plain[:n]
	}
	seen := 0
	for line := range strings.Lines(strings.ToValidUTF8(string(head), "\uFFFD")) {
		line = strings.TrimRight(line, "\r\n")
		if strings.TrimSpace(line) == "" {
			continue
		}
		if e, ok := parseLine(line); ok && (e.timestamp > 0 || e.logger != "") {
			return true
		}
		if seen++; seen >= 50 { // a start script may print some lines before the first log line
			return false
		}
	}
	return false
}

// ReadLog reads a plain or gzipped log and keeps the recognised messages. name only labels the result and errors.
func ReadLog(name string, in io.Reader) (*FileSummary, error) {
	r := bufio.NewReader(in)
	var plain io.Reader = r
	if head, _ := r.Peek(2); bytes.Equal(head, gzipMagic) {
		z, err := gzip.NewReader(r)
		if err != nil {
			return nil, &Error{name, "it starts like a gzip file but is not valid gzip", "compress or copy it again", err, 0}
		}
		plain = z
	}
	a := newAggregator()
	lines, err := readEvents(plain, a.add)
	switch {
	case err != nil:
		return nil, &Error{name, fmt.Sprintf("it is corrupt after %d lines", lines), "copy it again, or extract as much as possible and pass that", err, lines}
	case lines == 0:
		return nil, &Error{name, "it is empty", logAdvice, nil, lines}
	case a.events == 0:
		return nil, &Error{name, "no line has a log4j timestamp and level", logAdvice, nil, lines}
	case !a.sawConnect && !a.sawBroker && len(a.problems) == 0 && !a.hasKafkaErrors() && !a.hasOnlyVersionLines():
		return nil, &Error{name, "it is a log, but nothing in it comes from Kafka Connect, MirrorMaker 2 or a broker", logAdvice, nil, lines}
	}
	return a.result(name, lines), nil
}

// ParseEventStart reports whether line starts a log event, and returns its timestamp in ms (0 if it has none).
func ParseEventStart(line string) (at int64, yes bool) {
	e, ok := parseLine(line)
	return e.timestamp, ok
}

// UnwrapContinuation removes what a log collector added to a stack trace line: a prefix or a JSON wrapper. first is the first line of the
// same log event. It returns false if there is nothing to remove, or if line starts a new event.
func UnwrapContinuation(first, line string) (bare string, yes bool) {
	above, _ := parseLine(first)
	e, begins := parseLine(line)
	bare = above.withoutPrefix(e.message)
	return bare, !begins && bare != line
}

// sanitizeMessage truncates a message and removes secrets and control characters.
func sanitizeMessage(s string) string {
	s = mm2.RedactMessage(strings.Map(func(r rune) rune {
		if r < ' ' || r == 0x7f || r == utf8.RuneError {
			return ' '
		}
		return r
	}, truncate(s, 4*maxMessageLen)))
	return strings.Clone(strings.ToValidUTF8(strings.TrimSpace(abbreviate(s, maxMessageLen)), ""))
}

func abbreviate(s string, runes int) string {
	if rs := []rune(s); len(rs) > runes {
		return string(rs[:runes-1]) + "…"
	}
	return s
}

func compareMessages(a, b Message) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Text, b.Text), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Flow, b.Flow),
		cmp.Compare(a.Connector, b.Connector), cmp.Compare(a.FirstSeen, b.FirstSeen))
}

// SummarizeForFlow merges the log messages that name the flow or one of its connectors. It also includes messages that name no flow, if
// their log file mentions no other flow.
func SummarizeForFlow(logs []*FileSummary, flow string, connectors ...string) (snapshot.LogSummary, bool) {
	out := snapshot.LogSummary{Files: []string{}, Problems: []snapshot.LogMessage{}}
	var newest int64
	for _, l := range logs {
		others := l.mentionsOtherFlows(flow)
		isOwn := func(named, connector string) bool {
			return named == flow || named == "" && (connector != "" && slices.Contains(connectors, connector) || !others)
		}
		var errs []snapshot.LogError
		for _, x := range l.Errors {
			// connect-mirror-maker also starts a herder for the reverse flow, to emit heartbeats. A failing herder ends
			// the whole process, so a failure of that herder concerns this flow too.
			endsProcess := x.Stops == mm2.StoppedWorker && (x.Flow == "" || x.Flow == mm2.ParseFlowID(flow).Reversed().String() && !slices.Contains(l.ActiveFlows, x.Flow))
			if isOwn(x.Flow, x.Connector) || endsProcess && (x.Flow != "" || slices.Contains(l.Flows, flow)) {
				x.LogEndTime = l.LastTime
				errs = append(errs, x.LogError)
			}
		}
		mine := func(signs []Message) (out []snapshot.LogMessage) {
			for _, s := range signs {
				if isOwn(s.Flow, s.Connector) {
					s.LogEndTime = l.LastTime
					out = append(out, s.LogMessage)
				}
			}
			return out
		}
		signs := mine(l.Problems)
		if others && len(signs)+len(errs) == 0 && !slices.Contains(l.Flows, flow) {
			continue
		}
		out.Problems, out.Events = append(out.Problems, signs...), append(out.Events, mine(l.Events)...)
		for _, m := range l.Recurring {
			if isOwn(m.Flow, m.Connector) {
				out.Recurring = append(out.Recurring, m.RecurringMessage)
			}
		}
		out.Files, out.Errors = append(out.Files, l.File), append(out.Errors, errs...)
		out.FirstTime, out.LastTime = minNonZero(out.FirstTime, l.FirstTime), max(out.LastTime, l.LastTime)
		if l.Version != "" && (out.Version == "" || l.LastTime >= newest) {
			out.Version, newest = l.Version, l.LastTime
		}
	}
	slices.SortFunc(out.Problems, func(a, b snapshot.LogMessage) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Text, b.Text), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.FirstSeen, b.FirstSeen))
	})
	slices.SortStableFunc(out.Errors, compareErrors)
	return out, len(out.Files) > 0
}

// mentionsOtherFlows reports whether the log names any flow besides the given one. For a->b it ignores an idle b->a, because
// connect-mirror-maker always starts the reverse flow's herder to emit heartbeats.
func (s *FileSummary) mentionsOtherFlows(flow string) bool {
	reverse := mm2.ParseFlowID(flow).Reversed().String()
	return slices.ContainsFunc(s.Flows, func(f string) bool {
		idleWayBack := f == reverse && slices.Contains(s.Flows, flow) && !slices.Contains(s.ActiveFlows, f)
		return f != flow && !idleWayBack
	})
}

func minNonZero(a, b int64) int64 {
	if a == 0 || b != 0 && b < a {
		return b
	}
	return a
}

func knownBugIDs(e *event) []string {
	var out []string
	for _, logMatch := range bugs.MatchLog(e.text()) {
		if logMatch.IsConclusive() && !slices.Contains(out, logMatch.ID) {
			out = append(out, logMatch.ID)
		}
	}
	return out
}

// CheckpointConnectorFoundNoGroups reports whether the connector's latest logged search for groups found none, and when that was (ms).
func CheckpointConnectorFoundNoGroups(l snapshot.LogSummary) (at int64, yes bool) {
	last := map[string]int64{}
	for _, e := range l.Events {
		last[e.Kind] = max(last[e.Kind], e.LastSeen)
	}
	return last[mm2.LineNoGroups], last[mm2.LineNoGroups] > last[mm2.LineGroupsFound]
}
