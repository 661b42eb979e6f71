package activity

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// IsMM2Active reports whether MirrorMaker 2 is active, judging by heartbeats, other recent writes or changes between
// two snapshots. Pass true for records if source records are waiting to be replicated. The test is then stricter: if no
// new heartbeat arrived between the snapshots, a target partition must have grown.
func IsMM2Active(f *flow.Flow, records bool) tristate.Value {
	if StatusOf(f).IsReplicationDown() {
		return tristate.No
	}
	if elapsed, interval, ok := HeartbeatAgeAndIntervalMs(f); ok {
		sameBeat := f.InPreviousSnapshot() != nil && f.InPreviousSnapshot().LastHeartbeat.ValueOr(0) == f.LastHeartbeat.ValueOr(0)
		missedOne := elapsed > interval+heartbeatJitterMs
		switch {
		case records && missedOne && f.InPreviousSnapshot() == nil:
			return tristate.Unknown // a heartbeat is overdue, so MirrorMaker 2 may have just stopped
		case records && sameBeat && f.MsSincePreviousSnapshot() >= min(2*interval, lag.PickupMs):
			return tristate.Of(targetGrew(f))
		case elapsed <= missedHeartbeatLimit*interval+1000:
			return tristate.Yes
		case f.InPreviousSnapshot() == nil || f.MsSincePreviousSnapshot() < 2*interval:
			return tristate.Unknown
		}
		return tristate.No
	}
	if f.InPreviousSnapshot() != nil && records {
		return tristate.Of(targetGrew(f))
	}
	p := StatusOf(f).Process
	newest, ok := LastActivity(f)
	if records && !IsRunningOnConnect(f) && f.Model.SnapshotStartMs-newest.At > 1000+heartbeatJitterMs {
		return tristate.Unknown
	}
	if p == LivenessRunning {
		return tristate.Yes
	}
	at := max(newest.At, f.AssignedGroups.ValueOr(snapshot.AssignedGroups{}).Time)
	if ok && f.Model.SnapshotStartMs-at < f.CheckpointDeadlineMs() {
		return tristate.Yes
	}
	return tristate.Unknown
}

// LivenessRecheckDelayMs returns the wait before a second snapshot can show whether MirrorMaker 2 runs; ok is false if it is down.
func LivenessRecheckDelayMs(f *flow.Flow) (ms int64, ok bool) {
	if StatusOf(f).IsReplicationDown() {
		return 0, false
	}
	_, interval, beats := HeartbeatAgeAndIntervalMs(f)
	if !beats {
		return lag.PickupMs, true
	}
	if ms = missedHeartbeatLimit*interval + 1000; ms > maxAutoWaitMs {
		return lag.PickupMs, true
	}
	return ms, true
}

// heartbeatJitterMs is how late a heartbeat may be before it counts as missed.
const heartbeatJitterMs = 500

// replicatedRecently reports whether the source connector wrote an offset sync or stored an offset within about two flush intervals.
func replicatedRecently(f *flow.Flow) bool {
	stored := f.ConnectorOffsets
	if e := f.InPreviousSnapshot(); e != nil && !slices.Equal(e.ConnectorOffsets.OrZero(), stored.OrZero()) {
		return e.ConnectorOffsets.Known() && stored.Known()
	}
	newest := max(f.LastSyncTime(), f.LastStoredOffsetTime())
	return f.Model.SnapshotStartMs-newest <= f.OffsetFlushDeadlineMs()
}

var targetGrowthCache flow.Cache[bool]

func targetGrew(f *flow.Flow) bool {
	return targetGrowthCache.PerFlow(f, anyTargetPartitionGrew)
}

func anyTargetPartitionGrew(f *flow.Flow) bool {
	hasGrown := func(row flow.GroupPartition) bool {
		before, hasBefore := row.InPreviousSnapshot()
		if !hasBefore || row.Part < 0 {
			return false
		}
		was, wasKnown := before.TargetLogEndOffset()
		is, isKnown := row.TargetLogEndOffset()
		return wasKnown && isKnown && is > was
	}
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow == f && hasGrown(s.Row) {
			return true
		}
	}
	return !f.IsSelected() && slices.ContainsFunc(f.GroupPartitions, hasGrown) // such a flow has no subjects
}

// IsRunningOnConnect reports whether the flow runs on Kafka Connect, and is seen to be alive there.
func IsRunningOnConnect(f *flow.Flow) bool {
	state := StatusOf(f).Process
	return f.RunsOnConnect() && state == LivenessRunning
}
