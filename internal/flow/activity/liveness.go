package activity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Liveness says whether a MirrorMaker 2 process runs the flow. A killed process leaves RUNNING in its status topic, so only recent
// writes prove that it is running.
type Liveness int

const (
	LivenessUnknown Liveness = iota // no evidence either way
	LivenessRunning
	LivenessSuspect // heartbeats are overdue, but MirrorMaker 2 may only be restarting
	LivenessLeft    // it is not running now, since its workers have left their group; it may be restarting
	LivenessDown    // MirrorMaker 2 has written nothing for longer than a restart takes
)

// MirrorMaker 2 is LivenessSuspect once heartbeats are missing for ten intervals plus SuspectAfterMs, and LivenessDown after ten
// intervals plus downAfterMs. A restart takes a minute or more.
const (
	SuspectAfterMs = 10_000
	downAfterMs    = 3 * 60_000
)

// orphanedAfterMs is how long tasks may stay unassigned before they count as abandoned. Connect reassigns a lost worker's tasks after
// scheduled.rebalance.max.delay.ms, 5 minutes by default (KIP-415).
const orphanedAfterMs = 6 * 60_000

func detectLiveness(f *flow.Flow) (p Liveness, why string) {
	if f.FoundWorker.HasLeft {
		return departedWorkerLiveness(f)
	}
	p, why = livenessByWrites(f)
	switch absence := describeAbsenceOfWorkers(f); {
	case p == LivenessSuspect && (hasJustShutDown(f) || f.Tasks.Unknown()): // it may have shut down for a restart
	case absence != "" && p == LivenessSuspect:
		return LivenessLeft, absence + ", and " + strings.Replace(why, "MirrorMaker 2", "it", 1)
	case absence != "" && p == LivenessUnknown:
		return LivenessLeft, absence
	case p == LivenessUnknown && HaveWorkersLeft(f): // they need not be those of this flow
		return LivenessSuspect, fmt.Sprintf("the group %q of the Connect workers has no members", f.Dst.ConnectGroups()[0].ID)
	}
	return p, why
}

func livenessByWrites(f *flow.Flow) (p Liveness, why string) {
	if p, why = unassignedLiveness(f); p != LivenessUnknown {
		return p, why
	}
	if elapsed, interval, ok := HeartbeatAgeAndIntervalMs(f); ok {
		why = fmt.Sprintf("MirrorMaker 2 has written no heartbeat for %s, although the heartbeat interval is %s", finding.FormatAge(elapsed), finding.FormatAge(interval))
		if f.InPreviousSnapshot() != nil && !hasAwaitedHeartbeat(f, interval) {
			why = "unless this host's clock is ahead, " + why
		}
		switch {
		case elapsed >= downAfterMs+10*interval:
			return LivenessDown, why
		case elapsed >= SuspectAfterMs+10*interval, heartbeatStalled(f, interval):
			return LivenessSuspect, why
		}
		return LivenessRunning, ""
	}
	for _, t := range f.Tasks.ValueOr(nil) {
		if f.RunsOnConnect() && t.IsCurrent() && t.Connector == flow.SourceConnectorClass && t.Task >= 0 && t.State == snapshot.Running {
			return LivenessRunning, ""
		}
	}
	// Any recent write by MirrorMaker 2 proves that it is running. Unlike missing heartbeats, a lack of other writes proves nothing.
	if s, ok := LastActivity(f); ok && f.Model.SnapshotStartMs-s.At < SuspectAfterMs+10_000 {
		return LivenessRunning, ""
	}
	return LivenessUnknown, ""
}

