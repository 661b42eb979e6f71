package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/ranges"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
	"github.com/mm2doctor/mm2doctor/translate/account"
	"github.com/mm2doctor/mm2doctor/translate/proof"
)

// Obstacle is a reason why a plan would not accept a target offset, although the offset may well be at the record that follows
// the group's commit: records that the group has not consumed lie below it.
type Obstacle struct {
	Kind    ObstacleKind
	Offset  int64               // on the target
	Safe    int64               // the highest offset below it that is known to skip nothing
	Skipped *finding.CountRange // Min is 0 if it is not certain that a record is skipped
	// IsPending is set if the group does not have Offset yet, and MirrorMaker 2 is about to commit it.
	IsPending bool
	Rewind    snapshot.OffsetSyncRewind // for UnfinishedPass and AbandonedPass
	Jump      OffsetGap                 // for AbandonedPass
}

type ObstacleKind int

const (
	UnfinishedPass    ObstacleKind = iota // replication went back, and has not yet got as far as it was
	AbandonedPass                         // it went back, and then jumped forward
	TargetOnlyRecords                     // compared records show that another producer wrote to the target
)

// DescribeObstacle says which records lie below the offset, and why.
func (row GroupPartition) DescribeObstacle(o *Obstacle) string {
	f := row.Flow
	subject := fmt.Sprintf("offset %d on %s", o.Offset, f.Target)
	verb, unfinished, jumped := "is", "has not caught up", "later jumped"
	if o.IsPending {
		subject += ", which MirrorMaker 2 is about to commit,"
	}
	if o.Skipped.Min == 0 {
		verb, unfinished, jumped = "may be", "may not have caught up", "may have jumped"
	}
	if o.Kind == TargetOnlyRecords {
		return fmt.Sprintf("%s %s past target-only records: %s-%d has records from offset %d on that are not on %s",
			subject, verb, row.TargetTopicName, row.Part, o.Safe, f.Source)
	}
	then := unfinished
	if o.Kind == AbandonedPass {
		then = fmt.Sprintf("%s forward between %d and %d", jumped, o.Jump.Before.Upstream, o.Jump.After.Upstream)
	}
	return fmt.Sprintf("%s %s past unconsumed records that were not replicated again: "+
		"replication of %s-%d went back from source offset %d to %d, and %s",
		subject, verb, row.Topic, row.Part, o.Rewind.Before.Upstream, o.Rewind.After.Upstream, then)
}

// assessment is what the accounting of a plan says about a target offset.
type assessment struct {
	obstacle *Obstacle
	// assumesRepeats is set if the target has more offsets than the source below the offset. Only records tell a restart's
	// repeat from the records of other producers.
	assumesRepeats bool
}

// assess accounts for the target log below an offset: with compared records where there are any, and else with offset syncs.
func (row GroupPartition) assess(b *OffsetBounds, offset int64) assessment {
	if c := row.RecordComparison(); c != nil && c.TargetOffset != nil && c.SourceOffset == b.sourceOffset {
		impact, isCounted := b.comparedImpactAt(offset)
		switch {
		case offset <= *c.TargetOffset, isCounted && impact.Skipped == 0:
			return assessment{}
		case c.TargetOnly != nil:
			return assessment{obstacle: targetOnlyObstacle(c, offset)}
		}
	}
	a := CachePerPartition(row, "account", GroupPartition.newSyncAccount)
	if a == nil {
		return assessment{}
	}
	proposal := account.Proposal{Commit: b.sourceOffset, Offset: offset}
	settled := a.Settle(proposal)
	if settled.Obstacle == nil {
		return assessment{assumesRepeats: settled.Safe.Grade().Assumptions&proof.AssumeSurplusIsRepeat != 0}
	}
	// The bounds already show an offset that is simply too high, and no rewind is to blame for that.
	isFromRewind := a.last != nil && settled.Safe.Value() < a.last.After.Downstream && offset <= b.High
	if settled.Obstacle.Kind != proof.Unconsumed || !isFromRewind {
		return assessment{}
	}
	return assessment{obstacle: a.rewindObstacle(proposal, settled)}
}

