package render

import (
	"fmt"
	"io"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// WriteDryRunText writes what an apply or rollback would do: the totals, the refusals and the offsets that would change (all offsets with
// Verbose). It returns only errors from w.
func WriteDryRunText(w io.Writer, out *apply.Outcome, o Options) error {
	t := &printer{plan: o.AppliedPlan, Printer: term.Printer{Screen: o.Screen}, opts: o}
	p := out.Summary.Partitions
	verdict := resultVerdicts[out.Result]
	verdict.word = OutcomeVerdict(out)
	others := labeledCounts{{p.Removed, "would be deleted"}, {p.AlreadyCorrect, t.keptLabelOfOutcome(p.AlreadyCorrect)}, {p.Refused, "refused"},
		{p.Unknown, "unknown"}, {p.Differs, "different"}, {p.Untouched, "left unchanged"}}
	sum := fmt.Sprintf("%s would be written%s", finding.CountWithNoun(p.Written, "offset"), others)
	if moved := countChangedSinceWrite(out); moved > 0 {
		verdict.style, sum = term.StyleWarning, fmt.Sprintf("%s at the time of the run; %s changed since (translate verify shows how)",
			sum, finding.FormatCount(moved))
	}
	t.writeOutcomeHeadline(verdict, "dry run: nothing was written on "+formatCluster(out.Cluster), sum)
	if err := t.outcomeDetails(out, t.dryRunRows); err != nil {
		return err
	}
	t.beginActionsOf(out)
	if !o.IsPlanShown || out.WillNotLast() {
		t.writeSteps(t.stepsAfterWrite(out))
	}
	t.outcomeRemarks(out)
	return t.flush(w)
}

func (t *printer) dryRunRows(out *apply.Outcome) error {
	table := term.Table{
		Indent:   tableIndent,
		MaxRows:  t.rowLimit(maxRows),
		MoreHint: t.moreHint(),
		Columns: []term.Column{{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true},
			{Title: "part", IsNumeric: true}, {Title: "now", IsNumeric: true}, {Title: "to", IsNumeric: true}, {Title: "action"}},
	}
	for _, g := range out.Groups {
		for _, p := range g.Partitions {
			action, changes := map[apply.State]string{apply.StateWritten: "would write", apply.StateOffsetDeleted: "would delete"}[p.State]
			if !changes && !t.opts.Verbose {
				continue
			}
			now := formatCommit(p.Found)
			if !changes {
				action = labelOf(p.State)
				if p.Found == nil { // do not claim that there is no offset: it may not have been read
					now = "-"
				}
			}
			if p.Remark != "" {
				action += " (" + p.Remark + ")"
			}
			table.Add(t.clean(g.TargetGroup), t.clean(p.Topic), strconv.Itoa(int(p.Partition)), now, formatCommit(p.To), t.clean(action))
		}
	}
	if table.Len() > 0 {
		t.Blank()
	}
	return table.Render(&t.Buffer, t.Screen)
}
