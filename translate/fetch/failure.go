package fetch

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

// stalledAfter is how long a broker must have been unresponsive for a timeout to be blamed on the broker instead of the read budget.
const stalledAfter = 5 * time.Second

// noteFailure stores a read error in a.Failure, to show that the translation may be less exact. err may be nil.
func noteFailure(a *planner.TranslationResult, err error) {
	a.Failure = worseFailure(a.Failure, failureOf(err))
}

// failureOf converts a read error to a planner.ReadFailure. It returns nil if a retry would give the same result: the partition or offset does
// not exist, the cluster is assumed lost, or the read budget ran out.
func failureOf(err error) *planner.ReadFailure {
	if err == nil {
		return nil
	}
	code := wire.ErrorCodeOf(err)
	isNotThere := code == kafka.UnknownTopicOrPartition || code == kafka.OffsetOutOfRange
	wasNotAsked := errors.As(err, new(*wire.LostError)) || errors.Is(err, search.ErrOverBudget)
	if isNotThere || wasNotAsked {
		return nil
	}
	return &planner.ReadFailure{Reason: err.Error(), Denied: code.IsAuthorizationFailure(), OldFormat: wire.IsOldFormat(err)}
}

// worseFailure returns the more serious of two failures, or the first on a tie. Lasting ones are least serious. Either may be nil.
func worseFailure(first, later *planner.ReadFailure) *planner.ReadFailure {
	if first == nil || later != nil && first.IsLasting() && !later.IsLasting() {
		return later
	}
	return first
}

// abortCause returns an error if a canceled context or an unresponsive broker ended the record comparison early, and nil otherwise.
func (l *locator) abortCause(ctx context.Context) error {
	if err := context.Cause(ctx); err != nil || !l.budget.timedOut.Load() {
		return err
	}
	for alias, f := range l.fetchers {
		if silence := f.client.LongestWaitWithoutProgress(); silence >= stalledAfter {
			return fmt.Errorf("a broker of cluster %s had not responded for %s when the time limit of the read budget was reached",
				alias, silence.Round(time.Second))
		}
	}
	return nil
}
