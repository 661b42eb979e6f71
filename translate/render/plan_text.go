package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

const (
	maxWidth    = 80
	tableIndent = 4
)

// promptRows is the height of the confirmation that follows a plan.
const promptRows = 3

// WritePlanText writes the plan for a terminal: its status, the groups that it changes, what stands in its way, the
// next steps and the notes.
// Verbose adds every partition with its evidence. It returns only errors from w.
func WritePlanText(w io.Writer, p *plan.Plan, o Options) error {
	d, height, fewestRows := summarize(p, o.NextCommands), term.StandardRows-1, minRows
	isFailover := p.From.Lost && p.Summary.ToCommit+p.Summary.AlreadyCorrect > 0
	d.text = strings.TrimSuffix(strings.TrimSuffix(d.text, "."), ". Not applied yet") // the last line says so
	if o.IsBeingApplied && (p.Summary.ToCommit > 0 || isFailover) {                   // the verdict comes after the write
		d.status = "Plan"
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
	t.writeHeadline(statusWord{d.status, d.style}, d.flow+": "+d.text)
	shown, err := t.writeGroupTable(tableRows)
	if err != nil {
		return err
	}
	if t.opts.Verbose {
		err = t.writeDetails()
	} else {
		err = t.writeProblemTable(max(tableRows, minRows))
	}
	if err != nil {
		return err
	}
	t.beginActions()
	t.writeObstacles(d)
	t.writePlanSteps(d)
	t.writeTotals(shown)
	t.writeWarnings(d)
	t.writeFooter(d)
	return nil
}

// writeObstacles says why offsets are not in the plan, and what to do about each reason.
func (t *printer) writeObstacles(d *planSummary) {
	for _, f := range t.planFindings() {
		if f.Severity == finding.Error {
			t.writeFinding(f)
		}
	}
	if !t.opts.Verbose {
		t.writeRefusals(d.refused)
	}
	if next := t.opts.NextCommands; next != nil {
		t.writeRewind(next.Rewind)
	}
}

func (t *printer) writePlanSteps(d *planSummary) {
	steps := d.steps
	switch {
	case !t.needsPrecautions():
	case len(steps) == 0:
		steps = []step{{text: "first stop " + whatToStop(t.plan)}}
	default:
		steps = append([]step{{text: "stop " + whatToStop(t.plan)}}, steps...)
	}
	if !t.opts.Verbose {
		steps = withoutGuardedCommands(steps)
	}
	if len(steps) > 0 || d.why != "" {
		t.Blank()
	}
	if why := d.why; why != "" {
		if !d.saysOverwritten {
			why = "A running MirrorMaker 2 would overwrite these offsets: " + why
		}
		t.field(term.LabelCause, t.sentence(fmt.Sprintf("%s (%s)", why, codes.WillBeOverwritten)))
	}
	t.writeSteps(steps)
}

// withoutGuardedCommands leaves to -v the commands that are too intricate to type. The step that saves the plan then
// shows them, since a later plan may have other steps.
func withoutGuardedCommands(steps []step) []step {
	saveAt := slices.IndexFunc(steps, func(x step) bool { return x.savesPlan })
	if saveAt < 0 || !slices.ContainsFunc(steps, func(x step) bool { return x.isGuarded }) {
		return steps
	}
	steps = slices.Clone(steps)
	steps[saveAt] = newStep("save the plan, and show all commands:", steps[saveAt].lines[0]+" -v")
	for i, x := range steps {
		if x.isGuarded {
			steps[i] = step{text: fmt.Sprintf("%s (step %d shows the command)", x.text, saveAt+1)}
		}
	}
	return steps
}

// writeRewind offers NextCommands.Rewind, if there is such a command.
func (t *printer) writeRewind(command string) {
	if command == "" {
		return
	}
	effect := "To set the lower offsets of the groups that have not run on " + t.plan.To.Alias + ":"
	if rewound := t.plan.UnreplicatedRewinds(); len(rewound.Groups) > 0 {
		effect = fmt.Sprintf("To set the offsets of %s; the rewind skips nothing, and causes at most %s:",
			formatIDs(rewound.Groups), finding.CountWithNoun(int(rewound.MaxDuplicates), "duplicate"))
	}
	t.writeOffer(term.LabelOr, effect, command)
}

// writeWarnings writes what may keep the operator from applying the plan.
func (t *printer) writeWarnings(d *planSummary) {
	for _, f := range t.planFindings() {
		if f.Severity < finding.Error {
			t.writeFinding(f)
		}
	}
	if isNamedByStep := len(d.steps) > 0; d.active != "" && !isNamedByStep {
		t.note("still active on " + t.plan.From.Alias + ": " + d.active)
	}
	t.writeCaveats()
	if t.opts.IsBeingApplied && !t.opts.Verbose {
		for _, remark := range t.remarksBeforeWrite() {
			t.note(remark)
		}
	}
	t.writeTopicPairs()
}

// writeFooter ends a plan that is only shown.
func (t *printer) writeFooter(d *planSummary) {
	if t.opts.IsBeingApplied {
		return
	}
	var more []string
	if !t.opts.Verbose {
		more = append(more, "-v")
	}
	if code := t.leadingCode(d); code != 0 {
		more = append(more, "mm2doctor explain "+strings.TrimPrefix(code.String(), "MM2D-"))
	}
	parts := []string{"Nothing was written to " + t.plan.To.Alias}
	if len(more) > 0 {
		parts = append(parts, "more: "+strings.Join(more, ", "))
	}
	if code := t.opts.ExitCode; code != nil {
		parts = append(parts, fmt.Sprint("exit ", *code))
	}
	t.Blank()
	t.writeSummary("", 0, strings.Join(parts, " "+t.Screen.DotSeparator()+" "))
}

// leadingCode returns the code of the first Cause, or 0 if the plan has none.
func (t *printer) leadingCode(d *planSummary) finding.Code {
	for _, f := range t.planFindings() {
		if f.Severity == finding.Error {
			return f.Code
		}
	}
	switch {
	case len(d.refused) > 0:
		return d.refused[0].code
	case d.why != "":
		return codes.WillBeOverwritten
	}
	return 0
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

const (
	maxReasons = 3
	maxRemarks = 5
)

func (t *printer) writeRefusals(rs []refusalGroup) {
	for i, r := range rs {
		if i == maxReasons {
			t.field("", fmt.Sprintf("%s more reasons: -v", finding.FormatCount(len(rs)-i)))
			break
		}
		t.writeCause(fmt.Sprintf("%s refused (%s): %s%s", formatIDs(r.groups), r.code, r.because, moreLikeThis(r.more)), r.next)
	}
}

func moreLikeThis(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" (-v shows %s more like this)", finding.FormatCount(n))
}

func (t *printer) planFindings() (found []*finding.Finding) {
	for i := range t.plan.Findings {
		if f := &t.plan.Findings[i]; isPlanFinding(t.plan, f) {
			found = append(found, f)
		}
	}
	return found
}

func (t *printer) writeCaveats() {
	for _, c := range t.plan.Caveats {
		if c.Kind == plan.CaveatUnsettledSurplus { // it is one of the conditions for a skip
			continue
		}
		if next := t.opts.NextCommands; c.Kind == plan.CaveatUnreadRanges && next != nil && next.ReadAll != "" {
			t.note(c.Message + ". To read them:")
			t.writeIndentedCommand(next.ReadAll)
			continue
		}
		t.note(caveatLead(t.plan, c.Kind) + c.Text())
	}
}

// writeFinding writes an error as a cause, and a warning as a note.
func (t *printer) writeFinding(f *finding.Finding) {
	cause := fmt.Sprintf("%s (%s)", f.Cause, f.CodeText)
	fixes := lists.Map(f.Fixes, func(x finding.Fix) string { return x.Text })
	if f.Severity == finding.Error {
		t.writeCause(t.sentence(cause), fixes...)
		return
	}
	t.note("Warning: " + cause)
	for _, fix := range fixes {
		t.field("", t.capitalize(fix))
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

// writeTotals notes what the rows of the table, which are shown, do not say.
func (t *printer) writeTotals(shown []groupRow) {
	p, s, all := t.plan, &t.plan.Summary, planImpact(t.plan)
	if skipped := skippedByRefused(p); skipped > 0 {
		move := "failover"
		if p.Direction == "reverse" {
			move = "failback"
		}
		t.note(fmt.Sprintf("Warning: a %s now would skip at least %s in the refused partitions%s",
			move, finding.CountWithNoun(int(skipped), "record"), unlessProcessed(p)))
	}
	if s.ToCommit+s.AlreadyCorrect == 0 {
		return
	}
	t.writeSkipped(evidenceOf(p).describeSkipped(p, all.skipped))
	if t.opts.Verbose || !showsAllDuplicates(p, shown, &all) {
		t.note("Duplicates: " + duplicatesText(p, &all))
	}
	t.noteLateSync()
	if others := (labeledCounts{{s.Refused, "refused"}, {s.LeftUnchanged, "left unchanged"}}).String(); others != "" {
		t.note("Offsets that these counts leave out: " + strings.TrimPrefix(others, ", "))
	}
}

// showsAllDuplicates reports whether the total of the duplicates would only be the sum of these rows.
func showsAllDuplicates(p *plan.Plan, rows []groupRow, all *impact) bool {
	var shown impact
	for _, row := range rows {
		shown.merge(row.impact)
	}
	mayGrow := p.Summary.Unreplicated > 0 || p.From.Lost
	return len(rows) > 0 && !mayGrow && all.duplicates.AreCounted() && shown.set == all.set && shown.duplicates.Max == all.duplicates.Max
}

func (t *printer) writeSkipped(skipped skippedText) {
	if t.opts.Verbose {
		skipped.remarks += evidenceOf(t.plan).describeAssumptions(t.plan)
	}
	skipped.remarks += absentRecords(t.plan)
	if len(skipped.conditions) <= 1 {
		t.note("Skipped: " + skipped.String())
		return
	}
	t.note("Skipped: " + skipped.count + ":")
	t.writeItems(skipped.conditions)
	if skipped.remarks != "" {
		t.note(strings.TrimPrefix(skipped.remarks, ". "))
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
	case len(steps) == 0:
	case len(steps) == 1 && steps[0].text == "":
		t.writeCommand(t.margin(term.LabelNext), term.Margin, steps[0].lines[0])
	case len(steps) == 1 && len(steps[0].lines) == 0:
		t.field(term.LabelNext, steps[0].text)
		t.writeItems(steps[0].answers)
	default:
		t.writeStepList(t.margin(term.LabelNext), term.Margin, steps)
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
