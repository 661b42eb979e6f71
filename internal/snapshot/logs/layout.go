package logs

import (
	"cmp"
	"strings"
	"time"
	"unicode"
)

// This file parses log4j, log4j2 and logback lines, with any prefix added by kubectl, docker compose or a log collector. The parser is
// hand-written because regular expressions take about 100 seconds per gigabyte.

// maxPrefixLen is how far into a line the log level is searched for. Pod and container names can be long.
const maxPrefixLen = 300

// parseLine parses the first line of a log event. For any other line, ok is false and e.message is the line without its JSON envelope.
func parseLine(line string) (e event, ok bool) {
	envelope, is := parseJSONLine(line)
	if !is {
		return parsePlain(line)
	}
	if envelope.level != "" {
		return envelope, true
	}
	line, trace, _ := strings.Cut(envelope.message, "\n")
	e, ok = parseLine(line)
	e.timestamp, e.trace = cmp.Or(e.timestamp, envelope.timestamp), cmp.Or(e.trace, truncate(trace, maxTraceLen))
	return e, ok
}

func parsePlain(line string) (event, bool) {
	from, level := findLevel(line)
	if level == "" || strings.HasPrefix(strings.TrimLeft(line, " \t"), "#") {
		return event{message: line}, false
	}
	e := event{level: level}
	for i := 0; i+len(time.DateTime) <= from; i++ { // use the last timestamp before the log level; a log collector added any earlier ones
		if at, n := parseTimestamp(line[i:]); n > 0 {
			e.timestamp, e.prefix = at, strings.TrimSuffix(line[:i], "[")
			i += n - 1
		}
	}
	rest := trimLeftBytes(line[from+len(level):], " \t]:|")
	if bare := strings.TrimPrefix(rest, "["); e.timestamp == 0 {
		if at, n := parseTimestamp(bare); n > 0 {
			e.timestamp, rest = at, trimLeftBytes(bare[n:], " \t]")
		}
	}
	e.message, e.logger = splitLogger(rest)
	if e.timestamp == 0 && e.logger == "" && strings.ContainsFunc(line[:from], unicode.IsLetter) {
		return event{message: line}, false // prose that merely mentions a level such as ERROR
	}
	return e, true
}

func trimLeftBytes(s, set string) string {
	for s != "" && strings.IndexByte(set, s[0]) >= 0 {
		s = s[1:]
	}
	return s
}

var levelByInitial = [256]string{'T': "TRACE", 'D': "DEBUG", 'I': "INFO", 'W': "WARN", 'E': "ERROR", 'F': "FATAL"}

func findLevel(line string) (at int, level string) {
	for i := range min(len(line), maxPrefixLen) {
		level := levelByInitial[line[i]]
		if level == "" || !strings.HasPrefix(line[i:], level) {
			continue
		}
		end := i + len(level)
		begins := i == 0 || strings.IndexByte(" \t[|", line[i-1]) >= 0
		if begins && (end == len(line) || strings.IndexByte(" \t]:|", line[end]) >= 0) {
			return i, level
		}
	}
	return 0, ""
}

// parseTimestamp returns the timestamp at the start of s and its length, or zeros if there is none. The default zone is UTC.
func parseTimestamp(s string) (ms int64, length int) {
	n := len(time.DateTime)
	if len(s) < n || s[4] != '-' || !equalExceptDigits(s[:10], "0000-00-00") || s[10] != ' ' && s[10] != 'T' || !equalExceptDigits(s[11:n], "00:00:00") {
		return 0, 0
	}
	two := func(i int) int { return int(s[i]-'0')*10 + int(s[i+1]-'0') }
	ms = time.Date(100*two(0)+two(2), time.Month(two(5)), two(8), two(11), two(14), two(17), 0, time.UTC).UnixMilli()
	if n+1 < len(s) && (s[n] == '.' || s[n] == ',') {
		n++
		for worth := int64(100); n < len(s) && isDigit(s[n]); n, worth = n+1, worth/10 {
			ms += worth * int64(s[n]-'0')
		}
	}
	for _, zone := range [...]string{"+00:00", "-00:00", "+0000", "-0000"} {
		if end := n + len(zone); end <= len(s) && equalExceptDigits(s[n:end], zone) {
			ahead := int64(60*two(n+1)+two(end-2)) * 60_000
			if zone[0] == '-' {
				ahead = -ahead
			}
			return max(0, ms-ahead), end
		}
	}
	return max(0, ms), n
}

