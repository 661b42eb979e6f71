package collect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/resources"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// readDetails reads broker and topic configs, ACLs, leader epochs and unexpected offset-syncs topics. Unlike offsets, these can be read in
// any order, so the requests run concurrently.
func (c *collector) readDetails(ctx context.Context, flows []snapshot.Flow) {
	groups := c.groupNames(flows)
	c.eachCluster(func(cl *cluster) {
		if cl.contactFailed {
			unknown := cl.unreachableReason()
			cl.out.Settings, cl.out.Acls = snapshot.UnknownFact[[]snapshot.ConfigEntry](unknown), snapshot.UnknownFact[[]snapshot.Acl](unknown)
			return
		}
		c.progress("reading configs on " + cl.Alias)
		topics := c.topicsUsedOn(cl, flows)
		at := leftoverSyncTopics(cl, slices.Concat(flows, c.UnselectedFlows))
		epochs := cl.epochQueries()
		var wg task.Group
		explain := func(what string, read func(context.Context)) {
			wg.Go(func() { c.explanatory(ctx, what+" on "+cl.Alias, read) })
		}
		explain("the broker settings", cl.readBrokerConfigs)
		explain("the ACLs", func(ctx context.Context) {
			cl.readACLs(ctx, aclResources{topics, groups}.isAffectedBy)
			if (cl.UsesMM2Credentials || cl.out.IsReadWithoutLogin()) && !cl.out.Acls.Absent() {
				cl.readPermissions(ctx, resourcesUsedOn(cl.Alias, flows, topics))
			}
		})
		explain("the topic settings", func(ctx context.Context) { cl.readTopicConfigs(ctx, topics, at) })
		explain("the other offset-syncs topics", func(ctx context.Context) { cl.readLeftoverSyncTopics(ctx, at) })
		wg.Go(func() { c.optional("the hidden topics on "+cl.Alias, func() { cl.readHiddenTopics(ctx, topics) }) })
		wg.Go(func() { c.optional("the leader epochs on "+cl.Alias, func() { cl.readEpochEnds(ctx, epochs) }) })
		wg.Wait()
	})
	for i := range flows {
		c.setOtherSyncTopics(&flows[i])
	}
}

// topicsUsedOn returns the sorted names of the topics that the flows read or write on a cluster, whether or not they exist.
func (c *collector) topicsUsedOn(cl *cluster, flows []snapshot.Flow) []string {
	names := maps.Clone(cl.needed)
	for i := range flows {
		f := &flows[i]
		p := f.ReplicationPolicy(mm2.Version{})
		for _, t := range internalTopicsToCreate(f, cl.Alias) {
			names[t.Name] = true
		}
		addReplicated := func(topic string) {
			if f.Source == cl.Alias {
				names[topic] = true
			}
			if f.Target == cl.Alias {
				names[p.TargetTopicName(f.Source, topic)] = true
			}
		}
		for _, t := range f.AssignedPartitions.OrZero() {
			addReplicated(t.Topic)
		}
		if r, st := f.MisplacedSyncsTopic.Get(); st == snapshot.Known && r.Cluster == cl.Alias {
			names[r.Topic] = true
		}
		if f.Target == cl.Alias {
			names[f.CheckpointsTopic], names[f.HeartbeatsTopic] = true, true
		}
		if f.Target == cl.Alias && c.byAlias[f.Source].IsAssumedLost() { // only the checkpoints may show what was replicated
			for _, checkpoint := range f.CheckpointSummary.OrZero().Newest {
				names[checkpoint.Topic] = true
			}
		}
		if c.workerCluster(f) == cl {
			for _, n := range f.StorageTopics() {
				names[n] = true
			}
		}
		if f.Source == cl.Alias {
			names[f.HeartbeatsTopic] = true
			if f.MisplacedCheckpointsTopic.Known() {
				names[f.CheckpointsTopic] = true
			}
		}
		for _, ps := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
			addReplicated(ps.Topic)
		}
	}
	return slices.Sorted(maps.Keys(names))
}

