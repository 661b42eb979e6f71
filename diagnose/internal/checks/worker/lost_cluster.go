package worker

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// findLostClusters reports a dedicated MirrorMaker 2 that cannot start, because a cluster under "clusters" is unreachable. It asks
// each worker's cluster for its ID before it starts any worker, and exits if one does not answer (MirrorMaker.addHerder).
func findLostClusters(f *flow.Flow) check.Problem {
	if f.Mode != mm2.ModeDedicated || f.Src.ConnectionFailure != nil || f.Dst.ConnectionFailure != nil || !activity.MayHaveFailedToStart(f) {
		return nil
	}
	p := lostClusters{flow: f}
	for _, c := range f.Model.Snap.ListedClusters {
		if c.HasWorker && (c.IsSilent || isUnreachable(f.Model.Clusters[c.Alias])) {
			p.lost = append(p.lost, c)
		} else {
			p.others = append(p.others, c.Alias)
		}
	}
	if len(p.lost) == 0 {
		return nil
	}
	return p
}

// isUnreachable is false for a nil cluster.
func isUnreachable(c *flow.Cluster) bool {
	return c != nil && c.ConnectionFailure != nil && c.ConnectionFailure.Code == int(codes.ClusterUnreachable)
}

type lostClusters struct {
	flow   *flow.Flow
	lost   []snapshot.ListedCluster
	others []string
}

func (p lostClusters) aliases() string {
	return strings.Join(lists.Map(p.lost, func(c snapshot.ListedCluster) string { return c.Alias }), ", ")
}

func (p lostClusters) Finding() *finding.Finding {
	f, first := p.flow, p.lost[0]
	fd := &finding.Finding{
		Title:   "MirrorMaker 2 cannot start without {cluster}",
		Slug:    slugs.LostClusterListed,
		Subject: finding.Subject{Cluster: first.Alias},
		Cause: fmt.Sprintf("MirrorMaker 2 is not running, and %s cannot be reached (%s). MirrorMaker 2 exits at its start unless "+
			"each of its clusters answers, also one that no enabled flow uses", p.aliases(), strings.Join(first.Bootstrap, ",")),
		Consequence: "Neither records nor offsets are being replicated; the data on " + f.Target + " is stale.",
	}
	fd.Confirm(finding.SuggestedCommand{
		Cluster: first.Alias,
		Command: "kafka-broker-api-versions.sh --bootstrap-server " + finding.ShellQuote(strings.Join(first.Bootstrap, ",")),
		LookFor: "on MirrorMaker 2's host, whether Kafka's own client can connect",
	})
	return fd
}

func (p lostClusters) Fixes(check.MergedFinding) []repair.Fix {
	f := p.flow
	ifReachable := "If MirrorMaker 2 can reach " + p.aliases() + ", only start it, and check the end of its log for why it stopped."
	return []repair.Fix{{
		Text:   "Until " + p.aliases() + " is back, take it out of clusters. That ends all its flows. " + ifReachable,
		Parts:  finding.FixTextParts{Alternative: ifReachable},
		WaitMs: resumeWaitMs(f),
		Steps: []repair.Step{
			repair.ManualStep{
				Text:       "set in " + repair.PropertiesFilePath(f),
				File:       f.File,
				Properties: finding.NamedValues{{Name: "clusters", Value: strings.Join(p.others, ", ")}},
			},
			repair.RestartStep{flow.SourceConnectorClass},
		},
	}}
}
