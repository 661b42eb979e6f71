package history

import "github.com/mm2doctor/mm2doctor/translate/plan"

// LateSync has the groups whose offsets MirrorMaker 2 could still lower when a run last saw them.
type LateSync struct {
	plan.LateSync
	Journal string `json:"journal"` // its path, for translate verify
}

// SetLateSync replaces the risk of a written move, and its part of the move's duplicates.
func (m *Move) SetLateSync(late LateSync) {
	m.Offsets.MaxDuplicates += late.MaxDuplicates - m.LateSync.MaxDuplicates
	m.LateSync = late
}
