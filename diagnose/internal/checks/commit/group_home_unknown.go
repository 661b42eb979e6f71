package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var homeUnknown = check.Check{
	Code: codes.GroupHomeUnknown,
}.OnGroup(findUnclearHome)

// findUnclearHome reports a group for which the two flows of a pair would give opposite advice.
func findUnclearHome(f *flow.Flow, group string) check.Problem {
	if !standing.GroupOf(f, group).HasUnclearHome {
		return nil
	}
	return unclearHome{flow: f, group: group}
}

type unclearHome struct {
	flow  *flow.Flow
	group string
}

func (p unclearHome) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Cause:       fmt.Sprintf("the group is stopped, and has run on both %s and %s. A drill and a move leave the same offsets", f.Source, f.Target),
		Consequence: "It is unknown which cluster has the group's real progress. If it starts on the other, it may skip records.",
	}
	if f.IsGroupOffsetSyncOn() == tristate.Yes {
		fd.Consequence += " MirrorMaker 2 also carries the progress of a drill to the group's home."
		fd.Bugs = []string{"KAFKA-18995"}
	}
	addGroupStateEvidence(fd, f.Src, p.group)
	addGroupStateEvidence(fd, f.Dst, p.group)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.group), repair.DescribeGroupCommand(f.Dst, p.group))
	return fd
}

func (p unclearHome) Fixes(check.MergedFinding) []repair.Fix {
	return []repair.Fix{repair.SettleHomeFix(p.flow, p.group)}
}
