package apply

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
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
	e.rewrite(ctx, lists.Filter(js, (*groupJob).canBeRewritten))
	e.markLowered(ctx, js)
}

// markLowered reads the groups, and records the written offsets that have become lower in a group without members. It returns how
// many of them MirrorMaker 2 has lowered, and not raised again.
func (e *engine) markLowered(ctx context.Context, js []*groupJob) (count int) {
	groups := e.target.Groups(ctx, targetGroupIDs(js))
	var entries []JournalEntry
	for _, j := range js {
		g := groups[j.group]
		if ctx.Err() != nil || g.ReadError() != nil || len(g.Members) > 0 {
			continue
		}
		entry := JournalEntry{Kind: KindVerified, Group: j.group}
		for _, p := range j.rows {
			now, hasOffset := g.Offsets[p.tp]
			isWatched := p.state == StateWritten && !p.moved || p.isLoweredByMM2()
			if !isWatched || !hasOffset || j.sameCommit(&now.CommittedOffset, p.found) {
				continue
			}
			switch {
			case j.sameCommit(&now.CommittedOffset, p.want): // MirrorMaker 2's next checkpoint is exact
				p.found, p.state, p.code, p.why = &now.CommittedOffset, StateWritten, 0, ""
			case now.Offset < p.want.Offset:
				p.found = &now.CommittedOffset
				e.markDifferent(j, p)
			default:
				continue
			}
			entry.Partitions = append(entry.Partitions, p.journalPartition(true))
		}
		if len(entry.Partitions) > 0 {
			entries = append(entries, entry)
		}
		count += lists.Count(j.rows, (*partitionJob).isLoweredByMM2)
	}
	e.appendJournal(entries...)
	return count
}

func (p *partitionJob) isLoweredByMM2() bool {
	return p.state == StateReadBackDiffers && p.code == codes.WillBeOverwritten && p.found.Offset < p.want.Offset
}

// canBeRewritten reports whether MirrorMaker 2 has lowered offsets of the group, and nothing else went wrong with its writes.
func (j *groupJob) canBeRewritten() bool {
	hasOtherFault := func(p *partitionJob) bool { return severity[p.state] >= severity[StateFailed] && !p.isLoweredByMM2() }
	return slices.ContainsFunc(j.rows, (*partitionJob).isLoweredByMM2) && !slices.ContainsFunc(j.rows, hasOtherFault)
}

// rewrite commits the lowered offsets in a run of their own, with the same journal. So they get the checks of any write, and a
// refusal leaves the first run's results as they are.
func (e *engine) rewrite(ctx context.Context, js []*groupJob) {
	second := &engine{plan: e.plan, target: e.target, journal: e.journal, opts: e.opts, journalFailure: e.journalFailure}
	originals := map[*partitionJob]*partitionJob{}
	for _, j := range js {
		// In the journal, a refusal would mean that none of the group's offsets was written.
		retry := &groupJob{plan: j.plan, group: j.group, groupType: j.groupType, refusalJournaled: true}
		for _, p := range lists.Filter(j.rows, (*partitionJob).isLoweredByMM2) {
			row := &partitionJob{plan: p.plan, tp: p.tp, want: p.want, before: p.found, state: StateUntouched}
			retry.rows, originals[row] = append(retry.rows, row), p
		}
		second.jobs = append(second.jobs, retry)
	}
	second.writeBatches(ctx, second.jobs)

	e.journalFailure = second.journalFailure
	for row, p := range originals {
		if mayHaveTakenEffect := row.isDone() || severity[row.state] >= severity[StateUnknown]; mayHaveTakenEffect {
			p.before, p.found, p.state, p.code, p.why = row.before, row.found, row.state, row.code, row.why
		}
	}
}
