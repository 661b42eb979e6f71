package engine

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// isRiskToRecords reports whether a finding only warns that replicated records or Kafka Streams state may be wrong.
// Such a finding never explains a wrong or missing offset.
func isRiskToRecords(f *finding.Finding) bool {
	return f.Severity == finding.Warning && slices.Contains([]finding.Code{codes.AbortedRecordsReplicated, codes.StreamsStateMissing, codes.SameCluster, codes.RecordsDropped}, f.Code)
}

// missingStreamsState returns the error that a Kafka Streams application lacks its changelogs, among the findings on a group.
func (e *engine) missingStreamsState(onGroup []int) *candidate {
	for _, n := range onGroup {
		if c := e.candidates[n]; c.finding.Code == codes.StreamsStateMissing && c.finding.Severity == finding.Error && c.acceptReason == "" {
			return c
		}
	}
	return nil
}

// missingRecordsReason returns text that says which records the group would not find on the target: its Kafka Streams
// changelogs, or a partition of which nothing was replicated. Otherwise it returns "". cause is the finding that
// explains the partition's status, or nil.
func missingRecordsReason(row flow.GroupPartition, outcome finding.FailoverOutcome, cause *candidate) string {
	if cause == nil || cause.finding.Severity != finding.Error || cause.acceptReason != "" {
		return ""
	}
	if cause.finding.Code == codes.StreamsStateMissing {
		return "its changelog topics are not replicated"
	}
	if backlog := row.Progress(); outcome == finding.OutcomeNoOffset && backlog.HasDatedBacklog() && backlog.WasNeverReplicated {
		return fmt.Sprintf("%s-%d has %s, and none has been replicated", row.Topic, row.Part, flow.FormatBacklog(backlog))
	}
	return ""
}
