package apply

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// MirrorCheckpointTask reads the target's offsets for all groups, and then commits the higher checkpoints without reading again.
// So a round of group offset sync that began before a write lowers the written offsets, one group after another. The next round
// reads them anew, and leaves them alone.
const (
	syncRoundLull     = 2 * time.Second // a round that has lowered nothing for this long has ended
	syncRoundPatience = 30 * time.Second
)

// outlastSyncRound writes once more the offsets that a round of group offset sync has lowered, after that round.
func (e *engine) outlastSyncRound(ctx context.Context, js []*groupJob) {
	// A second write would not last either where every round overwrites the offsets.
	js = lists.Filter(js, func(j *groupJob) bool { return j.plan.Persistence.Status != plan.StatusOverwritten })
	if e.isRollback || e.journalFailure != nil || len(js) == 0 {
		return
	}
	lowered := e.markLowered(ctx, js)
	if lowered == 0 {
		return
	}
	e.opts.Progress(fmt.Sprintf("waiting up to %s for MirrorMaker 2 to end a round of commits", syncRoundPatience))
	for waited := time.Duration(0); waited < syncRoundPatience; waited += syncRoundLull {
		if e.opts.Sleep(ctx, syncRoundLull) != nil {
			return
		}
		previous := lowered
		if lowered = e.markLowered(ctx, js); lowered == previous {
			break
		}
	}
	again := lists.Filter(js, (*groupJob).canBeRewritten)
	for _, j := range again {
		j.prepareRewrite()
	}
	e.writeBatches(ctx, again)
	e.markLowered(ctx, js)
}

// markLowered reads the groups, and returns how many of their written offsets MirrorMaker 2 has replaced with lower ones.
func (e *engine) markLowered(ctx context.Context, js []*groupJob) (count int) {
	groups := e.target.Groups(ctx, targetGroupIDs(js))
	for _, j := range js {
		g := groups[j.group]
		if ctx.Err() != nil || g.ReadError() != nil {
			continue
		}
		for _, p := range j.rows {
			o, hasOffset := g.Offsets[p.tp]
			wasCommitted := p.writeErr == nil && (p.state == StateWritten && !p.moved || p.state == StateReadBackDiffers && p.needsWrite)
			isReplaced := wasCommitted && hasOffset && len(g.Members) == 0 && o.Offset < p.want.Offset
			if p.isLowered = isReplaced && e.explainMM2CommitSincePlan(j, p, &o.CommittedOffset) != ""; p.isLowered {
				p.found = &o.CommittedOffset
				e.markDifferent(j, p)
				count++
			}
		}
	}
	return count
}

// canBeRewritten reports whether the group has lowered offsets, and no other write went wrong.
func (j *groupJob) canBeRewritten() bool {
	isLowered := func(p *partitionJob) bool { return p.isLowered }
	hasFailed := func(p *partitionJob) bool { return p.needsWrite && !p.isDone() && !p.isLowered }
	return slices.ContainsFunc(j.rows, isLowered) && !slices.ContainsFunc(j.rows, hasFailed)
}

// prepareRewrite gives the group the state that it would have in a resumed run, in which only the lowered offsets are left.
func (j *groupJob) prepareRewrite() {
	for _, p := range j.rows {
		switch {
		case p.isLowered:
			p.before, p.state, p.code, p.why, p.journaled = p.found, StateUntouched, 0, "", nil
		case p.state == StateWritten:
			p.journaled = &partitionHistory{before: p.before, to: p.want, result: KindVerified, state: p.state}
		}
	}
}
