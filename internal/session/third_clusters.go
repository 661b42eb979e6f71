package session

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// EnabledFlows returns the flows that the input enables, sorted by name. Unlike AllFlows, it has those of all Strimzi
// resources, and none that was added only to be read.
func (s *Session) EnabledFlows() []snapshot.Flow {
	flows := slices.DeleteFunc(s.AllFlows(), func(f snapshot.Flow) bool {
		return s.isInferred(f) || f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	})
	if d := s.deployment; d != nil {
		for _, resource := range d.inputs.Strimzi {
			for _, f := range resource.EnabledFlows() {
				if !hasFlow(flows, f.Name()) {
					flows = append(flows, d.config.flowOfResource(d.inputs, resource, f))
				}
			}
		}
	}
	slices.SortFunc(flows, func(a, b snapshot.Flow) int { return cmp.Compare(a.Name(), b.Name()) })
	return flows
}

func (o *Config) flowOfResource(inputs *input.LoadedFiles, resource *conf.Deployment, f *conf.Flow) snapshot.Flow {
	described := o.flowFromConfig(inputs, f)
	described.File, described.Principal = resource.File, collect.Principals(resource, f)
	return described
}

// isInferred reports whether the input does not describe a flow that the session reads.
func (s *Session) isInferred(f snapshot.Flow) bool {
	return f.Mode == mm2.ModeDiscovered && s.IsLive() && !s.AddressesOnly
}

// ConfiguredModel returns the graph of the enabled flows. It has their settings and what the operator has declared, but
// no fact about the clusters, and so sends no request.
func (s *Session) ConfiguredModel() *flow.Model {
	snap := &snapshot.Snapshot{Flows: s.EnabledFlows(), MM2Version: s.Request.MM2Version, Scope: s.Request.Scope}
	snap.CollectedSettings = collected.Record()
	if s.AddMoves != nil {
		s.AddMoves(snap)
	}
	return flow.NewModel(snap)
}

// ListedClusters returns the aliases under clusters in an mm2.properties, in their order. It is nil for any other input.
func (s *Session) ListedClusters() []string {
	if s.deployment == nil || len(s.deployment.inputs.Strimzi) > 0 {
		return nil
	}
	return lists.Map(s.deployment.inputs.Deployment.Clusters, func(c conf.Cluster) string { return c.Alias })
}

// HasClusterBeside reports whether the input has one of two clusters, and also a third.
func (s *Session) HasClusterBeside(pair mm2.FlowID) bool {
	aliases := s.ListedClusters()
	for _, f := range s.EnabledFlows() {
		aliases = append(aliases, f.Source, f.Target)
	}
	isOfPair := func(alias string) bool { return alias == pair.Source || alias == pair.Target }
	return slices.ContainsFunc(aliases, isOfPair) && len(slices.DeleteFunc(aliases, isOfPair)) > 0
}

// IncludeClusters opens those ends of a flow that the configuration defines, although no selected flow has them.
func (s *Session) IncludeClusters(ctx context.Context, id mm2.FlowID) error {
	if s.deployment == nil {
		return nil
	}
	unopened := slices.DeleteFunc([]string{id.Source, id.Target}, func(alias string) bool {
		isDefined := func(c conf.Cluster) bool { return c.Alias == alias }
		return s.HasCluster(alias) || !slices.ContainsFunc(s.deployment.inputs.Deployment.Clusters, isDefined)
	})
	if len(unopened) == 0 {
		return nil
	}
	ends := []snapshot.Flow{{Source: id.Source, Target: id.Target}}
	return s.deployment.config.openClusters(ctx, s, s.deployment.inputs, ends, unopened, nil)
}

// IsUnreachable reports whether no broker of a cluster answers. It is false if the session cannot try that cluster.
func (s *Session) IsUnreachable(ctx context.Context, alias string) bool {
	fork := s.Fork()
	defer fork.Close()
	if _, isKnown := fork.ClientConfigs[alias]; !isKnown && s.deployment != nil {
		config := *s.deployment.config
		config.SourceConfig, config.TargetConfig = "", "" // they are meant for the selected flow's clusters
		fork.deployment, fork.ClientConfigs = &deployment{&config, s.deployment.inputs}, nil
		fork.connections = nil
		if fork.IncludeClusters(ctx, mm2.FlowID{Source: alias}) != nil {
			return false
		}
	}
	client, err := fork.OpenClient(alias, "", "", wire.ReadOnlyGuard())
	if err != nil {
		return false
	}
	failure, hasFailed := errors.AsType[*wire.InitialConnectionError](client.Connect(ctx))
	return hasFailed && failure.Code == int(codes.ClusterUnreachable)
}

// openForPlannedFlow opens the two clusters of a flow that has no connector or resource yet, with the settings that other flows
// have for them. isOpen is false unless a third cluster feeds the target, so that the flow could take its place.
func openForPlannedFlow(ctx context.Context, o Config, id mm2.FlowID) (_ *Session, isOpen bool) {
	if !o.AllowsPlannedFlow || len(o.Source)+len(o.Target) > 0 {
		return nil, false
	}
	files := map[string]string{}
	maps.Copy(files, o.ClientFiles)
	files[id.Source], files[id.Target] = cmp.Or(o.SourceConfig, files[id.Source]), cmp.Or(o.TargetConfig, files[id.Target])
	o.Flows, o.SourceConfig, o.TargetConfig, o.ClientFiles = nil, "", "", files
	s, err := Open(ctx, o)
	if err != nil {
		return nil, false
	}
	all, r := s.AllFlows(), &s.Request
	earlier := slices.IndexFunc(all, func(f snapshot.Flow) bool { return f.Target == id.Target })
	if earlier < 0 || id.Source == id.Target || !s.HasCluster(id.Source) {
		s.Close()
		return nil, false
	}
	r.Flows, r.UnselectedFlows, r.Scope.Flows = []snapshot.Flow{InferFlow(id, all[earlier])}, all, []string{id.String()}
	r.Clusters = slices.DeleteFunc(r.Clusters, func(c collect.Cluster) bool { return c.Alias != id.Source && c.Alias != id.Target })
	return s, true
}
