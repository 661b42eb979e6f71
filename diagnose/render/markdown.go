package render

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// maxMarkdownBytes keeps a report below the comment size limits of GitHub (65,536 characters) and GitLab (1,000,000).
const maxMarkdownBytes = 60_000

// WriteMarkdown writes a report for a pull request comment or CI step summary: a heading, a table and a collapsible section per finding. It
// starts with <!-- mm2doctor COMMAND --> so that a script can find and update the comment.
func WriteMarkdown(w io.Writer, fwf *FindingsWithFiles, _ Options) error {
	var b strings.Builder
	fmt.Fprintf(&b, "<!-- mm2doctor %s -->\n### mm2doctor %s: %s\n", fwf.Command, fwf.Command, fwf.findingCounts())
	if fwf.report != nil {
		b.WriteString(briefMarkdown(fwf.report))
	}
	if len(fwf.Findings) > 0 {
		b.WriteString("\n| | code | where | what |\n|---|---|---|---|\n")
	}
	left := 0
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		row := fmt.Sprintf("| %s | [%s](%s) %s | %s | %s |\n", f.Severity, escapeMarkdown(codeOf(f)), fwf.docsURL(f), escapeMarkdown(string(f.Slug)), codeSpan(fwf.locations(f)[0].describe(f)), escapeMarkdown(truncate(oneLine(f.Cause), longText)))
		if b.Len()+len(row) > maxMarkdownBytes/2 {
			left = len(fwf.Findings) - i
			break
		}
		b.WriteString(row)
	}
	if left > 0 {
		fmt.Fprintf(&b, "\n%d more, not shown here.\n", left)
	}
	without := 0
	for i := range fwf.Findings[:len(fwf.Findings)-left] {
		f := &fwf.Findings[i]
		if f.Severity <= finding.Info {
			continue
		}
		part := fwf.detailsSection(f)
		if b.Len()+len(part) > maxMarkdownBytes {
			without++
			continue
		}
		b.WriteString(part)
	}
	if without > 0 {
		fmt.Fprintf(&b, "\n%s without details here.\n", finding.CountWithNoun(without, "finding"))
	}
	if n := len(fwf.NotChecked); n > 0 {
		fmt.Fprintf(&b, "\n<details><summary>%s not checked</summary>\n\n", finding.CountWithNoun(n, "item"))
		for i, x := range fwf.NotChecked {
			line := fmt.Sprintf("- %s: %s\n", escapeMarkdown(x.Check), escapeMarkdown(oneLine(x.Why)))
			if b.Len()+len(line) > maxMarkdownBytes+4000 {
				fmt.Fprintf(&b, "- %d more\n", n-i)
				break
			}
			b.WriteString(line)
		}
		b.WriteString("\n</details>\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// findingCounts returns a summary such as "1 error, 2 warnings in 3 files, 1 suppressed".
func (fwf *FindingsWithFiles) findingCounts() string {
	n := map[finding.Severity]int{}
	for i := range fwf.Findings {
		n[fwf.Findings[i].Severity]++
	}
	var counts []string
	for _, severity := range []finding.Severity{finding.Error, finding.Warning} {
		if n[severity] > 0 {
			counts = append(counts, finding.CountWithNoun(n[severity], severity.String()))
		}
	}
	if n[finding.Info] > 0 {
		counts = append(counts, fmt.Sprintf("%d info", n[finding.Info]))
	}
	text := cmp.Or(strings.Join(counts, ", "), "no findings")
	if len(fwf.Files) > 0 {
		text += " in " + finding.CountWithNoun(len(fwf.Files), "file")
	}
	if fwf.SuppressedCount > 0 {
		text += fmt.Sprintf(", %d suppressed", fwf.SuppressedCount)
	}
	if fwf.BelowMinSeverityCount > 0 {
		text += fmt.Sprintf(", %d less severe not shown", fwf.BelowMinSeverityCount)
	}
	if len(fwf.NotChecked) > 0 {
		text += fmt.Sprintf(", %d not checked", len(fwf.NotChecked))
	}
	return text
}

func (fwf *FindingsWithFiles) docsURL(f *finding.Finding) string {
	return projectURL + "/blob/main/docs/codes/" + f.Code.String() + ".md"
}

func (fwf *FindingsWithFiles) detailsSection(f *finding.Finding) string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n<details><summary>%s</summary>\n\n", escapeHTML(headline(f)+" "+fwf.locations(f)[0].describe(f)))
	for i, s := range fwf.locations(f) {
		if l := strings.TrimSpace(s.snippet()); l != "" {
			fmt.Fprintf(&b, "%s\n", codeBlock("", fmt.Sprintf("%d | %s", s.Line, l)))
		} else if i > 0 {
			fmt.Fprintf(&b, "also %s\n", codeSpan(s.describe(f)))
		}
		if i >= 4 {
			break
		}
	}
	fmt.Fprintf(&b, "%s\n", escapeMarkdown(truncate(oneLine(f.Cause), longText)))
	if f.Consequence != "" {
		fmt.Fprintf(&b, "\nImpact: %s\n", escapeMarkdown(oneLine(f.Consequence)))
	}
	for i := range f.Fixes {
		x := &f.Fixes[i]
		mode := ""
		if x.Mode != "" && len(f.Fixes) > 1 {
			mode = " (" + string(x.Mode) + ")"
		}
		fmt.Fprintf(&b, "\n**Fix%s**: %s\n", mode, escapeMarkdown(truncate(oneLine(x.Text), longText)))
		for n, st := range x.Steps {
			if len(x.Steps) > 1 { // a step without a command, such as stopping MirrorMaker 2, is as necessary as the others
				fmt.Fprintf(&b, "\nStep %d: %s\n", n+1, escapeMarkdown(truncate(oneLine(st.Text), longText)))
			}
			if st.Command != "" {
				fmt.Fprintf(&b, "\n%s\n", codeBlock("sh", st.Command))
			}
			var lines []string
			for _, kv := range st.Properties {
				lines = append(lines, truncate(fmt.Sprintf("%s = %v", kv.Name, kv.Value), longText))
			}
			if len(lines) > 0 {
				fmt.Fprintf(&b, "\n%s\n", codeBlock("properties", strings.Join(lines, "\n")))
			}
		}
	}
	b.WriteString("\n</details>\n")
	return b.String()
}

// markdownEscaper escapes Markdown and table syntax. It puts a zero-width space after @, so that GitHub does not notify anyone.
var markdownEscaper = strings.NewReplacer(`\`, `\\`, "|", `\|`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@\u200b", "~", `\~`, "#", `\#`)

func escapeMarkdown(s string) string { return markdownEscaper.Replace(stripInvisible(s)) }

var htmlEscaper = strings.NewReplacer("<", "&lt;", ">", "&gt;", "&", "&amp;", "@", "@\u200b")

func escapeHTML(s string) string { return htmlEscaper.Replace(stripInvisible(s)) }

// stripInvisible removes terminal control characters, zero-width characters and bidirectional overrides.
func stripInvisible(s string) string {
	return strings.Map(func(r rune) rune {
		isControl := r < ' ' && r != '\n' && r != '\t' || r >= 0x7f && r <= 0x9f
		isZeroWidth := r >= 0x200b && r <= 0x200f
		isBidi := r >= 0x202a && r <= 0x202e || r >= 0x2066 && r <= 0x2069
		if isControl || isZeroWidth || isBidi {
			return -1
		}
		return r
	}, s)
}

// codeSpan formats s as inline code for a table cell. "|" must be escaped even inside a code span.
func codeSpan(s string) string {
	s = strings.ReplaceAll(oneLine(stripInvisible(s)), "|", `\|`)
	ticks := strings.Repeat("`", longestBacktickRun(s)+1)
	if len(ticks) > 1 {
		return ticks + " " + s + " " + ticks
	}
	return ticks + s + ticks
}

func codeBlock(lang, s string) string {
	marks := strings.Repeat("`", max(3, longestBacktickRun(s)+1))
	return marks + lang + "\n" + stripInvisible(s) + "\n" + marks
}

func longestBacktickRun(s string) int {
	most, n := 0, 0
	for _, c := range s {
		if n++; c != '`' {
			n = 0
		}
		most = max(most, n)
	}
	return most
}
