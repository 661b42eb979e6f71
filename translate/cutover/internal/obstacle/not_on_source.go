package obstacle

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/advice"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/thirdcluster"
)

// NotOnSource returns an obstacle if groups still run on a third cluster, and have no more on the source than the offsets
// that MirrorMaker 2 syncs. That is so for new->dr before a migration from old to new. f is the move's flow in
// a model with those into its source, or nil if there are none.
func NotOnSource(s *situation.Situation, groups []string, f *flow.Flow) []cutover.Obstacle {
	if f == nil {
		return nil
	}
	var ids, feeders []string
	for _, id := range thirdcluster.UnmovedGroups(s, groups) {
		for _, feeder := range standing.GroupOf(f, id).Elsewhere.Feeders {
			ids, feeders = append(ids, id), append(feeders, feeder.Name())
		}
	}
	if len(ids) == 0 {
		return nil
	}

	ids, feeders = sorted.Set(ids), sorted.Set(feeders)
	o := cutover.Obstacle{
		ID:     cutover.NotOnSource,
		Title:  fmt.Sprintf("The groups do not run on %q yet", f.Source),
		Groups: ids,
		Cause: fmt.Sprintf("no wave has moved them to %q, and they have not consumed there. Their offsets there come from %s",
			f.Source, flow.JoinTruncated(feeders, 3)),
		Fix: advice.TextFix("Move them to %q first. %s is set up already, and can be checked after that move.",
			f.Source, f.Name()),
		Alternative:  fmt.Sprintf("if they were moved to %q without cutover, add --accept %s", f.Source, cutover.NotOnSource),
		IsAcceptable: true,
	}
	if len(ids) < len(groups) {
		o.Fix = advice.TextFix("Leave them out with --exclude-group, or move them to %q first.", f.Source)
	}
	if len(feeders) == 1 {
		o.Fix.Steps = []finding.FixStep{{Text: "check that move", Command: s.CheckCommand(mm2.ParseFlowID(feeders[0]))}}
	}
	return []cutover.Obstacle{o}
}
