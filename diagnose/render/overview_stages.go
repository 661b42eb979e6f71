package render

import (
	"cmp"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var stageNames = []string{"topics", "offset syncs", "checkpoints", "group offsets", "accuracy"}

// stageSummaries prints one status line for each stage of each flow: topics, offset syncs, checkpoints and so on.
func (p *printer) stageSummaries() {
	flow := ""
	p.Blank()
	for i := range p.report.Stages {
		l := &p.report.Stages[i]
		if len(p.report.Flows) > 1 && l.Flow != flow {
			flow = l.Flow
			p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(flow)))
		}
		status := cmp.Or(l.Label, l.Status)
		style, _ := statusStyle(status)
		name, text := p.describeStage(l)
		width := p.Screen.TextWidth() - overviewLabelWidth - 15
		if l.ShortText != "" && term.DisplayWidth(text) > width {
			text = p.prose(l.ShortText) // -v shows the full text
		}
		if lines := term.WrapText(text, width); len(lines) > 1 {
			text = cutAtClause(lines[0], p.Screen.Ellipsis())
		}
		p.Line(p.Screen.ApplyStyle(style, term.PadRight(statusLabel(status), overviewLabelWidth)) + term.PadRight(name, 15) + text)
	}
}

func (p *printer) describeStage(l *finding.StageStatus) (name, text string) {
	name = p.clean(l.Name)
	if int(l.Stage) >= 0 && int(l.Stage) < len(stageNames) {
		name = stageNames[l.Stage]
	}
	if text = p.prose(l.Text); text == "" {
		text = strings.ReplaceAll(formatObserved(p.Screen, l.Facts), "\u00a0", " ")
	}
	return name, text
}
