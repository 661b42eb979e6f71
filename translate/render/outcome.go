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
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// WriteOutcomeText writes the result of an apply or rollback: the totals, the partitions that are not as planned (all
// with Verbose), the failures with advice, and what to do next. It returns only errors from w.
func WriteOutcomeText(w io.Writer, out *apply.Outcome, o Options) error {
	t := &printer{plan: o.AppliedPlan, Printer: term.Printer{Screen: o.Screen}, opts: o}
	verdict, steps := resultVerdicts[out.Result], t.stepsAfterWrite(out)
	hasChanged := out.AlreadyCompleted && countChangedSinceWrite(out) > 0
	if out.Result == apply.ResultDone && (caveatOf(out) != "" || hasChanged || len(steps) > 0 && !t.isFailover()) {
		verdict.style = term.StyleWarning
	}
	if isPlainSuccess(out) {
		t.writeHeadline(verdict, t.successText(out))
	} else if repeatsPlan := t.isFailover() && o.IsPlanShown && out.Result == apply.ResultDone && !out.Wrote; repeatsPlan {
		t.writeHeadline(verdict, OutcomeSummaryLine(out))
	} else {
		t.writeOutcomeHeadline(verdict, OutcomeSummaryLine(out), t.partitionTotals(out))
	}
	if err := t.outcomeDetails(out, t.outcomeRows); err != nil {
		return err
	}
	if isOneBlock := t.isFailover() && t.String() == t.verdict; !isOneBlock {
		t.beginActionsOf(out)
	}
	t.writeOffer(term.LabelNext, "To finish the run:", out.ResumeCommands...)
	t.writeSteps(steps)
	t.writeRewind(o.RewindCommand)
	if isAlternative := t.lastLabel != ""; isAlternative {
		t.writeOffer(term.LabelOr, "To undo this:", out.RollbackCommands...)
		t.writeVerifyCommand(out)
	} else {
		t.writeVerifyCommand(out)
		t.writeOffer(term.LabelNote, "To undo this:", out.RollbackCommands...)
	}
	t.outcomeRemarks(out)
	if isNamedByCommand := len(out.RollbackCommands)+len(out.ResumeCommands) > 0; out.Journal != "" && !isNamedByCommand {
		t.Line(t.margin(term.LabelNote) + "Journal: " + t.clean(out.Journal))
	}
	return t.flush(w)
}

// beginActionsOf keeps the steps against an overwrite in one paragraph with its cause.
func (t *printer) beginActionsOf(out *apply.Outcome) {
	if out.Overwrite == nil {
		t.beginActions()
	}
}

func (t *printer) writeVerifyCommand(out *apply.Outcome) {
	switch command := t.opts.VerifyCommand; {
	case !out.LateSync.IsZero() && command != "":
		t.writeOffer(term.LabelVerify, t.sentence(DescribeLateSync(out.LateSync))+" "+lateSyncAdvice, command)
	case !out.LateSync.IsZero():
		t.note(DescribeLateSync(out.LateSync))
	case command != "":
		t.writeCommand(t.margin(term.LabelVerify), term.Margin, command)
	}
}

// stepsAfterWrite returns what is left to do once the write has ended: in a failover, for the groups that still run on
// the source, or to finish a move.
func (t *printer) stepsAfterWrite(out *apply.Outcome) (steps []step) {
	if t.plan != nil && out.WillNotLast() {
		return t.stepsAgainstOverwrite()
	}
	if t.isFailover() && !out.DryRun && out.Refusal == nil {
		return startSteps(t.plan, groupsUnreadyAfterWrite(out))
	}
	if t.plan == nil || t.isFailover() || out.Result == apply.ResultRefused || len(out.ResumeCommands) > 0 {
		return nil
	}
	if len(out.Shortfalls.Open()) > 0 { // their causes have the next step
		return nil
	}
	running := t.plan.GroupsActiveOnSource()
	if len(running) == 0 {
		return stepsOfMove(t.plan, out)
	}
	if written := idleGroupsWrittenAlone(out, running); len(written) > 0 && t.plan.Summary.Refused == 0 {
		return askWhetherMoving(t.plan, out, fmt.Sprintf("the written groups (%s)", formatIDs(written)))
	}
	if slices.ContainsFunc(t.plan.Groups, mayExpireOnStop) {
		steps = append(steps, step{text: "keep a plan (--plan-out), because Kafka may expire a group's offsets once it stops"})
	}
	text := fmt.Sprintf("before a failover, stop the consumers of %s on %s, and translate again", formatIDs(running), t.plan.From.Alias)
	return append(steps, step{text: text})
}

