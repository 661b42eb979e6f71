package lint

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// keyVerdict is the classification of a configuration key: which setting it names, and whether it takes effect.
type keyVerdict struct {
	name    string // the setting's name without prefixes
	typ     conf.Type
	isTyped bool // typ is known, so the value can be checked

	fault    keyFault // why the key has no effect, or not the intended one
	severity finding.Severity
	keyFacts
}

// keyFacts holds the details that a finding about an ineffective configuration key needs for its text and its fix. Each
// keyFault uses only a few of the fields.
type keyFacts struct {
	key         string         // the part of the key that the fault is about
	prefix      string         // the prefix before that part
	client      clientKind     // the client that the key is given to
	connector   conf.Component // the connector that the key is given to
	similar     string         // the known setting that the key resembles
	definition  conf.MM2Key
	belongsTo   conf.Component // the connector to move the key to, if that is the fix
	replacement string         // the key to use instead
	scope       string         // a prefix, such as "a->b.", that the replacement must keep
	newValue    string         // the converted value, if the replacement uses another unit
	// replacementLine is the line on which the same connector has the replacement already, or 0.
	replacementLine int
	// canRename is true if the replacement is unambiguous, so that check --fix may apply it.
	canRename bool
	// disablesCheckpoints is true if the replacement would stop the checkpoints, from which group offsets are synced.
	disablesCheckpoints bool
}

// typedKey returns the verdict for a key that takes effect, and whose value can be checked against a type.
func typedKey(name string, typ conf.Type) keyVerdict {
	return keyVerdict{name: name, typ: typ, isTyped: true}
}

// untypedKey returns the verdict for a key that takes effect, but whose type is unknown.
func untypedKey(name string) keyVerdict { return keyVerdict{name: name} }

func (v keyVerdict) takesEffect() bool { return v.fault == noKeyFault }

// with returns the verdict with a fault added. The finding names facts.key, or the setting's name if that is empty.
func (v keyVerdict) with(fault keyFault, facts keyFacts) keyVerdict {
	v.fault, v.severity, v.keyFacts = fault, keyWordings[fault].severity, facts
	v.key = cmp.Or(facts.key, v.name)
	return v
}

func (v keyVerdict) withFault(fault keyFault) keyVerdict { return v.with(fault, keyFacts{}) }

func (v keyVerdict) withReplacement(fault keyFault, replacement string) keyVerdict {
	return v.with(fault, keyFacts{replacement: replacement})
}

func (v keyVerdict) withSeverity(severity finding.Severity) keyVerdict {
	v.severity = severity
	return v
}

func (v keyVerdict) problems(written writtenValue) problems {
	if v.takesEffect() {
		return nil
	}
	return problems{ineffectiveKey{v, written.setup, written.at, strings.TrimSpace(written.raw)}}
}

// checkKeyAndValue reports the faults of both a key and its value.
func checkKeyAndValue(written writtenValue, verdict keyVerdict) problems {
	found, isInvalid := checkValue(written, verdict)
	if isInvalid {
		if verdict.severity == finding.Info {
			return found
		}
		verdict.canRename = false // renaming the key would make its invalid value take effect
	}
	return append(found, verdict.problems(written)...)
}

// keyContext describes where a key is written: in which deployment mode, release, connector and flow.
type keyContext struct {
	component conf.Component // the connector whose configuration holds the key; anyConnector in dedicated mode
	version   mm2.Version
	mode      mm2.DeploymentMode
	flow      string // "a->b" in dedicated mode
	prefix    string // the key's prefix as written, for suggestions
	value     string
	plugins   pluginScope
	// startsLikeAlias is true if the key may have a mistyped alias, so that it must not be put down to other software.
	startsLikeAlias bool
	// siblings reports whether the same configuration sets a key. It may be nil.
	siblings func(key string) bool
	// likelyFlows returns the flows whose prefixes a fix may name. It is nil outside mm2.properties.
	likelyFlows func() []*flow
	// mirror is the flow that the connector belongs to, if the key is in a KafkaMirrorMaker2 resource, and otherwise
	// nil. It is used to look up the settings of the flow's other connectors.
	mirror *flow
}

func (at keyContext) isDedicated() bool { return at.mode == mm2.ModeDedicated }

func (at keyContext) alsoSets(key string) bool { return at.siblings != nil && at.siblings(key) }

func (at keyContext) otherConnectorSets(component conf.Component, key string) bool {
	if at.mirror == nil || !at.mirror.HasComponent(component) {
		return false
	}
	e, ok := at.mirror.SettingOrDefault(component, key)
	return ok && !e.IsDefault()
}

// dedicatedTarget returns the target alias of the flow in mm2.properties, or "" if it is unknown.
func (at keyContext) dedicatedTarget() string {
	if _, target, ok := strings.Cut(at.flow, "->"); ok && at.isDedicated() {
		return target
	}
	return ""
}

