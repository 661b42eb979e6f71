package paste

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
)

// lineResult is the outcome of parsing a line. The zero value means that the next parser should try.
type lineResult int

const (
	noMatch lineResult = iota
	lineUsed
	lineIgnored
	lineUnparsed
)

type reader struct {
	text           *ParsedFile
	lines          []line
	pos            int
	noFinalNewline bool // the file has no final newline, so its last line may be truncated
	truncWidth     int  // width at which lines may have been truncated; 0 if none

	out          *CommandOutput // the command output being parsed; nil between commands
	consumer     *CommandOutput // the latest kafka-console-consumer command; more of its records may follow after other commands
	table        *table
	currentName  string // group or topic that the following lines refer to, taken from a line such as "Consumer group 'g' ..."
	heading      string
	otherCommand string     // an unsupported command whose output is being skipped
	remainder    string     // unparsed remainder of the current line
	clock        int64      // latest time printed by the date command (ms)
	traceResult  lineResult // how eventLine was classified; its stack trace lines are classified alike
	eventLine    string     // first line of the current log event

	log      strings.Builder
	logLines int64
	settings []line
}

func ParseFile(name string, b []byte) *ParsedFile {
	r := &reader{text: &ParsedFile{InputFile: snapshot.InputFile{File: name}}, lines: splitAndCleanLines(b)}
	r.noFinalNewline = len(b) > 0 && b[len(b)-1] > ' '
	r.truncWidth = truncationWidth(r.lines)
	last := noMatch
	for ; r.pos < len(r.lines); r.pos++ {
		from := r.pos
		result := r.parseLine(strings.TrimSpace(r.lines[r.pos].text))
		if result == lineUnparsed && last != lineUnparsed {
			r.text.AddMissingDataNote(r.lines[from].number, "not recognized, or truncated")
		}
		r.countLines(result, r.lines[from:r.pos+1])
		last = result
		if r.remainder != "" {
			r.lines[r.pos] = line{number: r.lineNumber(), text: r.remainder}
			r.remainder = ""
			r.pos--
		}
	}
	if r.out != nil {
		r.out.MayBeTruncated = true
	}
	r.closeOutput()
	r.markIncompleteDumps()
	r.finishLog()
	r.finishSettings(false)
	r.text.Outputs = slices.DeleteFunc(r.text.Outputs, func(o *CommandOutput) bool { return o.isEmpty() && !o.ListsAllGroupsOrTopics() })
	return r.text
}

func (r *reader) parseLine(s string) lineResult {
	if result := r.parseTraceLine(s); result != noMatch {
		return result
	}
	for _, read := range []func(string) lineResult{r.parseFormatting, r.parseLogLine, r.parseCommandLine, r.parseDate, r.parseRecord, r.parseDocument, r.parseBareError, r.parseFailure, r.parseGroupLine,
		r.parseTopicLine, r.parseSetting, r.parseListedName} {
		if result := read(s); result != noMatch {
			return result
		}
	}
	return r.parseOther(s)
}

func (r *reader) countLines(result lineResult, lines []line) {
	if result == lineUnparsed && r.out != nil {
		r.markIncomplete(fmt.Sprintf("line %d is truncated or not recognized", lines[0].number))
	}
	counts := [...]*int64{lineUsed: &r.text.UsedLines, lineIgnored: &r.text.IgnoredLines, lineUnparsed: &r.text.UnparsedLines}
	for _, l := range lines {
		*counts[result] += int64(l.count)
	}
}

func (r *reader) lineNumber() int { return r.lines[r.pos].number }

func (r *reader) peekLine() string {
	if r.pos+1 == len(r.lines) {
		return ""
	}
	return strings.TrimSpace(r.lines[r.pos+1].text)
}

// mayBeTruncated reports whether the current line is the last one and lacks a newline, so that it may end in the middle of a number.
func (r *reader) mayBeTruncated() bool { return r.noFinalNewline && r.pos+1 == len(r.lines) }

const maxJoinedLines = 40

// joinLines consumes the following lines and appends them to s, separated by glue, for as long as the callback accepts them.
func (r *reader) joinLines(s, glue string, belongs func(sofar, below string) bool) string {
	for n := 0; n < maxJoinedLines && r.pos+1 < len(r.lines) && belongs(s, r.peekLine()); n++ {
		s = strings.TrimRight(s, "\\^`") + glue + r.peekLine()
		r.pos++
	}
	return s
}