// groupNames returns the sorted ids of all groups on all clusters, and the MirrorMaker 2 workers' own group ids.
func (c *collector) groupNames(flows []snapshot.Flow) []string {
	names := map[string]bool{}
	for _, cl := range c.clusters {
		groups := cl.out.Groups.ValueOr(nil)
		for i := range groups {
			names[groups[i].ID] = true
		}
	}
	for i := range flows {
		names[mm2.WorkerGroupID.DedicatedDefault(flows[i].Source)] = true
		names[flows[i].WorkerName(mm2.WorkerGroupID)] = true
		for _, w := range flows[i].Workers {
			names[resources.OfWorker(w, steps.WorkerGroup, "")] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func (cl *cluster) readTopicConfigs(ctx context.Context, flowTopics []string, stray []string) {
	var there []string
	for _, n := range append(slices.Clone(flowTopics), stray...) {
		if t := cl.topics[n]; t != nil && t.UnknownReason == nil {
			there = append(there, n)
		} else if t != nil {
			t.Config = snapshot.UnknownFact[[]snapshot.ConfigEntry](t.UnknownReason)
		}
	}
	for n, r := range cl.Client.DescribeTopicConfigs(ctx, there, collected.Topic.Keys()...) {
		if r.Err != nil {
			cl.topics[n].Config = snapshot.UnknownFact[[]snapshot.ConfigEntry](unknownReason(cl.Alias, "DescribeConfigs", n, r.Err))
			continue
		}
		cl.topics[n].Config = snapshot.KnownFact(configEntries(r.Entries))
	}
}

// targetGroups returns a target cluster's groups as the collector read them before the checkpoints. It is nil for other clusters.
func (cl *cluster) targetGroups() []snapshot.Group {
	if !cl.isTarget {
		return nil
	}
	if cl.isSource {
		return cl.out.GroupsBeforeCheckpoints.ValueOr(nil)
	}
	return cl.out.Groups.ValueOr(nil)
}

// epochQueries returns one query for each distinct leader epoch committed on a replicated partition.
func (cl *cluster) epochQueries() []wire.EpochQuery {
	seen := map[wire.EpochQuery]bool{}
	var qs []wire.EpochQuery
	groups := cl.targetGroups()
	for i := range groups {
		offsets := groups[i].Offsets.ValueOr(nil)
		for n := range offsets {
			o := &offsets[n]
			q := wire.EpochQuery{Topic: o.Topic, Partition: o.Partition, Epoch: o.LeaderEpoch}
			if o.LeaderEpoch >= 0 && cl.replicatedTopics[o.Topic] && !seen[q] && cl.partition(o.Topic, o.Partition) != nil {
				seen[q] = true
				qs = append(qs, q)
			}
		}
	}
	slices.SortFunc(qs, func(a, b wire.EpochQuery) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition), cmp.Compare(a.Epoch, b.Epoch))
	})
	return qs
}

// readEpochEnds reads the end offset of each leader epoch, as a Java consumer does to validate a committed offset (KIP-320).
func (cl *cluster) readEpochEnds(ctx context.Context, qs []wire.EpochQuery) {
	for _, a := range cl.Client.OffsetForLeaderEpoch(ctx, qs) {
		p := cl.partition(a.Topic, a.Partition)
		if a.Err != nil {
			p.EpochEnds = snapshot.UnknownFact[[]snapshot.LeaderEpochEndOffset](unknownReason(cl.Alias, "OffsetForLeaderEpoch", a.Topic, a.Err))
			continue
		}
		if p.EpochEnds.Reason() != nil {
			continue // the query for another epoch of this partition failed, so EpochEnds stays unknown
		}
		p.EpochEnds = snapshot.KnownFact(append(p.EpochEnds.ValueOr(nil), snapshot.LeaderEpochEndOffset{RequestedEpoch: a.EpochQuery.Epoch, LeaderEpoch: a.FoundEpoch, End: a.EndOffset}))
	}
}

func (cl *cluster) partition(topic string, id int32) *snapshot.Partition {
	t := cl.topics[topic]
	if t == nil || t.UnknownReason != nil {
		return nil
	}
	for i := range t.Partitions {
		if t.Partitions[i].ID == id {
			return &t.Partitions[i]
		}
	}
	return nil
}

