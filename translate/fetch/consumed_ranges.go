package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// checkEarlierConsumption gives each result the ranges that its group has read on the target, as far as the log was not
// truncated or recreated since.
func (l *locator) checkEarlierConsumption(ctx context.Context, versionOf versionLookup) {
	for alias, c := range l.clusters {
		var indexes []int
		logs := map[planner.SeenLog]statefile.LogVersion{}
		for i := range l.positions {
			if x := &l.positions[i]; x.EarlierConsumption != nil && x.To.Cluster == alias {
				x.EarlierConsumption.AddLogs(logs, versionOf(x.To))
				indexes = append(indexes, i)
			}
		}
		intact := CheckLogs(ctx, c.Client, logs)
		for _, i := range indexes {
			l.answers[i].ConsumedRanges = l.positions[i].EarlierConsumption.Within(intact)
		}
	}
}
