package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
)

// This file holds what a move changes in a diagnosis: a return flow is checked for its records alone, and a retired
// flow is reported once.

// isPointlessAfterMove reports whether a check asks for something that the flow is not meant to do.
func isPointlessAfterMove(c *check.Check, f *flow.Flow) bool {
	switch {
	case f == nil, c.Code == codes.SourceConnectorNotWorking, c.Code == codes.FailbackReinjects:
		return false
	case f.Retirement != nil:
		return c.Code != codes.EvidenceDenied
	case !residence.MayBeReturnFlow(f), c.Code == codes.CheckpointConnectorNotWorking, c.Code == codes.CheckpointsOnWrongCluster:
		return false // a worker that writes to the wrong cluster does so with the records too
	}
	stage := finding.LookupCode(c.Code).Stage
	isAboutGroup := c.Granularity == finding.PerGroup || c.Granularity == finding.PerGroupPartition
	isAboutOffset := stage == finding.StageAccuracy && isAboutGroup && c.Code != codes.TargetRetentionShorter
	return stage == finding.StageCheckpoints || stage == finding.StageCommit || isAboutOffset
}

// nameFlowRoles adds to the summary which flows sync no offsets or are stopped. The verdict would promise too much
// without that.
func nameFlowRoles(model *flow.Model, s *finding.Summary) {
	var notes []string
	for _, f := range model.Flows {
		if f.Retirement != nil {
			notes = append(notes, f.Name()+" is stopped")
		} else if residence.IsReturnFlow(f) {
			notes = append(notes, f.Name()+" "+outcome.SyncsNoOffsets)
		}
	}
	note := strings.Join(notes, "; ")
	switch {
	case note == "":
	case s.ExpectedGroups == 0 && needsNoGroups(model):
		setSummaryText(s, note, "", "")
	default:
		s.Text += "; " + note
		s.Detail = strings.TrimPrefix(s.Detail+"; "+note, "; ")
	}
}

// needsNoGroups reports whether the flows can be healthy although no group is expected to resume along any: each is
// retired, is a return flow that was seen running, or has handed its consumed topics over to a return flow.
func needsNoGroups(model *flow.Model) bool {
	isUnexplained := func(f *flow.Flow) bool {
		if f.Retirement != nil {
			return false
		}
		if residence.IsReturnFlow(f) {
			liveness, _ := activity.Liveness(f)
			_, hasWritten := activity.LastActivity(f)
			return liveness != activity.LivenessRunning && !hasWritten
		}
		isKept := func(row flow.GroupPartition) bool { return !activity.MayBeReplicatedBack(f, row.Topic) }
		opposite := f.ReverseFlow()
		hasReturnFlow := opposite != nil && residence.IsReturnFlow(opposite)
		return !hasReturnFlow || len(f.GroupPartitions) == 0 || slices.ContainsFunc(f.GroupPartitions, isKept)
	}
	return len(model.Flows) > 0 && !slices.ContainsFunc(model.Flows, isUnexplained)
}

// describeUnusedStages rewords the stages that a return flow or a retired flow does not have.
func describeUnusedStages(f *flow.Flow, stages []finding.StageStatus) {
	first, text := finding.StageReplication, "the flow is stopped"
	if f.Retirement == nil {
		if !residence.IsReturnFlow(f) {
			return
		}
		first, text = finding.StageCheckpoints, "not used: the flow syncs no offsets"
	}
	for i := range stages[first:] {
		if s := &stages[int(first)+i]; s.Status == "ok" {
			s.Label = "-"
			s.SetText("", text)
		}
	}
}

// nameInferredMoves adds to the summary what is at stake if a move that nobody has confirmed was a test.
func nameInferredMoves(r *finding.Report) {
	var groups []string
	skipped := finding.CountBetween(0, 0)
	for _, g := range r.Groups {
		if isInOutcome := outcome.Rank(g.Outcome) >= outcome.Rank(finding.OutcomeUnknown); g.SkippedIfTest != nil && !isInOutcome {
			groups = append(groups, g.Group)
			skipped.Add(g.SkippedIfTest)
		}
	}
	if len(groups) == 0 {
		return
	}
	if !skipped.IsExact() {
		skipped.Min = 0 // the proved minimum is far too low, and would play the risk down
	}
	s := &r.Summary
	note := fmt.Sprintf("the move of %s is only inferred: if that was a test, a failover skips %s",
		flow.JoinTruncated(groups, 3), skipped.WithNoun("record"))
	s.Text += "; " + note
	s.Detail = strings.TrimPrefix(s.Detail+"; "+note, "; ") + ". To settle that, declare the group's home under homes: in " +
		".mm2doctor.yaml, and run this command again"
}
