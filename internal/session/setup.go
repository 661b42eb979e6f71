package session

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collect"
)

// fromDeployment takes the clusters and flows from an mm2.properties or a Strimzi resource. With a single flow, --source and --target override
// its addresses.
func (o *Config) fromDeployment(s *Session, inputs *input.LoadedFiles) error {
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
	for _, f := range inputs.Deployment.EnabledFlows() {
		if !slices.Contains(flows, f) {
			s.Request.UnselectedFlows = append(s.Request.UnselectedFlows, collect.FlowFromConfig(f, inputs.MainFileName))
		}
	}
	var aliases []string
	for _, f := range flows {
		cf := collect.FlowFromConfig(f, inputs.MainFileName)
		cf.Principal = collect.Principals(inputs.Deployment, f)
		s.Request.Flows = append(s.Request.Flows, cf)
		aliases = append(aliases, f.Source, f.Target)
	}
	slices.Sort(aliases)
	for _, a := range slices.Compact(aliases) {
		file, flag := "", "--target-config"
		for _, f := range flows {
			if a == f.Source {
				file, flag = cmp.Or(o.SourceConfig, file), "--source-config"
			}
			if a == f.Target {
				file = cmp.Or(o.TargetConfig, file)
			}
		}
		if err := kubernetesSecretsError(inputs, a, flag); err != nil && file == "" && !o.Secrets.CanReadSecrets() {
			return err
		}
		cl, err := o.openConfigured(s, inputs, a, over[a], file)
		if err != nil {
			return err
		}
		s.Request.Clusters = append(s.Request.Clusters, cl)
	}
	return nil
}
