package session

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/kube"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/assemble"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collect"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// kubernetes is the part of a session whose configuration was given as kmm2/NAME.
type kubernetes struct {
	resources   []*kube.Resource
	secrets     *kube.Secrets
	secretNames []string // of the clusters in use
	dialers     []*kube.Dialer
}

// useKubernetes makes the session take Secrets from Kubernetes and reach brokers through it.
func (o *Config) useKubernetes(ctx context.Context, s *Session, inputs *input.LoadedFiles) {
	home := inputs.Resources[0].Client
	k := &kubernetes{resources: inputs.Resources, secrets: kube.NewSecrets(home)}
	s.kubernetes, s.dialers = k, map[string]wire.DialFunc{}
	for _, c := range inputs.Deployment.Clusters {
		d := kube.NewDialer(inputs.BrokerClient(c.Alias, o.Kubernetes.SourceContext))
		k.dialers, s.dialers[c.Alias] = append(k.dialers, d), d.Dial
	}
	o.Secrets.ReadSecret = func(namespace, name string) (map[string][]byte, error) {
		// Whoever edits the resource also chooses the broker that gets the password, and may have fewer permissions than this user.
		if namespace != "" && namespace != home.Namespace && !o.Secrets.ResolveProviders {
			return nil, fmt.Errorf("the Secret is outside the resource's namespace %s, and is read only with --resolve-secrets", home.Namespace)
		}
		return k.secrets.Read(ctx, namespace, name)
	}
}

// readSecrets reads the Secrets of the clusters side by side, and returns the first failure of each cluster.
func (k *kubernetes) readSecrets(ctx context.Context, inputs *input.LoadedFiles, aliases []string) map[string]error {
	var reading sync.WaitGroup
	var failures sync.Map
	for _, name := range input.SecretNames(inputs.Deployment, aliases...) {
		reading.Go(func() {
			if _, err := k.secrets.Read(ctx, "", name); err != nil {
				failures.Store(name, err)
			}
		})
	}
	reading.Wait()
	byAlias := map[string]error{}
	for _, alias := range aliases {
		for _, name := range slices.Backward(input.SecretNames(inputs.Deployment, alias)) {
			if err, failed := failures.Load(name); failed {
				byAlias[alias] = err.(error)
			}
		}
	}
	return byAlias
}

// secretError is a Secret that could not be read, as the reason why mm2doctor cannot authenticate to a cluster.
type secretError struct {
	error
	configFlag string
}

func (e secretError) CauseAndFix() (why, next string) {
	own := "pass your own credentials with " + e.configFlag + " FILE"
	if failure, ok := e.error.(*kube.Error); ok {
		why, next = failure.CauseAndFix()
		return why, next + "; or " + own
	}
	return e.Error(), own
}

// openWithoutSecret returns a cluster to which every connection fails with the reason, so that the other cluster is still read.
func (o *Config) openWithoutSecret(s *Session, inputs *input.LoadedFiles, alias string, addrs []string, reason secretError) (collect.Cluster, error) {
	s.dialers[alias] = func(context.Context, string, string) (net.Conn, error) { return nil, reason }
	for _, c := range inputs.Deployment.Clusters {
		if c.Alias == alias && len(addrs) == 0 {
			addrs, _ = input.ParseBootstrapServers(c.Bootstrap.Value) // open reports a missing address
		}
	}
	return o.open(s, inputs, alias, addrs, nil, "")
}

// flowFromConfig converts a configured flow. For a resource that was read from Kubernetes, it records where, for the commands in fixes.
func (o *Config) flowFromConfig(inputs *input.LoadedFiles, f *conf.Flow) snapshot.Flow {
	flow := collect.FlowFromConfig(f, inputs.MainFileName)
	for _, r := range inputs.Resources {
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

// JobScript returns shell commands that run an mm2doctor command in a pod, if a broker could not be reached from here. Otherwise it
// returns "".
func (s *Session) JobScript(image, command string, args []string) string {
	if s.kubernetes == nil || !slices.ContainsFunc(s.kubernetes.dialers, (*kube.Dialer).NeedsPod) {
		return ""
	}
	return kube.JobScript(s.kubernetes.resources, s.kubernetes.secretNames, image, command, args)
}

// startReadingLogs reads status and logs in the background, and returns a function that waits for them.
func (s *Session) startReadingLogs(ctx context.Context) func() []assemble.LabeledFile {
	if s.kubernetes == nil || !s.ReadPodLogs {
		return func() []assemble.LabeledFile { return nil }
	}
	read := make(chan []assemble.LabeledFile, 1)
	go func() { read <- input.ReadStatusAndLogs(ctx, s.kubernetes.resources) }()
	return func() []assemble.LabeledFile { return <-read }
}

func (k *kubernetes) close() {
	if k == nil {
		return
	}
	for _, d := range k.dialers {
		d.Close()
	}
}
