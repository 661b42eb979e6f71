package session

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// deployment is the mm2.properties or Strimzi resource that a session was opened with. It also describes the disabled flows.
type deployment struct {
	config *Config
	inputs *input.LoadedFiles
}

func (d *deployment) flow(id mm2.FlowID) (*conf.Flow, bool) {
	if d == nil {
		return nil, false
	}
	return d.inputs.Deployment.Flow(id.String())
}

// OpenForFailback is like Open, but also accepts --flow a:b if flow a->b is disabled, or if the input describes only
// flow b->a.
func OpenForFailback(ctx context.Context, o Config) (*Session, error) {
	s, err := Open(ctx, o)
	if len(o.Flows) != 1 {
		return s, err
	}
	name, flagErr := input.ParseFlowFlag(o.Flows[0])
	if flagErr != nil {
		return s, err
	}
	id := mm2.ParseFlowID(name)
	if err != nil {
		reversed := o
		reversed.Flows = []string{id.Reversed().String()}
		reversed.Source, reversed.Target, reversed.SourceConfig, reversed.TargetConfig = o.Target, o.Source, o.TargetConfig, o.SourceConfig
		opposite, oppositeErr := Open(ctx, reversed)
		if oppositeErr != nil {
			if planned, isOpen := openForPlannedFlow(ctx, o, id); isOpen {
				return planned, nil
			}
			return s, err
		}
		s = opposite
	}
	return s, s.IncludeFormerFlow(ctx, id)
}

// FindFlow returns a flow that the input describes, even if it is disabled or --flow does not select it.
func (s *Session) FindFlow(id mm2.FlowID) (snapshot.Flow, bool) {
	for _, f := range s.AllFlows() {
		if f.Name() == id.String() && !s.isInferred(f) {
			return f, true
		}
	}
	if f, ok := s.deployment.flow(id); ok {
		return s.deployment.config.flowFromConfig(s.deployment.inputs, f), true
	}
	return snapshot.Flow{}, false
}

// InferOppositeFlow returns the flow in the opposite direction of f, assuming the same replication policy and offset-syncs.topic.location.
func InferOppositeFlow(f snapshot.Flow) snapshot.Flow {
	return InferFlow(mm2.FlowID{Source: f.Target, Target: f.Source}, f)
}

// InferFlow returns a flow with the replication policy and the offset-syncs.topic.location of f.
func InferFlow(id mm2.FlowID, f snapshot.Flow) snapshot.Flow {
	naming := collect.TopicNamingSettings{Source: id.Source, Target: id.Target, PolicyClass: f.Policy.Class, Separator: f.Policy.Separator,
		SeparatorSet: true, InternalSeparatorEnabled: f.Policy.InternalSeparator == f.Policy.Separator}
	if f.SyncsCluster == f.Target {
		naming.OffsetSyncsLocation = "target"
	}
	inferred := collect.NewFlow(naming)
	inferred.Mode = mm2.ModeDiscovered
	return inferred
}

// IncludeFormerFlow makes TakeSnapshot read a flow that may no longer run, because a failback needs the offset syncs
// that this flow wrote. If the input describes only the opposite direction, the flow is inferred from that. If the
// input describes neither direction, nothing changes.
func (s *Session) IncludeFormerFlow(ctx context.Context, id mm2.FlowID) error {
	if !s.IsLive() {
		return nil
	}
	if !hasFlow(s.Request.Flows, id.String()) {
		f, ok := s.FindFlow(id)
		if !ok {
			if f, ok = s.FindFlow(id.Reversed()); !ok {
				return nil
			}
			f = InferOppositeFlow(f)
		}
		s.Request.Flows, s.Request.UnresolvedFlows = append(s.Request.Flows, f), nil
	}
	return s.IncludeClusters(ctx, id)
}

// BootstrapOf returns a cluster's addresses, also if the session has not opened it, and the user's client properties file for it.
func (s *Session) BootstrapOf(alias string) (addresses []string, commandConfig string) {
	for _, c := range s.Request.Clusters {
		if c.Alias == alias {
			return c.Bootstrap, c.CommandConfig
		}
	}
	if s.deployment != nil {
		for _, c := range s.deployment.inputs.Deployment.Clusters {
			if c.Alias == alias {
				return c.PrintableServers(), ""
			}
		}
	}
	return nil, ""
}

// unselectedFlows returns the enabled flows of an mm2.properties or Strimzi resource that --flow does not select.
func (o *Config) unselectedFlows(inputs *input.LoadedFiles, selected []*conf.Flow) (flows []snapshot.Flow) {
	for _, f := range inputs.Deployment.EnabledFlows() {
		if !slices.Contains(selected, f) {
			flows = append(flows, o.flowFromConfig(inputs, f))
		}
	}
	return flows
}

// AccessTo returns what a printed command needs to reach a cluster, and no fact about it.
func (s *Session) AccessTo(alias string) snapshot.Cluster {
	access := snapshot.Cluster{Alias: alias}
	access.Bootstrap, access.CommandConfig = s.BootstrapOf(alias)
	for _, c := range s.Request.Clusters {
		if c.Alias == alias {
			access.UsesMM2Credentials, access.HasPlaintextConfig = c.UsesMM2Credentials, c.HasPlaintextConfig
		}
	}
	return access
}
