package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/offset/ranges"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Obstacle is a reason why resuming at a target offset may skip records: records that the group has not consumed lie
// below that offset. This is possible even if the offset points at the very record that the group would consume next on
// the source. The translate command would not accept such an offset.
type Obstacle struct {
	Kind    ObstacleKind
	Offset  int64               // the target offset in question
	Safe    int64               // the highest offset below Offset that is known to skip nothing
	Skipped *finding.CountRange // Min is 0 if it is not certain that a record is skipped
	// IsPending is set if the group does not have Offset yet, and MirrorMaker 2 is about to commit it.
	IsPending bool
	Rewind    snapshot.OffsetSyncRewind // where replication rewound; for UnfinishedPass and AbandonedPass
	Jump      OffsetGap                 // the source offsets that replication jumped over; for AbandonedPass
}

// ObstacleKind says why a group would skip records if it resumed at a target offset. In the names below, a pass is a
// period in which replication reads a source partition without rewinding.
type ObstacleKind int

const (
	UnfinishedPass    ObstacleKind = iota // replication rewound, and has not yet caught up with the earlier pass
	AbandonedPass                         // replication rewound, and then jumped forward over source offsets
	TargetOnlyRecords                     // compared records show that another producer wrote to the target
)

// DescribeObstacle returns a sentence that says which unconsumed records lie below the obstacle's offset, and why.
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

// offsetAssessment says whether unconsumed records lie below a target offset. It comes from package account, which the
// translate command uses for the same question.
type offsetAssessment struct {
	obstacle *Obstacle
	// assumesRepeats is set if the target has more offsets than the source below the assessed offset, and the extra
	// ones are assumed to be duplicates from a restart of replication. Only comparing records could tell such
	// duplicates from the records of other producers.
	assumesRepeats bool
}

// assessOffset checks whether unconsumed records lie below a target offset. It uses the result of comparing records
// (--records) if there is one, and otherwise the offset syncs.
func (row GroupPartition) assessOffset(b *OffsetBounds, offset int64) offsetAssessment {
	if c := row.RecordComparison(); c != nil && c.TargetOffset != nil && c.SourceOffset == b.sourceOffset {
		impact, isCounted := b.comparedImpactAt(offset)
		switch {
		case offset <= *c.TargetOffset, isCounted && impact.Skipped == 0:
			return offsetAssessment{}
		case c.TargetOnly != nil:
			return offsetAssessment{obstacle: targetOnlyObstacle(c, offset)}
		}
	}
	if stored, isStored := row.storedSafeOffset(b.sourceOffset); isStored && offset <= stored {
		return offsetAssessment{}
	}
	a := CachePerPartition(row, "account", GroupPartition.newSyncAccount)
	if a == nil {
		return offsetAssessment{}
	}
	proposal := account.Proposal{Commit: b.sourceOffset, Offset: offset, IsLocated: b.lowKnown && offset <= b.Low}
	settled := a.Settle(proposal)
	if settled.Obstacle == nil {
		return offsetAssessment{assumesRepeats: settled.Safe.Grade().Assumptions&proof.AssumeSurplusIsRepeat != 0}
	}
	// Report only an obstacle that a rewind of replication has caused. An offset that is simply too high lies above
	// b.High, so the caller already detects it from the OffsetBounds.
	isFromRewind := a.last != nil && settled.Safe.Value() < a.last.After.Downstream && offset <= b.High
	if settled.Obstacle.Kind != proof.Unconsumed || !isFromRewind {
		return offsetAssessment{}
	}
	return offsetAssessment{obstacle: a.rewindObstacle(proposal, settled)}
}

// targetOnlyObstacle returns the Obstacle for resuming at offset when comparing records (--records) has found records
// that exist only on the target.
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

// assessTargetOffset assesses the group's committed offset on the target. Unless that offset is known to skip records,
// it also assesses due, the higher offset that MirrorMaker 2 is about to commit. due is -1 if there is none.
func (row GroupPartition) assessTargetOffset(b *OffsetBounds, offset, due int64) offsetAssessment {
	now := row.assessOffset(b, offset)
	end, _ := row.TargetLogEndOffset()
	isCertain := now.obstacle != nil && now.obstacle.Skipped.Min > 0
	if isCertain || due <= offset || due > end || row.Flow.IsGroupOffsetSyncOn() == tristate.No {
		return now
	}
	if next := row.assessOffset(b, due).obstacle; next != nil && (now.obstacle == nil || next.Skipped.Min > 0) {
		next.IsPending, now.obstacle = true, next
	}
	return now
}

