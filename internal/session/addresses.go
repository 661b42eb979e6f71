package session

import (
	"cmp"
	"context"
	"errors"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// fromAddresses opens the clusters given by --source and --target and discovers the flows from their topics.
func (o *Config) fromAddresses(ctx context.Context, s *Session, inputs *input.LoadedFiles) error {
	switch hasSource, hasTarget := len(o.Source) > 0, len(o.Target) > 0; {
	case hasSource && !hasTarget:
		return problem.Usagef("--target is missing: add --target HOST:PORT, or specify an mm2.properties")
	case hasTarget && !hasSource:
		return problem.Usagef("--source is missing: add --source HOST:PORT, or specify an mm2.properties")
	case !hasSource:
		return problem.Usagef("nothing to read: specify an mm2.properties, or --source HOST:PORT and --target HOST:PORT; " +
			"or name the inputs once in .mm2doctor.yaml")
	}
	sa, saddrs, err := input.ParseAddresses("--source", o.Source)
	if err != nil {
		return err
	}
	ta, taddrs, err := input.ParseAddresses("--target", o.Target)
	if err != nil {
		return err
	}
	if len(inputs.Flows) == 1 {
		id := mm2.ParseFlowID(inputs.Flows[0])
		sa, ta = cmp.Or(sa, id.Source), cmp.Or(ta, id.Target)
	}
	src, err := o.openCluster(s, inputs, cmp.Or(sa, "source"), saddrs, mm2Client{}, o.SourceConfig)
	if err != nil {
		return err
	}
	dst, err := o.openCluster(s, inputs, cmp.Or(ta, "target"), taddrs, mm2Client{}, o.TargetConfig)
	if err != nil {
		return err
	}
	s.AddressesOnly = len(o.Files) == 0
	s.Progress("finding flows")
	reading, cancel := s.ContextWithDeadline(ctx)
	defer cancel()
	findOnTarget := func() (isFound bool) {
		found, isFound := o.findFlowOnTarget(ctx, s, mm2.FlowID{Source: sa, Target: ta}, src.Bootstrap, dst)
		if isFound {
			src.Alias, dst.Alias, s.Request.Flows = found.Source, found.Target, []snapshot.Flow{found}
		}
		return isFound
	}
	pair := collect.ClusterPair{Source: src.Client, Target: dst.Client, SourceAlias: sa, TargetAlias: ta, InternalTopics: s.Request.InternalTopics}
	pair.SourceServers, pair.TargetServers, pair.Now = src.Bootstrap, dst.Bootstrap, o.Now()
	pair.FindsConnectWorker = o.ReadsConnectTopics && len(o.ConnectURL) == 0
	pair.KeepsSeveralFlows = o.KeepsSeveralFlows
	var hasSource bool
	if !o.IsSourceLost || !findOnTarget() { // a silent source would hold up a failover
		err := src.Client.Connect(reading)
		if hasSource = err == nil; isUnreachable(err) && o.MayLackSource && !o.IsSourceLost {
			findOnTarget()
		}
	}
	if hasSource && dst.Client.Connect(reading) == nil {
		found, err := collect.DiscoverFlows(reading, pair)
		if err == nil {
			if len(inputs.Flows) == 1 && len(found.Problems) == 1 && found.Problems[0].Slug == slugs.AliasUnknown {
				return problem.Usagef("there is no flow %s between these clusters: %s", input.FormatFlowFlag(inputs.Flows[0]), found.Problems[0].Cause)
			}
			src.Alias, dst.Alias = found.SourceAlias, found.TargetAlias
			s.Request.Flows, s.Request.UnresolvedFlows, s.Request.UnknownReasons = found.Flows, found.Problems, found.UnknownReasons
		}
	}
	for _, f := range s.Request.Flows {
		if collect.IsNamedByStrimzi(&f) {
			o.note("the connectors of " + f.Name() + " have Strimzi's names; for its fixes, specify the resource (kmm2/NAME) instead of " +
				"the addresses, since the operator reverts a fix that is made through the REST API")
		}
	}
	if src.Alias == dst.Alias {
		src.Alias, dst.Alias = "source", "target"
	}
	s.renameConfigs(src.Alias, cmp.Or(sa, "source"), dst.Alias, cmp.Or(ta, "target"))
	s.Request.Clusters = []collect.Cluster{src, dst}
	for _, f := range s.Request.Flows {
		s.addAlias(src, f.Source)
		s.addAlias(dst, f.Target)
	}
	return ctx.Err()
}

// addAlias makes an open cluster known under the alias that a further flow gives it.
func (s *Session) addAlias(c collect.Cluster, alias string) {
	if _, isKnown := s.ClientConfigs[alias]; isKnown || len(s.Request.Flows) == 1 {
		return
	}
	cfg := s.ClientConfigs[c.Alias]
	c.Alias, cfg.Alias = alias, alias
	s.ClientConfigs[alias], s.Request.Clusters = cfg, append(s.Request.Clusters, c)
}

// isUnreachable reports whether no broker has answered, as opposed to one that has refused the login.
func isUnreachable(err error) bool {
	failure, isInitial := errors.AsType[*wire.InitialConnectionError](err)
	return isInitial && failure.Code == int(codes.ClusterUnreachable)
}

// renameConfigs moves the two client configs from their provisional aliases to the aliases that were discovered on the clusters.
func (s *Session) renameConfigs(source, sourceWas, target, targetWas string) {
	a, b := s.ClientConfigs[sourceWas], s.ClientConfigs[targetWas]
	a.Alias, b.Alias = source, target
	s.ClientConfigs = map[string]wire.Config{source: a, target: b}
	for alias, cfg := range s.ClientConfigs {
		if cfg.Pacer != nil {
			cfg.Pacer.Rename(alias)
		}
	}
}

// ClusterEndpoint is the alias and bootstrap servers of a cluster, as stored in a plan file.
type ClusterEndpoint struct {
	Alias     string
	Bootstrap []string
	IsSource  bool // selects the --source options rather than the --target ones
	Lost      bool // --source-lost: mm2doctor never connects to this cluster
}

// OpenEndpoints opens a session to known clusters without looking for flows. Addresses in o override those of the endpoints.
func OpenEndpoints(ctx context.Context, o Config, ends []ClusterEndpoint) (*Session, error) {
	s, inputs, err := o.load(ctx)
	if err != nil {
		return nil, err
	}
	s.Request = collect.Request{Now: o.Now, Progress: s.Progress, InternalTopics: s.Request.InternalTopics, SlowReads: s.Request.SlowReads}
	for _, c := range ends {
		flag, given, config := "--target", o.Target, o.TargetConfig
		if c.IsSource {
			flag, given, config = "--source", o.Source, o.SourceConfig
		}
		alias, addrs, err := input.ParseAddresses(flag, given)
		if err != nil {
			return s.closeOnError(err)
		}
		if alias != "" && alias != c.Alias {
			return s.closeOnError(problem.Usagef("%s %s: this cluster's alias in the plan or state file is %s", flag, given[0], c.Alias))
		}
		if len(addrs) == 0 {
			addrs = c.Bootstrap
		}
		if len(addrs) == 0 || c.Lost {
			continue
		}
		cl, err := o.openCluster(s, inputs, c.Alias, addrs, mm2Client{}, cmp.Or(config, o.ClientFiles[c.Alias]))
		if err != nil {
			return s.closeOnError(err)
		}
		s.Request.Clusters = append(s.Request.Clusters, cl)
	}
	return s, nil
}
