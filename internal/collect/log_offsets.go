package collect

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// chooseTopics decides which log offsets to read: those of the source topics from topicsToRead, and of their target topics.
func (c *collector) chooseTopics(flows []snapshot.Flow) {
	for i := range flows {
		f := &flows[i]
		src, dst := c.byAlias[f.Source], c.byAlias[f.Target]
		p := f.ReplicationPolicy(mm2.Version{})
		synced := map[string]int{} // by topic: the number of partitions with an offset sync
		for _, ps := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
			synced[ps.Topic]++
		}
		committed, usedOnTarget := readsCommitted(f), topicsOfMembers(dst.targetGroups())
		for _, t := range topicsToRead(f, src, c.AllReplicatedTopics) {
			src.needed[t] = true
			src.needsStableOffset[t] = src.needsStableOffset[t] || committed
			if usedOnTarget[t] && dst.topics[t] != nil { // if it is empty, its consumers lack the prefix
				dst.needed[t] = true
			}
			if origin, isReturned := p.OriginOn(f.Target, t); isReturned && dst.topics[origin] != nil {
				dst.needed[origin] = true
			}
			name := p.TargetTopicName(f.Source, t)
			dst.needed[name], dst.replicatedTopics[name], dst.needsStableOffset[name] = true, true, true
			if dst.topics[name] == nil {
				src.needsOldestTime[t] = true
			} else if s := src.topics[t]; s != nil && (len(s.Partitions) > len(dst.topics[name].Partitions) || synced[t] < len(s.Partitions)) {
				src.needsOldestTime[t] = true
			}
		}
		if c.TopicsConsumedOnTargets {
			for _, t := range committedTopics(dst.out.Groups) {
				dst.needed[t] = true
			}
			for t := range src.needed { // producers may have begun to write under the same name
				dst.needed[t] = dst.needed[t] || dst.topics[t] != nil
			}
			maps.DeleteFunc(dst.needed, func(_ string, isNeeded bool) bool { return !isNeeded })
		}
		on, _ := dst.out.Groups.Get()
		for i := range on { // failback of a share group needs the log offsets of its topics on the target
			maps.Copy(dst.needed, shareTopics(&on[i]))
		}
	}
}

// topicsToRead returns the source topics whose log offsets are needed: those on which a group has committed offsets. It
// adds every topic that the flow replicates in two cases: if all is set, or if no group consumes a replicated topic, as
// when the flow was just set up.
func topicsToRead(f *snapshot.Flow, src *cluster, all bool) []string {
	topics := committedTopics(src.out.Groups)
	passes := topicMatcher(sourceConnectors(f)...)
	if !all && (!src.out.Groups.Known() || slices.ContainsFunc(topics, passes)) {
		return topics
	}
	for name := range src.topics {
		if passes(name) {
			topics = append(topics, name)
		}
	}
	if all { // the filter is unknown for a discovered flow
		for _, p := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
			if src.topics[p.Topic] != nil && p.Partition == 0 {
				topics = append(topics, p.Topic)
			}
		}
	}
	return topics
}

// readLogOffsets refreshes the metadata and reads the log start and end offsets of the topics from chooseTopics. It reads targets before
// sources, so that ongoing replication cannot make a target appear to be ahead of its source.
func (c *collector) readLogOffsets(ctx context.Context) {
	for _, first := range []bool{true, false} {
		c.eachCluster(func(cl *cluster) {
			if cl.contactFailed || first != cl.isTarget {
				return
			}
			c.progress("reading log end offsets on " + cl.Alias)
			names := slices.Sorted(maps.Keys(cl.needed))
			asked := cl.logOffsetQueries(names)
			var answers []wire.ListedOffset
			var wg task.Group
			wg.Go(func() { answers = cl.Client.ListOffsets(ctx, asked) })
			ids := cl.topicIDs()
			cl.readMetadata(ctx, c)
			wg.Wait()
			cl.lookUpNeeded(ctx, names)
			cl.setLogOffsets(ctx, names, func(i int, q wire.ListOffsetsQuery) *wire.ListedOffset {
				// The ListOffsets queries in asked were built before the metadata refresh. Reuse an answer only if it
				// still applies: creating or deleting a topic, or adding partitions, changes which query has index i,
				// and a recreated topic has a new id.
				if i < len(asked) && asked[i] == q && answers[i].Err == nil && cl.topics[q.Topic].ID == ids[q.Topic] {
					return &answers[i]
				}
				return nil
			})
		})
	}
	// If a cluster is both a source and a target, read it again: as a source, its end offsets must be read after those of its target.
	for _, cl := range c.clusters {
		if !cl.contactFailed && cl.isTarget && cl.isSource {
			cl.setLogOffsets(ctx, slices.Sorted(maps.Keys(cl.needed)), func(int, wire.ListOffsetsQuery) *wire.ListedOffset { return nil })
		}
	}
}

