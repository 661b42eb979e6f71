package outcome

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// TargetViews says what the target has, for each flow that may have lost its source.
func TargetViews(model *flow.Model) (views []finding.TargetView) {
	for _, f := range model.Flows {
		// The groups on a cluster for records alone are its own, and would only distract from the standby.
		isBesideStandby := standing.Of(f).Role != standing.ToStandby && slices.ContainsFunc(model.FlowsFrom(f.Source), func(other *flow.Flow) bool {
			return other.IsSelected() && standing.Of(other).Role == standing.ToStandby
		})
		if standing.PairOf(f).Outage == standing.SourceLost && !isBesideStandby {
			views = append(views, targetViewOf(f))
		}
	}
	return views
}

func targetViewOf(f *flow.Flow) finding.TargetView {
	view := finding.TargetView{
		Flow:            f.Name(),
		Groups:          []finding.GroupOnTarget{},
		LastReplication: activity.LastReplication(f).Report(f),
		LastCheckpoint:  activity.LastCheckpoint(f).Report(f),
		IsInferred:      f.Model.Snap.Inputs != nil && !f.Model.Snap.Inputs.HasConfiguration,
		IsSyncOff:       f.IsGroupOffsetSyncOn() == tristate.No,
	}
	if reason := cmp.Or(f.CheckpointSummary.Reason(), f.Dst.Groups().Reason()); reason != nil {
		view.Unread = reason.String()
	}
	partitions := partitionsOnTarget(f)
	for _, id := range slices.Sorted(maps.Keys(partitions)) {
		if len(f.GroupPatterns) == 0 || flow.AnyMatch(f.GroupPatterns, id) {
			view.Groups = append(view.Groups, groupOnTarget(f, id, partitions[id]))
		}
	}
	return view
}

// partitionsOnTarget returns, by group, the selected partitions that have a checkpoint, or an offset in a replicated
// topic. A group that the checkpoint connector had discovered is included even if it has none.
func partitionsOnTarget(f *flow.Flow) map[string][]kafka.TopicPartition {
	topics, _ := flow.CompilePatterns(f.Model.Snap.Scope.Topics) // the report names an invalid one
	byGroup := map[string][]kafka.TopicPartition{}
	add := func(group, topic string, partition int32) {
		origin, _ := f.SourceTopicOf(topic)
		if len(topics) == 0 || flow.AnyMatch(topics, cmp.Or(origin, topic)) {
			byGroup[group] = append(byGroup[group], kafka.TopicPartition{Topic: topic, Partition: partition})
		}
	}

	if len(topics) == 0 {
		for _, id := range f.AssignedGroups.OrZero().Groups {
			byGroup[id] = nil
		}
	}
	hasCheckpoints := map[string]bool{}
	for _, c := range f.CheckpointSummary.OrZero().Newest {
		hasCheckpoints[c.Topic] = true
		add(c.Group, c.Topic, c.Partition)
	}
	for _, g := range f.Dst.Groups().OrZero() {
		// If the policy keeps names, any topic may be a replica. The target's own groups stay out, unless --group names them.
		_, isOfSource := byGroup[g.ID]
		isOfSource = isOfSource || len(f.GroupPatterns) > 0
		for _, commit := range g.Offsets.OrZero() {
			origin, hasOrigin := f.SourceTopicOf(commit.Topic)
			keepsName := f.TargetTopicName(commit.Topic) == commit.Topic
			isReplica := hasCheckpoints[commit.Topic] || hasOrigin && origin != commit.Topic || keepsName && isOfSource
			if isReplica && commit.Offset >= 0 && f.CheckpointFor(g.ID, commit.Topic, commit.Partition) == nil {
				add(g.ID, commit.Topic, commit.Partition)
			}
		}
	}
	return byGroup
}

// countPartitionsOfTopics includes the partitions that have neither a checkpoint nor an offset, since a group that subscribes to a
// topic gets them all.
func countPartitionsOfTopics(target *flow.Cluster, partitions []kafka.TopicPartition) (total int) {
	seen := map[string]int{}
	for _, tp := range partitions {
		seen[tp.Topic]++
	}
	for name, count := range seen {
		if topic := target.Topic(name); topic != nil {
			count = max(count, len(topic.Partitions))
		}
		total += count
	}
	return total
}

func groupOnTarget(f *flow.Flow, id string, partitions []kafka.TopicPartition) finding.GroupOnTarget {
	out := finding.GroupOnTarget{Group: id, Partitions: countPartitionsOfTopics(f.Dst, partitions)}
	isUnknown := f.CheckpointSummary.Unknown()
	var isChanged, isBehind, lacksCheckpoint bool
	for _, tp := range partitions {
		commit, state := f.Dst.CommittedOffset(id, tp.Topic, tp.Partition).Get()
		isUnknown = isUnknown || state == snapshot.Unknown
		if state != snapshot.Known || commit.Offset < 0 {
			continue
		}
		out.WithOffset++
		author := committer.AuthorOf(flow.CommitEvidence(f.Dst.Group(id), commit, f))
		hasCheckpoint := f.CheckpointFor(id, tp.Topic, tp.Partition) != nil
		lacksCheckpoint = lacksCheckpoint || !hasCheckpoint
		// An offset can outlast its checkpoint, as if the checkpoints topic was deleted.
		mayBeOfLostCheckpoint := !hasCheckpoint && author.MayBe(committer.OtherTool) && f.IsGroupOffsetSyncOn() != tristate.No
		isChanged = isChanged || !author.MayBe(committer.MirrorMaker) && !mayBeOfLostCheckpoint
		isBehind = isBehind || !author.Is(committer.MirrorMaker)
	}

	switch {
	case f.Dst.GroupHasMembers(id):
		out.State = finding.TargetHasMembers
	case isUnknown:
		out.State = finding.TargetIsUnknown
	case out.Partitions == 0:
		out.State = finding.TargetHasNothing
	case isChanged:
		out.State = finding.TargetWasChanged
	case out.WithOffset == 0:
		out.State = finding.TargetHasOnlyCheckpoints
	case out.WithOffset < out.Partitions:
		out.State = finding.TargetHasSomeOffsets
	case lacksCheckpoint:
		out.State = finding.TargetLacksCheckpoints
	case isBehind:
		out.State = finding.TargetTrailsCheckpoints
	default:
		out.State = finding.TargetIsAtCheckpoints
	}
	return out
}
