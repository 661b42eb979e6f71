package collect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// maxCommitBytes limits the key and value bytes read from __consumer_offsets.
const maxCommitBytes = 64 << 20

// readCommitTimes reads commit times and deleted offsets from the target's __consumer_offsets, as no Kafka API reports them. It updates the
// groups in place while readLogOffsets and readDetails run, so those two must not copy a whole group or offset struct (data race).
func (cl *cluster) readCommitTimes(ctx context.Context, cache *Cache, groups map[string]*snapshot.Group) {
	if len(groups) == 0 {
		return
	}
	logs := make(map[string]*commitTimeTracker, len(groups))
	for id, g := range groups {
		logs[id] = &commitTimeTracker{}
		if g != nil {
			logs[id].offsets = g.Offsets.ValueOr(nil)
		}
	}
	entered := map[string]wire.GroupStateRecord{}
	bad := cache.readConsumerOffsets(ctx, cl, slices.Sorted(maps.Keys(groups)), wire.ConsumerOffsetsHandlers{
		OnCommit:     func(c wire.OffsetCommitRecord) { logs[c.Group].observe(c) },
		OnGroupState: func(e wire.GroupStateRecord) { entered[e.Group] = e },
	})
	gaps := map[string]*snapshot.UnknownReason{} // groups with the same error share one reason
	for id, g := range groups {
		log := logs[id]
		if err := bad[id]; err != nil {
			log.forgetTimes()
			reason := gaps[err.Error()]
			if reason == nil {
				reason = unknownReason(cl.Alias, "Fetch", "__consumer_offsets", err)
				var large *wire.ByteLimitExceededError
				if errors.As(err, &large) {
					reason.Code = "too-large"
				}
				gaps[err.Error()] = reason
			}
			if g != nil {
				g.RemovedOffsets = snapshot.UnknownFact[[]snapshot.OffsetTombstone](reason)
			}
			continue
		}
		if g == nil {
			if len(log.removed) > 0 {
				cl.deletedGroups = append(cl.deletedGroups, snapshot.Group{
					ID:             id,
					State:          snapshot.AbsentFact[kafka.GroupState](),
					Members:        snapshot.AbsentFact[[]snapshot.Member](),
					Offsets:        snapshot.KnownFact([]snapshot.CommittedOffset{}),
					RemovedOffsets: snapshot.KnownFact(log.sortedRemoved()),
				})
			}
			continue
		}
		if e, ok := entered[id]; ok && e.Empty == (g.State.ValueOr("") == kafka.StateEmpty) {
			g.StateSince = e.Time
		}
		if len(log.offsets) > 0 && !log.seen {
			g.RemovedOffsets = snapshot.UnknownFact[[]snapshot.OffsetTombstone](&snapshot.UnknownReason{
				Code:    "failed",
				Cluster: cl.Alias,
				API:     "Fetch __consumer_offsets",
				Why: "the partition that should hold the " +
					"group's commits contains none of them",
			})
			continue
		}
		g.RemovedOffsets = snapshot.KnownFact(log.sortedRemoved())
	}
}

// commitTimeTracker takes one group's records from __consumer_offsets and writes their commit times into the group's committed offsets.
type commitTimeTracker struct {
	offsets []snapshot.CommittedOffset // sorted
	removed map[kafka.TopicPartition]int64
	seen    bool
}

func (l *commitTimeTracker) observe(c wire.OffsetCommitRecord) {
	l.seen = true
	at := kafka.TopicPartition{Topic: c.Topic, Partition: c.Partition}
	i, wasAnswered := slices.BinarySearchFunc(l.offsets, at, func(o snapshot.CommittedOffset, at kafka.TopicPartition) int {
		return kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}.Compare(at)
	})
	switch {
	case wasAnswered && !c.Tombstone && c.Offset == l.offsets[i].Offset:
		l.offsets[i].Time, l.offsets[i].Expires = c.Time, c.Expires
	case wasAnswered: // the record differs from the offset that OffsetFetch returned, so the commit time is unknown
		l.offsets[i].Time, l.offsets[i].Expires = 0, 0
	case !c.Tombstone:
		delete(l.removed, at)
	case l.removed == nil:
		l.removed = map[kafka.TopicPartition]int64{at: c.Time}
	default:
		l.removed[at] = c.Time
	}
}

// forgetTimes clears the commit times after an incomplete read, which may have missed newer commits.
func (l *commitTimeTracker) forgetTimes() {
	for i := range l.offsets {
		l.offsets[i].Time, l.offsets[i].Expires = 0, 0
	}
}

func (l *commitTimeTracker) sortedRemoved() []snapshot.OffsetTombstone {
	out := []snapshot.OffsetTombstone{}
	for _, at := range slices.SortedFunc(maps.Keys(l.removed), kafka.TopicPartition.Compare) {
		out = append(out, snapshot.OffsetTombstone{Topic: at.Topic, Partition: at.Partition, Time: l.removed[at]})
	}
	return out
}

func (cl *cluster) addDeletedGroups(gone []snapshot.Group) {
	if len(gone) == 0 {
		return
	}
	all := append(cl.targetGroups(), gone...)
	slices.SortFunc(all, func(a, b snapshot.Group) int { return cmp.Compare(a.ID, b.ID) })
	if cl.isSource {
		cl.out.GroupsBeforeCheckpoints = snapshot.KnownFact(all)
		return
	}
	cl.out.Groups = snapshot.KnownFact(all)
}

// replicatedGroups returns, by ID, the target groups that have a checkpoint or a committed offset on a replicated topic. The map value is
// nil for a group that has a checkpoint but does not exist on the target.
func (c *collector) replicatedGroups(cl *cluster, flows []snapshot.Flow) map[string]*snapshot.Group {
	out := map[string]*snapshot.Group{}
	gs := cl.targetGroups()
	if gs == nil {
		return out
	}
	checkpointed, listed := map[string]bool{}, map[string]bool{}
	for i := range flows {
		if flows[i].Target == cl.Alias {
			for _, k := range flows[i].CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest {
				checkpointed[k.Group] = true
			}
		}
	}
	for i := range gs {
		listed[gs[i].ID] = true
		os, st := gs[i].Offsets.Get()
		if st == snapshot.Known && (checkpointed[gs[i].ID] || slices.ContainsFunc(os, func(o snapshot.CommittedOffset) bool { return cl.replicatedTopics[o.Topic] })) {
			out[gs[i].ID] = &gs[i]
		}
	}
	for id := range checkpointed {
		if !listed[id] && cl.out.GroupsComplete.ValueOr(false) && (c.GroupFilter == nil || c.GroupFilter(id)) {
			out[id] = nil
		}
	}
	return out
}