// asConnectorKey returns the correct way to write a connector setting here, such as "a->b.topics" in mm2.properties.
func (at keyContext) asConnectorKey(key string) string {
	switch {
	case at.mode == mm2.ModeStrimzi:
		return key + " under the config of the connector"
	case at.flow != "", needsFlowPrefix(key, at.version):
		return at.asFlowKey(key)
	}
	return at.asFlowKey(key) + orForAllFlows(key)
}

func orForAllFlows(key string) string { return ", or " + key + " for all flows" }

// needsFlowPrefix reports whether connect-mirror-maker drops a connector's setting that is written without a prefix.
func needsFlowPrefix(key string, version mm2.Version) bool {
	return !conf.IsConnectorKey(key, version) && !strings.HasPrefix(key, "replication.policy.")
}

// asWorkerKey returns the correct way to write a Connect worker setting in mm2.properties: with the alias of the flow's
// target as its prefix, such as b.KEY for a->b. It returns "" outside dedicated mode or if the flow is unknown.
func (at keyContext) asWorkerKey(key string) string {
	if target := at.dedicatedTarget(); target != "" {
		return target + "." + key
	}
	return ""
}

// classifyUnknownKey looks for what was meant by a key that nothing reads. names lists the keys that are valid here.
func classifyUnknownKey(key string, at keyContext, names func() []string) keyVerdict {
	v := untypedKey(key)
	if fault := harmlessUnknownFault(key, at.value); fault != noKeyFault && !(fault == foreignKey && at.startsLikeAlias) {
		return v.withFault(fault)
	}
	if similar := suggestName(key, names()); similar != "" {
		return classifyMisspeltKey(key, similar, at, names())
	}
	if k, ok := conf.LookupMM2Key(key); ok && k.ReadBy&conf.DedicatedLauncher != 0 && at.isDedicated() {
		return v.withReplacement(launcherKeyWithPrefix, key)
	}
	prefix, rest, _ := strings.Cut(key, ".")
	if !at.isDedicated() && strings.Count(rest, ".") > 1 && conf.IsMirrorConnectorKey(rest) {
		facts := keyFacts{key: rest, prefix: prefix, replacement: rest}
		if k, _ := conf.LookupMM2Key(rest); k.ReadBy&at.component == 0 {
			facts.belongsTo = ownerOf(k)
		}
		return v.with(connectorKeyWithPrefix, facts)
	}
	if current := conf.CurrentKeyName(suggestName(key, oldNames())); current != "" {
		return v.with(misspeltOldName, keyFacts{similar: current, replacement: current, scope: at.prefix})
	}
	if at.plugins.mayRead(key) && !at.startsLikeAlias && !hasSettingAfterVendor(key) {
		return v.withFault(keyOfCustomClass)
	}
	return v.withFault(unknownKey)
}

func classifyMisspeltKey(key, similar string, at keyContext, names []string) keyVerdict {
	meant, _ := conf.LookupMM2Key(similar)
	value := strings.TrimSpace(at.value)
	isSwitchedOn := enablesFeature(similar, value)
	facts := keyFacts{
		similar:     similar,
		replacement: similar,
		scope:       at.prefix,
		canRename:   isUnambiguous(key, similar, names) && !isSwitchedOn && conf.IsKeySupported(similar, at.version),
	}
	facts.disablesCheckpoints = similar == mm2.KeyEmitCheckpointsEnabled && strings.EqualFold(value, "false")
	isOtherUnit := strings.HasSuffix(normalizeKey(key), ".ms") && strings.HasSuffix(similar, ".seconds")
	if millis, err := strconv.Atoi(value); err == nil && isOtherUnit {
		facts.canRename, facts.newValue = false, strconv.Itoa(max(millis/1000, 1))
	}

	v := untypedKey(key).with(misspeltKey, facts)
	if isOfOtherConnector(meant, at.component) {
		facts.definition, facts.belongsTo, facts.canRename = meant, ownerOf(meant), false
		v = v.with(misspeltKeyOfOtherConnector, facts)
	}
	byDefault, _ := meant.Default(at.version)
	isMainSwitch := meant.Type == conf.Boolean && meant.ReadBy&(conf.SourceConnector|conf.CheckpointConnector) != 0
	if isMainSwitch && !strings.EqualFold(value, byDefault) {
		return v.withSeverity(finding.Error) // the boolean setting keeps its default, the opposite of what was meant
	}
	return v
}

// enablesFeature reports whether name=value enables a feature that is off by default.
func enablesFeature(name, value string) bool {
	k, isKnown := conf.LookupMM2Key(name)
	if !isKnown || k.Type != conf.Boolean {
		return false
	}
	byDefault, _ := k.Default(mm2.Version{})
	isOff := name == "enabled" || byDefault != "true" // in dedicated mode, flows are disabled by default
	return isOff && strings.EqualFold(value, "true")
}
