package follow

import (
	"context"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// follow remembers which claims of harm it has confirmed from fresh records, since reading again in each round would be costly.

// confirmClaims replaces the results that would newly claim a skip, or hold a group.
func (f *Follower) confirmClaims(ctx context.Context, found lookupResults, options fetch.Options, now time.Time) error {
	rereader := fetch.Rereader{Records: f.config.FetchOptions.Records, Begun: now}
	var doubtful []int
	for i := range found.positions {
		x := &found.positions[i]
		g, tp := f.groups[x.Group], x.To.TopicPartition
		switch claim := g.claimIn(tp, &found.answers[i]); {
		case claim == fetch.Claim{}:
			delete(g.confirmed, tp)
		case claim != g.confirmed[tp], rereader.IsHoldOverdue(x, claim):
			doubtful = append(doubtful, i)
		}
	}
	translateAfresh := func(again []planner.TranslationRequest) ([]planner.TranslationResult, error) {
		for i := range again {
			f.forgetEarlierResults(&again[i])
		}
		return f.translateOffsets(ctx, again, asSecondReading(f.roundOptions(options)), now)
	}
	replaced, err := rereader.Confirm(found.positions, found.answers, doubtful, translateAfresh)
	for _, i := range replaced {
		x := &found.positions[i]
		f.groups[x.Group].noteConfirmed(x.To.TopicPartition, &found.answers[i])
	}
	return err
}

func (f *Follower) forgetEarlierResults(x *planner.TranslationRequest) {
	f.syncs.ForgetVerified(x.From.TopicPartition)
	if t := f.groups[x.Group].translationFor(x.From.Topic, x.From.Partition); t != nil {
		t.isOutdated = true
	}
	x.TranslatedBefore = nil
}

// claimIn returns the harm that a result shows. A hold counts for every group, since the state file has it.
func (g *group) claimIn(tp kafka.TopicPartition, a *planner.TranslationResult) fetch.Claim {
	if isJudged := g.isWritten() && !g.isExcluded && !g.hasFailedOver && !g.targetInfo.State.Active(); !isJudged {
		return fetch.ClaimOf(a, nil)
	}
	offsets := g.targetOffsets(tp)
	return fetch.ClaimOf(a, offsets[:])
}

func (g *group) noteConfirmed(tp kafka.TopicPartition, a *planner.TranslationResult) {
	if g.confirmed == nil {
		g.confirmed = map[kafka.TopicPartition]fetch.Claim{}
	}
	g.confirmed[tp] = g.claimIn(tp, a)
}
