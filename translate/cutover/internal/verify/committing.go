package verify

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/situation"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// RecordCommitting marks groups as resumed that consume without members, as consumers that use assign() do. Older
// clients commit no leader epoch either, so the only sign is an offset that a client other than MirrorMaker 2 has
// advanced. A group is not marked if any of its offsets is missing or below the planned one.
func RecordCommitting(s *situation.Situation, rec *record.Recorder, v *apply.Verification) {
	for _, g := range v.Groups {
		moved := rec.Move.Group(g.Group)
		if moved == nil || !rec.LacksProgress(s, moved) || len(g.Members) > 0 {
			continue
		}
		if hasAdvancedByItself(s, rec, g) && !slices.ContainsFunc(g.Partitions, isMissingOrBelowPlan) {
			rec.MarkResumed(moved)
		}
	}
}

// hasAdvancedByItself reports whether a client other than MirrorMaker 2 has committed a new offset above the plan.
func hasAdvancedByItself(s *situation.Situation, rec *record.Recorder, g apply.GroupVerification) bool {
	for _, partition := range g.Partitions {
		isByOtherClient := partition.Verdict == apply.VerdictChangedByOtherClient
		if isByOtherClient && isAbovePlan(partition) && !wasCommittedBefore(AppliedPlan(s, rec).Group(g.Group), partition) {
			return true
		}
	}
	return false
}

func isMissingOrBelowPlan(partition apply.PartitionVerification) bool {
	return partition.Found == nil || IsBelowPlan(partition)
}

// wasCommittedBefore reports whether an offset is the one that the group had before the write, as after a rollback.
func wasCommittedBefore(planned *plan.Group, partition apply.PartitionVerification) bool {
	return slices.ContainsFunc(planned.Rows, func(row plan.Row) bool {
		isSamePartition := row.TargetTopic == partition.Topic && row.Partition == partition.Partition
		return isSamePartition && row.CurrentCommit != nil && row.CurrentCommit.Offset == partition.Found.Offset
	})
}
