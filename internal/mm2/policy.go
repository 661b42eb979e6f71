package mm2

import (
	"cmp"
	"strings"
	"unicode/utf8"
)

type PolicyKind int

// PolicyLegacyIdentity covers the Strimzi and AWS classes that predate IdentityReplicationPolicy (3.0.0, KAFKA-9726). They keep topic names
// and use the internal topic names of 2.4-3.0; their handling of heartbeats is unknown.
const (
	PolicyUnknown PolicyKind = iota
	PolicyDefault
	PolicyIdentity
	PolicyLegacyIdentity
)

const (
	DefaultPolicyClass         = "org.apache.kafka.connect.mirror.DefaultReplicationPolicy"
	IdentityPolicyClass        = "org.apache.kafka.connect.mirror.IdentityReplicationPolicy"
	StrimziIdentityPolicyClass = "io.strimzi.kafka.connect.mirror.IdentityReplicationPolicy"
	AWSIdentityPolicyClass     = "com.amazonaws.kafka.samples.CustomMM2ReplicationPolicy"
)

const DefaultSeparator = "."

// Policy models a ReplicationPolicy, which formats and parses remote topic names. Create one with NewPolicy.
type Policy struct {
	Kind              PolicyKind
	Class             string
	SourceAlias       string // source.cluster.alias, which the identity policies report as every topic's source
	Separator         string // separator in remote topic names
	InternalSeparator string
}

type PolicyConfig struct {
	Class                    string // replication.policy.class; "" is the default policy
	Separator                string
	SeparatorSet             bool // replication.policy.separator is present, even if empty
	InternalSeparatorEnabled bool // replication.policy.internal.topic.separator.enabled, true by default
	SourceAlias              string
}

// NewPolicy returns the policy that version v derives from c. A zero v means the newest version.
func NewPolicy(c PolicyConfig, v Version) Policy {
	p := Policy{Class: strings.TrimSpace(c.Class), SourceAlias: c.SourceAlias, Separator: DefaultSeparator}
	p.Class = cmp.Or(p.Class, DefaultPolicyClass)
	if c.SeparatorSet {
		p.Separator = strings.TrimSpace(c.Separator) // Kafka's ConfigDef trims strings
	}
	switch p.Class {
	case DefaultPolicyClass:
		p.Kind = PolicyDefault
	case IdentityPolicyClass:
		p.Kind = PolicyIdentity
		if v.Lacks(IdentityPolicy) {
			p.Kind = PolicyUnknown // the class does not exist before 3.0.0, so the connectors fail to start
		}
	case StrimziIdentityPolicyClass, AWSIdentityPolicyClass:
		p.Kind = PolicyLegacyIdentity
	}
	p.InternalSeparator = internalSeparator(p, c, v)
	return p
}

// internalSeparator returns the separator in internal topic names: "." before 3.1.0, then the policy's separator (KIP-690, KAFKA-10777).
// Since 3.5.2 and 3.6.0, replication.policy.internal.topic.separator.enabled=false restores "." (KIP-949).
func internalSeparator(p Policy, c PolicyConfig, v Version) string {
	switch {
	case v.Lacks(SeparatorInInternalNames), p.Kind == PolicyLegacyIdentity, p.Kind == PolicyUnknown:
		return DefaultSeparator
	case !c.SeparatorSet:
		return DefaultSeparator
	case !c.InternalSeparatorEnabled && !v.Lacks(InternalSeparatorSwitch):
		return DefaultSeparator
	}
	return p.Separator
}

// ShortClass returns the simple class name of a known policy, and the fully qualified name of any other.
func (p Policy) ShortClass() string {
	if p.Kind == PolicyUnknown && p.Class != IdentityPolicyClass {
		return p.Class
	}
	return ShortClass(p.Class)
}

// FormatRemoteTopic returns the target name of a topic replicated from source. known is false if the policy's naming rule is unknown.
func (p Policy) FormatRemoteTopic(source, topic string) (name string, known bool) {
	switch {
	case p.Kind == PolicyDefault, p.Kind == PolicyIdentity && isNamedLikeHeartbeats(topic):
		return source + p.Separator + topic, true
	case p.Kind == PolicyIdentity, p.Kind == PolicyLegacyIdentity && !isNamedLikeHeartbeats(topic):
		return topic, true
	}
	return "", false
}

// TargetTopicName is like FormatRemoteTopic, but assumes that an unknown naming rule keeps the name.
func (p Policy) TargetTopicName(source, topic string) string {
	name, _ := p.FormatRemoteTopic(source, topic)
	return cmp.Or(name, topic)
}

