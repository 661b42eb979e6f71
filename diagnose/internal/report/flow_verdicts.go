package report

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// judgedFlows returns the flows of a body, each with its verdict.
func judgedFlows(model *flow.Model, b *body, ofReport finding.Verdict) []finding.FlowInfo {
	flows, verdicts, isIdle := slices.Clone(b.Flows), flowVerdicts(model, b, ofReport), idleFlows(b)
	for i := range flows {
		flows[i].Verdict, flows[i].IsIdle = verdicts[i], isIdle[flows[i].Name]
	}
	return flows
}

// flowVerdicts judges each flow as the report would judge it alone, so that a broken feed need not page like a broken standby.
func flowVerdicts(model *flow.Model, b *body, ofReport finding.Verdict) []finding.Verdict {
	if len(b.Flows) > 1 && ofReport != finding.VerdictHealthy {
		own := lists.Map(b.Flows, func(f finding.FlowInfo) finding.Verdict { return verdictOfFlow(model, b, f) })
		// If no flow is at fault, whatever is amiss concerns the deployment.
		if slices.ContainsFunc(own, func(v finding.Verdict) bool { return v != finding.VerdictHealthy }) {
			return own
		}
	}
	return slices.Repeat([]finding.Verdict{ofReport}, len(b.Flows))
}

func verdictOfFlow(model *flow.Model, b *body, f finding.FlowInfo) finding.Verdict {
	var part body
	part.Groups = lists.Filter(b.Groups, func(g finding.GroupOutcome) bool { return g.Flow == f.Name })
	part.Stages = lists.Filter(b.Stages, func(s finding.StageStatus) bool { return s.Flow == f.Name })
	part.SkippedGroups = lists.Filter(b.SkippedGroups, func(s finding.SkippedGroups) bool { return s.Flow == f.Name })
	part.Findings = lists.Filter(b.Findings, func(fd finding.Finding) bool {
		isOfItsCluster := model.IsSameCluster(fd.Subject.Cluster, f.Source.Alias) || model.IsSameCluster(fd.Subject.Cluster, f.Target.Alias)
		explains := func(g finding.GroupOutcome) bool { return g.Code == fd.Code && g.DecidingFlow == fd.Flow }
		return fd.Flow == f.Name || fd.Flow == "" && (fd.Subject.Cluster == "" || isOfItsCluster) || slices.ContainsFunc(part.Groups, explains)
	})
	if stop := b.SuspectedStop; stop != nil && stop.Flow == f.Name {
		part.SuspectedStop = stop
	}
	mayHaveStopped := part.SuspectedStop != nil || f.SignOfStop != ""
	return part.Answer().Verdict(f.IsReadable && !mayHaveStopped && !f.MayLackRecords() && !part.hasUnknownFact())
}

// idleFlows returns those that have no bearing on the verdict, such as the opposite direction of a two-way file.
func idleFlows(b *body) (isIdle map[string]bool) {
	isBusy := lists.SetOf(b.Groups, func(g finding.GroupOutcome) string { return g.Flow })
	for _, f := range b.Findings {
		isBusy[f.Flow] = isBusy[f.Flow] || f.Severity > finding.Info
	}
	if !slices.ContainsFunc(b.Flows, func(f finding.FlowInfo) bool { return isBusy[f.Name] }) {
		return nil
	}
	isStopReported := slices.ContainsFunc(b.Flows, func(f finding.FlowInfo) bool { return isBusy[f.Name] && f.SignOfStop != "" })
	isIdle = map[string]bool{}
	for _, f := range b.Flows {
		isUnknown := func(s finding.StageStatus) bool { return s.Flow == f.Name && s.Status == finding.StageUnknown }
		sharesStop := isStopReported && f.SignOfStop != ""
		isIdle[f.Name] = !isBusy[f.Name] && (!slices.ContainsFunc(b.Stages, isUnknown) || sharesStop)
	}
	return isIdle
}
