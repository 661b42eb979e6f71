package apply

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func TestRollbackRestoresOnlyUnchangedOffsets(t *testing.T) {
	w, l := appliedFixture(t)
	w.groups["full"].offsets[tp("a.t", 0)] = *at(58, 3, "")    // consumed
	w.groups["absent"].offsets[tp("a.t", 1)] = *at(99, -1, "") // changed by another client
	w.groups["half"].members = []string{"c at /h"}             // taken over by consumers
	delete(w.groups["pool"].offsets, tp("a.t", 0))             // deleted
	out, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if err != nil || out.Result != ResultPartial {
		t.Fatalf("%v %+v", err, out)
	}
	want := `absent classic: a.t-1=99/-1/""
full classic: a.t-0=58/3/"" a.t-1=6/-1/"" other-0=1/0/""
half consumer: a.t-0=65/-1/"" a.t-1=66/-1/""
pool share:
same classic: a.t-0=100/-1/"m"
`
	if w.state() != want {
		t.Errorf("%s", w.state())
	}
	by := map[string]GroupOutcome{}
	for _, g := range out.Groups {
		by[g.Group] = g
	}
	if g := by["half"]; g.State != StateRefused || g.Code != 701 || !slices.Equal(g.Members, []string{"c at /h"}) {
		t.Errorf("%+v", g)
	}
	if g := by["full"]; g.Partitions[0].State != StateUntouched || g.Partitions[0].Code != 702 || g.Partitions[1].State != StateWritten {
		t.Errorf("%+v", g)
	}
	if s := out.Summary.Partitions; s.Untouched != 3 || s.Refused != 2 {
		t.Errorf("%+v", s)
	}
}

// TestResumeRefusesGroupChangedAfterCrash: the offset is neither the original nor the planned one.
func TestResumeRefusesGroupChangedAfterCrash(t *testing.T) {
	w, p := newFixture()
	w.crashPoint.at, w.crashPoint.after = 9, true // the commit of "full"
	j := &memJournal{crashPoint: w.crashPoint}
	if !crashes(func() { _, _ = Run(t.Context(), p, w, nil, j, testOptions()) }) || w.crashPoint.log[8] != "commit full" {
		t.Fatalf("%v", w.crashPoint.log)
	}
	w.crashPoint.at = 0
	w.groups["full"].offsets[tp("a.t", 0)] = *at(57, 3, "")
	w.groups["absent"].offsets[tp("a.t", 0)] = *at(39, -1, "")
	j2, l, err := j.reopen(t, w.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	out, err := Resume(t.Context(), l, w, nil, j2, testOptions())
	if err != nil || out.Result != ResultPartial {
		t.Fatalf("%v %+v", err, out)
	}
	for _, i := range []int{0, 1} {
		if g := out.Groups[i]; g.State != StateRefused || g.Code != 702 || !strings.Contains(g.Reason, "neither") {
			t.Errorf("%+v", g)
		}
	}
	if g := out.Groups[2]; g.State != StateWritten {
		t.Errorf("%+v", g)
	}
}

// TestResumeOfFinishedRunWritesNothing: the run is reported as finished, whoever has advanced its offsets since.
func TestResumeOfFinishedRunWritesNothing(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*fakeTarget)
		moved  int
		says   string // message for the first moved offset
	}{
		{"nothing moved", func(*fakeTarget) {}, 0, ""},
		{"consumers went on and left", func(w *fakeTarget) { w.groups["full"].offsets[tp("a.t", 0)] = *at(60, 3, "") }, 1, "has since moved to 60 (epoch 3): the offset advanced and has a leader epoch"},
		{"consumers read", func(w *fakeTarget) {
			w.groups["full"].offsets[tp("a.t", 0)] = *at(60, 3, "")
			w.groups["full"].members = []string{"c at /h"}
		}, 1, "its consumers have taken over; the offset is now 60"},
		{"consumers of a group that was right already", func(w *fakeTarget) {
			w.groups["same"].offsets[tp("a.t", 0)] = *at(101, 3, "")
			w.groups["same"].members = []string{"c at /h"}
		}, 1, "its consumers have taken over; the offset is now 101"},
		{"consumers that have not committed yet", func(w *fakeTarget) {
			w.groups["same"].members, w.groups["full"].members = []string{"c at /h"}, []string{"c at /h"}
		}, 0, ""},
		{"what was right already", func(w *fakeTarget) { w.groups["same"].offsets[tp("a.t", 0)] = *at(120, 3, "") }, 1, "has since moved to 120"},
		{"two groups", func(w *fakeTarget) {
			w.groups["half"].offsets[tp("a.t", 1)] = *at(67, 3, "")
			w.groups["absent"].offsets[tp("a.t", 0)] = *at(44, 3, "")
		}, 2, "has since moved to 44"},
	} {
		w, p := newFixture()
		j := &memJournal{crashPoint: w.crashPoint}
		if out, err := Run(t.Context(), p, w, nil, j, testOptions()); err != nil || out.Result != ResultDone || out.AlreadyCompleted {
			t.Fatalf("%v %+v", err, out)
		}
		tt.change(w)
		j2, l, err := j.reopen(t, w.crashPoint)
		if err != nil {
			t.Fatal(err)
		}
		was, writes := w.state(), len(w.writes)
		o := testOptions()
		o.Sleep = func(context.Context, time.Duration) error {
			t.Errorf("%s: waits although nothing is to be written", tt.name)
			return nil
		}
		out, err := Resume(t.Context(), l, w, nil, j2, o)
		if err != nil || out.Result != ResultDone || !out.AlreadyCompleted || w.state() != was || len(w.writes) != writes {
			t.Fatalf("%s: %v %+v", tt.name, err, out)
		}
		var moved []string
		for _, g := range out.Groups {
			for _, r := range g.Partitions {
				if r.ChangedSinceWrite {
					moved = append(moved, r.Remark)
				}
			}
		}
		if len(moved) != tt.moved || tt.moved > 0 && !strings.HasPrefix(moved[0], tt.says) {
			t.Errorf("%s: %q", tt.name, moved)
		}
	}
}

