package conf

import (
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// ParseMM2Properties parses and resolves an mm2.properties file. If b is not a valid properties file, it returns only an *Error.
func ParseMM2Properties(name string, b []byte, v mm2.Version) (*Deployment, error) {
	if err := checkIsProperties(name, b); err != nil {
		return nil, err
	}
	p, diags := ParseSettings(name, b)
	for _, d := range diags {
		if d.Fatal {
			return nil, &Error{File: name, Line: d.Line, Summary: "the properties file cannot be parsed", Reason: d.Text,
				Fix: "correct the line; MirrorMaker 2 does not start with it"}
		}
	}
	return ResolveMM2Properties(p, v)
}

// ResolveMM2Properties applies the precedence rules of connect-mirror-maker in release v, or in the newest release for the zero version.
//
// If the "clusters" property is unusable, it returns only an *Error. For other problems it returns the complete result and the first
// problem.
func ResolveMM2Properties(p *confdoc.Properties, v mm2.Version) (*Deployment, error) {
	return resolvePairs(p, v, func(mm2.FlowID) bool { return true })
}

func resolvePairs(p *confdoc.Properties, v mm2.Version, isWanted func(mm2.FlowID) bool) (*Deployment, error) {
	r := &resolver{props: p, version: v, file: p.Name, entries: p.EffectiveEntries()}
	d := &Deployment{File: p.Name, Version: v}
	aliases, err := r.clusterAliases()
	if err != nil {
		return nil, err
	}
	for _, a := range aliases {
		c := Cluster{Alias: a, client: r.clusterSettings(a)}
		c.Bootstrap = c.client["bootstrap.servers"]
		d.Clusters = append(d.Clusters, c)
	}
	r.collectCommonSettings()
	for i, a := range d.Clusters {
		for j, b := range d.Clusters {
			if i != j && isWanted(mm2.FlowID{Source: a.Alias, Target: b.Alias}) {
				d.Flows = append(d.Flows, r.resolveFlow(a, b))
			}
		}
	}
	d.Problems = r.findProblems(d)
	if len(d.Problems) > 0 {
		return d, d.Problems[0]
	}
	return d, nil
}

// resolver derives each flow's effective settings from an mm2.properties file.
type resolver struct {
	props          *confdoc.Properties
	version        mm2.Version
	file           string
	entries        []confdoc.PropertyEntry // if a key is repeated, only its last entry
	commonSettings []EffectiveSetting      // the entries passed to the connectors of every flow
}

// collectCommonSettings collects the settings without a cluster or flow prefix that are passed to all connectors.
func (r *resolver) collectCommonSettings() {
	for _, e := range r.entries {
		switch {
		case strings.HasPrefix(e.Key, "replication.policy") && r.atLeast(3, 0, 0) && !r.isDroppedByBug(e.Key, "replication.policy"):
			r.commonSettings = append(r.commonSettings, r.settingFromEntry(e.Key, e, RuleReplicationPolicy))
		case strings.HasPrefix(e.Key, "config.providers") && !r.isDroppedByBug(e.Key, "config.providers"):
			r.commonSettings = append(r.commonSettings, r.settingFromEntry(e.Key, e, RuleConfigProviders))
		case IsConnectorKey(e.Key, r.version):
			r.commonSettings = append(r.commonSettings, r.settingFromEntry(e.Key, e, RuleUnprefixedKey))
		}
	}
}

func (r *resolver) atLeast(major, minor, patch int) bool {
	return r.version.IsZero() || r.version.AtLeast(major, minor, patch)
}

func (r *resolver) settingFromEntry(key string, e confdoc.PropertyEntry, rule PrecedenceRule) EffectiveSetting {
	return EffectiveSetting{Key: key, Value: e.Value, OriginalKey: e.Key, File: r.file, Line: e.Line, Column: e.Column, Rule: rule}
}

// generatedValue returns a setting whose value MirrorMaker 2 generates itself, and that is not in the user's file.
func generatedValue(value string) EffectiveSetting {
	return EffectiveSetting{Value: value, Rule: RuleGenerated}
}

var clientKinds = []string{"producer.", "consumer.", "admin."}

// clusterSettings returns the settings with the prefix "x.", where x is a cluster alias. As in MirrorMaker 2, connection settings are also
// copied to the producer, consumer and admin client, and unprefixed connection settings serve as defaults.
func (r *resolver) clusterSettings(x string) settings {
	s := settings{}
	for _, e := range r.props.EntriesWithPrefix(x + ".") {
		k := e.Key[len(x)+1:]
		s.put(k, r.settingFromEntry(k, e, RuleClusterPrefix))
	}
	for k, e := range s {
		if IsClusterConnectionKey(k, r.version) {
			e.Rule = RuleClusterClientKey
			for _, kind := range clientKinds {
				s.putIfAbsent(kind+k, e)
			}
		}
	}
	for _, e := range r.entries {
		if !IsClusterConnectionKey(e.Key, r.version) {
			continue
		}
		bare := r.settingFromEntry(e.Key, e, RuleUnprefixedClientKey)
		for _, kind := range clientKinds {
			s.putIfAbsent(kind+e.Key, bare)
		}
		s.putIfAbsent(e.Key, bare)
	}
	return s
}

// clientSpecificKey matches keys for one type of client. As in connect-mirror-maker, the dot after the prefix is optional.
var clientSpecificKey = lazy.MustCompile(`^(?:consumer|producer|admin)`)

func (r *resolver) resolveFlow(a, b Cluster) *Flow {
	f := &Flow{Source: a.Alias, Target: b.Alias, version: r.version, base: settings{}, properties: r.props}
	r.resolveConnectorSettings(f, a, b)
	r.resolveWorkerSettings(f, b)
	r.resolveEnabled(f)
	f.providers = r.topLevelProviders(b)
	return f
}

func (r *resolver) resolveConnectorSettings(f *Flow, a, b Cluster) {
	for _, e := range r.commonSettings {
		f.base.put(e.Key, e)
	}
	for _, side := range []struct {
		prefix string
		c      Cluster
	}{{"source.", a}, {"target.", b}} {
		for k, e := range side.c.client {
			switch {
			case !clientSpecificKey.MatchString(k):
				f.base.put(side.prefix+"cluster."+k, e)
			case r.atLeast(2, 8, 0): // before 2.8, MirrorMaker 2 dropped a cluster's consumer.*, producer.* and admin.* settings
				f.base.put(side.prefix+k, e)
			}
		}
	}
	f.base.putIfAbsent("source.cluster.alias", generatedValue(f.Source))
	f.base.putIfAbsent("target.cluster.alias", generatedValue(f.Target))
	for _, e := range r.props.EntriesWithPrefix(f.Name() + ".") {
		k := e.Key[len(f.Name())+1:]
		f.base.put(k, r.settingFromEntry(k, e, RuleFlowPrefix))
	}
	f.base.putIfAbsent("enabled", generatedValue("false"))
}

// isDroppedByBug reports whether the release drops a key that equals its prefix (KAFKA-17192). For example, 3.5.0 to 3.7.1 and 3.8.0
// forward config.providers.x, but not config.providers itself.
func (r *resolver) isDroppedByBug(key, prefix string) bool {
	if key != prefix || r.version.IsZero() {
		return false
	}
	return r.version.AtLeast(3, 5, 0) && r.version.Before(3, 7, 2) || r.version.Compare(mm2.V(3, 8, 0)) == 0
}

var workerPrefixes = []string{"offset.storage", "config.storage", "status.storage", "key.converter", "value.converter",
	"header.converter", "task", "worker"}

func (r *resolver) resolveWorkerSettings(f *Flow, b Cluster) {
	f.worker = maps.Clone(b.client)
	prefixes := workerPrefixes
	if r.atLeast(3, 0, 0) {
		prefixes = append(slices.Clone(prefixes), "replication.policy")
	}
	for _, p := range prefixes {
		for _, e := range r.props.EntriesWithPrefix(p) {
			if !r.isDroppedByBug(e.Key, p) {
				f.worker.put(e.Key, r.settingFromEntry(e.Key, e, RuleUnprefixedWorkerKey))
			}
		}
	}
	for _, e := range r.props.EntriesWithPrefix("config.providers") {
		if !r.isDroppedByBug(e.Key, "config.providers") {
			f.worker.put(e.Key, r.settingFromEntry(e.Key, e, RuleConfigProviders))
		}
	}
	if r.atLeast(3, 5, 0) {
		f.worker.putIfAbsent("client.id", generatedValue(f.Name()))
	}
	for _, name := range mm2.WorkerNames {
		f.worker.putIfAbsent(name.Key(), generatedValue(name.DedicatedDefault(f.Source)))
	}
	for _, part := range []string{"key", "value", "header"} {
		f.worker.putIfAbsent(part+".converter", generatedValue(mm2.ByteArrayConverterClass))
	}
}

// resolveEnabled sets f.HasHerder and f.Enabled. Since 2.7.1 (KAFKA-10710), a flow gets a Connect worker only if "enabled" or
// "emit.heartbeats.enabled" is true. connect-mirror-maker parses both without trimming, so "true " is false.
func (r *resolver) resolveEnabled(f *Flow) {
	f.HasHerder = true
	if r.atLeast(2, 7, 1) {
		parse := func(key string, otherwise bool) bool {
			e, ok := r.props.Lookup(key)
			if !ok {
				return otherwise
			}
			return strings.EqualFold(e.Value, "true")
		}
		heartbeats := parse("emit.heartbeats.enabled", true)
		f.HasHerder = parse(f.Name()+".enabled", false) || parse(f.Name()+".emit.heartbeats.enabled", heartbeats)
	}
	on, _, err := f.BoolSetting(SourceConnector, "enabled")
	f.Enabled = f.HasHerder && on && err == nil
}
