package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/offsetsfile"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func situation(t *testing.T, slug string) *plan.Plan {
	t.Helper()
	s, err := plans.Load(slug, "bad")
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Plan()
	if err != nil {
		t.Fatal(err)
	}
	for i := range p.Groups {
		// These steps, which a flow with only one group gets, have the most to render.
		if forecast := &p.Groups[i].Persistence; forecast.Status == plan.StatusOverwritten {
			forecast.Actions = []plan.MM2Action{plan.CaptureSnapshot, plan.StopGroupOffsetSync, plan.DeleteCheckpoints,
				plan.ApplySavedPlan, plan.StartGroupOffsetSync}
		}
	}
	p.ExpandMM2Actions(func(x plan.MM2Action) []finding.FixStep {
		if x != plan.DeleteCheckpoints {
			return nil
		}
		return []finding.FixStep{{Text: string(x), Command: "kafka-topics.sh --bootstrap-server b-1:9092 --delete --topic a.checkpoints.internal"}}
	})
	return p
}

func base(t *testing.T) *plan.Plan {
	t.Helper()
	p, err := (&plans.Situation{}).Plan()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// many returns a plan of 70 groups, each with a different duplicate count.
func many(t *testing.T) *plan.Plan {
	p := base(t)
	g := p.Groups[1]
	p.Groups = nil
	for i := range 70 {
		x := g
		x.Group, x.TargetGroup = fmt.Sprintf("group-%02d", i), fmt.Sprintf("group-%02d", i)
		x.Rows = []plan.Row{g.Rows[0]}
		x.Rows[0].MaxDuplicates = int64(i)
		p.Groups = append(p.Groups, x)
	}
	p.Summary = plan.Summary{ToCommit: 70, Groups: 70, MaxDuplicates: 2415}
	return p
}

// hostile returns a plan whose names contain terminal control characters.
func hostile(t *testing.T) *plan.Plan {
	p := situation(t, "refused-active-group")
	p.Groups[0].Group, p.Groups[0].TargetGroup = "bil\x1b[31mling\nnext: rm -rf", "bil\x1b[31mling\nnext: rm -rf"
	p.Groups[0].Rows[0].TargetTopic = "a.\u202eorders"
	p.Groups[1].Reason = "because\x07 \u65e5\u672c"
	p.Groups[1].Remarks = []string{"a\tb\x00"}
	return p
}

// running returns a plan with a group that is still active on the source.
func running(t *testing.T) *plan.Plan {
	p := base(t)
	p.Groups[1].IsActiveOnSource = true
	return p
}

var next = &NextCommands{Apply: "mm2doctor translate mm2.properties --apply", ReplanAndApply: "mm2doctor translate mm2.properties --apply", SaveBeforeStop: "mm2doctor translate mm2.properties --plan-out before.json",
	SavePlan: "mm2doctor translate mm2.properties --plan-out plan.json", ApplySaved: "mm2doctor translate apply plan.json mm2.properties"}

func TestRefusedGroupCountsAsActiveOnSource(t *testing.T) {
	p := running(t)
	p.Groups[0].IsActiveOnSource, p.Groups[0].Action = true, plan.ActionRefused
	got := summarize(p, nil)
	if !strings.Contains(got.text, "2 of 2 groups still active on a") || got.active != formatIDs([]string{p.Groups[0].Group, p.Groups[1].Group}) {
		t.Errorf("%s: %s", got.text, got.active)
	}
}

func TestText(t *testing.T) {
	ascii, unicode := term.Screen{Width: 100}, term.Screen{Width: 100, Unicode: true}
	for _, c := range []struct {
		name string
		p    *plan.Plan
		o    Options
	}{
		{"base.ascii", base(t), Options{Screen: ascii, NextCommands: next}},
		{"base.verbose", base(t), Options{Screen: term.Screen{Width: 200, Unicode: true}, Verbose: true}},
		{"refused.unicode", situation(t, "refused-active-group"), Options{Screen: unicode, NextCommands: next}},
		{"unmapped.narrow", situation(t, "unmapped"), Options{Screen: term.Screen{Width: 60, Unicode: true}}},
		{"holds.unicode", situation(t, "will-not-hold-while-mm2-runs"), Options{Screen: unicode, NextCommands: next}},
		{"running.unicode", running(t), Options{Screen: unicode, NextCommands: next}},
		{"many.ascii", many(t), Options{Screen: ascii}},
		{"hostile.ascii", hostile(t), Options{Screen: ascii}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var b bytes.Buffer
			if err := WritePlanText(&b, c.p, c.o); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(b.String(), "\n"+PlanSummaryLine(c.p)+"\n") && c.o.Verbose {
				t.Error("the sum is not there")
			}
			for line := range strings.Lines(b.String()) {
				if utf8.RuneCountInString(line) > maxWidth+1 && !c.o.Verbose && c.name != "hostile.ascii" && !strings.Contains(line, ".sh ") && !strings.Contains(line, "mm2doctor translate") {
					t.Errorf("wider than %d: %s", maxWidth, line)
				}
			}
			for _, r := range b.String() {
				if r == 0x1b || r == 0x07 || r == 0x202e || !c.o.Screen.Unicode && r > 126 || !utf8.ValidRune(r) {
					t.Errorf("%q on the screen", r)
				}
			}
			golden.Check(t, "testdata/"+c.name+".txt", b.Bytes())
		})
	}
}

