package session

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/collect"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/input"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/security"
	"github.com/mm2doctor/mm2doctor/internal/textfile"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// SharePacers makes all sessions that are opened with o, or with a later copy of it, share one rate limit for each cluster.
func (o *Config) SharePacers() { o.Pacers = &wire.Pacers{} }

// openConfigured opens a cluster of the configuration with MirrorMaker 2's own client settings, or with those in file if given.
func (o *Config) openConfigured(s *Session, inputs *input.LoadedFiles, alias string, addrs []string, file string) (collect.Cluster, error) {
	entries, _ := inputs.Deployment.AdminClientSettings(alias)
	isAddressGiven := len(addrs) > 0
	var props []security.Property
	for _, e := range entries {
		if e.Key == "bootstrap.servers" {
			if len(addrs) == 0 {
				servers, err := o.Secrets.ResolvePlaceholders(security.Property{Key: e.Key, Value: e.Value, Origin: e.Origin()})
				if err != nil {
					return collect.Cluster{}, problem.Usagef("cluster %s: %w", alias, err)
				}
				if addrs, err = input.ParseBootstrapServers(servers); err != nil {
					return collect.Cluster{}, problem.Usagef("%s: bootstrap.servers of %s: %v", e.Origin(), alias, err)
				}
			}
			continue
		}
		props = append(props, security.Property{Key: e.Key, Value: e.Value, Origin: e.Origin()})
	}
	if o.Secrets.CanReadSecrets() {
		props = append(props, input.StrimziSecretProperties(inputs.Deployment, alias)...)
	}
	if len(addrs) == 0 && len(inputs.Strimzi) > 0 {
		return collect.Cluster{}, problem.Usagef("%s: cluster %s has no bootstrapServers; add it", inputs.MainFileName, alias)
	}
	if len(addrs) == 0 {
		return collect.Cluster{}, problem.Usagef("%s: cluster %s has no %s.bootstrap.servers; add it", inputs.MainFileName, alias, alias)
	}
	own := mm2Client{props: props}
	if len(inputs.Strimzi) == 0 && !isAddressGiven {
		own.writtenKey = func(key string) string { return keyOfCluster(alias, key, entries) }
	}
	return o.openCluster(s, inputs, alias, addrs, own, file)
}

// mm2Client is how MirrorMaker 2 itself connects to a cluster. It is zero if that is unknown.
type mm2Client struct {
	props []security.Property
	// writtenKey adds the prefix that a client setting needs. It is nil for Strimzi, whose operator derives these settings,
	// and for an address from the command line, which may be of another listener than MirrorMaker 2 uses.
	writtenKey func(key string) string
}

// keyOfCluster returns the key of mm2.properties that changes a client setting for one cluster only.
func keyOfCluster(alias, key string, effective []conf.EffectiveSetting) string {
	ofAdmin := alias + ".admin." + key
	if slices.ContainsFunc(effective, func(e conf.EffectiveSetting) bool { return e.OriginalKey == ofAdmin }) {
		return ofAdmin // it outranks the cluster's own key
	}
	return alias + "." + key
}

// openCluster creates a cluster's client without connecting. If file is given, its properties replace own.
func (o *Config) openCluster(s *Session, inputs *input.LoadedFiles, alias string, addrs []string, own mm2Client, file string) (collect.Cluster, error) {
	props := own.props
	load := func() ([]security.Property, error) { return props, nil }
	if file != "" {
		var err error
		if props, err = readClientProperties(file); err != nil {
			return collect.Cluster{}, err
		}
		if err := s.addClientFile(clientFile{path: file, alias: alias, brokers: addrs}, props); err != nil {
			return collect.Cluster{}, err
		}
		if info, err := os.Stat(file); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
			load = func() ([]security.Property, error) { return readClientProperties(file) }
		}
	}
	if err := checkAWSCredentialsFlag(o.Secrets); err != nil {
		return collect.Cluster{}, err
	}
	renewer, set, err := security.NewRenewer(load, o.Secrets)
	if err != nil {
		return collect.Cluster{}, problem.Usagef("cluster %s: %w", alias, err)
	}
	o.addClientPasswords(s, props)
	for _, note := range set.Notes {
		o.note("cluster " + alias + ": " + note)
	}
	cfg := wire.Config{
		Bootstrap:       addrs,
		TLS:             set.TLS,
		SASL:            set.SASL,
		Timeout:         o.Timeout,
		SilenceLimit:    o.SilenceLimit,
		Alias:           alias,
		AddressMap:      inputs.AddressMap,
		SettingOrigins:  set.Origins,
		AuthFailureHint: set.AuthFailureHint,
		Progress:        s.Progress,
		Dial:            s.dialers[alias],
		Credentials:     renewer.Current,
	}
	if cfg.Dial == nil {
		cfg.Dial = o.Dial
	}
	if o.Pacers != nil {
		cfg.Pacer = o.Pacers.For(alias, o.ReadLimit, o.note)
		cfg.Pacer.SetPrincipal(set.Principal())
	}
	if file == "" {
		cfg.WrittenKey = own.writtenKey
	}
	if s.KubernetesContextOf(alias) != "" {
		cfg.TimeoutHint = "check the broker and, if its port is forwarded, the Kubernetes API server and the broker's node; or increase --timeout"
	}
	c, err := wire.NewClient(cfg)
	if err != nil {
		return collect.Cluster{}, problem.Wrap(problem.Usage, err)
	}
	s.Clients = append(s.Clients, c)
	if s.ClientConfigs == nil {
		s.ClientConfigs = map[string]wire.Config{}
	}
	s.ClientConfigs[alias] = cfg
	if s.connections == nil {
		s.connections = map[string]connection{}
	}
	s.connections[alias] = ownConnection(addrs, props)
	return collect.Cluster{
		Alias:              alias,
		Bootstrap:          addrs,
		CommandConfig:      file,
		Client:             c,
		Principal:          set.Principal(),
		UsesMM2Credentials: file == "" && (set.TLS != nil || set.SASL != nil),
		HasPlaintextConfig: file != "" && set.TLS == nil && set.SASL == nil,
	}, nil
}

