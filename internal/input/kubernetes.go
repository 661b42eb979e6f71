package input

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
)

// KubernetesOptions says where kmm2/NAME arguments are looked up.
type KubernetesOptions struct {
	kube.Client
	// SourceContext is the kubectl context of the source cluster's brokers. It defaults to the context of the
	// KafkaMirrorMaker2 resource.
	SourceContext string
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
		return nil, o.missingReferenceError(args)
	}
	return resources, nil
}

// missingReferenceError returns the usage error for --namespace, --context or --source-context without a kmm2/NAME
// argument.
func (o KubernetesOptions) missingReferenceError(args []string) error {
	const cause = "--namespace, --context and --source-context apply to a resource in Kubernetes"
	if len(args) == 0 {
		return problem.Usagef("%s; specify it as kmm2/NAME, with a name from %s", cause, o.CommandLine("get", "kafkamirrormaker2s"))
	}
	if last := args[len(args)-1]; kube.IsReference("kmm2/"+last) && !strings.Contains(last, ".") {
		return problem.Usagef("%s; specify it as kmm2/%s", cause, last)
	}
	return problem.Usagef("%s; specify it as kmm2/NAME, or omit them", cause)
}

func (l *LoadedFiles) addResources() error {
	for _, r := range l.Resources {
		if len(l.Strimzi) > 0 && !kube.IsReference(l.MainFileName) {
			return problem.Usagef("%s: specify resources either as files or as kmm2/NAME, not both", l.MainFileName)
		}
		if err := l.addConfiguration(loader.File{Name: r.Reference, Bytes: r.YAML}); err != nil {
			return err
		}
	}
	return l.addReturnResources()
}

// SecretReferences returns the Secrets with the credentials and CAs of a cluster.
func (l *LoadedFiles) SecretReferences(alias string) []security.SecretReference {
	entries := StrimziSecretProperties(l.Deployment, alias)
	settings, _ := l.Deployment.AdminClientSettings(alias)
	for _, e := range settings {
		entries = append(entries, security.Property{Key: e.Key, Value: e.Value})
	}
	return security.SecretReferences(entries...)
}

// SecretNames returns the sorted names of the Kubernetes Secrets that the Kafka clusters with these aliases refer to.
// It omits Secrets outside the namespace of the KafkaMirrorMaker2 resource.
func (l *LoadedFiles) SecretNames(aliases []string) (names []string) {
	for _, alias := range aliases {
		for _, r := range l.SecretReferences(alias) {
			if r.Namespace == "" || r.Namespace == l.Resources[0].Client.Namespace {
				names = append(names, r.Name)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// assignSourceContext records which Kafka cluster --source-context applies to. It fails if the selected flows have
// different source clusters.
func (l *LoadedFiles) assignSourceContext(context string) error {
	if context == "" {
		return nil
	}
	flows, _, err := l.SelectedFlows()
	for _, f := range flows {
		if f.Source != flows[0].Source {
			return problem.Usagef("--source-context applies to one cluster, but %s and %s are both sources; add --flow", flows[0].Source, f.Source)
		}
		l.sourceAlias, l.sourceContext = f.Source, context
	}
	return err
}

// BrokerClient returns the kubectl client whose context and namespace are used to resolve the broker addresses of the
// Kafka cluster with the given alias.
func (l *LoadedFiles) BrokerClient(alias string) kube.Client {
	c := l.Resources[0].Client
	if l.sourceContext != "" && alias == l.sourceAlias {
		c.Context = l.sourceContext
	}
	return c
}

// KubernetesRoles returns the Roles that mm2doctor needs for the flows' clusters.
func (l *LoadedFiles) KubernetesRoles(flows []*conf.Flow) []kube.Role {
	var aliases []string
	for _, f := range flows {
		aliases = append(aliases, f.Source, f.Target)
	}
	var brokers []kube.Client
	for _, cluster := range l.Deployment.Clusters {
		addrs, _ := ParseBootstrapServers(cluster.Bootstrap.Value) // `mm2doctor check` reports an invalid address
		if len(addrs) == 0 || !slices.Contains(aliases, cluster.Alias) {
			continue
		}
		c := l.BrokerClient(cluster.Alias)
		host, _, _ := net.SplitHostPort(addrs[0])
		if to, _ := kube.DestinationOf(host, c.Namespace); to.Namespace != "" {
			c.Namespace = to.Namespace
		} else if cluster.Alias != l.sourceAlias {
			continue
		}
		brokers = append(brokers, c)
	}
	return kube.Roles(l.Resources[0], l.resourceNames(), l.SecretNames(aliases), brokers)
}
