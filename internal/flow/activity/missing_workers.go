package activity

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// describeAbsenceOfWorkers returns "" unless the processes of a dedicated MirrorMaker 2 have left their group. That is empty from the end of its last
// worker until the broker removes it, up to ten minutes later.
func describeAbsenceOfWorkers(f *flow.Flow) string {
	if group := workerGroupOf(f); group != nil && group.State.OrZero() == kafka.StateEmpty {
		return fmt.Sprintf("the group %q of MirrorMaker 2's workers has no members", group.ID)
	}
	return ""
}

// departedWorkerLiveness is for a flow whose found workers have left. Whatever they have stored, nothing runs it now.
func departedWorkerLiveness(f *flow.Flow) (Liveness, string) {
	workers := lists.Map(f.Tasks.OrZero(), func(t snapshot.TaskStatus) string { return t.Worker })
	workers = slices.Compact(slices.Sorted(slices.Values(workers)))
	why := fmt.Sprintf("the Connect workers that last ran the connectors (%s) have left their group on %s",
		flow.JoinTruncated(workers, 3), f.FoundWorker.Cluster)
	switch last, hasWritten := LastActivity(f); {
	case hasWritten && f.Model.SnapshotStartMs-last.At >= downAfterMs:
		return LivenessDown, why
	case hasJustShutDown(f):
		return LivenessSuspect, why
	}
	return LivenessLeft, why
}

// workerGroupOf returns the group that the processes of a dedicated MirrorMaker 2 join on the target, or nil. A process that
// dies or freezes leaves it within its session timeout, whether or not it emits heartbeats.
func workerGroupOf(f *flow.Flow) *snapshot.Group {
	if f.RunsOnConnect() || f.Model.IsFromPaste() {
		return nil
	}
	groups := f.Dst.ConnectGroups()
	if i := slices.IndexFunc(groups, func(g *snapshot.Group) bool { return g.ID == f.WorkerName(mm2.WorkerGroupID) }); i >= 0 {
		return groups[i]
	}
	return nil
}

// IsSeenToRun reports whether anything shows a live process: its writes, its state on Connect, or a member of its group.
func IsSeenToRun(f *flow.Flow) bool {
	if StatusOf(f).Process != LivenessUnknown {
		return StatusOf(f).Process == LivenessRunning
	}
	group := workerGroupOf(f)
	return group != nil && group.State.OrZero().Active() || targetGrew(f)
}

// HaveWorkersLeft reports whether the workers of the flow's tasks are gone or, if the tasks are unknown, the target has only
// empty groups of Connect workers.
func HaveWorkersLeft(f *flow.Flow) bool {
	if f.FoundWorker.HasLeft {
		return true
	}
	return !f.Tasks.Known() && !f.Model.IsFromPaste() && len(f.Dst.ConnectGroups()) > 0 && hasNoWorker(f.Dst)
}

func hasNoWorker(c *flow.Cluster) bool {
	mayHaveMembers := func(g *snapshot.Group) bool { return g.State.OrZero() != kafka.StateEmpty }
	return c.IsListed() && c.GroupsComplete.OrZero() && !slices.ContainsFunc(c.ConnectGroups(), mayHaveMembers)
}

// IsSilent reports whether nothing shows that MirrorMaker 2 runs, and it has not written for longer than a busy flow pauses.
func IsSilent(f *flow.Flow) bool {
	state := StatusOf(f).Process
	last, hasWritten := LastActivity(f)
	return state == LivenessUnknown && hasWritten && f.Model.SnapshotStartMs-last.At > f.OffsetFlushDeadlineMs()
}

var signOfStopCache flow.Cache[string]

// SignOfStop describes why MirrorMaker 2 may be stopped. It returns "" if there is no such sign, or if the stop is certain.
//
// Any sign rules out HEALTHY. Those beyond LivenessSuspect can last for ever, so no check waits for them to pass.
func (s *Status) SignOfStop() string { return signOfStopCache.PerFlow(s.flow, findSignOfStop) }

func findSignOfStop(f *flow.Flow) string {
	sign := signOfStopOnClusters(f)
	if !IsWorkerSilent(f) {
		return sign
	}
	silence := "the Connect worker at " + cmp.Or(f.ConnectURL, "--connect-url") + " does not answer"
	if sign == "" {
		return silence
	}
	return silence + ", and " + sign
}

// IsWorkerSilent reports whether the flow's Connect worker was asked for its connectors, and gave no answer. The address
// may be wrong, or another worker may run them, so that alone does not prove a stop.
func IsWorkerSilent(f *flow.Flow) bool { return f.Tasks.Reason().IsWorkerSilent() }

func signOfStopOnClusters(f *flow.Flow) string {
	if state, why := StatusOf(f).Process, StatusOf(f).Evidence; state == LivenessSuspect {
		return strings.Replace(why, "MirrorMaker 2", "it", 1)
	}
	if LacksSourceConnector(f) && !HasLostSourceConnector(f) {
		return "its workers have no source connector for this flow; if other workers run that, add their --connect-url"
	}
	if !IsSilent(f) || SourceConnectorDownReason(f) != "" || f.Model.IsFromPaste() {
		return ""
	}
	last, _ := LastActivity(f)
	silence := "it has written nothing for " + finding.FormatAge(f.Model.SnapshotStartMs-last.At)
	isStalled := func(row flow.GroupPartition) bool {
		return row.Part >= 0 && row.TargetPartition().Known() && f.IsReplicatedTopic(row.Topic) && Progress(row).State == lag.Stalled
	}
	switch {
	case slices.ContainsFunc(f.GroupPartitions, isStalled) && !targetGrew(f):
		return silence + ", although records are waiting"
	case f.LacksConnectURL() && hasNoWorker(f.Dst): // a standalone worker has no group either
		return silence + ", and " + f.Target + " has no group of Connect workers (--connect-url decides)"
	}
	return ""
}
