package diagnosing

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// waveArgument is the directory of cutover, given as an argument of a diagnosis.
type waveArgument struct {
	store       cutover.Store
	wasReported bool // that it is about other clusters
}

// addStoredFacts adds to a snapshot what the files among the arguments know: earlier moves, and proofs of offsets. It
// reads them again for each snapshot, because watch outlasts them.
func (o *Options) addStoredFacts(snap *snapshot.Snapshot) error {
	if w := o.waves; w != nil {
		isUsed, err := w.store.AddMoves(snap)
		if err != nil {
			return err
		}
		if !isUsed && !w.wasReported {
			fmt.Fprintf(o.Streams.Err, "note: no wave in %q has moved a group between these clusters\n", w.store.Dir)
		}
		w.wasReported = !isUsed
	}
	if len(o.proofFiles) == 0 {
		return nil
	}
	return operations.AddStoredProofs(snap, o.proofFiles)
}