// CheckpointSkipsRecords reports whether unconsumed records are known to lie below the offset that group offset sync
// would commit next. It does not matter whether group offset sync is enabled.
func (row GroupPartition) CheckpointSkipsRecords() bool {
	sourceOffset := row.SourceOffset().ValueOr(-1)
	if sourceOffset < 0 || row.Part < 0 {
		return false
	}
	o := row.assessOffset(row.OffsetBounds(sourceOffset), row.pendingCommit(sourceOffset)).obstacle
	return o != nil && o.Skipped.Min > 0
}

// syncAccount says which source records the offsets of a target partition hold, as far as the offset syncs and log
// offsets show that without reading records. It extends account.Account with the rewinds of replication, which are
// needed to describe an Obstacle.
type syncAccount struct {
	*account.Account
	// last is the newest rewind, and furthest the one from the highest source offset. Both are nil if there was none.
	last, furthest *snapshot.OffsetSyncRewind
	hasCaughtUp    bool // replication has again reached the last offset sync before the furthest rewind
	// jump is the largest gap between two offset syncs after the furthest rewind in which replication left out source
	// offsets that it had replicated before that rewind. It is nil if there is none.
	jump *OffsetGap
	// beforeJump is an Account that covers the target log only up to the end of jump. The Account of the whole log is
	// not enough: package proof takes such a gap for a sign of transactions or compaction, and then no longer matches
	// source to target offsets between any two offset syncs, not even those before the rewind.
	beforeJump *account.Account
}

// rewindObstacle returns the Obstacle for a target offset, p.Offset, that Account.Settle has rejected because
// replication rewound. Settle also rejects an offset that only might skip records, so this function makes two narrower
// checks to find out whether records are skipped for certain.
func (a *syncAccount) rewindObstacle(p account.Proposal, settled account.Settlement) *Obstacle {
	o := &Obstacle{Kind: UnfinishedPass, Offset: p.Offset, Rewind: *a.furthest}
	if a.jump != nil && p.Commit < a.jump.After.Upstream {
		o.Kind, o.Jump = AbandonedPass, *a.jump
		isFinal := a.last.After.Downstream < a.jump.After.Downstream // no rewind follows the jump
		if isFinal && p.Offset <= a.jump.After.Downstream && a.beforeJump.IsKnownToSkipRecords(p) {
			settled = a.beforeJump.Settle(p)
		}
	}
	// The offsets between two offset syncs may hold no records, but an offset sync always refers to a real record. So
	// check whether the group would skip the record of the last offset sync before the rewind.
	skipped, reached := settled.Obstacle.Skipped, a.furthest.Before.Upstream
	if skipped.Min == 0 && p.Commit <= reached && a.IsKnownToSkipRecords(account.Proposal{Commit: reached, Offset: p.Offset}) {
		skipped.Min = 1
	}
	if o.Kind == UnfinishedPass && a.hasCaughtUp {
		// Since the rewind, replication has again reached the last offset sync from before the rewind. So only records
		// after that sync can still be waiting for their second copy, and there may be none.
		skipped.Min = 0
	}
	o.Safe, o.Skipped = settled.Safe.Value(), finding.CountBetween(skipped.Min, max(1, skipped.Max))
	return o
}

// newSyncAccount builds the partition's syncAccount. It returns nil if the offset syncs or log offsets are unknown. It
// also returns nil in the usual case that the target never advanced more than the source, because OffsetBounds alone
// then gives the same answers.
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

// isJump reports whether replication, after a rewind, left out source offsets between the two offset syncs of g.
// reached is the source offset that it had reached before the rewind, and only gaps that begin below it count. If the
// gap also ends at or below reached, up to one extra source offset per record is allowed, as it may be a transaction
// marker.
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

// currentSyncs returns a partition's offset syncs from the snapshot, in the order in which they were written. It omits
// those that predate the recreation of the source or target topic.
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

// describeLogs describes the source and target partitions to package account, as the translate command does. An unknown
// setting, such as cleanup.policy, counts as off; package account then has to infer its effect from the logs.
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
