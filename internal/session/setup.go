package session

import (
	"context"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// fromDeployment takes the clusters and flows from an mm2.properties or a Strimzi resource. With a single flow, --source and --target override
// its addresses.
func (o *Config) fromDeployment(ctx context.Context, s *Session, inputs *input.LoadedFiles) error {
	s.deployment = &deployment{o, inputs}
	flows, unresolved, err := inputs.SelectedFlows()
	if err != nil {
		return err
	}
	if unresolved != nil {
		s.Request.UnresolvedFlows = append(s.Request.UnresolvedFlows, *unresolved)
	}
	if len(o.Source)+len(o.Target) > 0 && len(flows) != 1 {
		return problem.Usagef("--source and --target with %s require a single flow: add --flow", inputs.MainFileName)
	}
	over := map[string][]string{}
	for _, f := range flows {
		for _, x := range []struct {
			flag, alias string
			values      []string
		}{{"--source", f.Source, o.Source}, {"--target", f.Target, o.Target}} {
			alias, addrs, err := input.ParseAddresses(x.flag, x.values)
			if err != nil {
				return err
			}
			if alias != "" && alias != x.alias {
				return problem.Usagef("%s %s: the alias in flow %s is %s; omit the alias, or choose another flow with --flow", x.flag, x.values[0], f.Name(), x.alias)
			}
			if len(addrs) > 0 {
				over[x.alias] = addrs
			}
		}
	}
	s.Request.UnselectedFlows = append(s.Request.UnselectedFlows, o.unselectedFlows(inputs, flows)...)
	o.addOppositeResources(s, inputs, flows)
	var aliases []string
	first := len(s.Request.Flows)
	for _, f := range flows {
		cf := o.flowFromConfig(inputs, f)
		cf.Principal, cf.Workers = collect.Principals(inputs.Deployment, f), collect.Workers(inputs.Deployment, f)
		s.Request.Flows = append(s.Request.Flows, cf)
		aliases = append(aliases, f.Source, f.Target)
	}
	slices.Sort(aliases)
	if err := o.openClusters(ctx, s, inputs, s.Request.Flows, slices.Compact(aliases), over); err != nil {
		return err
	}
	for i, f := range flows {
		if f.StrimziMirror == nil { // otherwise the operator derives the settings of all clients
			s.addOddClients(&s.Request.Flows[first+i], explicitValues(f, conf.SourceConnector), explicitValues(f, conf.Worker))
		}
	}
	return nil
}

// openClusters opens the clusters of the flows. addresses maps a cluster alias to the bootstrap servers that --source
// or --target gave for it.
func (o *Config) openClusters(ctx context.Context, s *Session, inputs *input.LoadedFiles, flows []snapshot.Flow, aliases []string,
	addresses map[string][]string) error {
	// A cluster for which the user gave a client properties file needs no Kubernetes Secrets, because the file replaces
	// all of its client settings.
	needSecrets := slices.DeleteFunc(slices.Clone(aliases), func(alias string) bool {
		return o.clientFileOf(alias, flows).path != ""
	})
	var unreadable map[string]error
	if len(inputs.Resources) > 0 {
		o.useKubernetes(ctx, s, inputs)
		s.kubernetes.secretNames = inputs.SecretNames(aliases)
		if o.Secrets.SecretsDir == "" {
			unreadable = o.checkClusterSecrets(inputs, needSecrets)
		}
	}
	for _, alias := range aliases {
		file := o.clientFileOf(alias, flows)
		if slices.Contains(needSecrets, alias) && !o.Secrets.CanReadSecrets() {
			if err := kubernetesSecretsError(inputs, alias, file.flag); err != nil {
				return err
			}
		}
		var cluster collect.Cluster
		var err error
		if reason := unreadable[alias]; reason != nil {
			cluster, err = o.openWithoutSecret(s, inputs, alias, addresses[alias], secretError{reason, file.flag})
		} else {
			cluster, err = o.openConfigured(s, inputs, alias, addresses[alias], file.path)
		}
		if err != nil {
			return err
		}
		s.Request.Clusters = append(s.Request.Clusters, cluster)
	}
	return nil
}
