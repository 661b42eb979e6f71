package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

var bothFlows = check.Check{
	Code:       codes.BothFlowsSyncGroup,
	Applies:    isTranslatedBothWays,
	SkipReason: eitherSyncUnknownReason,
}.OnGroup(findSyncInBothDirections)

// findSyncInBothDirections reports a group whose offsets are synced in both directions (KAFKA-18995). Only one of the
// two flows gets the finding: never the one that leads away from the group's home, since the fix excludes the group from it.
func findSyncInBothDirections(f *flow.Flow, group string) check.Problem {
	reverse := f.ReverseFlow()
	if syncsGroup(f, group) != tristate.Yes || syncsGroup(reverse, group) != tristate.Yes {
		return nil
	}
	home := standing.GroupOf(f, group).Home
	isFirstSelected := f.Name() <= reverse.Name() || !reverse.IsSelected()
	isReportedHere := home == standing.OnTarget || home != standing.OnSource && isFirstSelected
	if !isReportedHere || standing.GroupOf(f, group).HasUnclearHome {
		return nil
	}
	return syncInBothDirections{flow: f, group: group}
}

// isTranslatedBothWays reports whether both this flow and its reverse flow translate the group's offsets. This is false
// for an active/passive setup with the default replication policy, where the group has no offsets for the standby
// cluster's local topics.
func isTranslatedBothWays(_ *flow.Model, s flow.CheckSubject) bool {
	reverse := s.Flow.ReverseFlow()
	if reverse == nil {
		return false
	}
	_, isTranslatedForward := firstTranslatedPartition(s.Flow, s.Group)
	_, isTranslatedBack := firstTranslatedPartition(reverse, s.Group)
	return isTranslatedForward && isTranslatedBack
}

// firstTranslatedPartition returns a partition of the group that has a checkpoint in this flow and offsets on both clusters.
func firstTranslatedPartition(f *flow.Flow, group string) (flow.GroupPartition, bool) {
	for _, row := range f.PartitionsOfGroup(group) {
		if !row.Checkpoint().Known() {
			continue
		}
		hasBothOffsets := row.SourceOffset().ValueOr(-1) >= 0 && row.TargetOffset().ValueOr(-1) >= 0
		if hasBothOffsets && row.KnownToPassCheckpointFilters() {
			return row, true
		}
	}
	return flow.GroupPartition{}, false
}

// eitherSyncUnknownReason returns a reason if it is unknown whether the flow, or its reverse flow, commits the group's
// offsets on its target. Otherwise it returns nil.
func eitherSyncUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, f := range []*flow.Flow{s.Flow, s.Flow.ReverseFlow()} {
		if syncsGroup(f, s.Group) == tristate.Unknown {
			return snapshot.OrNotRequested(f.Settings().UnknownReason)
		}
	}
	return nil
}

// syncsGroup reports whether the flow commits the group's offsets on the target. If sync.group.offsets.enabled is
// unknown, a target offset that equals its checkpoint counts as yes.
func syncsGroup(f *flow.Flow, group string) tristate.Value {
	if isOn := f.IsGroupOffsetSyncOn(); isOn != tristate.Unknown {
		return isOn
	}
	for _, row := range f.PartitionsOfGroup(group) {
		checkpoint, hasCheckpoint := row.Checkpoint().Value()
		offset, hasOffset := row.TargetOffset().Value()
		if hasCheckpoint && hasOffset && offset == checkpoint.Downstream {
			return tristate.Yes
		}
	}
	return tristate.Unknown
}

type syncInBothDirections struct {
	flow  *flow.Flow
	group string
}

func (p syncInBothDirections) Finding() *finding.Finding {
	f, reverse := p.flow, p.flow.ReverseFlow()
	generations := f.PossibleReleases().TranslationGenerations | reverse.PossibleReleases().TranslationGenerations
	overwrite := mm2.OverwriteByTwoWaySync(f.EffectiveReplicationPolicy(), reverse.EffectiveReplicationPolicy(), generations)
	row, _ := firstTranslatedPartition(f, p.group)
	fd := &finding.Finding{
		Cause: fmt.Sprintf("%s and %s both commit offsets for the group, and MirrorMaker 2 does not know which cluster is ahead",
			f.Name(), reverse.Name()),
		Consequence: finding.DescribeTwoWayOverwrite(overwrite, row.TargetTopicName, f.Target),
		Bugs:        []string{"KAFKA-18995", "KAFKA-19794"},
	}
	fd.AddEvidence(f.Name(), p.offsetsText(f))
	fd.AddEvidence(reverse.Name(), p.offsetsText(reverse))
	addGroupStateEvidence(fd, f.Dst, p.group)
	addGroupStateEvidence(fd, reverse.Dst, p.group)
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, p.group), repair.DescribeGroupCommand(reverse.Dst, p.group))
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.ConsumeCheckpointsCommand(reverse))
	return fd
}

func (p syncInBothDirections) offsetsText(f *flow.Flow) string {
	row, _ := firstTranslatedPartition(f, p.group)
	c := row.Checkpoint().OrZero()
	return fmt.Sprintf("%s-%d at %d, checkpoint %d -> %d, %s-%d at %d", row.Topic, row.Part, row.SourceOffset().OrZero(),
		c.Upstream, c.Downstream, row.TargetTopicName, row.Part, row.TargetOffset().OrZero())
}

// Fixes changes no filter until the home is known: excluded from the wrong flow, a group loses its standby.
func (syncInBothDirections) Fixes(m check.MergedFinding) []repair.Fix {
	f, rows := m.Flow, m.GroupPartitions()
	for _, group := range groupsOf(rows) {
		if standing.GroupOf(f, group).Home == standing.HomeUnknown {
			return []repair.Fix{repair.AskForHomeFix(f, group)}
		}
	}
	text := fmt.Sprintf("Sync group offsets only from the active to the standby cluster. If the group runs on %s, "+
		"add it to groups.exclude of %s until the failback", f.Target, f.Name())
	return []repair.Fix{excludeGroupsFix(f, rows, text)}
}
