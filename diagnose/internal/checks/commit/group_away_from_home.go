package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var awayFromHome = check.Check{
	Code: codes.GroupHomeUnknown,
}.OnGroup(findGroupAway)

// findGroupAway reports a group that runs on another cluster than the history or a declaration says.
func findGroupAway(f *flow.Flow, group string) check.Problem {
	if standing.PairOf(f).Record == standing.NoHomes {
		return nil
	}
	r, opposite := standing.GroupOf(f, group).Residence, f.ReverseFlow()
	isCheckedByOpposite := opposite != nil && opposite.IsSelected() && len(opposite.PartitionsOfGroup(group)) > 0
	isLeftToOpposite := isCheckedByOpposite && r.Assigned.Home == standing.OnTarget && standing.GroupOf(opposite, group).IsAway()
	hasOwnFinding := f.Drills.Of(group).IsUnderWay() || f.Moves.UnconfirmedMoveOf(group).IsDisputed()
	if !r.IsAway() || isLeftToOpposite || hasOwnFinding {
		return nil
	}
	return groupAway{flow: f, group: group, residence: r}
}

type groupAway struct {
	flow      *flow.Flow
	group     string
	residence standing.Residence
}

func (p groupAway) Finding() *finding.Finding {
	f := p.flow
	fd := &finding.Finding{
		Slug:        slugs.GroupAwayFromHome,
		Kind:        p.residence.Assigned.Home.Alias(f), // groups with different homes need different fixes
		Cause:       p.residence.Describe(f),
		Consequence: "If it is a drill, a later failover skips the records that the drill has consumed.",
	}
	addGroupStateEvidence(fd, f.Src, p.group)
	addGroupStateEvidence(fd, f.Dst, p.group)
	fd.Confirm(repair.DescribeGroupCommand(f.Src, p.group), repair.DescribeGroupCommand(f.Dst, p.group))
	return fd
}

func (p groupAway) Fixes(check.MergedFinding) []repair.Fix {
	f, assigned := p.flow, p.residence.Assigned
	isDeclaredOnSource := assigned.Home == standing.OnSource && assigned.By == standing.Declaration
	runsOnlyOnTarget := f.Dst.GroupHasMembers(p.group) && !p.residence.Runs.Includes(standing.OnSource)
	if isDeclaredOnSource && runsOnlyOnTarget && !standing.Of(f).Purpose.MayBeLeft() && !standing.PairOf(f).IsTwoWay {
		ifMoved := fmt.Sprintf("If it lives on %s now, leave it as it is, and correct homes: in .mm2doctor.yaml.", f.Target)
		return []repair.Fix{{
			Mode:  mm2.ModeKafka,
			Text:  fmt.Sprintf("When the drill or test is over, stop its consumers on %s, and diagnose again. %s", f.Target, ifMoved),
			Steps: []repair.Step{stopConsumersStep(f, p.group, ": "+listMembersOnTarget(f, p.group))},
			Parts: finding.FixTextParts{Alternative: ifMoved},
		}}
	}
	fix := repair.SettleHomeFix(f, p.group)
	fix.Text += " If this is a drill, diagnose again when it has ended."
	return []repair.Fix{fix}
}

func listMembersOnTarget(f *flow.Flow, group string) string {
	return memberList(flow.LookupGroup(f.Dst, group).OrZero().Members.OrZero())
}
