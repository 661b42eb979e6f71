package fetch

import (
	"context"

	"github.com/mm2doctor/mm2doctor/internal/offset/ledger"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// checkEarlierConsumption gives each result the ranges that its group has read on the target, as far as the log was not
// truncated or recreated since.
func (l *locator) checkEarlierConsumption(ctx context.Context, versionOf versionLookup) {
	for alias := range l.clusters {
		var indexes []int
		logs := map[planner.SeenLog]statefile.LogVersion{}
		for i := range l.positions {
			if x := &l.positions[i]; x.EarlierConsumption != nil && x.To.Cluster == alias {
				x.EarlierConsumption.AddLogs(logs, versionOf(x.To))
				indexes = append(indexes, i)
			}
		}
		intact := l.checkLogsOn(ctx, alias, logs)
		for _, i := range indexes {
			l.answers[i].ConsumedRanges = l.positions[i].EarlierConsumption.Within(intact)
		}
	}
}

// ImpactIfConsumed returns the impact of starting at a target offset above the translation, if the group has read all
// that lies between the two during an earlier stay on the target. That takes no reading, however far apart they are.
func ImpactIfConsumed(a *planner.TranslationResult, offset int64) (_ plan.OffsetImpact, isConsumed bool) {
	found := a.RecordMatch
	if len(a.ConsumedRanges) == 0 || found == nil || found.Verdict == search.Unverified || offset <= found.Offset {
		return plan.OffsetImpact{}, false
	}
	unconsumed := ledger.Ranges{{Start: found.Offset, End: offset}}.Without(a.ConsumedRanges...)
	return plan.OffsetImpact{Offset: offset, Duplicates: found.MaxDuplicates}, len(unconsumed) == 0
}
