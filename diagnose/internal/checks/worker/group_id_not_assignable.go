package worker

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

var groupIDNotAssignable = check.Check{
	Code:        codes.GroupIDNotAssignable,
	Granularity: finding.PerGroup,
}.OnSubject(findUnsupportedGroupID)

// findUnsupportedGroupID reports a group ID that does not survive the comma-separated list in which the checkpoint
// connector passes groups to its tasks.
func findUnsupportedGroupID(_ *flow.Model, s flow.CheckSubject) check.Problem {
	why := flow.UnsupportedGroupIDReason(s.Group)
	if why == "" || isExcludedGroup(s.Flow, s.Group) {
		return nil
	}
	return unsupportedGroupID{flow: s.Flow, group: s.Group, why: why}
}

// unsupportedGroupID is a group that no checkpoint task can be given.
type unsupportedGroupID struct {
	flow       *flow.Flow
	group, why string
}

func (p unsupportedGroupID) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Cause: "the group ID cannot be passed to a checkpoint task, because " + p.why +
			". Checkpoint tasks get their groups as a comma-separated list (task.assigned.groups)",
		Consequence: "No version of MirrorMaker 2 translates the group's offsets.",
	}
	if f.SelectedByFlag.Groups {
		fd.Severity = finding.Error
	}
	fd.AddEvidence("group id", fmt.Sprintf("%q", p.group))
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.group), repair.ShowAssignedGroupsCommand(f))
	return fd
}

func (p unsupportedGroupID) Fixes(check.MergedFinding) []repair.Fix {
	text := "Give the application a group ID without commas or leading or trailing spaces, or set its offsets on " +
		p.flow.Target + " manually before a failover."
	return repair.KafkaFix(text, 0)
}
