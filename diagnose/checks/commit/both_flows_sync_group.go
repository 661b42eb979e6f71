package commit

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var bothFlows = check.Check{Code: codes.BothFlowsSyncGroup, Granularity: finding.PerGroup, OptionalFacts: finding.OtherFlows,
	Applies: translatedBothWays, SkipReason: oppositeUnread, Run: findBothFlows, Fixes: syncOneDirection}

// translatedRow returns a partition of the group that has a checkpoint in this flow and committed offsets on both clusters.
func translatedRow(f *flow.Flow, group string) (flow.GroupPartition, bool) {
	for _, row := range f.PartitionsOfGroup(group) {
		if row.Checkpoint().Known() && row.SourceOffset().ValueOr(-1) >= 0 && row.TargetOffset().ValueOr(-1) >= 0 && row.KnownToPassCheckpointFilters() {
			return row, true
		}
	}
	return flow.GroupPartition{}, false
}

// translatedBothWays reports whether both this flow and its reverse flow translate the group's offsets. This is false for an active/passive
// setup with the default replication policy, where the group has no offsets for the standby cluster's local topics.
func translatedBothWays(_ *flow.Model, s flow.CheckSubject) bool {
	o := s.Flow.ReverseFlow()
	if o == nil {
		return false
	}
	_, here := translatedRow(s.Flow, s.Group)
	_, there := translatedRow(o, s.Group)
	return here && there
}

func oppositeUnread(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	for _, x := range []*flow.Flow{s.Flow, s.Flow.ReverseFlow()} {
		if syncsGroup(x, s.Group) == flow.Unknown {
			return orNotAsked(x.Settings().UnknownReason)
		}
	}
	return nil
}

// syncsGroup reports whether the flow commits the group's offsets on the target. If sync.group.offsets.enabled is unknown, a target offset
// that equals its checkpoint counts as yes.
func syncsGroup(f *flow.Flow, group string) flow.Tristate {
	if told := f.IsGroupOffsetSyncOn(); told != flow.Unknown {
		return told
	}
	for _, row := range f.PartitionsOfGroup(group) {
		c, st := row.Checkpoint().Get()
		if t, tst := row.TargetOffset().Get(); st == snapshot.Known && tst == snapshot.Known && t == c.Downstream {
			return flow.Yes
		}
	}
	return flow.Unknown
}

// findBothFlows reports a group whose offsets are synced in both directions. Only one of the two flows gets the finding: preferably the one
// that commits on the cluster where the group has members.
func findBothFlows(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	f, o := s.Flow, s.Flow.ReverseFlow()
	if syncsGroup(f, s.Group) != flow.Yes || syncsGroup(o, s.Group) != flow.Yes {
		return nil
	}
	here, there := f.Dst.GroupHasMembers(s.Group), o.Dst.GroupHasMembers(s.Group)
	if here != there && !here || here == there && f.Name() > o.Name() {
		return nil
	}
	a, _ := translatedRow(f, s.Group)
	b, _ := translatedRow(o, s.Group)
	fd := &finding.Finding{
		Subject: finding.Subject{Group: s.Group},
		Observed: finding.NamedValues{{Name: f.Name(), Value: offsetsText(a)}, {Name: o.Name(), Value: offsetsText(b)},
			{Name: "state on " + f.Target, Value: stateText(f.Dst, s.Group)}, {Name: "state on " + o.Target, Value: stateText(o.Dst, s.Group)}},
		Cause:           fmt.Sprintf("%s and %s both commit offsets for the group", f.Name(), o.Name()),
		Consequence:     fmt.Sprintf("Whenever the group is briefly empty on the cluster where it runs, the flow into that cluster may overwrite its offsets with an older translation: %s commits on %s.", f.Name(), f.Target),
		Bugs:            []string{"KAFKA-18995", "KAFKA-19794"},
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Dst, s.Group), repair.DescribeGroupCommand(o.Dst, s.Group), repair.ConsumeCheckpointsCommand(f), repair.ConsumeCheckpointsCommand(o)},
	}
	if here && !there {
		fd.Cause = fmt.Sprintf("the group runs on %s, but %s also commits its offsets there, in addition to %s in the other direction", f.Target, f.Name(), o.Name())
	}
	fd.Cause += ": it has checkpoints from both flows and offsets on both clusters, and MirrorMaker 2 does not know which cluster is ahead"
	return fd
}

func offsetsText(row flow.GroupPartition) string {
	c := row.Checkpoint().ValueOr(snapshot.Checkpoint{})
	return fmt.Sprintf("%s-%d at %d, checkpoint %d -> %d, %s-%d at %d", row.Topic, row.Part, row.SourceOffset().ValueOr(-1), c.Upstream, c.Downstream, row.TargetTopicName, row.Part, row.TargetOffset().ValueOr(-1))
}

func syncOneDirection(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	return []repair.Fix{excludeGroups(f, x.GroupPartitions(), fmt.Sprintf("Sync group offsets only from the active to the standby cluster. If the group runs on %s, exclude it from %s until it fails back", f.Target, f.Name()))}
}
