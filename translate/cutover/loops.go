package cutover

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

// knownLoop returns the replication loop (topics replicated back and forth between the two clusters) that the flows in
// r.pair show, or the zero Loop. It sends no request.
func (r *route) knownLoop() loops.Loop {
	for _, alias := range []string{r.fromInfo.Alias, r.toInfo.Alias} {
		if f := r.pair.flows[alias]; f != nil {
			return loops.Of(f)
		}
	}
	return loops.Loop{}
}

// mayLoop reports whether both clusters can be read, and flows may lead both ways between them.
func (r *route) mayLoop() bool {
	if !r.isConnectedToBoth() {
		return false
	}
	for _, f := range r.pair.flows {
		if f.ReverseFlow() != nil || activity.HasTraceOfOppositeFlow(f) {
			return true
		}
	}
	return false
}

// diagnoseLoops returns a report with only the findings of diagnose about loops between the route's clusters. It reads
// the running configuration of both flows, because an exclusion that is only in a file or a resource stops no loop.
func (r *route) diagnoseLoops(ctx context.Context) (*finding.Report, error) {
	if !r.mayLoop() {
		return &finding.Report{}, nil
	}
	options, err := r.Diagnosis.LoadEngineOptions()
	if err != nil {
		return nil, err
	}

	s := r.Session.Fork()
	defer s.Close()
	needsGroups := r.knownLoop().Exists() // they decide which flow the fix cuts
	s.Request.Flows, s.Request.UnselectedFlows = r.enabledFlows(), nil
	s.Request.GroupFilter = func(string) bool { return needsGroups }
	s.Request.AllReplicatedTopics = true
	snap, err := s.TakeSnapshot(ctx)
	if err != nil {
		return nil, err
	}

	options.OnlyCodes, options.FindingsOnly = []finding.Code{codes.FailbackReinjects}, true
	report, _ := engine.Run(snap, options)
	report.Findings = slices.DeleteFunc(report.Findings, func(f finding.Finding) bool {
		return f.Code != codes.FailbackReinjects
	})
	return report, nil
}

// addLoops checks for replication loops, and adds a task for the operator to status.Tasks for each. A loop that can be
// neither proved nor ruled out is added to status.ReadErrors, which makes the status unknown.
func (r *route) addLoops(ctx context.Context, status *Status) {
	report, err := r.diagnoseLoops(ctx)
	if err != nil {
		status.ReadErrors = append(status.ReadErrors, "a loop cannot be ruled out: "+err.Error())
		return
	}

	own := r.forwardFlow()
	dependsOnTransforms := own != nil && loops.KeepsNamesBothWays(own) && loops.HasTransforms(own)
	if dependsOnTransforms && r.mayLoop() {
		status.Notes = append(status.Notes, "A loop was not checked: topics keep their names, "+
			"and the effect of the transforms is unknown.")
	}

	for _, f := range report.Findings {
		fix := obstacleOf(&f, modeOf(report)).Fix
		switch f.Severity {
		case finding.Error:
			loop := r.knownLoop()
			t := Task{
				Kind:   history.TaskEndLoop,
				From:   r.fromInfo.Alias,
				To:     r.toInfo.Alias,
				Topics: loop.Topics,
				Fix:    fix,
			}
			if loop.Exists() && loop.Halted != nil {
				t.Kind = history.TaskPreventLoop
				t.From = loop.Halted.Source
				t.To = loop.Halted.Target
			}
			status.Tasks = append(status.Tasks, t)
		case finding.Warning:
			status.ReadErrors = append(status.ReadErrors, "a loop cannot be ruled out: "+f.Cause+". "+fix.Text)
		}
	}
}

// checkLoops returns obstacles (reasons not to move yet) for topics that are, or may be, replicated in a loop
// between the two clusters.
func (r *route) checkLoops(ctx context.Context) ([]Obstacle, error) {
	report, err := r.diagnoseLoops(ctx)
	if err != nil {
		return nil, err
	}
	obstacles, _ := diagnosisObstacles(report, false)
	return obstacles, nil
}