func (r *reader) markIncomplete(why string) {
	r.out.IncompleteReason = cmp.Or(r.out.IncompleteReason, why)
}

func (r *reader) openOutput(c Command) {
	r.closeOutput()
	r.out = &CommandOutput{Line: r.lineNumber(), Command: c, Heading: cmp.Or(r.otherCommand, r.heading), PrintedAt: r.clock,
		Groups: map[string]*Group{}, Topics: map[string]*Topic{}}
	r.text.Outputs = append(r.text.Outputs, r.out)
	if len(c.filters) > 0 && (c.Tool == ToolConsoleConsumer || !slices.Equal(c.filters, []string{"sort"})) {
		r.markIncomplete("it was piped through a filter")
	} else if filterCommand.MatchString(r.otherCommand) {
		r.markIncomplete("it is only part of a file")
	}
	if c.Tool == ToolConsoleConsumer {
		r.consumer = r.out
	}
}

var filterCommand = lazy.MustCompile(`\b(?:e?grep|head|tail|awk|sed)\b`)

// outputFor returns the CommandOutput being parsed if it belongs to tool. Otherwise it starts a new one, without a command line.
func (r *reader) outputFor(tool Tool) *CommandOutput {
	if r.out == nil || r.out.Tool != tool {
		if all := r.text.Outputs; len(all) > 0 && all[len(all)-1].Tool == tool && all[len(all)-1].ListsAllGroupsOrTopics() {
			all[len(all)-1].IncompleteReason = fmt.Sprintf("it may continue at line %d", r.lineNumber())
		}
		r.openOutput(Command{Tool: tool})
	}
	return r.out
}

func (r *reader) closeOutput() {
	if r.out != nil && r.out.isEmpty() && !r.showsNoGroups() && r.out != r.consumer {
		r.markIncomplete("the command's output is missing")
	}
	r.out, r.table, r.currentName = nil, nil, ""
}

// showsNoGroups reports whether kafka-consumer-groups --list printed nothing, that is, the next line is a shell prompt.
func (r *reader) showsNoGroups() bool {
	return r.out.Tool == ToolConsumerGroups && r.out.HasOption("list") && r.pos < len(r.lines) && prompt.MatchString(r.lines[r.pos].text)
}

// noise matches irrelevant messages from shells, JVMs and the Kafka tools.
var noise = lazy.MustCompile(`^(?:SLF4J|log4j:|Picked up |OpenJDK |Defaulted container |Unable to use a TTY|command terminated |` +
	`Option --|Warning: --|WARNING: |Note: This will|The consumer rebalance protocol|(?:real|user|sys)\s+\d|\^C$|pod ".*" deleted|If you don't see)`)

// parseFormatting handles blank lines, code fences, table borders, omission markers and noise.
func (r *reader) parseFormatting(s string) lineResult {
	hasContent := r.out != nil && !r.out.isEmpty()
	switch {
	case s == "" && hasContent && r.out.HasOption("list"):
		r.closeOutput()
	case omitted.MatchString(s) && len(r.settings) > 0 && r.out == nil:
		r.finishSettings(true)
	case fence.MatchString(s):
		r.finishSettings(false)
		if r.otherCommand = ""; hasContent {
			r.closeOutput()
		}
	case omitted.MatchString(s) && r.out != nil:
		r.markIncomplete(fmt.Sprintf("lines are omitted at line %d", r.lineNumber()))
		r.out.NewestMissing = r.out.NewestMissing || r.out.InternalRecordCount() > 0 && !recordStart.MatchString(r.peekLine())
		r.text.AddMissingDataNote(r.lineNumber(), "the output is truncated: lines are omitted here")
	case s != "" && !border.MatchString(s) && !noise.MatchString(s) && !omitted.MatchString(s):
		return noMatch
	}
	return lineIgnored
}

var otherProgram = lazy.MustCompile(`^(?:kubectl|oc|docker|curl|aws|ssh|cat) \S`)

