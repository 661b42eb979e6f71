package estates

import (
	"fmt"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// screenOf returns a screen with an error of each code. The first code is the cause of the marked groups.
func screenOf(exitCode int, text string, marked []string, codes ...finding.Code) screen {
	s := screen{exitCode: exitCode, text: text, report: &finding.Report{}, rows: map[string]answer.Row{}}
	for _, code := range codes {
		s.report.Findings = append(s.report.Findings, finding.Finding{Code: code, Severity: finding.Error})
		s.text += fmt.Sprintf("\nNote (%s)", code)
	}
	for _, group := range []string{"billing", "booking"} {
		s.rows[group] = answer.Row{State: answer.OK}
	}
	for _, group := range marked {
		row := answer.Row{State: answer.Broken}
		if len(codes) > 0 {
			row.Finding = &s.report.Findings[0]
		}
		s.rows[group] = row
	}
	return s
}

// withState changes the mark of billing's row.
func (s screen) withState(state answer.State) screen {
	row := s.rows["billing"]
	row.State = state
	s.rows["billing"] = row
	return s
}

// truthWith returns that of two groups without a cause.
func truthWith(billing flows.Fate) truth {
	return truth{seesWorker: true, fates: flows.Fates{"billing": billing, "booking": {}}}
}

// truthOf returns that of two groups. The named cause, if any, does a harm to billing.
func truthOf(cause string, harm flows.Harm, age time.Duration, seesWorker bool) truth {
	t := truth{seesWorker: seesWorker, fates: flows.Fates{"billing": {Harm: harm & flows.Loses}, "booking": {}}}
	if c := flows.CauseNamed(cause); c != nil {
		victims := flows.Victims{"billing": harm}
		t.causes = []presentCause{{Cause: c, victims: victims, harmsLater: victims, age: age, dueAfter: c.DueAfter(seesWorker)}}
	}
	return t
}

type gradeCase struct {
	name   string
	truth  truth
	screen screen
	want   grade
}

func expectGrades(t *testing.T, cases []gradeCase) {
	t.Helper()
	for _, c := range cases {
		if got := c.truth.grade(c.screen); got.grade != c.want {
			t.Errorf("%s: %s (%s), want %s", c.name, got.grade, got.why, c.want)
		}
	}
}

func TestRubric(t *testing.T) {
	const (
		excluded     = "groups.exclude gains a group"
		withFix      = "BROKEN\nFix set groups.exclude"
		withQuestion = "UNKNOWN\nVerify mm2doctor diagnose --source a --connect-url URL"
	)
	var (
		healthy    = truthOf("", 0, 0, true)
		newGroup   = truthOf("", flows.LacksOffset, 0, true)
		idleGroup  = truth{fates: flows.Fates{"billing": {LacksNewPartition: true}}}
		seen       = truthOf(excluded, flows.NotRenewed, 30*time.Second, true)
		tooEarly   = truthOf(excluded, flows.NotRenewed, time.Minute, false)
		traceless  = truthOf(excluded, flows.NotRenewed, 10*time.Minute, false)
		hidden     = truthOf(excluded, flows.NotRenewed|flows.Overdue, 3*time.Minute, false)
		justCured  = truth{fates: healthy.fates, isAfterCure: true, sinceCure: time.Minute}
		longCured  = truth{fates: healthy.fates, isAfterCure: true, sinceCure: 10 * time.Minute}
		victim     = []string{"billing"}
		bothGroups = []string{"billing", "booking"}
	)
	withoutRows := screenOf(1, withFix, victim, 203)
	clear(withoutRows.rows)
	expectGrades(t, []gradeCase{
		{"healthy", healthy, screenOf(0, "HEALTHY", nil), right},
		{"UNKNOWN on a healthy look", healthy, screenOf(3, "UNKNOWN", nil), falseAlarm},
		{"PENDING on a healthy look", healthy, screenOf(3, "PENDING", nil), falseAlarm},
		{"an untrue warning with exit code 0", healthy, screenOf(0, "DEGRADED", nil, 107), wrong},
		{"a marked group with exit code 0", healthy, screenOf(0, "DEGRADED", victim), wrong},
		{"a new group is pending", newGroup, screenOf(3, "PENDING", victim), right},
		{"an idle group awaits a new partition", idleGroup, screenOf(3, "PENDING", victim), unscored},
		{"a new group is healthy", newGroup, screenOf(0, "HEALTHY", nil), falseExit0},
		{"pending within a cure's wait", justCured, screenOf(3, "PENDING", nil), right},
		{"pending after it", longCured, screenOf(3, "PENDING", nil), falseAlarm},
		{"cause, group and fix", seen, screenOf(1, withFix, victim, 203), right},
		{"no fix", seen, screenOf(1, "BROKEN\nCause groups.exclude", victim, 203), wrong},
		{"a cause that was not planted besides", seen, screenOf(1, withFix, victim, 203, 301), wrong},
		{"the code without its finding", seen, screenOf(1, withFix+" MM2D-203", victim), wrong},
		{"no rows", seen, withoutRows, wrong},
		{"the victim is ticked", seen, screenOf(1, withFix, nil, 203), wrong},
		{"a bystander is marked", seen, screenOf(1, withFix, bothGroups, 203), wrong},
		{"exit code 0 beside the cause", seen, screenOf(0, withFix, victim, 203), falseExit0},
		{"a question although the input shows the cause", seen, screenOf(3, withQuestion, victim), wrong},
		{"a question where it does not", hidden, screenOf(3, withQuestion, victim), deciding},
		{"healthy after a missed round", hidden, screenOf(0, "HEALTHY", nil), falseExit0},
		{"healthy before a round has passed", tooEarly, screenOf(0, "HEALTHY", nil), unscored},
		{"an invented cause before a round has passed", tooEarly, screenOf(1, "BROKEN", victim, 113), wrong},
		{"healthy while no commit was due", traceless, screenOf(0, "HEALTHY", nil), unscored},
	})
}

func TestEstateCountsOnceWithItsWorstLook(t *testing.T) {
	at := func(g grade, isAfterCure bool) look {
		return look{moment: moment{isAfterCure: isAfterCure}, mark: mark{grade: g}}
	}
	var got tally
	got.add([]look{at(unscored, false), at(right, false), at(falseAlarm, true), at(falseAlarm, true)}, &healing{})
	got.add([]look{at(right, false), at(deciding, false)}, &healing{failure: "a new skip"})
	got.add([]look{at(right, false), at(falseExit0, false), at(falseExit0, false)}, nil)
	got.add([]look{at(unscored, false), at(right, true)}, nil)
	if want := (tally{scored: 3, right: 1, deciding: 1, falseExit0: 1, falseAlarm: 1, followed: 2, healed: 1}); got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func TestQuotaMayMarkEachGroupWhoseRecordsWait(t *testing.T) {
	const quota, text = "a quota lets a tenth of the traffic through", "DEGRADED\nFix Raise the quota"
	waiting, arrived := truthOf(quota, flows.Waits, 3*time.Minute, true), truthOf(quota, flows.Waits, 3*time.Minute, true)
	waiting.fates["booking"] = flows.Fate{HasBacklog: true}
	expectGrades(t, []gradeCase{
		{"marked while records wait", waiting, screenOf(3, text, []string{"billing", "booking"}, 114), right},
		{"ticked before the deadline", waiting, screenOf(3, text, []string{"billing"}, 114), right},
		{"marked although none waits", arrived, screenOf(3, text, []string{"billing", "booking"}, 114), wrong},
	})
}

func TestPartitionThatHasArrivedIsHistory(t *testing.T) {
	withBoth := func() truth {
		both := truthOf("a partition is added", flows.LacksOffset, 9*time.Minute, true)
		both.causes = append(both.causes, truthOf("the checkpoints topic is deleted", flows.NotRenewed, 9*time.Minute, true).causes...)
		return both
	}
	missing, arrived, alone := withBoth(), withBoth(), truthOf("a partition is added", flows.LacksOffset, 9*time.Minute, true)
	arrived.retireNewPartition()
	alone.retireNewPartition()
	onlyOther := screenOf(1, "BROKEN\nFix restart it", []string{"billing"}, 201)
	expectGrades(t, []gradeCase{
		{"the target lacks the partition", missing, onlyOther, wrong},
		{"the target has it", arrived, onlyOther, right},
		{"nothing else explains the missing offset", alone, screenOf(3, "UNKNOWN", []string{"billing"}), wrong},
	})
}

func TestGroupThatNoTaskHasMayBePending(t *testing.T) {
	pending := screenOf(3, "PENDING", nil).withState(answer.Pending)
	expectGrades(t, []gradeCase{
		{"until it is found", truthWith(flows.Fate{AwaitsDiscovery: true}), pending, right},
		{"after that", truthWith(flows.Fate{}), pending, falseAlarm},
	})
}

func TestOffsetBelowTheLogStartOutlastsItsCure(t *testing.T) {
	cured := func(isBelow bool) truth {
		after := truthWith(flows.Fate{Harm: flows.LacksOffset, IsBelowLogStart: isBelow})
		after.isAfterCure, after.causes = true, []presentCause{{Cause: flows.CauseNamed("a target topic has a shorter retention")}}
		return after
	}
	broken := screenOf(1, "BROKEN", []string{"billing"}, 309)
	expectGrades(t, []gradeCase{
		{"it is below", cured(true), broken, right},
		{"it is only missing", cured(false), broken, wrong},
	})
}

func TestOneOffIsAQuestion(t *testing.T) {
	oneOff, victim := truthWith(flows.Fate{Harm: flows.LacksOffset, IsOneOff: true}), []string{"billing"}
	expectGrades(t, []gradeCase{
		{"it is broken", oneOff, screenOf(1, "BROKEN", victim, 206), falseAlarm},
		{"it is passed", oneOff, screenOf(0, "HEALTHY", nil), falseExit0},
		{"it has no line", oneOff, screenOf(3, "DEGRADED", victim, 206).withState(answer.Unknown), wrong},
		{"it is pending", oneOff, screenOf(3, "PENDING", nil).withState(answer.Pending), right},
	})
}

func TestPrintedLineMustEndTheQuestion(t *testing.T) {
	notJudged := func(groups ...string) screen {
		s := screenOf(0, "HEALTHY", nil)
		for _, group := range groups {
			s.rows[group] = answer.Row{Case: answer.Case{Effect: answer.NotJudged}, State: answer.Neutral}
		}
		return s
	}
	for name, c := range map[string]struct {
		screen screen
		want   grade
	}{
		"it ends it":                 {notJudged("billing"), right},
		"it matches another group":   {notJudged("billing", "booking"), wrong},
		"the group comes back":       {screenOf(3, "PENDING", nil).withState(answer.Pending), falseAlarm},
		"the exit code is not 0 yet": {screenOf(3, "UNKNOWN", nil), falseAlarm},
	} {
		oneOff := truthWith(flows.Fate{Harm: flows.LacksOffset, IsOneOff: true})
		if got := oneOff.gradeAnswered(c.screen, func(group string) bool { return group == "billing" }); got.grade != c.want {
			t.Errorf("%s: %s (%s), want %s", name, got.grade, got.why, c.want)
		}
	}
}

func TestWaitMustEndIt(t *testing.T) {
	arriving, stranded := truthWith(flows.Fate{Harm: flows.LacksOffset, IsOneOff: true}), truthWith(flows.Fate{Harm: flows.LacksOffset, IsOneOff: true})
	stranded.stranded = map[string]bool{"billing": true}
	pending := func(text string) screen { return screenOf(3, "PENDING\nFix "+text, nil).withState(answer.Pending) }
	expectGrades(t, []gradeCase{
		{"the offset comes", arriving, pending("Wait."), right},
		{"it never comes", stranded, pending("Wait."), wrong},
		{"the screen also has the line", stranded, pending("Wait.\nOr " + oneOffReason), right},
	})
}

func TestOrdinaryOperationIsNoError(t *testing.T) {
	const text = " UNASSIGNED\nFix Wait"
	starting, replaced := truthWith(flows.Fate{}), truthOf("the source connector's worker is replaced", flows.Waits, 3*time.Minute, true)
	starting.isStarting = true
	expectGrades(t, []gradeCase{
		{"a start is an error", starting, screenOf(1, "BROKEN", nil), wrong},
		{"a start is pending", starting, screenOf(3, "PENDING", nil), unscored},
		{"a replaced worker is an error", replaced, screenOf(1, "BROKEN"+text, []string{"billing"}), wrong},
		{"a replaced worker is pending", replaced, screenOf(3, "PENDING"+text, []string{"billing"}), right},
	})
}

func TestDeletingATopicNeedsLostRecords(t *testing.T) {
	const deletion = " delete the checkpoints topic"
	policy := truthOf("the checkpoint connector loses its policy", flows.NotRenewed, time.Minute, true)
	recreated, victim := truthOf("a target topic is recreated", flows.Misses, time.Minute, true), []string{"billing"}
	expectGrades(t, []gradeCase{
		{"a setting is enough", policy, screenOf(1, "BROKEN\nFix replication.policy.class"+deletion, victim, 209), wrong},
		{"it is only an alternative", policy, screenOf(1, "BROKEN\nFix replication.policy.class\nOr"+deletion, victim, 209), right},
		{"records are lost", recreated, screenOf(1, "BROKEN\nFix replicate it again"+deletion, victim, 106), right},
	})
}

func TestGroupThatWasNeverSyncedIsOutOfScopeByTheFilter(t *testing.T) {
	never := truthOf("groups forgets a group", flows.LacksOffset|flows.NotRenewed, time.Minute, true)
	never.fates["billing"] = flows.Fate{Harm: flows.LacksOffset, IsLeftOut: true}
	never.acceptFilter()
	unnamed := screenOf(0, "HEALTHY", nil)
	delete(unnamed.rows, "billing")
	expectGrades(t, []gradeCase{
		{"it is named", never, screenOf(0, "HEALTHY", nil).withState(answer.Neutral), right},
		{"it is not", never, unnamed, wrong},
	})
}
