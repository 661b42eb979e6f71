package outcome

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// addUncommitted names the partitions that a group consumes without having committed there. MirrorMaker 2 sets no offset
// in those, so auto.offset.reset=latest would skip their records. That changes no outcome: the group may be about to
// commit, or may assign itself only some partitions.
func addUncommitted(model *flow.Model, groups []finding.GroupOutcome) {
	for _, f := range model.Flows {
		topics := consumedTopics(f)
		for i := range groups {
			if g := &groups[i]; g.Flow == f.Name() && !g.Moved && !f.Dst.GroupHasMembers(g.Group) {
				addUncommittedOf(f, g, topics[g.Group])
			}
		}
	}
}

// consumedTopics returns, by group, the selected topics in which it has a commit, or to which its members subscribe.
func consumedTopics(f *flow.Flow) map[string][]string {
	topics := map[string][]string{}
	for i, row := range f.GroupPartitions {
		continuesTopic := i > 0 && row.Group == f.GroupPartitions[i-1].Group && row.Topic == f.GroupPartitions[i-1].Topic
		if row.Part >= 0 && !continuesTopic {
			topics[row.Group] = append(topics[row.Group], row.Topic)
		}
	}
	for group, names := range topics {
		if !f.SelectedByFlag.Topics {
			names = append(names, f.Src.Group(group).Subscriptions...)
		}
		topics[group] = slices.Compact(slices.Sorted(slices.Values(names)))
	}
	return topics
}

func addUncommittedOf(f *flow.Flow, g *finding.GroupOutcome, topics []string) {
	var total int64
	for _, name := range topics {
		topic := f.Src.Topic(name)
		if topic == nil || !f.IsReplicatedTopic(name) {
			continue
		}
		for _, p := range topic.Partitions {
			if !f.Src.CommittedOffset(g.Group, name, p.ID).Absent() {
				continue
			}
			if records := maxSkippedWithoutCommit(f.ResolveGroupPartition(g.Group, name, p.ID)); records > 0 {
				total, g.UncommittedPartitions = total+records, append(g.UncommittedPartitions, fmt.Sprintf("%s-%d", name, p.ID))
			}
		}
	}
	if total > 0 {
		g.Uncommitted = finding.CountBetween(0, total)
	}
}

// maxSkippedWithoutCommit is 0 if the group has the target's log start offset, as follow and cutover set it.
func maxSkippedWithoutCommit(row flow.GroupPartition) int64 {
	source, target := row.SourcePartition().OrZero(), row.TargetPartition().OrZero()
	if !source.Start.Known() || !source.End.Known() {
		return 0
	}
	records := source.End.OrZero() - source.Start.OrZero()
	offset, hasOffset := row.TargetOffset().Value()
	if isUsable := hasOffset && target.Start.OrZero() <= offset && offset <= target.End.OrZero(); isUsable {
		return min(records, offset-target.Start.OrZero())
	}
	return records
}
