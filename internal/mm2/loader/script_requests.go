package loader

import (
	"bytes"
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ScriptKind says what a shell script does with MirrorMaker 2 connectors, as far as its text shows.
type ScriptKind int

const (
	// UnrelatedScript has no connector.class of MirrorMaker 2 outside its comments.
	UnrelatedScript ScriptKind = iota
	// UnreadableScript has a connector that may be a part, an example or a template of what Connect gets.
	UnreadableScript
	// SendingScript sends each of its connectors to Connect as a whole configuration, unchanged.
	SendingScript
	// OversizedScript mentions a connector, and is above limit.Script.
	OversizedScript
	// CrowdedScript has more connectors than limit.ScriptConnectors.
	CrowdedScript
)

var (
	connectorClass = lazy.MustCompile(`connector\.class\W+[\w.]*Mirror(?:Source|Checkpoint|Heartbeat)`)
	connectorName  = lazy.MustCompile(`"name"\s*:\s*"([^"]*)"`)
	curlCommand    = lazy.MustCompile(`\bcurl\s`)
	printCommand   = lazy.MustCompile(`(?:^|[;&|({])\s*(?:echo|printf|:)\s[^;&|(]*$`)
	// shortCircuit matches the start of a line up to a command that runs only after a test or a failure.
	shortCircuit = lazy.MustCompile(`(?:\|\||(?:\]|\btest\s[^;&|]*)\s*&&)\s*$`)
	curlMethod   = lazy.MustCompile(`\s(?:-[a-zA-Z]*X|--request)[\s=]*["']?([^\s"']+)`)
	// connectorsPath has the connector's name in its first group, and the rest of the path in its second.
	connectorsPath = lazy.MustCompile(`/connectors(?:/([^/\s?;]+)([^\s"'?;)]*)|/?(?:[\s"'?;)]|$))`)
	// directInput matches the start of a line up to curl, if nothing between a here-document and curl can change the text.
	directInput = lazy.MustCompile(`^[^|<]*$|(?:^|[\s(])cat\s+(?:-\s+)?<<[^|]*\|[^|]*$`)
	readsInput  = lazy.MustCompile(`@-|@/dev/stdin|"\$\(cat\s*<<`)
)

// ClassifyScript looks for POST /connectors and PUT /connectors/NAME/config, the two requests that take a whole configuration.
// PATCH (KIP-477, 3.8.0) and validation take a part.
func ClassifyScript(text []byte) ScriptKind {
	text, isUTF16 := confdoc.DecodeUTF16(text)
	if !mentionsMirrorConnector(text) || !bytes.Contains(text, []byte("connector.class")) {
		return UnrelatedScript
	}
	if int64(len(text)) > limit.Script.Bytes {
		return OversizedScript
	}
	named := len(connectorClass.FindAllIndex(blankComments(text), -1))
	if named == 0 {
		return UnrelatedScript
	}
	if named > limit.ScriptConnectors {
		return CrowdedScript
	}
	if _, ok := extractConnectors(text); !ok || isUTF16 { // no shell runs UTF-16
		return UnreadableScript
	}
	read := len(connectorsAmong(Load([]File{{Name: "script", Bytes: text}}, mm2.Version{}).Items))
	if read < named || countSentConnectors(splitCommandLines(text)) < named {
		return UnreadableScript
	}
	return SendingScript
}

// commandLine is a line of a script with its continuations, and with the here-document that it opens.
type commandLine struct{ text, heredoc string }

func splitCommandLines(script []byte) (commands []commandLine) {
	script = expansionNumbers{}.maskSplicedVariables(blankComments(script))
	script = curlBody.ReplaceAllFunc(script, func(body []byte) []byte { return bytes.ReplaceAll(body, []byte("\n"), []byte(" ")) })
	lines := strings.Split(strings.NewReplacer("\\\r\n", " ", "\\\n", " ", "|\n", "| ").Replace(string(script)), "\n")
	heredocs := findHeredocs(lines)
	for i := 0; i < len(lines); i++ {
		c := commandLine{text: lines[i]}
		if len(heredocs) > 0 && heredocs[0].first == i+1 {
			h := heredocs[0]
			c.heredoc, i, heredocs = strings.Join(lines[h.first:h.end], "\n"), h.end, heredocs[1:]
		}
		commands = append(commands, c)
	}
	return commands
}

// request is one call of curl to the REST API of Connect.
type request struct {
	method, name, subresource string
	arguments, body           string
	start                     int // its offset in the line
	isConditional             bool
}

func (r request) takesWholeConfig() bool {
	return r.method == "POST" && r.name == "" || r.method == "PUT" && strings.TrimSuffix(r.subresource, "/") == "/config"
}

// requests returns the calls of curl in a line that have a visible path under /connectors.
func (c commandLine) requests() (found []request) {
	starts := curlCommand.FindAllStringSubmatchIndex(c.text, -1)
	for i, at := range starts {
		from, end := 0, len(c.text)
		if i > 0 {
			from = starts[i-1][0]
		}
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		before, call := c.text[from:at[0]], c.text[at[0]:end]
		r := request{method: "POST", arguments: curlBody.ReplaceAllString(call, " "), start: at[0], isConditional: shortCircuit.MatchString(before)}
		path := connectorsPath.FindStringSubmatch(r.arguments)
		if path == nil || printCommand.MatchString(before) {
			continue
		}
		r.name, r.subresource = strings.Trim(path[1], `"')`), path[2]
		if m := curlMethod.FindStringSubmatch(r.arguments); m != nil {
			r.method = m[1]
		}
		if m := curlBody.FindStringSubmatch(call); m != nil {
			r.body = m[1]
		} else if i == 0 && directInput.MatchString(before) && readsInput.MatchString(r.arguments) {
			r.body = c.heredoc
		}
		found = append(found, r)
	}
	return found
}

// countSentConnectors returns 0 if a script's connectors may not all run together as they are written. That is so if it sends
// them from different branches, sends one name twice, patches one of them, or deletes one and then creates others.
func countSentConnectors(commands []commandLine) (sent int) {
	files := savedFiles{}
	created, isOneDeleted, isOneConditional := map[string]bool{}, false, false
	var sinceLastSend blockTracker
	for _, c := range commands {
		tracked := 0
		trackUpTo := func(end int) {
			sinceLastSend.read(curlBody.ReplaceAllString(c.text[tracked:end], " "))
			tracked = end
		}
		for _, r := range c.requests() {
			r.body = cmp.Or(files.sentBy(r), r.body)
			if r.method == "PATCH" && created[r.name] {
				return 0
			}
			isOneDeleted = isOneDeleted || r.method == "DELETE" && r.subresource == "" && created[r.name]
			if !r.takesWholeConfig() || !connectorClass.MatchString(r.body) {
				continue
			}
			if m := connectorName.FindStringSubmatch(r.body); m != nil {
				r.name = cmp.Or(r.name, m[1])
			}
			trackUpTo(r.start)
			isOneConditional = isOneConditional || r.isConditional
			isAlternative := sent > 0 && (isOneConditional || !sinceLastSend.isInSameBranch())
			if isOneDeleted || isAlternative || r.name != "" && created[r.name] {
				return 0
			}
			created[r.name], sinceLastSend = true, blockTracker{}
			sent++
		}
		trackUpTo(len(c.text))
		files.update(c)
	}
	return sent
}
