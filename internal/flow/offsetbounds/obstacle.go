package offsetbounds

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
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
	Jump      loss.Hole                 // the source offsets that replication jumped over; for AbandonedPass
}

// ObstacleKind says why a group would skip records if it resumed at a target offset. In the names below, a pass is a
// period in which replication reads a source partition without rewinding.
type ObstacleKind int

const (
	UnfinishedPass     ObstacleKind = iota // replication rewound, and has not yet caught up with the earlier pass
	AbandonedPass                          // replication rewound, and then jumped forward over source offsets
	TargetOnlyRecords                      // compared records or a state file show that another producer wrote to the target
	LeftByOppositeFlow                     // the direction of replication was reversed, and the earlier flow may not have finished
	RecordsOfOldSource                     // the source topic was recreated before the group had consumed it
)

// IsAboutEarlierRecords reports whether the obstacle is one of EarlierRecordsBelow.
func (o *Obstacle) IsAboutEarlierRecords() bool {
	return o != nil && (o.Kind == LeftByOppositeFlow || o.Kind == RecordsOfOldSource)
}

// DescribeObstacle returns a sentence that says which unconsumed records lie below the obstacle's offset, and why.
func DescribeObstacle(row flow.GroupPartition, o *Obstacle) string {
	f := row.Flow
	subject := fmt.Sprintf("offset %d on %s", o.Offset, f.Target)
	verb, unfinished, jumped := "is", "has not caught up", "later jumped"
	if o.IsPending {
		subject += ", which MirrorMaker 2 is about to commit,"
	}
	if o.IsAboutEarlierRecords() {
		return describeEarlierRecords(row, o, subject)
	}
	if o.Skipped.Min == 0 {
		verb, unfinished, jumped = "may be", "may not have caught up", "may have jumped"
	}
	if o.Kind == TargetOnlyRecords {
		if left := f.Moves.LeftAt(f.Target, kafka.TopicPartition{Topic: row.TargetTopicName, Partition: row.Part}, o.Safe); left != nil {
			return fmt.Sprintf("%s %s past records that %s left behind in %s-%d, from offset %d on",
				subject, verb, finding.NameFailover(left), row.TargetTopicName, row.Part, o.Safe)
		}
		return fmt.Sprintf("%s %s past target-only records: %s-%d has records from offset %d on that are not on %s",
			subject, verb, row.TargetTopicName, row.Part, o.Safe, f.Source)
	}
	then := unfinished
	if o.Kind == AbandonedPass {
		then = fmt.Sprintf("%s forward between %d and %d", jumped, o.Jump.Source.Start, o.Jump.Source.End)
	}
	return fmt.Sprintf("%s %s past unconsumed records that were not replicated again: "+
		"replication of %s-%d went back from source offset %d to %d, and %s",
		subject, verb, row.Topic, row.Part, o.Rewind.Before.Upstream, o.Rewind.After.Upstream, then)
}

// targetOnlyObstacle returns the Obstacle for resuming at offset when comparing records has found records
// that exist only on the target. Those of an earlier source topic are no proof of harm, since the group may have consumed them.
func targetOnlyObstacle(row flow.GroupPartition, c *snapshot.RecordComparison, offset int64) *Obstacle {
	t, safe := c.TargetOnly, *c.TargetOffset
	skipped := finding.CountBetween(0, min(offset-safe, t.MaxSkipped+max(0, offset-t.Beyond)))
	switch {
	case row.HasRecordsOfOldSource():
	case offset >= t.Beyond:
		skipped.Min = t.MinSkipped
	case offset > t.Highest:
		skipped.Min = min(1, t.MinSkipped)
	}
	return &Obstacle{Kind: TargetOnlyRecords, Offset: offset, Safe: safe, Skipped: skipped}
}

