package apply

import (
	"context"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// syncRoundFixture has the groups absent, full and half, written one at a time. MirrorMaker 2's checkpoint of a.t-0 is 30 for each.
type syncRoundFixture struct {
	target *fakeTarget
	plan   *plan.Plan
	waited time.Duration
	// onWait, if not nil, runs during each wait after the writes.
	onWait    func()
	waitError error
}

func newSyncRoundFixture() *syncRoundFixture {
	w, p := newFixture()
	p.Groups = p.Groups[:3]
	for i := range p.Groups {
		p.Groups[i].Rows[0].MM2Offset = new(int64(30))
	}
	return &syncRoundFixture{target: w, plan: p}
}

func (f *syncRoundFixture) offsetOf(group string) int64 {
	return f.target.groups[group].offsets[tp("a.t", 0)].Offset
}

func (f *syncRoundFixture) lower(group string) {
	f.target.groups[group].offsets[tp("a.t", 0)] = *at(30, -1, "")
}

// afterLastWrite runs change once, just before the last group is read back.
func (f *syncRoundFixture) afterLastWrite(change func()) {
	f.target.beforeRead = func(int) {
		if f.offsetOf("half") == 65 {
			f.target.beforeRead = nil
			change()
		}
	}
}

func (f *syncRoundFixture) apply(t *testing.T) (*Outcome, *memJournal) {
	t.Helper()
	f.plan.SetDigest()
	journal := &memJournal{crashPoint: f.target.crashPoint}
	out, err := Run(t.Context(), f.plan, f.target, nil, journal, f.options())
	if err != nil {
		t.Fatal(err)
	}
	return out, journal
}

func (f *syncRoundFixture) resume(t *testing.T, journal *memJournal) *Outcome {
	t.Helper()
	journal, contents, err := journal.reopen(t, f.target.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	out, err := Resume(t.Context(), contents, f.target, nil, journal, f.options())
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func (f *syncRoundFixture) options() Options {
	o := testOptions()
	o.BatchSize, o.IdleCheckDuration = 1, -1
	o.Sleep = func(_ context.Context, d time.Duration) error {
		if f.waited += d; f.onWait != nil {
			f.onWait()
		}
		return f.waitError
	}
	return o
}

// beforeSecondWrite runs change once, between the last read of the wait and the check before the second write.
func (f *syncRoundFixture) beforeSecondWrite(change func()) {
	f.onWait = func() {
		check := f.target.readings + 2
		f.target.beforeRead = func(reading int) {
			if reading == check {
				change()
			}
		}
	}
}

func TestOffsetsThatASyncUnderWayLowersAreWrittenAgain(t *testing.T) {
	f := newSyncRoundFixture()
	f.afterLastWrite(func() { f.lower("absent") }) // after its own read-back
	f.onWait = func() {
		if f.waited == syncRoundLull { // the round goes on
			f.lower("half")
		}
	}
	out, journal := f.apply(t)

	if want := (StateCounts{Written: 6}); out.Result != ResultDone || out.Summary.Partitions != want {
		t.Errorf("%s, %+v; want done, %+v", out.Result, out.Summary.Partitions, want)
	}
	if f.offsetOf("absent") != 40 || f.offsetOf("half") != 65 || f.waited != 2*syncRoundLull {
		t.Errorf("after %s:\n%s", f.waited, f.target.state())
	}

	// A rollback leaves what MirrorMaker 2 has committed.
	_, contents, err := journal.reopen(t, f.target.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	out, err = Rollback(t.Context(), contents, f.target, &memJournal{crashPoint: f.target.crashPoint}, testOptions())
	if err != nil || out.Result != ResultDone || f.offsetOf("absent") != 30 || f.offsetOf("full") != 5 || f.offsetOf("half") != 30 {
		t.Errorf("%+v, %v\n%s", out, err, f.target.state())
	}
}

func TestAnOffsetThatIsLoweredTwiceIsReported(t *testing.T) {
	f := newSyncRoundFixture()
	f.target.beforeRead = func(int) {
		if f.offsetOf("full") == 55 {
			f.lower("full")
		}
	}
	out, _ := f.apply(t)
	if want := (StateCounts{Written: 5, Differs: 1}); out.Result != ResultPartial || out.Summary.Partitions != want {
		t.Errorf("%s, %+v; want partial, %+v", out.Result, out.Summary.Partitions, want)
	}
	if code := out.Groups[1].Partitions[0].Code; code != codes.WillBeOverwritten {
		t.Errorf("code %s, want %s", code, codes.WillBeOverwritten)
	}
}

func TestOnlyOffsetsThatMirrorMakerLoweredAreWrittenAgain(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*syncRoundFixture)
		want   int64
		result string
	}{
		"nothing changes": {func(*syncRoundFixture) {}, 55, ResultDone},
		"a consumer commits": {func(f *syncRoundFixture) {
			f.target.groups["full"].offsets[tp("a.t", 0)] = *at(31, 3, "")
		}, 31, ResultPartial},
		"the offset is deleted": {func(f *syncRoundFixture) { delete(f.target.groups["full"].offsets, tp("a.t", 0)) }, 0, ResultPartial},
		"the group has members": {func(f *syncRoundFixture) {
			f.lower("full")
			f.target.groups["full"].members = []string{"app"}
		}, 30, ResultPartial},
	} {
		f := newSyncRoundFixture()
		f.afterLastWrite(func() { c.change(f) })
		out, _ := f.apply(t)
		if got := f.offsetOf("full"); got != c.want || out.Result != c.result || f.waited != 0 {
			t.Errorf("%s: %s with offset %d after %s, want %s with %d at once", name, out.Result, got, f.waited, c.result, c.want)
		}
	}
}

func TestTheSecondWriteOfAResumedRunChecksTheGroup(t *testing.T) {
	for name, c := range map[string]struct {
		commit *plan.CommittedOffset
		want   int64
		result string
	}{
		"nobody else commits": {at(30, -1, ""), 65, ResultDone},
		"a consumer commits":  {at(33, 3, ""), 33, ResultPartial},
	} {
		f := newSyncRoundFixture()
		f.target.writeError = func(_, group string, _ kafka.TopicPartition) (error, bool) {
			if group == "half" {
				return kafka.ErrorCode(30), false
			}
			return nil, false
		}
		_, journal := f.apply(t)
		f.target.writeError = nil
		f.afterLastWrite(func() { f.lower("half") })
		f.beforeSecondWrite(func() { f.target.groups["half"].offsets[tp("a.t", 0)] = *c.commit })
		if out := f.resume(t, journal); out.Result != c.result || out.AlreadyCompleted || f.offsetOf("half") != c.want {
			t.Errorf("%s: %+v\n%s", name, out, f.target.state())
		}
	}
}

func TestAnInterruptDoesNotHideALoweredOffset(t *testing.T) {
	f := newSyncRoundFixture()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	f.afterLastWrite(func() {
		f.lower("full")
		interrupt()
	})
	f.waitError = context.Canceled
	f.plan.SetDigest()
	journal := &memJournal{crashPoint: f.target.crashPoint}
	first, err := Run(ctx, f.plan, f.target, nil, journal, f.options())
	if err != nil || first.Result != ResultPartial || len(first.ResumeCommands) != 1 {
		t.Fatalf("%+v, %v; want partial, with a command to resume", first, err)
	}
	if resumed := f.resume(t, journal); resumed.Result != ResultDone || f.offsetOf("full") != 55 {
		t.Errorf("resumed: %s\n%s", resumed.Result, f.target.state())
	}
}

func TestResumeAfterAKillNeverAcceptsALoweredOffset(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*syncRoundFixture)
		want   int64
		result string
	}{
		"by MirrorMaker 2": {func(f *syncRoundFixture) { f.lower("full") }, 55, ResultDone},
		"by a consumer": {func(f *syncRoundFixture) {
			f.target.groups["full"].offsets[tp("a.t", 0)] = *at(31, 3, "")
		}, 31, ResultPartial},
		"and the consumers have started": {func(f *syncRoundFixture) {
			f.lower("full")
			f.target.groups["full"].members = []string{"app"}
		}, 30, ResultPartial},
	} {
		f := newSyncRoundFixture()
		f.afterLastWrite(func() { panic(crash{}) })
		f.plan.SetDigest()
		journal := &memJournal{crashPoint: f.target.crashPoint}
		if !crashes(func() { _, _ = Run(t.Context(), f.plan, f.target, nil, journal, f.options()) }) {
			t.Fatal("the run was not killed")
		}
		c.change(f)
		if out := f.resume(t, journal); out.Result != c.result || f.offsetOf("full") != c.want {
			t.Errorf("%s: %s, want %s\n%s", name, out.Result, c.result, f.target.state())
		}
	}
}