func readClientProperties(file string) ([]security.Property, error) {
	b, err := limit.Credentials.ReadFile(file)
	if err != nil {
		return nil, problem.Usagef("%v; specify a Kafka client properties file", err)
	}
	p, diags := conf.ParseSettings(file, textfile.Decode(b))
	if err := confdoc.FirstFatalError(diags); err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	var out []security.Property
	for _, e := range p.EffectiveEntries() {
		out = append(out, security.Property{Key: e.Key, Value: e.Value, Origin: fmt.Sprintf("%s:%d", file, e.Line)})
	}
	return out, nil
}

func kubernetesSecretsError(inputs *input.LoadedFiles, alias, flag string) error {
	i := slices.IndexFunc(inputs.Deployment.Clusters, func(c conf.Cluster) bool { return c.Alias == alias })
	if i < 0 || len(inputs.Deployment.Clusters[i].Secrets) == 0 {
		return nil
	}
	var what []string
	for _, e := range inputs.Deployment.Clusters[i].Secrets {
		what = append(what, fmt.Sprintf("%s at %s", e.Value, e.Origin()))
	}
	var names []string
	for _, c := range inputs.Deployment.Clusters {
		for _, reference := range inputs.SecretReferences(c.Alias) {
			names = append(names, reference.Name)
		}
	}
	slices.Sort(names)
	return problem.Usagef("cluster %s: cannot connect with the resource alone: its credentials (%s) are in Kubernetes secrets, "+
		"which cannot be read here; copy them to DIR/NAME/KEY and add --secrets-dir DIR, or put them in a Kafka client "+
		"properties file, as for --command-config in Kafka's tools, and pass it as %s FILE. "+
		"In the Helm chart, set config.referencedSecrets={%s}",
		alias, strings.Join(what, ", "), flag, strings.Join(slices.Compact(names), ","))
}

// OpenClient opens an additional client for the cluster with the given alias. Unlike the session's own clients, which
// are read-only, it may send any request that g allows. role and flag appear only in the error for an unknown alias:
// role says what the cluster is needed for, and flag is the option that gives its address.
func (s *Session) OpenClient(alias, role, flag string, g wire.RequestGuard) (*wire.Client, error) {
	cfg, ok := s.ClientConfigs[alias]
	if !ok {
		return nil, problem.Usagef("the input has no cluster %s, %s; specify the configuration that the plan was created with, or %s %s=HOST:PORT", alias, role, flag, alias)
	}
	cfg.Guard = g
	c, err := wire.NewClient(cfg)
	if err != nil {
		return nil, problem.Wrap(problem.Usage, err)
	}
	s.Clients = append(s.Clients, c)
	return c, nil
}

func checkAWSCredentialsFlag(x security.CredentialOptions) error {
	source, profile, _ := strings.Cut(x.AWSCredentials, ":")
	switch {
	case slices.Contains([]string{"", "env", "web-identity", "container"}, x.AWSCredentials), source == "profile" && profile != "":
		return nil
	}
	return problem.Usagef("--aws-credentials %s: must be one of env, web-identity, container, profile:NAME", x.AWSCredentials)
}
