package diagnosing

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// waveDirectory is the directory of cutover, whose history a diagnosis uses.
type waveDirectory struct {
	store       cutover.Store
	isDefault   bool                             // it was found in the working directory, and is not among the arguments
	wasReported bool                             // that it cannot be used
	journals    map[string]*operations.ProofFile // by path, so that an unchanged journal is parsed only once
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

// addMoves adds the history to a snapshot, and returns its waves. Nobody has asked for a default directory, so it may
// be about other clusters without a note, and it does not end the diagnosis if it cannot be read.
func (w *waveDirectory) addMoves(snap *snapshot.Snapshot, notes io.Writer) ([]*cutover.Wave, error) {
	waves, err := w.store.Waves()
	isUsed := err == nil && w.store.AddMoves(snap, waves)
	note := ""
	switch {
	case err != nil && !w.isDefault:
		return nil, err
	case err != nil:
		note = fmt.Sprintf("the history in %q is not used: %v", w.store.Dir, err)
	case !isUsed && !w.isDefault:
		note = fmt.Sprintf("no wave in %q has moved a group between these clusters", w.store.Dir)
	}
	if note != "" && !w.wasReported {
		fmt.Fprintln(notes, "note: "+note)
	}
	w.wasReported = note != ""
	return waves, nil
}

// proofFiles returns the journals of the waves. Without them, the exact offsets of a moved group that has not started
// yet would be unknown. A journal that is gone or damaged only leaves them so.
func (w *waveDirectory) proofFiles(waves []*cutover.Wave) (files []*operations.ProofFile) {
	journals := map[string]*operations.ProofFile{}
	for _, path := range w.store.LastJournals(waves) {
		journals[path] = cmp.Or(w.journals[path], &operations.ProofFile{Path: path, IsOptional: true})
		files = append(files, journals[path])
	}
	w.journals = journals
	return files
}

// addStoredFacts adds to a snapshot what the files among the arguments know: earlier moves, and proofs of offsets. It
// reads them again for each snapshot, because watch outlasts them.
func (o *Options) addStoredFacts(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
	if o.waves == nil && !o.fromFile { // today's history says nothing about a stored snapshot
		o.waves = defaultWaveDirectory()
	}
	if o.waves == nil {
		return operations.AddStoredProofs(ctx, s, snap, o.proofFiles)
	}
	waves, err := o.waves.addMoves(snap, o.Streams.Err)
	if err != nil {
		return err
	}
	if err := operations.AddStoredProofs(ctx, s, snap, slices.Concat(o.proofFiles, o.waves.proofFiles(waves))); err != nil {
		return err
	}
	o.waves.store.AddDepartures(snap, waves)
	return nil
}