func isDigit(c byte) bool { return c-'0' <= 9 }

func equalExceptDigits(a, b string) bool {
	for i := range len(a) {
		if a[i] != b[i] && !(isDigit(a[i]) && isDigit(b[i])) {
			return false
		}
	}
	return true
}

// splitLogger separates the message from the logger class in "MESSAGE (class:line) [thread]" or "[thread] class:line - MESSAGE".
func splitLogger(s string) (message, logger string) {
	body := strings.TrimRight(s, " ")
	if strings.HasSuffix(body, "]") {
		body = body[:max(0, strings.LastIndexByte(body, '[')-1)]
	}
	if strings.HasSuffix(body, ")") {
		if open := strings.LastIndexByte(body, '('); open > 0 && body[open-1] == ' ' && isLogger(body[open+1:len(body)-1]) {
			return body[:open-1], body[open+1 : len(body)-1]
		}
	}
	head, message, ok := strings.Cut(s, " - ")
	head = strings.TrimRight(head, " ")
	blank := strings.LastIndexByte(head, ' ')
	if !ok || !isLogger(head[blank+1:]) || blank > 0 && head[blank-1] != ']' {
		return s, ""
	}
	if _, context := splitConnectorContext(s); context != "" {
		message = s[:strings.Index(s, "] ")+2] + message
	}
	return message, head[blank+1:]
}

func isLogger(s string) bool {
	for i := range len(s) {
		if !isNameByte[s[i]] && s[i] != '$' && s[i] != ':' {
			return false
		}
	}
	return s != "" && !isDigit(s[0])
}

// isNameByte marks the bytes allowed in a cluster alias or class name.
var isNameByte = func() (set [256]bool) {
	for _, c := range []byte("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") {
		set[c] = true
	}
	return set
}()

// splitConnectorContext removes the "[NAME|task-0] " prefix that Connect adds to a message, and returns the connector name.
func splitConnectorContext(s string) (message, connector string) {
	if !strings.HasPrefix(s, "[") {
		return s, ""
	}
	context, message, closed := strings.Cut(s[1:], "] ")
	connector, scope, _ := strings.Cut(context, "|")
	if !closed || !strings.HasPrefix(scope, "task-") && !strings.HasPrefix(scope, "worker") {
		return s, ""
	}
	return message, connector
}

// flowPrefixes lists the phrases that precede a flow name in MirrorMaker 2's log messages.
var flowPrefixes = []string{"erder for ", "leader for ", "follower for ", "configured for ", "connector for ", "groups for ",
	"consumer groups ", "topic-partitions ", "[Worker clientId="}

// flowNameIn extracts a flow name from a client ID ("a->b|MirrorCheckpointConnector-0|…"), a Strimzi connector name
// ("a->b.MirrorSourceConnector") or a MirrorMaker 2 log message.
func flowNameIn(s string) string {
	arrow := strings.Index(s, "->")
	if arrow < 0 {
		return ""
	}
	from, to := arrow, arrow+2
	for from > 0 && isNameByte[s[from-1]] {
		from--
	}
	for to < len(s) && isNameByte[s[to]] {
		to++
	}
	if from == arrow || to == arrow+2 {
		return ""
	}
	flow, _, ofConnector := strings.Cut(s[from:to], ".Mirror")
	if ofConnector || strings.HasPrefix(s[to:], "|") {
		return strings.TrimPrefix(strings.TrimPrefix(flow, "task-thread-"), "connector-producer-")
	}
	for _, words := range flowPrefixes {
		if strings.HasSuffix(s[:from], words) {
			return strings.TrimRight(flow, ".")
		}
	}
	return ""
}
