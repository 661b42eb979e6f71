package explaincmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// explainDefinitions prints what a state, label, obstacle or assumption means in each place where it occurs.
func explainDefinitions(s *term.Streams, word string, rows []manual.Definition) error {
	p := &markdownPrinter{screen: s.OutScreen()}
	p.line(p.screen.ApplyStyle(term.StyleBold, p.screen.Sanitize(word)))
	p.definitions(rows)
	if page, isSlug := manual.FindingPage(word); isSlug {
		code, _, _ := strings.Cut(manual.Heading(page), " ")
		p.line("")
		p.line("The finding of this name:  mm2doctor explain " + code)
	}
	_, err := fmt.Fprint(s.Out, p.String())
	return err
}

func (p *markdownPrinter) definitions(rows []manual.Definition) {
	for _, row := range rows {
		p.line("")
		p.text(row.Section+" (`"+guideCommand(row.Guide)+"`):", 0)
		p.text(row.Text, 2)
	}
}

// isClusterAfterPhrase is false for a symptom such as "no offset on target", which only begins like a label.
func isClusterAfterPhrase(phrase, alias string) bool {
	isUnreadFact := func(d manual.Definition) bool { return d.Section == "Facts that were not checked" }
	return len(strings.Fields(alias)) == 1 && slices.ContainsFunc(manual.Definitions(phrase), isUnreadFact)
}