// isNamedLikeHeartbeats reports whether IdentityReplicationPolicy takes the topic for a heartbeats topic, and so adds the source alias to its name.
// This also affects user topics such as "device-heartbeats".
func isNamedLikeHeartbeats(topic string) bool { return strings.HasSuffix(topic, HeartbeatsTopic) }

// TopicSource returns the alias of the cluster that a remote topic was replicated from. The default policy treats anything before the first
// separator as an alias, even in "orders.eu".
func (p Policy) TopicSource(topic string) (alias string, remote, known bool) {
	switch {
	case p.Kind == PolicyDefault, p.Kind == PolicyIdentity && isNamedLikeHeartbeats(topic):
		alias, remote = splitAlias(topic, p.Separator)
		return alias, remote, true
	case p.Kind == PolicyIdentity, p.Kind == PolicyLegacyIdentity && !isNamedLikeHeartbeats(topic):
		return p.SourceAlias, p.SourceAlias != "", true
	}
	return "", false, false
}

// splitAlias mimics Java's String.split: trailing empty parts are dropped, so "orders." is not remote, and an empty separator splits after
// the first character.
func splitAlias(topic, separator string) (alias string, remote bool) {
	if separator == "" {
		if utf8.RuneCountInString(topic) < 2 {
			return "", false
		}
		_, n := utf8.DecodeRuneInString(topic)
		return topic[:n], true
	}
	alias, rest, found := strings.Cut(topic, separator)
	if !found || strings.ReplaceAll(rest, separator, "") == "" {
		return "", false
	}
	return alias, true
}

// UpstreamTopic returns the name of a remote topic on the cluster that it was replicated from.
func (p Policy) UpstreamTopic(topic string) (name string, remote, known bool) {
	switch {
	case p.Kind == PolicyDefault, p.Kind == PolicyIdentity && isNamedLikeHeartbeats(topic):
		alias, remote := splitAlias(topic, p.Separator)
		if !remote {
			return "", false, true
		}
		return topic[len(alias)+len(p.Separator):], true, true
	case p.Kind == PolicyIdentity, p.Kind == PolicyLegacyIdentity && !isNamedLikeHeartbeats(topic):
		return topic, true, true
	}
	return "", false, false
}

// OriginalTopic returns a topic's name without the prefixes of all clusters that it has passed, as orders for b.c.orders.
func (p Policy) OriginalTopic(topic string) string {
	if upstream, isRemote, _ := p.UpstreamTopic(topic); isRemote && upstream != topic {
		return p.OriginalTopic(upstream)
	}
	return topic
}

// OriginOn returns the name that a remote topic has on the cluster that it was replicated from, if that is alias. It
// finds none if the policy keeps names.
func (p Policy) OriginOn(alias, topic string) (name string, isFromAlias bool) {
	source, _, _ := p.TopicSource(topic)
	name, isRemote, _ := p.UpstreamTopic(topic)
	return name, isRemote && source == alias && name != topic
}

// IsCycle reports whether the topic has already passed through the target cluster, in which case the source connector skips it. The
// identity policy has no such protection.
func (p Policy) IsCycle(topic, target string) (yes, known bool) {
	for {
		source, remote, known := p.TopicSource(topic)
		if !known {
			return false, false
		}
		if !remote {
			return false, true
		}
		if source == target {
			return true, true
		}
		up, remote, _ := p.UpstreamTopic(topic)
		if !remote || up == topic {
			return false, true
		}
		topic = up
	}
}

// SkipsForSourceAlias reports whether release v is known to take a topic for a cycle because its name has the alias of
// the flow's source, as prod.orders and shop.prod.payments do on "prod". IdentityReplicationPolicy is exempt (KAFKA-9914).
func (p Policy) SkipsForSourceAlias(topic string, v Version) bool {
	hasAlias, _ := p.IsCycle(topic, p.SourceAlias)
	return v.Has(SourceAliasIsCycle) && p.Kind == PolicyDefault && hasAlias
}

// ShortClass returns a Java class name without its package.
func ShortClass(class string) string {
	return strings.TrimSpace(class[strings.LastIndexByte(class, '.')+1:])
}

// KeepsNames reports whether a target topic has its source topic's name. Such a policy cannot detect a cycle (MM2D-407).
func (p Policy) KeepsNames() bool { return p.Kind == PolicyIdentity || p.Kind == PolicyLegacyIdentity }

// PrefixesNames reports whether a target topic's name shows its source, which is how MirrorMaker 2 detects a cycle.
func (p Policy) PrefixesNames() bool { return p.Kind == PolicyDefault && p.Separator != "" }
