package diagnosing

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// waveDirectory is the directory of cutover, whose history a diagnosis uses.
type waveDirectory struct {
	store       cutover.Store
	isDefault   bool                             // it was found in the working directory, and is not among the arguments
	wasReported bool                             // that it cannot be used
	journals    map[string]*operations.ProofFile // by path; each is read again only when it has changed
}

// defaultWaveDirectory returns the directory that cutover uses without --dir, or nil if it has no wave. Without its
// history, a diagnosis after a failover would advise failing over again, or resuming the flow that had to be stopped.
func defaultWaveDirectory() *waveDirectory {
	store, isStore := cutover.StoreAt(cutover.DefaultDir)
	if !isStore {
		return nil
	}
	return &waveDirectory{store: store, isDefault: true}
}

// addMoves adds the history to a snapshot. Nobody has asked for a default directory, so it may be about other
// clusters without a note, and it does not end the diagnosis if it cannot be read.
func (w *waveDirectory) addMoves(snap *snapshot.Snapshot, notes io.Writer) error {
	isUsed, err := w.store.AddMoves(snap)
	note := ""
	switch {
	case err != nil && !w.isDefault:
		return err
	case err != nil:
		note = fmt.Sprintf("the history in %q is not used: %v", w.store.Dir, err)
	case !isUsed && !w.isDefault:
		note = fmt.Sprintf("no wave in %q has moved a group between these clusters", w.store.Dir)
	}
	if note != "" && !w.wasReported {
		fmt.Fprintln(notes, "note: "+note)
	}
	w.wasReported = note != ""
	return nil
}

// proofFiles returns the journals of the waves. Without them, the exact offsets of a moved group that has not started
// yet would be unknown. A journal that is gone or damaged only leaves them so.
func (w *waveDirectory) proofFiles() (files []*operations.ProofFile) {
	journals := map[string]*operations.ProofFile{}
	for _, path := range w.store.LastJournals() {
		journals[path] = cmp.Or(w.journals[path], &operations.ProofFile{Path: path, IsOptional: true})
		files = append(files, journals[path])
	}
	w.journals = journals
	return files
}

// addStoredFacts adds to a snapshot what the files among the arguments know: earlier moves, and proofs of offsets. It
// reads them again for each snapshot, because watch outlasts them.
func (o *Options) addStoredFacts(snap *snapshot.Snapshot) error {
	if o.waves == nil && !o.fromFile { // today's history says nothing about a stored snapshot
		o.waves = defaultWaveDirectory()
	}
	files := o.proofFiles
	if o.waves != nil {
		if err := o.waves.addMoves(snap, o.Streams.Err); err != nil {
			return err
		}
		files = slices.Concat(files, o.waves.proofFiles())
	}
	if len(files) == 0 {
		return nil
	}
	return operations.AddStoredProofs(snap, files)
}
