// Package explaincmd implements mm2doctor explain.
package explaincmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func New(s *term.Streams) *cobra.Command {
	list, full := false, false
	c := &cobra.Command{
		Use:   "explain [CODE|WORDS...]",
		Short: "Explain a finding code, term or symptom, and what to do; offline",
		Long: `Shows the fix first, on one screen. --full shows the whole page: causes, evidence and other possible explanations.
WORDS may be a symptom, a term from a report, a setting, a group state, an exception, an exit code (exit 3),
or a log line; - reads them from standard input.`,
		Example: "  mm2doctor explain 302\n  mm2doctor explain group does not exist on target\n  mm2doctor explain checkpoint\n  mm2doctor explain --list",
		RunE: func(_ *cobra.Command, args []string) error {
			if list {
				return listCodes(s.Out)
			}
			if len(args) == 0 {
				_, err := fmt.Fprint(s.Out, index)
				return err
			}
			words := strings.Join(args, " ")
			if words == "-" {
				b, err := io.ReadAll(io.LimitReader(s.In, limit.HeadBytes))
				if words = strings.TrimSpace(string(b)); err != nil {
					return problem.Usagef("reading standard input: %v; pass the line as an argument", err)
				}
			}
			return explain(s, words, full)
		},
	}
	c.Flags().BoolVar(&list, "list", false, "list all codes, one per line")
	c.Flags().BoolVar(&full, "full", false, "print the whole page")
	c.ValidArgsFunction = cmdline.CompleteFrom(func() (out []string) {
		for _, e := range finding.Codes {
			out = append(out, e.Code.String()+"\t"+e.Title)
		}
		return out
	})
	return c
}

func listCodes(w io.Writer) error {
	for _, e := range finding.Codes {
		if _, err := fmt.Fprintf(w, "%s  %-7s  %-34s %s\n", e.Code, e.Severity, e.Slug, e.Title); err != nil {
			return err
		}
	}
	return nil
}

func explain(s *term.Streams, words string, full bool) error {
	if code, ok := askedExitCode(words); ok {
		return explainExitCode(s, code)
	}
	// The glossary comes first, because a status word such as PARTIAL may also be the slug of a code.
	if text := manual.GlossaryEntry(words); text != "" {
		return explainGlossaryTerm(s, words, text, full)
	}
	_, isGuide := manual.Guide(words)
	rows := manual.Definitions(words)
	if len(rows) > 0 && !isGuide && !full {
		return explainDefinitions(s, words, rows)
	}
	if page, ok := manual.FindingPage(words); ok {
		return showCode(s, page, nil, full)
	}
	if guide, ok := manual.Guide(words); ok {
		return printPage(s, guide)
	}
	if exception, ok := manual.Exception(words); ok && len(strings.Fields(words)) == 1 {
		if exception.Meaning != "" {
			return definition{NameEntry: exception, kind: "exception"}.print(s)
		}
		page, _ := manual.FindingPage(exception.Codes[0])
		return showCode(s, page, exception.Codes[1:], full)
	}
	if d, ok := define(words); ok {
		return d.print(s)
	}
	if len(rows) > 0 {
		return showGuide(s, rows[0].Guide, nil, full)
	}
	// A screen may add a cluster to a phrase, as in "commit history on b".
	if phrase, alias, _ := strings.Cut(words, " on "); isClusterAfterPhrase(phrase, alias) && !full {
		return explainDefinitions(s, phrase, manual.Definitions(phrase))
	}
	return showBestMatch(s, words, full)
}

// showBestMatch searches for words that are not the name of anything.
func showBestMatch(s *term.Streams, words string, full bool) error {
	names, notes := pagesForLogLine(words)
	for _, name := range manual.NewIndex(codeTitles()).Search(words) {
		names = lists.AppendNew(names, name)
	}
	if len(names) == 0 {
		return noPageError(words)
	}
	noteMisspeltID(s, words)
	page, isCode := manual.FindingPage(names[0])
	if !isCode {
		return showGuide(s, names[0], names[1:], full)
	}
	below := &markdownPrinter{screen: s.OutScreen()}
	for _, note := range notes {
		below.hangingIndent("", note)
	}
	defer fmt.Fprint(s.Out, below.String())
	return showCode(s, page, names[1:], full)
}

func codeTitles() map[string]string {
	titles := map[string]string{}
	for _, e := range finding.Codes {
		titles[e.Code.String()] = e.Title
	}
	return titles
}

