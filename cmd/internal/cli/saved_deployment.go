package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
)

// HasRemoteConfiguration reports whether the configuration comes from a Connect worker or the Kubernetes API.
func (cf *ConnectionFlags) HasRemoteConfiguration() bool {
	return len(cf.ConnectURL) > 0 || slices.ContainsFunc(cf.Files, kube.IsReference)
}

// NeedsRemoteConfiguration is false if the files alone describe the flows, and Connect only adds the connectors' states.
func (cf *ConnectionFlags) NeedsRemoteConfiguration(flows []snapshot.Flow) bool {
	isExported := func(f snapshot.Flow) bool { return f.Resource != nil && f.Resource.Live == nil }
	return cf.HasRemoteConfiguration() && !slices.ContainsFunc(flows, isExported)
}

// IsConfigurationLost takes an error of Connect, and reports whether a disaster may have caused it.
func (cf *ConnectionFlags) IsConfigurationLost(err error) bool {
	return err != nil && cf.HasRemoteConfiguration() && (session.IsTransient(err) || errors.As(err, new(*kube.Error)))
}

// ConnectAfterDisaster is Connect, but takes from a saved deployment what the input lacks or can no longer supply.
func (o *CommonOptions) ConnectAfterDisaster(ctx context.Context, d *saved.Deployment) (*session.Session, error) {
	if len(o.Files)+len(o.ConnectURL) == 0 {
		return o.ConnectToSaved(ctx, d)
	}
	instead := fmt.Sprintf("the saved settings are used, with %q at %s", d.Target.Alias, strings.Join(d.Target.Bootstrap, ","))
	if len(o.Target) > 0 {
		instead = "the saved settings are used"
	}
	o.IsFailback = true // the input may have only the opposite flow
	s, err := o.Connect(ctx)
	switch {
	case err == nil && s.HasCluster(d.Source.Alias) && s.HasCluster(d.Target.Alias):
		s.AddSaved(d)
		return s, nil
	case err == nil && o.ReadsFormerSource && s.HasClusterBeside(mm2.FlowID{Source: d.Source.Alias, Target: d.Target.Alias}):
		return s, nil // the saved settings lack the third cluster, which may need a new flow
	case err == nil && len(s.Flows()) == 0 && s.IsLive():
		s.Close()
		o.Streams.Notef("the configuration has no enabled flow, so %s", instead)
	case o.IsConfigurationLost(err) && ctx.Err() == nil:
		o.NoteLostConfiguration(instead, err)
	default:
		return s, err
	}
	return o.ConnectToSaved(ctx, d)
}

// NoteLostConfiguration says what is used instead.
func (o *CommonOptions) NoteLostConfiguration(instead string, err error) {
	what := "no Connect worker answers"
	if failure, ok := errors.AsType[*kube.Error](err); ok {
		what, _ = failure.CauseAndFix()
	}
	o.Streams.Notef("%s, so %s. That does not show that MirrorMaker 2 has stopped", what, instead)
}

// ConnectToSaved ignores the configuration.
func (o *CommonOptions) ConnectToSaved(ctx context.Context, d *saved.Deployment) (*session.Session, error) {
	id := mm2.FlowID{Source: d.Source.Alias, Target: d.Target.Alias}
	return o.ConnectWith(ctx, func(ctx context.Context, c session.Config) (*session.Session, error) {
		namesSide := len(c.Source)+len(c.Target) > 0 || c.SourceConfig+c.TargetConfig != ""
		isAmbiguous := namesSide && len(c.Flows) == 0 && len(d.Flows) > 1 && len(c.Files)+len(c.ConnectURL) > 0
		switch {
		case isAmbiguous:
			return nil, problem.Usagef("flows lead both ways, so it is unclear which cluster the client files and addresses " +
				"are for; name their direction with --flow SOURCE:TARGET")
		case o.selects(id.Reversed()):
			c.Source, c.Target, c.SourceConfig, c.TargetConfig = c.Target, c.Source, c.TargetConfig, c.SourceConfig
		}
		if o.ReadsFormerSource && d.Source.NeedsClientFile && c.SourceConfig+c.ClientFiles[id.Source] == "" {
			o.Streams.Notef("%q needs TLS or SASL. Once it is back, add its client properties with --source-config FILE", id.Source)
		}
		return session.OpenSaved(ctx, c, d)
	})
}

func (cf *ConnectionFlags) selects(id mm2.FlowID) bool {
	return slices.ContainsFunc(cf.Flows, func(flag string) bool {
		name, _ := input.ParseFlowFlag(flag) // opening the session reports an invalid one
		return name == id.String()
	})
}

// DeploymentOfLastFailover returns nil unless the last move between the selected clusters was a failover that saved it.
func (o *CommonOptions) DeploymentOfLastFailover() *saved.Deployment {
	return o.History.Store.DeploymentOfLastFailover(func(id mm2.FlowID) bool {
		return len(o.Flows) == 0 || o.selects(id) || o.selects(id.Reversed())
	})
}