// stepsOfMove asks, because the same write moves groups or repairs their standby. translate records no move, so a later
// diagnosis can tell it from a test only by the declared home.
func stepsOfMove(p *plan.Plan, out *apply.Outcome) []step {
	if !isPlainSuccess(out) || out.DryRun || p.Summary.Refused > 0 {
		return nil
	}
	return askWhetherMoving(p, out, "the groups")
}

// idleGroupsWrittenAlone returns the written groups if the running ones, and only those, were refused. Each refusal has
// its own fix, so the last step is about the others.
func idleGroupsWrittenAlone(out *apply.Outcome, running []string) (written []string) {
	for _, g := range out.Groups {
		isRunning := slices.Contains(running, g.Group)
		switch {
		case isRunning && g.State == apply.StateRefused, !isRunning && g.State == apply.StateAlreadyCorrect:
		case !isRunning && g.State == apply.StateWritten && !out.DryRun:
			written = append(written, g.TargetGroup)
		default:
			return nil
		}
	}
	return written
}

func askWhetherMoving(p *plan.Plan, out *apply.Outcome, groups string) []step {
	var subscription string
	if leadsBackToOriginals(p) {
		subscription = returnedTopicsHint(p)
	}
	yes := fmt.Sprintf("start them on %s%s, add the groups to MirrorMaker 2's groups.exclude, and declare that home "+
		"(mm2doctor explain home)", p.To.Alias, subscription)
	if p.Options.ByContent { // nothing shows whether another replicator commits offsets
		yes = fmt.Sprintf("turn off the replicator's sync of group offsets, if it has one, and check the offsets with "+
			"translate verify. Then start them on %s", p.To.Alias)
	}
	if p.Direction == "reverse" { // the flow from their new home has to cover them again
		yes = fmt.Sprintf("start them on %s%s, and declare that home (mm2doctor explain home). If a flow %s->%[1]s syncs "+
			"group offsets, add the groups to its groups.exclude", p.To.Alias, returnedTopicsHint(p), p.From.Alias)
	}
	no := fmt.Sprintf("No: if you stopped their consumers on %s, start them there again", p.From.Alias)
	if out.Overwrite != nil { // only a move is a reason to do without replication
		no += ", and MirrorMaker 2 too"
		yes = fmt.Sprintf("first make sure that MirrorMaker 2 is stopped until the consumers of %s are running on %s. Then %s",
			formatIDs(out.Overwrite.Groups), p.To.Alias, yes)
	}
	return []step{{text: fmt.Sprintf("are %s moving to %s?", groups, p.To.Alias), answers: []string{no, "Yes: " + yes}}}
}

// leadsBackToOriginals reports whether a plan translates offsets from a replica, such as a.orders, to its original.
func leadsBackToOriginals(p *plan.Plan) bool {
	for _, r := range p.Rows() {
		if len(r.TargetTopic) < len(r.Topic) {
			return true
		}
	}
	return false
}

// returnedTopicsHint is empty unless a failback has set offsets in a topic that was replicated back under a longer name.
func returnedTopicsHint(p *plan.Plan) string {
	for _, r := range p.Rows() {
		if len(r.TargetTopic) > len(r.Topic) {
			return fmt.Sprintf(", subscribed to both names of each topic (%s and %s)", r.TargetTopic, r.Topic)
		}
	}
	return ""
}

// isPlainSuccess reports whether every offset was either written by this run or already correct.
func isPlainSuccess(out *apply.Outcome) bool {
	counts := out.Summary.Partitions
	hasOnlySuccesses := counts == apply.StateCounts{Written: counts.Written, AlreadyCorrect: counts.AlreadyCorrect}
	return out.Command == "apply" && out.Result == apply.ResultDone && out.Wrote && hasOnlySuccesses
}

func (t *printer) successText(out *apply.Outcome) string {
	counts := out.Summary.Partitions
	text := finding.CountWithNoun(counts.Written, "offset") + " written to " + formatCluster(out.Cluster) + " and read back"
	if !t.opts.IsPlanShown {
		text += labeledCounts{{counts.AlreadyCorrect, t.keptLabelOfOutcome(counts.AlreadyCorrect)}}.String()
	}
	if caveat := caveatOf(out); caveat != "" {
		text += ", but " + caveat
	}
	return text
}

func (t *printer) writeOutcomeHeadline(verdict statusWord, text, totals string) {
	t.writeHeadline(verdict, text)
	t.field("", totals)
}

type statusWord struct {
	word  string
	style term.Style
}

var resultVerdicts = map[string]statusWord{
	apply.ResultDone:    {"DONE", term.StyleSuccess},
	apply.ResultPartial: {"PARTIAL", term.StyleWarning},
	apply.ResultRefused: {"REFUSED", term.StyleError},
}

