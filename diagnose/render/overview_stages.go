package render

import (
	"cmp"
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

// stageSummaries prints the stages of a report without a finding: topics, offset syncs, checkpoints and so on. If there
// is no room for all, the chain stands for those that have nothing to explain. Beside a finding, it names only what
// pasted output lacks.
func (p *printer) stageSummaries() {
	hasFinding := p.primaryFinding() != nil
	if hasFinding && !p.needsClues() {
		return
	}
	if !p.hasGroupRows() {
		p.Blank()
	}
	if p.omitsStageDetails() && !hasFinding {
		p.printStageMarks(nil)
	}
	for _, flow := range p.flowsWithStages() {
		lines := p.stageLines(flow)
		if len(p.busyFlows()) > 1 && len(lines) > 0 {
			p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(flow)))
		}
		for _, line := range lines {
			p.printStageLine(line)
		}
	}
}

func (p *printer) omitsStageDetails() bool { return p.omits(omitStageDetails) || p.hasGroupRows() }

func (p *printer) stageLines(flow string) (lines []stageLine) {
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
		hasNothingToExplain := status == "ok" || status == finding.LabelNothingChecked || status == "unknown" && stage.HasOnlyCounts ||
			p.hasGroupRows() && stage.HasOnlyCounts
		switch {
		case status == "unknown" && stage.NotPasted != "":
			waiting, notPasted = append(waiting, name), appendUnique(notPasted, p.clean(stage.NotPasted))
			continue
		case p.primaryFinding() != nil, hasNothingToExplain && p.omitsStageDetails(), p.isSaidByChain(stage):
			continue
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

// isSaidByChain is false for a stage whose text gives the reason why it is unknown.
func (p *printer) isSaidByChain(stage *finding.StageStatus) bool {
	hasNextStep := p.report.OpenQuestion != nil || p.recordsCommand() != ""
	return p.chainsReplaceStages() && (stage.Status != "unknown" || stage.HasOnlyCounts || hasNextStep)
}
