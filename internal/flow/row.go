package flow

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Row is the grain at which the chain is followed. It is a handle, which View.Row gives: copies share one row, so its fields are
// read only. The zero value is no row, and has none.
type Row struct{ *resolved }

// Exists is false for the zero value, which answers nothing else.
func (gp Row) Exists() bool { return gp.resolved != nil }

func (gp Row) Subject() finding.Subject {
	p := gp.Part
	return finding.Subject{Group: gp.Group, Topic: gp.Topic, Partition: &p}
}

// SourceOffset is U, the group's committed position on the source.
func (gp Row) SourceOffset() snapshot.Fact[int64] {
	gp.Flow.note(finding.SourceOffset)
	return gp.source.offset
}

// TargetOffset is T, the group's committed position on the target.
func (gp Row) TargetOffset() snapshot.Fact[int64] {
	gp.Flow.note(finding.TargetOffset)
	return gp.target.offset
}

// StoredOnTarget is the commit behind T, with its epoch, metadata and time.
func (gp Row) StoredOnTarget() snapshot.Fact[snapshot.Committed] {
	gp.Flow.note(finding.TargetOffset)
	return gp.target.stored()
}

// StoredOnSource is the commit behind U.
func (gp Row) StoredOnSource() snapshot.Fact[snapshot.Committed] {
	gp.Flow.note(finding.SourceOffset)
	return gp.source.stored()
}

// commit is a committed offset with all that the broker keeps of it.
type commit struct {
	offset snapshot.Fact[int64]
	whole  *snapshot.Committed // nil unless the offset is known
}

func commitOf(c snapshot.Fact[*snapshot.Committed]) commit {
	if v, st := c.Get(); st == snapshot.Known {
		return commit{snapshot.Is(v.Offset), v}
	}
	return commit{offset: snapshot.Lacking[int64](c)}
}

func (c *commit) stored() snapshot.Fact[snapshot.Committed] {
	if c.whole == nil {
		return snapshot.Lacking[snapshot.Committed](c.offset)
	}
	return snapshot.Is(*c.whole)
}

// Checkpoint is C, by the name that the copy has on the target.
func (gp Row) Checkpoint() snapshot.Fact[snapshot.Checkpoint] {
	gp.Flow.note(finding.CheckpointsOf)
	if c := gp.checkpoint; c != nil {
		return snapshot.Is(*c)
	}
	return copyOf(within[snapshot.Checkpoint](gp.Flow.seenFlow.Checkpointed, nil))
}

// SyncsOf are the folded offset syncs of the source partition.
func (gp Row) SyncsOf() snapshot.Fact[*snapshot.PartitionSyncs] {
	gp.Flow.note(finding.SyncsOf)
	return gp.partition.syncs
}

func (gp Row) SourceTopic() snapshot.Fact[*snapshot.Topic] {
	gp.Flow.note(finding.SourceTopic)
	return gp.partition.sourceTopic
}

func (gp Row) TargetTopic() snapshot.Fact[*snapshot.Topic] {
	gp.Flow.note(finding.TargetTopic)
	return gp.partition.targetTopic
}

func (gp Row) SourcePartition() snapshot.Fact[snapshot.Partition] {
	gp.Flow.note(finding.SourceLog)
	return gp.partition.source
}

func (gp Row) TargetPartition() snapshot.Fact[snapshot.Partition] {
	gp.Flow.note(finding.TargetLog)
	return gp.partition.target
}

// TargetGroup gives the group on the target; absent when it does not exist there.
func (gp Row) TargetGroup() snapshot.Fact[snapshot.Group] {
	gp.Flow.note(finding.TargetGroup)
	return gp.group.onTarget
}

// GroupFilter is what the checkpoint connector's lists make of the row's group.
func (gp Row) GroupFilter() *Decision {
	return gp.group.filter.get(gp.Flow, func() Decision { return gp.Flow.GroupFilter(gp.Group) })
}

// TopicFilter is what they make of its topic.
func (gp Row) TopicFilter() *Decision {
	return gp.partition.filter.get(gp.Flow, func() Decision { return gp.Flow.TopicFilter(gp.Topic) })
}

// IsAssigned says whether the checkpoint tasks were given the group.
func (gp Row) IsAssigned() snapshot.Fact[bool] {
	f := gp.Flow
	f.note(finding.AssignedTo)
	if f.Assigned().Unknown() {
		return snapshot.NotKnown[bool](f.Assigned().Why())
	}
	return snapshot.Is(f.TaskHas(gp.Group))
}

// Earlier finds this row's facts in the look before; ok is false on a first look.
func (gp Row) Earlier() (Row, bool) {
	gp.Flow.note(finding.EarlierLook)
	if gp.Flow.Earlier() == nil {
		return gp, false
	}
	if gp.earlier == nil {
		gp.earlier = gp.Flow.Earlier().Row(gp.Group, gp.Topic, gp.Part).resolved
	}
	return Row{gp.earlier}, true
}