// readsCommitted reports whether a source connector uses read_committed. Only then is the last stable offset needed.
func readsCommitted(f *snapshot.Flow) bool {
	for _, connector := range sourceConnectors(f) {
		for _, e := range slices.Concat(connector.Settings, f.FileConfig.OrZero().Source) {
			if strings.HasSuffix(e.Key, "isolation.level") && strings.TrimSpace(e.Value) == "read_committed" {
				return true
			}
		}
	}
	return false
}

func committedTopics(gs snapshot.Fact[[]snapshot.Group]) []string {
	seen := map[string]bool{}
	list, _ := gs.Get()
	for i := range list {
		os, _ := list[i].Offsets.Get()
		for _, o := range os {
			if !strings.HasPrefix(o.Topic, "__") {
				seen[o.Topic] = true
			}
		}
		for t := range shareTopics(&list[i]) {
			seen[t] = true
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

// topicsOfMembers returns the subscribed and committed topics of the groups that have had members.
func topicsOfMembers(groups []snapshot.Group) map[string]bool {
	topics := map[string]bool{}
	for i := range groups {
		if groups[i].ProtocolType == "" {
			continue
		}
		for _, topic := range groups[i].Subscriptions {
			topics[topic] = true
		}
		for _, commit := range groups[i].Offsets.OrZero() {
			topics[commit.Topic] = true
		}
	}
	return topics
}

// shareTopics returns the topics of a share group, including those in which it has no start offset yet.
func shareTopics(g *snapshot.Group) map[string]bool {
	ps, _ := g.SharePositions.Get()
	return lists.SetOf(ps, func(p snapshot.SharePosition) string { return p.Topic })
}

func (cl *cluster) logOffsetQueries(names []string) []wire.ListOffsetsQuery {
	partitions := 0
	for _, n := range names {
		if t := cl.topics[n]; t != nil {
			partitions += len(t.Partitions)
		}
	}
	qs := make([]wire.ListOffsetsQuery, 0, 2*partitions)
	for _, n := range names {
		t := cl.topics[n]
		if t == nil || t.UnknownReason != nil {
			continue
		}
		for i := range t.Partitions {
			q := wire.ListOffsetsQuery{Topic: n, Partition: t.Partitions[i].ID}
			add := func(ts int64, committed bool) {
				q.Timestamp, q.ReadCommitted = ts, committed
				qs = append(qs, q)
			}
			add(wire.EarliestTimestamp, false)
			add(wire.LatestTimestamp, false)
			if cl.needsOldestTime[n] {
				add(wire.FirstRecordTimestamp, false)
			}
			if cl.needsStableOffset[n] {
				add(wire.LatestTimestamp, true)
			}
		}
	}
	return qs
}

func (cl *cluster) topicIDs() map[string]string {
	out := map[string]string{}
	for n, t := range cl.topics {
		out[n] = t.ID
	}
	return out
}

// setLogOffsets reads and stores the log offsets of the named topics. The callback earlier returns the result of a
// ListOffsets query if the caller already has it, or nil; only the remaining queries are sent.
func (cl *cluster) setLogOffsets(ctx context.Context, names []string, earlier func(i int, q wire.ListOffsetsQuery) *wire.ListedOffset) {
	all := cl.logOffsetQueries(names)
	answers := make([]*wire.ListedOffset, len(all))
	var rest []wire.ListOffsetsQuery
	for i, q := range all {
		if answers[i] = earlier(i, q); answers[i] == nil {
			rest = append(rest, q)
		}
	}
	fresh := cl.Client.ListOffsets(ctx, rest)
	for i, q := range all {
		a, p := answers[i], cl.partition(q.Topic, q.Partition)
		if a == nil {
			a, fresh = &fresh[0], fresh[1:]
		}
		v := snapshot.KnownFact(a.Offset)
		if q.Timestamp == wire.FirstRecordTimestamp {
			v = snapshot.KnownFact(a.Timestamp)
			if a.Timestamp < 0 {
				v = snapshot.AbsentFact[int64]()
			}
		}
		if a.Err != nil {
			v = snapshot.UnknownFact[int64](unknownReason(cl.Alias, "ListOffsets", q.Topic, a.Err))
		}
		switch {
		case q.Timestamp == wire.EarliestTimestamp:
			p.Start = v
		case q.Timestamp == wire.FirstRecordTimestamp:
			p.FirstRecordTime = v
		case q.ReadCommitted:
			p.LastStable = v
		default:
			p.End = v
		}
	}
}
