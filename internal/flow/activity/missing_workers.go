package activity

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// abandonedGroupLiveness is for a flow whose task states are unknown, and that has not written lately. The group of a
// Connect cluster is empty from the end of its last worker until the broker removes it, up to ten minutes later.
func abandonedGroupLiveness(f *flow.Flow) (liveness, string) {
	groups := f.Dst.ConnectGroups()
	if len(groups) == 0 || !HasNoWorker(f) {
		return LivenessUnknown, ""
	}
	return LivenessSuspect, fmt.Sprintf("the group %q of the Connect workers has no members", groups[0].ID)
}

// HasNoWorker reports whether the flow's tasks are unknown, and neither cluster has a running Connect worker. A
// standalone worker has no group, so that alone proves nothing.
func HasNoWorker(f *flow.Flow) bool {
	if f.Tasks.Known() || f.Model.IsFromPaste() || !f.Dst.IsListed() || !f.Dst.GroupsComplete.OrZero() {
		return false
	}
	mayHaveMembers := func(g *snapshot.Group) bool { return g.State.OrZero() != kafka.StateEmpty }
	return !slices.ContainsFunc(slices.Concat(f.Dst.ConnectGroups(), f.Src.ConnectGroups()), mayHaveMembers)
}

// SignOfStop describes why MirrorMaker 2 may be stopped. It returns "" if there is no such sign, or if the stop is certain.
func SignOfStop(f *flow.Flow) string {
	state, why := Liveness(f)
	if state == LivenessSuspect {
		return strings.Replace(why, "MirrorMaker 2", "it", 1)
	}
	last, hasWritten := LastActivity(f)
	silentMs := f.Model.SnapshotStartMs - last.At
	if state != LivenessUnknown || !hasWritten || silentMs <= f.OffsetFlushDeadlineMs() || SourceConnectorDownReason(f) != "" {
		return ""
	}
	silence := "it has written nothing for " + finding.FormatAge(silentMs)
	if waiting, _ := TotalLag(f); waiting > 0 && !targetGrew(f) {
		return silence + ", although records are waiting"
	}
	if f.RunsOnConnect() && HasNoWorker(f) {
		return silence + ", and neither cluster has a group of Connect workers"
	}
	return ""
}
