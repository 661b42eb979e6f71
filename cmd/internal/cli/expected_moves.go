package cli

import (
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// MovesForExpectations reads the history that the expect section follows, for a command that contacts no cluster.
func MovesForExpectations(s *settingsfile.Settings, streams *term.Streams) map[string]*snapshot.RecordedMoves {
	if s.Expect.ActiveCluster == "" && len(s.Expect.Groups)+len(s.Expect.Topics) == 0 {
		return nil
	}
	o := NewCommonOptions(streams)
	o.Settings, o.Quiet = s.File, true
	_ = o.LoadDeployment(nil) // the history is found even if an input is missing, as it may be in CI

	moves, err := o.History.Store.MovesByFlow()
	if err != nil {
		streams.Notef("the history in %q is not used: %v", o.History.Store.Dir, err)
		return nil
	}
	return moves
}
