package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/term"
)

// This file has the labeled parts that all screens are made of.

// margin returns a label for the start of a line. Notes that follow one another share their label.
func (t *printer) margin(label term.Label) string {
	if label == "" || label == term.LabelNote && t.lastLabel == label {
		return t.InMargin("")
	}
	t.lastLabel = label
	return t.InMargin(label)
}

func (t *printer) field(label term.Label, text string) {
	t.writeWrapped(t.margin(label), term.Margin, text)
}

// note begins a line and ends with a full stop, so that a reader can tell several notes apart.
func (t *printer) note(text string) { t.field(term.LabelNote, t.sentence(text)) }

func (t *printer) writeItems(items []string) {
	for _, item := range items {
		t.writeWrapped(t.margin("")+"- ", term.Margin+len("- "), item)
	}
}

// writeCause writes a problem as a paragraph of its own, with the ways out of it.
func (t *printer) writeCause(cause string, fixes ...string) {
	t.Blank()
	t.field(term.LabelCause, cause)
	label := term.LabelNext
	for _, fix := range fixes {
		if fix != "" {
			t.field(label, fix)
			label = term.LabelOr
		}
	}
}

// writeOffer writes commands below their purpose. It writes nothing if there are none.
func (t *printer) writeOffer(label term.Label, purpose string, commands ...string) {
	if len(commands) > 0 {
		t.field(label, purpose)
	}
	for _, command := range commands {
		t.writeIndentedCommand(command)
	}
}

func (t *printer) writeIndentedCommand(command string) {
	t.writeCommand(t.margin("")+"  ", term.Margin+2, command)
}

func (t *printer) sentence(text string) string {
	if strings.HasSuffix(text, ".") || strings.HasSuffix(text, ":") || strings.HasSuffix(text, "?") {
		return t.capitalize(text)
	}
	return t.capitalize(text) + "."
}

// capitalize leaves a first word alone that may be a name, such as that of a group or a setting.
func (t *printer) capitalize(text string) string {
	word, _, _ := strings.Cut(text, " ")
	if word == "" || strings.Trim(word, "abcdefghijklmnopqrstuvwxyz") != "" || t.mayBeName(word) {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

func (t *printer) mayBeName(word string) bool {
	if t.plan == nil || word == t.plan.From.Alias || word == t.plan.To.Alias {
		return true
	}
	for g, r := range t.plan.Rows() {
		if word == g.Group || word == g.TargetGroup || word == r.Topic || word == r.TargetTopic {
			return true
		}
	}
	return false
}
