package render

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// terminalRun plays the events of a move on a terminal of 80 columns.
type terminalRun struct {
	Checklist
	move     *history.Move
	wave     *history.Wave
	screen   strings.Builder
	progress string
	now      time.Time
}

func newTerminalRun(groups int) *terminalRun {
	r := &terminalRun{now: time.Date(2027, 1, 1, 10, 0, 0, 0, time.UTC)}
	r.Checklist = Checklist{Out: &r.screen, HistoryDir: history.DefaultDir, Quiet: 10 * time.Second, Progress: func(line string) { r.progress = line }}
	r.Screen = term.Screen{TTY: true, Width: 80}
	r.move = &history.Move{From: plan.Cluster{Alias: "a"}, To: plan.Cluster{Alias: "b"}}
	r.wave = &history.Wave{Name: "all", Moves: []*history.Move{r.move}}
	for i := range groups {
		topic := fmt.Sprintf("topic-%03d", i)
		r.move.Groups = append(r.move.Groups, history.GroupMove{ID: fmt.Sprintf("app-%03d", i), Topics: []string{"a." + topic, topic}})
		r.move.Topics = append(r.move.Topics, history.TopicMove{Topic: topic, TargetTopic: "a." + topic})
	}
	return r
}

// play returns what an event adds to the screen.
func (r *terminalRun) play(e cutover.Event) string {
	before := r.screen.Len()
	e.Wave, e.Time = r.wave, r.now
	r.Print(e)
	return r.screen.String()[before:]
}

func (r *terminalRun) wait(seconds time.Duration, kind cutover.WaitKind, names ...string) string {
	r.now = r.now.Add(seconds * time.Second)
	return r.play(cutover.Event{Kind: cutover.EventWaiting, Waits: []cutover.Wait{{Kind: kind, Names: names}}})
}

