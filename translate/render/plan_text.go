package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	maxWidth   = 80
	labelWidth = 11
)

// promptRows is the height of the confirmation that follows a plan.
const promptRows = 3

// WritePlanText writes the plan for a terminal: its status, the groups that it changes, the totals, the warnings and the
// next steps. Verbose adds every partition with its evidence. It returns only errors from w.
func WritePlanText(w io.Writer, p *plan.Plan, o Options) error {
	d, height, fewestRows := summarize(p, o.NextCommands), term.StandardRows-1, minRows
	isFailover := p.From.Lost && p.Summary.ToCommit+p.Summary.AlreadyCorrect > 0
	if o.IsBeingApplied && (p.Summary.ToCommit > 0 || isFailover) { // the verdict comes after the write
		d.status, d.text = "Plan", strings.TrimSuffix(d.text, " Not applied yet.")
		height = term.StandardRows - promptRows
		if isFailover && (!o.HasPrompt || p.Summary.ToCommit == 0) {
			height = term.StandardRows - failoverResultRows(p, o)
		}
		if isFailover && !o.HasPrompt {
			fewestRows = 0 // nobody decides by the table
		}
	}
	for rows := maxRows; ; rows-- {
		if rows < minRows {
			rows = 0
		}
		t := newPrinter(p, o)
		if err := t.writePlan(&d, rows); err != nil {
			return err
		}
		if o.Verbose || rows == fewestRows || t.LineCount() <= height {
			return t.flush(w)
		}
	}
}

func (t *printer) writePlan(d *planSummary, tableRows int) error {
	t.writeHeadline(t.labelColumn(d.status, d.style), d.flow+": "+d.text)
	t.writeTopicPairs()
	if err := t.writeGroupTable(tableRows); err != nil {
		return err
	}
	if !t.opts.Verbose {
		if err := t.writeProblemTable(max(tableRows, minRows)); err != nil {
			return err
		}
	}
	t.Blank()
	t.writeTotals()
	t.writeWarnings(d)
	if t.opts.Verbose {
		if err := t.writeDetails(); err != nil {
			return err
		}
	} else {
		t.writeRefusals(d.refused)
	}
	t.writePrecautions()
	t.beginActions()
	if next := t.opts.NextCommands; next != nil {
		t.writeRewind(next.Rewind)
	}
	t.writeSteps(d.steps)
	return nil
}

// writeRewind offers NextCommands.Rewind, if there is such a command.
func (t *printer) writeRewind(command string) {
	if command == "" {
		return
	}
	effect := "this sets the lower offsets of the groups that have not run on " + t.plan.To.Alias + ":"
	if rewound := t.plan.UnreplicatedRewinds(); len(rewound.Groups) > 0 {
		effect = fmt.Sprintf("this sets the offsets of %s; the rewind skips nothing, and causes at most %s:",
			formatIDs(rewound.Groups), finding.CountWithNoun(int(rewound.MaxDuplicates), "duplicate"))
	}
	t.label("Rewind", term.StyleWarning, effect)
	t.writeCommands("", command)
}

// writeWarnings writes what may keep the operator from applying the plan.
func (t *printer) writeWarnings(d *planSummary) {
	if isNamedByStep := len(d.steps) > 0; d.active != "" && !isNamedByStep {
		t.label("Active", term.StyleWarning, d.active)
	}
	t.writeCaveats()
	if t.opts.IsBeingApplied && !t.opts.Verbose {
		for _, remark := range t.remarksBeforeWrite() {
			t.label("Note", term.StyleWarning, remark)
		}
	}
	if d.why != "" {
		t.label("Warning", term.StyleWarning,
			fmt.Sprintf("a running MirrorMaker 2 would overwrite these offsets: %s (%s)", d.why, codes.WillBeOverwritten))
	}
	t.writePlanFindings()
}

func (t *printer) remarksBeforeWrite() []string {
	var all groupsByKey[string]
	for i := range t.plan.Groups {
		g := &t.plan.Groups[i]
		for _, remark := range g.Remarks {
			if !t.isAboutActivity(remark) {
				all.add(remark, idOf(g))
			}
		}
	}
	return t.firstLines(all.lines())
}

// isAboutActivity reports whether a remark only says that the group still runs, which the screen says in other places.
func (t *printer) isAboutActivity(remark string) bool {
	return remark == plan.StillActiveRemark(t.plan.From.Alias)
}

// firstLines shortens a list of remarks, unless the output is verbose.
func (t *printer) firstLines(lines []string) []string {
	if t.opts.Verbose || len(lines) <= maxRemarks {
		return lines
	}
	return append(lines[:maxRemarks:maxRemarks], fmt.Sprintf("… %s more (-v)", finding.FormatCount(len(lines)-maxRemarks)))
}

func (t *printer) writeDetails() error {
	t.Screen = t.opts.Screen // the details use the whole width
	t.Blank()
	t.writeScope()
	if err := t.writePartitionTable(); err != nil {
		return err
	}
	t.writeRefusalDetails()
	t.writeUnchangedPartitions()
	t.writeNotCompared()
	t.writeOverwriteRisk()
	t.writeRemarks()
	t.writeExcluded()
	t.Blank()
	if now := ImpactWithoutPlanLine(t.plan); now != "" {
		t.writeSummary("", 0, now)
	}
	t.writeSummary("", 0, PlanSummaryLine(t.plan))
	return nil
}

