package session

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// kubernetesAccess holds what a session needs if its configuration is a KafkaMirrorMaker2 resource read from Kubernetes
// (the argument kmm2/NAME): the resources, their Secrets, and the dialers that reach the brokers.
type kubernetesAccess struct {
	resources   []*kube.Resource
	secrets     *kube.Secrets
	secretNames []string // the Secrets that the opened clusters refer to
	dialers     []*kube.Dialer
	contexts    map[string]string // by cluster alias
}

// useKubernetes makes the session take Secrets from Kubernetes and reach brokers through it.
func (o *Config) useKubernetes(ctx context.Context, s *Session, inputs *input.LoadedFiles) {
	home := inputs.Resources[0].Client
	k := &kubernetesAccess{resources: inputs.Resources, secrets: kube.NewSecrets(home), contexts: map[string]string{}}
	s.kubernetes, s.dialers = k, map[string]wire.DialFunc{}
	for _, c := range inputs.Deployment.Clusters {
		d := kube.NewDialer(inputs.BrokerClient(c.Alias))
		d.OnDirect = func(addr string) {
			o.note("cluster " + c.Alias + ": kubectl cannot forward to " + addr + ", so it is reached directly; make sure that this " +
				"name leads to the same cluster from here")
		}
		k.contexts[c.Alias] = inputs.BrokerClient(c.Alias).Context
		k.dialers, s.dialers[c.Alias] = append(k.dialers, d), d.Dial
	}
	o.Secrets.ReadSecret = func(namespace, name string) (map[string][]byte, error) {
		// Refuse Secrets of other namespaces. Someone with fewer permissions than this user could otherwise edit the
		// resource so that mm2doctor sends such a Secret to a broker of their choice.
		if namespace != "" && namespace != home.Namespace && !o.Secrets.ResolveProviders {
			return nil, &kube.Error{
				Action:  "reading Secret " + namespace + "/" + name,
				Fix:     "add --resolve-secrets if you trust the resource",
				Message: "it is outside the resource's namespace " + home.Namespace,
			}
		}
		return k.secrets.Read(ctx, namespace, name)
	}
}

// checkClusterSecrets reads the Secrets of the clusters concurrently, and returns the first failure of each cluster.
func (o *Config) checkClusterSecrets(inputs *input.LoadedFiles, aliases []string) map[string]error {
	var reading task.Group
	failures := make([][]error, len(aliases))
	for i, alias := range aliases {
		references := inputs.SecretReferences(alias)
		failures[i] = make([]error, len(references))
		for j, r := range references {
			reading.Go(func() { failures[i][j] = o.Secrets.CheckSecret(r) })
		}
	}
	reading.Wait()
	byAlias := map[string]error{}
	for i, alias := range aliases {
		byAlias[alias] = cmp.Or(failures[i]...)
	}
	return byAlias
}

// secretError means that mm2doctor cannot authenticate to a Kafka cluster because a Kubernetes Secret could not be
// read.
type secretError struct {
	error
	configFlag string
}

func (e secretError) CauseAndFix() (why, next string) {
	own := "pass your own credentials with " + e.configFlag + " FILE"
	why, next = e.Error(), "correct the Secret or the resource, since MirrorMaker 2 needs it too"
	if failure, ok := errors.AsType[*kube.Error](e.error); ok {
		var advice string
		if why, advice = failure.CauseAndFix(); failure.Reason != kube.NotFound {
			next = advice
		}
	}
	return why, next + "; or " + own
}

// openWithoutSecret opens a cluster whose Secret could not be read. Every connection to that cluster fails with reason,
// while the command goes on to read the other cluster.
func (o *Config) openWithoutSecret(s *Session, inputs *input.LoadedFiles, alias string, addrs []string, reason secretError) (collect.Cluster, error) {
	s.lacksSecret = true
	s.dialers[alias] = func(context.Context, string, string) (net.Conn, error) { return nil, reason }
	for _, c := range inputs.Deployment.Clusters {
		if c.Alias == alias && len(addrs) == 0 {
			addrs, _ = input.ParseBootstrapServers(c.Bootstrap.Value) // open reports a missing address
		}
	}
	return o.openCluster(s, inputs, alias, addrs, mm2Client{}, "")
}

// flowFromConfig converts a configured flow to a snapshot.Flow. If the flow's resource was read from Kubernetes, it
// also records the kubectl contexts, which the commands in suggested fixes need.
func (o *Config) flowFromConfig(inputs *input.LoadedFiles, f *conf.Flow) snapshot.Flow {
	flow := collect.FlowFromConfig(f, inputs.MainFileName)
	for _, r := range inputs.AllResources() {
		if r.Metadata.Name == f.StrimziMirror.Name {
			flow.File = r.Reference
			flow.Resource.Live = &snapshot.LiveResource{Context: r.Client.Context, SourceContext: o.Kubernetes.SourceContext}
		}
	}
	return flow
}

// KubernetesScope returns the context and namespace in which a kmm2/NAME argument was found. It is zero without such an argument.
func (s *Session) KubernetesScope() kube.Client {
	if s.kubernetes == nil {
		return kube.Client{}
	}
	return s.kubernetes.resources[0].Client
}

// KubernetesContextOf returns the kubectl context through which a cluster's brokers are reached, or "".
func (s *Session) KubernetesContextOf(alias string) string {
	if s.kubernetes == nil {
		return ""
	}
	return s.kubernetes.contexts[alias]
}

// JobScript returns shell commands that run an mm2doctor command in a pod, if a broker could not be reached from here. Otherwise it
// returns "".
func (s *Session) JobScript(image, command string, args []string) string {
	if s.kubernetes == nil || !slices.ContainsFunc(s.kubernetes.dialers, (*kube.Dialer).NeedsPod) {
		return ""
	}
	return kube.JobScript(s.kubernetes.resources, s.kubernetes.secretNames, image, command, args)
}

// startReadingEvidence reads the KafkaMirrorMaker2 resource's status, its pods and their logs in the background. It
// returns a function that waits for the result.
func (s *Session) startReadingEvidence(ctx context.Context) func() input.KubernetesEvidence {
	if s.kubernetes == nil || !s.ReadPodLogs {
		return func() input.KubernetesEvidence { return input.KubernetesEvidence{} }
	}
	resources := s.diagnosedResources()
	return task.Start(func() input.KubernetesEvidence { return input.ReadKubernetesEvidence(ctx, resources) }).Wait
}

func (k *kubernetesAccess) close() {
	if k == nil {
		return
	}
	for _, d := range k.dialers {
		d.Close()
	}
}
