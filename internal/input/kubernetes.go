package input

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// KubernetesOptions says where kmm2/NAME arguments are looked up.
type KubernetesOptions struct {
	kube.Client
	SourceContext string // the context in which the source's brokers run; default: that of the resource
}

// ReadResources reads the KafkaMirrorMaker2 resources that args name as kmm2/NAME.
func (o KubernetesOptions) ReadResources(ctx context.Context, args []string) ([]*kube.Resource, error) {
	var resources []*kube.Resource
	for _, arg := range args {
		if !kube.IsReference(arg) {
			continue
		}
		if len(resources) == 0 {
			o.Client = o.WithCurrentContext(ctx)
		}
		r, err := o.Resource(ctx, arg)
		if err != nil {
			return nil, problem.Wrap(problem.Usage, err)
		}
		resources = append(resources, r)
	}
	if len(resources) == 0 && o.Context+o.Namespace+o.SourceContext != "" {
		return nil, problem.Usagef("--namespace, --context and --source-context apply to a resource in Kubernetes; " +
			"specify it as kmm2/NAME, or omit them")
	}
	return resources, nil
}

func (l *LoadedFiles) addResources() error {
	for _, r := range l.Resources {
		if len(l.Strimzi) > 0 && !kube.IsReference(l.MainFileName) {
			return problem.Usagef("%s: specify resources either as files or as kmm2/NAME, not both", l.MainFileName)
		}
		if err := l.addConfiguration(r.Reference, r.YAML); err != nil {
			return err
		}
	}
	return nil
}

// SecretNames returns the Secrets from which the operator takes the credentials and CAs of the given clusters, sorted.
func SecretNames(setup *conf.Deployment, aliases ...string) (names []string) {
	for _, alias := range aliases {
		for _, p := range StrimziSecretProperties(setup, alias) {
			for _, m := range secretPlaceholder.FindAllStringSubmatch(p.Value, -1) {
				names = append(names, m[1])
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// secretPlaceholder matches the start of ${secrets:NAME:KEY}, which conf writes for a field that names a Secret.
var secretPlaceholder = lazy.MustCompile(`\$\{secrets:([^:/}]*):`)

// BrokerClient returns the kubectl client in whose context and namespace the addresses of a cluster's brokers are meant.
func (l *LoadedFiles) BrokerClient(alias, sourceContext string) kube.Client {
	c := l.Resources[0].Client
	isWorkerCluster := func(f *conf.Flow) bool { return f.StrimziMirror.ConnectClusterAlias == alias }
	if sourceContext != "" && !slices.ContainsFunc(l.Deployment.Flows, isWorkerCluster) {
		c.Context = sourceContext
	}
	return c
}

// KubernetesRoles returns the Roles that mm2doctor needs for the flows' clusters.
func (l *LoadedFiles) KubernetesRoles(flows []*conf.Flow, sourceContext string) []kube.Role {
	var aliases []string
	for _, f := range flows {
		aliases = append(aliases, f.Source, f.Target)
	}
	var brokers []kube.Client
	for _, cluster := range l.Deployment.Clusters {
		addrs, _ := ParseBootstrapServers(cluster.Bootstrap.Value) // check reports an invalid address
		if len(addrs) == 0 || !slices.Contains(aliases, cluster.Alias) {
			continue
		}
		c := l.BrokerClient(cluster.Alias, sourceContext)
		host, _, _ := net.SplitHostPort(addrs[0])
		to, isCertain := kube.DestinationOf(host, c.Namespace)
		switch {
		case isCertain, strings.Contains(host, "-kafka-bootstrap.") && to.Namespace != "":
			c.Namespace = to.Namespace
		case c.Context != sourceContext || sourceContext == "":
			continue
		}
		brokers = append(brokers, c)
	}
	return kube.Roles(l.Resources, SecretNames(l.Deployment, aliases...), brokers)
}