// HeartbeatAgeAndIntervalMs returns a lower bound for the age of the last heartbeat, and the heartbeat interval, both in ms. It corrects for clock
// skew if the previous snapshot saw an earlier heartbeat. ok is false on Kafka Connect, and if heartbeats are unknown, disabled, or
// have ended on their own.
func HeartbeatAgeAndIntervalMs(f *flow.Flow) (elapsed, interval int64, ok bool) {
	interval = 1000 * f.SecondsSetting(flow.HeartbeatConnectorClass, flow.KeyHeartbeatInterval, 1)
	beat, st := f.LastHeartbeat.Get()
	if on, _, told := f.BoolSetting(flow.HeartbeatConnectorClass, mm2.KeyEmitHeartbeatsEnabled); st != snapshot.Known || f.RunsOnConnect() || told && !on {
		return 0, interval, false
	}
	if hasOutlivedHeartbeats(f, interval) {
		return 0, interval, false
	}
	elapsed = f.Model.SnapshotStartMs - max(beat, LastStartTime(f)) // count from MirrorMaker 2's last start if it has sent no heartbeat since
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

// hasOutlivedHeartbeats reports whether the other connectors went on writing when heartbeats were long overdue. Then only the
// heartbeat connector has failed or was deleted, which harms no group. A node whose clock is behind looks the same, but its
// heartbeats go on.
func hasOutlivedHeartbeats(f *flow.Flow, interval int64) bool {
	beat := f.LastHeartbeat.OrZero()
	if previous := f.InPreviousSnapshot(); previous != nil && previous.LastHeartbeat.ValueOr(beat) != beat {
		return false
	}
	overdueAt := max(beat, LastStartTime(f)) + SuspectAfterMs + 10*interval
	lastWrite := max(lastWriteOfSourceTasks(f).At, LastCheckpoint(f).At)
	hasFallenSilentToo := f.Model.SnapshotStartMs-lastWrite >= downAfterMs
	return lastWrite > overdueAt && !hasFallenSilentToo
}

// LastStartTime returns when any connector or task last entered RUNNING, in Unix ms, or 0 if unknown.
func LastStartTime(f *flow.Flow) (at int64) {
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.State == snapshot.Running {
			at = max(at, t.Time)
		}
	}
	return at
}

// maxAutoWaitMs is the longest time that mm2doctor waits for a second snapshot without being asked to.
const maxAutoWaitMs = 15_000

// RechecksForLateHeartbeats requests another snapshot if heartbeats look late. Their age is counted by this host's
// clock, so only a wait in which one is due tells stopped heartbeats from a clock that is ahead.
func RechecksForLateHeartbeats(model *flow.Model) []flow.RecheckRequest {
	for _, f := range model.Flows {
		state := StatusOf(f).Process
		_, interval, ok := HeartbeatAgeAndIntervalMs(f)
		canAwaitOne := interval+heartbeatJitterMs <= maxAutoWaitMs
		if state >= LivenessSuspect && ok && canAwaitOne && !hasAwaitedHeartbeat(f, interval) {
			after := min(missedHeartbeatLimit*interval+1000, maxAutoWaitMs)
			return []flow.RecheckRequest{{AfterMs: after}}
		}
	}
	return nil
}

// hasAwaitedHeartbeat reports whether a heartbeat was due between the previous snapshot and this one.
func hasAwaitedHeartbeat(f *flow.Flow, interval int64) bool {
	return f.InPreviousSnapshot() != nil && f.MsSincePreviousSnapshot() >= interval+heartbeatJitterMs
}

// heartbeatStalled reports whether no new heartbeat arrived between two snapshots, although several were due. Clock skew has no effect.
func heartbeatStalled(f *flow.Flow, interval int64) bool {
	if f.InPreviousSnapshot() == nil || f.MsSincePreviousSnapshot() < max(SuspectAfterMs, missedHeartbeatLimit*interval) {
		return false
	}
	before, st := f.InPreviousSnapshot().LastHeartbeat.Get()
	// Right after MirrorMaker 2 starts, its first heartbeat is not due yet.
	began := before >= LastStartTime(f) || f.InPreviousSnapshot().Model.SnapshotStartMs-LastStartTime(f) >= SuspectAfterMs
	return st == snapshot.Known && before == f.LastHeartbeat.ValueOr(0) && began
}

// missedHeartbeatLimit is the number of heartbeats that must be missed between two snapshots to rule out jitter.
const missedHeartbeatLimit = 4

