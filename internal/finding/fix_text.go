package finding

import "strings"

// FixTextParts names the parts of Fix.Text that a screen lays out separately. Each may be empty.
type FixTextParts struct {
	Caution     string // what the fix may do to a running flow
	Paraphrase  string // what need not be said beside the steps
	Alternative string // what to do instead if the finding is intended
	// Confirmation announces the first steps, which rule out other causes. It need not be said beside them.
	Confirmation string
	// IsChoice marks one of several equal alternatives, all of which a screen must show.
	IsChoice bool
}

// AddCaution puts a warning at the start of the text, where no format cuts it off.
func (f *Fix) AddCaution(text string) {
	f.Text = strings.TrimSpace(text + " " + f.Text)
	f.Parts.Caution = strings.TrimSpace(text + " " + f.Parts.Caution)
}

// TextWithout returns the text without some of its Parts.
func (f *Fix) TextWithout(parts ...string) string {
	text := f.Text
	for _, part := range parts {
		before, after, _ := strings.Cut(text, part)
		text = strings.TrimSpace(strings.TrimSpace(before) + " " + strings.TrimSpace(after))
	}
	return text
}
