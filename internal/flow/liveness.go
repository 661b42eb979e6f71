package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// liveness says whether MirrorMaker 2 is running. A killed process leaves RUNNING in its status topic, so only recent
// writes prove that it is running.

type liveness int

const (
	LivenessUnknown liveness = iota // no evidence either way
	LivenessRunning
	LivenessSuspect // heartbeats are overdue, but MirrorMaker 2 may only be restarting
	LivenessDown    // MirrorMaker 2 has written nothing for longer than a restart takes
)

// MirrorMaker 2 is LivenessSuspect once heartbeats are missing for ten intervals plus suspectAfterMs, and LivenessDown after ten
// intervals plus downAfterMs. A restart takes a minute or more.
const (
	suspectAfterMs = 10_000
	downAfterMs    = 3 * 60_000
)

// orphanedAfterMs is how long tasks may stay unassigned before they count as abandoned. Connect reassigns a lost worker's tasks after
// scheduled.rebalance.max.delay.ms, 5 minutes by default (KIP-415).
const orphanedAfterMs = 6 * 60_000

type livenessEvidence struct {
	state liveness
	why   string
	down  *snapshot.UnknownReason
}

var livenessCache Cache[*livenessEvidence]

// Liveness reports whether MirrorMaker 2 is running the flow and, if it is not, describes the evidence.
func (f *Flow) Liveness() (p liveness, why string) {
	found := livenessCache.PerFlow(f, findLiveness)
	return found.state, found.why
}

func findLiveness(f *Flow) *livenessEvidence {
	state, why := f.detectLiveness()
	return &livenessEvidence{state: state, why: why}
}

func (f *Flow) detectLiveness() (p liveness, why string) {
	if p, why = f.unassignedLiveness(); p != LivenessUnknown {
		return p, why
	}
	if elapsed, interval, ok := f.HeartbeatAgeAndIntervalMs(); ok {
		why = fmt.Sprintf("MirrorMaker 2 has written no heartbeat for %s, although the heartbeat interval is %s", finding.FormatAge(elapsed), finding.FormatAge(interval))
		if f.InPreviousSnapshot() != nil && !f.hasAwaitedHeartbeat(interval) {
			why = "unless this host's clock is ahead, " + why
		}
		switch {
		case elapsed >= downAfterMs+10*interval:
			return LivenessDown, why
		case elapsed >= suspectAfterMs+10*interval, f.heartbeatStalled(interval):
			return LivenessSuspect, why
		}
		return LivenessRunning, ""
	}
	// A task state without a timestamp comes from the Connect REST API and is current, so RUNNING can be trusted.
	for _, t := range f.Tasks.ValueOr(nil) {
		if f.RunsOnConnect() && t.Time == 0 && t.Connector == SourceConnectorClass && t.Task >= 0 && t.State == "RUNNING" {
			return LivenessRunning, ""
		}
	}
	// Any recent write by MirrorMaker 2 proves that it is running. Unlike missing heartbeats, a lack of other writes proves nothing.
	if s, ok := f.LastActivity(); ok && f.Model.SnapshotStartMs-s.At < suspectAfterMs+10_000 {
		return LivenessRunning, ""
	}
	return LivenessUnknown, ""
}

// HeartbeatAgeAndIntervalMs returns a lower bound for the age of the last heartbeat, and the heartbeat interval, both in ms. It corrects for clock
// skew if the previous snapshot saw an earlier heartbeat. ok is false on Kafka Connect, and if heartbeats are unknown or disabled.
func (f *Flow) HeartbeatAgeAndIntervalMs() (elapsed, interval int64, ok bool) {
	interval = 1000 * f.SecondsSetting(HeartbeatConnectorClass, keyHeartbeatInterval, 1)
	beat, st := f.LastHeartbeat.Get()
	if on, _, told := f.BoolSetting(HeartbeatConnectorClass, mm2.KeyEmitHeartbeatsEnabled); st != snapshot.Known || f.RunsOnConnect() || told && !on {
		return 0, interval, false
	}
	elapsed = f.Model.SnapshotStartMs - max(beat, f.LastStartTime()) // count from MirrorMaker 2's last start if it has sent no heartbeat since
	if f.InPreviousSnapshot() == nil {
		return elapsed, interval, true
	}
	before, st := f.InPreviousSnapshot().LastHeartbeat.Get()
	switch {
	case st != snapshot.Known:
	case before != f.LastHeartbeat.ValueOr(0):
		elapsed -= f.InPreviousSnapshot().Model.SnapshotEndMs - before
	case f.MsSincePreviousSnapshot() > missedHeartbeatLimit*interval:
		elapsed = max(elapsed, f.MsSincePreviousSnapshot())
	}
	return elapsed, interval, true
}

// LastStartTime returns when any connector or task last entered RUNNING, in Unix ms, or 0 if unknown.
func (f *Flow) LastStartTime() (at int64) {
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.State == "RUNNING" {
			at = max(at, t.Time)
		}
	}
	return at
}

// maxAutoWaitMs is the longest time that mm2doctor waits for a second snapshot without being asked to.
const maxAutoWaitMs = 15_000

