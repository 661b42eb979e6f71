package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// overview is the first screen of a diagnosis: the report's answer in words. The terminal, the brief report, Markdown and
// the page only lay it out. Its texts are safe for a terminal.
type overview struct {
	word       string // the verdict
	state      answer.State
	headline   string
	tables     []rowTable
	statements []statement
	chains     []chainView
}

// statement is what stands beside a label. Without a label, it continues the statement before it.
type statement struct {
	label   term.Label
	text    string
	steps   *finding.Fix // printed below the text; it may be nil
	command string       // printed last
	// isApart keeps the label, although the statement before has the same.
	isApart bool
}

// statements collects them in their order, and drops those that say nothing.
type statements []statement

func (s *statements) add(x statement) {
	if x.text == "" && x.steps == nil && x.command == "" {
		return
	}
	if x.label != term.LabelOr && !x.isApart && x.label == s.lastLabel() {
		x.label = ""
	}
	*s = append(*s, x)
}

func (s *statements) say(label term.Label, text string) { s.add(statement{label: label, text: text}) }

func (s statements) lastLabel() term.Label {
	for _, x := range slices.Backward(s) {
		if x.label != "" {
			return x.label
		}
	}
	return ""
}

func (p *printer) overview() *overview {
	o := &overview{headline: p.headline(), tables: p.rowTables()}
	o.word, o.state = p.verdictWord()
	var s statements
	if p.answer.Lead != nil {
		p.sayStopBesideLead(&s)
		p.sayRemedies(&s)
		s.add(p.verification())
		p.sayQuestionOfRow(&s)
	} else {
		p.sayOpenQuestion(&s)
	}
	p.sayNextPaste(&s)
	p.sayNotes(&s)
	o.statements = s
	for _, chain := range p.shownChains() {
		o.chains = append(o.chains, p.chainView(&chain))
	}
	return o
}

var stateOfVerdict = map[finding.Verdict]answer.State{
	finding.VerdictHealthy: answer.OK, finding.VerdictDegraded: answer.Degraded, finding.VerdictBroken: answer.Broken,
}

func (p *printer) verdictWord() (string, answer.State) {
	if p.answer.IsPending(p.report) {
		return "PENDING", answer.Pending
	}
	verdict := cmp.Or(p.report.Summary.Verdict, finding.VerdictUnknown)
	return strings.ToUpper(string(verdict)), cmp.Or(stateOfVerdict[verdict], answer.Unknown)
}

// headline returns what follows the verdict, such as "a->b: group offset sync is off (MM2D-301)".
func (p *printer) headline() string {
	s, lead, stop := &p.report.Summary, p.answer.Lead, p.answer.Stop
	switch {
	case s.Verdict == "":
		return "nothing could be checked"
	case stop != nil && stop.IsOfProcess():
		return p.clean(stop.Flow) + ": " + p.prose(stop.Text) + " (" + codes.SourceConnectorNotWorking.String() + ")"
	case stop != nil:
		return p.clean(stop.Flow) + ": " + p.prose(stop.Text)
	case lead != nil && lead.Flow != "":
		return p.clean(lead.Flow) + ": " + p.headlineOf(lead)
	case lead != nil:
		return p.flowPrefix() + p.headlineOf(lead)
	case s.Text != "":
		return p.flowPrefix() + p.prose(cmp.Or(s.Headline, s.Text))
	case s.Verdict == finding.VerdictHealthy:
		return fmt.Sprintf("%sno problems found in %s, %s",
			p.flowPrefix(), finding.CountWithNoun(s.Groups, "group"), finding.CountWithNoun(s.Partitions, "partition"))
	}
	return p.flowPrefix() + "not everything could be checked"
}

func (p *printer) headlineOf(f *finding.Finding) string {
	return p.prose(p.answer.Headline(f)) + " " + nbsp("("+p.clean(codeOf(f))+")")
}

func (p *printer) flowPrefix() string {
	switch flows := p.busyFlows(); len(flows) {
	case 0:
		return ""
	case 1:
		return p.clean(flows[0].Name) + ": "
	default:
		return finding.CountWithNoun(len(flows), "flow") + ": "
	}
}

// busyFlows returns the flows that the overview speaks of. -v has the idle ones too.
func (p *printer) busyFlows() []finding.FlowInfo {
	return slices.DeleteFunc(slices.Clone(p.report.Flows), func(f finding.FlowInfo) bool { return f.IsIdle })
}

// flowNamed returns the zero value for a name that is no flow's.
func (p *printer) flowNamed(name string) finding.FlowInfo {
	if i := slices.IndexFunc(p.report.Flows, func(f finding.FlowInfo) bool { return f.Name == name }); i >= 0 {
		return p.report.Flows[i]
	}
	return finding.FlowInfo{}
}

// joinSentences leaves out the empty texts, and ends each but the last with a full stop.
func joinSentences(texts ...string) string {
	texts = slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	for i := range max(0, len(texts)-1) {
		texts[i] = withFullStop(texts[i])
	}
	return strings.Join(texts, " ")
}

func withFullStop(text string) string {
	if text == "" || strings.ContainsAny(text[len(text)-1:], ".:?") {
		return text
	}
	return text + "."
}

// withPrefix returns "" if the text is empty.
func withPrefix(prefix, text string) string {
	if text == "" {
		return ""
	}
	return prefix + text
}
