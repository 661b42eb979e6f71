package history

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// homeCommit is an offset that a group has on its first cluster.
type homeCommit struct {
	kafka.TopicPartition
	group  string
	offset int64
}

// catchUpTasks returns a task for the groups that are back from a failover, and that the next one would harm until they have
// consumed more. diagnose warns of the same groups: of those that have yet to read records which the standby lacks (MM2D-123), and
// of those that lag in a topic whose offsets MirrorMaker 2 does not translate (MM2D-216).
func (h *History) catchUpTasks(pair PairState) []Task {
	home := h.Home.Source
	behind := slices.DeleteFunc(h.commitsAfterFailback(pair), func(c homeCommit) bool { return !c.precedesAny(pair.LeftBehind.Of(home)) })
	for _, c := range h.untranslatedCommits(pair) {
		if ends := pair.Clusters[home].LogEnds[c.Topic]; int(c.Partition) < len(ends) && c.offset < ends[c.Partition] {
			behind = append(behind, c)
		}
	}
	if len(behind) == 0 {
		return nil
	}

	t := Task{Kind: TaskCatchUp, From: home, To: h.Home.Target}
	for _, c := range behind {
		t.Groups, t.Topics = append(t.Groups, c.group), append(t.Topics, c.Topic)
	}
	t.Groups, t.Topics = sorted.Set(t.Groups), sorted.Set(t.Topics)
	return []Task{t}
}

// precedesAny reports whether the group has yet to read records that a failover has left behind for good.
func (c homeCommit) precedesAny(outages snapshot.Outages) bool {
	for _, left := range outages {
		for _, r := range left.Ranges {
			isMissing := r.StaysBehind && !r.IsObsolete && !r.IsReplayed
			if isMissing && r.Topic == c.Topic && r.Partition == c.Partition && r.From(c.offset).Min > 0 {
				return true
			}
		}
	}
	return false
}

// untranslatedCommits returns the commits in topics that came from the standby, such as b.orders, of groups that have no offset in
// the original there. MirrorMaker 2 never translates an offset that way (KIP-1098), so only a state file protects them.
func (h *History) untranslatedCommits(pair PairState) []homeCommit {
	forward, standby := pair.Flows[h.Home.Source], pair.Clusters[h.Home.Target]
	if forward == nil || !standby.IsRead {
		return nil
	}
	policy := forward.EffectiveReplicationPolicy()
	return slices.DeleteFunc(h.commitsAfterFailback(pair), func(c homeCommit) bool {
		origin, isReplica := policy.OriginOn(h.Home.Target, c.Topic)
		_, hasOffset := standby.Offsets[c.group][kafka.TopicPartition{Topic: origin, Partition: c.Partition}]
		return !isReplica || hasOffset
	})
}

// commitsAfterFailback returns the offsets of the groups that are at home again after a failover.
func (h *History) commitsAfterFailback(pair PairState) (commits []homeCommit) {
	if _, hasFailedOver := h.lastFailoverFromHome(); !hasFailedOver || pair.IsTwoWay {
		return nil
	}
	for _, group := range h.GroupsOn(h.Home.Source) {
		for partition, offset := range pair.Clusters[h.Home.Source].Offsets[group] {
			commits = append(commits, homeCommit{partition, group, offset})
		}
	}
	return commits
}
