package cutover

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// An application can join its group and then fail at its first record. So a group for which records wait has resumed
// only when its consumers commit past one of them.

// progress is how far a group has come on the target. Of its partitions, the highest counts.
type progress int

const (
	nothingWaits progress = iota
	recordsWait
	hasConsumed
)

type groupPartition struct {
	group string
	kafka.TopicPartition
}

// firstRecord is the search for the first record that a group gets in a partition.
type firstRecord struct {
	offset  int64 // only markers and aborted records lie between the group's start and this offset
	isFound bool
	// isSettled is set once MirrorMaker 2 can no longer raise the group's start.
	isSettled bool
}

// progressWatch is what one process has seen of the groups that have yet to make progress.
type progressWatch struct {
	target      *cluster
	mayBeRaised map[string]bool // by group
	first       map[groupPartition]*firstRecord
	hasLeft     map[string]bool
}

func newProgressWatch(target *cluster, p *plan.Plan) *progressWatch {
	return &progressWatch{
		target:      target,
		mayBeRaised: groupsThatSyncMayRaise(p),
		first:       map[groupPartition]*firstRecord{},
		hasLeft:     map[string]bool{},
	}
}

func isTakenOver(partition apply.PartitionVerification) bool {
	return partition.Verdict == apply.VerdictTakenOverByConsumers
}

// showsConsumers reports whether a group has members or commits of its consumers. One that uses assign() is no member,
// but may commit the offset at which it stands.
func showsConsumers(g apply.GroupVerification) bool {
	return len(g.Members) > 0 || slices.ContainsFunc(g.Partitions, isTakenOver)
}

// recordProgress decides which of the groups that have been seen on the target have resumed.
func (r *runner) recordProgress(ctx context.Context, v *apply.Verification, w *progressWatch) error {
	var topics []string
	joined := map[*history.GroupMove]apply.GroupVerification{}
	for _, seen := range v.Groups {
		if moved := r.move.Group(seen.Group); moved != nil && moved.HasRun() && r.lacksProgress(moved) {
			joined[moved] = seen
			topics = append(topics, moved.MissingTopics...)
			for _, partition := range seen.Partitions {
				topics = append(topics, partition.Topic)
			}
		}
	}

	ends, err := r.to.endsOfExisting(ctx, sortedSet(topics))
	if err != nil {
		return err
	}
	var left []string
	for g, seen := range joined {
		reached := w.progressOf(ctx, seen, g.MissingTopics, ends)
		isBack := w.hasLeft[g.ID] && (reached == hasConsumed || len(seen.Members) > 0)
		if isBack { // it was down until now
			g.Joined = r.Now().UTC()
			w.hasLeft[g.ID] = false
		}
		g.Resumed = time.Time{}
		g.HadNoRecords = reached == nothingWaits
		switch {
		case reached == hasConsumed, reached == nothingWaits && showsConsumers(seen):
			g.Resumed = g.Joined
		case len(seen.Members) == 0:
			left = append(left, g.ID)
			w.hasLeft[g.ID] = true
		}
	}
	r.recordIncident(history.LeftWithoutProgress, left, "")
	return nil
}

// progressOf says how far a group has come, given the target's log end offsets. newTopics are the producers' topics
// that were created after the write, and so are not in the plan.
func (w *progressWatch) progressOf(
	ctx context.Context, g apply.GroupVerification, newTopics []string, ends map[string][]int64,
) (reached progress) {
	for _, topic := range newTopics {
		if slices.ContainsFunc(ends[topic], func(end int64) bool { return end > 0 }) {
			reached = recordsWait
		}
	}

	for _, partition := range g.Partitions {
		if partition.Planned == nil || partition.Found == nil || int(partition.Partition) >= len(ends[partition.Topic]) {
			continue
		}
		tp := kafka.TopicPartition{Topic: partition.Topic, Partition: partition.Partition}
		first := w.searchFor(g, tp, partition)
		isPassed := func() bool { return isTakenOver(partition) && partition.Found.Offset > first.offset }
		canTellMore := reached == nothingWaits || isPassed()
		if !canTellMore || !first.mayExist(ctx, w.target, tp, ends[tp.Topic][tp.Partition]) {
			continue
		}
		if isPassed() {
			return hasConsumed
		}
		reached = recordsWait
	}
	return reached
}

// searchFor returns the search for a group's first record in a partition. It begins at the planned offset, or at one to
// which MirrorMaker 2 may have raised that. MirrorMaker 2 commits only while the group has no members, and without a
// leader epoch.
func (w *progressWatch) searchFor(
	g apply.GroupVerification, tp kafka.TopicPartition, partition apply.PartitionVerification,
) *firstRecord {
	key := groupPartition{g.Group, tp}
	if w.first[key] == nil {
		w.first[key] = &firstRecord{offset: partition.Planned.Offset}
	}
	first, hasMembers := w.first[key], len(g.Members) > 0
	hasJustJoined := hasMembers && !first.isSettled
	mayBeSynced := hasJustJoined && w.mayBeRaised[g.Group] && partition.Found.LeaderEpoch < 0
	if mayBeSynced && partition.Found.Offset > first.offset {
		*first = firstRecord{offset: partition.Found.Offset}
	}
	first.isSettled = hasMembers
	return first
}

// maxUnreadablePages limits one search for a readable record among markers and aborted records.
const maxUnreadablePages = 16

// mayExist goes on with the search. It is false only if a consumer with read_committed is known to get no record.
func (f *firstRecord) mayExist(ctx context.Context, c *cluster, tp kafka.TopicPartition, end int64) bool {
	for pages := 0; !f.isFound && f.offset < end; pages++ {
		q := wire.PageQuery{Topic: tp.Topic, Partition: tp.Partition, From: f.offset, ReadCommitted: true}
		page := c.client.FetchPage(ctx, q, func(record *wire.PageRecord) error {
			if !f.isFound && !record.Control && !record.Aborted {
				f.offset, f.isFound = record.Offset, true
			}
			return nil
		})
		if f.isFound || page.Err != nil || pages == maxUnreadablePages {
			return true
		}
		isAtOpenTransaction := page.NextOffset <= f.offset
		if isAtOpenTransaction {
			break
		}
		f.offset = page.NextOffset
	}
	return f.isFound
}
