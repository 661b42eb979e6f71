package logs

import (
	"cmp"
	"encoding/json"
	"iter"
	"strconv"
	"strings"
)

// parseJSONLine parses a log4j or logback JSON line, or a Docker or CloudWatch envelope. For an envelope, the level is empty and the
// message is the wrapped log line.
func parseJSONLine(line string) (e event, is bool) {
	text := line
	for text != "" && (text[len(text)-1] <= ' ' || text[len(text)-1] == ',') {
		text = text[:len(text)-1]
	}
	if value, ok := strings.CutPrefix(strings.TrimLeft(text, " "), `"message": "`); ok { // AWS CLI output format
		return event{message: unquote(`"` + value)}, true
	}
	open := strings.IndexByte(text[:min(len(text), maxPrefixLen)], '{')
	if open < 0 || !strings.HasSuffix(text, "}") {
		return e, false
	}
	context := ""
	for key, value := range jsonMembers(text[open:]) {
		switch key {
		case "level", "severity", "log.level":
			e.level = strings.TrimSuffix(strings.ToUpper(unquote(value)), "ING")
		case "message", "msg", "log", "@message":
			e.message = cmp.Or(e.message, strings.TrimRight(unquote(value), "\n"))
		case "logger", "loggerName", "logger_name", "log.logger", "class":
			e.logger = cmp.Or(e.logger, unquote(value))
		case "timestamp", "@timestamp", "time", "ts", "timeMillis", "instant":
			e.timestamp = cmp.Or(e.timestamp, jsonTime(value))
		case "mdc", "contextMap":
			context = unquote(jsonMember(value, "connector.context"))
		case "stack_trace", "stackTrace", "exception", "throwable", "thrown", "error.stack_trace":
			e.trace = truncate(traceOf(value), maxTraceLen)
		}
	}
	if context != "" {
		e.message = strings.TrimSpace(context) + " " + e.message
	}
	return e, e.message != ""
}

// jsonMembers iterates over the keys and raw values of a JSON object, about ten times faster than encoding/json.
func jsonMembers(object string) iter.Seq2[string, string] {
	return func(yield func(key, value string) bool) {
		rest, ok := strings.CutPrefix(object, "{")
		for ok {
			rest = strings.TrimLeft(rest, " ")
			n := jsonValueLength(rest)
			if n < 2 || rest[0] != '"' {
				return
			}
			key := rest[1 : n-1]
			rest = strings.TrimLeft(strings.TrimPrefix(strings.TrimLeft(rest[n:], " "), ":"), " ")
			n = jsonValueLength(rest)
			if !yield(key, rest[:n]) {
				return
			}
			rest, ok = strings.CutPrefix(strings.TrimLeft(rest[n:], " "), ",")
		}
	}
}

func jsonMember(object, name string) string {
	for key, value := range jsonMembers(object) {
		if key == name {
			return value
		}
	}
	return ""
}

func jsonValueLength(s string) int {
	depth := 0
	for i := 0; i < len(s); i++ {
		switch s[i] {
		case '"':
			i += jsonStringLength(s[i:]) - 1
			if depth == 0 {
				return i + 1
			}
		case '{', '[':
			depth++
		case '}', ']', ',':
			if depth == 0 {
				return i
			}
			if s[i] != ',' {
				depth--
			}
		}
	}
	return len(s)
}

// jsonStringLength returns the length of the JSON string literal at the start of s, including its quotes. It returns
// len(s) if the closing quote is missing.
func jsonStringLength(s string) int {
	for at := 1; ; at++ {
		n := strings.IndexByte(s[at:], '"')
		if n < 0 {
			return len(s)
		}
		at += n
		if backslashes := at - len(strings.TrimRight(s[:at], `\`)); backslashes%2 == 0 {
			return at + 1
		}
	}
}

func unquote(value string) string {
	if len(value) < 2 || value[0] != '"' {
		return ""
	}
	rest := value[1 : len(value)-1]
	if line := strings.TrimSuffix(rest, `\n`); strings.IndexByte(line, '\\') < 0 {
		return line
	}
	var text strings.Builder
	text.Grow(len(rest))
	for at := strings.IndexByte(rest, '\\'); at >= 0; at = strings.IndexByte(rest, '\\') {
		c, _, tail, err := strconv.UnquoteChar(rest[at:], '"') // much faster than encoding/json, and handles most JSON escapes
		if err != nil {
			return decodeJSONString(value)
		}
		text.WriteString(rest[:at])
		text.WriteRune(c)
		rest = tail
	}
	text.WriteString(rest)
	return text.String()
}

func decodeJSONString(value string) (text string) {
	_ = json.Unmarshal([]byte(value), &text) // an invalid string yields ""
	return text
}

func jsonTime(value string) int64 {
	if strings.HasPrefix(value, `"`) {
		at, _ := parseTimestamp(value[1:])
		return at
	}
	if strings.HasPrefix(value, "{") {
		nanos, _ := strconv.ParseInt(strings.TrimSpace(jsonMember(value, "nanoOfSecond")), 10, 32)
		return epochTime(jsonMember(value, "epochSecond")) + nanos/1e6
	}
	return epochTime(value)
}

// epochTime parses a Unix timestamp in seconds or milliseconds and returns milliseconds.
func epochTime(number string) int64 {
	switch n, _ := strconv.ParseFloat(strings.TrimSpace(number), 64); {
	case n > 1e9 && n < 1e11:
		return int64(n * 1000)
	case n >= 1e11 && n < 1e14:
		return int64(n)
	}
	return 0
}

func firstString(m map[string]any, keys ...string) string {
	for _, k := range keys {
		if s, ok := m[k].(string); ok && s != "" {
			return s
		}
	}
	return ""
}

// traceOf converts the exception field of a JSON log line to a plain stack trace.
func traceOf(value string) string {
	var thrown any
	if !strings.HasPrefix(value, "{") || json.Unmarshal([]byte(value), &thrown) != nil {
		return unquote(value)
	}
	var out []string
	var walk func(v any, depth int)
	walk = func(v any, depth int) {
		t, ok := v.(map[string]any)
		if !ok || depth > 8 {
			return
		}
		name := firstString(t, "name", "exception_class", "class", "refId")
		text := firstString(t, "message", "localizedMessage", "exception_message")
		out = append(out, name+": "+text)
		for _, k := range []string{"extendedStackTrace", "stacktrace", "frames"} {
			if s, ok := t[k].(string); ok {
				out = append(out, s)
			}
			frames, _ := t[k].([]any)
			for _, f := range frames {
				if fm, ok := f.(map[string]any); ok {
					class := firstString(fm, "class")
					method := firstString(fm, "method")
					out = append(out, "\tat "+class+"."+method)
				}
			}
		}
		walk(t["cause"], depth+1)
	}
	walk(thrown, 0)
	return strings.Join(out, "\n")
}
