package residence

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
)

// Detour is how a standby gets a stream that a group has brought along from its former home. The group reads old.orders on new,
// new->dr leaves that topic out, and dr has it from old->dr. The group's offset there stays at where it left old.
type Detour struct {
	Row flow.GroupPartition // in the flow from the former home to the standby
	// ConsumedSince counts the records that the group has consumed since it left. It is nil if that is unknown.
	ConsumedSince *finding.CountRange
	// LacksOffset is set if the group has no offset in that partition on the standby, as when it first committed after its move.
	// IsSaved adds that a current state file lets cutover set one.
	LacksOffset, IsSaved bool
}

// DetourOf takes a partition on a group's home. It returns nil if the flow itself replicates that, or no other does.
func DetourOf(row flow.GroupPartition) *Detour {
	f, model := row.Flow, row.Flow.Model
	if row.Part < 0 || !model.HasThirdCluster() || f.IsReplicatedTopic(row.Topic) {
		return nil
	}
	// Without a flow that protects the group on its home, it has no standby, whatever records that gets.
	if !HasStandby(model, f.Source, row.Group) {
		return nil
	}
	for _, other := range model.FlowsInto(f.Target) {
		original, isReplica := other.SourceTopicOf(row.Topic)
		// Under one name, the home's topic has records of its own, which the former home never gets.
		if !isReplica || original == row.Topic || !other.IsReplicatedTopic(original) {
			continue
		}
		if e := ElsewhereOf(other, row.Group); e.HasLeft() && model.IsSameCluster(e.Homes[0], f.Source) {
			former := other.ResolveGroupPartition(row.Group, original, row.Part)
			d := Detour{Row: former, ConsumedSince: consumedSince(former, row)}
			d.LacksOffset = former.TargetOffset().Absent() && !former.SourcePartition().OrZero().IsEmpty()
			d.IsSaved = d.LacksOffset && offsetbounds.HasFreshState(f)
			return &d
		}
	}
	return nil
}

// consumedSince takes one partition's rows on the former home and on the present one.
func consumedSince(former, present flow.GroupPartition) *finding.CountRange {
	left, hasLeftOffset := former.SourceOffset().Value()
	now, hasOffset := present.SourceOffset().Value()
	if hasOffset && former.SourceOffset().Absent() {
		return finding.CountBetween(0, now)
	}
	for _, between := range former.Flow.Model.FlowsBetween(former.Flow.Source, present.Flow.Source) {
		if hasLeftOffset && hasOffset && between.IsSelected() {
			arrival := offsetbounds.Of(between.ResolveGroupPartition(former.Group, former.Topic, former.Part), left)
			return finding.CountBetween(max(0, now-arrival.High), max(0, now-arrival.Low))
		}
	}
	return nil
}
