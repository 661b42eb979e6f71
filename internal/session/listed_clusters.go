package session

import (
	"context"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/activity"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// listedClusterTimeout bounds the wait for a cluster that no flow uses.
const listedClusterTimeout = 3 * time.Second

// addListedClusters records the clusters of an mm2.properties that has more than two. If MirrorMaker 2 does not run, it tries
// whether those without a flow accept a connection, since one that is lost keeps MirrorMaker 2 from starting.
func (s *Session) addListedClusters(ctx context.Context, snap *snapshot.Snapshot) {
	isDedicated := slices.ContainsFunc(snap.Flows, func(f snapshot.Flow) bool { return f.Mode == mm2.ModeDedicated })
	if !isDedicated || s.deployment == nil || len(s.deployment.inputs.Deployment.Clusters) <= 2 {
		return
	}
	d := s.deployment.inputs.Deployment
	for _, c := range d.Clusters {
		hasWorker := slices.ContainsFunc(d.Flows, func(f *conf.Flow) bool { return f.HasHerder && f.Target == c.Alias })
		snap.ListedClusters = append(snap.ListedClusters, snapshot.ListedCluster{
			Alias: c.Alias, Bootstrap: c.PrintableServers(), HasWorker: hasWorker,
		})
	}
	isUntried := func(c snapshot.ListedCluster) bool { return c.HasWorker && !s.HasCluster(c.Alias) }
	if hasSelectedFlows := len(snap.Scope.Flows) > 0; hasSelectedFlows || !slices.ContainsFunc(snap.ListedClusters, isUntried) {
		return
	}
	if !slices.ContainsFunc(flow.NewModel(snap).Flows, activity.MayHaveFailedToStart) {
		return
	}
	var tries task.Group
	for i, c := range snap.ListedClusters {
		if isUntried(c) {
			tries.Go(func() { snap.ListedClusters[i].IsSilent = s.isSilent(ctx, c.Bootstrap) })
		}
	}
	tries.Wait()
}

// isSilent is false if there is no plain address to try, as with a config provider's variable.
func (s *Session) isSilent(ctx context.Context, addresses []string) bool {
	dial := s.deployment.config.Dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	for _, address := range addresses {
		if _, _, err := net.SplitHostPort(address); err != nil || strings.Contains(address, "${") {
			return false
		}
		attempt, cancel := context.WithTimeout(ctx, listedClusterTimeout)
		conn, err := dial(attempt, "tcp", address)
		cancel()
		if err == nil {
			_ = conn.Close() // nothing was sent
			return false
		}
	}
	return len(addresses) > 0 && ctx.Err() == nil
}
