package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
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

// WritePlanText writes the plan for a terminal: its status, the refusals, one line per group, the totals and the next steps. Verbose adds every
// partition with its evidence. It returns only errors from w.
func WritePlanText(w io.Writer, p *plan.Plan, o Options) error {
	wide := o.Screen
	t := &printer{plan: p, Printer: term.Printer{Screen: o.Screen}, opts: o}
	t.Screen.Width = min(t.Screen.TextWidth(), maxWidth)
	d := summarize(p, o.NextCommands)
	if o.IsBeingApplied && p.Summary.ToCommit > 0 { // the verdict comes after the write
		d.status, d.text = "Plan", strings.TrimSuffix(d.text, " Not applied yet.")
	}
	t.writeHeadline(t.labelColumn(d.status, d.style), d.flow+": "+d.text)
	if d.active != "" {
		t.label("Active", term.StyleWarning, d.active)
	}
	t.writeRefusals(d.refused)
	if next := o.NextCommands; next != nil && next.Rewind != "" {
		t.label("Rewind", term.StyleWarning, "this sets the lower offsets of the groups that have not run on "+p.To.Alias+":")
		t.Line(strings.Repeat(" ", labelWidth) + t.clean(next.Rewind))
	}
	t.writePlanFindings()
	t.writeCaveats()
	t.writeTopicPairs()
	// If every group is refused, the refusals have named them, and the table has no numbers.
	if o.Verbose || p.Summary.RefusedGroups < len(p.Groups) {
		if err := t.writeGroupTable(); err != nil {
			return err
		}
	}
	if !o.Verbose {
		if err := t.writeProblemTable(); err != nil {
			return err
		}
	}
	t.Blank()
	t.writeWrapped("", 0, totalsText(p))
	t.writeSteps(&d)
	if o.Verbose {
		t.Screen = wide
		if err := t.writeDetails(); err != nil {
			return err
		}
	}
	return t.flush(w)
}

func (t *printer) writeDetails() error {
	t.Blank()
	t.writeScope()
	if err := t.writePartitionTable(); err != nil {
		return err
	}
	t.writeRefusalDetails()
	t.writeUnchangedPartitions()
	t.writeNotCompared()
	t.writeFindingDetails()
	t.writeOverwriteRisk()
	t.writeRemarks()
	t.writeExcluded()
	t.Blank()
	if now := ImpactWithoutPlanLine(t.plan); now != "" {
		t.Line(t.clean(now))
	}
	t.Line(PlanSummaryLine(t.plan))
	return nil
}

func (t *printer) label(word string, style term.Style, x string) {
	t.writeWrapped(t.labelColumn(word, style), labelWidth, x)
}

func (t *printer) labelColumn(word string, style term.Style) string {
	return t.Screen.ApplyStyle(style, term.PadRight(word, labelWidth-1)) + " "
}

const maxReasons = 3

