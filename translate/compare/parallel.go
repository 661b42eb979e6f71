package compare

import "sync"

// semaphore hands out shares of a fixed capacity, first come, first served. A share of 0 never waits, and one above the capacity takes it
// all.
type semaphore struct {
	capacity int64
	queue    chan struct{} // held by the first waiter, so that small shares cannot starve a large one
	released *sync.Cond
	used     int64
}

func newSemaphore(capacity int64) *semaphore {
	return &semaphore{capacity: capacity, queue: make(chan struct{}, 1), released: sync.NewCond(new(sync.Mutex))}
}

func (s *semaphore) acquire(share int64) (release func()) {
	if share = min(share, s.capacity); share <= 0 {
		return func() {}
	}
	s.queue <- struct{}{}
	s.released.L.Lock()
	for s.used+share > s.capacity {
		s.released.Wait()
	}
	s.used += share
	s.released.L.Unlock()
	<-s.queue
	return func() {
		s.released.L.Lock()
		defer s.released.L.Unlock()
		s.used -= share
		s.released.Signal()
	}
}

// inParallel calls do for each item, as many at once as their shares of the limit allow.
func inParallel[T any](limit *semaphore, items []T, share func(T) int64, do func(T)) {
	var all sync.WaitGroup
	for _, item := range items {
		release := limit.acquire(share(item))
		all.Go(func() {
			defer release()
			do(item)
		})
	}
	all.Wait()
}

func oneEach[T any](T) int64 { return 1 }
