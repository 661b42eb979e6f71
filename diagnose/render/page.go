package render

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// PageOptions holds what the page shows beside the report. All fields are optional.
type PageOptions struct {
	RerunCommand string
	Samples      map[string][]finding.LagSample // by flow, oldest first
	LastSuccess  map[string]time.Time           // by flow: when both clusters were last read
	Refresh      time.Duration                  // how often a served page reloads itself
	Problem      string                         // why the report is empty, or why a changed configuration is not in use

}

// These limits keep the page small enough to mail, whatever the size of the clusters.
const (
	maxPageFlows    = 20
	maxPageFindings = 30
	maxPageRows     = 50 // of a table or list
)

const pageTimeLayout = "2006-01-02 15:04:05 UTC"

var (
	//go:embed page.html
	pageHTML string
	//go:embed page.css
	pageCSS string
)

// pageTemplate is parsed on first use, so that commands without a page do not start slower.
var pageTemplate = sync.OnceValues(func() (*template.Template, error) {
	return parsePageTemplate(pageText)
})

// parsePageTemplate parses page.html, which passes each text through prepare.
func parsePageTemplate(prepare func(string) string) (*template.Template, error) {
	return template.New("page").Funcs(template.FuncMap{
		"text":  prepare,
		"spans": func(text string) []textSpan { return splitAtCode(prepare(text)) },
		"count": finding.FormatCount[int],
	}).Parse(pageHTML)
}

// pageText shortens a text, which can list thousands of names, and lets the browser wrap it at any space.
func pageText(text string) string { return strings.ReplaceAll(truncate(text, longText), "\u00a0", " ") }

// textSpan is a part of a sentence. Sentences put backticks around settings and commands.
type textSpan struct {
	Text   string
	IsCode bool
}

// quotedCode does not match backticks inside a word, which may be a group's name.
var quotedCode = lazy.MustCompile("\\B`[^`]+`\\B")

func splitAtCode(text string) (spans []textSpan) {
	end := 0
	for _, at := range quotedCode.FindAllStringSubmatchIndex(text, -1) {
		spans = append(spans, textSpan{Text: text[end:at[0]]}, textSpan{Text: text[at[0]+1 : at[1]-1], IsCode: true})
		end = at[1]
	}
	return append(spans, textSpan{Text: text[end:]})
}

// WritePage writes a report as one self-contained HTML page.
func WritePage(w io.Writer, r *finding.Report, o PageOptions) error {
	t, err := pageTemplate()
	if err == nil {
		err = t.Execute(w, newPage(r, o))
	}
	if err != nil {
		return fmt.Errorf("writing the report as HTML: %w", err)
	}
	return nil
}

// page is the input of page.html. The template escapes markup; control and bidirectional characters are escaped before, as for a terminal.
type page struct {
	Style          template.CSS
	StyleHash      string // lets the content security policy allow this style sheet and nothing else
	RefreshSeconds int
	Tool           string
	Problem        string
	Verdict        pageVerdict
	Flows          excerpt[pageFlow]
	Chains         excerpt[chainView]
	HasPlots       bool
	Findings       excerpt[pageFinding]
	Outcomes       []outcomeCount
	Tables         []rowTable
	Statements     []pageField
	Groups         excerpt[groupRow]
	Topics         excerpt[topicRow]
	NotChecked     excerpt[string]
}

// excerpt is the start of a list, with the number of items that follow it.
type excerpt[T any] struct {
	Items []T
	More  int
}

func excerptOf[From, To any](list []From, most int, convert func(*From) To) excerpt[To] {
	out := excerpt[To]{More: max(0, len(list)-most)}
	for i := range len(list) - out.More {
		out.Items = append(out.Items, convert(&list[i]))
	}
	return out
}

// The values of answer.State are class names in page.css.
var statesWorstFirst = []answer.State{answer.Broken, answer.Degraded, answer.Unknown, answer.Pending, answer.OK, answer.Neutral}

var stateOfStyle = map[term.Style]answer.State{
	term.StyleError: answer.Broken, term.StyleWarning: answer.Degraded, term.StyleUnknown: answer.Unknown, term.StyleSuccess: answer.OK,
	term.StylePlain: answer.Neutral,
}

type pageVerdict struct {
	State            answer.State
	Word, Text, Time string
}

type pageFlow struct {
	Name, Source, Target string
	Lag, Unreadable      string
	Stages               []pageStage
	Plots                []*plot
}

type pageStage struct {
	State              answer.State
	Name, Status, Text string
}

// pageStyle returns the style sheet and its SHA-256 hash, which the page's content security policy needs.
func pageStyle() (_ template.CSS, hash string) {
	style := strings.ReplaceAll(pageCSS, "\r", "") // a browser drops carriage returns before it hashes
	sum := sha256.Sum256([]byte(style))
	return template.CSS(style), base64.StdEncoding.EncodeToString(sum[:])
}

