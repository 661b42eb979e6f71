package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// connectorConfig is the configuration of one connector, in connector JSON or in a Strimzi resource.
type connectorConfig struct {
	setup     *setup
	node      *confdoc.Node
	path      string // where the configuration is within a Strimzi resource
	component conf.Component
	mirror    *flow // nil outside a Strimzi resource
}

// checkConnectorKeys checks the keys and values of a connector that is defined outside a KafkaMirrorMaker2 resource.
func checkConnectorKeys(all *fileSet, c loader.Connector) problems {
	if c.ProviderKeys != nil {
		return nil // the resource of a Terraform provider has arguments of its own instead of keys
	}
	s := &setup{files: all, mode: mm2.ModeConnect, file: c.File, version: all.opts.Version, standalone: c.IsStandalone}
	s.partial = map[string]bool{c.File: all.templateOf(c.File).MayAddSettings()}
	if c.Managed {
		s.mode = mm2.ModeMSKConnect
	}
	return connectorConfig{setup: s, node: c.Config, component: c.Component}.check()
}

func (c connectorConfig) check() (found problems) {
	if c.node == nil {
		return nil
	}
	context := keyContext{
		component: c.component,
		version:   c.setup.version,
		mode:      c.setup.mode,
		mirror:    c.mirror,
		siblings:  func(key string) bool { return c.node.Field(key) != nil },
	}
	for _, f := range c.node.EffectiveFields() {
		context.plugins = max(context.plugins, pluginScopeOf(f.Key, f.Value.ScalarText()))
	}
	for _, f := range c.node.Fields {
		at := c.setup.fieldLocation(&f, c.path+f.Key)
		switch {
		case loader.FindPlaceholder(f.Key) != "":
			found = append(found, placeholder{at: at})
		case f.Duplicate:
			found = append(found, c.checkOverriddenField(f)...)
		case f.Value.IsKind(confdoc.MapNode), f.Value.IsKind(confdoc.ListNode):
			found = append(found, nestedSetting{c.setup, at, f})
		case c.setup.rejectsAsNull(f.Value):
			found = append(found, nullSetting{c.setup, at, f.Key})
		default:
			found = append(found, c.checkField(f, at, context)...)
		}
	}
	return found
}

// checkOverriddenField reports a field whose key is set again further down, unless the two are in template branches
// that exclude each other.
func (c connectorConfig) checkOverriddenField(f confdoc.Field) problems {
	s, last := c.setup, c.node.Field(f.Key)
	at := s.fieldLocation(last, c.path+f.Key)
	if s.files.templateOf(s.file).InExclusiveBranches(f.Line, last.Line) {
		s.files.invalid[at] = f.Value.ScalarText() != last.Value.ScalarText() // the value depends on a template condition
		return nil
	}
	return problems{repeatedSetting{s, at, f, f.Value.IsScalar() && last.Value.IsScalar() && f.Value.ScalarText() == last.Value.ScalarText()}}
}

func (c connectorConfig) checkField(f confdoc.Field, at location, context keyContext) (found problems) {
	value := conf.KubernetesScalarValue(f.Value)
	context.value = value
	verdict := classifyConnectorKey(f.Key, context)
	isUnknown := verdict.slug() == slugs.UnknownKey || verdict.slug() == slugs.MisspeltKey // a short alias passes for a typo
	if meant := c.keyMeantByAlias(f.Key); meant != "" && isUnknown {
		verdict = untypedKey(f.Key).withReplacement(aliasOnConnector, meant)
		if other := c.node.Field(meant); other != nil && conf.KubernetesScalarValue(other.Value) == value {
			verdict.severity = finding.Info
		}
	}
	if c.mirror != nil {
		verdict = classifyOperatorKey(f.Key, verdict, c.component)
	}
	if existing := c.node.Field(verdict.replacement); existing != nil && verdict.replacement != f.Key {
		verdict.replacementLine = existing.Line
	}
	switch {
	case verdict.isTyped && !f.Value.IsKind(confdoc.NullNode):
		return checkKeyAndValue(writtenValue{setup: c.setup, at: at, raw: value}, verdict)
	case !verdict.isTyped && isSecretKey(f.Key) && isPlaintextSecret(f.Key, value):
		found = append(found, inlineSecret{at: at})
	case verdict.takesEffect() && loader.FindPlaceholder(value) != "":
		found = append(found, placeholder{at: at})
	}
	return append(found, verdict.problems(writtenValue{setup: c.setup, at: at, raw: value})...)
}

