package cli

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// MovesForExpectations reads the history that the expect section follows, for a command that loads no deployment.
func MovesForExpectations(s *settingsfile.Settings, streams *term.Streams) map[string]*snapshot.RecordedMoves {
	if s.Expect.ActiveCluster == "" && len(s.Expect.Groups)+len(s.Expect.Topics) == 0 {
		return nil
	}
	store := history.Store{Dir: cmp.Or(pathInSettings(s, s.Deployment.Waves), history.DefaultDir)}
	moves, err := store.MovesByFlow()
	if err != nil {
		streams.Notef("the history in %q is not used: %v", store.Dir, err)
		return nil
	}
	return moves
}
