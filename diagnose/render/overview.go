package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Layout of the overview at the top of a report. Its verdict, cause, impact and fix must fit a 24-line terminal without scrolling.
const (
	overviewRows       = 16 // maximum height of the overview
	screenRows         = 24 // a report with more lines repeats its headline at the end
	overviewLabelWidth = 9  // width of the label column
	maxOtherFindings   = 4  // additional findings listed, one line each
)

const pendingImpact = "Do not fail over yet: MirrorMaker 2 still has work to do."

func (p *printer) overview() {
	f := p.primaryFinding()
	p.field("Detail", p.heading(f), generousLineLimit)
	if f == nil {
		p.field("Evidence", p.prose(p.lastActivity()), 2)
		p.workaround()
		if again := p.waitCommand(); again != "" {
			p.field("Impact", pendingImpact, 2)
			p.commandField("Wait", again)
		}
		return
	}
	p.field("Where", p.subjectsOf(f), 1)
	why := 3
	if finding.IsConnectionCode(f.Code) { // allow more lines for a connection error, whose text is the only evidence
		why = 6
	}
	p.field("Cause", p.prose(f.Cause), why)
	if finding.IsConnectionCode(f.Code) {
		p.field("Observed", strings.ReplaceAll(formatObserved(p.screen, f.Observed), "\u00a0", " "), 2)
	}
	p.field("Log", p.prose(f.Log), 6)
	p.cause(f)
	p.field("Impact", p.prose(p.impact(f)), 3)
	p.workaround()
	below := &printer{screen: p.screen, report: p.report, opts: p.opts}
	below.alternativeFix(f)
	below.commandField("Verify", p.verifyCommand(f))
	p.firstFix(f, overviewRows-p.rows()-below.rows())
	p.buf.Write(below.buf.Bytes())
}

// waitCommand returns the mm2doctor command to rerun if the verdict is unknown or pending because MirrorMaker 2 is still catching up, or
// "". It waits until every pending offset is due. Replication lag has no such deadline, and gets defaultWaitMinutes.
func (p *printer) waitCommand() string {
	s := p.report.Summary
	isOpen := s.Verdict == finding.VerdictUnknown || p.isPending()
	if p.opts.RerunCommand == "" || !isOpen || s.Outcome != finding.OutcomePending {
		return ""
	}
	if overdue := slices.ContainsFunc(p.report.Partitions, func(r finding.PartitionResult) bool { return r.Disposition == finding.DispositionUnknown }); overdue {
		return p.opts.RerunCommand + " --observe 5m"
	}
	return fmt.Sprintf("%s --wait %dm", p.opts.RerunCommand, cmp.Or((s.DueSeconds+59)/60, defaultWaitMinutes))
}

// defaultWaitMinutes exceeds the ten minutes in which MirrorMaker 2 discovers new groups and topics by default.
const defaultWaitMinutes = 12

// isPending reports whether nothing is wrong, but a failover now would leave some group without an offset.
func (p *printer) isPending() bool {
	return p.report.Summary.Verdict == finding.VerdictHealthy && p.report.Summary.GroupsAwaitingOffset > 0
}

// recordsCommand returns the mm2doctor command to run if only a comparison of records can confirm the target offsets, or "".
func (p *printer) recordsCommand() string {
	if s := p.report.Summary; !s.NeedsRecords || s.Outcome != finding.OutcomeUnknown || p.opts.RerunCommand == "" || p.opts.HasComparedRecords {
		return ""
	}
	return p.opts.RerunCommand + " --records"
}

func (p *printer) workaround() {
	if again := p.recordsCommand(); again != "" {
		p.commandField("Confirm", again)
	} else if n := p.report.Workaround; n != nil {
		p.field("For now", p.prose(n.Text), 2)
		p.line(strings.Repeat(" ", overviewLabelWidth) + p.screen.ApplyStyle(term.StyleBold, p.clean(n.Command)))
	}
}