// leftoverSyncTopics returns the topics that are named like offset-syncs topics but belong to no known flow.
func leftoverSyncTopics(cl *cluster, flows []snapshot.Flow) []string {
	var out []string
	for n := range cl.topics {
		m := syncsName.FindStringSubmatch(n)
		if m == nil || m[1] != m[3] || slices.ContainsFunc(flows, func(f snapshot.Flow) bool { return f.SyncsCluster == cl.Alias && f.SyncsTopic == n }) {
			continue
		}
		out = append(out, n)
	}
	slices.Sort(out)
	return out
}

// readLeftoverSyncTopics reads the record count and newest timestamp of the named topics, which are named like
// offset-syncs topics but belong to no known flow.
func (cl *cluster) readLeftoverSyncTopics(ctx context.Context, names []string) {
	var qs []wire.ListOffsetsQuery
	for _, n := range names {
		if unknown := cl.topics[n].UnknownReason; unknown != nil {
			cl.leftoverSyncs = snapshot.UnknownFact[[]snapshot.TopicLocation](unknown)
			return
		}
		qs = append(qs, wire.ListOffsetsQuery{Topic: n, Timestamp: wire.EarliestTimestamp}, wire.ListOffsetsQuery{Topic: n, Timestamp: wire.LatestTimestamp, ReadCommitted: true}, wire.ListOffsetsQuery{Topic: n, Timestamp: wire.MaxTimestamp})
	}
	out := []snapshot.TopicLocation{}
	as := cl.Client.ListOffsets(ctx, qs)
	for i := 0; i < len(as); i += 3 {
		for _, a := range as[i : i+2] { // skip the third result: its MaxTimestamp query fails before Kafka 3.0 (KIP-734)
			if a.Err != nil {
				cl.leftoverSyncs = snapshot.UnknownFact[[]snapshot.TopicLocation](unknownReason(cl.Alias, "ListOffsets", a.Topic, a.Err))
				return
			}
		}
		ref := snapshot.TopicLocation{Cluster: cl.Alias, Topic: as[i].Topic, Records: as[i+1].Offset - as[i].Offset}
		if as[i+2].Err == nil {
			ref.LastRecordTime = max(as[i+2].Timestamp, 0)
		}
		out = append(out, ref)
	}
	cl.leftoverSyncs = snapshot.KnownFact(out)
}

// setOtherSyncTopics records in f the offset-syncs topics on its source and target that belong to no known flow. If
// none was found and a topic list may be incomplete, the result is unknown rather than empty.
func (c *collector) setOtherSyncTopics(f *snapshot.Flow) {
	out := []snapshot.TopicLocation{}
	var reason *snapshot.UnknownReason
	for _, alias := range []string{f.Source, f.Target} {
		cl := c.byAlias[alias]
		switch {
		case cl.contactFailed:
			reason = cl.unreachableReason()
		case cl.out.Topics.Reason() != nil:
			reason = cl.out.Topics.Reason()
		case cl.out.TopicsComplete.Unknown() && cl.out.TopicsComplete.Reason() != nil:
			reason = cl.out.TopicsComplete.Reason()
		case cl.leftoverSyncs.Unknown():
			reason = cl.leftoverSyncs.Reason()
		default:
			out = append(out, cl.leftoverSyncs.ValueOr(nil)...)
			if w := cl.out.GroupsComplete.Reason(); w.HasCode(snapshot.ReasonDenied) && reason == nil {
				reason = &snapshot.UnknownReason{
					Code:    snapshot.ReasonIncomplete,
					Cluster: alias,
					API:     "Metadata",
					Why: "without Describe on the cluster, " +
						"topics may be silently omitted from the list",
				}
			}
		}
	}
	if len(out) == 0 && reason != nil {
		f.OtherSyncsTopics = snapshot.UnknownFact[[]snapshot.TopicLocation](reason)
		return
	}
	slices.SortFunc(out, func(a, b snapshot.TopicLocation) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Topic, b.Topic))
	})
	f.OtherSyncsTopics = snapshot.KnownFact(out)
}

// findMisplacedCheckpoints looks for the checkpoints topic on the source, which indicates a worker attached to the wrong cluster.
func (c *collector) findMisplacedCheckpoints(ctx context.Context, f *snapshot.Flow) {
	f.MisplacedCheckpointsTopic = c.locateTopic(ctx, c.byAlias[f.Source], f.CheckpointsTopic)
}