// TestBriefAndMarkdown: the brief has at most ten lines, and names cannot break the Markdown.
func TestBriefAndMarkdown(t *testing.T) {
	for _, c := range []struct {
		name string
		p    *plan.Plan
	}{{"running", running(t)}, {"refused", situation(t, "refused-active-group")}, {"holds", situation(t, "will-not-hold-while-mm2-runs")}, {"hostile", hostile(t)}} {
		var b bytes.Buffer
		if err := WritePlanBrief(&b, c.p, Options{NextCommands: next}); err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(b.String(), "\n"); n > briefLines {
			t.Errorf("%s: %d lines", c.name, n)
		}
		golden.Check(t, "testdata/"+c.name+".brief.txt", b.Bytes())
		b.Reset()
		if err := WritePlanMarkdown(&b, c.p, Options{NextCommands: next}); err != nil {
			t.Fatal(err)
		}
		golden.Check(t, "testdata/"+c.name+".md", b.Bytes())
	}
}

func TestPlanSummaryLine(t *testing.T) {
	for _, c := range []struct {
		s    plan.Summary
		want string
	}{
		{plan.Summary{ToCommit: 118, AlreadyCorrect: 4, Refused: 3}, "118 to set, 4 already correct, 3 refused, 0 duplicates, 0 skipped"},
		{plan.Summary{ToCommit: 1, Duplicates: 2, MaxDuplicates: 9, Skipped: 3, LeftUnchanged: 1, DeletedOnTarget: 4, Unreplicated: 5}, "1 to set, 0 already correct, 0 refused, 2-9 duplicates, 3 skipped, 1 left unchanged, 4 deleted on target, 5 not yet replicated"},
	} {
		if got := PlanSummaryLine(&plan.Plan{Summary: c.s}); got != c.want {
			t.Errorf("%s", got)
		}
	}
}

func TestGroupNamedLikeCommentRoundTrips(t *testing.T) {
	p := situation(t, "unmapped")
	p.Groups[0].TargetGroup = `# "x"`
	var b bytes.Buffer
	if err := WritePlanCSV(&b, p); err != nil {
		t.Fatal(err)
	}
	if ws, err := offsetsfile.ReadOverrides(&b, ""); err != nil || len(ws) != 2 || ws[0] != (plan.OffsetOverride{Group: `# "x"`, Topic: "a.orders", Partition: 1, Offset: 500, Line: 1}) {
		t.Errorf("%+v %v", ws, err)
	}
}

func TestBriefReportsRecordsDeletedOnTarget(t *testing.T) {
	p := situation(t, "unmapped")
	p.Groups[0].Rows[0].DeletedOnTarget = 50
	var b bytes.Buffer
	if err := WritePlanBrief(&b, p, Options{}); err != nil || !strings.Contains(b.String(), "Missing: up to 50 unconsumed records not on b") {
		t.Errorf("%s%v", &b, err)
	}
}

