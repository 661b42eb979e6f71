package session

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// OpenWithoutSource opens a session for --source-lost from just --target and --flow. It ignores o.Files. Unless the target's
// topics show how the flow was run, it assumes MirrorMaker 2's default settings.
func OpenWithoutSource(ctx context.Context, o Config) (*Session, error) {
	if len(o.Target) == 0 || len(o.Flows) != 1 {
		return nil, problem.Usagef("--source-lost without a configuration requires --target HOST:PORT and --flow SOURCE:TARGET")
	}
	name, err := input.ParseFlowFlag(o.Flows[0])
	if err != nil {
		return nil, err
	}
	_, addrs, err := input.ParseAddresses("--target", o.Target)
	if err != nil {
		return nil, err
	}
	o.ConnectURL, o.ConnectTLSFile = nil, ""
	id := mm2.ParseFlowID(name)
	version, err := input.ParseMM2Version(o.MM2Version)
	if err != nil {
		return nil, err
	}
	// Parse a minimal mm2.properties to get MirrorMaker 2's defaults. The source address is a required placeholder and is never dialled.
	text := fmt.Sprintf("clusters = %[1]s, %[2]s\n%[1]s.bootstrap.servers = lost:9092\n%[2]s.bootstrap.servers = %[3]s\n%[4]s.enabled = true\n",
		id.Source, id.Target, strings.Join(addrs, ","), id)
	setup, err := conf.ParseMM2Properties("--flow "+o.Flows[0], []byte(text), version)
	if err != nil {
		return nil, problem.Usagef("--flow %s: %v", o.Flows[0], err)
	}
	inputs := &input.LoadedFiles{
		Deployment:   setup,
		MainFileName: "--flow " + o.Flows[0],
		Flows:        []string{name},
		AddressMap:   map[string]string{},
		MM2Version:   strings.TrimSpace(o.MM2Version),
		Version:      version,
	}
	s, err := o.newSession()
	if err != nil {
		return nil, err
	}
	if err := o.findFlowsAndClusters(ctx, s, inputs); err != nil {
		return s.closeOnError(err)
	}
	target, _ := s.clusterOf(id.Target)
	found, isFound := o.findFlowOnTarget(ctx, s, id, nil, target)
	// Without a worker's topics, the names of the replicas can still rule out the default policy.
	keepsNames := isFound && found.ReplicationPolicy(mm2.Version{}).KeepsNames()
	if isFound && found.Mode != mm2.ModeDiscovered || keepsNames {
		s.Request.Flows, s.AddressesOnly = []snapshot.Flow{found}, true
	}
	return s, nil
}

// findFlowOnTarget looks in the target's topics for the flow from a lost source, and for the Connect worker that ran it. Those
// topics outlive the worker. An alias of id may be empty.
func (o *Config) findFlowOnTarget(ctx context.Context, s *Session, id mm2.FlowID, sourceServers []string, target collect.Cluster) (snapshot.Flow, bool) {
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	target.Client.KeepAsking()
	if target.Client.Connect(reading) != nil { // the snapshot reports it
		return snapshot.Flow{}, false
	}
	return collect.DiscoverFlowOnTarget(reading, collect.ClusterPair{
		Target: target.Client, SourceAlias: id.Source, TargetAlias: id.Target,
		SourceServers: sourceServers, TargetServers: target.Bootstrap,
		InternalTopics: s.Request.InternalTopics, FindsConnectWorker: o.ReadsConnectTopics || o.IsSourceLost, Now: o.Now(),
	})
}

// addFoundWorker lets the worker's topics show the state of a saved flow, since no worker is asked for it.
func (o *Config) addFoundWorker(ctx context.Context, s *Session, f *snapshot.Flow, sourceServers []string) {
	target, isOpen := s.clusterOf(f.Target)
	if mayRunOnConnect := f.Mode == mm2.ModeConnect || f.Mode == mm2.ModeDiscovered; !mayRunOnConnect || !isOpen {
		return
	}
	found, _ := o.findFlowOnTarget(ctx, s, mm2.FlowID{Source: f.Source, Target: f.Target}, sourceServers, target)
	if found.FoundWorker.Exists() {
		f.Mode, f.FoundWorker = found.Mode, found.FoundWorker
		f.SourceConnector = cmp.Or(found.SourceConnector, f.SourceConnector)
		f.CheckpointConnector = cmp.Or(found.CheckpointConnector, f.CheckpointConnector)
	}
}