// alternativeFix prints the text of the second applicable fix, if any. If that fix starts with `mm2doctor translate`, it adds the command.
func (p *printer) alternativeFix(f *finding.Finding) {
	show, _ := p.applicableFixes(f)
	if len(show) < 2 || p.report.Workaround != nil {
		return
	}
	x := &f.Fixes[show[1]]
	if slices.ContainsFunc(x.Steps, func(st finding.FixStep) bool { return st.Destructive }) {
		return // a destructive fix must be shown with its steps, and there is no room for them here
	}
	p.field("Or", p.prose(x.Text), 2)
	if len(x.Steps) > 0 && strings.HasPrefix(x.Steps[0].Command, "mm2doctor translate") {
		p.line(strings.Repeat(" ", overviewLabelWidth) + p.screen.ApplyStyle(term.StyleBold, p.clean(x.Steps[0].Command)))
	}
}

// primaryFinding returns the finding that determines the verdict, or nil. Info findings count only if they are connection failures.
func (p *printer) primaryFinding() *finding.Finding {
	if len(p.report.Findings) > 0 && (p.report.Findings[0].Severity > finding.Info || finding.IsConnectionCode(p.report.Findings[0].Code)) {
		return &p.report.Findings[0]
	}
	return nil
}

// heading prints a line such as "BROKEN a->b: what is wrong (MM2D-302)". It returns any text about a failover that did not fit there.
func (p *printer) heading(f *finding.Finding) (detail string) {
	word, style := p.verdictLabel()
	indent := max(overviewLabelWidth, len(word)+1)
	text, detail := p.headingText(f, p.screen.TextWidth()-indent)
	p.hangingIndent(p.screen.ApplyStyle(style, term.PadRight(word, overviewLabelWidth)), indent, text)
	return detail
}

// headingText returns what follows the verdict. A summary of the failover that is wider than width is split into text and detail.
func (p *printer) headingText(f *finding.Finding, width int) (text, detail string) {
	text = p.flowPrefix()
	switch {
	case f != nil && p.report.Summary.Verdict != finding.VerdictHealthy:
		if f.Flow != "" {
			text = p.clean(f.Flow) + ": "
		}
		text += title(f) + " " + nbsp("("+p.clean(f.ID)+")")
	case p.failoverSummary() != "":
		summary := p.prose(p.failoverSummary())
		if s := &p.report.Summary; s.Headline != "" && term.DisplayWidth(text+summary) > width {
			summary, detail = p.prose(s.Headline), p.prose(s.Detail)
		}
		text += summary
	case p.report.Summary.Verdict == finding.VerdictHealthy:
		text += fmt.Sprintf("no problems found in %s, %s", finding.CountWithNoun(p.report.Summary.Groups, "group"), finding.CountWithNoun(p.report.Summary.Partitions, "partition"))
	default:
		text += "not everything could be checked"
	}
	return text, detail
}

func (p *printer) verdictLabel() (string, term.Style) {
	if p.isPending() {
		return "PENDING", term.StyleUnknown
	}
	word, style := strings.ToUpper(string(p.report.Summary.Verdict)), term.StyleUnknown
	switch p.report.Summary.Verdict {
	case finding.VerdictHealthy:
		style = term.StyleSuccess
	case finding.VerdictDegraded:
		style = term.StyleWarning
	case finding.VerdictBroken:
		style = term.StyleError
	}
	return word, style
}

func (p *printer) flowPrefix() string {
	switch len(p.report.Flows) {
	case 0:
		return ""
	case 1:
		return p.clean(p.report.Flows[0].Name) + ": "
	}
	return finding.CountWithNoun(len(p.report.Flows), "flow") + ": "
}

func title(f *finding.Finding) string {
	for _, e := range finding.Codes {
		if e.Code == f.Code {
			return e.Title
		}
	}
	return strings.ReplaceAll(f.Slug, "-", " ")
}

func (p *printer) subjectsOf(f *finding.Finding) string {
	return describeSubjects(p.screen, f.Subject, f.Subjects, f.SubjectCount)
}

