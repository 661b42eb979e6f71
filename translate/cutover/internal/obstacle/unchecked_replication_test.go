package obstacle

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

func TestUncheckedReplication(t *testing.T) {
	for name, c := range map[string]struct {
		stage        finding.Stage
		status       finding.StageState
		ranAllChecks bool
		want         outcome
	}{
		"unknown":       {finding.StageReplication, "unknown", true, outcome{"unknown-replication[][]?", ""}},
		"not asked for": {finding.StageReplication, "unknown", false, outcome{}},
		"seen to work":  {finding.StageReplication, "ok", true, outcome{}},
		"another stage": {finding.StageCommit, "unknown", true, outcome{}},
	} {
		got, _ := OfDiagnosis(&finding.Report{Stages: []finding.StageStatus{{Stage: c.stage, Status: c.status}}}, c.ranAllChecks)
		c.want.check(t, name, got)
	}
}
