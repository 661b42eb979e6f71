package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A group that has moved has members on the target (MM2D-302) or, once they have stopped, an offset above its checkpoint (MM2D-303).
// Neither is a fault then. All such groups share a finding, because one value of groups.exclude must list them all.
var (
	movedAndRunning = check.Check{Code: codes.GroupActiveOnTarget, Granularity: finding.PerGroupPartition, Run: findMoved, Fixes: fixMoved,
		Applies: func(model *flow.Model, s flow.CheckSubject) bool { return s.Row.ActiveOnTarget() && hasMoved(model, s) }}
	movedAndStopped = check.Check{Code: codes.TargetAheadOfCheckpoint, Granularity: finding.PerGroupPartition, Run: findMoved, Fixes: fixMoved,
		Applies: func(model *flow.Model, s flow.CheckSubject) bool {
			return !s.Row.ActiveOnTarget() && hasMoved(model, s)
		}}
)

// Kinds of the finding about a group that has moved.
const (
	kindMoved       = "moved"
	kindStillSynced = "moved, and still synced"
)

func hasMoved(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && s.Row.HasMoved()
}

func findMoved(model *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	fd := &finding.Finding{Severity: finding.Info, Kind: kindMoved, Notice: "moved to " + f.Target,
		Observed: finding.NamedValues{{Name: "state on " + f.Target, Value: stateText(f.Dst, row.Group)}, {Name: "U", Value: sourceOffset}, {Name: "T", Value: targetOffset}},
		Cause:    fmt.Sprintf("the group has moved: it has members on %s and none on %s", f.Target, f.Source),
		Consequence: fmt.Sprintf("It continues from its own offsets on %s, which do not show where its consumers started. "+
			"If this was a drill, a failover skips what the drill consumed.", f.Target),
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, row.Group), repair.DescribeGroupCommand(f.Src, row.Group)},
	}
	if !row.ActiveOnTarget() {
		committed := row.TargetCommit().ValueOr(snapshot.CommittedOffset{}).Time
		fd.Notice += " and stopped there (if that was a drill, a failover skips what it consumed)"
		fd.Cause = fmt.Sprintf("the group has moved: its own consumers committed offset %d on %s %s, and it has been idle on %s since before that",
			targetOffset, f.Target, flow.FormatTimeAgo(model.SnapshotEndMs, committed), f.Source)
	}
	fd.Cause += fmt.Sprintf("; %s does not carry its progress back, so a failback resumes at offset %d on %s unless its offsets are translated first (translate --reverse)",
		f.Name(), sourceOffset, f.Source)
	if checkpoint, state := row.Checkpoint().Get(); state == snapshot.Known && f.IsGroupOffsetSyncOn() != flow.No {
		fd.Kind, fd.Bugs = kindStillSynced, []string{"KAFKA-19794"}
		fd.Notice += "; MirrorMaker 2 may rewind it until it is in groups.exclude"
		fd.AddEvidence("C", finding.FormatOffsetPair(checkpoint.Upstream, checkpoint.Downstream))
	}
	return fd
}

func fixMoved(x check.MergedFinding) (fixes []repair.Fix) {
	f, rows := x.Flow, x.GroupPartitions()
	if x.Finding.Kind == kindStillSynced {
		fixes = append(fixes, excludeGroups(f, rows, fmt.Sprintf("MirrorMaker 2 may rewind the group to its last checkpoint whenever its consumers on %s stop (KAFKA-19794). "+
			"Add it to groups.exclude of %s", f.Target, f.Name())))
	}
	fixes = append(fixes, failBack(f, rows))
	if !x.FirstGroupPartition().ActiveOnTarget() {
		fixes = append(fixes, setExactly(f, rows))
	}
	return fixes
}
