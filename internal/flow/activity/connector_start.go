package activity

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// IsBeingEnabled reports whether MirrorMaker 2 is restarting with a file that enables the flow, while its config topic still has the flow
// as disabled. Dedicated mode stores the connectors of a disabled flow too, but they create no topics until the leader submits the file.
func IsBeingEnabled(f *flow.Flow) bool {
	if file := f.Settings().Configured; file == nil || !file.Enabled || !IsStoredAsDisabled(f) {
		return false
	}
	_, isRunning := f.ConnectorStartTime(flow.SourceConnectorClass)
	return f.Tasks.Known() && !isRunning || f.ConnectorJustStarted(flow.SourceConnectorClass)
}

// MayBeApplyingFile reports whether a dedicated MirrorMaker 2 is in a clean restart, and still has time to store the settings of its
// file. Until its leader does that, the config topic has those of the previous run, and the connectors start with them.
func MayBeApplyingFile(f *flow.Flow) bool {
	isNew := func(class string) bool {
		_, isRunning := f.ConnectorStartTime(class)
		return isRunning && f.ConnectorJustStarted(class)
	}
	hasJustStarted := isNew(flow.SourceConnectorClass) && isNew(flow.CheckpointConnectorClass)
	return f.Mode == mm2.ModeDedicated && (hasJustShutDown(f) || hasJustStarted)
}

// EnablingUnknownReason returns the failed read that leaves IsBeingEnabled open, or nil if a known fact decides it.
func EnablingUnknownReason(f *flow.Flow) *snapshot.UnknownReason {
	file, running := f.Settings().Configured, f.Settings().Running
	hasCreatedTopic := f.Syncs.Known() || f.CheckpointSummary.Known()
	isDisabledInFile, isStoredAsEnabled := file != nil && !file.Enabled, running != nil && !IsStoredAsDisabled(f)
	if f.Mode != mm2.ModeDedicated || hasCreatedTopic || isDisabledInFile || isStoredAsEnabled {
		return nil
	}
	if _, isRunning := f.ConnectorStartTime(flow.SourceConnectorClass); isRunning && !f.ConnectorJustStarted(flow.SourceConnectorClass) {
		return nil
	}
	return snapshot.FirstRequestFailure(f.FileConfig.Reason(), f.RunningConfig.Reason(), f.Tasks.Reason())
}

// IsStoredAsDisabled reports whether the config topic of a dedicated MirrorMaker 2 has the flow as disabled.
func IsStoredAsDisabled(f *flow.Flow) bool {
	stored := flow.FindConfigEntry(flow.ConnectorConfig(f.Settings().Running, flow.SourceConnectorClass), "enabled")
	return stored != nil && stored.Value == "false"
}
