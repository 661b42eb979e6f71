package apply

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// watchInterval is the time between the reads during the quiet period. One at each end is not enough: MirrorMaker 2 replaces the
// commits of a consumer that is behind its checkpoint, and may do so just before both.
const watchInterval = time.Second

// watch checks the groups on the target for the quiet period that began at firstRead, unless they are known to be quiet already.
func (e *engine) watch(ctx context.Context, js []*groupJob, firstRead time.Time) error {
	js = slices.DeleteFunc(slices.Clone(js), func(j *groupJob) bool { return j.refusal != nil })
	hasWork := slices.ContainsFunc(js, func(j *groupJob) bool { return !e.isFinished(j) })
	if !hasWork || e.opts.IdleCheckDuration < 0 || e.opts.AreQuiet != nil && e.opts.AreQuiet(ctx, targetGroupIDs(js)) {
		return nil
	}
	e.opts.Progress(fmt.Sprintf("watching %s on %s for %s for other commits",
		finding.CountWithNoun(len(js), "group"), e.plan.To.Alias, e.opts.IdleCheckDuration))

	var reader task.Group
	defer reader.Wait()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	reader.Go(func() { e.checkRepeatedly(watching, js) })

	// Nothing is read during a prompt, however long. Half of the default period still spans a consumer's automatic commit.
	left := e.opts.IdleCheckDuration - e.opts.Now().Sub(firstRead)
	return e.opts.Sleep(ctx, max(left, e.opts.IdleCheckDuration/2))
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
