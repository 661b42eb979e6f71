package render

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// textOf renders a plan, an outcome or a verification for a pipe, and returns the lines.
func textOf(t *testing.T, value any, verbose bool) []string {
	t.Helper()
	var b bytes.Buffer
	var err error
	o := Options{Screen: term.Screen{Unicode: true}, Verbose: verbose}
	switch v := value.(type) {
	case *plan.Plan:
		err = WritePlanText(&b, v, o)
	case *VerificationWithPlan:
		err = WriteVerificationText(&b, v, o)
	case *apply.Outcome:
		if v.DryRun {
			err = WriteDryRunText(&b, v, o)
		} else {
			err = WriteOutcomeText(&b, v, o)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

// verified returns a verification in which consumers have taken over one partition per found offset. The planned offset is 10.
func verified(asPlanned int, found ...int64) *VerificationWithPlan {
	g := apply.GroupVerification{TargetGroup: "g"}
	for i, offset := range found {
		g.Partitions = append(g.Partitions, apply.PartitionVerification{Topic: "t", Partition: int32(i), Verdict: apply.VerdictTakenOverByConsumers, Planned: c(10), Found: c(offset)})
	}
	return &VerificationWithPlan{SourcePlan: &plan.Plan{}, Verification: &apply.Verification{Cluster: plan.Cluster{Alias: "b"},
		Summary: apply.VerdictCounts{AsPlanned: asPlanned, TakenOver: len(found)}, Groups: []apply.GroupVerification{g}}}
}

func TestHeadlineIsOneLineInAPipe(t *testing.T) {
	refused, dryRun := verified(0), outcome()
	refused.Refusal, dryRun.DryRun = &apply.Refusal{Code: 703, Reason: "another cluster"}, true
	for want, value := range map[string]any{
		"PLAN     a->b: 2 offsets to set on b":                                     base(t),
		"PLAN     a->b: 2 offsets to set on b; 1 of 2 groups still active on a":    running(t),
		"PARTIAL  MM2D-712: 1 of 3 groups are as planned on b (Xy), 2 are not":     outcome(),
		"PLAN     dry run: nothing was written on b (Xy)":                          dryRun,
		"REFUSED  the plan could not be verified (MM2D-703)":                       refused,
		"DONE     the plan sets no offsets on b":                                   verified(0),
		"DONE     3 offsets are as planned on b":                                   verified(3),
		"DONE     3 offsets are as planned on b; consumers have taken over 1 more": verified(3, 11),
		"DONE     1 offset was planned; consumers have since moved past it":        verified(0, 11),
		"DONE     2 offsets were planned; consumers have since moved past them":    verified(0, 11, 12),
		"DONE     2 offsets were planned; consumers have since taken them over":    verified(0, 11, 9),
	} {
		if got := textOf(t, value, false)[0]; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOnlyLongVerboseOutputRepeatsItsVerdict(t *testing.T) {
	const headline = "OK       verdict\n"
	for _, c := range []struct {
		lines     int
		isVerbose bool
		end       string
	}{{24, true, ""}, {25, true, "\n" + headline}, {25, false, ""}} {
		var b bytes.Buffer
		p := &printer{opts: Options{Verbose: c.isVerbose}}
		p.writeHeadline(statusWord{word: "OK"}, "verdict")
		for range c.lines - 1 {
			p.Line("x")
		}
		if err := p.flush(&b); err != nil || b.String() != headline+strings.Repeat("x\n", c.lines-1)+c.end {
			t.Errorf("%+v: %q, %v", c, &b, err)
		}
	}
	applied := outcome()
	applied.Groups[2].Partitions = append(applied.Groups[2].Partitions, make([]apply.PartitionOutcome, 30)...)
	dryRun := *applied
	dryRun.DryRun = true
	for _, value := range []any{many(t), applied, &dryRun, verified(0, make([]int64, 30)...)} {
		if lines := textOf(t, value, true); len(lines) <= term.StandardRows || !slices.Contains(lines[len(lines)-term.StandardRows/2:], lines[0]) {
			t.Errorf("the verdict is not repeated:\n%s", strings.Join(lines, "\n"))
		}
	}
}

func TestStoredVerdictsAreShownInPlainWords(t *testing.T) {
	for verdict, want := range map[exactness.Verdict]string{"not yet mirrored": "not yet replicated", "bound": "lower bound", "gone": "deleted on target", "exact": "exact"} {
		p := base(t)
		row := &p.Groups[0].Rows[0]
		row.Basis, row.Verdict = plan.BySyncs, verdict
		var text, external, stored bytes.Buffer
		o := Options{Screen: term.Screen{Width: 300}, Verbose: true}
		if err := WritePlanText(&text, p, o); err != nil || !strings.Contains(text.String(), " offset syncs, "+want+" ") {
			t.Errorf("%s: %s%v", verdict, &text, err)
		}
		safety := map[bool]string{true: "exact", false: "safe"}[verdict == exactness.Exact]
		if err := WriteGrouplessOffsetsText(&external, p, o); err != nil || !strings.Contains(external.String(), " 500           0  "+safety+"\n") {
			t.Errorf("%s: %s%v", verdict, &external, err)
		}
		if err := WritePlanJSON(&stored, p); err != nil || !strings.Contains(stored.String(), `"verdict": "`+string(verdict)+`"`) {
			t.Errorf("%s: %s%v", verdict, &stored, err)
		}
	}
}

func TestUnknownCurrentOffsetIsNotCountedAsAbsent(t *testing.T) {
	absent := plan.Row{Action: plan.ActionCommit}
	unknown := plan.Row{Action: plan.ActionCommit, Unknown: map[string]string{"before": "denied"}}
	for want, rows := range map[string][]plan.Row{
		"now on b: no committed offsets (1 partition)":                                                     {absent},
		"now on b: duplicates unknown, skipped unknown (1 partition; 1 not counted)":                       {unknown},
		"now on b: duplicates unknown, skipped unknown (2 partitions; 1 without an offset; 1 not counted)": {absent, unknown},
	} {
		if got := ImpactWithoutPlanLine(&plan.Plan{To: plan.Cluster{Alias: "b"}, Groups: []plan.Group{{Rows: rows}}}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLargePlanFitsTheScreenAndShowsItsRisksBeforeThePrompt(t *testing.T) {
	p := many(t)
	p.Groups[3].Rows[0].Skipped, p.Groups[3].Remarks = 7, []string{"its offsets may expire"}
	var b strings.Builder
	if err := WritePlanText(&b, p, Options{Screen: term.Screen{Width: 80}, IsBeingApplied: true}); err != nil {
		t.Fatal(err)
	}
	lines, id := strings.Split(strings.TrimSpace(b.String()), "\n"), p.Groups[3].TargetGroup
	isWorstFirst, last := strings.Fields(lines[3])[0] == id, lines[len(lines)-1]
	if len(lines) > term.StandardRows-promptRows || !isWorstFirst || last != "         "+id+": its offsets may expire." {
		t.Errorf("%d lines:\n%s", len(lines), &b)
	}
}