func (t *printer) label(word string, style term.Style, x string) {
	t.writeWrapped(t.labelColumn(word, style), labelWidth, x)
}

func (t *printer) labelColumn(word string, style term.Style) string {
	return t.Screen.ApplyStyle(style, term.PadRight(word, labelWidth-1)) + " "
}

const (
	maxReasons = 3
	maxRemarks = 5
)

func (t *printer) writeRefusals(rs []refusalGroup) {
	for i, r := range rs {
		if i == maxReasons {
			t.label("", term.StylePlain, fmt.Sprintf("%s more reasons: -v", finding.FormatCount(len(rs)-i)))
			break
		}
		t.Blank()
		t.label("Refused", term.StyleError, fmt.Sprintf("%s (%s)", formatIDs(r.groups), r.code))
		because := r.because
		if r.more > 0 {
			because += fmt.Sprintf(" (-v shows %s more like this)", finding.FormatCount(r.more))
		}
		t.label("  Cause", term.StylePlain, because)
		if r.next != "" {
			t.label("  Fix", term.StylePlain, r.next)
		}
	}
}

func (t *printer) writePlanFindings() {
	for i := range t.plan.Findings {
		if f := &t.plan.Findings[i]; isPlanFinding(t.plan, f) {
			t.writeFinding(f)
		}
	}
}

func (t *printer) writeCaveats() {
	for _, c := range t.plan.Caveats {
		if next := t.opts.NextCommands; c.Kind == plan.CaveatUnreadRanges && next != nil && next.ReadAll != "" {
			t.label(caveatLabels[c.Kind], term.StyleWarning, c.Message+". To read them:")
			t.writeCommands("", next.ReadAll)
			continue
		}
		style := term.StyleWarning
		if c.Kind == plan.CaveatTransforms { // most transforms are harmless
			style = term.StylePlain
		}
		t.label(caveatLabels[c.Kind], style, c.Text())
	}
}

func (t *printer) writeFinding(f *finding.Finding) {
	t.Blank()
	word, style := "Missing", term.StyleError
	if f.Severity < finding.Error {
		word, style = "Warning", term.StyleWarning
	}
	t.label(word, style, fmt.Sprintf("%s (%s)", f.Cause, f.CodeText))
	for _, x := range f.Fixes {
		t.label("  Fix", term.StylePlain, x.Text)
	}
}

func describeProblems(r *plan.Row) string {
	var out []string
	switch r.Action {
	case plan.ActionRefused:
		out = append(out, "refused "+r.RefusalCode.String())
	case plan.ActionLeaveUnchanged:
		out = append(out, "left unchanged")
	}
	if low, high := r.SkippedRange(); high > 0 {
		out = append(out, FormatRange(low, high)+" skipped")
	}
	if r.DeletedOnTarget > 0 {
		out = append(out, fmt.Sprintf("%s%s deleted", upToPrefix(r), finding.FormatCount(r.DeletedOnTarget)))
	}
	if r.Unreplicated > 0 {
		out = append(out, fmt.Sprintf("%s unreplicated", finding.FormatCount(r.Unreplicated)))
	}
	if r.MaxMissing > 0 {
		out = append(out, FormatRange(r.Missing, r.MaxMissing)+" missing")
	}
	return strings.Join(out, ", ")
}

func (t *printer) writeTotals() {
	p, s, all := t.plan, &t.plan.Summary, planImpact(t.plan)
	if s.ToCommit+s.AlreadyCorrect > 0 {
		t.label("Duplicates", term.StyleBold, duplicatesText(p, &all))
		t.writeSkipped(evidenceOf(p).describeSkipped(p, all.skipped))
		if others := (labeledCounts{{s.Refused, "refused"}, {s.LeftUnchanged, "left unchanged"}}).String(); others != "" {
			t.label("", term.StylePlain, "Offsets that these counts leave out: "+strings.TrimPrefix(others, ", "))
		}
	}
	if skipped := skippedByRefused(p); skipped > 0 {
		move := "failover"
		if p.Direction == "reverse" {
			move = "failback"
		}
		t.label("Warning", term.StyleError, fmt.Sprintf("a %s now would skip at least %s in the refused partitions%s",
			move, finding.CountWithNoun(int(skipped), "record"), unlessProcessed(p)))
	}
}

func (t *printer) writeSkipped(skipped skippedText) {
	skipped.remarks += absentRecords(t.plan)
	if len(skipped.conditions) == 0 {
		t.label("Skipped", term.StyleBold, skipped.String())
		return
	}
	t.label("Skipped", term.StyleBold, skipped.count+":")
	for _, condition := range skipped.conditions {
		t.writeWrapped(strings.Repeat(" ", labelWidth)+"- ", labelWidth+len("- "), condition)
	}
	if skipped.remarks != "" {
		t.label("", term.StylePlain, strings.TrimPrefix(skipped.remarks, ". "))
	}
}

