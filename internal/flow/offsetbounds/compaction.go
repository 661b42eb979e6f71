package offsetbounds

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// MayPassOnlyCompacted reports whether the group's target offset may be right even if it lies above the offset sync of an
// unconsumed record, because compaction may have removed every record in between. translate and follow commit such
// offsets. It does not say that the offset is safe: Bounds.SkippedIfResumedAt does.
func MayPassOnlyCompacted(row flow.GroupPartition) bool {
	commit, offset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	if commit < 0 || offset < 0 || offset > row.TargetEnd().ValueOr(-1) {
		return false
	}
	switch {
	case row.IsTargetCompacted() == tristate.Yes:
		return Of(row, commit).SkippedIfResumedAt(offset).Min == 0
	case row.IsSourceCompacted() == tristate.Yes: // the target still has the records, so only evidence excuses the offset
		return Of(row, commit).SkippedIfResumedAt(offset).IsZeroCount()
	}
	return false
}
