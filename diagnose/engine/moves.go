package engine

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// This file holds what a move changes in a diagnosis: a return flow is judged by its records alone, a retired flow is
// reported once, and groups that have left count as moved.

// isPointlessAfterMove reports whether a check asks for something that the flow is not meant to do.
func isPointlessAfterMove(c *check.Check, f *flow.Flow) bool {
	switch {
	case f == nil, c.Code == codes.SourceConnectorNotWorking, c.Code == codes.FailbackReinjects:
		return false
	case f.Retirement != nil:
		return c.Code != codes.EvidenceDenied
	case !f.MayBeReturnFlow(), c.Code == codes.CheckpointConnectorNotWorking, c.Code == codes.CheckpointsOnWrongCluster:
		return false // a worker that writes to the wrong cluster does so with the records too
	}
	stage := finding.LookupCode(c.Code).Stage
	isAboutGroup := c.Granularity == finding.PerGroup || c.Granularity == finding.PerGroupPartition
	isAboutOffset := stage == finding.StageAccuracy && isAboutGroup && c.Code != codes.TargetRetentionShorter
	return stage == finding.StageCheckpoints || stage == finding.StageCommit || isAboutOffset
}

const syncsNoOffsets = "replicates only records and syncs no offsets"

// returnFlowOutcome judges a group partition of a return flow. The group has an outcome only if its records may not
// arrive, since where it would resume is not up to the flow.
func returnFlowOutcome(row flow.GroupPartition) (finding.FailoverOutcome, *finding.ResumePoint) {
	waiting := row.Progress().Waiting
	point := &finding.ResumePoint{Unreplicated: waiting}
	point.Missing, point.Why = row.UnconsumedRecordsBeforeStart()
	switch {
	case point.Missing != nil:
		return finding.OutcomeRecordsMissing, point
	case point.Why != "":
	case waiting == nil:
		point.Why = fmt.Sprintf("the replication lag of %s-%d is unknown", row.Topic, row.Part)
	case isReplicationStalled(row):
		point.Stalled = true
		point.Why = fmt.Sprintf("replication lag of %s in %s-%d, with no visible progress",
			waiting.WithNoun("record"), row.Topic, row.Part)
	default:
		point.Why = row.Flow.Name() + " " + syncsNoOffsets
		return finding.OutcomeExcluded, point
	}
	return finding.OutcomeUnknown, point
}

// withoutFailoversToLostSource drops the outcomes along each flow that leads into an unreachable source. The question
// is then where groups resume when they leave that cluster, and nobody fails over to it.
func withoutFailoversToLostSource(model *flow.Model, out []finding.GroupOutcome) []finding.GroupOutcome {
	for _, f := range model.Flows {
		if f.LeadsToLostSource() {
			out = slices.DeleteFunc(out, func(g finding.GroupOutcome) bool { return g.Flow == f.Name() })
		}
	}
	return out
}

// withDepartedGroups adds an outcome for each group that has finished its move, and that no flow checks.
func withDepartedGroups(model *flow.Model, out []finding.GroupOutcome) []finding.GroupOutcome {
	isChecked := map[string]bool{} // with two flows, each usually excludes the groups of the other
	for _, g := range out {
		isChecked[g.Group] = true
	}
	for _, f := range model.Flows {
		for _, id := range f.DepartedGroups() {
			if isChecked[id] {
				continue
			}
			outcome := finding.GroupOutcome{
				Flow:         f.Name(),
				Group:        id,
				Outcome:      finding.OutcomeResumes,
				Moved:        true,
				Text:         "has moved to " + f.Target,
				Duplicates:   finding.CountBetween(0, 0),
				Skipped:      finding.CountBetween(0, 0),
				Unreplicated: finding.CountBetween(0, 0),
				Missing:      finding.CountBetween(0, 0),
			}
			if r := f.Retirement; r != nil && !r.Unreplicated.IsZeroCount() {
				outcome.Unreplicated = &finding.CountRange{} // unknown: the flow's count may be of other topics
			}
			out = append(out, outcome)
		}
	}
	return out
}

// nameFlowRoles adds to the summary which flows sync no offsets or are stopped. The verdict would promise too much
// without that.
func nameFlowRoles(model *flow.Model, s *finding.Summary) {
	var notes []string
	for _, f := range model.Flows {
		if f.Retirement != nil {
			notes = append(notes, f.Name()+" is stopped")
		} else if f.IsReturnFlow() {
			notes = append(notes, f.Name()+" "+syncsNoOffsets)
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
		if f.IsReturnFlow() {
			liveness, _ := f.Liveness()
			_, hasWritten := f.LastActivity()
			return liveness != flow.LivenessRunning && !hasWritten
		}
		isKept := func(row flow.GroupPartition) bool { return !f.MayBeReplicatedBack(row.Topic) }
		opposite := f.ReverseFlow()
		hasReturnFlow := opposite != nil && opposite.IsReturnFlow()
		return !hasReturnFlow || len(f.GroupPartitions) == 0 || slices.ContainsFunc(f.GroupPartitions, isKept)
	}
	return len(model.Flows) > 0 && !slices.ContainsFunc(model.Flows, isUnexplained)
}

// describeUnusedStages rewords the stages that a return flow or a retired flow does not have.
func describeUnusedStages(f *flow.Flow, stages []finding.StageStatus) {
	first, text := finding.StageReplication, "the flow is stopped"
	if f.Retirement == nil {
		if !f.IsReturnFlow() {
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
