package checkpoints

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// A failover excludes its groups from the flow, and a failback with kept topic names excludes their topics too. Until the way back
// is finished, a change of the group filter alone would end the finding, and not the risk.

// lacksTopics reports whether the flow no longer replicates a topic of the groups either.
func (p excludedGroups) lacksTopics() bool {
	isExcluded := func(id string) bool { return slices.Contains(p.ids, id) }
	return slices.ContainsFunc(standing.RosterOf(p.flow).CutOff, isExcluded)
}

func (p excludedGroups) describeLackOfTopics() string {
	return fmt.Sprintf("%s also excludes the group's topics, so %s gets neither new records nor offsets. A failover would lose "+
		"those records.", p.flow.Name(), p.flow.Target)
}

// haveReturned reports whether the history has the groups back on the source.
func (p excludedGroups) haveReturned() bool {
	return slices.ContainsFunc(p.ids, p.flow.Moves.HasReturned) && !p.flow.Moves.IsReturnFlow
}

func (p excludedGroups) needsWayBack() bool { return p.haveReturned() && p.lacksTopics() }

// wayBackFix points to the steps that follow a failback, which also restore the flow's topics and start offsets. It is nil unless
// the groups have returned.
func (p excludedGroups) wayBackFix() []repair.Fix {
	if !p.haveReturned() {
		return nil
	}
	f := p.flow
	text := fmt.Sprintf("The groups are back on %s. Finish the way back, which makes %s the standby again.", f.Source, f.Target)
	return repair.KafkaFix(text, 0, repair.CutoverStatusStep(f))
}
