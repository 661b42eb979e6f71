package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/answer"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// addFlowVerdicts judges each flow as the report would judge it alone, so that a broken feed need not page like a broken standby.
// The report must have its verdict.
func addFlowVerdicts(model *flow.Model, r *finding.Report) {
	isAnyAtFault := false
	for i := range r.Flows {
		f := &r.Flows[i]
		if f.Verdict = r.Summary.Verdict; len(r.Flows) > 1 && f.Verdict != finding.VerdictHealthy {
			f.Verdict = verdictOfFlow(model, r, f)
		}
		isAnyAtFault = isAnyAtFault || f.Verdict != finding.VerdictHealthy
	}
	if !isAnyAtFault { // whatever is amiss then concerns the deployment
		for i := range r.Flows {
			r.Flows[i].Verdict = r.Summary.Verdict
		}
	}
}

func verdictOfFlow(model *flow.Model, r *finding.Report, f *finding.FlowInfo) finding.Verdict {
	part := finding.Report{Flows: []finding.FlowInfo{*f}}
	part.Groups = lists.Filter(r.Groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name })
	part.Stages = lists.Filter(r.Stages, func(s finding.StageStatus) bool { return s.Flow == f.Name })
	part.SkippedGroups = lists.Filter(r.SkippedGroups, func(s finding.SkippedGroups) bool { return s.Flow == f.Name })
	part.Findings = lists.Filter(r.Findings, func(fd finding.Finding) bool {
		isOfItsCluster := model.IsSameCluster(fd.Subject.Cluster, f.Source.Alias) || model.IsSameCluster(fd.Subject.Cluster, f.Target.Alias)
		explains := func(g finding.GroupOutcome) bool { return g.Code == fd.Code && g.DecidingFlow == fd.Flow }
		return fd.Flow == f.Name || fd.Flow == "" && (fd.Subject.Cluster == "" || isOfItsCluster) || slices.ContainsFunc(part.Groups, explains)
	})
	if stop := r.SuspectedStop; stop != nil && stop.Flow == f.Name {
		part.SuspectedStop = stop
	}
	mayHaveStopped := part.SuspectedStop != nil || f.SignOfStop != ""
	return answer.Of(&part).Verdict(f.IsReadable && !mayHaveStopped && !f.MayLackRecords() && !hasUnknownFact(&part))
}