func TestExportFormats(t *testing.T) {
	p := situation(t, "unmapped")
	p.Groups[0].TargetGroup = `bill,"ing"`
	var b bytes.Buffer
	if err := WritePlanCSV(&b, p); err != nil {
		t.Fatal(err)
	}
	if want := "\"bill,\"\"ing\"\"\",a.orders,1,500\npayments,a.orders,0,898400\n"; b.String() != want { // the refused partition is omitted
		t.Errorf("%s", b.String())
	}
	ws, err := offsetsfile.ReadOverrides(bytes.NewReader(b.Bytes()), "")
	if err != nil || len(ws) != 2 || ws[0].Group != `bill,"ing"` || ws[1].Offset != 898400 {
		t.Errorf("what is written cannot be read: %+v %v", ws, err)
	}
	b.Reset()
	if err := WriteRpkSeekFile(&b, p, "payments"); err != nil || b.String() != "a.orders 0 898400\n" {
		t.Errorf("%q %v", b.String(), err)
	}
	if err := WriteRpkSeekFile(&b, p, "nobody"); err == nil {
		t.Error("a group that is not there")
	}
	p.Groups[1].TargetGroup = "two\nlines"
	b.Reset()
	if err := WritePlanCSV(&b, p); err == nil || b.Len() > 0 {
		t.Errorf("a line feed in a name: %q %v", b.String(), err)
	}
}

func TestJSON(t *testing.T) {
	p := base(t)
	var b bytes.Buffer
	if err := WritePlanJSON(&b, p); err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "testdata/base.json", b.Bytes())
	got, err := plan.Read(&b)
	if err != nil || got.Digest != p.Digest {
		t.Errorf("the object of -o json is no plan: %v", err)
	}
	b.Reset()
	if err := WritePlanJSON(&b, &plan.Plan{}); err != nil {
		t.Fatal(err)
	}
	var top map[string]json.RawMessage
	if err := json.Unmarshal(b.Bytes(), &top); err != nil {
		t.Fatal(err)
	}
	for _, list := range []string{"groups", "findings"} {
		if string(top[list]) != "[]" {
			t.Errorf("%s: %s", list, top[list])
		}
	}
}

// TestCellNotation: a number if known, none if absent, ? if unknown, brackets if refused.
func TestCellNotation(t *testing.T) {
	n := int64(7)
	p := &plan.Plan{To: plan.Cluster{Alias: "b"}, Scope: plan.Scope{Groups: 0, TotalGroups: 1, Rule: "x"}, Groups: []plan.Group{{Group: "g", TargetGroup: "g", Action: plan.ActionCommit, Rows: []plan.Row{
		{TargetTopic: "known", Action: plan.ActionCommit, TargetOffset: &n, MM2Offset: &n, CurrentCommit: &plan.CommittedOffset{Offset: 3}},
		{TargetTopic: "absent", Action: plan.ActionCommit, TargetOffset: &n, NoMM2OffsetReason: "no translation"},
		{TargetTopic: "open", Action: plan.ActionCommit, TargetOffset: &n, NoMM2OffsetReason: "which release", Unknown: map[string]string{"mm2Expected": "which release", "before": "denied"}},
		{TargetTopic: "stopped", Action: plan.ActionRefused, RefusalCode: 704, RefusedOffset: &n},
		{TargetTopic: "unfound", Action: plan.ActionRefused, RefusalCode: 709},
	}}}}
	var b bytes.Buffer
	if err := WritePlanText(&b, p, Options{Verbose: true}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		`scope: 0 of 1 source group, rule: x`, `in parentheses: the offset that was refused\):`,
		`known +0 +none +7 +3 +- +0 +0 +set +7`, `absent +0 +none +7 +none +- +0 +0 +set +none`, `open +0 +none +7 +\? +- +0 +0 +set +\?`,
		`stopped +0 +none +\(7\) +none +- +0 +0 +refused MM2D-704`, `unfound +0 +none +- +none +- +- +- +refused MM2D-709`,
	} {
		if text := strings.Join(strings.Fields(b.String()), " "); !regexp.MustCompile(strings.ReplaceAll(want, " +", " ")).MatchString(text) {
			t.Errorf("no %s in\n%s", want, b.String())
		}
	}
}

func TestDeletedOffsetsThatMayHoldNoRecords(t *testing.T) {
	for certain, want := range map[int64]string{700: "up to 2,262 deleted", 2262: "2,262 deleted"} {
		var r plan.Row
		r.MinDeleted, r.DeletedOnTarget = certain, 2262
		if got := describeProblems(&r); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
