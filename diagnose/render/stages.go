package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var stageNames = []string{"topics", "offset syncs", "checkpoints", "group offsets", "accuracy"}

func (p *printer) stageName(l *finding.StageStatus) string {
	if int(l.Stage) >= 0 && int(l.Stage) < len(stageNames) {
		return stageNames[l.Stage]
	}
	return p.clean(l.Name)
}

func (p *printer) describeStage(l *finding.StageStatus) (name, text string) {
	if text = p.prose(l.Text); text == "" {
		text = strings.ReplaceAll(formatObserved(p.Screen, l.Facts), "\u00a0", " ")
	}
	return p.stageName(l), text
}

func (p *printer) shownStatus(stage *finding.StageStatus) finding.StageState {
	status := cmp.Or(stage.Label, stage.Status)
	flowHasFault := slices.ContainsFunc(p.report.Stages, func(s finding.StageStatus) bool {
		return s.Flow == stage.Flow && (s.Status == finding.StageBroken || s.Status == finding.StageDegraded)
	})
	if stage.Stage == finding.StageAccuracy && status == finding.StageOK && flowHasFault {
		return finding.StageUnknown // only the offsets that passed the earlier stages were judged
	}
	return status
}

func (p *printer) printStageDetails() {
	if len(p.report.Stages) == 0 {
		return
	}
	name, status := 0, 0
	for _, l := range p.report.Stages {
		name, status = max(name, term.DisplayWidth(p.stageName(&l))), max(status, len(stageLabel(p.shownStatus(&l))))
	}
	flow := ""
	p.Blank()
	for _, l := range p.report.Stages {
		if len(p.report.Flows) > 1 && l.Flow != flow {
			flow = l.Flow
			p.printFlowHeading(flow)
		}
		shown := p.shownStatus(&l)
		style, mark := statusStyle(shown)
		fixed := fmt.Sprintf(" %d %s  ", l.Stage, term.PadRight(p.stageName(&l), name))
		word := term.PadRight(stageLabel(shown), status)
		head := p.Screen.RenderSymbol(mark) + fixed + p.Screen.ApplyStyle(style, word) + "  "
		text := cmp.Or(p.prose(l.Text), formatObserved(p.Screen, l.Facts))
		if codes := p.clean(strings.Join(l.Codes, ", ")); codes != "" && !strings.HasSuffix(text, codes) {
			text = strings.TrimSpace(text + "  " + nbsp("["+codes+"]"))
		}
		p.HangingIndent(head, p.Screen.SymbolWidth()+term.DisplayWidth(fixed)+len(word)+2, text)
	}
}

func (p *printer) printFlowHeading(name string) {
	p.Blank()
	p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(name)))
	for i := range p.report.Flows {
		if p.report.Flows[i].Name == name {
			p.printFlowInfo(&p.report.Flows[i])
		}
	}
}

func stageLabel(state finding.StageState) string {
	if state == finding.StagePending {
		return string(answer.Pending)
	}
	return string(state)
}

// statusStyle also takes the state of a row of groups, which has the same names but for answer.Pending.
func statusStyle(status finding.StageState) (term.Style, term.Symbol) {
	switch status {
	case finding.StageOK:
		return term.StyleSuccess, term.SymbolOK
	case finding.StageBroken:
		return term.StyleError, term.SymbolError
	case finding.StageDegraded:
		return term.StyleWarning, term.SymbolWarning
	case finding.StagePending, finding.StageState(answer.Pending):
		return term.StyleUnknown, term.SymbolPending
	}
	return term.StyleUnknown, term.SymbolUnknown
}
