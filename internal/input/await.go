package input

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/task"
)

// RunOrAbandon calls work, which cannot be cancelled, but returns early if ctx is cancelled. work then keeps running in the background,
// so it must have no effect outside the process.
func RunOrAbandon(ctx context.Context, work func()) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	running := task.Run(work)
	select {
	case <-running.Done():
		running.Wait()
	case <-ctx.Done():
	}
	return ctx.Err()
}
