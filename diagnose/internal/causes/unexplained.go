package causes

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// unexplainedCandidate reports a bad failover outcome for which no check has found a cause.
func unexplainedCandidate(partition flow.GroupPartition, row *finding.PartitionResult, severity finding.Severity) *candidate {
	f := partition.Flow
	sourceOffset := partition.SourceOffset().ValueOr(-1)
	t, st := partition.TargetOffset().Get()
	fd := &finding.Finding{
		Severity: severity,
		Observed: finding.NamedValues{{Name: "U", Value: sourceOffset},
			flow.TargetOffsetEvidence(t, st == snapshot.Known),
			{Name: "position in the copy", Value: "between " + offsetbounds.Of(partition, sourceOffset).String()}},
		Cause: fmt.Sprintf("in %s-%d, the group %s. No known cause explains this%s", row.Topic, row.Partition,
			outcome.Describe(row), walk.Needs(partition, steps.WriteSyncs, steps.ListGroups, steps.WriteCheckpoints).Summary()),
		Consequence:     "This group would not resume correctly after a failover now.",
		ConfirmCommands: []finding.SuggestedCommand{repair.DescribeGroupCommand(f.Src, partition.Group), repair.DescribeGroupCommand(f.Dst, partition.Group), repair.ConsumeOffsetSyncsCommand(f), repair.ConsumeCheckpointsCommand(f)},
	}
	if row.Outcome == finding.OutcomeDuplicates {
		fd.Consequence = "After a failover, consumers would receive these records again as duplicates; none would be skipped."
	}
	s := flow.CheckSubject{Flow: f, Group: partition.Group, Topic: partition.Topic, Row: partition}
	return candidateOf(detect.NewFound(&unexplainedCheck, s, unexplainedOutcome{fd}))
}

// unexplainedCheck has no Detect function: its findings are derived from the failover outcomes.
var unexplainedCheck = check.Check{
	Code:        codes.NoKnownCause,
	Granularity: finding.PerGroupPartition,
	SplitBy:     finding.PerGroup,
}

type unexplainedOutcome struct{ finding *finding.Finding }

func (p unexplainedOutcome) Finding() *finding.Finding { return p.finding }

func (unexplainedOutcome) Fixes(m check.MergedFinding) []repair.Fix {
	text := "Set exact offsets while the group is empty on " + m.Flow.Target + "."
	review := repair.ManualStep{
		Text:    "review the plan; nothing is written",
		Command: repair.TranslateCommand(m.Flow, "--group", m.FirstGroupPartition().Group),
	}
	return repair.KafkaFix(text, 0, repair.CaptureSnapshotStep(m.Flow), review)
}
