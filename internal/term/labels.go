package term

// Label stands in the left margin of a first screen. There are no others, so that a reader learns them once.
type Label string

const (
	LabelCause  Label = "Cause"  // the evidence and the mechanism, or the candidates
	LabelFix    Label = "Fix"    // the change or the command
	LabelNext   Label = "Next"   // what a plan has in place of a fix
	LabelOr     Label = "Or"     // another fix, with its condition
	LabelVerify Label = "Verify" // the command that confirms, decides or waits
	LabelNote   Label = "Note"   // other findings, cautions, and what was not checked
	LabelChain  Label = "Chain"  // one group's offsets
)

// Margin is the width of the column that holds the verdict and the labels.
const Margin = 9

// Field adds a label and its wrapped text, unless that is empty. An empty label continues the field above.
func (p *Printer) Field(label Label, text string) {
	if text != "" {
		p.HangingIndent(p.InMargin(label), Margin, text)
	}
}

// InMargin returns a label, styled and padded to the margin.
func (p *Printer) InMargin(label Label) string {
	if label == "" {
		return Spaces(Margin)
	}
	return p.Screen.ApplyStyle(StyleBold, PadRight(string(label), Margin))
}
