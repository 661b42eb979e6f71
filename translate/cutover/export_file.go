package cutover

import (
	"fmt"
	"slices"
)

// ExportFile names the file for the records that one of the wave's failovers has left behind. An export replaces its
// file, which may be all that is left of those records. The time keeps the name unique where a new history numbers
// its moves from 1 again.
func (w *Wave) ExportFile(m *Move) string {
	number := slices.Index(w.Moves, m) + 1
	return fmt.Sprintf("%s-%d-lost-%s.jsonl", w.Name, number, m.Times.Written.UTC().Format("20060102T150405Z"))
}
