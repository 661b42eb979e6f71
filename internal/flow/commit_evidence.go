package flow

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// CommitEvidence returns what a snapshot knows about the author of one of a group's commits. syncing is the flow into
// the cluster that has the commit, or nil if there is none.
func CommitEvidence(group *snapshot.Group, commit snapshot.CommittedOffset, syncing *Flow) committer.Commit {
	evidence := committer.Commit{
		Offset:      commit.Offset,
		LeaderEpoch: commit.LeaderEpoch,
		Time:        commit.Time,
		Group: committer.Membership{
			HasMembers: group.State.OrZero().Active(),
			HadMembers: group.ProtocolType != "",
			Since:      group.StateSince,
		},
	}
	sync := &evidence.Sync
	if syncing == nil {
		sync.IsOff = true
		return evidence
	}
	sync.IsOff = syncing.IsGroupOffsetSyncOn() == tristate.No
	newest := syncing.CheckpointFor(group.ID, commit.Topic, commit.Partition)
	sync.IsRead = !entryFact(syncing.CheckpointSummary, newest).Unknown()
	if newest != nil {
		sync.Checkpoints = append(sync.Checkpoints, newest.Downstream)
	}
	if previous := syncing.InPreviousSnapshot(); previous != nil {
		if older := previous.CheckpointFor(group.ID, commit.Topic, commit.Partition); older != nil {
			sync.Checkpoints = append(sync.Checkpoints, older.Downstream)
		}
	}
	return evidence
}

var syncedAnyGroupCache Cache[bool]

// HasSyncedAnyGroup reports whether group offset sync has worked at least once: some checkpointed partition has a committed offset on the
// target that MirrorMaker 2 may have written.
func (f *Flow) HasSyncedAnyGroup() bool {
	return syncedAnyGroupCache.PerFlow(f, func(f *Flow) bool {
		return slices.ContainsFunc(f.CheckpointSummary.ValueOr(snapshot.CheckpointSummary{}).Newest, func(c snapshot.Checkpoint) bool {
			stored, st := f.Dst.CommittedOffset(c.Group, c.Topic, c.Partition).Get()
			if st != snapshot.Known {
				return false
			}
			return committer.AuthorOf(CommitEvidence(f.Dst.groupByID[c.Group], stored, f)).MayBe(committer.MirrorMaker)
		})
	})
}

var standbyOffsetsCache Cache[bool]

// HasStandbyOffsets reports whether some group, selected or not, has an offset in a replica without having run on the target.
// Unlike HasSyncedAnyGroup, it needs no checkpoint.
func (f *Flow) HasStandbyOffsets() bool {
	return standbyOffsetsCache.PerFlow(f, func(f *Flow) bool {
		return slices.ContainsFunc(f.Dst.Groups().OrZero(), func(g snapshot.Group) bool {
			return len(f.TopicsWithTargetOffset(g.ID)) > 0 && !f.Dst.GroupHasConsumed(g.ID)
		})
	})
}

// TopicsWithTargetOffset returns the source's replicated topics in which a group has an offset above 0 on the target.
func (f *Flow) TopicsWithTargetOffset(group string) (topics []string) {
	for _, commit := range LookupGroup(f.Dst, group).OrZero().Offsets.OrZero() {
		topic, hasOrigin := f.SourceTopicOf(commit.Topic)
		if !hasOrigin {
			topic = commit.Topic
		}
		isListed := len(topics) > 0 && topics[len(topics)-1] == topic
		if commit.Offset > 0 && !isListed && f.Src.Topic(topic) != nil && f.TargetTopicName(topic) == commit.Topic && f.IsReplicatedTopic(topic) {
			topics = append(topics, topic)
		}
	}
	return topics
}

// GroupHasConsumed reports whether the group's own consumers have run on the cluster.
func (c *Cluster) GroupHasConsumed(group string) bool {
	g := LookupGroup(c, group).OrZero()
	return c.GroupHasRun(group) || slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool { return isOfConsumer(&g, o) })
}

// HasConsumedSince takes the cluster in an earlier snapshot.
func (c *Cluster) HasConsumedSince(earlier *Cluster, group string) bool {
	g := LookupGroup(c, group).OrZero()
	return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		before := FindCommit(earlier.groupByID[group], o.Topic, o.Partition)
		return before != nil && before.Offset != o.Offset && isOfConsumer(&g, o)
	})
}

// isOfConsumer takes a commit with --stamp-epoch for a consumer's, since nothing tells them apart.
func isOfConsumer(g *snapshot.Group, commit snapshot.CommittedOffset) bool {
	return committer.AuthorOf(CommitEvidence(g, commit, nil)).Is(committer.Consumer | committer.OwnTool)
}
