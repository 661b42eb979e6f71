package outcome

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// AwaitsFollow reports whether a group has made its first commit in a partition since the previous snapshot, in a flow whose
// offsets are left to follow. Where groups come and go, most snapshots catch one before follow's next round. If that round
// does not write it, the next snapshot reports the group.
func AwaitsFollow(row flow.GroupPartition) bool {
	f := row.Flow
	if row.Part < 0 || !row.TargetOffset().Absent() || f.IsGroupOffsetSyncOn() != tristate.No || !offsetbounds.HasFreshState(f) {
		return false
	}
	earlier, hasEarlier := row.InPreviousSnapshot()
	if !hasEarlier || !earlier.SourceOffset().Absent() || !row.TargetPartition().Known() {
		return false
	}
	p := Predict(row)
	return p.Outcome == finding.OutcomeNoOffset && !p.LacksRecords()
}

func decideAwaitingFollow(row flow.GroupPartition) Decision {
	const why = "its first commit was made since the previous snapshot"
	resume := Predict(row).ResumePoint
	resume.Why = why
	return Decision{Assessment: okAt(finding.StageCommit, why), row: row}.with(finding.OutcomePending, &resume)
}
