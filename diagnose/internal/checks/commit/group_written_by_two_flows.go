package commit

import (
	"cmp"
	"fmt"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/clues"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

var twoFlows = check.Check{
	Code:          codes.GroupWrittenByTwoFlows,
	Granularity:   finding.PerGroupPartition,
	RequiredFacts: finding.PartitionCheckpoint | finding.EffectiveSettings,
	Applies:       isTranslatedTwice,
	SkipReason:    competingFlowUnknownReason,
}.OnRow(findCompetingFlow)

// findCompetingFlow reports two flows that commit offsets for the same group and target partition. The finding goes to
// the flow with the lower checkpoint: its commits have no effect, because MirrorMaker 2 only ever raises a target offset.
func findCompetingFlow(row flow.GroupPartition) check.Problem {
	own, ok := row.Checkpoint().Value()
	if !ok {
		return nil
	}
	other, theirs := clues.CompetingFlow(row)
	order := cmp.Or(cmp.Compare(own.Downstream, theirs.Downstream), cmp.Compare(row.Flow.Name(), other.Name()))
	if order > 0 || !clues.StillCommits(row.Flow, row.Group) || !clues.StillCommits(other, row.Group) {
		return nil
	}
	return competingFlow{row: row, other: other, checkpoint: *theirs}
}

// isTranslatedTwice reports whether a group partition may pass this flow's filters while another flow has a checkpoint
// for the same group and target partition.
func isTranslatedTwice(model *flow.Model, s flow.CheckSubject) bool {
	other, _ := clues.CompetingFlow(s.Row)
	return other != nil && flow.MayPassCheckpointFilters(model, s)
}

func competingFlowUnknownReason(_ *flow.Model, s flow.CheckSubject) *snapshot.UnknownReason {
	other, _ := clues.CompetingFlow(s.Row)
	return other.Settings().UnknownReason
}

type competingFlow struct {
	row        flow.GroupPartition
	other      *flow.Flow
	checkpoint snapshot.Checkpoint // of the other flow
}

func (p competingFlow) Finding() *finding.Finding {
	row, f, own := p.row, p.row.Flow, p.row.Checkpoint().OrZero()
	fd := &finding.Finding{
		Cause: fmt.Sprintf("the flows %s and %s commit different offsets for the group in %s-%d: %d and %d",
			f.Name(), p.other.Name(), row.TargetTopicName, row.Part, own.Downstream, p.checkpoint.Downstream),
		Consequence: fmt.Sprintf("Consumers that fail over skip records or get duplicates, because the higher of two "+
			"flows' offsets wins. That offset reflects progress on %s, which is unrelated to the group on %s. It "+
			"stays after the fix, until you correct it with mm2doctor translate.", p.other.Source, f.Source),
	}
	fd.AddEvidence(f.Name(), finding.FormatOffsetPair(own.Upstream, own.Downstream))
	fd.AddEvidence(p.other.Name(), finding.FormatOffsetPair(p.checkpoint.Upstream, p.checkpoint.Downstream))
	if offset, ok := row.TargetOffset().Value(); ok {
		fd.AddEvidence("T", offset)
	}
	fd.Confirm(repair.ConsumeCheckpointsCommand(f), repair.ConsumeCheckpointsCommand(p.other))
	fd.Confirm(repair.DescribeGroupCommand(f.Dst, row.Group))
	return fd
}

func (p competingFlow) Fixes(m check.MergedFinding) []repair.Fix {
	f := m.Flow
	text := fmt.Sprintf("Let only one flow commit the group's offsets on %[1]s. If two applications share the "+
		"group ID, rename one group. Or add the group to groups.exclude of %[3]s if the group runs on "+
		"%[2]s, or of %[4]s if it runs elsewhere",
		f.Target, f.Source, p.other.Name(), f.Name())
	return []repair.Fix{excludeGroupsFix(p.other, m.GroupPartitions(), text)}
}
