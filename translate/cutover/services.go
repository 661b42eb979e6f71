package cutover

import (
	"cmp"
	"context"
	"time"
)

// followCommitTimeout is several times the time for which follow waits for a broker.
const followCommitTimeout = 45 * time.Second

// takeOverFromServices lets a watch or follow that shares the history keep running during the write. It saves the move
// as about to write, after which follow leaves its groups alone, and waits for the commits that follow had begun.
//
// A failover also copies the state from which it has planned, since the service replaces that file once the source returns.
func (r *runner) takeOverFromServices(ctx context.Context) error {
	if r.isSourceLost() && r.State != nil {
		if err := r.Store.SaveState(r.wave, r.State); err != nil {
			return refusef("copying the state file: %w; free some space, then run the same command again", err)
		}
	}
	r.move.Times.Confirmed = r.Now().UTC()
	if err := r.save(); err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, followCommitTimeout)
	defer cancel()
	if r.Store.AwaitCommits(waiting) == nil {
		return nil
	}
	return cmp.Or(ctx.Err(), refusef("mm2doctor follow has been committing offsets for %s, and could overwrite those "+
		"of this move; stop it, then run the same command again", followCommitTimeout))
}
