package history

import (
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// MovesByFlow returns the recorded moves by the name of each flow between whose clusters a wave has moved. It goes by
// the aliases alone, for a command that contacts no cluster.
func (s Store) MovesByFlow() (map[string]*snapshot.RecordedMoves, error) {
	waves, err := s.Waves()
	moves := map[string]*snapshot.RecordedMoves{}
	for _, w := range waves {
		id := mm2.ParseFlowID(w.Flow)
		if h := New(s, waves, id); len(h.Written) > 0 {
			moves[id.String()], moves[id.Reversed().String()] = h.movesAlong(id), h.movesAlong(id.Reversed())
		}
	}
	return moves, err
}
