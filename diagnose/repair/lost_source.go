package repair

import (
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// StartOnceReachableFix is for what does not run while the flow's source is unreachable. It has no step, because a failover asks
// for the flow to be stopped and to stay so.
func StartOnceReachableFix(f *flow.Flow, connectorClass string) []Fix {
	action := "Start MirrorMaker 2"
	if activity.PausedOrStoppedState(f, connectorClass) != "" {
		action = "Resume the connector"
	}
	return []Fix{{
		Mode: mm2.ModeKafka, If: gate.ProductionStillOn(f.Source),
		Text: action + " once " + f.Source + " is reachable.", Effects: OnFlow(gate.Start, f),
	}}
}
