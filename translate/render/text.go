// Package render formats plans and the results of applying them, as text for people and as input files for Kafka's tools.
//
// Each renderer is a pure function of its input and the terminal's capabilities, and makes no decisions about offsets. When a list is cut
// short, the text says how many items are omitted.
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
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

type Options struct {
	Screen         term.Screen
	Verbose        bool          // show all partitions, their evidence and MirrorMaker 2's own translation
	NextCommands   *NextCommands // follow-up commands; nil for none
	IsBeingApplied bool          // the plan is printed just before it is applied
	HasPrompt      bool          // a confirmation follows the plan that IsBeingApplied
	IsSourceLost   bool          // the plan is applied without its source, even if it was made with it
	RewindCommand  string        // NextCommands.Rewind, for the outcome of AppliedPlan
	VerifyCommand  string        // checks the offsets after a write; empty for none
	ExitCode       *int          // for the last line of a plan that is only shown; nil for none

	// AppliedPlan is the plan of an outcome. It may be nil.
	AppliedPlan *plan.Plan
	// IsPlanShown is set if AppliedPlan is on the screen, so that the outcome need not repeat its remarks.
	IsPlanShown bool
	// ShownRemarks are the remarks of an outcome that preceded the confirmation.
	ShownRemarks []string
}

// PlanSummaryLine returns a one-line summary of the plan: "118 to set, 4 already correct, 3 refused, 0 duplicates, 0 skipped".
func PlanSummaryLine(p *plan.Plan) string {
	s := &p.Summary
	most, skipped := "", countRange{low: s.Skipped, high: s.Skipped}
	for _, r := range p.Rows() {
		if !r.HasAcceptedOffset() {
			continue
		}
		if r.DeletedOnTarget > 0 {
			most = cmp.Or(most, upToPrefix(r))
		}
		low, high := r.SkippedRange()
		skipped.low -= high - low
		skipped.unbounded = skipped.unbounded || r.IsSkippedUnknown()
	}
	duplicates := FormatRange(s.Duplicates, s.MaxDuplicates) + " duplicates"
	if all := planImpact(p).duplicates; !all.AreCounted() {
		duplicates = fmt.Sprintf("duplicates unknown (lag %s)", finding.FormatCount(all.Lag))
	}
	out := fmt.Sprintf("%s to set, %s %s, %s refused, %s, %s skipped",
		finding.FormatCount(s.ToCommit), finding.FormatCount(s.AlreadyCorrect), KeptLabel(p.KeptOffsets()), finding.FormatCount(s.Refused), duplicates, skipped)
	for _, x := range []struct {
		n          int64
		most, what string
	}{{int64(s.LeftUnchanged), "", "left unchanged"}, {s.DeletedOnTarget, most, "deleted on target"}, {s.Unreplicated, "", "not yet replicated"},
		{int64(s.EvidenceLevels.Assumed), "", "assumed"}, {int64(s.EvidenceLevels.Unverified), "", "unverified"}} {
		if x.n > 0 {
			out += fmt.Sprintf(", %s%s %s", x.most, finding.FormatCount(x.n), x.what)
		}
	}
	if s.Unknown.NotMirrored != "" {
		out += ", unreplicated records unknown"
	}
	return out
}

// upToPrefix returns "up to " if r.DeletedOnTarget may be too high, because the translated offset is only a lower bound or
// the count includes offsets without records.
func upToPrefix(r *plan.Row) string {
	isInexact := r.Verdict == exactness.LowerBound || r.Verdict == exactness.Unverified || r.Verdict == exactness.Ambiguous
	isLowerBound := isInexact && r.Bound != nil && r.Bound[0] < r.Bound[1]
	isPartlyCertain := 0 < r.MinDeleted && r.MinDeleted < r.DeletedOnTarget
	if isLowerBound || isPartlyCertain {
		return "up to "
	}
	return ""
}

