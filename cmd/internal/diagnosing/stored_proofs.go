package diagnosing

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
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

// addStoredProofs adds to a snapshot the offsets that the given files, the waves and found journals prove. It reads them
// again for each snapshot, because watch outlasts them.
func (o *Options) addStoredProofs(ctx context.Context, s *session.Session, snap *snapshot.Snapshot) error {
	waves := o.History.Waves()
	files := slices.Concat(o.proofFiles, o.journalsOf(waves))
	if err := operations.AddStoredProofs(ctx, s, snap, files); err != nil {
		return err
	}
	operations.MarkConsumedObstacles(ctx, s, snap, files, o.History.ConsumedOnTarget)
	if o.journalDir != nil {
		o.noteJournals(o.journalDir.AddProofs(ctx, s, snap, files))
	}
	// The report names it too, but a short format or a screen full of findings has no room for that.
	if state := snap.UnreadState(); state != nil && !o.hasNotedUnreadState {
		o.Streams.Notef("%s", state.Why)
	}
	o.hasNotedUnreadState = snap.UnreadState() != nil
	o.History.Store.AddDepartures(snap, waves)
	return nil
}

// FindJournals makes a diagnosis of live clusters use the journals in the directory where translate leaves them.
func (o *Options) FindJournals() {
	o.journalDir = &operations.JournalDirectory{Path: cmp.Or(o.Pod.DataDir, ".")}
}

// noteJournals names the files that the verdict may depend on although nobody gave them, once for all snapshots.
func (o *Options) noteJournals(found operations.FoundJournals) {
	for _, note := range describeJournals(found) {
		if !slices.Contains(o.journalNotes, note) {
			o.journalNotes = append(o.journalNotes, note)
			o.Streams.Notef("%s", note)
		}
	}
}

func describeJournals(found operations.FoundJournals) (notes []string) {
	andOthers := func(all int, noun string) string {
		if all == 1 {
			return ""
		}
		return " and " + finding.CountWithNoun(all-1, noun)
	}
	if n := len(found.Used); n > 0 {
		notes = append(notes, "using the offsets in "+found.Used[0]+andOthers(n, "older journal"))
	}
	if n := len(found.Unusable); n > 0 {
		first := found.Unusable[0]
		notes = append(notes, fmt.Sprintf("ignoring %s (%v)%s", first.Path, first.Err, andOthers(n, "other unusable journal")))
	}
	return notes
}