func TestResumeOfAFinishedRunReportsLowerOffsets(t *testing.T) {
	for name, change := range map[string]func(*syncRoundFixture){
		"MirrorMaker 2":    func(f *syncRoundFixture) { f.lower("full") },
		"a tool":           func(f *syncRoundFixture) { f.target.groups["full"].offsets[tp("a.t", 1)] = *at(2, -1, "") },
		"a rollback":       func(f *syncRoundFixture) { f.target.groups["full"].offsets[tp("a.t", 0)] = *at(5, 2, "old") },
		"a deleted offset": func(f *syncRoundFixture) { delete(f.target.groups["full"].offsets, tp("a.t", 0)) },
	} {
		f := newSyncRoundFixture()
		_, journal := f.apply(t)
		change(f)
		before := f.target.state()
		out := f.resume(t, journal)
		if want := (StateCounts{Written: 5, Differs: 1}); out.Result != ResultPartial || out.Summary.Partitions != want {
			t.Errorf("%s: %s, %+v; want partial, %+v", name, out.Result, out.Summary.Partitions, want)
		}
		if f.target.state() != before {
			t.Errorf("%s: it wrote:\n%s", name, f.target.state())
		}
	}
}

func TestAnOffsetThatWasAlreadyCorrectIsReportedIfItIsLowered(t *testing.T) {
	f := newSyncRoundFixture()
	row := &f.plan.Groups[1].Rows[0]
	row.Action, row.CurrentCommit = plan.ActionAlreadyCorrect, at(55, -1, "kept")
	f.target.groups["full"].offsets[tp("a.t", 0)] = *row.CurrentCommit
	f.afterLastWrite(func() { f.lower("full") })
	out, journal := f.apply(t)
	if _, _, err := journal.reopen(t, f.target.crashPoint); err != nil || out.Result != ResultPartial || out.Summary.Partitions.Differs != 1 {
		t.Errorf("%s, %v\n%s", out.Result, err, f.target.state())
	}
}

