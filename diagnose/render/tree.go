package render

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// printDecisionTrees prints the path that the diagnosis took through each flow's decision tree, or with Verbose the
// whole tree. If a question has only one follow-up question, both get the same indentation, so that a long chain reads
// as a list.
func (p *printer) printDecisionTrees() {
	for i := range p.report.Trees {
		t := &p.report.Trees[i]
		p.Blank()
		title := p.clean(t.Flow)
		if t.Group != "" {
			title += ", group " + p.clean(t.Group)
		}
		p.Line(p.Screen.ApplyStyle(term.StyleBold, title))
		switch {
		case t.Root == nil:
		case p.opts.Verbose:
			p.printSubtree(t.Root, 0)
		default:
			p.printTakenPath(t.Root)
		}
	}
}

func (p *printer) printTakenPath(n *finding.DecisionNode) {
	for n != nil {
		i := slices.IndexFunc(n.Children, func(c *finding.DecisionNode) bool { return c.Taken })
		if i < 0 {
			return
		}
		next := n.Children[i]
		answer := p.clean(next.Answer)
		if len(next.Children) == 0 {
			answer += " " + p.Screen.UnicodeOrASCII("→", "->") + " " + p.clean(strings.Join(append(slices.Clone(next.Codes), next.Text), " "))
		}
		p.HangingIndent("  ", 2, p.prose(n.Text)+"  "+p.Screen.ApplyStyle(term.StyleBold, nbsp(answer)))
		n = next
	}
}

func (p *printer) printSubtree(n *finding.DecisionNode, depth int) {
	p.printTreeLine(depth, n.Taken, "", n.Text, n.Codes)
	width, deeper := 0, 0
	for _, c := range n.Children {
		width = max(width, term.DisplayWidth(p.clean(c.Answer)))
		if len(c.Children) > 0 {
			deeper++
		}
	}
	var next *finding.DecisionNode
	for _, c := range n.Children {
		answer := term.PadRight(p.clean(c.Answer), width) + "  "
		switch {
		case len(c.Children) == 0:
			text := c.Text
			if c.Taken {
				text += " <- this run"
			}
			p.printTreeLine(depth+1, c.Taken, answer, text, c.Codes)
		case deeper == 1:
			next = c
			p.printTreeLine(depth+1, c.Taken, answer, "continue", nil)
		default:
			p.printTreeLine(depth+1, c.Taken, answer, "", nil)
			p.printSubtree(c, depth+2)
		}
	}
	if next != nil {
		p.printSubtree(next, depth)
	}
}

func (p *printer) printTreeLine(depth int, taken bool, answer, text string, codes []string) {
	tick, style := p.Screen.UnicodeOrASCII("·", "[ ]"), term.StyleFaint
	if taken {
		tick, style = p.Screen.UnicodeOrASCII("✔", "[x]"), term.StyleSuccess
	}
	indent := strings.Repeat("    ", depth)
	body := p.prose(text)
	if len(codes) > 0 {
		body = strings.TrimSpace(body + "  " + nbsp("["+p.clean(strings.Join(codes, ", "))+"]"))
	}
	head := p.Screen.ApplyStyle(style, tick) + " " + indent + answer
	p.HangingIndent(head, term.DisplayWidth(tick)+1+len(indent)+term.DisplayWidth(answer), body)
}