// rewindHistory is what the offset syncs show about the rewinds of replication. It describes an Obstacle.
type rewindHistory struct {
	// last is the newest rewind, and furthest the one from the highest source offset. Both are nil if there was none.
	last, furthest *snapshot.OffsetSyncRewind
	hasCaughtUp    bool // replication has again reached the last offset sync before the furthest rewind
	// jump is the largest gap between two offset syncs after the furthest rewind in which replication left out source
	// offsets that it had replicated before that rewind. It is nil if there is none.
	jump *loss.Hole
	// beforeJump is an Account that covers the target log only up to the end of jump. The Account of the whole log is
	// not enough: package proof takes such a gap for a sign of transactions or compaction, and then no longer matches
	// source to target offsets between any two offset syncs, not even those before the rewind.
	beforeJump *account.Account
}

// rewindObstacle returns the Obstacle for a target offset, p.Offset, that Account.Settle has rejected because
// replication rewound. Settle also rejects an offset that only might skip records, so this function makes two narrower
// checks to find out whether records are skipped for certain.
func (h *rewindHistory) rewindObstacle(whole *account.Account, p account.Proposal, settled account.Settlement) *Obstacle {
	o := &Obstacle{Kind: UnfinishedPass, Offset: p.Offset, Rewind: *h.furthest}
	if h.jump != nil && p.Commit < h.jump.Source.End {
		o.Kind, o.Jump = AbandonedPass, *h.jump
		isFinal := h.last.After.Downstream < h.jump.Target.End // no rewind follows the jump
		if isFinal && p.Offset <= h.jump.Target.End && h.beforeJump.IsKnownToSkipRecords(p) {
			settled = h.beforeJump.Settle(p)
		}
	}
	// The offsets between two offset syncs may hold no records, but an offset sync always refers to a real record. So
	// check whether the group would skip the record of the last offset sync before the rewind.
	skipped, reached := settled.Obstacle.Skipped, h.furthest.Before.Upstream
	if skipped.Min == 0 && p.Commit <= reached && whole.IsKnownToSkipRecords(account.Proposal{Commit: reached, Offset: p.Offset}) {
		skipped.Min = 1
	}
	if o.Kind == UnfinishedPass && h.hasCaughtUp {
		// Since the rewind, replication has again reached the last offset sync from before the rewind. So only records
		// after that sync can still be waiting for their second copy, and there may be none.
		skipped.Min = 0
	}
	o.Safe, o.Skipped = settled.Safe.Value(), finding.CountBetween(skipped.Min, max(1, skipped.Max))
	return o
}

// newRewindHistory finds the rewinds among the offset syncs of the logs p.
func newRewindHistory(p account.Partitions, syncs []syncstore.Sync) rewindHistory {
	var h rewindHistory
	for i := 1; i < len(syncs); i++ {
		before, after := syncs[i-1], syncs[i]
		step := loss.BetweenSyncs(before, after)
		switch {
		case after.Upstream <= before.Upstream:
			h.last = &snapshot.OffsetSyncRewind{Before: snapshot.Sync(before), After: snapshot.Sync(after)}
			if h.furthest == nil || before.Upstream > h.furthest.Before.Upstream {
				h.furthest, h.jump = h.last, nil
			}
		case h.furthest != nil && isJump(step, h.furthest.Before.Upstream) && (h.jump == nil || step.Size() > h.jump.Size()):
			h.jump = &step
		}
	}
	h.hasCaughtUp = h.furthest != nil && syncs[len(syncs)-1].Upstream >= h.furthest.Before.Upstream
	if h.jump != nil {
		p.Target.End = h.jump.Target.End
		h.beforeJump = account.FromSyncs(p)
	}
	return h
}

// isJump reports whether replication, after a rewind, left out source offsets between the two offset syncs of g.
// reached is the source offset that it had reached before the rewind, and only gaps that begin below it count. If the
// gap also ends at or below reached, up to one extra source offset per record is allowed, as it may be a transaction
// marker.
func isJump(g loss.Hole, reached int64) bool {
	markers := g.Target.Len()
	return g.Source.Start < reached && g.Size() > 0 && (g.Source.End > reached || g.Size() > markers)
}