func duplicatesText(p *plan.Plan, all *impact) string {
	if !all.duplicates.AreCounted() {
		return DescribeUncounted(all.duplicates, p.To.Alias, p.From.Lost) + laterDuplicates(p)
	}
	text := all.formatDuplicates()
	if now := all.formatCurrentDuplicates(); p.Summary.ToCommit > 0 && now != text {
		text += " (without the plan: " + now + ")"
	}
	text += laterDuplicates(p)
	if age := oldestOffsetAge(p); p.From.Lost && age > 0 {
		text += fmt.Sprintf(", plus what was consumed on %s since its offsets were read, up to %s ago", p.From.Alias, finding.FormatAge(age))
	}
	return text
}

// unlessProcessed qualifies skippedByRefused, which counts by the source offsets, if consumers have run on the target too.
func unlessProcessed(p *plan.Plan) string {
	hasRunOnTarget := func(g plan.Group) bool {
		return g.RefusalCode == codes.RefusedActiveGroup || g.Action == plan.ActionRefused && g.HadMembersOnTarget
	}
	if p.Direction != "reverse" && !slices.ContainsFunc(p.Groups, hasRunOnTarget) {
		return ""
	}
	return ", unless the consumers on " + p.To.Alias + " have processed them"
}

// skippedByRefused counts the records that consumers would skip because refused partitions keep their current target offsets.
// It leaves out the unreplicated records that a group has probably consumed before its failover.
func skippedByRefused(p *plan.Plan) (records int64) {
	for g, r := range p.Rows() {
		if g.IsRefusedForUnreplicatedRewind() {
			continue
		}
		if now := r.CurrentImpact; r.Action == plan.ActionRefused && now != nil && now.IsExact {
			records += now.Skipped
		}
	}
	return records
}

func oldestOffsetAge(p *plan.Plan) (ageMs int64) {
	for _, r := range p.Rows() {
		ageMs = max(ageMs, r.SourceOffsetAgeMs)
	}
	return ageMs
}

// absentRecords reports unconsumed records that are not on the target, so that "0 skipped" is not read as "no data loss".
func absentRecords(p *plan.Plan) string {
	text, onBoth := "", int64(0)
	if absent := p.Absent(); absent.Max > 0 {
		text = fmt.Sprintf(". Unconsumed records that are deleted or missing on %s: %s", p.To.Alias, finding.CountOf(absent))
	}
	for _, r := range p.Rows() {
		if r.HasAcceptedOffset() {
			onBoth += r.DeletedOnBoth
		}
	}
	if onBoth > 0 {
		text += fmt.Sprintf(". Unconsumed records that neither cluster has any more: up to %s", finding.FormatCount(onBoth))
	}
	return text
}

// laterDuplicates reports records that were consumed but not yet replicated. They become duplicates once they reach the target.
func laterDuplicates(p *plan.Plan) string {
	if n := p.Summary.Unreplicated; n > 0 {
		return fmt.Sprintf(", and %s more when replication catches up", finding.FormatCount(n))
	}
	return ""
}

func (t *printer) writeSteps(steps []step) {
	switch {
	case len(steps) == 1 && steps[0].text == "":
		t.writeCommands("Next", steps[0].lines[0])
	case len(steps) == 1 && len(steps[0].lines) == 0:
		t.label("Next", term.StyleBold, steps[0].text)
		for _, answer := range steps[0].answers {
			t.writeWrapped(strings.Repeat(" ", labelWidth)+"- ", labelWidth+2, answer)
		}
	default:
		t.writeStepList(t.labelColumn("Next", term.StyleBold), labelWidth, steps)
	}
}

// writeStepList writes numbered steps, the first one after head. If several have lines to paste, each of those starts a
// block, and the titles are comments: to a shell, the flow a->b is a redirection.
func (t *printer) writeStepList(head string, indent int, steps []step) {
	margin, comment, lineIndent := strings.Repeat(" ", indent), "", "     "
	toPaste := slices.DeleteFunc(slices.Clone(steps), func(x step) bool { return len(x.lines) == 0 })
	hasBlocks := len(toPaste) > 1
	if hasBlocks {
		comment, lineIndent = "# ", ""
	}
	for i, x := range steps {
		mark := fmt.Sprintf("%s%d. ", comment, i+1)
		if hasBlocks && i > 0 && len(x.lines) > 0 {
			t.Blank()
		}
		if x.text == "" && !hasBlocks {
			t.writeCommand(head+mark, indent+len(mark), x.lines[0])
			head = margin
			continue
		}
		for _, line := range term.WrapText(t.clean(cmp.Or(x.text, "apply the plan:")), t.Screen.TextWidth()-indent-len(mark)) {
			t.Line(head + mark + line)
			head, mark = margin, term.PadRight(comment, len(mark))
		}
		if x.isCommand && len(x.lines) == 1 {
			t.writeCommand(margin+lineIndent, indent+len(lineIndent), x.lines[0])
			continue
		}
		for _, line := range x.lines {
			t.Line(margin + lineIndent + t.clean(line))
		}
	}
}
