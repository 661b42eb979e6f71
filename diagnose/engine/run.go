// Package engine orders the steps of a diagnosis: the model of a snapshot, the problems that the checks find in it, the rows
// and findings of the diagnosis, and the report. Each step returns a value that no later step edits.
//
// It uses no Kafka client, clock or terminal, so the same snapshot always produces the same report.
package engine

import (
	"sync"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/causes"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/rechecks"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/report"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Run diagnoses a snapshot. It also returns the requests for a further snapshot, for example to confirm an error.
func Run(s *snapshot.Snapshot, o Options) (*finding.Report, []flow.RecheckRequest) {
	problems := findProblems(s, o)
	if o.FindingsOnly {
		return &finding.Report{Findings: problems.Findings()}, nil
	}
	diagnosis := causes.Diagnose(problems, problemsOfAllGroups(s, o))
	r := report.Of(diagnosis, report.Options{Command: o.Command, Tool: o.Tool, MeasureLag: o.MeasureLag, Launcher: o.Launcher})
	return r, rechecks.For(diagnosis, r, o.WaitsForCheckpoints)
}

// findProblems runs the checks, and links what they find to its causes.
func findProblems(s *snapshot.Snapshot, o Options) *causes.Problems {
	model, notes := modelWithoutLeftoverMembers(s, o)
	standing.Narrow(model)
	detected := detect.Run(model, o.OnlyCodes, o.Expect)
	if o.AcceptReason != nil {
		detected.SetAcceptedGroupsApart(modelWithout(model, o))
	}
	detected.NotChecked = append(detected.NotChecked, notes...)
	return causes.Explain(model, detected, causes.Overrides{AcceptReason: o.AcceptReason, SeverityOverride: o.SeverityOverride})
}

// problemsOfAllGroups returns a function that finds the problems without --group and --topic, once and only if it is called.
func problemsOfAllGroups(s *snapshot.Snapshot, o Options) func() *causes.Problems {
	return sync.OnceValue(func() *causes.Problems {
		unselected := *s
		unselected.Scope.Groups, unselected.Scope.Topics = nil, nil
		return findProblems(&unselected, o)
	})
}
