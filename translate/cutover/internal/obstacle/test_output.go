package obstacle

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// TestOutput returns an obstacle for the groups that are known to write: a drill can take back their offsets, but
// not their records.
func TestOutput(s *situation.Situation, groups []string, view *situation.SourceView) []cutover.Obstacle {
	if s.Drill != cutover.StartDrill {
		return nil
	}
	var writers history.Set
	for _, id := range groups {
		if topics := slices.Concat(view.Outputs[id], view.ChangelogsOf(id)); len(topics) > 0 {
			writers.Groups = append(writers.Groups, id)
			writers.Topics = append(writers.Topics, topics...)
		}
	}
	if len(writers.Groups) == 0 {
		return nil
	}
	return []cutover.Obstacle{{
		ID:     cutover.TestOutput,
		Title:  "The test would leave records on the standby",
		Groups: writers.Groups,
		Topics: sorted.Set(writers.Topics),
		Cause:  "these groups write these topics, as their output or their changelogs",
		Impact: fmt.Sprintf("After a real failover, consumers and state stores on %q would get the test's records.", s.To.Alias),
		Fix: advice.TextFix("Leave these groups out with --exclude-group. Accept this obstacle only if their test consumers " +
			"write nothing, or write to other topics."),
		IsAcceptable: true,
	}}
}
