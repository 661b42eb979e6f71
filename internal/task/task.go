// Package task starts all of mm2doctor's goroutines. Go ends the process if one of them panics, also in the middle of a
// failover. Here the panic goes to whoever waits for the goroutine, and from there up to the nearest Catch: a read that is
// optional, or the command's main function.
package task

import (
	"context"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// ErrGroup is an errgroup.Group whose Wait repeats the first panic of its goroutines.
type ErrGroup struct {
	group      errgroup.Group
	firstPanic atomic.Pointer[Panic]
	cancel     context.CancelFunc // may be nil
}

// SetLimit makes Go wait while n goroutines are running.
func (g *ErrGroup) SetLimit(n int) { g.group.SetLimit(n) }

func (g *ErrGroup) Go(work func() error) {
	g.group.Go(func() (err error) {
		p := Catch(func() { err = work() })
		if p != nil && g.firstPanic.CompareAndSwap(nil, p) && g.cancel != nil {
			g.cancel()
		}
		return err
	})
}

// Wait returns the first error, after all goroutines have ended.
func (g *ErrGroup) Wait() error {
	err := g.group.Wait()
	if p := g.firstPanic.Load(); p != nil {
		panic(p)
	}
	return err
}

// Group is a sync.WaitGroup whose Wait repeats the first panic of its goroutines.
type Group struct{ group ErrGroup }

// NewServiceGroup returns a Group for goroutines that run until cancel is called. A panic calls it, since Wait would otherwise
// never come to repeat that panic.
func NewServiceGroup(cancel context.CancelFunc) *Group { return &Group{ErrGroup{cancel: cancel}} }

func (g *Group) Go(work func()) {
	g.group.Go(func() error {
		work()
		return nil
	})
}

func (g *Group) Wait() { _ = g.group.Wait() }

// Future is the result of one goroutine.
type Future[T any] struct {
	done   chan struct{}
	result T
	caught *Panic
}

func Start[T any](work func() T) *Future[T] {
	f := &Future[T]{done: make(chan struct{})}
	go func() {
		defer close(f.done)
		f.caught = Catch(func() { f.result = work() })
	}()
	return f
}

// Run is Start for work without a result.
func Run(work func()) *Future[struct{}] {
	return Start(func() struct{} {
		work()
		return struct{}{}
	})
}

// Done is closed when the goroutine has ended.
func (f *Future[T]) Done() <-chan struct{} { return f.done }

// IsDone reports whether Wait would return at once.
func (f *Future[T]) IsDone() bool {
	select {
	case <-f.done:
		return true
	default:
		return false
	}
}

// Wait returns the goroutine's result, or repeats its panic.
func (f *Future[T]) Wait() T {
	<-f.done
	if f.caught != nil {
		panic(f.caught)
	}
	return f.result
}

// Detach starts a goroutine that nobody waits for. If it panics, onPanic must tell whoever depends on its work.
func Detach(work func(), onPanic func(*Panic)) {
	go func() {
		if p := Catch(work); p != nil {
			onPanic(p)
		}
	}()
}

// Ignore is the onPanic of work that no result depends on, such as showing progress or closing a connection.
func Ignore(*Panic) {}
