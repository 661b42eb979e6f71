package planner_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/option"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

type (
	change  = func(*snapshot.Snapshot)
	changes = []change
)

// scenario is an input that leads to one refusal, warning or piece of advice.
//
// Without changes, the only group is payments. Its offset 400 of orders-1 on cluster a translates to offset 400
// of a.orders-1 on b. Its checkpoint and its offset on b are 301, and both logs end at 500.
type scenario struct {
	name    string
	changes changes
	sel     planner.Selection
	lookup  lookupFunc
	says    string // the phrase that the scenario is about, so that -update cannot lose it unnoticed
}

// checkScenarios compares all decisions and sentences of each plan with testdata/TEST.golden.
func checkScenarios(t *testing.T, scenarios []scenario) {
	t.Helper()
	var sections []string
	for _, s := range scenarios {
		text := s.outcome()
		if !strings.Contains(text, s.says) {
			t.Errorf("%s: %q is not in:\n%s", s.name, s.says, text)
		}
		sections = append(sections, "== "+s.name+"\n"+text)
	}
	golden.Check(t, "testdata/"+t.Name()+".golden", []byte(strings.Join(sections, "\n")))
}

func (s scenario) outcome() string {
	draft, err := planner.NewDraft(snapshotWith(append(changes{oneOffset}, s.changes...)...), s.sel)
	if err != nil {
		return fmt.Sprintln("no plan:", err)
	}
	if s.lookup == nil {
		s.lookup = plans.Truth
	}
	var answers []planner.TranslationResult
	for _, request := range draft.OffsetsToTranslate() {
		answers = append(answers, certify(s.lookup(request)))
	}
	var out transcript
	out.addPlan(planner.Build(draft, answers, finding.ToolInfo{}))
	return out.String()
}

// transcript is a plan as text, with one line for each decision or sentence.
type transcript struct {
	strings.Builder
}

func (out *transcript) addPlan(p *plan.Plan) {
	for _, f := range p.Findings {
		fmt.Fprintf(out, "%s %s %s, %d affected\n", f.Severity, f.Code, f.Slug, f.SubjectCount)
		out.add("  topics", f.Kind)
		out.add("  cause", f.Cause)
		for _, fix := range f.Fixes {
			out.add("  fix", fix.Text)
			out.addOptions(fix.Options)
		}
	}
	for _, c := range p.Caveats {
		out.add("caveat "+string(c.Kind), c.Message)
		out.addOptions(c.Options)
	}
	out.add("scope", p.Scope.Rule)
	for _, x := range p.Scope.Exclusions {
		out.add("  without "+strings.Join(x.Examples, ", "), x.Reason)
	}
	for i := range p.Groups {
		out.addGroup(&p.Groups[i])
	}
}

func (out *transcript) addOptions(options []option.Option) {
	if len(options) > 0 {
		fmt.Fprintln(out, "  options:", options)
	}
}

func (out *transcript) addGroup(g *plan.Group) {
	fmt.Fprintf(out, "group %q: %s\n", g.Group, describeAction(g.Action, g.RefusalCode))
	out.add("  reason", g.Reason)
	out.add("  fix", g.Fix)
	for _, remark := range g.Remarks {
		out.add("  remark", remark)
	}
	out.add("  "+g.Persistence.Status, g.Persistence.Reason)
	for _, step := range g.Persistence.Steps {
		out.add("    step", step.Text)
	}
	for i := range g.Rows {
		out.addRow(&g.Rows[i])
	}
}

func (out *transcript) addRow(r *plan.Row) {
	fmt.Fprintf(out, "  %s-%d to %q: %s", r.Topic, r.Partition, r.TargetTopic, describeAction(r.Action, r.RefusalCode))
	if offset := cmp.Or(r.TargetOffset, r.RefusedOffset); offset != nil {
		fmt.Fprintf(out, " at %d (%s, %s, %s)", *offset, r.Basis, r.Verdict, r.Level)
		fmt.Fprintf(out, ", %d-%d duplicates, %d skipped", r.Duplicates, r.MaxDuplicates, r.Skipped)
	}
	out.WriteString("\n")
	out.add("    reason", r.Reason)
	out.add("    evidence", r.Evidence)
	out.add("    clamped", r.ClampNote)
	out.add("    no offset of MirrorMaker 2", r.NoMM2OffsetReason)
	for _, field := range slices.Sorted(maps.Keys(r.Unknown)) {
		out.add("    unknown "+field, r.Unknown[field])
	}
}

// add leaves out an empty text, and abbreviates a long one that it has written before.
func (out *transcript) add(label, text string) {
	const shown = 40
	if text == "" {
		return
	}
	if len(text) > 2*shown && strings.Contains(out.String(), ": "+text+"\n") {
		text = text[:shown] + "... (as above)"
	}
	fmt.Fprintf(out, "%s: %s\n", label, text)
}

func describeAction(action plan.Action, refusal finding.Code) string {
	if refusal == 0 {
		return string(action)
	}
	return fmt.Sprintf("%s %s", action, refusal)
}
