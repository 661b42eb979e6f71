package report

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

func flowInfo(f *flow.Flow) finding.FlowInfo {
	ci := func(c *flow.Cluster) finding.ClusterInfo {
		info := finding.ClusterInfo{Alias: c.Alias, Bootstrap: append([]string{}, c.Bootstrap...), Version: c.Version.ValueOr("")}
		if !c.ID.Unknown() {
			info.ClusterID = c.ID
		}
		return info
	}
	out := finding.FlowInfo{
		Name:   f.Name(),
		Source: ci(f.Src),
		Target: ci(f.Dst),
		Mode:   f.Mode,
		File:   f.File,
		MM2:    releaseInfo(f.PossibleReleases()),
	}
	p := activity.StatusOf(f).Process
	out.Running = [...]finding.ProcessState{
		activity.LivenessUnknown: finding.ProcessUntold,
		activity.LivenessRunning: finding.ProcessRunning,
		activity.LivenessSuspect: finding.ProcessSilent,
		activity.LivenessLeft:    finding.ProcessStopped,
		activity.LivenessDown:    finding.ProcessStopped,
	}[p]
	if activity.ConnectorDownReason(f, flow.SourceConnectorClass) != "" {
		out.Running = finding.ProcessStopped
	}
	purpose := standing.Of(f).Purpose
	out.Purpose, out.MayBeLeft = finding.PurposeInfo{Kind: purpose.Kind.String(), Basis: purpose.Basis.String()}, purpose.MayBeLeft()
	if !standing.Of(f).Departure.IsStopExpected() && out.Running != finding.ProcessStopped && f.Src.IsListed() {
		out.SignOfStop = activity.StatusOf(f).SignOfStop()
	}
	last, _ := activity.LastActivity(f)
	out.LastActivity = last.Report(f)
	setAvailability(&out, f)
	return out
}

func releaseInfo(g *flow.PossibleReleases) finding.MM2VersionInfo {
	out := finding.MM2VersionInfo{
		Claimed:          g.UserGivenVersion,
		Generations:      []string{},
		Basis:            g.Basis,
		Evidence:         g.Evidence,
		BasisHasEvidence: g.BasisHasEvidence,
	}
	for _, x := range g.TranslationGenerations.All() {
		out.Generations = append(out.Generations, x.String())
	}
	for _, x := range g.SyncEmissionRules.All() {
		out.Emissions = append(out.Emissions, x.String())
	}
	if g.RecordEvidence.LagMax >= 0 {
		out.OffsetLagMax = new(g.RecordEvidence.LagMax) // a copy, or the report would keep the model and both snapshots in memory
	}
	if v := g.Version; !v.IsZero() {
		s := v.String()
		out.Range = [2]*string{&s, &s}
		return out
	}
	if v := g.Range.From; !v.IsZero() {
		s := v.String()
		out.Range[0] = &s
	}
	if v := g.Range.To; !v.IsZero() {
		out.Range[1] = firstReleaseAfter(v)
	}
	return out
}

func firstReleaseAfter(last mm2.Version) *string {
	for _, v := range mm2.Releases() {
		if v.Compare(last) > 0 {
			s := v.String()
			return &s
		}
	}
	return nil
}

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
