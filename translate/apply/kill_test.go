package apply

import (
	"errors"
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
)

// crashes runs f and reports whether it panicked with a crash.
func crashes(f func()) (died bool) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case crash:
			died = true
		default:
			panic(r)
		}
	}()
	f()
	return false
}

type crashMode struct {
	name  string
	after bool
	torn  float64
}

var crashModes = []crashMode{{"before", false, 0}, {"after", true, 0}, {"torn early", false, 0.1}, {"torn", false, 0.5}, {"torn late", false, 0.97}, {"torn at the line end", false, 1}}

// steps counts the steps of a complete run.
func steps(t *testing.T) int {
	w, p := newFixture()
	if _, err := Run(t.Context(), p, w, nil, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil {
		t.Fatal(err)
	}
	if w.state() != planned {
		t.Fatalf("without a death:\n%s", w.state())
	}
	return w.n
}

// TestKilledAtEveryStep kills a run before and after each step takes effect, and in the middle of each journal line. It then resumes the
// run and rolls it back.
func TestKilledAtEveryStep(t *testing.T) {
	total := steps(t)
	if total < 20 {
		t.Fatalf("only %d steps", total)
	}
	wrote, nothing := 0, 0
	for k := 1; k <= total; k += pace.Size(3, 1) {
		for _, b := range crashModes {
			for _, resume := range []bool{true, false} {
				name := fmt.Sprintf("step %d, %s, resume %v", k, b.name, resume)
				w, p := newFixture()
				before := w.state()
				w.crashPoint.at, w.crashPoint.after, w.crashPoint.torn = k, b.after, b.torn
				j := &memJournal{crashPoint: w.crashPoint}
				if !crashes(func() { _, _ = Run(t.Context(), p, w, nil, j, testOptions()) }) {
					t.Fatalf("%s: lived", name)
				}
				w.crashPoint.at = 0
				j2, l, err := j.reopen(t, w.crashPoint)
				if errors.Is(err, ErrNoJournalHeader) {
					if w.state() != before {
						t.Errorf("%s: no header, and yet:\n%s", name, w.state())
					}
					nothing++
					continue
				}
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				if resume {
					out, err := Resume(t.Context(), l, w, nil, j2, testOptions())
					if err != nil || out.Result != ResultDone {
						t.Fatalf("%s: resume: %v %+v", name, err, out)
					}
					if w.state() != planned {
						t.Errorf("%s: after resume:\n%s", name, w.state())
					}
					if _, l, err = j2.reopen(t, w.crashPoint); err != nil {
						t.Fatalf("%s: %v\n%s", name, err, j2.b.String())
					}
				}
				wrote++
				if out, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil || out.Result != ResultDone {
					t.Fatalf("%s: rollback: %v %+v", name, err, out)
				}
				if w.state() != before {
					t.Errorf("%s: after rollback:\n%swant\n%s", name, w.state(), before)
				}
			}
		}
	}
	if wrote == 0 || nothing == 0 {
		t.Errorf("%d rolled back, %d died before the header", wrote, nothing)
	}
}

// TestKilledDuringResumeAndRollback kills the run, the resumed run and the rollback at each step. The original offsets must be restored in
// the end.
func TestKilledDuringResumeAndRollback(t *testing.T) {
	total := steps(t)
	for k := 1; k <= total; k += 2 {
		for k2 := 1; k2 < 30; k2++ {
			b, b2 := crashModes[(k+k2)%len(crashModes)], crashModes[(k+3*k2)%len(crashModes)]
			name := fmt.Sprintf("steps %d %s, %d %s", k, b.name, k2, b2.name)
			w, p := newFixture()
			before := w.state()
			w.crashPoint.at, w.crashPoint.after, w.crashPoint.torn = k, b.after, b.torn
			j := &memJournal{crashPoint: w.crashPoint}
			crashes(func() { _, _ = Run(t.Context(), p, w, nil, j, testOptions()) })
			j2, l, err := j.reopen(t, w.crashPoint)
			if errors.Is(err, ErrNoJournalHeader) {
				break
			}
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			w.crashPoint.n, w.crashPoint.at, w.crashPoint.after, w.crashPoint.torn = 0, k2, b2.after, b2.torn
			if !crashes(func() { _, _ = Resume(t.Context(), l, w, nil, j2, testOptions()) }) {
				break // the resumed run has fewer steps
			}
			j3, l, err := j2.reopen(t, w.crashPoint)
			if err != nil {
				t.Fatalf("%s: after the second death: %v\n%s", name, err, j2.b.String())
			}
			w.crashPoint.at = 0
			if k2%2 == 0 {
				if out, err := Resume(t.Context(), l, w, nil, j3, testOptions()); err != nil || out.Result != ResultDone || w.state() != planned {
					t.Fatalf("%s: resume: %v %+v\n%s", name, err, out, w.state())
				}
				if _, l, err = j3.reopen(t, w.crashPoint); err != nil {
					t.Fatal(err)
				}
			}
			r := &memJournal{crashPoint: w.crashPoint}
			w.crashPoint.n, w.crashPoint.at = 0, k2
			if crashes(func() { _, _ = Rollback(t.Context(), l, w, r, testOptions()) }) {
				w.crashPoint.at = 0
				r2, rl, err := r.reopen(t, w.crashPoint)
				if errors.Is(err, ErrNoJournalHeader) {
					if _, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions()); err != nil {
						t.Fatal(err)
					}
				} else if err != nil {
					t.Fatalf("%s: journal of the rollback: %v", name, err)
				} else if out, err := Resume(t.Context(), rl, w, nil, r2, testOptions()); err != nil || out.Result != ResultDone {
					t.Fatalf("%s: resumed rollback: %v %+v", name, err, out)
				}
			}
			if w.state() != before {
				t.Errorf("%s: after rollback:\n%swant\n%s", name, w.state(), before)
			}
		}
	}
}

func TestRollbackOfRollback(t *testing.T) {
	w, l := appliedFixture(t)
	r := &memJournal{crashPoint: w.crashPoint}
	if _, err := Rollback(t.Context(), l, w, r, testOptions()); err != nil {
		t.Fatal(err)
	}
	_, l, err := r.reopen(t, w.crashPoint)
	if err != nil {
		t.Fatal(err)
	}
	out, err := Rollback(t.Context(), l, w, &memJournal{crashPoint: w.crashPoint}, testOptions())
	if err != nil || out.Result != ResultDone || w.state() != planned {
		t.Errorf("%v %+v\n%s", err, out, w.state())
	}
}