// ImpactWithoutPlanLine returns a one-line summary of the duplicates and skipped records that the current target offsets would cause, for the partitions that
// the plan sets. It returns "" if the plan sets none.
func ImpactWithoutPlanLine(p *plan.Plan) string {
	var n, without, uncounted int
	var again, againUpTo, skipped, skippedUpTo int64
	for _, r := range p.Rows() {
		if r.Action != plan.ActionCommit {
			continue
		}
		n++
		switch c := r.CurrentImpact; {
		case r.CurrentCommit == nil && r.Unknown["before"] == "":
			without++
		case c == nil || c.Duplicates < 0 || c.Skipped < 0:
			uncounted++
		case !c.IsExact:
			againUpTo, skippedUpTo = againUpTo+c.Duplicates, skippedUpTo+c.Skipped
		default:
			again, againUpTo, skipped, skippedUpTo = again+c.Duplicates, againUpTo+c.Duplicates, skipped+c.Skipped, skippedUpTo+c.Skipped
		}
	}
	if n == 0 {
		return ""
	}
	of := finding.CountWithNoun(n, "partition")
	if without == n {
		return fmt.Sprintf("now on %s: no committed offsets (%s)", p.To.Alias, of)
	}
	if without > 0 {
		of += fmt.Sprintf("; %s without an offset", finding.FormatCount(without))
	}
	cost := func(low, high int64) string {
		return countRange{low, high, uncounted > 0}.String()
	}
	if uncounted > 0 {
		of += fmt.Sprintf("; %s not counted", finding.FormatCount(uncounted))
	}
	skips := cost(skipped, skipped)
	switch {
	case skippedUpTo > skipped && skipped > 0:
		skips = fmt.Sprintf("at least %s", finding.FormatCount(skipped))
	case skippedUpTo > skipped:
		skips = "unknown"
	}
	return fmt.Sprintf("now on %s: duplicates %s, skipped %s (%s)", p.To.Alias, cost(again, againUpTo), skips, of)
}

// FormatRange returns "3" or "3-12".
func FormatRange(low, high int64) string {
	if high > low {
		return fmt.Sprintf("%s-%s", finding.FormatCount(low), finding.FormatCount(high))
	}
	return finding.FormatCount(low)
}

type printer struct {
	term.Printer
	plan      *plan.Plan
	opts      Options
	verdict   string // the headline, kept to repeat it after long output
	actionsAt int    // where the actions begin in the buffer; 0 if there are none
	lastLabel term.Label
}

func newPrinter(p *plan.Plan, o Options) *printer {
	t := &printer{plan: p, Printer: term.Printer{Screen: o.Screen}, opts: o}
	t.Screen.Width = min(t.Screen.TextWidth(), maxWidth)
	return t
}

// writeHeadline must be called first.
func (t *printer) writeHeadline(verdict statusWord, text string) {
	t.writeSummary(t.Screen.ApplyStyle(verdict.style, term.PadRight(verdict.word, term.Margin)), term.Margin, text)
	t.verdict = t.String()
}

// writeSummary uses the whole width of the screen, and one line in a pipe.
func (t *printer) writeSummary(head string, headWidth int, text string) {
	wide := term.Printer{Screen: t.opts.Screen}
	wide.Headline(head, headWidth, t.clean(strings.Join(strings.Fields(text), " ")))
	t.Write(wide.Bytes())
}

func (t *printer) writeCommand(head string, headWidth int, command string) {
	wide := term.Printer{Screen: t.opts.Screen}
	wide.Command(head, headWidth, t.clean(command))
	t.Write(wide.Bytes())
}

// beginActions starts the last part of the screen, which says what to do.
func (t *printer) beginActions() {
	t.Blank()
	t.actionsAt = t.Len()
}

// flush repeats a verdict that the details of Verbose have pushed out of view, above the actions.
func (t *printer) flush(w io.Writer) error {
	text := t.String()
	if t.opts.Verbose && strings.Count(strings.TrimRight(text, "\n"), "\n") >= term.StandardRows {
		at := cmp.Or(t.actionsAt, len(text))
		text = strings.TrimRight(text[:at], "\n") + "\n\n" + t.verdict + text[at:]
	}
	_, err := io.WriteString(w, strings.TrimRight(text, "\n")+"\n")
	return err
}

func (t *printer) writeWrapped(head string, width int, x string) {
	t.HangingIndent(head, width, t.clean(strings.Join(strings.Fields(x), " ")))
}

// clean makes text that comes from a cluster or a file safe to print on the terminal.
func (t *printer) clean(x string) string { return t.Screen.Sanitize(x) }

func (t *printer) writeScope() {
	p := t.plan
	groups := finding.CountWithNoun(p.Scope.TotalGroups, "source group")
	if p.Direction == "reverse" {
		groups = finding.CountWithNoun(p.Scope.TotalGroups, "group") + " on " + p.From.Alias
	}
	t.writeWrapped("", 0, fmt.Sprintf("scope: %s of %s, rule: %s", finding.FormatCount(p.Scope.Groups), groups, p.Scope.Rule))
	way := fmt.Sprintf("offsets from %s, to be written to %s, flow %s", formatCluster(p.From), formatCluster(p.To), p.Flow)
	if p.Direction == "reverse" {
		way += ", in reverse"
	}
	t.writeWrapped("", 0, way+", read "+p.CreatedAt)
}

func formatCluster(c plan.Cluster) string {
	out := c.Alias
	if c.ID != "" {
		out += " (" + c.ID + ")"
	}
	if c.Lost {
		out += " (assumed lost)"
	}
	return out
}

