package activity

import "github.com/mm2doctor/mm2doctor/internal/flow"

// IsInFirstStart reports whether MirrorMaker 2 has begun to start the flow for the first time, and still has time to write its first
// offset sync. Until then no record has waited for it, however old its timestamp is.
func IsInFirstStart(f *flow.Flow) bool {
	if f.Syncs.Unknown() || f.Syncs.OrZero().End > 0 {
		return false
	}
	return f.ConnectorJustStarted(flow.SourceConnectorClass) || awaitsFirstConfig(f)
}

// awaitsFirstConfig reports whether a dedicated process has created its storage topics, and has yet to store its connectors. Nothing
// dates that state, so only two snapshots show that it lasts.
func awaitsFirstConfig(f *flow.Flow) bool {
	hasNoConnector := f.RunningConfig.Absent() && f.Tasks.Known() && len(f.Tasks.OrZero()) == 0
	return !f.RunsOnConnect() && hasNoConnector && f.CheckpointSummary.Absent() && !SnapshotsRuleOutTransientState(f)
}