func (r *reader) parseCommandLine(s string) lineResult {
	if _, isTool := parseCommand(s); !isTool && !prompt.MatchString(s) && !otherProgram.MatchString(s) {
		return noMatch
	}
	if jsonStart.MatchString(s) {
		return noMatch // curl prints no final newline, so the next prompt follows its JSON; parse the JSON first
	}
	if r.out != nil {
		r.out.markComplete()
	}
	r.closeOutput()
	r.finishSettings(false)
	first := r.lineNumber()
	s = r.joinLines(s, " ", continuesCommand)
	c, isTool := parseCommand(s)
	if c.isMutating() && (c.HasOption("execute") || !c.HasOption("reset-offsets")) && len(r.text.Outputs) > 0 {
		r.text.AddMissingDataNote(first, "this command modifies a cluster: the output above it may be out of date")
	}
	if !isTool || c.isMutating() || c.redirected || slices.Contains(c.filters, "wc") {
		r.otherCommand = strings.TrimSpace(prompt.ReplaceAllString(s, ""))
		return lineIgnored
	}
	r.otherCommand = ""
	c.truncated = c.truncated || utf8.RuneCountInString(r.lines[r.pos].text) == r.truncWidth
	r.openOutput(c)
	r.out.Line = first
	return lineUsed
}

var dateLayouts = []string{time.UnixDate, "Mon _2 Jan 15:04:05 MST 2006", "Mon _2 Jan 2006 15:04:05 MST", "Mon Jan _2 03:04:05 PM MST 2006",
	"Mon _2 Jan 2006 03:04:05 PM MST", time.RFC3339, time.RFC1123Z, time.DateTime}

// parseDate parses the output of the date command. It drops the time zone, so that the time is comparable with log timestamps.
func (r *reader) parseDate(s string) lineResult {
	if len(s) > len(time.RFC1123Z)+4 || strings.Count(s, ":") < 2 {
		return noMatch
	}
	for _, layout := range dateLayouts {
		if t, err := time.ParseInLocation(layout, s, time.UTC); err == nil {
			_, ahead := t.Zone()
			r.clock, r.otherCommand = t.UnixMilli()+1000*int64(ahead), ""
			if r.out != nil {
				r.out.PrintedAt = r.clock
			}
			return lineUsed
		}
	}
	return noMatch
}

var (
	toolLogMarker = lazy.MustCompile(`kafka\.(?:tools|admin)\.|terminating consumer process|clientId=(?:consumer-)?console-consumer`)
	frame         = lazy.MustCompile(`^(?:at \S+\(|at$|Caused by:|Suppressed: |\.\.\. \d+ |\(?[a-z]+(?:\.[\w$]+){2,}(?:[:()/]|$))`)
	traceKeyword  = lazy.MustCompile(`^\s*(?:at \S+\(|at$|Caused by:)`)
	exception     = lazy.MustCompile(`\w+Exception\b`)
	loggerEnd     = lazy.MustCompile(`[)\]}]$`)
)

// parseLogLine parses the first line of a log event from either MirrorMaker 2 or the current CLI tool.
func (r *reader) parseLogLine(s string) lineResult {
	at, isLog := logs.ParseEventStart(s)
	if !isLog {
		return noMatch
	}
	from := r.pos
	s = r.joinKnownMessage(s)
	s = r.joinLines(s, " ", func(sofar, below string) bool { // rejoin a line that was wrapped before the logger name
		return !loggerEnd.MatchString(sofar) && below != "" && !startsBlock(below) && r.pos-from < 4 &&
			(!frame.MatchString(below) || below[0] == '(') && r.isFollowedBy(loggerEnd)
	})
	inOutput := r.out != nil && r.out.HasCommandLine() && !r.out.hasTotal && !strings.Contains(s, "connect.") && !strings.Contains(s, "Mirror")
	if toolLogMarker.MatchString(s) || inOutput {
		if r.traceResult = lineIgnored; r.out != nil {
			r.out.PrintedAt = max(r.out.PrintedAt, at)
			r.recordToolError(s)
		}
		return lineIgnored
	}
	r.traceResult, r.eventLine = lineUsed, s
	r.log.WriteString(s + "\n")
	r.logLines++
	return lineUsed
}

