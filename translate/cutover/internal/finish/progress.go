package finish

import (
	"context"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/ofplan"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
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

// progressWatch keeps state between polls of the target: the groups whose offsets MirrorMaker 2 may raise, the search
// for each first record, and the groups that joined and then left without consuming. It is not saved.
type progressWatch struct {
	target      *read.Cluster
	mayBeRaised map[string]bool // by group
	first       map[ofplan.GroupPartition]*read.FirstRecord
	hasLeft     map[string]bool
}

func newProgressWatch(target *read.Cluster, mayBeRaised map[string]bool) *progressWatch {
	return &progressWatch{
		target:      target,
		mayBeRaised: mayBeRaised,
		first:       map[ofplan.GroupPartition]*read.FirstRecord{},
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
func recordProgress(
	ctx context.Context, in *read.Reader, s *situation.Situation, rec *record.Recorder, v *apply.Verification, w *progressWatch,
) error {
	var topics []string
	joined := map[*history.GroupMove]apply.GroupVerification{}
	for _, seen := range v.Groups {
		if moved := rec.Move.Group(seen.Group); moved != nil && moved.HasRun() && rec.LacksProgress(s, moved) {
			joined[moved] = seen
			topics = append(topics, moved.MissingTopics...)
			for _, partition := range seen.Partitions {
				topics = append(topics, partition.Topic)
			}
		}
	}

	ends, err := in.Target.EndsOfExisting(ctx, sorted.Set(topics))
	if err != nil {
		return err
	}

	var left []string
	for g, seen := range joined {
		reached := w.progressOf(ctx, seen, g.MissingTopics, ends)
		isBack := w.hasLeft[g.ID] && (reached == hasConsumed || len(seen.Members) > 0)
		if isBack { // it was down until now
			g.Joined = rec.Now().UTC()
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
	rec.AddIncident(history.LeftWithoutProgress, left, "")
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
		isPassed := func() bool { return isTakenOver(partition) && partition.Found.Offset > first.Offset }
		// Fetch records only if the result could raise the group's progress.
		canTellMore := reached == nothingWaits || isPassed()
		if !canTellMore || !first.MayExist(ctx, w.target, tp, ends[tp.Topic][tp.Partition]) {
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
) *read.FirstRecord {
	key := ofplan.GroupPartition{Group: g.Group, TopicPartition: tp}
	if w.first[key] == nil {
		w.first[key] = &read.FirstRecord{Offset: partition.Planned.Offset}
	}

	first, hasMembers := w.first[key], len(g.Members) > 0
	hasJustJoined := hasMembers && !first.IsSettled
	mayBeSynced := hasJustJoined && w.mayBeRaised[g.Group] && partition.Found.LeaderEpoch < 0
	if mayBeSynced && partition.Found.Offset > first.Offset {
		*first = read.FirstRecord{Offset: partition.Found.Offset}
	}
	first.IsSettled = hasMembers
	return first
}
