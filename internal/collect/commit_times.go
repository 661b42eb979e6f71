package collect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// readCommitTimes reads commit times and deleted offsets from the target's __consumer_offsets, as no Kafka API reports them. It updates the
// groups in place while readLogOffsets and readDetails run, so those two must not copy a whole group or offset struct (data race).
//
// If a group's partition was not read to its start, RemovedOffsets is unknown. Its reason is also that of any missing time.
func (cl *cluster) readCommitTimes(ctx context.Context, cache *commitCache, reader *commitReader) {
	groups := reader.groups
	if len(groups) == 0 {
		return
	}
	kept := cache.acquire(ctx, cl.Client)
	defer kept.lock.Release(1)
	partitions, failed := cl.Client.ConsumerOffsetsPartitions(ctx, slices.Collect(maps.Keys(groups)))
	records := recordsByGroup{}
	for _, scan := range kept.scan(ctx, reader, partitions) {
		maps.Copy(records, scan.records)
		if !scan.isComplete() {
			for _, id := range scan.Groups {
				failed[id] = cmp.Or(scan.err, errCommitBudget)
			}
		}
	}
	reasons := map[string]*snapshot.UnknownReason{} // groups with the same error share one reason
	for id, g := range groups {
		found, err := cmp.Or(records[id], &groupRecords{}), failed[id]
		if g == nil {
			cl.noteDeletedGroup(id, found.tombstones(nil))
			continue
		}
		found.setTimesOf(g)
		if err == nil && len(found.commits) == 0 && len(g.Offsets.OrZero()) > 0 {
			err = errNoCommitFound
		}
		if err == nil {
			g.RemovedOffsets = snapshot.KnownFact(found.tombstones(g.Offsets.OrZero()))
			continue
		}
		if reasons[err.Error()] == nil {
			reasons[err.Error()] = cl.unreadCommitsReason(err)
		}
		g.RemovedOffsets = snapshot.UnknownFact[[]snapshot.OffsetTombstone](reasons[err.Error()])
	}
}

var errNoCommitFound = errors.New("the partition that should hold the group's commits contains none of them")

func (cl *cluster) unreadCommitsReason(err error) *snapshot.UnknownReason {
	reason := unknownReason(cl.Alias, "Fetch", offsetsTopic, err)
	if errors.Is(err, errCommitBudget) {
		reason.Code = snapshot.ReasonTooLarge
	}
	return reason
}

func (r *groupRecords) setTimesOf(g *snapshot.Group) {
	offsets := g.Offsets.OrZero()
	for i := range offsets {
		o := &offsets[i]
		history, isFound := r.commits[kafka.TopicPartition{Topic: o.Topic, Partition: o.Partition}]
		if g.ProtocolType == "" {
			o.Series = history.recentSeries()
		}
		// A record with another offset was written after OffsetFetch, and does not tell the time of this one.
		if commit := history.newest; isFound && !commit.Tombstone && commit.Offset == o.Offset {
			o.Time, o.Expires = commit.Time, commit.Expires
		}
	}
	if isEmpty := g.State.OrZero() == kafka.StateEmpty; r.state != nil && r.state.Empty == isEmpty {
		g.StateSince, g.SessionTimeoutMs = r.state.Time, r.state.SessionTimeoutMs
	}
}

// tombstones returns the removed offsets, sorted, without those that OffsetFetch still returned.
func (r *groupRecords) tombstones(current []snapshot.CommittedOffset) []snapshot.OffsetTombstone {
	removedAt := map[kafka.TopicPartition]int64{}
	for p, history := range r.commits {
		if history.newest.Tombstone {
			removedAt[p] = history.newest.Time
		}
	}
	for i := range current {
		delete(removedAt, kafka.TopicPartition{Topic: current[i].Topic, Partition: current[i].Partition})
	}
	out := []snapshot.OffsetTombstone{}
	for _, p := range slices.SortedFunc(maps.Keys(removedAt), kafka.TopicPartition.Compare) {
		out = append(out, snapshot.OffsetTombstone{Topic: p.Topic, Partition: p.Partition, Time: removedAt[p]})
	}
	return out
}

// noteDeletedGroup records a group that no longer exists, if its offsets have left tombstones.
func (cl *cluster) noteDeletedGroup(id string, removed []snapshot.OffsetTombstone) {
	if len(removed) == 0 {
		return
	}
	cl.deletedGroups = append(cl.deletedGroups, snapshot.Group{
		ID:             id,
		State:          snapshot.AbsentFact[kafka.GroupState](),
		Members:        snapshot.AbsentFact[[]snapshot.Member](),
		Offsets:        snapshot.KnownFact([]snapshot.CommittedOffset{}),
		RemovedOffsets: snapshot.KnownFact(removed),
	})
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
	checkpointed, listed := groupsCheckpointedOn(cl, flows), map[string]bool{}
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

func groupsCheckpointedOn(target *cluster, flowLists ...[]snapshot.Flow) map[string]bool {
	groups := map[string]bool{}
	for _, flows := range flowLists {
		for i := range flows {
			if flows[i].Target != target.Alias {
				continue
			}
			for _, checkpoint := range flows[i].CheckpointSummary.OrZero().Newest {
				groups[checkpoint.Group] = true
			}
		}
	}
	return groups
}

// addTimedGroups adds those of Request.TimedGroups and groupsToDate that have offsets on the cluster.
func (c *collector) addTimedGroups(cl *cluster, into map[string]*snapshot.Group) {
	wanted := slices.Clone(cl.groupsToDate)
	if c.TimedGroups != nil {
		wanted = append(wanted, c.TimedGroups(cl.Alias)...)
	}
	slices.Sort(wanted)
	groups := cl.targetGroups()
	if !cl.isTarget {
		groups = cl.out.Groups.OrZero()
	}
	for i := range groups {
		if _, isWanted := slices.BinarySearch(wanted, groups[i].ID); isWanted && len(groups[i].Offsets.OrZero()) > 0 {
			into[groups[i].ID] = &groups[i]
		}
	}
}

// dateJobsOnSources reads when the groups that use assign() on a target last committed on its source. They have no members,
// so nothing else tells a job that has moved from one that runs on both clusters.
func (c *collector) dateJobsOnSources(ctx context.Context, flows []snapshot.Flow, nowMs int64) {
	for _, src := range c.clusters {
		isRunning := map[string]bool{}
		for i := range flows {
			if dst := c.byAlias[flows[i].Target]; dst != nil && flows[i].Source == src.Alias {
				dst.addRunningJobs(isRunning, nowMs)
			}
		}
		reader := &commitReader{client: src.Client, groups: map[string]*snapshot.Group{}, budget: defaultCommitBudget}
		groups := src.out.Groups.OrZero()
		for i := range groups {
			if isRunning[groups[i].ID] && groups[i].ProtocolType == "" {
				reader.groups[groups[i].ID] = &groups[i]
			}
		}
		src.readCommitTimes(ctx, c.InternalTopics.commits, reader)
	}
}

// addRunningJobs adds the groups without members whose consumers have committed lately.
func (cl *cluster) addRunningJobs(into map[string]bool, nowMs int64) {
	groups := cl.targetGroups()
	for i := range groups {
		offsets := groups[i].Offsets.OrZero()
		for n := range offsets {
			if series := offsets[n].Series; series.IsOfConsumer() && nowMs-series.Last <= 2*snapshot.MaxCommitPauseMs {
				into[groups[i].ID] = true
			}
		}
	}
}
