package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var stageNames = []string{"topics", "offset syncs", "checkpoints", "group offsets", "accuracy"}

const stageNameWidth = 15

// stageLine is the status of one stage, or of several that have the same status and text.
type stageLine struct {
	status, text string
	names        []string
}

// stageSummaries prints the status of each stage of each flow: topics, offset syncs, checkpoints and so on. If there is
// a finding, the stages that pass share one line.
func (p *printer) stageSummaries() {
	if p.omits(omitFailingStages) {
		return
	}
	p.Blank()
	var flows []string
	for i := range p.report.Stages {
		flows = appendUnique(flows, p.report.Stages[i].Flow)
	}
	for _, flow := range flows {
		lines := p.stageLines(flow)
		if len(p.report.Flows) > 1 && len(lines) > 0 {
			p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(flow)))
		}
		for _, line := range lines {
			p.printStageLine(line)
		}
	}
}

func (p *printer) stageLines(flow string) (lines []stageLine) {
	hasFinding := p.primaryFinding() != nil
	var waiting, notPasted []string // the stages that lack pasted output, and what they lack
	for i := range p.report.Stages {
		stage := &p.report.Stages[i]
		if stage.Flow != flow {
			continue
		}
		status := cmp.Or(stage.Label, stage.Status)
		name, text := p.describeStage(stage)
		if stage.ShortText != "" && term.DisplayWidth(text) > p.Screen.TextWidth()-overviewLabelWidth-stageNameWidth {
			text = p.prose(stage.ShortText) // -v shows the full text
		}
		if status == "unknown" && stage.HasOnlyCounts { // its counts alone would look like good news
			text = "could not be confirmed (" + text + ")"
		}
		switch {
		case status == "unknown" && stage.NotPasted != "":
			waiting, notPasted = append(waiting, name), appendUnique(notPasted, p.clean(stage.NotPasted))
			continue
		case !hasFinding:
			lines = append(lines, stageLine{status, text, []string{name}})
			continue
		case status == finding.LabelNothingChecked, status == "ok" && p.omits(omitPassingStages):
			continue
		case status == "ok":
			text = ""
		case status == "broken", status == "degraded":
			text = cmp.Or(p.describeFailure(stage), text)
		}
		if same := slices.IndexFunc(lines, func(l stageLine) bool { return l.status == status && l.text == text }); same >= 0 {
			lines[same].names = append(lines[same].names, name)
		} else {
			lines = append(lines, stageLine{status, text, []string{name}})
		}
	}
	if len(waiting) > 0 {
		lines = append(lines, stageLine{"unknown", "the pasted output does not show " + strings.Join(notPasted, ", or "), waiting})
	}
	return lines
}

func (p *printer) printStageLine(line stageLine) {
	style, _ := statusStyle(line.status)
	head := p.Screen.ApplyStyle(style, term.PadRight(statusLabel(line.status), overviewLabelWidth))
	switch names := strings.Join(line.names, ", "); {
	case line.text == "":
		p.HangingIndent(head, overviewLabelWidth, names)
	case len(line.names) > 1:
		p.HangingIndent(head, overviewLabelWidth, names+": "+line.text)
	default:
		p.HangingIndent(head+term.PadRight(names, stageNameWidth), overviewLabelWidth+stageNameWidth, line.text)
	}
}

// describeFailure says what is wrong with a stage, and in how many partitions. It returns "" if no finding says so.
func (p *printer) describeFailure(stage *finding.StageStatus) string {
	i := slices.IndexFunc(p.report.Findings, func(f finding.Finding) bool {
		return f.Flow == stage.Flow && slices.Contains(stage.Codes, f.CodeText)
	})
	if i < 0 {
		return ""
	}
	f := &p.report.Findings[i]
	text := title(f)
	if f.Stage != stage.Stage {
		text = "held up by " + p.clean(f.CodeText)
	}
	affected := 0
	for i := range p.report.Partitions {
		if row := &p.report.Partitions[i]; row.Flow == stage.Flow && row.Status == f.CodeText {
			affected++
		}
	}
	if affected == 0 {
		return text
	}
	return fmt.Sprintf("%s (%s)", text, nbsp(finding.CountWithNoun(affected, "partition")))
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
