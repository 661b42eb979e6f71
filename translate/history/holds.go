package history

import (
	"context"
	"os"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// follow and cutover write the same offsets, and take turns through the store. follow announces its commits, then reads
// the waves, then commits. cutover saves its move, then waits for the announced commits, then writes. So follow either
// sees the move, or has finished before cutover writes. A move that is continued waits again, so one that has written
// nothing needs its hold only while its process runs.

// HoldReason says why follow must leave a group alone.
type HoldReason int

const (
	NotHeld       HoldReason = iota
	HeldForWrite             // a move is about to set its offsets, or has set some of them
	HeldAfterMove            // a move has brought it to the cluster
	HeldForDrill             // test consumers may be using its offsets
)

// Hold is a reason to leave a group alone, and the wave from which it follows.
type Hold struct {
	Reason HoldReason
	Wave   string
}

// HoldOn says whether follow may now write a group's offsets on a cluster. It may if the result is zero.
func (h *History) HoldOn(group, alias string) Hold {
	if e, isPending := h.PendingMove(group); isPending && h.isAboutToWrite(e) {
		return Hold{HeldForWrite, e.Wave.Name}
	}
	if h.IsInDrill(group) {
		return Hold{HeldForDrill, h.drills[group].Wave.Name}
	}
	if e, hasMoved := h.LastArrival(group); hasMoved && e.To.Alias == alias {
		return Hold{HeldAfterMove, e.Wave.Name}
	}
	return Hold{}
}

// isAboutToWrite is false while a planned move waits for its applications to stop. That can take hours, in which the
// groups must stay protected. So must those of a move that was declined or interrupted before it began to write.
func (h *History) isAboutToWrite(e Entry) bool {
	isReady := e.IsFailover() || !e.Times.Confirmed.IsZero()
	return e.HasBegunToWrite() || isReady && !h.stopped[e.Wave.Name]
}

// Between returns the history of two clusters as it is stored now, without the waves of others that have the same
// aliases. With an error, it returns the history as it was last read.
func (r *Reader) Between(from, to plan.Cluster) (*History, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	// The waves are reloaded after their locks are tested, since a process may write and end in between.
	_ = r.refresh()
	stopped := map[string]bool{}
	for _, w := range r.waves {
		stopped[w.Name] = w.LastMove().IsPending() && r.Store.isStopped(w.Name)
	}
	err := r.refresh()

	ids := clusterIDs{from.Alias: from.ID, to.Alias: to.ID}
	isOfOthers := func(w *Wave) bool { return ids.contradictsMove(w.LastMove()) }
	waves := slices.DeleteFunc(slices.Clone(r.waves), isOfOthers)
	h := New(r.Store, waves, mm2.FlowID{Source: from.Alias, Target: to.Alias})
	h.stopped = stopped
	return h, err
}

// isStopped reports whether no process runs a wave. It is false if the wave's lock cannot be tested, as another user's.
func (s Store) isStopped(name string) bool { return disk.IsUnlocked(s.lockPath(name)) }

// commitFiles matches the files that are locked while follow commits.
const commitFiles = ".commits.*.lock"

// AnnounceCommits makes AwaitCommits wait until done is called.
func (s Store) AnnounceCommits() (done func(), _ error) {
	f, err := disk.CreateTemp(s.Dir, commitFiles)
	if err != nil {
		return nil, err
	}
	done = func() {
		f.Close()
		os.Remove(f.Name())
	}
	if err := disk.Lock(f); err != nil {
		done()
		return nil, err
	}
	return done, nil
}

// AwaitCommits waits for the commits that have been announced so far. It fails if ctx ends first.
func (s Store) AwaitCommits(ctx context.Context) error {
	for _, path := range s.pathsMatching(commitFiles) {
		for disk.IsLocked(path) {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(20 * time.Millisecond):
			}
		}
	}
	return nil
}
