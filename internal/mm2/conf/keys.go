package conf

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// Type is the ConfigDef type of a setting.
type Type int

const (
	String Type = iota
	Boolean
	Int
	Short
	Long
	List
	Class
	Double
	Password
)

// Component is a bit set of the MirrorMaker 2 components that read a setting.
type Component uint8

// The components: the three connectors (which share their settings in dedicated mode), the Connect worker, the connect-mirror-maker process
// itself, and applications that use MirrorClient.
const (
	SourceConnector Component = 1 << iota
	CheckpointConnector
	HeartbeatConnector
	Worker
	DedicatedLauncher
	MirrorClient
)

// String returns the connector's simple class name, "the worker" or "connect-mirror-maker".
func (component Component) String() string {
	switch component {
	case SourceConnector:
		return "MirrorSourceConnector"
	case CheckpointConnector:
		return "MirrorCheckpointConnector"
	case HeartbeatConnector:
		return "MirrorHeartbeatConnector"
	case Worker:
		return "the worker"
	}
	return "connect-mirror-maker"
}

// VersionedDefault is a setting's default value in the releases From <= v < Before. A zero version leaves that end unbounded.
type VersionedDefault struct {
	From, Before mm2.Version
	Value        string
}

// MM2Key describes a MirrorMaker 2 setting that exists in the releases Since <= v < Removed. A zero version leaves that end unbounded.
type MM2Key struct {
	Name                       string
	Type                       Type
	ReadBy                     Component
	Since, Deprecated, Removed mm2.Version
	FormerName                 string // former name of the setting
	Defaults                   []VersionedDefault
}

func LookupMM2Key(name string) (MM2Key, bool) {
	i, ok := keyIndex[name]
	if !ok {
		return MM2Key{}, false
	}
	return keys[i], true
}

var keyIndex = func() map[string]int {
	m := make(map[string]int, len(keys))
	for i := len(keys) - 1; i >= 0; i-- {
		m[keys[i].Name] = i
	}
	return m
}()

func MM2Keys() []MM2Key { return slices.Clone(keys) }

// IsSupportedIn reports whether release v supports the setting. The zero version means the newest release.
func (k MM2Key) IsSupportedIn(v mm2.Version) bool { return inVersionRange(v, k.Since, k.Removed) }

// Default returns the setting's default in release v, if it has one. The zero version means the newest release.
func (k MM2Key) Default(v mm2.Version) (string, bool) {
	for _, d := range k.Defaults {
		if inVersionRange(v, d.From, d.Before) {
			return d.Value, true
		}
	}
	return "", false
}

func inVersionRange(v, from, before mm2.Version) bool {
	if v.IsZero() {
		return before.IsZero()
	}
	return v.Compare(from) >= 0 && (before.IsZero() || v.Compare(before) < 0)
}

// frameworkKeys maps the settings common to all Connect source connectors to the release that introduced them.
var frameworkKeys = map[string]mm2.Version{
	"name": {}, "connector.class": {}, "tasks.max": {}, "tasks.max.enforce": mm2.V(3, 8, 0),
	"key.converter": {}, "value.converter": {}, "header.converter": {}, "transforms": {}, "predicates": mm2.V(2, 6, 0),
	"errors.tolerance": {}, "errors.retry.timeout": {}, "errors.retry.delay.max.ms": {}, "errors.log.enable": {},
	"errors.log.include.messages": {}, "config.action.reload": {}, "connector.plugin.version": mm2.V(4, 1, 0),
	"key.converter.plugin.version": mm2.V(4, 1, 0), "value.converter.plugin.version": mm2.V(4, 1, 0),
	"header.converter.plugin.version": mm2.V(4, 1, 0),
}

