package apply

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
)

func TestAnApplyWaitsOnlyForWhatItDoesNotKnow(t *testing.T) {
	for name, c := range map[string]struct {
		planReadAt time.Time
		areQuiet   bool
		want       time.Duration
	}{
		"a plan from a file":      {want: 10 * time.Second},
		"planning took some time": {planReadAt: clock.Add(-3 * time.Second), want: 7 * time.Second},
		"the prompt took long":    {planReadAt: clock.Add(-time.Minute), want: 5 * time.Second},
		"the commits are old":     {planReadAt: clock, areQuiet: true},
	} {
		w, p := newFixture()
		o, waited := testOptions(), time.Duration(0)
		o.PlanReadAt, o.AreQuiet = c.planReadAt, func(context.Context, []string) bool { return c.areQuiet }
		o.Sleep = func(_ context.Context, d time.Duration) error {
			waited += d
			return nil
		}
		if _, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, o); err != nil || w.state() != planned {
			t.Errorf("%s: %v\n%s", name, err, w.state())
		}
		if waited != c.want {
			t.Errorf("%s: waited %s, want %s", name, waited, c.want)
		}
	}
}

func TestACommitWhileTheTimesAreReadIsRefused(t *testing.T) {
	w, p := newFixture()
	o := testOptions()
	o.AreQuiet = func(context.Context, []string) bool {
		w.groups["full"].offsets[tp("a.t", 0)] = *at(9, 2, "")
		return true
	}
	out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, o)
	if err != nil {
		t.Fatal(err)
	}
	g := out.Groups[slices.IndexFunc(out.Groups, func(g GroupOutcome) bool { return g.Group == "full" })]
	if g.Code != codes.CommitsWithoutMembers {
		t.Errorf("code %s, want MM2D-708", g.Code)
	}
}

func TestACommitSinceAFreshPlanIsRefusedAtOnce(t *testing.T) {
	w, p := newFixture()
	p.Groups = p.Groups[1:2]
	p.SetDigest()
	w.groups["full"].offsets[tp("a.t", 0)] = *at(9, 2, "")
	o := testOptions()
	o.PlanReadAt = clock
	o.Sleep = func(context.Context, time.Duration) error {
		t.Error("it waits although every group is refused")
		return nil
	}
	out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, o)
	if err != nil || out.Groups[0].Code != codes.CommitsWithoutMembers {
		t.Errorf("%+v, %v; want MM2D-708", out, err)
	}
}

func TestACommitThatIsReplacedDuringTheQuietPeriodIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, p := newFixture()
		o, begun := testOptions(), time.Now()
		o.Sleep = nil
		w.beforeRead = func(int) {
			commit := at(5, 2, "old")
			if time.Since(begun)/time.Second == 4 {
				commit = at(3, 2, "")
			}
			w.groups["full"].offsets[tp("a.t", 0)] = *commit
		}
		out, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, o)
		if err != nil || out.Groups[1].Code != codes.CommitsWithoutMembers || out.Groups[0].State != StateWritten {
			t.Errorf("%+v, %v; want MM2D-708 for full alone", out, err)
		}
	})
}
