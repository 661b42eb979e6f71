package task

import (
	"context"
	"errors"
	"strings"
	"testing"
)

const planted = PlantedPanic("planted")

func crash() { panic(planted) }

func TestAPanicReachesWhoeverWaits(t *testing.T) {
	for name, work := range map[string]func(){
		"Group": func() {
			var g Group
			g.Go(crash)
			g.Go(func() {})
			g.Wait()
		},
		"ErrGroup": func() {
			var g ErrGroup
			g.SetLimit(1)
			g.Go(func() error { return errors.New("an error does not hide the panic") })
			g.Go(func() error { crash(); return nil })
			_ = g.Wait()
		},
		"nested": func() { Run(func() { Run(crash).Wait() }).Wait() },
		"service": func() {
			ctx, cancel := context.WithCancel(t.Context())
			g := NewServiceGroup(cancel)
			g.Go(func() { <-ctx.Done() })
			g.Go(crash)
			g.Wait()
		},
	} {
		if p := Catch(work); p == nil || p.Value != planted || p.At != "internal/task/task_test.go:12" {
			t.Errorf("%s: caught %+v, want the planted panic at its line", name, p)
		}
	}
}

func TestResultsArriveWithoutAPanic(t *testing.T) {
	failure := errors.New("failure")
	var g ErrGroup
	g.Go(func() error { return failure })
	if err := g.Wait(); err != failure {
		t.Errorf("got %v, want %v", err, failure)
	}
	if f := Start(func() int { return 7 }); f.Wait() != 7 || !f.IsDone() {
		t.Errorf("got %d, done: %t", f.Wait(), f.IsDone())
	}
}

func TestDetachReportsThePanic(t *testing.T) {
	reported := make(chan *Panic)
	Detach(crash, func(p *Panic) { reported <- p })
	if text := (<-reported).Error(); !strings.HasPrefix(text, "a bug in mm2doctor (planted, at internal/task/task_test.go:12)") {
		t.Errorf("got %q", text)
	}
}

func TestARealPanicIsNotCaughtInATest(t *testing.T) {
	defer func() {
		if got := recover(); got != "real" {
			t.Errorf("recovered %v, want the panic to pass Catch", got)
		}
	}()
	Catch(func() { panic("real") })
}