// RechecksForLateHeartbeats requests another snapshot if heartbeats look late. Their age is counted by this host's
// clock, so only a wait in which one is due tells stopped heartbeats from a clock that is ahead.
func (model *Model) RechecksForLateHeartbeats() []RecheckRequest {
	for _, f := range model.Flows {
		state, _ := f.Liveness()
		_, interval, ok := f.HeartbeatAgeAndIntervalMs()
		canAwaitOne := interval+heartbeatJitterMs <= maxAutoWaitMs
		if state >= LivenessSuspect && ok && canAwaitOne && !f.hasAwaitedHeartbeat(interval) {
			after := min(missedHeartbeatLimit*interval+1000, maxAutoWaitMs)
			return []RecheckRequest{{Groups: []string{"*"}, AfterMs: after}}
		}
	}
	return nil
}

// hasAwaitedHeartbeat reports whether a heartbeat was due between the previous snapshot and this one.
func (f *Flow) hasAwaitedHeartbeat(interval int64) bool {
	return f.InPreviousSnapshot() != nil && f.MsSincePreviousSnapshot() >= interval+heartbeatJitterMs
}

// heartbeatStalled reports whether no new heartbeat arrived between two snapshots, although several were due. Clock skew has no effect.
func (f *Flow) heartbeatStalled(interval int64) bool {
	if f.InPreviousSnapshot() == nil || f.MsSincePreviousSnapshot() < max(suspectAfterMs, missedHeartbeatLimit*interval) {
		return false
	}
	before, st := f.InPreviousSnapshot().LastHeartbeat.Get()
	// Right after MirrorMaker 2 starts, its first heartbeat is not due yet.
	began := before >= f.LastStartTime() || f.InPreviousSnapshot().Model.SnapshotStartMs-f.LastStartTime() >= suspectAfterMs
	return st == snapshot.Known && before == f.LastHeartbeat.ValueOr(0) && began
}

// missedHeartbeatLimit is the number of heartbeats that must be missed between two snapshots to rule out jitter.
const missedHeartbeatLimit = 4

// unassignedLiveness checks whether the source connector and all its tasks are UNASSIGNED. A worker sets that state on clean shutdown; in a
// rebalance, another worker replaces it with RUNNING within seconds.
func (f *Flow) unassignedLiveness() (liveness, string) {
	var since int64
	n := 0
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Connector != SourceConnectorClass {
			continue
		}
		if t.State != "UNASSIGNED" {
			return LivenessUnknown, ""
		}
		n, since = n+1, max(since, t.Time)
	}
	elapsed := f.Model.SnapshotStartMs - since
	switch last, _ := f.LastActivity(); {
	// UNASSIGNED proves nothing if it is recent (a rebalance may be under way), or if MirrorMaker 2 has written since.
	case n == 0, since > 0 && elapsed < suspectAfterMs, since > 0 && last.At > since+suspectAfterMs:
		return LivenessUnknown, ""
	case since == 0:
		return LivenessSuspect, "no worker is running MirrorSourceConnector or any of its tasks (UNASSIGNED)"
	}
	why := fmt.Sprintf("MirrorMaker 2 released MirrorSourceConnector and its tasks %s ago, and no worker has taken them over since (UNASSIGNED)", finding.FormatAge(elapsed))
	if elapsed >= orphanedAfterMs {
		return LivenessDown, why
	}
	return LivenessSuspect, why
}

// MM2DownReason returns the reason that a check gives for an unknown result while MirrorMaker 2 appears to be down, and otherwise nil.
func (f *Flow) MM2DownReason() *snapshot.UnknownReason {
	found := livenessCache.PerFlow(f, findLiveness)
	p, why := found.state, found.why
	if p < LivenessSuspect || found.down != nil {
		return found.down
	}
	if p == LivenessSuspect {
		why += ": it is restarting, or it is down (MM2D-112); check again in a minute"
	} else {
		why += ": it is not running"
	}
	if n, parts := f.TotalLag(); n > 0 {
		why += fmt.Sprintf(". According to its offset syncs, replication lag is %s in %s", finding.CountWithNoun(int(n), "source offset"), finding.CountWithNoun(parts, "partition"))
	}
	found.down = &snapshot.UnknownReason{Code: "one-look", Cluster: f.Target, Why: why}
	return found.down
}

// MM2DownMessageSuffix returns the sentence ending ", once it is running: REASON" if MirrorMaker 2 appears to be down, or else "".
func (f *Flow) MM2DownMessageSuffix() string {
	if p, why := f.Liveness(); p >= LivenessSuspect {
		return ", once it is running: " + why
	}
	return ""
}

// activity is a write by MirrorMaker 2 and its time in Unix ms.
type activity struct {
	What string
	At   int64
}

// LastActivity returns MirrorMaker 2's newest heartbeat, offset sync, checkpoint, stored source offset or start of a
// connector or task, whichever is the most recent.
func (f *Flow) LastActivity() (newest activity, ok bool) {
	signs := []activity{
		{"heartbeat", f.Model.writeTime(f.LastHeartbeat.OrZero())},
		{"offset sync", f.LastSyncTime()},
		{"checkpoint", f.LastCheckpointTime()},
		{finding.ActivityConnectorOffset, f.lastStoredOffsetTime()},
	}
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.State == "RUNNING" {
			signs = append(signs, activity{"start of a connector", f.Model.writeTime(t.Time)})
		}
	}
	for _, s := range signs {
		if s.At > newest.At {
			newest = s
		}
	}
	return newest, newest.At > 0
}