func TestAnOffsetThatIsLoweredJustBeforeTheSecondWriteIsReported(t *testing.T) {
	f := newSyncRoundFixture()
	f.plan.Groups[1].Rows[1].MM2Offset = new(int64(31))
	f.afterLastWrite(func() { f.lower("full") })
	f.beforeSecondWrite(func() { f.target.groups["full"].offsets[tp("a.t", 1)] = *at(31, -1, "") })
	out, _ := f.apply(t)
	if want := (StateCounts{Written: 5, Differs: 1}); out.Summary.Partitions != want || f.offsetOf("full") != 55 {
		t.Errorf("%+v, want %+v\n%s", out.Summary.Partitions, want, f.target.state())
	}
}

func TestARefusedSecondWriteLeavesTheFirstResults(t *testing.T) {
	f := newSyncRoundFixture()
	f.plan.Options.AllOrNothing = true
	f.afterLastWrite(func() { f.lower("full") })
	f.beforeSecondWrite(func() { f.target.groups["full"].members = []string{"app"} })
	out, journal := f.apply(t)
	if want := (StateCounts{Written: 2, Differs: 1}); out.Summary.Groups != want || len(out.RollbackCommands) != 1 {
		t.Errorf("%+v, want %+v and a rollback command", out, want)
	}
	_, contents, err := journal.reopen(t, f.target.crashPoint)
	if full := &f.plan.Groups[1]; err != nil || contents.HasCommitted(full, &full.Rows[0]) || !contents.HasCommitted(full, &full.Rows[1]) {
		t.Errorf("%v; the journal must show only the second offset of full as committed:\n%s", err, &journal.b)
	}
}

func TestAConsumerThatMirrorMakerHidesIsNotOverwritten(t *testing.T) {
	f := newSyncRoundFixture()
	f.afterLastWrite(func() {
		f.target.groups["half"].offsets[tp("a.t", 0)] = *at(12, 3, "")
		f.target.beforeRead = func(int) {
			f.target.beforeRead = nil
			f.lower("half")
		}
	})
	if out, _ := f.apply(t); out.Result != ResultPartial || f.offsetOf("half") != 30 {
		t.Errorf("%s, want partial\n%s", out.Result, f.target.state())
	}
}

func TestAnOffsetThatMirrorMakerRaisesToThePlannedOneIsNoFault(t *testing.T) {
	f := newSyncRoundFixture()
	f.afterLastWrite(func() { f.lower("half") })
	f.onWait = func() { f.target.groups["half"].offsets[tp("a.t", 0)] = *at(65, -1, "") }
	out, _ := f.apply(t)
	if want := (StateCounts{Written: 6}); out.Result != ResultDone || out.Summary.Partitions != want {
		t.Errorf("%s, %+v; want done, %+v", out.Result, out.Summary.Partitions, want)
	}
}

func TestTheOutcomeCountsWhatALateSyncMayStillLower(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*syncRoundFixture)
		want    int64
	}{
		"its commits have yet to come": {func(*syncRoundFixture) {}, (40 - 30) + (55 - 30) + (65 - 30)},
		"one came before the write":    {func(f *syncRoundFixture) { f.lower("half") }, (40 - 30) + (55 - 30)},
		"one came after the write":     {func(f *syncRoundFixture) { f.afterLastWrite(func() { f.lower("full") }) }, (40 - 30) + (65 - 30)},
	} {
		f := newSyncRoundFixture()
		for i := range f.plan.Groups {
			f.plan.Groups[i].Rows[0].DueCheckpoints = []int64{30}
		}
		c.prepare(f)
		if out, _ := f.apply(t); out.Result != ResultDone || out.LateSync.MaxDuplicates != c.want {
			t.Errorf("%s: %s, %+v; want done, with up to %d", name, out.Result, out.LateSync, c.want)
		}
	}
}
