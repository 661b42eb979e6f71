package render

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

type Options struct {
	Screen   term.Screen
	Verbose  bool // show all affected groups and partitions, all fixes, and the commands that confirm each finding
	ExitCode int  // the exit code to print at the end; negative prints none
	// RerunCommand is the command line that repeats this run, or empty if it cannot be repeated.
	RerunCommand string
	// SameInputCommand is the command line that reads the same input again, even if that is a snapshot or pasted output.
	// It is empty if an input came from a pipe.
	SameInputCommand string
	ShowWalk         bool // also print the steps of each flow
	ShowGroups       bool // also print the table of groups
	// ShowPartitions asks for the partitions with a problem, although rows show their groups.
	ShowPartitions bool
	// FeedbackHint is a closing line of -v about where to report a wrong diagnosis. A healthy report omits it.
	FeedbackHint string
}

// WriteText writes the first screen of a report, and then the details that the options ask for.
func WriteText(w io.Writer, r *finding.Report, o Options) error {
	p := newPrinter(r, o)
	overview := p.overview()
	p.printOverview(overview)
	firstScreen := p.Len()
	if err := p.printDetails(); err != nil {
		return err
	}
	hasDetails := p.Len() > firstScreen
	p.printFooter()
	if hasDetails && p.rows() > term.StandardRows {
		p.printHeadline(overview)
	}
	_, err := w.Write(p.Bytes())
	return err
}

func (p *printer) printDetails() error {
	if p.opts.Verbose {
		p.Blank()
		p.printVerboseHeader()
		p.printStageDetails()
		p.printFindings()
		p.printAssumedOffsets()
		p.printNotChecked()
		p.printExcludedGroups()
	}
	if err := errors.Join(p.printGroupTable(), p.printPartitionTable()); err != nil {
		return err
	}
	if p.opts.ShowWalk {
		p.printWalks()
	}
	return nil
}

// WriteVerdictLine writes only the one-line verdict of a diagnosis, for --quiet.
func WriteVerdictLine(w io.Writer, r *finding.Report, o Options) error {
	if _, err := fmt.Fprintln(w, newPrinter(r, o).verdictLine()); err != nil {
		return fmt.Errorf("writing the verdict: %w", err)
	}
	return nil
}

// printer buffers a text report. Strings from clusters or files may hold control characters: pass them through clean or prose.
type printer struct {
	term.Printer
	opts   Options
	report *finding.Report
	answer *answer.Answer // of report; nil where findings are printed on their own
	// remedies are the fixes of the first screen. postponed are the causes that get only a line there.
	remedies  []answer.Remedy
	postponed []*finding.Finding

	showsAllCommands bool // the format has room for the commands of any fix, and needs no script
	continuesLines   bool // long commands and settings are continued with a backslash, also in a pipe
}

func newPrinter(r *finding.Report, o Options) *printer {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r, answer: answer.Of(r)}
	p.remedies, p.postponed = p.answer.Remedies(r)
	return p
}

// clean escapes the characters of text that the terminal cannot show safely.
func (p *printer) clean(text string) string { return p.Screen.Sanitize(text) }

