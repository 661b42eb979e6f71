package cutover

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// An application can join its group and then fail at its first record. So a group for which records wait has resumed
// only when its consumers commit past one of them.

// progress says whether a group has records to consume on the target, and whether it has consumed any. A group's
// progress is the highest value among its partitions.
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

// firstRecord holds the state of the search for the first record that a group will consume in a partition.
type firstRecord struct {
	offset  int64 // only markers and aborted records lie between the group's start and this offset
	isFound bool
	// isSettled is set once MirrorMaker 2 can no longer raise the group's start.
	isSettled bool
}

// progressWatch keeps state between polls of the target: the groups whose offsets MirrorMaker 2 may raise, the search
// for each first record, and the groups that joined and then left without consuming. It is not saved.
type progressWatch struct {
	target      *cluster
	mayBeRaised map[string]bool // by group
	first       map[groupPartition]*firstRecord
	hasLeft     map[string]bool
}

func newProgressWatch(target *cluster, mayBeRaised map[string]bool) *progressWatch {
	return &progressWatch{
		target:      target,
		mayBeRaised: mayBeRaised,
		first:       map[groupPartition]*firstRecord{},
		hasLeft:     map[string]bool{},
	}
}

// isTakenOver reports whether the group's consumers have taken over a partition: the group has members, or they have
// advanced its offset.
func isTakenOver(partition apply.PartitionVerification) bool {
	return partition.Verdict == apply.VerdictTakenOverByConsumers
}

// showsConsumers reports whether a group has members, or offsets that its consumers have committed. A consumer that
// uses assign() is not a member, and shows only by its commits.
func showsConsumers(g apply.GroupVerification) bool {
	return len(g.Members) > 0 || slices.ContainsFunc(g.Partitions, isTakenOver)
}

// recordProgress updates the move's record of each group that was seen on the target but had consumed nothing. The
// group has resumed if it has now consumed a record, or if it shows consumers and has no record to consume. Otherwise,
// if it has no members any more, an incident is recorded.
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

	ends, err := r.to.endsOfExisting(ctx, sorted.Set(topics))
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
		// Fetch records only if the result could raise the group's progress.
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

// searchFor returns the search for a group's first record in a partition, and creates it on first use. The search
// begins at the planned offset. If the group joins at a higher offset that MirrorMaker 2 may have committed, it
// restarts there, so that this commit is not taken for progress. MirrorMaker 2 commits only while the group has no
// members, and without a leader epoch.
func (w *progressWatch) searchFor(
	g apply.GroupVerification, tp kafka.TopicPartition, partition apply.PartitionVerification,
) *firstRecord {
	key := groupPartition{group: g.Group, TopicPartition: tp}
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

// mayExist reports whether a consumer with read_committed may get a record between f.offset and end. It fetches from
// f.offset, and advances that past transaction markers and aborted records. If a fetch fails or the page limit is
// reached, it returns true.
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
