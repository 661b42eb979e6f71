package planner

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (w wouldCarryDrillHome) describe(d *Draft) message {
	if w.disputed != nil {
		return message{
			reason: fmt.Sprintf("%s. If that move was a drill, group %s would skip what the test consumers have read",
				standing.DescribeDispute(w.disputed), w.groupID()),
			fix: advise("Say whether it was a drill; mm2doctor cutover status prints a command for each answer"),
		}
	}
	return message{
		reason: fmt.Sprintf("group %s is in a drill on %s, and would skip on %s what the test consumers have read",
			w.groupID(), d.from.Alias, d.to.Alias),
		fix: advise("Leave the group as it is; mm2doctor cutover status prints the command that ends the drill"),
	}
}

// disputeCaveats returns a caveat for each disputed move between the plan's clusters.
func (p *drafter) disputeCaveats() (caveats []plan.Caveat) {
	for _, move := range cmp.Or(p.flow.Moves, &snapshot.RecordedMoves{}).Unconfirmed {
		if move.IsDisputed() {
			caveats = append(caveats, plan.Caveat{
				Kind: plan.CaveatGroupsAway,
				Message: standing.DescribeDispute(&move) +
					". Say whether that move was a drill; mm2doctor cutover status prints a command for each answer",
				Subjects: groupSubjects(move.Groups),
			})
		}
	}
	return caveats
}
