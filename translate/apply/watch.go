package apply

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// watchInterval is the time between the reads during the quiet period. One at each end is not enough: MirrorMaker 2 replaces the
// commits of a consumer that is behind its checkpoint, and may do so just before both.
const watchInterval = time.Second

// watchUntil checks the groups on the target until quietAt, unless they are known to be quiet already.
func (e *engine) watchUntil(ctx context.Context, js []*groupJob, quietAt time.Time) error {
	js = slices.DeleteFunc(slices.Clone(js), func(j *groupJob) bool { return j.refusal != nil })
	hasWork := slices.ContainsFunc(js, func(j *groupJob) bool { return !e.isFinished(j) })
	if !hasWork || !e.opts.Now().Before(quietAt) || e.opts.AreQuiet != nil && e.opts.AreQuiet(ctx, targetGroupIDs(js)) {
		return nil
	}
	e.opts.Progress(fmt.Sprintf("watching %s on %s for %s for other commits",
		finding.CountWithNoun(len(js), "group"), e.plan.To.Alias, e.opts.IdleCheckDuration))

	var reader sync.WaitGroup
	defer reader.Wait()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	reader.Go(func() { e.checkRepeatedly(watching, js) })
	return e.opts.Sleep(ctx, max(0, quietAt.Sub(e.opts.Now())))
}

// checkRepeatedly ends with ctx. It ignores a read that fails, since another one follows the quiet period.
func (e *engine) checkRepeatedly(ctx context.Context, js []*groupJob) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(watchInterval):
		}
		now := e.target.Groups(ctx, targetGroupIDs(js))
		for _, j := range js {
			if g := now[j.group]; ctx.Err() == nil && g.ReadError() == nil {
				e.checkGroup(j, g)
			}
		}
	}
}
