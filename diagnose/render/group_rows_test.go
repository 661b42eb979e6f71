package render

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// diagnoseLivedIn takes the codes that the operator ignores.
func diagnoseLivedIn(t *testing.T, name string, ignored ...finding.Code) *finding.Report {
	t.Helper()
	options := engine.Options{Command: "diagnose", AcceptReason: func(f *finding.Finding) string {
		return map[bool]string{true: "not needed"}[slices.Contains(ignored, f.Code)]
	}}
	r, _ := engine.Run(flows.ReadSnapshot(t, "fixtures/recorded/snapshots/lived-in/"+name+".json.gz"), options)
	return r
}

// screenRows is the height that a report may have, if the prompt is to fit below it.
const screenRows = term.StandardRows - 1

func rowsOf(r *finding.Report) []rowView { return newPrinter(r, Options{}).rowTables()[0].Rows }

func withWarnings(r *finding.Report) *finding.Report {
	for _, entry := range finding.Codes {
		if slices.ContainsFunc(r.Groups, func(g finding.GroupOutcome) bool { return g.Code == entry.Code }) {
			r.Findings = append(r.Findings, finding.Finding{Code: entry.Code, CodeText: entry.Code.String(), Severity: finding.Warning,
				Subject: finding.Subject{Topic: "orders"}})
		}
	}
	return r
}

var standardScreen = Options{Screen: term.Screen{Width: 80, Unicode: true}, RerunCommand: "mm2doctor diagnose mm2.properties", ExitCode: -1}

// knownLongScreens has the rows of a screen that need not fit, since it has two causes with their fixes.
var knownLongScreens = map[string]int{"backfill-and-excluded-topic": 35}

func TestScreensOfSeveralGroups(t *testing.T) {
	for _, name := range []string{
		"busy-between-rounds", "healthy", "new-group", "backfill-and-excluded-topic", "paused-260s-files", "worker-dead-files",
		"test-consumer-left-dedicated", "link-cut",
	} {
		got := text(t, diagnoseLivedIn(t, name), standardScreen)
		golden.Check(t, "testdata/groups/"+name+".txt", got)
		if rows := bytes.Count(got, []byte("\n")); rows > screenRows && rows != knownLongScreens[name] {
			t.Errorf("%s takes %d rows", name, rows)
		}
	}
}

// multiplied gives each group of a report 49 twins.
func multiplied(r *finding.Report) *finding.Report {
	var groups []finding.GroupOutcome
	for _, g := range r.Groups {
		for i := range 50 {
			twin := g
			twin.Group = fmt.Sprintf("%s-of-the-team-in-region-%02d", g.Group, i)
			groups = append(groups, twin)
		}
	}
	r.Groups = groups
	return r
}

func TestHundredsOfGroupsFitTheScreen(t *testing.T) {
	for _, name := range []string{"healthy", "new-group", "backfill-and-excluded-topic", "paused-260s-files"} {
		r := multiplied(diagnoseLivedIn(t, name, codes.GroupFilteredOut, codes.GroupTopicFilteredOut)) // their findings would name no twin
		if got := text(t, r, standardScreen); bytes.Count(got, []byte("\n")) > screenRows {
			t.Errorf("%s is too long:\n%s", name, got)
		}
		shown := 0
		for _, row := range rowsOf(r) {
			if row.Outcome != effectTexts[answer.NotSynced] {
				shown += row.total
			}
		}
		if shown != len(r.Groups) {
			t.Errorf("%s: the rows have %d of %d groups", name, shown, len(r.Groups))
		}
	}
}