func newPage(r *finding.Report, o PageOptions) *page {
	r = r.WithoutLogText()
	p := newPrinter(r, Options{Screen: term.Screen{Unicode: true}, RerunCommand: o.RerunCommand})
	p.showsAllCommands = true
	overview := p.overview()
	verdict := pageVerdict{State: overview.state, Word: overview.word, Text: overview.headline}
	if at, isKnown := p.collectedAt(); isKnown {
		verdict.Time = at.UTC().Format(pageTimeLayout)
	}
	for i, table := range overview.tables {
		overview.tables[i] = table.limitedTo(maxWideRows)
	}
	style, styleHash := pageStyle()
	notChecked := p.describeNotChecked()
	for i := range r.SkippedGroups {
		notChecked = append(notChecked, "excluded: "+p.describeExcludedGroups(&r.SkippedGroups[i]))
	}
	flows := excerptOf(p.pageFlows(o), maxPageFlows, func(f *pageFlow) pageFlow { return *f })
	return &page{
		Style: style, StyleHash: styleHash,
		RefreshSeconds: int((o.Refresh + time.Second - 1) / time.Second),
		Tool:           p.clean(cmp.Or(r.Tool.Name, "mm2doctor") + " " + r.Tool.Version),
		Problem:        p.prose(o.Problem),
		Verdict:        verdict,
		Flows:          flows,
		Chains:         excerptOf(p.completeChains(), maxChains, p.chainView),
		HasPlots:       slices.ContainsFunc(flows.Items, func(f pageFlow) bool { return len(f.Plots) > 0 }),
		Findings:       excerptOf(p.otherFindings(), maxPageFindings, p.pageFinding),
		Outcomes:       p.countOutcomes(),
		Tables:         overview.tables,
		Statements:     p.pageStatements(overview.statements),
		Groups:         p.groupRows(),
		Topics:         excerptOf(r.LagByTopic(), maxPageRows, p.topicRow),
		NotChecked:     excerptOf(notChecked, maxPageRows, func(text *string) string { return *text }),
	}
}

// pageName escapes invisible characters in a name and shortens it in the middle. Both ends are kept, because similar
// names can differ at either end.
func (p *printer) pageName(name string) string {
	return truncate(p.Screen.TruncateMiddle(p.clean(name), longName), 2*longName) // combining marks have no width
}

// pageFlows returns the flows, worst first. If the report is empty, it returns the flows that have lag samples or an
// earlier successful diagnosis, so that their history is still shown.
func (p *printer) pageFlows(o PageOptions) (flows []pageFlow) {
	infos := p.report.Flows
	if len(infos) == 0 {
		names := slices.AppendSeq(slices.Collect(maps.Keys(o.Samples)), maps.Keys(o.LastSuccess))
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			infos = append(slices.Clip(infos), finding.FlowInfo{Name: name})
		}
	}
	lags := p.report.LagByFlow()
	for _, info := range infos {
		f := pageFlow{Name: p.pageName(info.Name), Source: p.pageName(info.Source.Alias), Target: p.pageName(info.Target.Alias)}
		f.Plots = lagPlots(o.Samples[info.Name])
		for i := range p.report.Stages {
			if stage := &p.report.Stages[i]; stage.Flow == info.Name {
				f.Stages = append(f.Stages, p.pageStage(stage))
			}
		}
		if i := slices.IndexFunc(lags, func(l finding.TopicLag) bool { return l.Flow == info.Name }); i >= 0 {
			f.Lag = describeLag(&lags[i])
		}
		if at, wasRead := o.LastSuccess[info.Name]; !info.IsReadable && wasRead {
			f.Unreadable = "Both clusters were last read at " + at.UTC().Format(pageTimeLayout) + "."
		} else if !info.IsReadable && o.LastSuccess != nil {
			f.Unreadable = "No diagnosis has read both clusters yet."
		}
		flows = append(flows, f)
	}
	slices.SortStableFunc(flows, func(a, b pageFlow) int { return a.rank() - b.rank() })
	return flows
}

// rank returns the position of the flow's worst stage in statesWorstFirst, for sorting.
func (f *pageFlow) rank() int {
	return slices.IndexFunc(statesWorstFirst, func(state answer.State) bool {
		return slices.ContainsFunc(f.Stages, func(s pageStage) bool { return s.State == state })
	})
}

func (p *printer) pageStage(l *finding.StageStatus) pageStage {
	s := pageStage{Status: stageLabel(cmp.Or(l.Label, l.Status))}
	s.Name, s.Text = p.describeStage(l)
	s.Text = cmp.Or(p.prose(l.ShortText), s.Text)
	isCause := func(f finding.Finding) bool {
		return f.Flow == l.Flow && f.Stage == l.Stage && f.Severity == finding.Error
	}
	if i := slices.IndexFunc(p.report.Findings, isCause); i >= 0 && answer.State(s.Status) == answer.Broken {
		cause := &p.report.Findings[i]
		s.Text = p.clean(answer.Title(cause)) // the stage's own text would only count what works
		if cause == p.answer.Lead {
			s.Text = "see " + p.clean(cause.ID) + " below"
		}
	}
	switch state := answer.State(s.Status); {
	case slices.Contains(statesWorstFirst, state):
		s.State = state
	case l.Label != "":
		s.State, s.Status = answer.Neutral, "nothing to check"
	default:
		s.State = answer.Unknown
	}
	return s
}
