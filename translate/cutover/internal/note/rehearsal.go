package note

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// StopFlowLater tells a dry run what the real failover may ask for.
func StopFlowLater(s *situation.Situation) string {
	return fmt.Sprintf("In a real failover, you may have to stop the flow %s first, "+
		"because MirrorMaker 2 could overwrite the planned offsets with higher checkpoints (%s). Do not "+
		"stop the flow for this dry run.", s.Direction(), codes.WillBeOverwritten)
}

// LaterFeeds tell the rehearsal of a failover about the flows that third clusters will need.
func LaterFeeds(s *situation.Situation, feeds []history.Task) []string {
	if !s.IsSourceLost() || !s.IsRehearsal {
		return nil
	}
	return lists.Map(feeds, func(t history.Task) string {
		return fmt.Sprintf("After a real failover, %q needs a flow from %q. The failover does not wait for that.", t.To, t.From)
	})
}

// TestOutput name the topics that have grown during a drill which this move ends, or the error that hides them.
func TestOutput(s *situation.Situation, grown []string, err error) []string {
	switch {
	case err != nil:
		return []string{fmt.Sprintf("This move ends a drill. It is unknown what the test has produced: %v", err)}
	case len(grown) == 0:
		return nil
	}
	return []string{fmt.Sprintf("This move ends a drill. Consumers will get what these topics on %q have received during it: %s",
		s.To.Alias, flow.JoinTruncated(grown, 8))}
}