func TestRowsAreInTheOrderOfHarm(t *testing.T) {
	some := finding.CountBetween(7, 7)
	r := healthy()
	r.Groups = []finding.GroupOutcome{
		{Group: "fine", Outcome: finding.OutcomeResumes, Duplicates: some},
		{Group: "frozen", Outcome: finding.OutcomeDuplicates, Duplicates: some, Code: 402},
		{Group: "stopped", Outcome: finding.OutcomePending, Duplicates: some, Stalled: true, OpenLink: finding.StopAt(finding.StageCheckpoints)},
		{Group: "new", Outcome: finding.OutcomePending, AwaitsOffset: true, OpenLink: finding.OpenLink{Stage: finding.StageCheckpoints, Wait: finding.ForDiscovery}},
		{Group: "ahead", Outcome: finding.OutcomeSkipsRecords, Loss: finding.Loss{Skipped: some}, Code: 404},
	}
	var got []string
	for _, row := range rowsOf(withWarnings(r)) {
		got = append(got, row.sentence())
	}
	want := []string{
		"ahead: may skip 7 records", // the headline has its cause
		"new: no offset yet; new; not discovered yet",
		"stopped: 7 duplicates; checkpoints are late",
		"frozen: 7 duplicates; offset far behind (MM2D-402)",
		"fine: 7 duplicates",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestEveryFormatHasTheRowsAndTheFix(t *testing.T) {
	r := diagnoseLivedIn(t, "backfill-and-excluded-topic")
	var brief, markdown, page bytes.Buffer
	err := errors.Join(WriteBrief(&brief, r, Options{}), WriteMarkdown(&markdown, FindingsFromReport(r, finding.Error, 0), Options{}),
		WritePage(&page, r, PageOptions{}))
	if err != nil {
		t.Fatal(err)
	}
	for format, got := range map[string]string{"brief": brief.String(), "markdown": markdown.String(), "html": page.String()} {
		for _, want := range []string{"13,605 duplicates", "audit-log (MM2D-204)", "lacks audit-log", "would resume", "let the topic filter allow it"} {
			if !strings.Contains(got, want) {
				t.Errorf("%s lacks %q", format, want)
			}
		}
	}
}

func TestNamesInRowsStayText(t *testing.T) {
	r := diagnoseLivedIn(t, "backfill-and-excluded-topic")
	for i := range r.Groups {
		r.Groups[i].Group = fmt.Sprintf("\x1b[2J<b>|%%s%d", i)
		if len(r.Groups[i].ExcludedTopics) > 0 {
			r.Groups[i].ExcludedTopics = []string{"\x1b%s"}
		}
	}
	if got := string(text(t, r, standardScreen)); strings.Contains(got, "\x1b") || !strings.Contains(got, `lacks \x1b%s`) {
		t.Errorf("got\n%s", got)
	}
}

func TestRowsKeepWhatIsWorstOfEachGroup(t *testing.T) {
	some := finding.CountBetween(7, 7)
	waiting := map[kafka.TopicPartition]*finding.CountRange{{Topic: "orders"}: finding.CountBetween(900, 1200)}
	r := healthy()
	r.Groups = []finding.GroupOutcome{
		{Group: "cut-off", Outcome: finding.OutcomePending, NotArriving: waiting, OpenLink: finding.StopAt(finding.StageNone)},
		{Group: "ahead", Outcome: finding.OutcomeSkipsRecords, Loss: finding.Loss{Skipped: some}, NotArriving: waiting, Code: 404},
		{Group: "tested", Outcome: finding.OutcomeUnknown, Loss: finding.Loss{Skipped: finding.CountBetween(0, 9)}, NotArriving: waiting,
			OpenLink: finding.OpenLink{Stage: finding.StageAccuracy, Wait: finding.ForComparison}},
		{Group: "audit", Outcome: finding.OutcomePending, Duplicates: some, ExcludedTopics: []string{"audit-log"}},
	}
	var got []string
	for _, row := range rowsOf(withWarnings(r)) {
		got = append(got, row.Names()+": "+row.Outcome)
	}
	want := []string{"audit: lacks audit-log", "ahead: may skip 7 records", "cut-off: 900+ records not replicated", "tested: may skip up to 9 records"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestShortScreenKeepsFaultyGroupsApartFromSoundOnes(t *testing.T) {
	var table rowTable
	states := []answer.State{answer.Broken, answer.Broken, answer.Degraded, answer.Unknown, answer.Pending, answer.Degraded, answer.OK, answer.Neutral}
	for i, state := range states {
		table.Rows = append(table.Rows, rowView{State: state, groups: []string{fmt.Sprint(i)}, total: 1})
	}
	var got []string
	for _, row := range table.limitedTo(maxTerminalRows).Rows {
		got = append(got, fmt.Sprint(row.groups, row.State))
	}
	if fmt.Sprint(got) != "[[0]broken [1]broken [2]degraded [3]unknown [4 5]degraded [6 7]neutral]" {
		t.Errorf("got %v", got)
	}
}

func TestSharedRowBeginsWithItsLargestPartAndLeavesOutAGroupThatLacksATopic(t *testing.T) {
	r := healthy()
	for i, duplicates := range []int64{1, 2, 900, 3, 4, 5, 6} {
		r.Groups = append(r.Groups, finding.GroupOutcome{
			Group: fmt.Sprint("app-", i), Outcome: finding.OutcomeDuplicates, Code: 301, Duplicates: finding.CountBetween(duplicates, duplicates),
		})
	}
	r.Groups = r.Groups[len(r.Groups)-7:]
	r.Groups[6].ExcludedTopics = []string{"trace"}
	rows := rowsOf(withWarnings(r))
	if len(rows) != 2 || !strings.HasPrefix(rows[0].Names(), "app-2, ") || rows[1].sentence() != "app-6: 6 duplicates; lacks trace" {
		t.Errorf("got %+v", rows)
	}
}

func TestMergedRowSaysThatRecordsAreLost(t *testing.T) {
	table := rowTable{Rows: slices.Repeat([]rowView{{State: answer.Broken, groups: []string{"g"}, total: 1, losesRecords: true}}, 9)}
	if got := table.limitedTo(2).Rows[1].sentence(); got != "g, g, g, g, g, g +2: some lose records; see --show-groups" {
		t.Errorf("got %q", got)
	}
}

func TestEveryRowHasAWayToItsFix(t *testing.T) {
	for name, want := range map[string]string{
		"several-groups-on-target":    "Cause MM2D-303 (billing): ",
		"backfill-and-excluded-topic": "Cause MM2D-402 (backfill): ",
		"new-group":                   "If a failover needs what is excluded, --group NAME shows the fix.",
	} {
		if got := oneLine(string(text(t, diagnoseLivedIn(t, name, codes.GroupFilteredOut), standardScreen))); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q: %s", name, want, got)
		}
	}
}

func TestScriptHasEveryFixOfTheScreen(t *testing.T) {
	fix, problems := FixOfScreen(diagnoseLivedIn(t, "backfill-and-excluded-topic"))
	var steps []string
	for _, step := range fix.Steps {
		steps = append(steps, step.Text)
	}
	want := []string{"set topics of the connector mm2-source", "set topics of the connector mm2-checkpoint", "run this as a service"}
	if !slices.Equal(steps, want) || !strings.Contains(problems, "(MM2D-204); ") || !strings.HasSuffix(problems, "(MM2D-402)") {
		t.Errorf("got %q for %s", steps, problems)
	}
}

func TestScriptAsksForAFixWithoutSteps(t *testing.T) {
	fix := inSequence([]*finding.Fix{{Text: "Start the workers."}, {Text: "Resume it.", Steps: []finding.FixStep{{Text: "resume"}}}})
	if len(fix.Steps) != 2 || fix.Steps[0].Text != "Start the workers." {
		t.Errorf("got %+v", fix.Steps)
	}
}

func TestOneVerificationLooksAtAllGroups(t *testing.T) {
	got := string(text(t, diagnoseLivedIn(t, "several-groups-on-target"), standardScreen))
	const want = "\nVerify   mm2doctor diagnose mm2.properties   # after "
	if strings.Count(got, "\nFix ") != 3 || strings.Count(got, "\nVerify ") != 1 || !strings.Contains(got, want) {
		t.Errorf("got\n%s", got)
	}
}

func TestTableOfGroupsKnowsOfAStop(t *testing.T) {
	got := string(text(t, diagnoseLivedIn(t, "paused-260s-files"), Options{ShowGroups: true}))
	if strings.Count(got, "right today, not renewed") != 3 || strings.Count(got, "resumes correctly") != 1 {
		t.Errorf("got\n%s", got)
	}
}

func TestBriefHasTheCommandOfASingleStep(t *testing.T) {
	var b bytes.Buffer
	err := WriteBrief(&b, diagnoseLivedIn(t, "backfill-and-excluded-topic", codes.GroupTopicFilteredOut), Options{})
	if err != nil || !strings.Contains(b.String(), " --state-out state.json --yes\n") {
		t.Errorf("%v:\n%s", err, &b)
	}
}
