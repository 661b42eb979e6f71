package render

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Document is a report other than a diagnosis, such as that of a cutover, in a form that can be written as HTML or as
// Markdown. All of its strings are plain text.
type Document struct {
	Word     string // the verdict
	Style    term.Style
	Headline string
	Sections []Section
	Footer   string
}

// Section is a titled part of a Document, with labelled fields and optionally a table.
type Section struct {
	Title   string
	Fields  []Field
	Columns []string // of a table below the fields; the first two hold text and the others numbers
	Rows    [][]string
}

// Field is a labelled text, optionally followed by a command to copy.
type Field struct{ Label, Text, Command string }

//go:embed document.html
var documentHTML string

var documentTemplate = sync.OnceValues(func() (*template.Template, error) {
	screen := term.Screen{Unicode: true}
	t, err := parsePageTemplate(screen.Sanitize) // document.html uses the templates that page.html defines
	if err != nil {
		return nil, err
	}
	return t.New("document").Parse(documentHTML)
})

// WriteDocumentPage writes one self-contained HTML page with the look of WritePage.
func WriteDocumentPage(w io.Writer, d *Document) error {
	t, err := documentTemplate()
	if err == nil {
		style, hash := pageStyle()
		err = t.Execute(w, map[string]any{"Document": d, "State": stateOfStyle[d.Style], "Style": style, "StyleHash": hash})
	}
	if err != nil {
		return fmt.Errorf("writing the report as HTML: %w", err)
	}
	return nil
}

func WriteDocumentMarkdown(w io.Writer, d *Document) error {
	var b strings.Builder
	text := func(s string) string { return escapeMarkdown(oneLine(s)) }
	row := func(cells []string) {
		for _, cell := range cells {
			b.WriteString("| " + text(cell) + " ")
		}
		b.WriteString("|\n")
	}
	fmt.Fprintf(&b, "# %s: %s\n", d.Word, text(d.Headline))
	for _, s := range d.Sections {
		fmt.Fprintf(&b, "\n## %s\n\n", text(s.Title))
		for _, f := range s.Fields {
			if fmt.Fprintf(&b, "- **%s:** %s\n", text(f.Label), text(f.Text)); f.Command != "" {
				b.WriteString("  " + strings.ReplaceAll(codeBlock("sh", f.Command), "\n", "\n  ") + "\n")
			}
		}
		if len(s.Rows) == 0 {
			continue
		}
		if len(s.Fields) > 0 {
			b.WriteString("\n")
		}
		row(s.Columns)
		b.WriteString(strings.Repeat("| --- ", len(s.Columns)) + "|\n")
		for _, cells := range s.Rows {
			row(cells)
		}
	}
	_, err := io.WriteString(w, b.String()+"\n"+text(d.Footer)+"\n")
	return err
}

// FieldWriter lays out labelled text and fixes for a terminal, in the same layout as the details of a finding. It
// buffers its output until Flush.
type FieldWriter struct{ p printer }

func NewFieldWriter(screen term.Screen) *FieldWriter {
	return &FieldWriter{printer{Printer: term.Printer{Screen: screen}, continuesLines: screen.Width > 0}}
}

// Headline prints a styled word, such as a verdict, and wraps text to the right of it.
func (f *FieldWriter) Headline(word string, style term.Style, text string) {
	f.Paragraph(term.PadRight(word, max(labelWidth, term.DisplayWidth(word)+2)), style, text)
}

// Paragraph prints a styled head, which includes its padding, and wraps text to the right of it.
func (f *FieldWriter) Paragraph(head string, style term.Style, text string) {
	head = f.p.clean(head)
	f.p.HangingIndent(f.p.Screen.ApplyStyle(style, head), term.DisplayWidth(head), f.p.prose(text))
}

func (f *FieldWriter) Field(x Field) {
	f.p.label(x.Label, f.p.prose(x.Text))
	f.p.command(labelWidth, x.Command)
}

// Fix prints the titles and changes of a fix's steps, and their plain commands unless the fix needs a script. The caller
// says where that script is.
func (f *FieldWriter) Fix(x *finding.Fix) {
	form := withPlainCommands
	if x.NeedsScript() {
		form = withoutCommands
	}
	f.p.label("fix", f.p.describeFix(x, false))
	f.p.printSteps(labelWidth, x, form)
}

// FixWithCommands prints each step with its self-contained command and its undo.
func (f *FieldWriter) FixWithCommands(x *finding.Fix) { f.p.printFix("fix", x, false) }

func (f *FieldWriter) Blank() { f.p.Blank() }

func (f *FieldWriter) Table(t *term.Table) error { return t.Render(&f.p.Buffer, f.p.Screen) }

// IsLong reports whether the output so far is taller than a standard terminal, so that its first line would scroll out
// of view.
func (f *FieldWriter) IsLong() bool { return f.p.rows() > term.StandardRows }

func (f *FieldWriter) Flush(w io.Writer) error {
	_, err := f.p.WriteTo(w)
	return err
}