// joinKnownMessage consumes the following lines if they are the rest of a wrapped message that mm2doctor knows.
func (r *reader) joinKnownMessage(s string) string {
	if loggerEnd.MatchString(s) {
		return s
	}
	var below []string
	for _, l := range r.lines[r.pos+1 : min(r.pos+1+logs.MaxWraps, len(r.lines))] {
		if startsBlock(l.text) {
			break
		}
		below = append(below, l.text)
	}
	s, taken := logs.Rejoin(s, below)
	r.pos += taken
	return s
}

// isFollowedBy reports whether one of the next three lines matches.
func (r *reader) isFollowedBy(pattern *lazy.Regexp) bool {
	return slices.ContainsFunc(r.lines[r.pos+1:min(r.pos+4, len(r.lines))], func(l line) bool { return pattern.MatchString(l.text) })
}

func (r *reader) parseTraceLine(s string) lineResult {
	isIndented := strings.HasPrefix(r.lines[r.pos].text, "\t") && !isToolLine(s)
	if r.traceResult == lineUsed {
		if bare, isCollected := logs.UnwrapContinuation(r.eventLine, s); isCollected {
			s, isIndented = bare, true
		}
	}
	if r.traceResult == noMatch || !frame.MatchString(s) && !isIndented || offsetLine.MatchString(s) || r.isListedName(s) {
		r.traceResult = noMatch
		return noMatch
	}
	if r.traceResult == lineUsed {
		r.log.WriteString(s + "\n")
		r.logLines++
	} else if s = r.joinWrappedTraceLine(s); r.out != nil {
		r.recordToolError(s)
	}
	return r.traceResult
}

// joinWrappedTraceLine consumes the rest of a wrapped line in a CLI tool's stack trace. It would otherwise end the
// trace, and the remaining lines would pass for MirrorMaker 2's log.
func (r *reader) joinWrappedTraceLine(s string) string {
	return r.joinLines(s, " ", func(_, below string) bool {
		isText := below != "" && !startsBlock(below) && !frame.MatchString(below)
		return isText && r.isFollowedBy(traceKeyword)
	})
}

// parseBareError parses a stack trace or a Kafka client's error message that was pasted without a timestamp and log
// level. It does not match within a CLI tool's output, where such an error comes from the tool and not from MirrorMaker
// 2.
func (r *reader) parseBareError(s string) lineResult {
	endsConsoleConsumer := r.consumer != nil && strings.HasSuffix(s, "TimeoutException")
	if r.out != nil || endsConsoleConsumer || groupNotFound.MatchString(s) || !logs.StartsErrorWithoutLevel(s) {
		return noMatch
	}
	r.traceResult, r.eventLine = lineUsed, s
	r.log.WriteString("\n" + s + "\n")
	r.logLines++
	return lineUsed
}

var toolError = lazy.MustCompile(`^(?:Error: Executing|Error while executing|Error occurred:|Exception in thread|Skip getting offsets)`)

func (r *reader) parseFailure(s string) lineResult {
	if !toolError.MatchString(s) && !(frame.MatchString(s) && exception.MatchString(s)) {
		return noMatch
	}
	if r.traceResult = lineIgnored; r.out == nil && !groupNotFound.MatchString(s) {
		return lineIgnored
	}
	if r.out == nil {
		r.openOutput(Command{Tool: ToolConsumerGroups})
	}
	r.recordToolError(r.joinLines(s, " ", func(sofar, below string) bool {
		return toolError.MatchString(s) && !strings.HasSuffix(sofar, ".") && below != "" && !startsBlock(below)
	}))
	return lineUsed
}

var (
	groupNotFound = lazy.MustCompile(`GroupIdNotFoundException: Group (.+?) not found`) // brokers 4.0+ (KIP-1043)
	topicNotFound = lazy.MustCompile(`Topic '([\w.-]+)' does not exist`)
	notConnected  = lazy.MustCompile(`could not be established|disconnected|UNKNOWN_TOPIC_OR_PARTITION|LEADER_NOT_AVAILABLE`)
)

