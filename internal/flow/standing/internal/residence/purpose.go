package residence

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/scope"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

var purposeCache flow.Cache[mm2.Purpose]

// PurposeOf says what the flow is for. All connectors of a flow share its purpose.
func PurposeOf(f *flow.Flow) mm2.Purpose {
	return purposeCache.PerFlow(f.Whole(), func(f *flow.Flow) mm2.Purpose {
		evidence, departure := evidenceAtWork(f), DepartureOf(f)
		evidence.HasRecordedFailover = HasRecordedFailover(f)
		evidence.IsRetired, evidence.AppearsLeft = departure.isLeft, departure.appearsLeft
		return mm2.PurposeOf(evidence)
	})
}

// evidenceAtWork says what the flow is for, unless it is being left.
func evidenceAtWork(f *flow.Flow) mm2.PurposeEvidence {
	moved, haveAllMoved := allGroupsThatMoved(f)
	return mm2.PurposeEvidence{
		Declared:              f.Model.Snap.Scope.Purposes.Of(f.Name()),
		IsReturnFlow:          isKnownReturnFlow(f),
		LooksLikeReturnFlow:   isReturnFlow(f) && !hasNativeGroups(f),
		AreOffsetsSwitchedOff: areOffsetsSwitchedOff(f),
		HaveAllGroupsMoved:    haveAllMoved && len(onlyInferred(f, moved)) == 0,
	}
}

// IsForFailback reports whether the flow is judged as a return flow: it is set up like one, and nothing outranks that.
func IsForFailback(f *flow.Flow) bool { return PurposeOf(f).NoOffsetsBy == mm2.ByReturnFlow }

// MayBeForFailback is also true if what would show that could not be read.
func MayBeForFailback(f *flow.Flow) bool {
	return IsForFailback(f) || mayBeReturnFlow(f) && !isReturnFlow(f) && PurposeOf(f).Basis != mm2.ByDeclaration
}

// leadsToStandby reports whether groups may fail over along the flow. They may not if the operator has set it up for records
// alone, or if it only brings records back for a failback.
func leadsToStandby(f *flow.Flow) bool {
	return !PurposeOf(f).IsOptedOutOfOffsets() && !IsForFailback(f)
}

func areOffsetsSwitchedOff(f *flow.Flow) bool {
	return isSwitchedOff(f, flow.CheckpointConnectorClass, mm2.KeyEmitCheckpointsEnabled) &&
		isSwitchedOff(f, flow.CheckpointConnectorClass, mm2.KeySyncGroupOffsetsEnabled)
}

// allGroupsThatMoved returns false in an active/active pair, where a group that lives on the target need never have left the source.
func allGroupsThatMoved(f *flow.Flow) (moved []string, haveAllMoved bool) {
	moved, areAll := groupsThatLeft(f)
	return moved, areAll && len(moved) > 0 && !IsTwoWay(f)
}

// JudgesOffsets reports whether a diagnosis asks where the flow's groups would resume. Call it after ApplyPurposes.
//
// Groups that have all moved are still judged, since group offset sync can harm them on the target.
func JudgesOffsets(f *flow.Flow) bool {
	switch p := PurposeOf(f); {
	case MayBeForFailback(f):
		return false
	case p.IsOptedOutOfOffsets(): // only named groups are left, and a move sets their offsets itself
		return len(f.Whole().GroupPartitions) > 0 && !scope.Of(f.Model).IsForMove
	}
	return true
}

// ApplyPurposes deselects the group partitions that no longer matter: all of a retired flow, and in a flow for records alone
// those of the groups that are neither named nor expected. A named group that has a standby on a third cluster is judged only
// there. Call it after selection.Apply.
func ApplyPurposes(model *flow.Model, isExpected func(f *flow.Flow, group string) bool) {
	for _, f := range model.Flows {
		isForRecords := PurposeOf(f).IsOptedOutOfOffsets()
		switch {
		case isRetired(f):
			f.GroupPartitions, f.ReturnedPartitions = nil, nil
		case isForRecords && !f.SelectedByFlag.Groups && !scope.Of(model).IsForMove:
			f.JudgeByRecords()
			isUnexpected := func(row flow.GroupPartition) bool { return !isExpected(f, row.Group) }
			f.GroupPartitions = slices.DeleteFunc(slices.Clone(f.GroupPartitions), isUnexpected)
			f.ReturnedPartitions, f.GroupsOfTarget, f.GroupsOfBoth, f.SkippedGroups = nil, nil, nil, nil
		case isForRecords && !scope.Of(model).IsForMove && model.HasThirdCluster():
			isProtected := func(row flow.GroupPartition) bool {
				return isJudgedForStandby(model, row.Group) && !isExpected(f, row.Group)
			}
			f.GroupPartitions = slices.DeleteFunc(slices.Clone(f.GroupPartitions), isProtected)
		default:
			continue
		}
		f.ForgetGroupPartitions()
	}
}

// isJudgedForStandby reports whether a selected flow to a standby has partitions of the group, or knows that it has left.
func isJudgedForStandby(model *flow.Model, group string) bool {
	return slices.ContainsFunc(model.Flows, func(f *flow.Flow) bool {
		return leadsToStandby(f) && (len(f.PartitionsOfGroup(group)) > 0 || ElsewhereOf(f, group).HasLeft())
	})
}