// showCode prints the page of a finding code: all of it if full is set, otherwise a summary for one screen. others
// names the next best results of the search.
func showCode(s *term.Streams, page string, others []string, full bool) error {
	switch {
	case full:
		return printPage(s, page)
	case len(others) == 0:
		explainCode(s, page, screenLines)
	default:
		explainCode(s, page, screenLines-maxOtherPages-2)
		printOtherPages(s, others)
	}
	return nil
}

// showGuide prints the start of a guide that a search found, because a whole guide does not fit on one screen.
func showGuide(s *term.Streams, name string, others []string, full bool) error {
	guide, _ := manual.Guide(name)
	if full {
		return printPage(s, guide)
	}
	p := &markdownPrinter{screen: s.OutScreen()}
	p.text("# "+manual.Heading(guide), 0)
	p.text(manual.FirstParagraph(guide), 0)
	fmt.Fprintf(s.Out, "%s\nFull guide:  %s\n", p.String(), guideCommand(name))
	printOtherPages(s, others)
	return nil
}

// printOtherPages names the next best results of a search, each by the argument that opens it.
func printOtherPages(s *term.Streams, names []string) {
	if len(names) == 0 {
		return
	}
	p, titles := &markdownPrinter{screen: s.OutScreen()}, codeTitles()
	p.line("No match?  mm2doctor diagnose mm2.properties --group GROUP  finds the cause. Or:")
	for _, name := range names[:min(maxOtherPages, len(names))] {
		if guide, ok := manual.Guide(name); ok {
			titles[name] = strings.ReplaceAll(manual.Heading(guide), "`", "")
		}
		p.hangingIndent(fmt.Sprintf("  %-8s  ", name), titles[name])
	}
	fmt.Fprint(s.Out, p.String())
}

func explainGlossaryTerm(s *term.Streams, word, text string, full bool) error {
	page, isGuide := manual.Guide(word)
	if full {
		if !isGuide {
			page, _ = manual.Guide("glossary")
		}
		return printPage(s, page)
	}
	p := &markdownPrinter{screen: s.OutScreen()}
	p.text(text, 0)
	p.definitions(manual.Definitions(word))
	fmt.Fprintf(s.Out, "%s\n\n%s\nAll terms:  mm2doctor explain glossary\n", p.screen.ApplyStyle(term.StyleBold, strings.ToLower(word)), p.String())
	if isGuide {
		fmt.Fprintln(s.Out, "Full guide: "+guideCommand(strings.ToLower(word)))
	}
	return nil
}

const (
	screenLines   = 22 // a 24-line terminal minus the prompt and the command
	maxOtherPages = 2
)

// explainCode prints a finding's title, its fix and one command to confirm it, truncated to a maximum number of lines.
func explainCode(s *term.Streams, text string, most int) {
	screen := s.OutScreen()
	code, slug, _ := strings.Cut(manual.Heading(text), " ")
	below := &markdownPrinter{screen: screen}
	below.line("")
	below.line(screen.ApplyStyle(term.StyleBold, "Verify"))
	if c := firstCommand(manual.MarkdownSection(text, "Confirm by hand")); c == "" {
		below.lines = nil
	} else {
		below.text("```\n"+c+"\n```", 0)
	}
	below.line("")
	below.line("Causes and other explanations:  mm2doctor explain " + strings.TrimPrefix(code, "MM2D-") + " --full")
	p := &markdownPrinter{screen: screen}
	p.line(screen.ApplyStyle(term.StyleBold, code) + "  " + slug)
	p.text(manual.FirstParagraph(text), 0)
	p.line("")
	p.line(screen.ApplyStyle(term.StyleBold, "What to do"))
	p.excerpt(manual.MarkdownSection(text, "Fix"), 2, most-p.terminalRows()-below.terminalRows())
	fmt.Fprint(s.Out, p.String()+below.String())
}

// firstCommand returns the first shell command, with its continuation lines, in the first code block of a Markdown
// section.
func firstCommand(section string) string {
	_, rest, _ := strings.Cut(section, "```")
	_, rest, _ = strings.Cut(rest, "\n") // the fence may name a language
	body, _, _ := strings.Cut(rest, "```")
	var out []string
	for l := range strings.Lines(body) {
		out = append(out, strings.TrimRight(l, "\n"))
		if !strings.HasSuffix(out[len(out)-1], "\\") {
			break
		}
	}
	return strings.Join(out, "\n")
}
