package paste

import (
	"html"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/logs"
)

// line is an input line with terminal, email and HTML artefacts removed.
type line struct {
	number int
	count  int // number of physical lines that were joined into this one
	text   string
}

var (
	escapes  = lazy.MustCompile(`\x1b\[[0-9;?]*[A-Za-z]|\x1b\][^\x07\n]*\x07|</?(?:pre|code)>|<br ?/?>`)
	entities = lazy.MustCompile(`&(?:gt|lt|amp|quot|nbsp|#\d+|#x\w+);`)
	// margin matches line prefixes: email quoting, a container name, or a CI log timestamp.
	margin     = lazy.MustCompile(`^(?: ?> ?)*(?:[\w.-]+[-_]\d+ +\| ?|\[pod/[^\]]+\] )?(?:\d{4}-\d\d-\d\dT[\d:]+\.\d{7,}Z )?`)
	typography = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\u00a0", " ", "\u202f", " ", "\u200b", "", "\ufeff", "",
		"‘", "'", "’", "'", "“", `"`, "”", `"`, "−", "-", "│", "|", "┃", "|")
)

func splitAndCleanLines(b []byte) []line {
	text := strings.ToValidUTF8(string(b), "\uFFFD")
	if strings.ContainsAny(text, "\x1b<") {
		text = escapes.ReplaceAllString(text, "")
	}
	text = typography.Replace(stackPanes(entities.ReplaceAllStringFunc(text, html.UnescapeString)))
	var out []line
	for s := range strings.Lines(text) {
		s = strings.TrimSuffix(s, "\n")
		if m := margin.FindString(s); !strings.Contains(m, "|") || strings.Count(s, " |") < 4 { // with 4+ bars, "kafka-1 |" is a table cell
			s = s[len(m):]
		}
		if bare := strings.Trim(s, "` "); strings.HasPrefix(s, "`") && strings.ContainsAny(bare, " :") || strings.HasSuffix(s, "```") && bare != "" {
			s = bare
		}
		out = append(out, line{len(out) + 1, 1, s})
	}
	return joinWrapped(out)
}

// stackPanes moves the right pane of a split terminal below the left pane.
func stackPanes(text string) string {
	var out, right strings.Builder
	for s := range strings.Lines(text) {
		if left, rest, split := strings.Cut(s, "│"); split && !strings.Contains(rest, "│") {
			out.WriteString(strings.TrimRight(left, " ") + "\n")
			right.WriteString(strings.TrimRight(rest, " \r\n") + "\n")
			continue
		}
		out.WriteString(right.String() + s)
		right.Reset()
	}
	return out.String() + right.String()
}

// unbreakableWords lists words that Kafka's tools and commands never split. Finding one split across two lines reveals terminal wrapping.
var unbreakableWords = strings.Fields(`CURRENT-OFFSET LOG-END-OFFSET CONSUMER-ID CLIENT-ID PARTITION HOST LAG ASSIGNMENT-STRATEGY #MEMBERS
	topicPartition= upstreamOffset= downstreamOffset= metadata= metatadata= PartitionCount: ReplicationFactor: Configs:
	--bootstrap-server --describe --all-groups --group --topic --from-beginning --timeout-ms --formatter
	org.apache.kafka.connect.mirror.formatters. org.apache.kafka.connect. MirrorCheckpointTask .internal consumer`)

const minTerminalWidth = 40

// terminalWidths returns the widths at which lines were wrapped in the middle of a word or table header.
func terminalWidths(lines []line) map[int]bool {
	widths := map[int]bool{}
	for i := 1; i < len(lines); i++ {
		above, below := lines[i-1].text, lines[i].text
		width := utf8.RuneCountInString(above)
		if width < minTerminalWidth || below == "" || widths[width] {
			continue
		}
		isBroken := func(word string) bool {
			for n := 1; n < len(word); n++ {
				if word[n] == below[0] && strings.HasSuffix(above, word[:n]) && strings.HasPrefix(below, word[n:]) {
					return true
				}
			}
			return false
		}
		inPadding := strings.HasSuffix(above, " ") && strings.HasPrefix(above, "GROUP ") && continuesHeader(below)
		if inPadding || slices.ContainsFunc(unbreakableWords, isBroken) {
			widths[width] = true
		}
	}
	return widths
}