func targetOnlyObstacle(c *snapshot.RecordComparison, offset int64) *Obstacle {
	t, safe := c.TargetOnly, *c.TargetOffset
	skipped := finding.CountBetween(0, min(offset-safe, t.MaxSkipped+max(0, offset-t.Beyond)))
	if offset >= t.Beyond {
		skipped.Min = t.MinSkipped
	} else if offset > t.Highest {
		skipped.Min = min(1, t.MinSkipped)
	}
	return &Obstacle{Kind: TargetOnlyRecords, Offset: offset, Safe: safe, Skipped: skipped}
}

// assessTargetOffset assesses the group's offset on the target and, unless that is known to skip records, the higher one that
// MirrorMaker 2 is about to replace it with. due is that offset, or -1.
func (row GroupPartition) assessTargetOffset(b *OffsetBounds, offset, due int64) assessment {
	now := row.assess(b, offset)
	end, _ := row.TargetLogEndOffset()
	isCertain := now.obstacle != nil && now.obstacle.Skipped.Min > 0
	if isCertain || due <= offset || due > end || row.Flow.IsGroupOffsetSyncOn() == tristate.No {
		return now
	}
	if next := row.assess(b, due).obstacle; next != nil && (now.obstacle == nil || next.Skipped.Min > 0) {
		next.IsPending, now.obstacle = true, next
	}
	return now
}

// CheckpointSkipsRecords reports whether an obstacle is known to lie below the offset that group offset sync would commit,
// whether or not that is enabled.
func (row GroupPartition) CheckpointSkipsRecords() bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || row.Part < 0 {
		return false
	}
	o := row.assess(row.OffsetBounds(sourceOffset), row.pendingCommit(sourceOffset)).obstacle
	return o != nil && o.Skipped.Min > 0
}

// syncAccount is the account of a target partition from offset syncs and log offsets alone.
type syncAccount struct {
	*account.Account
	// last is the newest rewind, and furthest the one from the highest source offset. Both are nil if there was none.
	last, furthest *snapshot.OffsetSyncRewind
	hasCaughtUp    bool // the newest offset sync is at or beyond the last one before the furthest rewind
	// jump is the largest step after the furthest rewind that leaves out source offsets which were replicated before it.
	jump *OffsetGap
	// beforeJump accounts for the target log up to the jump. The checker takes a jump for a sign of transactions or
	// compaction, and then pairs nothing between two offset syncs, not even in the first pass.
	beforeJump *account.Account
}

// rewindObstacle describes a refusal. Where the account has only a doubt, it is asked two narrower questions.
func (a *syncAccount) rewindObstacle(p account.Proposal, settled account.Settlement) *Obstacle {
	o := &Obstacle{Kind: UnfinishedPass, Offset: p.Offset, Rewind: *a.furthest}
	if a.jump != nil && p.Commit < a.jump.After.Upstream {
		o.Kind, o.Jump = AbandonedPass, *a.jump
		isFinal := a.last.After.Downstream < a.jump.After.Downstream // no later pass can hold the records
		if isFinal && p.Offset <= a.jump.After.Downstream && a.beforeJump.IsKnownToSkipRecords(p) {
			settled = a.beforeJump.Settle(p)
		}
	}
	// Whatever lies between two offset syncs, the last one before the rewind names a record.
	skipped, reached := settled.Obstacle.Skipped, a.furthest.Before.Upstream
	if skipped.Min == 0 && p.Commit <= reached && a.IsKnownToSkipRecords(account.Proposal{Commit: reached, Offset: p.Offset}) {
		skipped.Min = 1
	}
	if o.Kind == UnfinishedPass && a.hasCaughtUp {
		skipped.Min = 0 // only the records after the first pass's last offset sync can be missing from the second
	}
	o.Safe, o.Skipped = settled.Safe.Value(), finding.CountBetween(skipped.Min, max(1, skipped.Max))
	return o
}

