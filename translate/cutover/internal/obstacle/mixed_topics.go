package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
)

// MixedTopics returns an obstacle for the topics that would take other clusters' records along on the way back. A
// flow cannot tell the records of one topic apart.
func MixedTopics(s *situation.Situation, mixed []string) []cutover.Obstacle {
	if len(mixed) == 0 {
		return nil
	}
	from, to, others := s.Previous.To, s.Previous.From, thirdcluster.ListWritersOf(s, mixed)
	return []cutover.Obstacle{{
		ID:     cutover.MixedTopics,
		Title:  "The way back would take records of other clusters along",
		Topics: mixed,
		Cause:  fmt.Sprintf("on %q, these topics get the records of %s too, and a flow cannot tell them apart", from, others),
		Impact: fmt.Sprintf("The return flow would replicate them to %q, and the groups would consume them there.", to),
		Fix: advice.TextFix("If those records must not reach %q, leave the groups on %q, or replicate with a transform that "+
			"filters them out.", to, from),
		IsAcceptable: true,
	}}
}
