package render

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// FailoverAdviceIn returns the failover that a finding offers, or the step after one, as text and a command, or "".
func FailoverAdviceIn(fd *finding.Finding) string {
	if fd.Code != codes.ClusterUnreachable {
		return ""
	}
	var advice []string
	for _, fix := range fd.Fixes {
		commands := lists.Map(fix.Steps, func(step finding.FixStep) string { return step.Command })
		if len(commands) > 0 { // the fix for the connection itself has no steps
			advice = append(advice, fix.Text+" Run: "+strings.Join(commands, " and "))
		}
	}
	return strings.Join(advice, " ")
}
