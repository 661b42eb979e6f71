package operations

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ProofRole says why a ProofFile is read, and so what follows if it cannot be.
type ProofRole int

const (
	GivenProof      ProofRole = iota // an argument: the command fails
	WaveProof                        // it only confirms offsets, so without it they stay unconfirmed
	ConfiguredState                  // the state file of the settings: the diagnosis names it
	KeptState                        // likewise, except that this process may have yet to write it
)

func (r ProofRole) isState() bool { return r == ConfiguredState || r == KeptState }

// readProofFiles returns the files that can be read, and the state file if it cannot.
func readProofFiles(files []*ProofFile) (readable []*ProofFile, unread *snapshot.UnreadState, _ error) {
	for _, file := range files {
		err := file.refresh()
		if err == nil {
			readable = append(readable, file)
			continue
		}
		file.storedEvidence, file.read = storedEvidence{}, nil
		switch {
		case file.Role == GivenProof:
			return nil, nil, problem.Usagef("%s: %v; specify a readable plan, journal or state file, or leave it out", file.Path, err)
		case file.Role == WaveProof, file.Role == KeptState && IsStateUnwritten(err):
		case errors.Is(err, fs.ErrNotExist):
			unread = &snapshot.UnreadState{Why: fmt.Sprintf("the state file %s does not exist", file.Path)}
		default:
			unread = &snapshot.UnreadState{Why: fmt.Sprintf("the state file %s cannot be read: %v", file.Path, err), Exists: true}
		}
	}
	return readable, unread, nil
}
