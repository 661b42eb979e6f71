package fetch

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const (
	nextCommitWait = 6 * time.Second // just above the default of auto.commit.interval.ms
	nextCommitPoll = 500 * time.Millisecond
)

// watchForStaleEpochs waits for the next commit of running groups whose offset is beyond the end of its leader epoch.
// After a truncation, a consumer goes back and commits the new epoch. One that advances under the ended epoch does not
// update it, so its epoch says nothing. pending has indexes into l.positions.
func (l *locator) watchForStaleEpochs(ctx context.Context, c *wire.Client, pending []int) {
	pending = slices.DeleteFunc(pending, func(i int) bool { return l.answers[i].HasStaleEpoch || !l.positions[i].IsGroupActive })
	for deadline := time.Now().Add(nextCommitWait); len(pending) > 0; {
		groups := lists.Map(pending, func(i int) string { return l.positions[i].Group })
		current := c.FetchCommittedOffsets(ctx, groups)
		pending = slices.DeleteFunc(pending, func(i int) bool { return l.judgeNextCommit(i, current[l.positions[i].Group].Offsets) })
		if len(pending) == 0 || time.Now().After(deadline) {
			return
		}
		l.opts.Progress("waiting for the next commit of groups whose leader epoch has ended")
		select {
		case <-ctx.Done():
			return
		case <-time.After(nextCommitPoll):
		}
	}
}

// judgeNextCommit compares l.positions[i] with its group's current offsets. It returns false if the commit is unchanged.
func (l *locator) judgeNextCommit(i int, current []wire.CommittedOffset) (isDecided bool) {
	p := &l.positions[i]
	for _, o := range current {
		if o.Err == nil && o.Topic == p.From.Topic && o.Partition == p.From.Partition && o.Epoch == *p.LeaderEpoch {
			l.answers[i].HasStaleEpoch = o.Offset > p.Offset
			return o.Offset != p.Offset
		}
	}
	return true
}