// impact describes what a failover would cause now. If every group would resume correctly, it returns the finding's consequence instead.
// If the other groups only need --records to verify their offsets, it starts with the consequence of an error-severity finding.
func (p *printer) impact(f *finding.Finding) string {
	if s := p.report.Summary; s.NeedsRecords && s.Outcome == finding.OutcomeUnknown && f.Severity == finding.Error && f.Consequence != "" {
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	if s := p.report.Summary; s.Outcome == finding.OutcomePending && f.Code == 120 { // a risk to the records' content has no bearing on what is pending
		return f.Consequence + " Separately: " + s.Headline + "."
	}
	if text := p.failoverSummary(); text != "" && !p.allGroupsResume() {
		return "If you fail over now: " + text
	}
	return f.Consequence
}

func (p *printer) failoverSummary() string { return p.report.Summary.Text }

func (p *printer) allGroupsResume() bool {
	return p.report.Summary.ResumingGroups == p.report.Summary.ExpectedGroups
}

func (p *printer) cause(f *finding.Finding) {
	for _, c := range f.CausedBy {
		if len(c.Subjects) > 0 && c.Subjects[0].File != "" {
			p.field("Config", fileLocation(p.screen, c.Subjects[0])+": "+p.prose(c.Cause), 2)
			return
		}
	}
}

// rows returns the number of terminal rows printed so far, counting wrapped lines.
func (p *printer) rows() int {
	n := 0
	for l := range strings.Lines(p.buf.String()) {
		n += p.height(strings.TrimRight(l, "\n"))
	}
	return n
}

func (p *printer) height(line string) int {
	return 1 + max(0, term.DisplayWidth(stripColors(line))-1)/p.screen.TextWidth()
}

func stripColors(line string) string {
	var b strings.Builder
	for line != "" {
		before, after, found := strings.Cut(line, "\x1b[")
		b.WriteString(before)
		if !found {
			break
		}
		_, line, _ = strings.Cut(after, "m")
	}
	return b.String()
}

// field prints a label and up to `most` lines of text. Longer text is cut, after a clause if possible.
func (p *printer) field(label, text string, most int) {
	if text == "" {
		return
	}
	width := max(overviewLabelWidth, len(label)+1)
	lines := term.WrapText(text, p.screen.TextWidth()-width)
	if len(lines) > most {
		text = cutAtClause(strings.Join(lines[:most], " "), p.screen.Ellipsis())
	}
	p.hangingIndent(p.screen.ApplyStyle(term.StyleBold, term.PadRight(label, width)), width, text)
}

// cutAtClause truncates text after its last complete clause or, if that would drop more than half, at the last space.
func cutAtClause(text, dots string) string {
	if at := max(strings.LastIndex(text, "; "), strings.LastIndex(text, ". ")); at > len(text)/2 {
		return text[:at] + "."
	}
	if at := strings.LastIndex(text, ", "); at > len(text)/2 {
		return text[:at] + ", " + dots
	}
	return strings.TrimRight(text[:max(strings.LastIndexAny(text, " "), 0)], " ,;:(") + " " + dots
}

func (p *printer) commandField(label, cmd string) {
	if cmd != "" {
		p.line(p.screen.ApplyStyle(term.StyleBold, term.PadRight(label, overviewLabelWidth)) + p.clean(cmd))
	}
}

func (p *printer) verifyCommand(f *finding.Finding) string {
	show, _ := p.applicableFixes(f)
	if p.opts.RerunCommand == "" || len(show) == 0 {
		return ""
	}
	if wait := f.Fixes[show[0]].WaitSeconds; wait > 0 {
		return p.rerunCommand(f) + "   # after " + finding.FormatAge(int64(wait)*1000)
	}
	return p.rerunCommand(f)
}

// rerunCommand returns the command line that repeats this diagnosis. It adds --group if the finding concerns a single group.
func (p *printer) rerunCommand(f *finding.Finding) string {
	if g := f.Subject.Group; g != "" && hasSingleGroup(f) && !strings.Contains(p.opts.RerunCommand, " --group ") {
		return p.opts.RerunCommand + " --group " + finding.ShellQuote(g)
	}
	return p.opts.RerunCommand
}

func hasSingleGroup(f *finding.Finding) bool {
	for _, s := range f.Subjects {
		if s.Group != f.Subject.Group {
			return false
		}
	}
	return f.SubjectCount <= max(1, len(f.Subjects))
}

// firstFix prints the first fix that suits the deployment mode, with as many whole steps as fit. room is the number of lines available.
func (p *printer) firstFix(f *finding.Finding, room int) {
	show, _ := p.applicableFixes(f)
	if len(show) == 0 {
		return
	}
	x := &f.Fixes[show[0]]
	before := p.rows()
	text := p.prose(x.Text)
	most := 3
	if len(x.Steps) == 0 {
		most = room
	}
	p.field("Fix", text, max(1, min(most, room)))
	if len(x.Steps) == 1 && x.Steps[0].Command == "" && len(x.Steps[0].Properties) == 0 {
		return // a single step with no command or settings would only repeat the text printed above
	}
	for i := range x.Steps {
		st := x.Steps[i]
		if len(x.Steps) == 1 && len(st.Properties) > 0 {
			st.Text = "" // the only step's text would repeat the fix's text
		}
		lines := p.stepLines(i+1, &st, len(x.Steps) > 1)
		height := 0
		for _, l := range lines {
			height += p.height(l)
		}
		left := room - (p.rows() - before)
		if more := len(x.Steps) - i; height > left || height == left && more > 1 {
			if i == 0 && isOneSetting(x) {
				p.line(strings.Repeat(" ", overviewLabelWidth) + strings.TrimLeft(lines[len(lines)-1], " "))
				return
			}
			p.line(strings.Repeat(" ", overviewLabelWidth) + fmt.Sprintf("%s %d more %s: -v", p.screen.Ellipsis(), more, plural("step", more)))
			return
		}
		for _, l := range lines {
			p.line(l)
		}
	}
}

func isOneSetting(x *finding.Fix) bool {
	toCopy := func(st finding.FixStep) bool { return st.Command != "" || len(st.Properties) > 0 }
	return len(x.Steps[0].Properties) == 1 && x.Steps[0].Command == "" && len(x.Steps) <= 2 && !slices.ContainsFunc(x.Steps[1:], toCopy)
}

func (p *printer) stepLines(n int, st *finding.FixStep, several bool) []string {
	indent := strings.Repeat(" ", overviewLabelWidth)
	head := indent
	if several {
		head += fmt.Sprintf("%d. ", n)
	}
	text := p.prose(st.Text)
	if st.Destructive {
		text += " (destroys data)"
	}
	var out []string
	for i, l := range term.WrapText(text, p.screen.TextWidth()-len(head)) {
		if text == "" {
			break
		}
		if i > 0 {
			head = strings.Repeat(" ", len(head))
		}
		out = append(out, head+strings.ReplaceAll(l, "\u00a0", " "))
	}
	indent = strings.Repeat(" ", len(head))
	shown := p.screen.SanitizeLines(st.Command)
	for l := range strings.Lines(shown) {
		out = append(out, indent+p.screen.ApplyStyle(term.StyleBold, strings.TrimRight(l, "\n")))
	}
	if shown != st.Command {
		out = append(out, indent+"(escaped for this terminal; -o json has the exact command)")
	}
	for _, kv := range st.Properties {
		out = append(out, indent+p.screen.ApplyStyle(term.StyleBold, p.clean(kv.Name)+" = "+p.clean(fmt.Sprint(kv.Value))))
	}
	return out
}

var stageNames = []string{"topics", "offset syncs", "checkpoints", "group offsets", "accuracy"}

// stageSummaries prints one status line for each stage of each flow: topics, offset syncs, checkpoints and so on.
func (p *printer) stageSummaries() {
	flow := ""
	p.blank()
	for i := range p.report.Stages {
		l := &p.report.Stages[i]
		if len(p.report.Flows) > 1 && l.Flow != flow {
			flow = l.Flow
			p.line(p.screen.ApplyStyle(term.StyleBold, p.clean(flow)))
		}
		status := cmp.Or(l.Label, l.Status)
		style, _ := statusStyle(status)
		name, text := p.describeStage(l)
		width := p.screen.TextWidth() - overviewLabelWidth - 15
		if l.ShortText != "" && term.DisplayWidth(text) > width {
			text = p.prose(l.ShortText) // -v shows the full text
		}
		if lines := term.WrapText(text, width); len(lines) > 1 {
			text = cutAtClause(lines[0], p.screen.Ellipsis())
		}
		p.line(p.screen.ApplyStyle(style, term.PadRight(statusLabel(status), overviewLabelWidth)) + term.PadRight(name, 15) + text)
	}
}

func (p *printer) describeStage(l *finding.StageStatus) (name, text string) {
	name = p.clean(l.Name)
	if int(l.Stage) >= 0 && int(l.Stage) < len(stageNames) {
		name = stageNames[l.Stage]
	}
	if text = p.prose(l.Text); text == "" {
		text = strings.ReplaceAll(formatObserved(p.screen, l.Facts), "\u00a0", " ")
	}
	return name, text
}

func (p *printer) otherFindings() {
	rest := p.report.Findings
	if p.primaryFinding() != nil {
		rest = rest[1:]
	}
	type alike struct {
		*finding.Finding
		more int
	}
	var told []*alike // one entry per finding code and flow
	var notices []*finding.Finding
	remarks := 0
	for i := range rest {
		f := &rest[i]
		at := slices.IndexFunc(told, func(a *alike) bool { return a.ID == f.ID && a.Flow == f.Flow })
		switch {
		case f.Severity == finding.Info && f.Notice != "" && len(notices) < maxOtherFindings && !p.report.PastedInputs.IsOffline():
			notices = append(notices, f) // pastedEvidence prints the info findings of pasted input
		case f.Severity == finding.Info:
			remarks++
		case at >= 0:
			told[at].more++
		default:
			told = append(told, &alike{f, 0})
		}
	}
	var more []string
	if n := len(told) - maxOtherFindings; n > 0 {
		more, told = append(more, finding.CountWithNoun(n, "more finding")), told[:maxOtherFindings]
	}
	if len(told)+len(notices)+remarks+len(p.report.NotChecked)+len(p.report.SkippedGroups) > 0 {
		p.blank()
	}
	for _, f := range told {
		style, _ := severityStyle(f.Severity)
		text := p.clean(f.ID) + " " + title(f.Finding)
		if who := p.subjectsOf(f.Finding); who != "" {
			text += ": " + who
		}
		if f.more > 0 {
			text += fmt.Sprintf("; and %d more (-v)", f.more)
		}
		if len(p.report.Flows) > 1 && f.Flow != "" {
			text = p.clean(f.Flow) + ": " + text
		}
		p.hangingIndent(p.screen.ApplyStyle(style, term.PadRight(f.Severity.String(), overviewLabelWidth)), overviewLabelWidth, text)
	}
	for _, f := range notices {
		p.field("info", p.clean(f.ID)+" "+p.subjectsOf(f)+": "+p.prose(f.Notice), 3)
	}
	if remarks > 0 {
		more = append(more, finding.CountWithNoun(remarks, "info finding"))
	}
	if n := len(p.report.NotChecked); n > 0 {
		p.firstNotChecked()
	}
	for i := range p.report.SkippedGroups {
		p.field("excluded", p.describeExcludedGroups(&p.report.SkippedGroups[i]), 2)
	}
	if len(more) > 0 {
		p.line(term.PadRight("more", overviewLabelWidth) + strings.Join(more, ", ") + ": -v")
	}
}

// firstNotChecked prints the reason for the first check that could not run, which may be why the verdict is unknown.
func (p *printer) firstNotChecked() {
	n := &p.report.NotChecked[0]
	text := strings.TrimRight(p.prose(n.Why), ".")
	if more := len(p.report.NotChecked) - 1; more > 0 {
		text += fmt.Sprintf("; and %d more (-v)", more)
	}
	p.field("unknown", text, 3)
}

func (p *printer) collectedAt() (at time.Time, isKnown bool) {
	at, err := time.Parse(time.RFC3339, p.report.Collected.To)
	return at, err == nil && (p.report.PastedInputs == nil || !p.report.PastedInputs.Undated)
}

func (p *printer) footer() {
	var parts []string
	if to, isKnown := p.collectedAt(); isKnown {
		parts = append(parts, "Collected at "+to.UTC().Format("2006-01-02 15:04:05Z"))
	}
	if !p.opts.Verbose {
		parts = append(parts, "all details: -v")
	}
	if f := p.primaryFinding(); f != nil && f.Code > 0 {
		parts = append(parts, "mm2doctor explain "+strings.TrimPrefix(f.Code.String(), "MM2D-"))
	}
	if p.opts.ExitCode >= 0 {
		parts = append(parts, fmt.Sprintf("exit %d", p.opts.ExitCode))
	}
	p.blank()
	if p.opts.FeedbackHint != "" && p.report.Summary.Verdict != finding.VerdictHealthy {
		p.hangingIndent("", 0, p.opts.FeedbackHint)
	}
	p.hangingIndent("", 0, joinUnbreakable(parts, " "+p.screen.DotSeparator()+" "))
}

func joinUnbreakable(parts []string, sep string) string {
	for i := range parts {
		parts[i] = nbsp(parts[i])
	}
	return strings.Join(parts, sep)
}
