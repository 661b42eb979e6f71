package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// These checks report a group that has moved from the source to the target. Such a group has members on the target
// (MM2D-302) or, once they have stopped, an offset above its checkpoint (MM2D-303). After a move, both are expected.
// All moved groups share one finding, because its fix sets groups.exclude to a single value that lists them all.
var (
	movedAndRunning = check.Check{
		Code:        codes.GroupActiveOnTarget,
		Granularity: finding.PerGroupPartition,
		Applies:     func(model *flow.Model, s flow.CheckSubject) bool { return s.Row.ActiveOnTarget() && hasMoved(model, s) },
	}.OnRow(newMovedGroup)

	movedAndStopped = check.Check{
		Code:        codes.TargetAheadOfCheckpoint,
		Granularity: finding.PerGroupPartition,
		Applies: func(model *flow.Model, s flow.CheckSubject) bool {
			return !s.Row.ActiveOnTarget() && hasMoved(model, s)
		},
	}.OnRow(newMovedGroup)
)

func hasMoved(model *flow.Model, s flow.CheckSubject) bool {
	return flow.MayPassCheckpointFilters(model, s) && standing.RowOf(s.Row).Progress == standing.Moved
}

func newMovedGroup(row flow.GroupPartition) check.Problem {
	if outcome.Predict(row).SkippedIfTest != nil { // findApparentMoves asks
		return nil
	}
	return movedGroup{row: row, isStillSynced: isStillSynced(row)}
}

// isStillSynced reports whether MirrorMaker 2 may rewind the group to its checkpoint when it is empty (KAFKA-19794).
func isStillSynced(row flow.GroupPartition) bool {
	return row.Checkpoint().Known() && row.Flow.IsGroupOffsetSyncOn() != tristate.No
}

type movedGroup struct {
	row           flow.GroupPartition
	isStillSynced bool
}

// Kinds of the finding about a group that has moved.
const (
	kindMoved       = "moved"
	kindStillSynced = "moved, and still synced"
)

func (p movedGroup) Finding() *finding.Finding {
	row, f := p.row, p.row.Flow
	r := standing.GroupOf(f, row.Group)
	sourceOffset, targetOffset := row.SourceOffset().ValueOr(-1), row.TargetOffset().ValueOr(-1)
	fd := &finding.Finding{
		Severity: finding.Info,
		Kind:     kindMoved,
		Notice:   "moved to " + f.Target,
		Cause:    fmt.Sprintf("the group has moved: it has members on %s and none on %s", f.Target, f.Source),
		Consequence: fmt.Sprintf("The group continues from the offsets that it committed on %s. These do not show "+
			"where its consumers started.", f.Target),
	}
	if standing.GroupOf(f, row.Group).Move.IsInferred() {
		fd.Notice = "appears to have " + fd.Notice
	}
	if r.MayBeDrill {
		fd.Consequence += " If the move was a drill, a failover skips what the drill consumed."
	}
	addGroupStateEvidence(fd, f.Dst, row.Group)
	fd.AddEvidence("U", sourceOffset)
	fd.AddEvidence("T", targetOffset)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.DescribeGroupCommand(f.Src, row.Group))

	switch {
	case row.ActiveOnTarget():
		if p.isStillSynced {
			fd.Notice += ", where its members block group offset sync"
		}
	case r.Assigned.Home == standing.OnTarget:
		fd.Cause = fmt.Sprintf("the group has moved: %s, and it has reached offset %d there", r.Describe(f), targetOffset)
	default:
		when := flow.FormatTimeAgo(f.Model.SnapshotEndMs, row.TargetCommit().OrZero().Time)
		fd.Notice += " and stopped there (if that was a drill, a failover skips what it consumed)"
		fd.Cause = fmt.Sprintf("the group has moved: its own consumers committed offset %d on %s %s, and it has been "+
			"idle on %s since before that", targetOffset, f.Target, when, f.Source)
	}
	fd.Cause += fmt.Sprintf(". The flow %s does not sync the group's progress back. A failback resumes at offset %d "+
		"on %s, unless you first run mm2doctor translate --reverse", f.Name(), sourceOffset, f.Source)
	if p.isStillSynced {
		fd.Kind, fd.Bugs = kindStillSynced, []string{"KAFKA-19794"}
		fd.Notice += "; MirrorMaker 2 may rewind it until it is in groups.exclude"
		addCheckpointEvidence(fd, row)
	}
	return fd
}

func (p movedGroup) Fixes(m check.MergedFinding) (fixes []repair.Fix) {
	f, rows := m.Flow, m.GroupPartitions()
	if p.isStillSynced {
		text := fmt.Sprintf("MirrorMaker 2 may rewind the group to its last checkpoint whenever its consumers "+
			"on %s stop (KAFKA-19794). Add the group to groups.exclude of %s", f.Target, f.Name())
		fixes = append(fixes, excludeGroupsFix(f, rows, text))
	}
	fixes = append(fixes, failBackFix(f, rows))
	isSettled := func(row flow.GroupPartition) bool { return !standing.GroupOf(f, row.Group).MayBeDrill }
	if drilled := slices.DeleteFunc(slices.Clone(rows), isSettled); len(drilled) > 0 && !p.row.ActiveOnTarget() {
		fixes = append(fixes, repair.RewindFix(f, drilled))
	}
	return fixes
}
