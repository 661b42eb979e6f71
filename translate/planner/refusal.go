package planner

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// refusalForUnknown returns a refusal for required data that could not be read. Unknown data is never assumed to be harmless.
func refusalForUnknown(code finding.Code, what string, reason *snapshot.UnknownReason) *plan.Refusal {
	next := "try again; -v shows what could not be read"
	if reason != nil && reason.Code == "denied" {
		next = "grant mm2doctor's user permission to read it (mm2doctor diagnose shows the ACL under MM2D-003), then plan again"
	}
	return &plan.Refusal{Code: code, Reason: "cannot determine " + what + ": " + reason.String(), Fix: next, Unread: reason}
}

// activeGroupRefusal returns the refusal for a group that has members on the target. The broker would reject the commit (UNKNOWN_MEMBER_ID), and
// running consumers would not pick it up.
func activeGroupRefusal(cluster, group, state string, members []snapshot.Member) *plan.Refusal {
	return &plan.Refusal{
		Code: codes.RefusedActiveGroup,
		Reason: fmt.Sprintf("group %s is %s on %s, but must be Empty for its offsets to be set. %s",
			group, state, cluster, describeMembers(members)),
		Fix: fmt.Sprintf("Stop the consumers of %s on %s. When the group is Empty, create the plan again. A "+
			"static or crashed member stays in the group until its session times out", group, cluster),
	}
}

func describeMembers(members []snapshot.Member) string {
	if len(members) == 0 {
		return "Its members are unknown"
	}
	var out []string
	for i, m := range members {
		if i == 5 {
			out = append(out, fmt.Sprintf("and %d more", len(members)-5))
			break
		}
		s := m.ID
		if m.InstanceID != "" {
			s += " (group.instance.id " + m.InstanceID + ")"
		}
		if m.Host != "" {
			s += " on " + strings.TrimPrefix(m.Host, "/")
		}
		out = append(out, s)
	}
	return "It is in use by " + strings.Join(out, ", ")
}
