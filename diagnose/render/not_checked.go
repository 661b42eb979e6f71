package render

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// notCheckedGroup collects the checks that could not run for the same reason.
type notCheckedGroup struct {
	checks     []string
	subject    *finding.Subject
	count      int
	why, needs string
}

func (p *printer) printNotChecked() {
	const head = "not checked: "
	for i, text := range p.describeNotChecked() {
		if i == 0 {
			p.Blank()
		}
		label := p.Screen.RenderSymbol(term.SymbolUnknown) + " " + p.Screen.ApplyStyle(term.StyleUnknown, head)
		p.HangingIndent(label, p.Screen.SymbolWidth()+1+len(head), text)
	}
}

// describeNotChecked returns one text for each reason why checks could not run.
func (p *printer) describeNotChecked() (texts []string) {
	var list []*notCheckedGroup
	at := map[[2]string]*notCheckedGroup{}
	for i := range p.report.NotChecked {
		n := &p.report.NotChecked[i]
		k := [2]string{n.Why, n.Needs}
		m := at[k]
		if m == nil {
			m = &notCheckedGroup{why: n.Why, needs: n.Needs, subject: n.Subject}
			at[k], list = m, append(list, m)
		}
		m.checks = appendUnique(m.checks, p.clean(n.Check))
		m.count = max(m.count, n.Count)
		if n.Subject == nil || m.subject != nil && !sameSubject(m.subject, n.Subject) {
			m.subject = nil
		}
	}
	for _, m := range list {
		text := joinFirst(p.Screen, m.checks, 4) + " " + p.Screen.Dash() + " "
		if m.subject != nil {
			text += describeSubjects(p.Screen, *m.subject, nil, 1)
			if m.count > 1 {
				text += fmt.Sprintf(" and %s more", finding.FormatCount(m.count-1))
			}
			text += ": "
		}
		text += strings.TrimRight(p.prose(m.why), ".")
		if m.needs != "" {
			text += "; needs: " + p.prose(m.needs)
		}
		texts = append(texts, text)
	}
	return texts
}

func sameSubject(a, b *finding.Subject) bool {
	return a.Group == b.Group && a.Topic == b.Topic && a.Connector == b.Connector && a.Cluster == b.Cluster && a.File == b.File && a.Key == b.Key
}

func (p *printer) printExcludedGroups() {
	if len(p.report.SkippedGroups) == 0 {
		return
	}
	parts := make([]string, len(p.report.SkippedGroups))
	for i := range p.report.SkippedGroups {
		parts[i] = p.describeExcludedGroups(&p.report.SkippedGroups[i])
	}
	if len(p.report.NotChecked) == 0 {
		p.Blank()
	}
	p.HangingIndent(p.Screen.RenderSymbol(term.SymbolNone)+" excluded: ", p.Screen.SymbolWidth()+11, strings.Join(parts, "; "))
}

func (p *printer) describeExcludedGroups(g *finding.SkippedGroups) string {
	text := finding.CountWithNoun(g.Count, "group") + ": " + p.prose(g.Reason)
	if len(p.report.Flows) > 1 {
		text = p.clean(g.Flow) + ": " + text
	}
	if len(g.Examples) == 0 {
		return text
	}
	names := lists.Map(g.Examples, p.clean)
	if g.Count > len(names) {
		names = append(names, fmt.Sprintf("and %s more", finding.FormatCount(g.Count-len(names))))
	}
	return text + " (" + strings.Join(names, ", ") + ")"
}
