package commit

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var drillUnderWay = check.Check{
	Code: codes.DrillUnderWay,
}.OnFlow(findOpenDrill)

// findOpenDrill reports the oldest recorded drill that has not ended.
func findOpenDrill(f *flow.Flow) check.Problem {
	open := slices.DeleteFunc(slices.Clone(f.Drills), func(drill snapshot.RecordedDrill) bool {
		return !drill.IsUnderWay() || !reportsMovesTo(f, drill.Standby) || !slices.ContainsFunc(drill.Groups, f.IsGroupSelected)
	})
	if len(open) == 0 {
		return nil
	}
	oldest := slices.MinFunc(open, func(a, b snapshot.RecordedDrill) int { return cmp.Compare(a.WrittenAt, b.WrittenAt) })
	return openDrill{flow: f, drill: oldest}
}

type openDrill struct {
	flow  *flow.Flow
	drill snapshot.RecordedDrill
}

func (p openDrill) Finding() *finding.Finding {
	ageMs := max(0, p.flow.Model.Snap.TakenAt-p.drill.WrittenAt)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("wave %s gave test consumers the offsets of %s on %s, %s ago",
			p.drill.Wave, flow.JoinTruncated(p.drill.Groups, 5), p.drill.Standby, finding.FormatAge(ageMs)),
		Consequence: "A failover by cutover rewinds these offsets. Any other skips what the test consumers have read.",
	}
	if standing.IsDrillOverdue(time.Duration(ageMs) * time.Millisecond) {
		fd.Severity = finding.Error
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
		Effects: slices.Concat(
			repair.OnGroups(gate.Stop, p.drill.Standby, p.drill.Groups...),
			repair.OnGroups(gate.Rewind, p.drill.Standby, p.drill.Groups...)),
	})
}
