package render

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// describePendingOneOffGroups gives the line that ends the wait for groups that nobody may start again, and for later ones like them.
func (p *printer) describePendingOneOffGroups() []string {
	return lists.Map(p.report.PendingOneOffGroups, func(pending finding.PendingOneOffGroups) string {
		advice := fmt.Sprintf("If nobody will start %s again, put this in .mm2doctor.yaml: %s.",
			joinFirst(p.Screen, pending.Groups, 2), pending.IgnoreLine)
		if pending.MayWaitInVain {
			advice += " Before 3.7.1, a stopped group may never get an offset (KAFKA-15905); mm2doctor translate sets one."
		}
		return advice
	})
}
