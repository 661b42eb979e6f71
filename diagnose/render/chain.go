package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// chainView is a chain with its texts ready for the terminal or the page.
type chainView struct {
	Group, Partition, Source, Target string
	Links                            []linkView
	Question                         string
	Parts                            []partView
}

type linkView struct {
	State                          finding.LinkState
	Name, OnSource, OnTarget, Note string
}

type partView struct{ Change, Text string }

func (l linkView) Mark() answer.State {
	if l.State == finding.LinkIdle {
		return answer.Neutral
	}
	return answer.State(l.State)
}

// maxChains is how many groups get their chain without -v.
const maxChains = 3

func (p *printer) chainView(c *finding.Chain) chainView {
	id := mm2.ParseFlowID(c.Flow)
	v := chainView{Group: p.clean(c.Group), Source: p.clean(id.Source), Target: p.clean(id.Target)}
	v.Partition = p.clean(fmt.Sprintf("%s-%d", c.Topic, c.Partition))
	if c.TargetTopic != c.Topic && c.TargetTopic != "" {
		v.Partition += p.clean(fmt.Sprintf(" -> %s-%d", c.TargetTopic, c.Partition))
	}
	if c.OtherPartitions > 0 {
		v.Partition += fmt.Sprintf(", 1 of %s", finding.FormatCount(c.OtherPartitions+1))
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

// shownChains returns the chains for whoever names a group, asks for details, or has pasted the numbers.
func (p *printer) shownChains() []finding.Chain {
	if p.report.Summary.HasNamedGroups || p.opts.Verbose || p.report.PastedInputs.IsOffline() {
		return p.completeChains()
	}
	return nil
}

// completeChains leaves out those of pasted output that lacks an end of the chain, since they would be mostly question marks.
func (p *printer) completeChains() []finding.Chain {
	isPasted := p.report.PastedInputs.IsOffline()
	return slices.DeleteFunc(slices.Clone(p.report.Chains), func(c finding.Chain) bool {
		return isPasted && (c.SourceCommit.Source.Unknown() || c.TargetCommit.Target.Unknown())
	})
}

func (p *printer) printChains(chains []chainView) {
	if len(chains) > maxChains && !p.opts.Verbose {
		p.printChain(chains[0])
		p.Field("", fmt.Sprintf("-v shows the chains of %s more groups.", finding.FormatCount(len(chains)-1)))
		return
	}
	for _, chain := range chains {
		p.printChain(chain)
	}
}

func (p *printer) printChain(v chainView) {
	const nameWidth, maxAliasWidth = len("source commit"), 12
	header := linkView{
		OnSource: "on " + p.Screen.TruncateMiddle(v.Source, maxAliasWidth),
		OnTarget: "on " + p.Screen.TruncateMiddle(v.Target, maxAliasWidth),
		Note:     v.Partition,
	}
	if len(p.report.Groups) > 1 {
		header.Note = v.Group + " in " + v.Partition
	}
	width := 0
	for _, row := range append([]linkView{header}, v.Links...) {
		width = max(width, term.DisplayWidth(row.OnSource), term.DisplayWidth(row.OnTarget))
	}
	offsets := func(l linkView) string { return padLeft(l.OnSource, width+2) + padLeft(l.OnTarget, width+2) }
	p.printCellsAndNote(p.InMargin(term.LabelChain)+term.Spaces(3+p.Screen.SymbolWidth()+nameWidth-term.Margin)+offsets(header), header.Note)
	for _, l := range v.Links { // indented, or an ASCII mark would look like a verdict
		p.printCellsAndNote("  "+p.mark(l.Mark())+" "+term.PadRight(l.Name, nameWidth)+offsets(l), l.Note)
	}
	parts := lists.Map(v.Parts, func(part partView) string { return part.Change + "\u00a0" + part.Text })
	if len(parts) > 0 {
		p.HangingIndent("  ", 2, "Between the commits: "+strings.Join(parts, "; "))
	}
}

func padLeft(text string, width int) string {
	return strings.Repeat(" ", max(0, width-term.DisplayWidth(text))) + text
}