// keyMeantByAlias returns what a connector reads instead of a key with a cluster alias as its prefix, such as
// source.cluster.security.protocol for a.security.protocol. It returns "" for other keys.
func (c connectorConfig) keyMeantByAlias(key string) string {
	source, target := c.node.AtPath(mm2.KeySourceAlias).ScalarText(), c.node.AtPath(mm2.KeyTargetAlias).ScalarText()
	if c.mirror != nil {
		source, target = c.mirror.Source, c.mirror.Target
	}
	alias := longestAliasPrefix(key, []string{source, target})
	if alias == "" || source == target {
		return ""
	}
	side, rest := "target.", strings.TrimPrefix(key, alias+".")
	if alias == source {
		side = "source."
	}
	client, name, isOfClient := cutClient(rest)
	k, _ := conf.LookupKafkaKey(name)
	var meant string
	switch isOfConnection := conf.IsClusterConnectionKey(rest, c.setup.version); {
	case isOfConnection && c.mirror != nil:
		return "the section of the cluster " + alias
	case isOfConnection:
		meant = side + "cluster." + rest
	case !isOfClient || k.ReadBy&client.reads == 0 || isGroupMembershipKey(name):
		return ""
	case client == producerClient && alias == target: // the worker's producer writes the replicated records
		meant = client.prefix + "override." + name
	default:
		meant = side + rest
	}
	return meant
}

// nestedSetting is a map or list in a connector's configuration, which Connect takes as a flat map of strings.
type nestedSetting struct {
	setup *setup
	at    location
	field confdoc.Field
}

func (p nestedSetting) describe() draft {
	return draft{
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		at:       p.at,
		about:    p.field.Key,
		cause:    fmt.Sprintf(" is a %s; a connector setting must be a single string, number or boolean.", p.field.Value.Kind),
		fixes:    p.setup.textOnlyFix("Write lists as one comma-separated string, and nested keys with dots."),
	}
}

// rejectsAsNull is false in a template, which may add the value, and where null removes the key: in a patch, and in Terraform.
func (s *setup) rejectsAsNull(value *confdoc.Node) bool {
	return value.IsKind(confdoc.NullNode) && !s.isPartial() && s.mode != mm2.ModeMSKConnect
}

// nullSetting is a key without a value. Connect rejects it (KAFKA-13306), and so does Strimzi's AbstractConfiguration.
type nullSetting struct {
	setup *setup
	at    location
	key   string
}

func (p nullSetting) describe() draft {
	d := draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Error,
		at:          p.at,
		about:       printable(p.key),
		cause:       " is null, which is neither an empty value nor the default.",
		consequence: "Connect rejects the connector's configuration.",
		fixes:       p.setup.fixBy(removal(p.at), `Give it a value, or remove the line. An empty value is written as "".`),
	}
	if p.setup.mode == mm2.ModeStrimzi {
		d.consequence = "Every reconciliation of the resource fails. Connectors that already run go on, but get no changes."
	}
	return d
}

type repeatedSetting struct {
	setup        *setup
	at           location // of the last occurrence, whose value is used
	first        confdoc.Field
	hasSameValue bool
}

func (p repeatedSetting) describe() draft {
	d := draft{
		slug:     slugs.DuplicateKey,
		severity: finding.Warning,
		at:       p.at,
		about:    p.first.Key,
		cause:    fmt.Sprintf(" is already set on line %d; the last value is used.", p.first.Line),
		fixes:    p.setup.textOnlyFix("Remove the line that you do not want."),
	}
	if p.hasSameValue {
		d.severity = finding.Info
		d.cause = fmt.Sprintf(" is already set to the same value on line %d.", p.first.Line)
	}
	return d
}
