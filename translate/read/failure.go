package read

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/match"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// stalledAfter is the silence of a broker that, and no longer the size of the read budget, is why time ran out.
const stalledAfter = 5 * time.Second

// noteFailure marks an answer as less exact than it would be had a read not failed. err may be nil. What is not there,
// or was not to be asked, is no failure: another run would find the same.
func noteFailure(a *plan.Answer, err error) {
	if err == nil {
		return
	}
	code := wire.CodeOf(err)
	isNotThere := code == kafka.UnknownTopicOrPartition || code == kafka.OffsetOutOfRange
	wasNotAsked := errors.As(err, new(*lost)) || errors.Is(err, match.ErrSpent)
	if isNotThere || wasNotAsked {
		return
	}
	if a.Failure == nil || a.Failure.Denied && !code.Denied() {
		a.Failure = &plan.Failure{Why: err.Error(), Denied: code.Denied()}
	}
}

// cutShort is what ended the comparing of records early, if that was not the read budget alone.
func (l *locator) cutShort(ctx context.Context) error {
	if err := context.Cause(ctx); err != nil || !l.budget.late.Load() {
		return err
	}
	for alias, f := range l.fetchers {
		if silence := f.client.Stalled(); silence >= stalledAfter {
			return fmt.Errorf("a broker of cluster %s had said nothing for %s when the time of the read budget was over",
				alias, silence.Round(time.Second))
		}
	}
	return nil
}
