package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// ReadsOwnTopic detects a group that consumes "orders" on the target instead of the remote topic "a.orders",
// or did so when it last ran there.
func ReadsOwnTopic(row flow.GroupPartition) bool {
	f, subscriptions := row.Flow, row.TargetGroup().OrZero().Subscriptions
	// A consumer that works off a backlog in one topic may not commit in the other for a long time.
	if row.TargetTopicName == row.Topic || slices.Contains(subscriptions, row.TargetTopicName) {
		return false
	}
	// In an empty topic, librdkafka commits nothing, and the Java client commits offset 0 without a leader epoch.
	if slices.Contains(subscriptions, row.Topic) && onlySourceHasRecords(row) {
		return true
	}
	unprefixed := flow.FindCommit(row.ListedOnTarget(), row.Topic, row.Part)
	if unprefixed == nil {
		return false
	}
	// Pasted CLI output does not show who committed. With such input, a group is taken to consume the unprefixed
	// topic if it is active and has no offset in the remote topic.
	ignoresRemoteTopic := f.Model.IsFromPaste() && row.ActiveOnTarget() && row.TargetOffset().Absent()
	if ignoresRemoteTopic || hasTriedEmptyTopic(row, *unprefixed) {
		return true
	}
	end, isKnown := row.TargetLogEndOffset()
	hasUnconsumedRecords := isKnown && end > max(0, row.TargetOffset().OrZero())
	return hasUnconsumedRecords && consumesOnlyOwnTopic(row, *unprefixed)
}

func onlySourceHasRecords(row flow.GroupPartition) bool {
	return hasNeverHeldRecord(row.Flow.Dst, row.Topic) && !hasNeverHeldRecord(row.Flow.Src, row.Topic)
}

// hasTriedEmptyTopic takes the group's commit in the target's own topic. It reports whether members that have since left
// read nothing there, and left no trace in the remote topic.
func hasTriedEmptyTopic(row flow.GroupPartition, own snapshot.CommittedOffset) bool {
	// A move or a drill sets offsets in both topics.
	mayBeOfMove := assignmentOf(row.Flow, row.Group).By == History || row.Flow.Drills.Of(row.Group) != nil
	if own.Offset != 0 || row.ActiveOnTarget() || !row.HasRunOnTarget() || mayBeOfMove {
		return false
	}
	if topic := row.Flow.Dst.Topic(row.Topic); topic != nil && slices.ContainsFunc(topic.Partitions, hasHeldRecord) {
		return false
	}
	remote, state := row.TargetCommit().Get()
	if state != snapshot.Known {
		return state == snapshot.Absent
	}
	wereCommittedTogether := own.Time > 0 && own.Time == remote.Time
	return !wereCommittedTogether && !isSignOfConsumer(authorByClusters(row))
}

func hasHeldRecord(p snapshot.Partition) bool { return p.End.OrZero() > 0 }

// hasNeverHeldRecord reports whether a topic is known to be missing, or to end at offset 0. A consumer's subscription is
// enough to create such a topic (auto.create.topics.enable), so it says nothing about where applications live.
func hasNeverHeldRecord(c *flow.Cluster, name string) bool {
	topic, state := c.LookupTopic(name).Get()
	if state != snapshot.Known {
		return state == snapshot.Absent
	}
	mayHaveHeldRecord := func(p snapshot.Partition) bool { return !p.End.Known() || hasHeldRecord(p) }
	return len(topic.Partitions) > 0 && !slices.ContainsFunc(topic.Partitions, mayHaveHeldRecord)
}

// readsOnlyEmptyTopics reports whether the group's consumers on a cluster have topics, and none of them has ever held a
// record. syncing is the flow into that cluster, or nil.
func readsOnlyEmptyTopics(c *flow.Cluster, group string, syncing *flow.Flow) bool {
	g := flow.LookupGroup(c, group).OrZero()
	if len(g.Subscriptions) > 0 {
		return !slices.ContainsFunc(g.Subscriptions, func(topic string) bool { return !hasNeverHeldRecord(c, topic) })
	}
	hasEmptyTopic := false
	for _, commit := range g.Offsets.OrZero() {
		if commit.Offset == 0 && hasNeverHeldRecord(c, commit.Topic) {
			hasEmptyTopic = true
		} else if isSignOfConsumer(committer.AuthorOf(flow.CommitEvidence(&g, commit, syncing))) {
			return false
		}
	}
	return hasEmptyTopic
}

// whereHasRecords takes a group that has run on both clusters. It returns those on which it had something to read.
func whereHasRecords(f *flow.Flow, group string) Home {
	return HomeOn(!readsOnlyEmptyTopics(f.Src, group, f.ReverseFlow()), !readsOnlyEmptyTopics(f.Dst, group, f))
}

// HasStrayedToSource reports whether the group's consumers on the source have nothing to read, because they subscribe to
// the names that their topics have on the target. The opposite flow reports that, and this one has no offset to judge.
func HasStrayedToSource(f *flow.Flow, group string) bool {
	opposite := f.ReverseFlow()
	hasRunOnBoth := opposite != nil && f.Src.GroupHasRun(group) && f.Dst.GroupHasConsumed(group)
	return hasRunOnBoth && whereHasRecords(f, group) == OnTarget && ignoresRemoteTopic(opposite, group)
}
