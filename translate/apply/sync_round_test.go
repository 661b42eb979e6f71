package apply

import (
	"context"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// syncRoundFixture has the groups absent, full and half, written one at a time. MirrorMaker 2's checkpoint of a.t-0 is 30 for each.
type syncRoundFixture struct {
	target *fakeTarget
	plan   *plan.Plan
	waited time.Duration
	// onWait, if not nil, runs during each wait after the writes.
	onWait func()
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
	o := testOptions()
	o.BatchSize, o.IdleCheckDuration = 1, -1
	o.Sleep = func(_ context.Context, d time.Duration) error {
		if f.waited += d; f.onWait != nil {
			f.onWait()
		}
		return nil
	}
	journal := &memJournal{crashPoint: f.target.crashPoint}
	out, err := Run(t.Context(), f.plan, f.target, nil, journal, o)
	if err != nil {
		t.Fatal(err)
	}
	return out, journal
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
	}{
		"nothing changes": {func(*syncRoundFixture) {}, 55},
		"a consumer commits": {func(f *syncRoundFixture) {
			f.target.groups["full"].offsets[tp("a.t", 0)] = *at(31, 3, "")
		}, 31},
		"the group has members": {func(f *syncRoundFixture) {
			f.lower("full")
			f.target.groups["full"].members = []string{"app"}
		}, 30},
	} {
		f := newSyncRoundFixture()
		f.afterLastWrite(func() { c.change(f) })
		f.apply(t)
		if got := f.offsetOf("full"); got != c.want || f.waited != 0 {
			t.Errorf("%s: offset %d after %s, want %d at once", name, got, f.waited, c.want)
		}
	}
}
