package repair

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// WithHomeFirst takes fixes that begin by stopping or rewinding groups on the target. If that may hit a group that has moved
// there, it puts a fix before them that settles where the group lives, and makes the next one depend on the answer.
func WithHomeFirst(rows []flow.GroupPartition, fixes []Fix) []Fix {
	i := slices.IndexFunc(rows, mayBeRealProgress)
	if i < 0 {
		return fixes
	}
	f, group := rows[i].Flow, rows[i].Group
	fixes = slices.Insert(slices.Clone(fixes), 0, SettleHomeFix(f, group))
	fixes[1].If = gate.NotLivingOn(f.Target, group)
	return fixes
}

// SettleHomeFix says how to settle where a group lives. It changes nothing on the clusters.
func SettleHomeFix(f *flow.Flow, group string) Fix {
	r := standing.GroupOf(f, group)
	fix := Fix{Mode: mm2.ModeKafka, Steps: []Step{ManualStep{
		IsVerification: true,
		Text:           "diagnose again, for the advice that follows from that home",
		Command:        MM2DoctorCommand("diagnose", MM2DoctorFlowArgs(f), SelectionFlags(f.Model.Snap.Scope)),
	}}}
	home := cmp.Or(r.Assigned.Home.Alias(f), "both clusters")
	switch {
	case r.Assigned.By == standing.History:
		fix.Text = fmt.Sprintf("Leave %s as it is on %s, where cutover has moved it. Compare that move with the clusters.", group, home)
		fix.Steps = []Step{CutoverStatusStep(f)}
	case r.Assigned.By == standing.Drill:
		fix.Text = fmt.Sprintf("Leave %s as it is on %s, its home in the last drill. If it lives elsewhere now, declare that "+
			"under homes: in .mm2doctor.yaml.", group, home)
	case r.Assigned.Home != standing.HomeUnknown:
		fix.Text = fmt.Sprintf("Leave %s as it is on %s, its declared home. If it lives elsewhere now, correct homes: in .mm2doctor.yaml.",
			group, home)
	default:
		fix.Text = fmt.Sprintf("Declare the group's home in .mm2doctor.yaml, as homes: {%q: %s}, or with %s if it lives there. "+
			"Only a group that lives on %[2]s may need a rewind.",
			flow.QuotePattern(group), f.Source, f.Target)
	}
	return fix
}
