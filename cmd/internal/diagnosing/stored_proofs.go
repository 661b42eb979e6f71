package diagnosing

import (
	"cmp"
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// journalsOf returns the journals and other proofs of the waves. Without them, the exact offsets of a moved group that has not started
// yet would be unknown. A journal that is gone or damaged only leaves them so.
func (o *Options) journalsOf(waves []*history.Wave) (files []*operations.ProofFile) {
	journals := map[string]*operations.ProofFile{}
	for _, path := range o.History.Store.LastProofs(waves) {
		journals[path] = cmp.Or(o.journals[path], &operations.ProofFile{Path: path, Role: operations.WaveProof})
		files = append(files, journals[path])
	}
	o.journals = journals
	return files
}

// addStoredProofs adds to a snapshot the offsets that the given files and the waves prove. It reads them again for each
// snapshot, because watch outlasts them.
func (o *Options) addStoredProofs(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
	waves := o.History.Waves()
	if err := operations.AddStoredProofs(ctx, s, snap, slices.Concat(o.proofFiles, o.journalsOf(waves))); err != nil {
		return err
	}
	// The report names it too, but a short format or a screen full of findings has no room for that.
	if state := snap.UnreadState(); state != nil && !o.hasNotedUnreadState {
		o.Streams.Notef("%s", state.Why)
	}
	o.hasNotedUnreadState = snap.UnreadState() != nil
	o.History.Store.AddDepartures(snap, waves)
	return nil
}
