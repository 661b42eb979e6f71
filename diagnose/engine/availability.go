package engine

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// setAvailability records in info whether the flow's clusters work and could be read.
func setAvailability(info *finding.FlowInfo, f *flow.Flow) {
	info.IsReadable, info.IsPartlyDown = true, map[string]bool{}
	for _, c := range []*flow.Cluster{f.Src, f.Dst} {
		outage := f.Model.OutageOf(c)
		info.IsReadable = info.IsReadable && c.IsListed() && !outage.HidesData()
		if c.Topics.Known() {
			info.IsPartlyDown[c.Alias] = outage != nil
		}
	}
}

// outageRechecks requests a second snapshot of a partly down cluster, which may be about to replace a dead broker.
func outageRechecks(r *finding.Report) []flow.RecheckRequest {
	if slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Slug == slugs.ClusterPartlyDown }) {
		return []flow.RecheckRequest{{Groups: []string{"*"}}}
	}
	return nil
}