// LastActivityNote returns a parenthesized note on the age of MirrorMaker 2's most recent write, or "".
func (f *Flow) LastActivityNote() string {
	s, ok := f.LastActivity()
	if !ok {
		return ""
	}
	return fmt.Sprintf(" (its last activity was %s ago: %s)", finding.FormatAge(f.Model.SnapshotEndMs-s.At), finding.MM2ActivityLabel(s.What))
}

// IsReplicationDown reports whether the source connector has failed or was stopped, or MirrorMaker 2 appears to be down.
func (f *Flow) IsReplicationDown() bool {
	state, _ := f.Liveness()
	return state >= LivenessSuspect || f.SourceConnectorDownReason() != ""
}

func (f *Flow) SourceConnectorDownReason() string { return f.ConnectorDownReason(SourceConnectorClass) }

// ConnectorDownReason returns why a connector is not running (it or a task is FAILED, PAUSED or STOPPED), or "".
func (f *Flow) ConnectorDownReason(name string) string {
	_, why := f.connectorDown(name)
	return why
}

// PausedOrStoppedState returns "STOPPED" if all connectors of a class are stopped, "PAUSED" if the others are paused, and
// otherwise "".
func (f *Flow) PausedOrStoppedState(class string) (state string) {
	for _, own := range f.PerConnector(class) {
		atRest, _ := own.connectorDown(class)
		if atRest == "" {
			return ""
		}
		if state != "PAUSED" {
			state = atRest
		}
	}
	return state
}

// connectorDown returns why a connector is not running, and its state if it is PAUSED or STOPPED. If the task states are unknown, it uses
// the state requested in the Strimzi resource.
func (f *Flow) connectorDown(name string) (atRest, why string) {
	ts, st := f.Tasks.Get()
	e, asked := f.strimziPauses(name)
	if st != snapshot.Known {
		if asked && !f.wroteRecently(name) {
			state := strings.ToUpper(e.Value)
			return state, fmt.Sprintf("the resource sets the connector to %s (%s)", state, ConfigOrigin(e))
		}
		return "", ""
	}
	for _, t := range ts {
		if t.Connector != name {
			continue
		}
		connector, task := "the connector", fmt.Sprintf("task %d", t.Task)
		if t.Name != "" {
			connector, task = connector+" "+t.Name, task+" of "+t.Name
		}
		switch t.State {
		case "FAILED":
			if t.Task < 0 {
				return "", connector + " failed: " + t.Trace
			}
			return "", task + " failed: " + t.Trace
		case "PAUSED", "STOPPED":
			if asked {
				return t.State, fmt.Sprintf("the connector is %s, as set in the resource (%s)", t.State, ConfigOrigin(e))
			}
			return t.State, connector + " is " + t.State
		}
	}
	return "", ""
}

// RecheckRequest requests another snapshot to settle an inconclusive result. A caller with cluster access can take one and rerun the diagnosis.
type RecheckRequest struct {
	// Groups and Topics list the groups and topics to read again, so that the next snapshot can confirm a suspected error.
	Groups  []string
	Topics  []string
	AfterMs int64
	// CompareWithFirstSnapshot applies when a third snapshot is requested: it is then compared with the first, not the second.
	CompareWithFirstSnapshot bool
}

// keyState is a pseudo-setting for the connector state requested in a Strimzi resource (state, or pause up to v1beta2).
const keyState = "state"

// strimziPauses reports whether the Strimzi resource pauses or stops the connector. Kafka before 3.5 implies an
// operator older than 0.38, which supports only the pause field and not the state field.
func (f *Flow) strimziPauses(connector string) (snapshot.ConfigEntry, bool) {
	if f.Mode != mm2.ModeStrimzi {
		return snapshot.ConfigEntry{}, false
	}
	e := FindConfigEntry(ConnectorConfig(f.Settings().Configured, connector), keyState)
	if e == nil || e.Value != "paused" && e.Value != "stopped" {
		return snapshot.ConfigEntry{}, false
	}
	v := f.PossibleReleases().Version
	if !v.IsZero() && v.Before(3, 5, 0) && !slices.Contains(f.StrimziResource().Sections, StrimziConnectorField(connector)+".pause") {
		return snapshot.ConfigEntry{}, false
	}
	return *e, true
}

// wroteRecently reports whether the connector recently wrote an offset sync or checkpoint. If so, a Strimzi resource that pauses the
// connector cannot be the one that is deployed.
func (f *Flow) wroteRecently(connector string) bool {
	var last int64
	if connector == SourceConnectorClass {
		last = f.LastSyncTime()
	} else {
		last = f.LastCheckpointTime()
	}
	return last > 0 && f.Model.SnapshotEndMs-last < f.CheckpointDeadlineMs()
}
