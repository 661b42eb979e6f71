package render

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// VerificationWithPlan combines a verification with its plan, so that offsets that the plan refused can be reported too.
type VerificationWithPlan struct {
	*apply.Verification
	SourcePlan *plan.Plan
	// SetRefusedCommand is the command that sets the offsets that the plan refused, or "".
	SetRefusedCommand string
}

func (v *VerificationWithPlan) headline() (word string, style term.Style, text string) {
	s, on := v.Summary, " on "+v.Cluster.Alias
	changed := s.Differs + s.OffsetMissing + s.OverwrittenByMM2
	all := finding.CountWithNoun(s.AsPlanned+s.TakenOver+changed+s.Unreadable, "offset")
	switch {
	case v.Refusal != nil:
		return "REFUSED", term.StyleError, fmt.Sprintf("the plan could not be verified (%s)", v.Refusal.Code)
	case changed > 0:
		return "BROKEN", term.StyleError, fmt.Sprintf("%s of %s not as planned%s", finding.FormatCount(changed), all, on)
	case s.Unreadable > 0:
		return "UNKNOWN", term.StyleUnknown, fmt.Sprintf("%s of %s could not be read%s", finding.FormatCount(s.Unreadable), all, on)
	case len(groupRefusals(v.SourcePlan)) > 0:
		return "PARTIAL", term.StyleWarning, "the plan refused some offsets and did not set them" + on
	case s.AsPlanned+s.TakenOver == 0:
		return "DONE", term.StyleSuccess, "the plan sets no offsets" + on
	case s.TakenOver == 0:
		return "DONE", term.StyleSuccess, offsetsAre(s.AsPlanned) + " as planned" + on
	case s.AsPlanned > 0:
		return "DONE", term.StyleSuccess, fmt.Sprintf("%s as planned%s; consumers have taken over %s more",
			offsetsAre(s.AsPlanned), on, finding.FormatCount(s.TakenOver))
	}
	// Say "planned", not "applied": once consumers have committed, the target no longer shows where they started.
	planned, them := all+" were planned", "them"
	if s.TakenOver == 1 {
		planned, them = all+" was planned", "it"
	}
	if v.areAllPastPlan() {
		return "DONE", term.StyleSuccess, planned + "; consumers have since moved past " + them
	}
	return "DONE", term.StyleSuccess, planned + "; consumers have since taken " + them + " over"
}

func (v *VerificationWithPlan) areAllPastPlan() bool {
	for _, g := range v.Groups {
		for _, p := range g.Partitions {
			isPast := p.Planned != nil && p.Found != nil && p.Found.Offset > p.Planned.Offset
			if p.Verdict == apply.VerdictTakenOverByConsumers && !isPast {
				return false
			}
		}
	}
	return true
}

// WriteVerificationText writes the verification's status, the offsets that the plan refused, and the partitions that differ from the plan (all
// with Verbose), worst first. It returns only errors from w.
func WriteVerificationText(w io.Writer, v *VerificationWithPlan, o Options) error {
	t := newPrinter(v.SourcePlan, o)
	word, style, text := v.headline()
	t.writeHeadline(statusWord{word, style}, text)
	if r := v.Refusal; r != nil {
		t.writeCause(r.Reason, r.Fix)
	} else if isToldByHeadline := word == "DONE" && v.Summary.NotSet == 0; !isToldByHeadline || o.Verbose {
		t.field("", VerificationSummaryLine(v.Verification))
	}
	if err := t.writeVerdictTable(v); err != nil {
		return err
	}
	if v.Refusal == nil {
		t.beginActions()
		t.writeNeverSet(v)
	}
	return t.flush(w)
}

// writeNeverSet lists the groups whose offsets the plan refused, and which were therefore never committed.
func (t *printer) writeNeverSet(v *VerificationWithPlan) {
	rs := groupRefusals(v.SourcePlan)
	for _, r := range rs {
		t.writeCause(fmt.Sprintf("%s never set (%s): %s", formatNeverSet(v.SourcePlan, &r), r.code, r.because), r.next)
	}
	if len(rs) > 0 && v.SetRefusedCommand != "" {
		label := term.LabelNext
		if t.lastLabel == label {
			label = ""
		}
		t.writeOffer(label, "Once that is fixed:", v.SetRefusedCommand)
	}
}

func formatNeverSet(p *plan.Plan, r *refusalGroup) string {
	n, sorted := 0, slices.Sorted(slices.Values(r.groups))
	for g, row := range p.Rows() {
		if _, isOne := slices.BinarySearch(sorted, g.TargetGroup); isOne && row.Action == plan.ActionRefused {
			n++
		}
	}
	if n == 0 {
		return formatIDs(r.groups)
	}
	return fmt.Sprintf("%s (%s)", formatIDs(r.groups), finding.CountWithNoun(n, "offset"))
}