// recordToolError interprets an error message from a CLI tool. Only the exception name is stored.
func (r *reader) recordToolError(s string) {
	o := r.out
	if m := groupNotFound.FindStringSubmatch(s); m != nil {
		o.group(m[1]).markAbsent()
		return
	}
	if m := topicNotFound.FindStringSubmatch(s); m != nil {
		o.topic(m[1]).Absent = true
		return
	}
	o.sawUnknownTopic = o.sawUnknownTopic || strings.Contains(s, "{"+o.Option("topic")+"=UNKNOWN_TOPIC_OR_PARTITION")
	if notConnected.MatchString(s) && o.Tool == ToolConsoleConsumer {
		r.markIncomplete("the tool had trouble reaching the topic")
	}
	for _, name := range exception.FindAllString(s, -1) {
		ofOtherTerminal := r.consumer != nil && !r.consumer.hasTotal && s == "org.apache.kafka.common.errors."+name
		endsByTimeout := name == "TimeoutException" && (o.Tool == ToolConsoleConsumer || ofOtherTerminal)
		repeatsAbsence := name == "GroupIdNotFoundException" || name == "ExecutionException" || name == "IllegalArgumentException"
		if !endsByTimeout && !(repeatsAbsence && o.reportedNotFound()) && name != "InstanceAlreadyExistsException" && !strings.HasPrefix(s, "at ") {
			o.Failure = name
		}
	}
}

func (o *CommandOutput) reportedNotFound() bool {
	g, t := o.Groups[o.Option("group")], o.Topics[o.Option("topic")]
	return g != nil && g.State.Absent() || t != nil && t.Absent
}

var legalName = lazy.MustCompile(`^[\w.-]+$`)

func (r *reader) isListedName(s string) bool {
	if r.out == nil || !r.out.HasOption("list") || r.table != nil || exception.MatchString(s) {
		return false
	}
	isWord := s != "" && !strings.ContainsAny(s, " \t*#") && !strings.HasSuffix(s, ":") && !strings.HasSuffix(s, ")")
	return legalName.MatchString(s) || r.out.Tool == ToolConsumerGroups && isWord
}

func (r *reader) parseListedName(s string) lineResult {
	if !r.isListedName(s) {
		return noMatch
	}
	if r.mayBeTruncated() {
		r.markIncomplete("the pasted output ends in the middle of its last line")
	}
	if r.out.names = append(r.out.names, s); r.out.Tool == ToolTopics {
		r.out.topic(s)
	} else {
		r.out.group(s)
	}
	return lineUsed
}

// parseOther handles an unrecognised line: prose, another program's output, or corrupted text.
func (r *reader) parseOther(s string) lineResult {
	switch {
	case r.otherCommand != "" && r.out == nil && !strings.HasSuffix(s, ":"):
		return lineIgnored
	case strings.HasPrefix(s, "at ") && frame.MatchString(s): // a stack frame separated from its trace by interleaved output
		return lineIgnored
	case !isSentence(s), r.out != nil && r.mayBeTruncated() && strings.TrimSpace(r.lines[max(0, r.pos-1)].text) != "":
		return lineUnparsed
	}
	if r.out != nil && r.out.HasOption("list") && r.isListedName(r.peekLine()) {
		r.markIncomplete(fmt.Sprintf("line %d interrupts the list", r.lineNumber()))
	}
	if r.out != nil && !r.out.isEmpty() {
		r.closeOutput()
	}
	r.heading, r.otherCommand = s, ""
	return lineIgnored
}

var dataFragment = lazy.MustCompile(`Offset=\d|^\W*(?:[\w.-]+[\s|;]+){1,2}\d+[\s|;]+\d+(?:[\s|;]|$)|^[\w.-]+:\d+:|[\x00-\x08]|[A-Z]-OFFSET {2}`)

// isSentence reports whether s looks like prose: it has letters and is not a fragment of a table or record.
func isSentence(s string) bool {
	return strings.ContainsFunc(s, unicode.IsLetter) && !dataFragment.MatchString(s)
}

// finishLog summarises the log lines found in the file. Those that the summary does not use are counted as ignored.
func (r *reader) finishLog() {
	idle := r.logLines
	if log, err := logs.ReadLog(r.text.File, strings.NewReader(r.log.String())); err == nil {
		r.text.Log, idle = log, max(0, idle-log.UsedLines)
	}
	r.text.UsedLines, r.text.IgnoredLines = r.text.UsedLines-idle, r.text.IgnoredLines+idle
}