// newSyncAccount returns nil for most partitions: if the target never advanced more than the source, an account would accept
// exactly the offsets that OffsetBounds does.
func (row GroupPartition) newSyncAccount() *syncAccount {
	source, isSourceKnown := logRange(row.SourcePartition())
	target, isTargetKnown := logRange(row.TargetPartition())
	ps := row.SyncSummary().ValueOr(nil)
	if !isSourceKnown || !isTargetKnown || row.SyncSummary().Unknown() || !mayHaveSurplus(ps, source, target) {
		return nil
	}
	syncs := currentSyncs(ps, ranges.LogEnds{Source: source.End, Target: target.End})
	p := row.describeLogs(source, target, syncs)
	a := &syncAccount{Account: account.FromSyncs(p)}
	for i := 1; i < len(syncs); i++ {
		step := OffsetGap{syncs[i-1], syncs[i]}
		switch {
		case step.After.Upstream <= step.Before.Upstream:
			a.last = &snapshot.OffsetSyncRewind{Before: snapshot.Sync(step.Before), After: snapshot.Sync(step.After)}
			if a.furthest == nil || step.Before.Upstream > a.furthest.Before.Upstream {
				a.furthest, a.jump = a.last, nil
			}
		case a.furthest != nil && isJump(step, a.furthest.Before.Upstream) && (a.jump == nil || step.Size() > a.jump.Size()):
			a.jump = &step
		}
	}
	a.hasCaughtUp = a.furthest != nil && syncs[len(syncs)-1].Upstream >= a.furthest.Before.Upstream
	if a.jump != nil {
		p.Target.End = a.jump.After.Downstream
		a.beforeJump = account.FromSyncs(p)
	}
	return a
}

// isJump reports whether a step of a second pass leaves out source offsets below the one that the first pass had reached. While
// the pass is still catching up, one transaction marker for each record is no sign of that.
func isJump(g OffsetGap, reached int64) bool {
	markers := g.After.Downstream - g.Before.Downstream
	return g.Before.Upstream < reached && g.Size() > 0 && (g.After.Upstream > reached || g.Size() > markers)
}

func logRange(partition snapshot.Fact[snapshot.Partition]) (_ proof.Range, isKnown bool) {
	p := partition.ValueOr(snapshot.Partition{})
	return proof.Range{Start: p.Start.ValueOr(0), End: p.End.ValueOr(0)}, p.End.Known()
}

// mayHaveSurplus reports whether the target advanced more than the source before, between or after the offset syncs.
func mayHaveSurplus(ps *snapshot.PartitionSyncs, source, target proof.Range) bool {
	if ps == nil {
		return target.End > source.End
	}
	return ps.Oldest.Downstream > ps.Oldest.Upstream || ps.Rewinds > 0 || ps.DuplicateEvents > 0 ||
		target.End-ps.Newest.Downstream > source.End-ps.Newest.Upstream
}

// currentSyncs returns the offset syncs of the present topics that the snapshot has, in the order in which they were written.
func currentSyncs(ps *snapshot.PartitionSyncs, ends ranges.LogEnds) []syncstore.Sync {
	locator, _ := NewOffsetSyncLocator(ps)
	if locator == nil {
		return nil
	}
	syncs := locator.CurrentSyncs(ends)
	if r := ps.FurthestRewind; r != nil && len(syncs) > 0 && r.Before.Downstream < syncs[0].Downstream {
		earlier := []syncstore.Sync{asStoreSync(r.Before), asStoreSync(r.After)}
		if ps.DownstreamRewinds == 0 {
			earlier = slices.Insert(earlier, 0, asStoreSync(ps.Oldest))
		}
		return ranges.NewLocator(append(earlier, syncs...), ranges.EvictedRuns{}).CurrentSyncs(ends)
	}
	return syncs
}

// describeLogs gives package account what a plan gives it. Settings that are unknown are left to the logs to show.
func (row GroupPartition) describeLogs(source, target proof.Range, syncs []syncstore.Sync) account.Partitions {
	f := row.Flow
	policy := f.TopicSetting(f.Dst, row.TargetTopicName, "cleanup.policy").ValueOr(snapshot.ConfigEntry{})
	p := account.Partitions{Source: account.Log{Range: source}, Target: account.Log{Range: target},
		IsCompacted:  row.IsSourceCompacted() == tristate.Yes || strings.Contains(policy.Value, "compact"),
		HasMarkers:   f.IsKnownToUseExactlyOnce(),
		MayHaveHoles: f.HasTransforms() || f.ToleratesErrors()}
	for _, s := range syncs {
		p.Syncs = append(p.Syncs, proof.OffsetPair{Source: s.Upstream, Target: s.Downstream})
	}
	return p
}