func (t *printer) writeRefusals(rs []refusalGroup) {
	for i, r := range rs {
		if i == maxReasons {
			t.label("", term.StylePlain, fmt.Sprintf("%d more reasons: -v", len(rs)-i))
			break
		}
		t.Blank()
		t.label("Refused", term.StyleError, fmt.Sprintf("%s (%s)", formatIDs(r.groups), r.code))
		because := r.because
		if r.more > 0 {
			because += fmt.Sprintf(" (-v shows %d more like this)", r.more)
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
	for i, c := range t.plan.Caveats {
		if i == 0 {
			t.Blank()
		}
		if next := t.opts.NextCommands; c.Kind == plan.CaveatUnreadRanges && next != nil && next.ReadAll != "" {
			t.label(caveatLabels[c.Kind], term.StyleWarning, c.Message+". To read them:")
			t.Line(strings.Repeat(" ", labelWidth) + t.clean(next.ReadAll))
			continue
		}
		t.label(caveatLabels[c.Kind], term.StyleWarning, c.Text())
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

func (t *printer) writeGroupTable() error {
	if len(t.plan.Groups) == 0 {
		return nil
	}
	type row struct {
		g *plan.Group
		c impact
	}
	rows := make([]row, 0, len(t.plan.Groups))
	skipsNow := false
	for i := range t.plan.Groups {
		g := &t.plan.Groups[i]
		rows = append(rows, row{g, groupImpact(g)})
		skipsNow = skipsNow || rows[i].c.skippedNow.low > 0
	}
	slices.SortStableFunc(rows, func(a, b row) int {
		refused := func(r row) int { return map[bool]int{true: 0, false: 1}[r.g.Action == plan.ActionRefused] }
		return cmp.Or(cmp.Compare(refused(a), refused(b)), cmp.Compare(min(b.c.set, 1), min(a.c.set, 1)))
	})
	tab := term.Table{Columns: []term.Column{{Title: "group", Shrinkable: true}, {Title: "partitions", IsNumeric: true}, {Title: "to set", IsNumeric: true},
		{Title: "duplicates", IsNumeric: true}, {Title: "duplicates", IsNumeric: true}}}
	subtitles := []string{"", "", "", "now", "after plan"} // a second header line leaves more room for group ids
	if skipsNow {
		tab.Columns = append(tab.Columns, term.Column{Title: "skipped", IsNumeric: true})
		subtitles = append(subtitles, "now")
	}
	tab.Columns = append(tab.Columns, term.Column{Title: "skipped", IsNumeric: true})
	tab.Add(append(subtitles, "after plan")...)
	for i, r := range rows {
		if i == maxListed && !t.opts.Verbose {
			break
		}
		cells := []string{t.clean(r.g.TargetGroup), strconv.Itoa(r.c.partitions), strconv.Itoa(r.c.set), r.c.formatCurrentDuplicates(), r.c.duplicates.String()}
		if skipsNow {
			cells = append(cells, r.c.skippedNow.String())
		}
		cells = append(cells, r.c.evidence.skippedCell(r.c.skipped))
		if r.c.set+r.c.correct == 0 {
			for j := 3; j < len(cells); j++ {
				cells[j] = "-"
			}
		}
		if r.g.Action == plan.ActionRefused {
			cells[2] = "refused"
		}
		tab.Add(cells...)
	}
	t.Blank()
	if err := tab.Render(&t.Buffer, t.Screen); err != nil {
		return err
	}
	if more := len(rows) - maxListed; more > 0 && !t.opts.Verbose {
		t.Line(fmt.Sprintf("%s %d more groups: -v", t.Screen.Ellipsis(), more))
	}
	return nil
}

func (t *printer) writeProblemTable() error {
	tab := term.Table{Columns: []term.Column{{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true}, {Title: "now", IsNumeric: true}, {Title: "to", IsNumeric: true}, {Title: "problem"}}}
	n := 0
	for g, r := range t.plan.Rows() {
		if g.Action == plan.ActionRefused || describeProblems(r) == "" {
			continue
		}
		if n++; n <= maxListed {
			tab.Add(t.clean(g.TargetGroup), t.clean(cmp.Or(r.TargetTopic, r.Topic)), strconv.Itoa(int(r.Partition)), unlessUnknown(r, "before", formatCommit(r.CurrentCommit)), numberOrDash(r.TargetOffset), t.clean(describeProblems(r)))
		}
	}
	if n == 0 {
		return nil
	}
	t.Blank()
	if err := tab.Render(&t.Buffer, t.Screen); err != nil {
		return err
	}
	if n > maxListed {
		t.Line(fmt.Sprintf("%s %d more partitions: -v", t.Screen.Ellipsis(), n-maxListed))
	}
	return nil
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
		out = append(out, fmt.Sprintf("%s%d deleted", upToPrefix(r), r.DeletedOnTarget))
	}
	if r.Unreplicated > 0 {
		out = append(out, fmt.Sprintf("%d unreplicated", r.Unreplicated))
	}
	if r.MaxMissing > 0 {
		out = append(out, FormatRange(r.Missing, r.MaxMissing)+" missing")
	}
	return strings.Join(out, ", ")
}

func totalsText(p *plan.Plan) string {
	s, i := &p.Summary, planImpact(p)
	out := finding.CountWithNoun(s.ToCommit, "offset") + " to set"
	out += labeledCounts{{s.AlreadyCorrect, "already correct"}, {s.Refused, "refused"}, {s.LeftUnchanged, "left unchanged"}}.String()
	if s.ToCommit+s.AlreadyCorrect == 0 {
		if s.Refused > 0 {
			out += ". Duplicates: unknown. Skipped: unknown"
		}
		return out + "."
	}
	if skipped := skippedByRefused(p); skipped > 0 {
		out += fmt.Sprintf(". A failover now would skip at least %s in the refused partitions", finding.CountWithNoun(int(skipped), "record"))
	}
	label := ". Duplicates: "
	if s.Refused > 0 {
		label = ". The other counts leave out the refused partitions. Duplicates: "
	}
	again := i.duplicates.String()
	if now := i.formatCurrentDuplicates(); s.ToCommit > 0 && now != again {
		again += " (without the plan: " + now + ")"
	}
	out += label + again + laterDuplicates(p) + ". Skipped: " + evidenceOf(p).skippedSentence(p, i.skipped) + absentRecords(p)
	if age := oldestOffsetAge(p); p.From.Lost && age > 0 {
		out += fmt.Sprintf(". Source %q was not contacted: its offsets are up to %s old, and records consumed since then are also duplicates", p.From.Alias, finding.FormatAge(age))
	}
	return out + "."
}

// skippedByRefused counts the records that consumers would skip because refused partitions keep their current target offsets.
func skippedByRefused(p *plan.Plan) (records int64) {
	for _, r := range p.Rows() {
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
		text += fmt.Sprintf(". Unconsumed records that neither cluster has any more: up to %d", onBoth)
	}
	return text
}

// laterDuplicates reports records that were consumed but not yet replicated. They become duplicates once they reach the target.
func laterDuplicates(p *plan.Plan) string {
	if n := p.Summary.Unreplicated; n > 0 {
		return fmt.Sprintf(", and %d more when replication catches up", n)
	}
	return ""
}

// writeSteps writes the next steps. Commands are never wrapped, so that they can be copied.
func (t *printer) writeSteps(d *planSummary) {
	if len(d.steps) == 0 {
		return
	}
	t.Blank()
	if d.why != "" {
		t.label("Warning", term.StyleWarning, fmt.Sprintf("a running MirrorMaker 2 would overwrite these offsets: %s (%s)", d.why, codes.WillBeOverwritten))
	}
	head := t.labelColumn("Next", term.StyleBold)
	if len(d.steps) == 1 && d.steps[0].text == "" {
		t.Line(head + t.clean(d.steps[0].lines[0]))
		return
	}
	t.writeStepList(head, labelWidth, d.steps)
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
			t.Line(head + mark + t.clean(x.lines[0]))
			head = margin
			continue
		}
		for _, line := range term.WrapText(t.clean(cmp.Or(x.text, "apply the plan:")), t.Screen.TextWidth()-indent-len(mark)) {
			t.Line(head + mark + line)
			head, mark = margin, term.PadRight(comment, len(mark))
		}
		for _, line := range x.lines {
			t.Line(margin + lineIndent + t.clean(line))
		}
	}
}
