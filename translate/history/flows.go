package history

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// FlowsBySource holds the enabled flows between two clusters, by the alias of their source.
type FlowsBySource map[string]*flow.Flow

// MaySyncOffsets reports whether a flow, which may be nil, is set up to commit group offsets on its target.
func MaySyncOffsets(f *flow.Flow) bool {
	if f == nil || f.IsGroupOffsetSyncOn() == tristate.No {
		return false
	}
	return !f.RunsOnConnect() || MayHaveCheckpointConnector(f)
}

// MayHaveCheckpointConnector reports whether a flow has a MirrorCheckpointConnector, or is not known to lack one.
func MayHaveCheckpointConnector(f *flow.Flow) bool {
	if running := f.Settings().Running; running != nil {
		return len(running.Checkpoint) > 0
	}
	return !f.HasOnlySourceConnector()
}
