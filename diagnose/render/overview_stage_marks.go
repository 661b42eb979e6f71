package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// printStageMarks prints the stages of each flow in one line. Flows whose stages have the same statuses share it. f, which
// may be nil, is the finding in the headline.
func (p *printer) printStageMarks(f *finding.Finding) {
	if p.chainsReplaceStages() || p.omits(omitTotals) && p.hasGroupRows() {
		return
	}
	flows := p.flowsWithStages()
	if f != nil && slices.Contains(flows, f.Flow) {
		p.printMarksLine("Chain", p.stageMarksOf(f.Flow))
		if !p.omits(omitStageDetails) {
			p.printMarksOfFlows("", slices.DeleteFunc(flows, func(name string) bool { return name == f.Flow || p.hasOnlyFindings(name) }))
		}
	} else if len(flows) == 1 {
		p.printMarksLine("Chain", p.stageMarksOf(flows[0]))
	} else {
		p.printMarksOfFlows("Chain", flows)
	}
}

func (p *printer) flowsWithStages() (flows []string) {
	for i := range p.report.Stages {
		if name := p.report.Stages[i].Flow; !p.isIdle(name) {
			flows = appendUnique(flows, name)
		}
	}
	return flows
}

func (p *printer) isIdle(flow string) bool {
	return slices.ContainsFunc(p.report.Flows, func(f finding.FlowInfo) bool { return f.Name == flow && f.IsIdle })
}

// busyFlows returns the flows that the overview speaks of. -v has the idle ones too.
func (p *printer) busyFlows() []finding.FlowInfo {
	return slices.DeleteFunc(slices.Clone(p.report.Flows), func(f finding.FlowInfo) bool { return f.IsIdle })
}

func (p *printer) printMarksOfFlows(label string, flows []string) {
	var chains []string
	flowsOf := map[string][]string{}
	for _, flow := range flows {
		chain := p.stageMarksOf(flow)
		chains, flowsOf[chain] = appendUnique(chains, chain), append(flowsOf[chain], p.clean(flow))
	}
	for _, chain := range chains {
		names := joinFirst(p.Screen, flowsOf[chain], 5) + ":"
		if p.fitsField(names + " " + chain) {
			p.printMarksLine(label, names+" "+chain)
		} else {
			p.field(label, names)
			p.printMarksLine("", chain)
		}
		label = ""
	}
}

func (p *printer) fitsField(text string) bool {
	return overviewLabelWidth+term.DisplayWidth(stripColors(text)) <= p.Screen.TextWidth()
}

// printMarksLine drops the colors of a chain that has to be wrapped, because wrapping would count them as text.
func (p *printer) printMarksLine(label, chain string) {
	if !p.fitsField(chain) {
		p.field(label, stripColors(chain))
		return
	}
	p.Line(p.Screen.ApplyStyle(term.StyleBold, term.PadRight(label, overviewLabelWidth)) + strings.ReplaceAll(chain, "\u00a0", " "))
}

// stageMarksOf returns a line such as "✔ topics → ✔ offset syncs → ✖ checkpoints → ...".
func (p *printer) stageMarksOf(flow string) string {
	const fullNamesWidth = 90 // on a narrower screen, the full names need a second line
	var links []string
	for i := range p.report.Stages {
		stage := &p.report.Stages[i]
		if stage.Flow != flow {
			continue
		}
		name, _ := p.describeStage(stage)
		if stage.Stage == finding.StageOffsetSyncs && p.Screen.TextWidth() < fullNamesWidth {
			name = "syncs"
		}
		links = append(links, nbsp(p.stageMark(p.shownStatus(stage))+" "+name))
	}
	return strings.Join(links, p.Screen.UnicodeOrASCII(" → ", ", "))
}

// shownStatus returns the status of a stage, for the chain and for -v.
func (p *printer) shownStatus(stage *finding.StageStatus) string {
	status := cmp.Or(stage.Label, stage.Status)
	flowHasFault := slices.ContainsFunc(p.report.Stages, func(s finding.StageStatus) bool {
		return s.Flow == stage.Flow && (s.Status == "broken" || s.Status == "degraded")
	})
	if stage.Stage == finding.StageAccuracy && status == "ok" && flowHasFault {
		return "unknown" // only the offsets that passed the earlier stages were judged
	}
	return status
}

func (p *printer) stageMark(status string) string {
	if status == finding.LabelNothingChecked {
		return status
	}
	_, symbol := statusStyle(status)
	return strings.TrimSpace(p.Screen.RenderSymbol(symbol))
}

// hasOnlyFindings reports whether a flow has no group, so that its stages would add nothing to the lines of its findings.
func (p *printer) hasOnlyFindings(flow string) bool {
	hasGroup := slices.ContainsFunc(p.report.Groups, func(g finding.GroupOutcome) bool { return g.Flow == flow })
	hasProblem := slices.ContainsFunc(p.report.Findings, func(f finding.Finding) bool { return f.Flow == flow && f.Severity > finding.Info })
	return len(p.report.Groups) > 0 && !hasGroup && hasProblem
}
