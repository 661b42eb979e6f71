package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// chainView is a chain with its texts ready for the terminal or the page.
type chainView struct {
	Title, Source, Target string
	Links                 []linkView
	Question              string
	Parts                 []partView
}

type linkView struct {
	State                          finding.LinkState
	Name, OnSource, OnTarget, Note string
}

type partView struct{ Change, Text string }

func (l linkView) PageState() pageState {
	if l.State == finding.LinkIdle {
		return stateNeutral
	}
	return pageState(l.State)
}

// maxChains is how many groups get their chain without -v.
const maxChains = 3

func (p *printer) chainView(c *finding.Chain) chainView {
	id := mm2.ParseFlowID(c.Flow)
	v := chainView{Source: p.clean(id.Source), Target: p.clean(id.Target)}
	v.Title = p.clean(fmt.Sprintf("%s in %s-%d", c.Group, c.Topic, c.Partition))
	if c.TargetTopic != c.Topic && c.TargetTopic != "" {
		v.Title += p.clean(fmt.Sprintf(" -> %s-%d", c.TargetTopic, c.Partition))
	}
	if c.OtherPartitions > 0 {
		v.Title += fmt.Sprintf(", one of its %s partitions", finding.FormatCount(c.OtherPartitions+1))
	}

	link := func(name string, l finding.Link) linkView {
		return linkView{l.State, name, formatOffset(l.Source), formatOffset(l.Target), p.prose(l.Note)}
	}
	first, last := link("source commit", c.SourceCommit), link("target commit", c.TargetCommit)
	first.OnTarget, last.OnSource = "", ""
	v.Links = []linkView{first, link("offset sync", c.OffsetSync), link("checkpoint", c.Checkpoint), last}

	v.Question = fmt.Sprintf("From %s on %s to %s on %s", first.OnSource, v.Source, last.OnTarget, v.Target)
	for _, part := range c.Difference {
		change := "-" + finding.FormatCount(part.Offsets)
		if part.Offsets < 0 {
			change = "+" + finding.FormatCount(-part.Offsets)
		}
		v.Parts = append(v.Parts, partView{change, p.prose(part.Text)})
	}
	return v
}

// shownChains leaves out those of pasted output that lacks an end of the chain, since they would be mostly question marks.
func (p *printer) shownChains() []finding.Chain {
	return slices.DeleteFunc(slices.Clone(p.report.Chains), func(c finding.Chain) bool {
		return p.report.PastedInputs.IsOffline() && (c.SourceCommit.Source.Unknown() || c.TargetCommit.Target.Unknown())
	})
}

// chainsReplaceStages reports whether the chains cover every group of the report, and so say what the stages would.
func (p *printer) chainsReplaceStages() bool {
	count := len(p.shownChains())
	return 0 < count && count <= maxChains
}

func (p *printer) printChains() {
	chains := p.shownChains()
	if len(chains) > maxChains && !p.opts.Verbose {
		p.printChain(p.chainView(&chains[0]))
		p.Line(fmt.Sprintf("-v shows the chains of %s more groups", finding.FormatCount(len(chains)-1)))
		return
	}
	for i := range chains {
		p.printChain(p.chainView(&chains[i]))
	}
}

func (p *printer) printChain(v chainView) {
	const nameWidth, maxAliasWidth = len("source commit"), 12
	header := linkView{
		OnSource: "on " + p.Screen.TruncateMiddle(v.Source, maxAliasWidth),
		OnTarget: "on " + p.Screen.TruncateMiddle(v.Target, maxAliasWidth),
	}
	rows, width := append([]linkView{header}, v.Links...), 0
	for _, row := range rows {
		width = max(width, term.DisplayWidth(row.OnSource), term.DisplayWidth(row.OnTarget))
	}
	if !p.omits(omitWorkaround) {
		p.Blank()
	}
	p.field("Chain", v.Title)
	for _, row := range rows {
		cells := term.PadRight(row.Name, nameWidth) + padLeft(row.OnSource, width+2) + padLeft(row.OnTarget, width+2)
		p.printCellsAndNote("  "+p.linkMark(row.State)+" "+cells, row.Note) // indented, or an ASCII mark would look like a verdict
	}
	if len(v.Parts) == 0 {
		return
	}
	p.HangingIndent("  ", 2, v.Question+":")
	width = 0
	for _, part := range v.Parts {
		width = max(width, term.DisplayWidth(part.Change))
	}
	for _, part := range v.Parts {
		p.printCellsAndNote(padLeft(part.Change, width+4), part.Text)
	}
}

const minNoteWidth = 20

// printCellsAndNote puts the note on a line of its own if there is too little room beside the cells.
func (p *printer) printCellsAndNote(cells, note string) {
	indent := term.DisplayWidth(stripColors(cells)) + 2
	if note != "" && indent+minNoteWidth <= p.Screen.TextWidth() {
		p.HangingIndent(cells+"  ", indent, note)
		return
	}
	p.Line(strings.TrimRight(cells, " "))
	p.field("", note)
}

func (p *printer) linkMark(state finding.LinkState) string {
	switch state {
	case "":
		return term.PadRight("", p.Screen.SymbolWidth())
	case finding.LinkIdle:
		return term.PadRight(finding.LabelNothingChecked, p.Screen.SymbolWidth())
	}
	_, symbol := statusStyle(string(state))
	return p.Screen.RenderSymbol(symbol)
}

func padLeft(text string, width int) string {
	return strings.Repeat(" ", max(0, width-term.DisplayWidth(text))) + text
}
