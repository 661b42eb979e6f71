package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var drillUnderWay = check.Check{
	Code: codes.DrillUnderWay,
}.OnFlow(findOpenDrill)

// findOpenDrill reports the first recorded drill that has not ended.
func findOpenDrill(f *flow.Flow) check.Problem {
	for _, drill := range f.Drills {
		if drill.IsUnderWay() && reportsMovesTo(f, drill.Standby) && slices.ContainsFunc(drill.Groups, f.IsGroupSelected) {
			return openDrill{flow: f, drill: drill}
		}
	}
	return nil
}

type openDrill struct {
	flow  *flow.Flow
	drill snapshot.RecordedDrill
}

func (p openDrill) Finding() *finding.Finding {
	age := finding.FormatAge(max(0, p.flow.Model.Snap.TakenAt-p.drill.WrittenAt))
	fd := &finding.Finding{
		Cause: fmt.Sprintf("wave %s gave test consumers the offsets of %s on %s, %s ago",
			p.drill.Wave, flow.JoinTruncated(p.drill.Groups, 5), p.drill.Standby, age),
		Consequence: "A failover by cutover rewinds these offsets. Any other skips what the test consumers have read.",
	}
	fd.AddEvidence("groups in the drill", len(p.drill.Groups))
	group := p.drill.Groups[0]
	fd.Confirm(repair.DescribeGroupCommand(p.flow.Src, group), repair.DescribeGroupCommand(p.flow.Dst, group))
	return fd
}

func (p openDrill) Fixes(check.MergedFinding) []repair.Fix {
	return repair.KafkaFix("After the test, end the drill.", 0, repair.ManualStep{
		Text:    "stop the test consumers, and rewind the standby",
		Command: repair.EndDrillCommand(p.flow, &p.drill),
		Undo:    finding.UndoNotNeeded,
	})
}