func (t *printer) writeVerdictTable(v *VerificationWithPlan) error {
	tab := term.Table{Indent: tableIndent, MaxRows: t.rowLimit(maxRows), MoreHint: t.moreHint(), Columns: []term.Column{
		{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true},
		{Title: "planned", IsNumeric: true}, {Title: "found", IsNumeric: true}, {Title: "result"}}}
	why := map[string]bool{}
	var reasons []string
	for _, d := range []apply.Verdict{apply.VerdictChangedByOtherClient, apply.VerdictOffsetMissing, apply.VerdictUnreadable, apply.VerdictOverwrittenByMM2, apply.VerdictTakenOverByConsumers, apply.VerdictAsPlanned} {
		for _, g := range v.Groups {
			for _, p := range g.Partitions {
				if p.Verdict != d || d == apply.VerdictAsPlanned && p.Reason == "" && !t.opts.Verbose {
					continue
				}
				what := labelOf(d)
				if p.Code != 0 {
					what += " " + p.Code.String()
				}
				found := formatCommit(p.Found)
				if d == apply.VerdictUnreadable {
					found = "?"
				}
				tab.Add(t.clean(g.TargetGroup), t.clean(p.Topic), strconv.Itoa(int(p.Partition)), formatCommit(p.Planned), found, t.clean(what))
				if p.Reason != "" && !why[p.Reason] {
					why[p.Reason] = true
					reasons = append(reasons, fmt.Sprintf("%s %s-%d: %s", g.TargetGroup, p.Topic, p.Partition, p.Reason))
				}
			}
		}
	}
	if tab.Len() == 0 {
		return nil
	}
	t.Blank()
	if err := tab.Render(&t.Buffer, t.Screen); err != nil {
		return err
	}
	label := term.LabelCause
	if word, _, _ := v.headline(); word == "DONE" {
		label = term.LabelNote
	}
	t.Blank()
	for _, r := range t.firstLines(reasons) {
		t.field(label, r)
		label = ""
	}
	return nil
}

// VerificationSummaryLine returns the totals in one line: "offsets on b: 118 as planned, 2 taken over by consumers".
func VerificationSummaryLine(v *apply.Verification) string {
	s := v.Summary
	counts := labeledCounts{{s.AsPlanned, "as planned"}, {s.TakenOver, "taken over by consumers"}, {s.OverwrittenByMM2, "overwritten by MirrorMaker 2"},
		{s.Differs, "different"}, {s.OffsetMissing, "missing"}, {s.Unreadable, "unreadable"}, {s.NotSet, "not set by the plan"}}.String()
	return "offsets on " + formatCluster(v.Cluster) + ": " + cmp.Or(strings.TrimPrefix(counts, ", "), "none")
}

func WriteVerificationJSON(w io.Writer, v *apply.Verification) error {
	return term.WriteIndentedJSON(w, v)
}

func WriteVerificationBrief(w io.Writer, v *VerificationWithPlan, o Options) error {
	return v.report().brief(w, o.Screen)
}

func WriteVerificationMarkdown(w io.Writer, v *VerificationWithPlan, _ Options) error {
	return v.report().markdown(w, "verify")
}

func (v *VerificationWithPlan) report() *report {
	word, _, text := v.headline()
	m := &report{head: fmt.Sprintf("Kafka consumer offsets %s, verification: %s (%s)", v.Flow, word, formatTime(v.VerifiedAt))}
	m.addLine("Summary", "%s", text)
	if v.Refusal != nil {
		m.addLine("Cause", "%s", v.Refusal.Reason)
		return m
	}
	m.addLine("Totals", "%s", VerificationSummaryLine(v.Verification))
	refusals := groupRefusals(v.SourcePlan)
	for _, r := range refusals {
		m.addLine("Never set", "%s: %s (%s)", formatNeverSet(v.SourcePlan, &r), r.because, r.code)
	}
	if len(refusals) > 0 && v.SetRefusedCommand != "" {
		m.steps = append(m.steps, newStep("once that is fixed:", v.SetRefusedCommand))
	}
	m.rows = [][]string{{"group", "topic", "partition", "planned", "found", "result"}}
	for _, g := range v.Groups {
		for _, p := range g.Partitions {
			if p.Verdict != apply.VerdictAsPlanned && p.Verdict != apply.VerdictTakenOverByConsumers {
				m.rows = append(m.rows, []string{g.TargetGroup, p.Topic, strconv.Itoa(int(p.Partition)), formatCommit(p.Planned), formatCommit(p.Found), labelOf(p.Verdict)})
			}
		}
	}
	return m
}