func (t *printer) outcomeDetails(out *apply.Outcome, table func(*apply.Outcome) error) error {
	if r := out.Refusal; r != nil {
		t.writeCause(fmt.Sprintf("%s (%s)", r.Reason, r.Code), r.Fix)
		return nil
	}
	if err := table(out); err != nil {
		return err
	}
	t.writeFailedGroups(out)
	if o := out.Overwrite; o != nil {
		t.writeCause(o.Reason)
	}
	t.writeShortfalls(out)
	return nil
}

// writeShortfalls leaves out what the plan on the screen has explained.
func (t *printer) writeShortfalls(out *apply.Outcome) {
	open := out.Shortfalls.Open()
	if t.plan == nil || t.opts.IsPlanShown && slices.Equal(open, t.plan.Shortfalls().Open()) {
		return
	}
	direction := t.plan.MoveDirection()
	for _, alike := range open.ByKind() {
		t.writeCause(t.sentence(fmt.Sprintf("%s (%s)", alike.Cause(direction), alike[0].Code)), alike.Fix(direction, t.plan.Options))
	}
}

func (t *printer) partitionTotals(out *apply.Outcome) string {
	p := out.Summary.Partitions
	counts := labeledCounts{{p.Written, "written"}, {p.Removed, "deleted"}, {p.AlreadyCorrect, t.keptLabelOfOutcome(p.AlreadyCorrect)},
		{p.Refused, "refused"}, {p.Failed, "failed"}, {p.Unknown, "unknown"}, {p.Differs, "different"}, {p.Untouched, "left unchanged"}}.String()
	sum := "offsets: " + cmp.Or(strings.TrimPrefix(counts, ", "), "none to write")
	if moved := countChangedSinceWrite(out); moved > 0 {
		sum += fmt.Sprintf("; %s of them changed since", finding.FormatCount(moved))
	}
	return sum
}

func OutcomeSummaryLine(out *apply.Outcome) string {
	g := out.Summary.Groups
	where := "on " + formatCluster(out.Cluster)
	switch {
	case out.AlreadyCompleted && out.Result == apply.ResultDone:
		return "nothing to do: that run had already completed " + where
	case out.Result == apply.ResultRefused:
		return "nothing was written " + where
	case out.Result == apply.ResultPartial:
		bad := g.Refused + g.Failed + g.Unknown + g.Differs + g.PartlyWritten
		if out.Command == "rollback" {
			bad += g.Untouched
		}
		if bad == 0 && out.WillNotLast() {
			verb := "will"
			if out.Overwrite.Risk == plan.OverwriteUnlessStopped {
				verb = "may"
			}
			return fmt.Sprintf("%s: the offsets %s not last %s", out.Overwrite.Code, verb, where)
		}
		if out.HasOnlyShortfalls {
			return fmt.Sprintf("the offsets are as planned %s, but %s", where, out.Shortfalls.Open().Summary())
		}
		if bad == 0 {
			return fmt.Sprintf("%s: only partly completed %s", codes.PartlyApplied, where)
		}
		if g.Unknown > 0 {
			return fmt.Sprintf("%s: %s of %s groups are known to be as planned %s; the outcome of %s is unknown", codes.PartlyApplied,
				finding.FormatCount(len(out.Groups)-bad), finding.FormatCount(len(out.Groups)), where, finding.FormatCount(g.Unknown))
		}
		if len(out.Groups) == 1 && bad == 1 {
			return fmt.Sprintf("%s: the group is not fully as planned %s", codes.PartlyApplied, where)
		}
		not := map[bool]string{true: "is not", false: "are not"}[bad == 1]
		return fmt.Sprintf("%s: %s of %s groups are as planned %s, %s %s",
			codes.PartlyApplied, finding.FormatCount(len(out.Groups)-bad), finding.FormatCount(len(out.Groups)), where, finding.FormatCount(bad), not)
	case !out.Wrote:
		return "nothing to write " + where
	case out.Command == "rollback":
		return groupsAre(len(out.Groups)) + " rolled back " + where
	case caveatOf(out) != "":
		where += ", but " + caveatOf(out)
	}
	return "the offsets of " + finding.CountWithNoun(len(out.Groups), "group") + " are as planned " + where
}

func countChangedSinceWrite(out *apply.Outcome) (partitions int) {
	for _, g := range out.Groups {
		for _, p := range g.Partitions {
			if p.ChangedSinceWrite {
				partitions++
			}
		}
	}
	return partitions
}

func groupsAre(groups int) string {
	if groups == 1 {
		return "1 group is"
	}
	return fmt.Sprintf("%s groups are", finding.FormatCount(groups))
}

