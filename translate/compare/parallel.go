package compare

import (
	"context"

	"golang.org/x/sync/semaphore"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// capacity hands out shares of a limited resource, such as memory, first come, first served.
type capacity struct {
	total  int64
	shares *semaphore.Weighted
}

func newCapacity(total int64) *capacity {
	return &capacity{total: total, shares: semaphore.NewWeighted(total)}
}

// acquire waits until the share is free. A share of 0 never waits, and one above the total takes it all.
func (c *capacity) acquire(share int64) (release func()) {
	share = min(share, c.total)
	if share <= 0 {
		return func() {}
	}
	_ = c.shares.Acquire(context.Background(), share) // it fails only if the context ends
	return func() { c.shares.Release(share) }
}

// inParallel calls do for each item, as many at once as their shares of the limit allow.
func inParallel[T any](limit *capacity, items []T, share func(T) int64, do func(T)) {
	var all task.Group
	for _, item := range items {
		release := limit.acquire(share(item))
		all.Go(func() {
			defer release()
			do(item)
		})
	}
	all.Wait()
}

func unitWeight[T any](T) int64 { return 1 }
