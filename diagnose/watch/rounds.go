package watch

import (
	"context"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// Rounds lets a diagnosis ask for an early round of the work that runs alongside it, such as saving a flow's offsets. The
// zero value is ready, and safe for concurrent use.
type Rounds struct {
	mu    sync.Mutex
	flows map[string]*roundRequests
}

type roundRequests struct {
	next    chan chan struct{} // each request is closed when its round has ended
	serving chan struct{}      // belongs to the goroutine that runs the rounds
}

func (r *Rounds) of(flow string) *roundRequests {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.flows == nil {
		r.flows = map[string]*roundRequests{}
	}
	if r.flows[flow] == nil {
		r.flows[flow] = &roundRequests{next: make(chan chan struct{})}
	}
	return r.flows[flow]
}

// Pause is called after each round of a flow. It sleeps for d, or until Await asks for the next round.
func (r *Rounds) Pause(ctx context.Context, flow string, d time.Duration, sleep func(context.Context, time.Duration) error) error {
	requests := r.of(flow)
	if requests.serving != nil {
		close(requests.serving)
		requests.serving = nil
	}
	ctx, wake := context.WithCancel(ctx)
	defer wake()
	sleeping := task.Start(func() error { return sleep(ctx, d) })
	select {
	case requests.serving = <-requests.next:
		return nil
	case <-sleeping.Done():
		return sleeping.Wait()
	}
}

// WasAwaited reports whether Await has asked for the flow's current round. Only the caller of Pause may call it.
func (r *Rounds) WasAwaited(flow string) bool { return r.of(flow).serving != nil }

// Await returns once a round of the flow has both begun and ended, or ctx has.
func (r *Rounds) Await(ctx context.Context, flow string) {
	ended := make(chan struct{})
	select {
	case r.of(flow).next <- ended:
	case <-ctx.Done():
	}
	select {
	case <-ended:
	case <-ctx.Done():
	}
}