// isPlanFinding reports whether a finding needs its own entry in the output. Refusals of groups and the risk of being
// overwritten are shown elsewhere.
func isPlanFinding(p *plan.Plan, f *finding.Finding) bool {
	ofGroup := f.Subject.Group != "" && f.Code != codes.GroupNotOnSource
	return f.Code != codes.WillBeOverwritten && !ofGroup && !slices.ContainsFunc(p.Groups, func(g plan.Group) bool { return g.Reason == f.Cause })
}

// writeNotCompared explains why records could not be compared, so that the user can tell missing ACLs from deleted records.
func (t *printer) writeNotCompared() {
	var order []string
	at, first := map[string]int{}, map[string]string{}
	for _, r := range t.plan.Rows() {
		why := r.NotComparedReason
		if why == "" || !r.HasAcceptedOffset() || t.plan.From.Lost {
			continue
		}
		key := strings.NewReplacer(fmt.Sprintf("%s-%d", r.TargetTopic, r.Partition), "", fmt.Sprintf("%s-%d", r.Topic, r.Partition), "").Replace(why)
		if at[key]++; at[key] == 1 {
			order, first[key] = append(order, key), why
		}
	}
	for i, key := range order {
		if i == 0 {
			t.Blank()
		}
		if i == 3 {
			t.Line(fmt.Sprintf("%s more reasons: -v", finding.FormatCount(len(order)-i)))
			break
		}
		t.Line(fmt.Sprintf("Records could not be used to translate %s:", finding.CountWithNoun(at[key], "partition")))
		t.writeWrapped("  ", 2, first[key])
	}
}

func (t *printer) writeOverwriteRisk() {
	var kinds groupsByKey[string]
	first := map[string]*plan.Group{}
	for i := range t.plan.Groups {
		g := &t.plan.Groups[i]
		if g.Action != plan.ActionCommit && g.Action != plan.ActionAlreadyCorrect {
			continue
		}
		key := g.Persistence.Status + "\x00" + strings.Join(stepTexts(g.Persistence.Steps), "\x00")
		if g.Persistence.Status != "overwritten" && g.Persistence.Status != "unknown" {
			key = g.Persistence.Status + "\x00" + g.Persistence.Reason
		}
		kinds.add(key, idOf(g))
		first[key] = cmp.Or(first[key], g)
	}
	if len(kinds.order) == 0 || t.plan.Options.ByContent && len(kinds.order) == 1 && first[kinds.order[0]].Persistence.Status == "holds" {
		return
	}
	slices.SortStableFunc(kinds.order, func(a, b string) int { return cmp.Compare(overwriteRank(first[a]), overwriteRank(first[b])) })
	t.Blank()
	t.Line("While MirrorMaker 2 runs:")
	for _, key := range kinds.order {
		g := first[key]
		word := map[string]string{
			"holds":       "kept",
			"raised":      "kept, advanced later",
			"overwritten": codes.WillBeOverwritten.String() + " will be overwritten",
			"unknown":     codes.WillBeOverwritten.String() + " unknown",
		}[g.Persistence.Status]
		t.writeWrapped("  ", 2, fmt.Sprintf("%s (%s): %s", word, formatIDs(kinds.ids[key]), g.Persistence.Reason))
		steps := lists.Map(g.Persistence.Steps, func(s finding.FixStep) step { return mm2Step(s, true) })
		t.writeStepList("    ", 4, steps)
	}
}

func stepTexts(steps []finding.FixStep) []string {
	return lists.Map(steps, func(s finding.FixStep) string { return s.Text })
}

// overwriteRank orders groups by the risk that MirrorMaker 2 overwrites their offsets: 0 if it will, 1 if that is
// unknown, and higher if it will not.
func overwriteRank(g *plan.Group) int {
	return slices.Index([]string{"overwritten", "unknown", "raised", "holds"}, g.Persistence.Status)
}

func (t *printer) writeRemarks() {
	var all groupsByKey[string]
	for i := range t.plan.Groups {
		for _, r := range t.plan.Groups[i].Remarks {
			all.add(r, idOf(&t.plan.Groups[i]))
		}
	}
	t.section("Notes:", all.lines())
}

func (t *printer) writeExcluded() {
	var lines []string
	for _, l := range t.plan.Scope.Exclusions {
		lines = append(lines, fmt.Sprintf("%s: %s%s", l.Reason, strings.Join(l.Examples[:min(3, len(l.Examples))], ", "), andMore(l.Count-3, t.Screen)))
	}
	t.section("Excluded:", lines)
}

func andMore(n int, s term.Screen) string {
	if n > 0 {
		return fmt.Sprintf(", %s %s more", s.Ellipsis(), finding.FormatCount(n))
	}
	return ""
}

func slug(c finding.Code) string {
	if e := finding.LookupCode(c); e != nil {
		return string(e.Slug)
	}
	return ""
}