func TestResumeAfterConsumersStarted(t *testing.T) {
	for _, tt := range []struct {
		now   *plan.CommittedOffset
		state State
		group State
	}{
		{at(55, -1, "kept"), StateWritten, StateWritten},
		{at(60, 3, ""), StateUnknown, StateUnknown},
		{at(5, 2, "old"), StateRefused, StatePartlyWritten},
	} {
		w, p := newFixture()
		w.crashPoint.at, w.crashPoint.after = 9, true // the commit of "full"
		j := &memJournal{crashPoint: w.crashPoint}
		crashes(func() { _, _ = Run(t.Context(), p, w, nil, j, testOptions()) })
		w.crashPoint.at = 0
		w.groups["full"].members = []string{"c at /h"}
		w.groups["full"].offsets[tp("a.t", 0)] = *tt.now
		j2, l, err := j.reopen(t, w.crashPoint)
		if err != nil {
			t.Fatal(err)
		}
		out, err := Resume(t.Context(), l, w, nil, j2, testOptions())
		if err != nil {
			t.Fatal(err)
		}
		if g := out.Groups[1]; g.State != tt.group || g.Partitions[0].State != tt.state || g.Partitions[1].State != StateWritten {
			t.Errorf("%+v: %+v", tt.now, g)
		}
		// On a second resume, offsets that the journal records as verified are not checked again.
		j3, l, err := j2.reopen(t, w.crashPoint)
		if err != nil {
			t.Fatal(err)
		}
		w.groups["full"].offsets[tp("a.t", 1)] = *at(99, 3, "")
		if out, err = Resume(t.Context(), l, w, nil, j3, testOptions()); err != nil || out.Groups[1].Partitions[1].State != StateWritten {
			t.Errorf("%v %+v", err, out.Groups[1])
		}
	}
}

func TestResumeOfExpiredPlanOnlyReadsBack(t *testing.T) {
	w, p := newFixture()
	w.crashPoint.at, w.crashPoint.after = 9, true
	j := &memJournal{crashPoint: w.crashPoint}
	crashes(func() { _, _ = Run(t.Context(), p, w, nil, j, testOptions()) })
	w.crashPoint.at = 0
	j2, l, err := j.reopen(t, w.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	before := w.state()
	o := testOptions()
	o.Now = func() time.Time { return clock.Add(2 * time.Hour) }
	out, err := Resume(t.Context(), l, w, nil, j2, o)
	if err != nil || out.Result != ResultPartial || w.state() != before {
		t.Fatalf("%v %+v", err, out)
	}
	if s := out.Summary.Groups; s.Written != 2 || s.Refused != 3 || s.AlreadyCorrect != 1 {
		t.Errorf("%+v", s)
	}
	if g := out.Groups[2]; g.Code != 702 || !strings.Contains(g.Reason, "ago") {
		t.Errorf("%+v", g)
	}
}