// unassignedLiveness checks whether the source connector and all its tasks are UNASSIGNED. A worker sets that state on clean shutdown; in a
// rebalance, another worker replaces it with RUNNING within seconds.
func unassignedLiveness(f *flow.Flow) (Liveness, string) {
	var since int64
	n := 0
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Connector != flow.SourceConnectorClass {
			continue
		}
		if t.State != snapshot.Unassigned {
			return LivenessUnknown, ""
		}
		n, since = n+1, max(since, t.Time)
	}
	elapsed := f.Model.SnapshotStartMs - since
	switch last, _ := LastActivity(f); {
	// UNASSIGNED proves nothing if it is recent (a rebalance may be under way), or if MirrorMaker 2 has written since.
	case n == 0, since > 0 && elapsed < SuspectAfterMs, since > 0 && last.At > since+SuspectAfterMs:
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
func MM2DownReason(f *flow.Flow) *snapshot.UnknownReason {
	return downReasonCache.PerFlow(f, findDownReason)
}

var downReasonCache flow.Cache[*snapshot.UnknownReason]

func findDownReason(f *flow.Flow) *snapshot.UnknownReason {
	p, why := StatusOf(f).Process, StatusOf(f).Evidence
	if p < LivenessSuspect {
		return nil
	}
	if p == LivenessSuspect {
		why += ": it is restarting, or it is down (MM2D-112); check again in a minute"
	} else {
		why += ": it is not running"
	}
	if n, parts := TotalLag(f); n > 0 {
		why += fmt.Sprintf(". According to its offset syncs, replication lag is %s in %s", finding.CountWithNoun(int(n), "source offset"), finding.CountWithNoun(parts, "partition"))
	}
	return &snapshot.UnknownReason{Code: snapshot.ReasonNeedsSecondSnapshot, Cluster: f.Target, Why: why}
}

// MM2DownMessageSuffix returns the sentence ending ", once it is running: REASON" if MirrorMaker 2 appears to be down, or else "".
func MM2DownMessageSuffix(f *flow.Flow) string {
	if p, why := StatusOf(f).Process, StatusOf(f).Evidence; p >= LivenessSuspect {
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
func LastActivity(f *flow.Flow) (newest activity, ok bool) {
	signs := []activity{
		{"heartbeat", f.Model.WriteTime(f.LastHeartbeat.OrZero())},
		lastWriteOfSourceTasks(f),
		LastCheckpoint(f),
	}
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.State == snapshot.Running {
			signs = append(signs, activity{"start of a connector", f.Model.WriteTime(t.Time)})
		}
	}
	for _, s := range signs {
		if s.At > newest.At {
			newest = s
		}
	}
	return newest, newest.At > 0
}

// LastReplication dates the end of replication from the target alone. The newest record in the topics with checkpoints does
// that best. A source offset is stored every offset.flush.interval.ms, so its time is only right to within that.
func LastReplication(f *flow.Flow) activity {
	newest, isSeen := activity{What: finding.ActivityRecord}, map[string]bool{}
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		if topic := f.Dst.Topic(c.Topic); topic != nil && !isSeen[c.Topic] {
			isSeen[c.Topic] = true
			for _, p := range topic.Partitions {
				newest.At = max(newest.At, f.Model.WriteTime(p.LastRecordTime.OrZero()))
			}
		}
	}
	if newest.At > 0 {
		return newest
	}
	return lastWriteOfSourceTasks(f)
}

func lastWriteOfSourceTasks(f *flow.Flow) activity {
	if stored := f.LastStoredOffsetTime(); stored > f.LastSyncTime() {
		return activity{finding.ActivityConnectorOffset, stored}
	}
	return activity{"offset sync", f.LastSyncTime()}
}

func LastCheckpoint(f *flow.Flow) activity { return activity{"checkpoint", f.LastCheckpointTime()} }

// Report returns the activity as a report has it, or nil if none was seen.
func (a activity) Report(f *flow.Flow) *finding.MM2Activity {
	if a.At <= 0 {
		return nil
	}
	return &finding.MM2Activity{What: a.What, At: flow.FormatTimestamp(a.At), AgeSeconds: max(0, f.Model.SnapshotEndMs-a.At) / 1000}
}

// LastActivityNote returns a parenthesized note on the age of MirrorMaker 2's most recent write, or "".
func LastActivityNote(f *flow.Flow) string {
	s, ok := LastActivity(f)
	if !ok {
		return ""
	}
	return fmt.Sprintf(" (its last activity was %s ago: %s)", finding.FormatAge(f.Model.SnapshotEndMs-s.At), finding.MM2ActivityLabel(s.What))
}

// MayBeInCleanRestart reports whether MirrorMaker 2 has released its tasks, and still has time to take them up again.
func MayBeInCleanRestart(f *flow.Flow) bool {
	return StatusOf(f).Process == LivenessSuspect && hasJustShutDown(f)
}

// hasJustShutDown reports whether a worker has released its tasks, which a crash does not, no longer ago than a restart takes.
func hasJustShutDown(f *flow.Flow) bool {
	return slices.ContainsFunc(f.Tasks.OrZero(), func(t snapshot.TaskStatus) bool {
		return t.State == snapshot.Unassigned && f.Model.SnapshotStartMs-t.Time < downAfterMs
	})
}
