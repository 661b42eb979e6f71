package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The snapshot is from a clean restart of a dedicated MirrorMaker 2 4.4.0, whose file had moved the offset syncs to the target.
func TestEditedFileIsAnErrorOnlyIfTheRestartDoesNotApplyIt(t *testing.T) {
	for _, c := range []struct {
		name  string
		state snapshot.ConnectorState // of all connectors and tasks
		ageMs int64
		want  finding.Verdict
	}{
		{"as recorded", "", 0, finding.VerdictUnknown},
		{"shut down 170 s ago", snapshot.Unassigned, 170_000, finding.VerdictUnknown},
		{"shut down 190 s ago", snapshot.Unassigned, 190_000, finding.VerdictBroken},
		{"started with the stored settings 5 s ago", snapshot.Running, 5_000, finding.VerdictUnknown},
		{"started with the stored settings 70 s ago", snapshot.Running, 70_000, finding.VerdictBroken},
	} {
		s := flows.ReadSnapshot(t, "diagnose/engine/testdata/restart-with-edited-file.json.gz")
		if c.state != "" {
			s.Previous = nil
			flows.EditFact(&s.Flows[0].Tasks, func(tasks *[]snapshot.TaskStatus) {
				for i := range *tasks {
					(*tasks)[i].State, (*tasks)[i].Time = c.state, s.StartedAt-c.ageMs
				}
			})
		}
		r, _ := Run(s, Options{})
		fd, isPending := flows.FindingOf(r, "MM2D-608"), c.want == finding.VerdictUnknown
		if r.Summary.Verdict != c.want || fd.IsInconclusive() != isPending || (r.MaxSeverity() < finding.Error) != isPending {
			t.Errorf("%s: %s, want %s: %s", c.name, r.Summary.Verdict, c.want, r.Summary.Text)
			continue
		}
		if len(fd.Consequences) != 1 || fd.Consequences[0].Code != "MM2D-101" {
			t.Errorf("%s: MM2D-608 explains %v", c.name, fd.Consequences)
		}
		if fix := fd.Fixes[0]; isPending && (len(fix.Steps) > 0 || !strings.Contains(fix.Text, "let the restart finish")) {
			t.Errorf("%s: the fix has %d steps: %s", c.name, len(fix.Steps), fix.Text)
		}
	}
}
