package write

import (
	"cmp"
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
)

// followCommitTimeout is several times the time for which follow waits for a broker.
const followCommitTimeout = 45 * time.Second

// takeOverFromServices lets a watch or follow that shares the history keep running during the write. It saves the move
// as about to write, after which follow leaves its groups alone, and waits for the commits that follow had begun.
//
// A failover also copies the state from which it has planned, since the service replaces that file once the source returns.
func takeOverFromServices(ctx context.Context, s *situation.Situation, rec *record.Recorder) error {
	if s.IsSourceLost() && s.State != nil {
		if err := rec.Store.SaveState(s.Wave, s.State); err != nil {
			return cutover.Refusef("copying the state file: %w; free some space, then run the same command again", err)
		}
	}
	rec.Move.Times.Confirmed = rec.Now().UTC()
	if err := rec.Save(); err != nil {
		return err
	}
	waiting, cancel := context.WithTimeout(ctx, followCommitTimeout)
	defer cancel()
	if rec.Store.AwaitCommits(waiting) == nil {
		return nil
	}
	return cmp.Or(ctx.Err(), cutover.Refusef("mm2doctor follow has been committing offsets for %s, and could overwrite those "+
		"of this move; stop it, then run the same command again", followCommitTimeout))
}