func (t *printer) writeFailedGroups(out *apply.Outcome) {
	var all groupsByKey[reason]
	next := map[reason]string{} // by reason: the fix to show, taken from the first group
	explained := t.explainedRefusals()
	for _, g := range out.Groups {
		if r := (reason{code: g.Code, because: g.Reason, action: labelOf(g.State)}); g.Code != 0 {
			if explained[g.Group] == g.Code {
				r.because = "the plan has refused it (see above)"
			}
			next[r] = cmp.Or(next[r], g.Fix)
			r.next = next[r]
			all.add(r, g.TargetGroup)
		}
	}
	for _, rs := range batchReasons(&all) {
		if t.opts.Verbose {
			for _, r := range rs {
				t.writeCause(fmt.Sprintf("%s %s (%s): %s", formatIDs(all.ids[r]), r.action, r.code, r.because), r.next)
			}
			continue
		}
		r := rs[0]
		t.writeCause(fmt.Sprintf("%s %s (%s): %s%s", formatIDs(all.idsOf(rs)), r.action, r.code, r.because, moreLikeThis(len(rs)-1)), r.next)
	}
}

// explainedRefusals returns the codes of the refused groups whose cause the plan on the screen has given.
func (t *printer) explainedRefusals() map[string]finding.Code {
	if t.plan == nil || !t.opts.IsPlanShown || t.opts.Verbose || len(groupRefusals(t.plan)) > maxReasons {
		return nil
	}
	explained := map[string]finding.Code{}
	for i := range t.plan.Groups {
		if g := &t.plan.Groups[i]; g.Action == plan.ActionRefused {
			explained[g.Group] = g.RefusalCode
		}
	}
	return explained
}

func (t *printer) outcomeRows(out *apply.Outcome) error {
	tab := term.Table{
		Indent:   tableIndent,
		MaxRows:  t.rowLimit(maxRows),
		MoreHint: t.moreHint(),
		Columns: []term.Column{{Title: "group", Shrinkable: true}, {Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true},
			{Title: "before", IsNumeric: true}, {Title: "to", IsNumeric: true}, {Title: "found", IsNumeric: true}, {Title: "result"}},
	}
	for _, bad := range []bool{true, false} {
		for _, g := range out.Groups {
			for _, p := range g.Partitions {
				good := p.State == apply.StateWritten || p.State == apply.StateOffsetDeleted || p.State == apply.StateAlreadyCorrect || p.State == apply.StateUntouched && p.Code == 0
				toldWithItsGroup := p.State == apply.StateRefused && (p.Code == 0 || g.State == apply.StateRefused && p.Code == g.Code)
				saysNothingNew := good && (p.Remark == "" || p.IsRemarkRoutine) || toldWithItsGroup
				if good == bad || saysNothingNew && !t.opts.Verbose {
					continue
				}
				what := labelOf(p.State)
				if p.Code != 0 {
					what += " " + p.Code.String()
				}
				if p.Remark != "" {
					what += " (" + p.Remark + ")"
				}
				tab.Add(t.clean(g.TargetGroup), t.clean(p.Topic), strconv.Itoa(int(p.Partition)), formatCommit(p.Before), formatCommit(p.To), formatCommit(p.Found), t.clean(what))
			}
		}
	}
	if tab.Len() == 0 {
		return nil
	}
	t.Blank()
	return tab.Render(&t.Buffer, t.Screen)
}

func (t *printer) outcomeRemarks(out *apply.Outcome) {
	if out.Refusal != nil {
		return
	}
	told := t.toldRemarks()
	var all groupsByKey[string]
	for _, g := range out.Groups {
		for _, r := range g.Remarks {
			if !slices.Contains(told[g.Group], r) {
				all.add(r, g.TargetGroup)
			}
		}
	}
	general := slices.DeleteFunc(slices.Clone(out.Remarks), func(r string) bool { return slices.Contains(t.opts.ShownRemarks, r) })
	for _, remark := range slices.Concat(general, all.lines()) {
		t.note(remark)
	}
}

// toldRemarks returns, by group, the plan's remarks that the screen has elsewhere.
func (t *printer) toldRemarks() map[string][]string {
	if t.plan == nil {
		return nil
	}
	areAllShown := t.opts.IsPlanShown && len(t.remarksBeforeWrite()) <= maxRemarks
	told := map[string][]string{}
	for i := range t.plan.Groups {
		g := &t.plan.Groups[i]
		for _, remark := range g.Remarks {
			if areAllShown || t.isAboutActivity(remark) {
				told[g.Group] = append(told[g.Group], remark)
			}
		}
	}
	return told
}

func WriteOutcomeJSON(w io.Writer, out *apply.Outcome) error { return term.WriteIndentedJSON(w, out) }