func wantText(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestFailoverOf600Groups(t *testing.T) {
	r := newTerminalRun(600)
	r.move.From.Lost = true
	r.move.LastLag = &history.LastKnownLag{Time: r.now, Offsets: 40}
	r.move.Offsets = &history.Offsets{
		Partitions: 1200, Written: 1100, MaxDuplicates: 30, IsFromLostSource: true,
		MaxUnrecordedDuplicates: new(int64(9000)), SavedAt: r.now, Missing: loss.Count{Min: 7, Max: 7},
		Evidence: plan.EvidenceCounts{Proved: 590, Bounded: 600, Assumed: 10}, SkipConditions: []string{"the order was not kept"},
	}
	r.play(cutover.Event{Kind: cutover.EventChecked})
	r.wait(20, cutover.WaitQuiet)
	r.play(cutover.Event{Kind: cutover.EventQuiet, Offsets: r.move.Offsets, Precautions: &cutover.Precautions{FlowToStop: "a->b"}})
	r.move.Times.Written = r.now
	r.play(cutover.Event{Kind: cutover.EventWritten, Reminder: &cutover.Precautions{FlowToStop: "a->b"}})
	r.play(cutover.Event{Kind: cutover.EventRemaining, Tasks: []cutover.Task{{Kind: history.TaskStopFlow}}})
	r.wait(1, cutover.WaitResume, r.move.GroupIDs()...)
	wantText(t, r.progress, "waiting for consumers to start: app-000, app-001 and 598 more")
	r.move.Times.Finished = r.now
	r.PrintSummary(&Report{
		Waves:          []*history.Wave{r.wave},
		RunCommand:     func(*history.Wave, ...string) string { return "mm2doctor cutover run all" },
		CompareCommand: func(...string) string { return "mm2doctor compare" },
		StatusCommand:  "mm2doctor cutover status",
	}, "waves/all.html")
	golden.Check(t, "testdata/failover-600.txt", []byte(r.screen.String()))
}

func TestContinuedFailoverSaysStopBeforeStart(t *testing.T) {
	r := newTerminalRun(1)
	r.move.From.Lost, r.move.Offsets = true, &history.Offsets{Written: 2}
	r.play(cutover.Event{Kind: cutover.EventWritten, Reminder: &cutover.Precautions{FlowToStop: "a->b"}})
	r.play(cutover.Event{Kind: cutover.EventRemaining, Tasks: []cutover.Task{{Kind: history.TaskStopFlow}}})
	wantText(t, r.screen.String(), `ok   2 offsets written to "b" and read back
YOU  First stop these, and keep them stopped:
     - any producers and consumers that still run on "a"
     - any mm2doctor watch or follow: none is seen to read mm2doctor-cutover
     - MirrorMaker 2 (a->b), which could change offsets and append old records
YOU  Start your consumers now on "b", then the producers.
     subscribe app-000: a.topic-000, topic-000
`)
}

func TestTerminalPrintsAWaitOnceItHasLasted(t *testing.T) {
	r := newTerminalRun(2)
	wantText(t, r.wait(0, cutover.WaitResume, "billing", "crm"), "")
	wantText(t, r.wait(29, cutover.WaitResume, "crm"), "")
	wantText(t, r.wait(1, cutover.WaitResume, "crm"), `wait These groups have not joined or committed on "b" yet: crm. Start them. Or,
     to stop waiting, run the same command again with --accept resumed.
`)
	wantText(t, r.wait(600, cutover.WaitResume, "crm"), "")
	wantText(t, r.progress, "waiting for consumers to start: crm")
}

func TestTerminalAsksAtOnce(t *testing.T) {
	r := newTerminalRun(2)
	wantText(t, r.wait(0, cutover.WaitConsumers, "billing", "crm"),
		"YOU  Stop the consumers on \"a\". These groups still have members: billing, crm\n")
	wantText(t, r.wait(10, cutover.WaitConsumers, "crm"), "")
}

func TestLogHasEachWaitWithItsTime(t *testing.T) {
	r := newTerminalRun(2)
	r.Screen = term.Screen{Width: 120}
	wantText(t, r.wait(5, cutover.WaitQuiet),
		"10:00:05Z wait quiet        The applications appear to be stopped. Waiting 10 s to confirm that they stay stopped.\n")
}

// A group that followed the rule would not read c.audit.
func TestSubscriptionsAreListedUnlessOneRuleCoversThem(t *testing.T) {
	subscriptions := []cutover.Subscription{
		{Groups: []string{"billing"}, Topics: []string{"a.orders", "orders"}},
		{Groups: []string{"crm"}, Topics: []string{"a.audit", "audit", "c.audit"}},
	}
	got := strings.Join(describeSubscriptions(subscriptions, "a", true, Options{}), "; ")
	wantText(t, got, "billing: a.orders, orders; crm: a.audit, audit, c.audit")
}

func TestDuplicatesOfAFailoverHaveNoLimitThatLooksLikeAnEstimate(t *testing.T) {
	sum := &history.Offsets{MaxDuplicates: 2260, IsFromLostSource: true, MaxUnrecordedDuplicates: new(int64(0))}
	sum.DuplicateParts.Lag, sum.DuplicateParts.UncountedLag = 2260, 2260
	wantText(t, describePlannedDuplicates(sum, "b"), `unknown; at most the lag on "b", 2,260 offsets`)

	fromState := &history.Offsets{IsFromLostSource: true, MaxUnrecordedDuplicates: new(int64(41229))}
	wantText(t, describePlannedDuplicates(fromState, "b"), "what was consumed since then")
	fromState.MaxDuplicates, fromState.PossibleRepeats = 57522, 54794
	wantText(t, describePlannedDuplicates(fromState, "b"), "0-2,728, plus what was consumed since then, and any records that were replicated twice")
	fromState.MaxDuplicates, fromState.PossibleRepeats = 72, 70
	wantText(t, describePlannedDuplicates(fromState, "b"), "0-72, plus what was consumed since then")
}

func TestFailoverThatReversesAMigrationPrintsItsWayBack(t *testing.T) {
	r := newTerminalRun(1)
	earlier := history.Times{Written: r.now.Add(-time.Hour), Finished: r.now.Add(-time.Hour)}
	first := &history.Move{From: r.move.To, To: r.move.From, Groups: r.move.Groups, Times: earlier}
	migration := &history.Wave{Flow: "b->a", Moves: []*history.Move{first}}
	r.wave.Flow, r.move.From.Lost, r.move.Times = "a->b", true, history.Times{Written: r.now, Finished: r.now}
	report := &Report{
		AllWaves:       []*history.Wave{migration, r.wave},
		RunCommand:     func(_ *history.Wave, flags ...string) string { return "run " + strings.Join(flags, " ") },
		CompareCommand: func(...string) string { return "compare" },
		StatusCommand:  "status",
	}
	var commands []string
	for _, f := range report.closingFields(r.wave, "") {
		commands = append(commands, f.Command)
	}
	wantText(t, strings.Join(commands, "; "), "run --reverse; status")
}
