package follow

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// follow reuses translations and fingerprints. Compaction may have removed their records since, and another process may
// rightly have set a higher offset. So before follow says that an offset skips records, it translates from the logs as
// they are now. Once is enough: the skip is then a fact, and reading again in each round would be costly.

// rereadForSkips replaces the results that would newly claim a skip.
func (f *Follower) rereadForSkips(ctx context.Context, found lookupResults, options fetch.Options, now time.Time) error {
	var at []int
	var again []planner.TranslationRequest
	for i, x := range found.positions {
		g := f.groups[x.Group]
		if !g.claimsNewSkip(x.To.TopicPartition, &found.answers[i]) {
			continue
		}
		f.config.FetchOptions.Records.ForgetFetchedBefore(x.PartitionPair, now)
		f.syncs.ForgetVerified(x.From.TopicPartition)
		if t := g.translationFor(x.From.Topic, x.From.Partition); t != nil {
			t.isOutdated = true
		}
		x.TranslatedBefore = nil
		at, again = append(at, i), append(again, x)
	}
	if len(again) == 0 {
		return nil
	}
	fresh, err := f.translateOffsets(ctx, again, asSecondReading(f.roundOptions(options)), now)
	if err != nil {
		return err
	}
	for n, i := range at {
		if x := again[n]; fresh[n].WasRead() { // otherwise the claim stands, and the next round tries again
			found.positions[i], found.answers[i] = x, fresh[n]
			f.groups[x.Group].noteReread(x.To.TopicPartition)
		}
	}
	return nil
}

// claimsNewSkip reports whether the group's target offset or checkpoint seems to skip records, which were not yet read for it.
func (g *group) claimsNewSkip(tp kafka.TopicPartition, a *planner.TranslationResult) bool {
	offsets := g.targetOffsets(tp)
	isJudged := g.isWritten() && !g.isExcluded && !g.hasFailedOver && !g.targetInfo.State.Active()
	if !isJudged || !slices.ContainsFunc(offsets[:], a.SeemsToSkipAt) {
		delete(g.rereadFor, tp)
		return false
	}
	return g.rereadFor[tp] != offsets
}

func (g *group) noteReread(tp kafka.TopicPartition) {
	if g.rereadFor == nil {
		g.rereadFor = map[kafka.TopicPartition][2]int64{}
	}
	g.rereadFor[tp] = g.targetOffsets(tp)
}
