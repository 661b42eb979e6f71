package history

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// Reader reads and caches the waves of a Store, which record the groups that have moved between clusters. It checks the
// files for changes at each snapshot, since groups may move while watch or follow is running. It is safe for concurrent
// use.
type Reader struct {
	Store Store
	// IsArgument is set if the store is among the command's arguments. One that was merely found may be about other
	// clusters, and says nothing about a stored snapshot.
	IsArgument bool
	Note       func(text string)

	mu       sync.Mutex
	waves    []*Wave       // as last read
	files    []fs.FileInfo // of the store, just before that
	lastNote string
	late     lateCommits
	// leftBehind is emptied whenever the waves are reloaded.
	leftBehind leftBehindCache
	consumed   map[mm2.FlowID]planner.ConsumedRanges // by these waves
}

// AddMoves adds the recorded moves to the flows of a snapshot. If the waves can no longer be read, it uses those that
// it read last, so that a damaged file does not make the groups' locations unknown. A problem is reported through Note
// once, and no other is reported until a call has had none.
func (r *Reader) AddMoves(snap *snapshot.Snapshot) {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.refresh()
	if r.late == nil {
		r.late = lateCommits{}
	}
	isUsed := r.Store.addMoves(snap, r.waves, memory{r.late, r.leftBehind}, nil)

	note := ""
	switch {
	case err != nil && isUsed:
		note = fmt.Sprintf("the history in %q stays as it was last read: %v", r.Store.Dir, err)
	case err != nil:
		note = fmt.Sprintf("the history in %q is not used: %v", r.Store.Dir, err)
	case !isUsed && r.IsArgument && len(snap.Flows) > 0 && HasAnyWritten(r.waves) && !leadsToSourceOf(r.waves, snap):
		note = fmt.Sprintf("no wave in %q has moved a group between these clusters", r.Store.Dir)
	}
	if note != "" && r.lastNote == "" {
		r.Note(note)
	}
	r.lastNote = note
}

// leadsToSourceOf reports whether a wave has moved to the source of one of a snapshot's flows, as after a migration.
func leadsToSourceOf(waves []*Wave, snap *snapshot.Snapshot) bool {
	return slices.ContainsFunc(FlowsOf(waves), func(id mm2.FlowID) bool {
		return slices.ContainsFunc(snap.Flows, func(f snapshot.Flow) bool { return f.Source == id.Target })
	})
}

// refresh reads the waves if a file has changed.
func (r *Reader) refresh() error {
	var files []fs.FileInfo
	names, _ := r.Store.fileNames() // Store.Waves reports the errors
	for _, name := range names {
		if strings.HasPrefix(name, ".") { // locks and temporary files come and go
			continue
		}
		if info, err := os.Stat(r.Store.Path(name)); err == nil {
			files = append(files, info)
		}
	}

	if len(files) > 0 && slices.EqualFunc(files, r.files, isUnchanged) {
		return nil
	}
	waves, err := r.Store.Waves()
	if err == nil {
		r.waves, r.files, r.leftBehind, r.consumed = waves, files, leftBehindCache{}, nil
	}
	return err
}

func isUnchanged(now, before fs.FileInfo) bool {
	isSameFile := now.Name() == before.Name() && os.SameFile(now, before)
	return isSameFile && now.Size() == before.Size() && now.ModTime().Equal(before.ModTime())
}

// Waves returns the waves that AddMoves has last used.
func (r *Reader) Waves() []*Wave {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waves
}

// FailoversAlong is like Store.FailoversAlong, for the waves that are stored now. It fails if they cannot be read,
// since a failback that does not know of the failover may skip records.
func (r *Reader) FailoversAlong(f *snapshot.Flow) (planner.Failovers, error) {
	waves, err := r.Store.Waves()
	if err != nil {
		return nil, err
	}
	return r.Store.FailoversAlong(f, waves), nil
}

// GroupsToDate returns the groups whose commit times on a cluster the next call of AddMoves needs, to tell whether
// their move is disputed.
func (r *Reader) GroupsToDate(alias string) (groups []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = r.refresh() // AddMoves reports the error
	flows := lists.Map(r.waves, func(w *Wave) string { return w.Flow })
	for _, name := range sorted.Set(flows) {
		groups = append(groups, r.late.groupsToDate(New(r.Store, r.waves, mm2.ParseFlowID(name)), alias)...)
	}
	return groups
}
