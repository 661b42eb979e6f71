// Package serialqueue processes batches in the background, in order, while the caller fills the next batch.
package serialqueue

import "github.com/mm2doctor/mm2doctor/internal/task"

// Queue processes batches one at a time in the background. It has no goroutines while idle, so it does not need to be closed.
type Queue[B any] struct {
	inFlight []job[B] // oldest first
}

type job[B any] struct {
	batch B
	run   *task.Future[struct{}]
}

// MaxInFlight is the number of batches that may be queued, so that the caller need not wait whenever one batch is slow.
const MaxInFlight = 4

// Submit queues work(batch). If the queue is full, it waits for the oldest batch and returns it for reuse; otherwise done is zero.
func (r *Queue[B]) Submit(batch B, work func(B)) (done B) {
	before, this := *r, job[B]{batch: batch}
	this.run = task.Run(func() {
		before.Wait()
		work(batch)
	})
	if r.inFlight = append(r.inFlight, this); len(r.inFlight) > MaxInFlight {
		r.inFlight[0].run.Wait()
		done, r.inFlight = r.inFlight[0].batch, r.inFlight[1:]
	}
	return done
}

func (r *Queue[B]) Wait() {
	if n := len(r.inFlight); n > 0 {
		r.inFlight[n-1].run.Wait()
	}
}
