package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var towardsHome = check.Check{
	Code: codes.BothFlowsSyncGroup,
}.OnFlow(findSyncTowardsHome)

// findSyncTowardsHome reports the groups that live on the target, and whose standby offsets the flow commits there
// (KAFKA-18995).
func findSyncTowardsHome(f *flow.Flow) check.Problem {
	if f.IsGroupOffsetSyncOn() == tristate.No {
		return nil
	}
	var rows []flow.GroupPartition
	for _, group := range slices.Concat(f.GroupsOfTarget, f.GroupsOfBoth) {
		row, hasCheckpoint := syncedTowardsHome(f, group)
		if hasCheckpoint && (f.IsGroupOffsetSyncOn() == tristate.Yes || standing.RowOf(row).Author.Is(committer.MirrorMaker)) {
			rows = append(rows, row)
		}
	}
	if len(rows) == 0 {
		return nil
	}
	return syncTowardsHome{rows}
}

// syncTowardsHome has one partition of each group.
type syncTowardsHome struct{ rows []flow.GroupPartition }

func (p syncTowardsHome) Finding() *finding.Finding {
	row, f := p.rows[0], p.rows[0].Flow
	fd := &finding.Finding{
		Subject:  finding.Subject{Group: row.Group},
		Subjects: check.SubjectsFromGroupIDs(groupsOf(p.rows)),
		Cause: fmt.Sprintf("the group lives on %s, yet the flow %s commits offsets for it there. They come from its offsets on %s, "+
			"which a drill, a move or a tool has left", f.Target, f.Name(), f.Source),
		Consequence: fmt.Sprintf("Whenever the group has no members on %s, MirrorMaker 2 can raise its offsets there, which skips "+
			"records and undoes a rewind. It can also lower them.", f.Target),
		Bugs: []string{"KAFKA-18995", "KAFKA-19794"},
	}
	addCheckpointEvidence(fd, row)
	addTargetOffset(fd, row)
	addGroupStateEvidence(fd, f.Dst, row.Group)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group), repair.ConsumeCheckpointsCommand(f))
	return fd
}

func (p syncTowardsHome) Fixes(m check.MergedFinding) []repair.Fix {
	text := "Sync group offsets only away from a group's home. Add these groups to groups.exclude of " + m.Flow.Name()
	return []repair.Fix{excludeGroupsFix(m.Flow, p.rows, text)}
}

// syncedTowardsHome takes a group that lives on the target. It returns a partition that the group may read there, and for
// which the flow has a checkpoint that group offset sync would commit.
func syncedTowardsHome(f *flow.Flow, group string) (flow.GroupPartition, bool) {
	subscriptions := flow.LookupGroup(f.Dst, group).OrZero().Subscriptions
	for _, row := range f.SourceRowsOf(group) {
		mayBeRead := len(subscriptions) == 0 || slices.Contains(subscriptions, row.TargetTopicName)
		if mayBeRead && row.Checkpoint().Known() && row.KnownToPassCheckpointFilters() {
			return row, true
		}
	}
	return flow.GroupPartition{}, false
}
