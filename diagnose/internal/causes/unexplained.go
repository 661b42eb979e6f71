package causes

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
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

// dataLossCodes lists the warnings that become errors if they leave a group's unread records missing from the target.
var dataLossCodes = []finding.Code{codes.OffsetSyncRewound, codes.ReplicatedFromTheMiddle, codes.OffsetFromEarlierTopic, codes.TargetRetentionShorter}

// reportUnexplainedOutcome reports a bad failover outcome that no warning or error explains. It raises the partition's
// existing finding to a warning, or else adds a new finding. It returns the raised or added finding, or nil.
func (e *Explainer) reportUnexplainedOutcome(partition flow.GroupPartition, row *finding.PartitionResult, cause *candidate) *candidate {
	if cause != nil && cause.finding.Severity >= finding.Warning {
		losesRecords := row.Resume.LacksRecords() && slices.Contains(dataLossCodes, cause.finding.Code)
		lacksOffsetForGood := row.Outcome == finding.OutcomeNoOffset && cause.finding.Code == codes.GroupIDNotAssignable
		if (losesRecords || lacksOffsetForGood) && !cause.finding.HasGivenSeverity {
			cause.finding.Severity = finding.Error
		}
		return nil
	}
	severity := finding.Error
	switch row.Outcome {
	case finding.OutcomeSkipsRecords, finding.OutcomeNoOffset, finding.OutcomeRecordsMissing, finding.OutcomeWrongTopic:
	case finding.OutcomeDuplicates:
		if ps := partition.SyncSummary().ValueOr(nil); ps == nil || partition.SourceOffset().ValueOr(0) < ps.Oldest.Upstream {
			return nil // the relevant offset syncs were compacted away, so excess duplicates cannot be proven
		}
		severity = finding.Warning
	default:
		return nil
	}
	if partition.TargetGroup().Unknown() || partition.Checkpoint().Unknown() || partition.SyncSummary().Unknown() {
		severity = finding.Warning // not an error: the unreadable data might show a harmless cause
	}
	if cause != nil && cause.check.Granularity == finding.PerGroupPartition {
		cause.finding.Severity = finding.Warning // raised from info severity: it is the best known explanation
		if outcome.SkipsAtHome(partition) && !cause.finding.HasGivenSeverity {
			cause.finding.Severity = severity
		}
		return cause
	}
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
	added := e.add(&unexplainedCheck, s, unexplainedOutcome{fd})
	e.overrides.applyTo(added)
	return added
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