// prose sanitizes text for the terminal and replaces line breaks and tabs with spaces.
func (p *printer) prose(text string) string {
	return p.Screen.Sanitize(strings.Join(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' || r == '\t' }), " "))
}

func (p *printer) printVerboseHeader() {
	p.HangingIndent(p.Screen.ApplyStyle(term.StyleBold, p.clean(p.report.Tool.Name+" "+p.report.Command))+"  ", term.DisplayWidth(p.clean(p.report.Tool.Name+" "+p.report.Command))+2, p.collectionTime())
	if len(p.report.Flows) == 1 {
		p.printFlowInfo(&p.report.Flows[0])
	}
}

func (p *printer) collectionTime() string {
	var what string
	if len(p.report.Flows) == 1 {
		what = p.clean(p.report.Flows[0].Name) + "  "
	} else if len(p.report.Flows) > 1 {
		what = finding.CountWithNoun(len(p.report.Flows), "flow") + "  "
	}
	from, err1 := time.Parse(time.RFC3339, p.report.Collected.From)
	to, err2 := time.Parse(time.RFC3339, p.report.Collected.To)
	if err1 != nil || err2 != nil {
		return nbsp(what + p.clean(p.report.Collected.To))
	}
	what += "at " + to.UTC().Format("2006-01-02 15:04:05Z")
	if took := int64(to.Sub(from).Round(time.Second) / time.Second); took > 0 {
		what += ", collected in " + finding.FormatAge(took*1000)
	}
	return nbsp(what)
}

// nbsp replaces spaces with no-break spaces so that s is not wrapped.
func nbsp(s string) string { return strings.ReplaceAll(s, " ", "\u00a0") }

func (p *printer) printFlowInfo(f *finding.FlowInfo) {
	parts := []string{describeVersion(p, &f.MM2), p.describeCluster("source", &f.Source), p.describeCluster("target", &f.Target)}
	if f.File != "" {
		parts = append(parts, p.clean(f.File))
	}
	for i := range parts {
		parts[i] = nbsp(parts[i])
	}
	p.HangingIndent("", 0, strings.Join(parts, " "+p.Screen.DotSeparator()+" "))
	if f.MM2.Basis != "" {
		p.HangingIndent("version from: ", 14, p.prose(f.MM2.Basis))
		if !f.MM2.BasisHasEvidence {
			for _, e := range f.MM2.Evidence {
				p.HangingIndent("version hint: ", 14, p.prose(e))
			}
		}
	}
}

func (p *printer) describeCluster(role string, c *finding.ClusterInfo) string {
	text := role + " " + p.clean(c.Alias)
	if len(c.Bootstrap) > 0 {
		text += " " + p.clean(strings.Join(c.Bootstrap, ","))
	}
	if id := c.ClusterID.ValueOr(""); id != "" {
		text += " id " + p.clean(id)
	}
	if c.Version != "" {
		text += " Kafka " + p.clean(c.Version)
	}
	return text
}

// describeVersion returns the MirrorMaker 2 version given by the user, or else the range inferred from the data.
func describeVersion(p *printer, m *finding.MM2VersionInfo) string {
	text := "version unknown"
	from, before := m.Range[0], m.Range[1]
	switch {
	case m.Claimed != "":
		text = p.clean(m.Claimed) + " (as given)"
	case from != nil && before != nil && *from == *before: // equal bounds mean that the exact release is known
		text = p.clean(*from)
	case from != nil && before != nil:
		text = p.clean(*from) + " or newer, before " + p.clean(*before)
	case from != nil:
		text = p.clean(*from) + " or newer"
	case before != nil:
		text = "before " + p.clean(*before)
	}
	return "MirrorMaker 2 " + text
}

// verdictLine has the headline, and what a reader of nothing else must know.
func (p *printer) verdictLine() string {
	word, state := p.verdictWord()
	s, lead := &p.report.Summary, p.answer.Lead
	parts := []string{p.Screen.ApplyStyle(styleOfState[state], word) + " " + p.headline()}
	if lead == nil && s.Text != "" {
		parts[0] = p.Screen.ApplyStyle(styleOfState[state], word) + " " + p.flowPrefix() + p.prose(s.Text)
	}
	if row := p.answer.RowOf(lead); row != nil {
		parts = append(parts, p.rowView(row, false).sentence())
	}
	if n := s.Errors + s.Warnings - 1; n > 0 && lead != nil {
		parts = append(parts, finding.CountWithNoun(n, "more finding"))
	}
	if p.stopWarning() != "" {
		parts = append(parts, "check that MirrorMaker 2 is running")
	}
	if s.NotChecked > 0 {
		parts = append(parts, fmt.Sprintf("%d not checked", s.NotChecked))
	}
	if s.Verdict == finding.VerdictHealthy {
		parts = appendUnique(parts, p.lastActivity())
	}
	text := strings.ReplaceAll(strings.Join(parts, "; "), "\u00a0", " ")
	if p.opts.ExitCode >= 0 {
		text += fmt.Sprintf(" %s exit %d", p.Screen.Dash(), p.opts.ExitCode)
	}
	return text
}