// clientKeys are the settings in MirrorClient's ConfigDef, which MirrorMaker 2 copies to its own clients. Other client settings, such as
// request.timeout.ms, need a consumer., producer. or admin. prefix.
var clientKeys = func() map[string]mm2.Version {
	m := map[string]mm2.Version{}
	add := func(since mm2.Version, prefix, names string) {
		for n := range strings.FieldsSeq(names) {
			m[prefix+n] = since
		}
	}
	add(unbounded, "", "bootstrap.servers security.protocol sasl.mechanism sasl.jaas.config "+
		"sasl.client.callback.handler.class")
	add(unbounded, "sasl.login.", "class callback.handler.class refresh.buffer.seconds refresh.min.period.seconds "+
		"refresh.window.factor refresh.window.jitter")
	add(unbounded, "sasl.kerberos.", "kinit.cmd min.time.before.relogin service.name ticket.renew.jitter "+
		"ticket.renew.window.factor")
	add(unbounded, "ssl.", "cipher.suites enabled.protocols endpoint.identification.algorithm key.password "+
		"keymanager.algorithm keystore.location keystore.password keystore.type protocol provider "+
		"secure.random.implementation trustmanager.algorithm truststore.location truststore.password truststore.type")
	add(mm2.V(2, 6, 0), "ssl.", "engine.factory.class") // custom SSL engines (KIP-519)
	add(mm2.V(2, 7, 0), "ssl.", "keystore.certificate.chain keystore.key "+
		"truststore.certificates") // PEM keys and certificates (KIP-651)
	add(mm2.V(3, 1, 0), "sasl.login.",
		"connect.timeout.ms read.timeout.ms retry.backoff.max.ms retry.backoff.ms") // OpenID Connect login (KIP-768)
	add(mm2.V(3, 1, 0), "sasl.oauthbearer.",
		"clock.skew.seconds expected.audience expected.issuer jwks.endpoint.refresh.ms "+
			"jwks.endpoint.retry.backoff.max.ms jwks.endpoint.retry.backoff.ms jwks.endpoint.url "+
			"scope.claim.name sub.claim.name token.endpoint.url")
	add(mm2.V(3, 9, 0), "sasl.oauthbearer.",
		"header.urlencode") // URL-encoded OAuth client credentials (KIP-1025)
	add(mm2.V(4, 1, 0), "sasl.oauthbearer.",
		"assertion.algorithm assertion.claim.aud assertion.claim.exp.seconds assertion.claim.iss "+
			"assertion.claim.jti.include assertion.claim.nbf.seconds assertion.claim.sub assertion.file "+
			"assertion.private.key.file assertion.private.key.passphrase assertion.template.file "+
			"client.credentials.client.id client.credentials.client.secret jwt.retriever.class "+
			"jwt.validator.class scope") // OAuth jwt-bearer grant (KIP-1139)
	add(mm2.V(4, 4, 0), "sasl.oauthbearer.", "allow.unverified.audience allow.unverified.issuer")
	return m
}()

func hasKeyInRelease(m map[string]mm2.Version, key string, v mm2.Version) bool {
	since, ok := m[key]
	return ok && (v.IsZero() || v.Compare(since) >= 0)
}

// IsClusterConnectionKey reports whether MirrorMaker 2 passes KEY and ALIAS.KEY on to its producers, consumers and admin clients.
func IsClusterConnectionKey(key string, v mm2.Version) bool {
	return hasKeyInRelease(clientKeys, key, v)
}

// undeclaredConnectorKeys are read by a connector but missing from its ConfigDef. In mm2.properties they need a flow prefix (a->b.).
var undeclaredConnectorKeys = []string{"source.cluster.bootstrap.servers", "target.cluster.bootstrap.servers",
	"task.assigned.groups",
	"task.assigned.partitions", "task.index", "exactly.once.support", "use.defaults.from"}

// IsConnectorKey reports whether an unprefixed mm2.properties key is passed to the connectors, because one of their ConfigDefs has it.
func IsConnectorKey(key string, v mm2.Version) bool {
	if hasKeyInRelease(frameworkKeys, key, v) {
		return true
	}
	switch key {
	case "bootstrap.servers":
		return false
	case "auto.include.jmx.reporter":
		return inVersionRange(v, mm2.V(3, 4, 0), mm2.V(4, 0, 0))
	case "config.providers": // in a connector's ConfigDef only since 4.3; collectCommonSettings handles older releases
		return v.IsZero() || v.AtLeast(4, 3, 0)
	}
	if IsClusterConnectionKey(key, v) {
		return true
	}
	k, ok := LookupMM2Key(key)
	return ok && k.IsSupportedIn(v) && k.ReadBy&(SourceConnector|CheckpointConnector|HeartbeatConnector) != 0 && !slices.Contains(undeclaredConnectorKeys, key)
}

// CurrentKeyName returns the current name of a renamed setting, such as topics.exclude for topics.blacklist, or "".
func CurrentKeyName(old string) string {
	if old == "" {
		return ""
	}
	for _, k := range MM2Keys() {
		if k.FormerName == old {
			return k.Name
		}
	}
	return ""
}

// IsMirrorConnectorKey reports whether key configures a MirrorMaker 2 connector, rather than the worker or a client.
func IsMirrorConnectorKey(key string) bool {
	if key == "tasks.max" {
		return true
	}
	k, ok := LookupMM2Key(key)
	isShared := key == "key.converter" || key == "security.protocol" || key == "metric.reporters"
	return ok && k.ReadBy&(SourceConnector|CheckpointConnector|HeartbeatConnector) != 0 && !isShared
}
