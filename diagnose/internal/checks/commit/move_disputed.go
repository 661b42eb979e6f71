package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var moveDisputed = check.Check{
	Code: codes.MoveDisputed,
}.OnFlow(findDisputedMove)

// findDisputedMove reports the oldest recorded move after which consumers have committed on the cluster that they left.
func findDisputedMove(f *flow.Flow) check.Problem {
	if f.Moves == nil {
		return nil
	}
	for _, move := range f.Moves.Unconfirmed {
		if move.IsDisputed() && reportsMovesTo(f, move.To) && slices.ContainsFunc(move.Groups, f.IsGroupSelected) {
			return disputedMove{flow: f, move: &move}
		}
	}
	return nil
}

// reportsMovesTo chooses one of a pair's flows for a finding about a move or a drill: the one that leads to its target,
// unless that is not diagnosed.
func reportsMovesTo(f *flow.Flow, alias string) bool {
	opposite := f.ReverseFlow()
	return f.Target == alias || opposite == nil || !opposite.IsSelected()
}

type disputedMove struct {
	flow *flow.Flow
	move *snapshot.UnconfirmedMove
}

func (p disputedMove) Finding() *finding.Finding {
	fd := &finding.Finding{
		Kind:  finding.KindQuestion,
		Cause: standing.DescribeDispute(p.move),
		Consequence: fmt.Sprintf("If it was a drill, the offsets on %s skip what the test consumers have read. "+
			"Otherwise stragglers on %s process records a second time.", p.move.To, p.move.From),
	}
	fd.AddEvidence("groups of the move", flow.JoinTruncated(p.move.Groups, 8))
	group := p.move.Committing[0]
	fd.Confirm(repair.DescribeGroupCommand(p.flow.Src, group), repair.DescribeGroupCommand(p.flow.Dst, group))
	return fd
}

func (p disputedMove) Fixes(check.MergedFinding) []repair.Fix {
	f, move := p.flow, p.move
	ifDrill := repair.ManualStep{
		Text:    "rewind the standby",
		Command: repair.EndMoveAsDrillCommand(f, move.Wave),
		Undo:    "none: the history then has the move as a drill",
		Effects: repair.OnGroups(gate.Rewind, move.To, move.Groups...),
	}
	ifReal := repair.ManualStep{
		Text:    "confirm the move",
		Command: repair.ConfirmMoveCommand(f, move.Wave),
		Undo:    "none: the history then has the move as real",
	}
	return []repair.Fix{
		{Mode: mm2.ModeKafka, If: gate.ProductionStillOn(move.From), Text: "End that move as a drill.", Steps: []repair.Step{ifDrill}},
		{
			Mode:    mm2.ModeKafka,
			If:      gate.ProductionMovedTo(move.To),
			Text:    "Stop the stragglers on " + move.From + ".",
			Effects: repair.OnGroups(gate.Stop, move.From, move.Committing...),
			Steps:   []repair.Step{ifReal},
		},
	}
}
