package session

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
)

// Describe returns what OpenSaved needs to stand in for this session along a flow.
func (s *Session) Describe(id mm2.FlowID) *saved.Deployment {
	d := &saved.Deployment{Source: s.endpointOf(id.Source), Target: s.endpointOf(id.Target), MM2Version: s.Request.MM2Version}
	for _, f := range s.AllFlows() {
		if f.Name() == id.String() || f.Name() == id.Reversed().String() {
			d.Flows = append(d.Flows, definitionOf(f))
		}
	}
	return d
}

func (s *Session) endpointOf(alias string) saved.Endpoint {
	addresses, _ := s.BootstrapOf(alias)
	client := s.ClientConfigs[alias]
	return saved.Endpoint{Alias: alias, Bootstrap: addresses, NeedsClientFile: client.TLS != nil || client.SASL != nil}
}

// definitionOf leaves out the state of a flow, which says nothing after a disaster. The settings that ran take the place
// of the file's, since they too will no longer be known to run.
func definitionOf(f snapshot.Flow) snapshot.Flow {
	if f.FoundWorker.Exists() { // the state file does not keep its topics, so it is as if they had not been found
		f.Mode, f.SourceConnector, f.CheckpointConnector = mm2.ModeDiscovered, "", ""
	}
	if f.RunningConfig.Known() {
		f.FileConfig = f.RunningConfig
	}
	return snapshot.Flow{
		Source: f.Source, Target: f.Target, Mode: f.Mode, File: f.File, FileConfig: f.FileConfig,
		ConnectURL: f.ConnectURL, ConnectAccess: f.ConnectAccess, WorkerVersion: f.WorkerVersion, WorkerCluster: f.WorkerCluster,
		SourceConnector: f.SourceConnector, CheckpointConnector: f.CheckpointConnector, ConnectorARNs: f.ConnectorARNs,
		Resource: f.Resource, Policy: f.Policy, Principal: f.Principal,
		SyncsTopic: f.SyncsTopic, SyncsCluster: f.SyncsCluster, CheckpointsTopic: f.CheckpointsTopic, HeartbeatsTopic: f.HeartbeatsTopic,
	}
}

// RefreshRunningSettings asks the Connect workers of the selected flows again. One that is silent leaves them as they were.
func (s *Session) RefreshRunningSettings(ctx context.Context) {
	for i := range s.Request.Flows {
		f := &s.Request.Flows[i]
		client := s.Request.ConnectByFlow[f.Name()]
		if client == nil {
			continue
		}
		connectors, err := client.ListMirrorConnectors(ctx)
		if err == nil && (collect.ConnectCluster{Connectors: connectors}).RunsFlow(f.Name()) {
			version := mm2.LowestApacheReleaseOf(s.Request.MM2Version)
			f.RunningConfig = collect.FlowFromConnectors(f.Source, f.Target, connectors, version).RunningConfig
		}
	}
}

// OpenSaved opens a session from a saved deployment and the client files. It reads no configuration, and asks no Connect
// worker and no Kubernetes API. --source, --target and their files refer to the saved flow.
func OpenSaved(ctx context.Context, o Config, d *saved.Deployment) (*Session, error) {
	if d.Target.NeedsClientFile && o.TargetConfig+o.ClientFiles[d.Target.Alias] == "" && len(o.Target) == 0 {
		return nil, problem.Usagef("cluster %q was reached with TLS or SASL, and the state file holds no credentials; "+
			"add its Kafka client properties with --target-config FILE", d.Target.Alias)
	}
	groups, err := CompileNameFilter("--group", o.Groups)
	if err != nil {
		return nil, err
	}
	o.Files, o.ConnectURL, o.Kubernetes = nil, nil, input.KubernetesOptions{}
	s, err := OpenEndpoints(ctx, o, []ClusterEndpoint{
		{Alias: d.Source.Alias, Bootstrap: d.Source.Bootstrap, IsSource: true},
		{Alias: d.Target.Alias, Bootstrap: d.Target.Bootstrap},
	})
	if err != nil {
		return nil, err
	}
	r := &s.Request
	r.Tool, r.GroupFilter, r.NamedGroups, r.MM2Version = o.Tool, groups, NamesWithoutWildcards(o.Groups), o.MM2Version
	r.Scope = o.selectionFlags(&input.LoadedFiles{})
	s.IsFromSavedDeployment = true
	s.AddSaved(d)
	for i := range r.Flows {
		if o.IsSourceLost {
			o.addFoundWorker(ctx, s, &r.Flows[i], d.Source.Bootstrap)
		}
	}
	return s, nil
}

// AddSaved adds what the input lacks, such as a return flow that only a lost worker knew.
func (s *Session) AddSaved(d *saved.Deployment) {
	r := &s.Request
	if r.MM2Version == "" && d.MM2Version != "" {
		r.MM2Version, r.MM2VersionFrom = d.MM2Version, "the state file"
	}
	for _, f := range d.Flows {
		if _, isDescribed := s.FindFlow(mm2.ParseFlowID(f.Name())); isDescribed {
			continue
		}
		r.Flows = slices.DeleteFunc(r.Flows, func(inferred snapshot.Flow) bool { return inferred.Name() == f.Name() })
		if f.Source == d.Source.Alias {
			r.Flows, r.UnresolvedFlows = append(r.Flows, f), nil
		} else {
			r.UnselectedFlows = append(r.UnselectedFlows, f)
		}
		if r.ConnectByFlow != nil && len(s.survey.Failures) > 0 {
			r.ConnectByFlow[f.Name()] = nil // another worker's answer would make it seem deleted
		}
	}
}

// HasCluster reports whether the session has opened a cluster.
func (s *Session) HasCluster(alias string) bool {
	_, isOpen := s.clusterOf(alias)
	return isOpen
}

func (s *Session) clusterOf(alias string) (_ collect.Cluster, isOpen bool) {
	if at := slices.IndexFunc(s.Request.Clusters, func(c collect.Cluster) bool { return c.Alias == alias }); at >= 0 {
		return s.Request.Clusters[at], true
	}
	return collect.Cluster{}, false
}
