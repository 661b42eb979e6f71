package commit

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var unconfirmedReturnFlow = check.Check{
	Code: codes.GroupOffsetSyncDisabled,
}.OnFlow(findUnconfirmedReturnFlow)

// findUnconfirmedReturnFlow asks what a flow is for that syncs no offsets, although groups live on its source. It is set up as for
// a failback, but no recorded move confirms that.
func findUnconfirmedReturnFlow(f *flow.Flow) check.Problem {
	groups := slices.DeleteFunc(slices.Clone(standing.RosterOf(f).AwaitingPurpose), func(id string) bool {
		return !f.IsGroupSelected(id) || f.Ignores(slugs.GroupOffsetSyncDisabled, id, "")
	})
	if len(groups) == 0 {
		return nil
	}
	return returnFlowQuestion{f, groups}
}

type returnFlowQuestion struct {
	flow   *flow.Flow
	groups []string
}

func (p returnFlowQuestion) Finding() *finding.Finding {
	f := p.flow
	return &finding.Finding{
		Severity: finding.Warning,
		Kind:     finding.KindQuestion,
		Title:    "It is not known whether the flow only serves a failback",
		Subject:  finding.Subject{Group: p.groups[0]},
		Subjects: check.SubjectsFromGroupIDs(p.groups),
		Cause: fmt.Sprintf("%s syncs no group offsets, as for a failback, but no move of cutover is known that has set it up. "+
			"These groups may live on %s: %s", f.Name(), f.Source, flow.JoinTruncated(p.groups, 3)),
		Consequence: "If they simply start on " + f.Target + ", they resume at old offsets, or where auto.offset.reset decides.",
	}
}

func (p returnFlowQuestion) Fixes(check.MergedFinding) []repair.Fix {
	standby := fmt.Sprintf("If %s is their standby, write standby instead of records, and diagnose again for the fix.", p.flow.Target)
	return []repair.Fix{repair.DeclareRecordsOnlyFix(p.flow), {Mode: mm2.ModeKafka, Text: standby}}
}
