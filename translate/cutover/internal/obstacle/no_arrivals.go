package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// NoArrivals returns the obstacle for partitions whose replication has stalled, or nil if there are none.
func NoArrivals(s *situation.Situation, stalled []plan.LogEnd) []cutover.Obstacle {
	if len(stalled) == 0 {
		return nil
	}
	waiting := ofplan.LagWaitOf(stalled)
	id := s.Direction()
	return []cutover.Obstacle{{
		ID:     cutover.UnknownReplication,
		Title:  "Replication was not seen to work",
		Topics: waiting.Names,
		Cause: fmt.Sprintf("the replication lag is %s in %s, and MirrorMaker 2 was not seen to "+
			"replicate any of them to %q",
			finding.CountWithNoun(int(waiting.Records), "record"), finding.CountWithNoun(len(stalled), "partition"), id.Target),
		Impact: "The applications would stay stopped while the move waits for these records.",
		Fix: advice.TextFix("Leave the applications running. Make sure that MirrorMaker 2 runs, and try again. "+
			"A flow needs two or three minutes to start. If the lag stays, mm2doctor diagnose --flow %s:%s shows why.",
			id.Source, id.Target),
		IsAcceptable: true,
	}}
}
