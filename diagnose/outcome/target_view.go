package outcome

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// TargetViews says what the target has, for each flow that may have lost its source.
func TargetViews(model *flow.Model) (views []finding.TargetView) {
	for _, f := range model.Flows {
		if residence.MayHaveLostSource(f) {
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
		for _, commit := range g.Offsets.OrZero() {
			origin, isOfFlow := f.SourceTopicOf(commit.Topic)
			isReplica := hasCheckpoints[commit.Topic] || isOfFlow && origin != commit.Topic
			if isReplica && commit.Offset >= 0 && f.CheckpointFor(g.ID, commit.Topic, commit.Partition) == nil {
				add(g.ID, commit.Topic, commit.Partition)
			}
		}
	}
	return byGroup
}

func groupOnTarget(f *flow.Flow, id string, partitions []kafka.TopicPartition) finding.GroupOnTarget {
	out := finding.GroupOnTarget{Group: id, Partitions: len(partitions)}
	isUnknown, isChanged, isBehind := f.CheckpointSummary.Unknown(), false, false
	for _, tp := range partitions {
		commit, state := f.Dst.CommittedOffset(id, tp.Topic, tp.Partition).Get()
		isUnknown = isUnknown || state == snapshot.Unknown
		if state != snapshot.Known || commit.Offset < 0 {
			continue
		}
		out.WithOffset++
		author := committer.AuthorOf(flow.CommitEvidence(f.Dst.Group(id), commit, f))
		isChanged = isChanged || !author.MayBe(committer.MirrorMaker)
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
	case isBehind:
		out.State = finding.TargetTrailsCheckpoints
	default:
		out.State = finding.TargetIsAtCheckpoints
	}
	return out
}
