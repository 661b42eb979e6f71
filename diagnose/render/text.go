package render

import (
	"fmt"
	"io"
	"strings"
	"time"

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
	FeedbackHint       string
	HasComparedRecords bool // the diagnosis ran with --records
}

// WriteText writes the human-readable report: the verdict with the chain of stages, its cause and fix, and the problem partitions.
// Verbose adds all details. Only write errors are returned.
func WriteText(w io.Writer, r *finding.Report, o Options) error {
	p, err := fittedReport(r, o)
	if err != nil {
		return err
	}
	if p.rows() > term.StandardRows {
		p.heading(p.primaryFinding())
	}
	_, err = w.Write(p.Bytes())
	return err
}

func (p *printer) printReport() error {
	o := p.opts
	p.printOverview()
	p.field("Note", p.prose(p.missingGroupsNote()))
	p.printChains()
	if o.Verbose {
		p.Blank()
		p.printVerboseHeader()
		p.printStageDetails()
		p.printFindings()
		p.printAssumedOffsets()
		p.printNotChecked()
		p.printExcludedGroups()
	} else {
		p.stageSummaries()
		p.printOtherFindings()
	}
	p.pastedEvidence()
	before := p.rows()
	if err := p.printGroupTable(); err != nil {
		return err
	}
	p.requestedRows = p.rows() - before
	if err := p.printPartitionTable(); err != nil {
		return err
	}
	if before = p.rows(); o.ShowWalk {
		p.printWalks()
	}
	p.requestedRows += p.rows() - before
	p.pastedInputs()
	p.printFooter()
	return nil
}

// WriteVerdictLine writes only the one-line verdict of a diagnosis, for --quiet.
func WriteVerdictLine(w io.Writer, r *finding.Report, o Options) error {
	p := &printer{Printer: term.Printer{Screen: o.Screen}, opts: o, report: r}
	if _, err := fmt.Fprintln(w, p.verdictLine()); err != nil {
		return fmt.Errorf("writing the verdict: %w", err)
	}
	return nil
}

// printer buffers a text report. Strings from clusters or files may hold control characters: pass them through clean or prose.
type printer struct {
	term.Printer
	opts   Options
	report *finding.Report

	omitted       omission // this part, and all that go before it
	requestedRows int      // those of --groups and --tree, for which nothing is omitted

	hasGroupsOfSeveralFlows *bool // nil until it is needed
	// subjects is shared by the attempts to fit a report, since a finding can have thousands. It may be nil.
	subjects map[*finding.Finding]string

	continuesLines bool // long commands and settings are continued with a backslash, also in a pipe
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

func (p *printer) printStageDetails() {
	if len(p.report.Stages) == 0 {
		return
	}
	name, status := 0, 0
	for _, l := range p.report.Stages {
		name, status = max(name, term.DisplayWidth(p.stageName(&l))), max(status, len(statusLabel(p.shownStatus(&l))))
	}
	flow := ""
	p.Blank()
	for _, l := range p.report.Stages {
		if len(p.report.Flows) > 1 && l.Flow != flow {
			flow = l.Flow
			p.printFlowHeading(flow)
		}
		shown := p.shownStatus(&l)
		style, mark := statusStyle(shown)
		fixed := fmt.Sprintf(" %d %s  ", l.Stage, term.PadRight(p.stageName(&l), name))
		word := term.PadRight(statusLabel(shown), status)
		head := p.Screen.RenderSymbol(mark) + fixed + p.Screen.ApplyStyle(style, word) + "  "
		text := p.prose(l.Text)
		if text == "" {
			text = formatObserved(p.Screen, l.Facts)
		}
		if codes := p.clean(strings.Join(l.Codes, ", ")); codes != "" && !strings.HasSuffix(text, codes) {
			text = strings.TrimSpace(text + "  " + nbsp("["+codes+"]"))
		}
		p.HangingIndent(head, p.Screen.SymbolWidth()+term.DisplayWidth(fixed)+len(word)+2, text)
	}
}

func (p *printer) printFlowHeading(name string) {
	p.Blank()
	p.Line(p.Screen.ApplyStyle(term.StyleBold, p.clean(name)))
	for i := range p.report.Flows {
		if p.report.Flows[i].Name == name {
			p.printFlowInfo(&p.report.Flows[i])
		}
	}
}

func statusLabel(status string) string {
	if status == "moving" {
		return "pending"
	}
	return status
}

func statusStyle(status string) (term.Style, term.Symbol) {
	switch status {
	case "ok":
		return term.StyleSuccess, term.SymbolOK
	case "broken":
		return term.StyleError, term.SymbolError
	case "degraded":
		return term.StyleWarning, term.SymbolWarning
	case "moving", "pending":
		return term.StyleUnknown, term.SymbolPending
	}
	return term.StyleUnknown, term.SymbolUnknown
}

func (p *printer) verdictLine() string {
	word, style := p.verdictLabel()
	text := p.Screen.ApplyStyle(style, word) + " " + p.flowPrefix()
	if f := p.primaryFinding(); f != nil {
		if text += p.clean(f.ID) + " " + title(f); p.subjectsOf(f) != "" {
			text += ": " + p.subjectsOf(f)
		}
		if n := p.report.Summary.Errors + p.report.Summary.Warnings - 1; n > 0 {
			text += fmt.Sprintf("; %s more", finding.FormatCount(n))
		}
	} else if p.failoverSummary() != "" {
		text += p.prose(p.failoverSummary())
	} else {
		text += finding.CountWithNoun(p.report.Summary.Groups, "group") + ", " + finding.CountWithNoun(p.report.Summary.Partitions, "partition")
	}
	if p.stopWarning() != "" {
		text += "; check that MirrorMaker 2 is running"
	}
	if n := p.report.Summary.NotChecked; n > 0 {
		text += fmt.Sprintf("; %d not checked", n)
	}
	if p.report.Summary.Verdict == finding.VerdictHealthy {
		text += "; " + p.lastActivity()
	}
	text = strings.TrimSuffix(text, "; ")
	if p.opts.ExitCode >= 0 {
		text += fmt.Sprintf(" %s exit %d", p.Screen.Dash(), p.opts.ExitCode)
	}
	return text
}

// lastActivity describes how long ago MirrorMaker 2 was last seen working, for the flow that has been silent longest.
func (p *printer) lastActivity() string {
	var oldest *finding.FlowInfo
	for i := range p.report.Flows {
		f := &p.report.Flows[i]
		if !f.IsIdle && f.LastActivity != nil && (oldest == nil || f.LastActivity.AgeSeconds > oldest.LastActivity.AgeSeconds) {
			oldest = f
		}
	}
	if oldest == nil && p.report.PastedInputs.IsOffline() && p.report.Summary.Verdict == finding.VerdictHealthy {
		return "pasted output only: it covers the groups that it shows, and does not show whether MirrorMaker 2 is still running"
	}
	if oldest == nil {
		return ""
	}
	text := fmt.Sprintf("last MirrorMaker 2 activity %s ago (%s", finding.FormatAge(oldest.LastActivity.AgeSeconds*1000), p.clean(finding.MM2ActivityLabel(oldest.LastActivity.What)))
	if len(p.busyFlows()) > 1 {
		text += ", " + p.clean(oldest.Name)
	}
	if oldest.Running == "untold" {
		text += "; unknown whether it is running now"
	}
	return text + ")"
}
