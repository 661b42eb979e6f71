package engine

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A finding derived from a log has no group partition, and any code may be derived from a log in future.
func TestCauseConditionsAcceptFindingWithoutRow(t *testing.T) {
	model := flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{{Source: "a", Target: "b"}}})
	fromLog := &candidate{finding: &finding.Finding{}, subject: flow.CheckSubject{Flow: model.Flows[0]}, check: &check.Check{}}
	for _, ed := range causeRules {
		if ed.When != nil {
			ed.When(fromLog, fromLog)
		}
	}
	if whenPartition(func(flow.GroupPartition) bool { return true })(fromLog, fromLog) {
		t.Error("a condition on a row holds without one")
	}
}
