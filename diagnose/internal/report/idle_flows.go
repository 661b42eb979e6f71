package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// markIdleFlows finds the flows that have no bearing on the verdict, such as the opposite direction of a two-way file.
func markIdleFlows(r *finding.Report) {
	isBusy := lists.SetOf(r.Groups, func(g finding.GroupOutcome) string { return g.Flow })
	for _, f := range r.Findings {
		isBusy[f.Flow] = isBusy[f.Flow] || f.Severity > finding.Info
	}
	if !slices.ContainsFunc(r.Flows, func(f finding.FlowInfo) bool { return isBusy[f.Name] }) {
		return
	}
	isStopReported := slices.ContainsFunc(r.Flows, func(f finding.FlowInfo) bool { return isBusy[f.Name] && f.SignOfStop != "" })
	for i := range r.Flows {
		f := &r.Flows[i]
		isInDoubt := slices.ContainsFunc(r.Stages, func(s finding.StageStatus) bool { return s.Flow == f.Name && s.Status == finding.StageUnknown })
		sharesStop := isStopReported && f.SignOfStop != ""
		f.IsIdle = !isBusy[f.Name] && (!isInDoubt || sharesStop)
	}
}