var commonTerminalWidths = []int{79, 80, 100, 120, 132}

// truncationWidth returns the width at which a terminal may have cut lines off, or 0. The length of the longest line counts as that width
// if it is a common terminal width, or if unrelated lines (with different first characters) share it.
func truncationWidth(lines []line) int {
	edge, kinds := 0, map[byte]bool{}
	for _, l := range lines {
		width := utf8.RuneCountInString(l.text)
		if width > edge {
			edge = width
			clear(kinds)
		}
		if width == edge && width > 0 {
			kinds[l.text[0]] = true
		}
	}
	if len(kinds) > 1 || slices.Contains(commonTerminalWidths, edge) {
		return edge
	}
	return 0
}

func joinWrapped(lines []line) []line {
	widths := terminalWidths(lines)
	if len(widths) == 0 {
		return lines
	}
	var out []line
	for i := 0; i < len(lines); i++ {
		whole, parts := lines[i], []string{lines[i].text}
		for i+1 < len(lines) && widths[utf8.RuneCountInString(lines[i].text)] && mayContinue(whole.text, lines[i+1].text) {
			i++
			parts = append(parts, lines[i].text)
		}
		whole.text, whole.count = strings.Join(parts, ""), len(parts)
		out = append(out, whole)
	}
	return out
}

func mayContinue(above, below string) bool {
	first, _, _ := strings.Cut(above, " ")
	return below != "" && !(first != "" && strings.HasPrefix(below, first+" ")) && !startsBlock(below)
}

// startsBlock reports whether s starts something new: a log event, a prompt, a code fence or a line of tool output.
func startsBlock(s string) bool {
	_, isLog := logs.ParseEventStart(s)
	s = strings.TrimSpace(s)
	return isLog || prompt.MatchString(s) || fence.MatchString(s) || isToolLine(s)
}

// isToolLine reports whether s invokes a supported tool or can only be the output of one.
func isToolLine(s string) bool {
	_, isCommand := parseCommand(s)
	return isCommand || isPositionalRow(cellsOf(s)) || parseHeader(s) != nil || recordStart.MatchString(s) || groupNotice.MatchString(s) ||
		topicLine.MatchString(s) || offsetLine.MatchString(s) || configsHeader.MatchString(s) || configLine.MatchString(s) ||
		processedTotal.MatchString(s) || jsonRecordStart.MatchString(s)
}

var (
	fence = lazy.MustCompile("^(?:```|~~~|\\{code|\\{noformat)")
	// omitted matches markers for omitted lines, such as "...", "[snip]" and "--More--".
	omitted = lazy.MustCompile(`(?i)^[\[(<| ]*(?:\.\.\.|…|--More--|lines \d+-\d+)|` +
		`^[\[(<-].*\b(?:snip\w*|truncated|omitted|cut|more|skipped)\b.*[\])>-]$|^(?:and )?\d+ more\b`)
	border = lazy.MustCompile(`^[-=+|:_*\x{2500}-\x{257f} ]{3,}$`)
)

// IsPastedOutput reports whether head, the start of a file, looks like terminal output or a mix of settings and log lines.
func IsPastedOutput(head []byte) bool {
	hasLog, hasSettings := false, false
	for _, l := range splitAndCleanLines(head) {
		s := strings.TrimSpace(l.text)
		if _, isLog := logs.ParseEventStart(l.text); isLog && l.count == 1 {
			hasLog = true
			continue
		}
		if strings.HasPrefix(s, "#") || strings.HasPrefix(s, "!") {
			continue
		}
		if l.count > 1 || prompt.MatchString(l.text) || fence.MatchString(s) || isToolLine(s) {
			return true
		}
		hasSettings = hasSettings || settingsStart.MatchString(l.text)
	}
	endsLinesOddly := slices.Contains(head, '\r') && !slices.Contains(head, '\n')
	return hasLog && (hasSettings || endsLinesOddly)
}
