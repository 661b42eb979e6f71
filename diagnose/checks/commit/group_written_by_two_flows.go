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

var twoFlows = check.Check{Code: codes.GroupWrittenByTwoFlows, Granularity: finding.PerGroupPartition, RequiredFacts: finding.PartitionCheckpoint | finding.EffectiveSettings, OptionalFacts: finding.OtherFlows,
	Applies: translatedTwice, SkipReason: competingFlowUnknown, Run: findTwoFlows, Fixes: oneWriter}

// OtherFlowCommittingSamePartition returns another flow into the same target that has a checkpoint for the same group and target partition, and that checkpoint.
func OtherFlowCommittingSamePartition(row flow.GroupPartition) (*flow.Flow, *snapshot.Checkpoint) {
	for _, o := range row.Flow.OtherFlows() {
		if o.Target != row.Flow.Target || o.Source == row.Flow.Source {
			continue
		}
		if c := o.CheckpointFor(row.Group, row.TargetTopicName, row.Part); c != nil {
			return o, c
		}
	}
	return nil, nil
}

func translatedTwice(model *flow.Model, s flow.CheckSubject) bool {
	o, _ := OtherFlowCommittingSamePartition(s.Row)
	return o != nil && flow.MayPassCheckpointFilters(model, s)
}

func competingFlowUnknown(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	o, _ := OtherFlowCommittingSamePartition(s.Row)
	return o.Settings().UnknownReason
}

// findTwoFlows reports two flows that commit offsets for the same group and target partition. The finding goes to the flow with the lower
// checkpoint: its commits have no effect, because MirrorMaker 2 only ever raises a target offset.
func findTwoFlows(_ *flow.Model, s flow.CheckSubject) *finding.Finding {
	row, f := s.Row, s.Flow
	c, st := row.Checkpoint().Get()
	o, oc := OtherFlowCommittingSamePartition(row)
	if st != snapshot.Known || c.Downstream > oc.Downstream || c.Downstream == oc.Downstream && f.Name() > o.Name() {
		return nil
	}
	for _, x := range []*flow.Flow{f, o} {
		d := x.GroupFilterDecision(row.Group)
		leftOutSince := d.Known && !d.Passes // the flow now excludes the group, so its checkpoint is a leftover
		if x.IsGroupOffsetSyncOn() != flow.Yes || leftOutSince {
			return nil
		}
	}
	fd := &finding.Finding{
		Observed:        finding.NamedValues{{Name: f.Name(), Value: finding.FormatOffsetPair(c.Upstream, c.Downstream)}, {Name: o.Name(), Value: finding.FormatOffsetPair(oc.Upstream, oc.Downstream)}},
		Cause:           fmt.Sprintf("%s and %s both have checkpoints for the group on %s-%d and both commit them: %d and %d", f.Name(), o.Name(), row.TargetTopicName, row.Part, c.Downstream, oc.Downstream),
		Consequence:     fmt.Sprintf("The higher offset wins: it reflects the group's progress on %s, which is unrelated to the group on %s, so consumers that fail over skip records or get duplicates. It stays after the fix, until translate sets it.", o.Source, f.Source),
		ConfirmCommands: []finding.SuggestedCommand{repair.ConsumeCheckpointsCommand(f), repair.ConsumeCheckpointsCommand(o), repair.DescribeGroupCommand(f.Dst, row.Group)},
	}
	if t, tst := row.TargetOffset().Get(); tst == snapshot.Known {
		fd.AddEvidence("T", t)
	}
	return fd
}

func oneWriter(x check.MergedFinding) []repair.Fix {
	f := x.Flow
	o, _ := OtherFlowCommittingSamePartition(x.FirstGroupPartition())
	return []repair.Fix{excludeGroups(o, x.GroupPartitions(), fmt.Sprintf("Let only one flow commit the group's offsets on %s. If its consumers run on %s, exclude it from %s (otherwise from %s), or give the two applications separate group IDs", f.Target, f.Source, o.Name(), f.Name()))}
}
