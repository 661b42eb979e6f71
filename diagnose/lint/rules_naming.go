package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/lazy"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findNamingMistakes checks the settings from which each connector derives topic names.
func findNamingMistakes(f *flow) (found problems) {
	for _, component := range mainConnectors {
		if f.HasComponent(component) {
			found = slices.Concat(found,
				checkAliasSetting(f, component, mm2.KeySourceAlias, f.Source),
				checkAliasSetting(f, component, mm2.KeyTargetAlias, f.Target),
				checkSeparator(f, component),
				checkNameParts(f, component),
				checkPolicyClass(f, component))
		}
	}
	return found
}

// checkAliasSetting reports a source.cluster.alias or target.cluster.alias that is empty or, in dedicated mode, differs
// from the alias in the flow's name. It skips Strimzi resources, where the operator sets the aliases.
func checkAliasSetting(f *flow, component conf.Component, key, aliasOfFlow string) problems {
	value, alias := f.stringSetting(component, key)
	switch {
	case !alias.isGiven(), f.setup.mode == mm2.ModeStrimzi:
		return nil
	case value == "":
		return problems{blankAlias{alias}}
	case f.setup.mode == mm2.ModeDedicated && value != aliasOfFlow:
		return problems{overriddenAlias{alias: alias, value: value, aliasOfFlow: aliasOfFlow}}
	}
	return nil
}

func checkSeparator(f *flow, component conf.Component) problems {
	value, separator := f.stringSetting(component, mm2.KeySeparator)
	keepsNames := f.hasIdentityPolicyClass(component)
	if !separator.isValid {
		return nil
	}
	if value == "" {
		p := blankSeparator{separator: separator, keepsNames: keepsNames, isInInternalNames: f.usesSeparatorInInternalNames(component)}
		if separator.IsDefault() || keepsNames && !p.isInInternalNames {
			return nil
		}
		return problems{p}
	}
	// DefaultReplicationPolicy finds a topic's source alias by cutting the topic's name at the first separator, so it
	// cannot recognize an alias that contains the separator.
	isInAlias := strings.Contains(f.Source, value) && !isUnresolved(f.Source)
	if isInAlias && !keepsNames && component == conf.SourceConnector {
		return problems{separatorInAlias{separator: separator, value: value, hasReverse: len(f.reverseFlows()) > 0}}
	}
	return nil
}

var illegalInTopicName = lazy.MustCompile(`[^a-zA-Z0-9._-]`)

// checkNameParts reports an alias or separator that Kafka's own policies put into a topic's name, where brokers reject it.
func checkNameParts(f *flow, component conf.Component) (found problems) {
	class, _ := f.StringSetting(component, mm2.KeyPolicyClass)
	isPrefixing := class == mm2.DefaultPolicyClass
	isInName := map[string]bool{
		mm2.KeySourceAlias: isPrefixing || component == conf.CheckpointConnector || f.hasSyncsOnTarget(),
		mm2.KeyTargetAlias: !f.hasSyncsOnTarget(),
		mm2.KeySeparator:   isPrefixing,
	}
	for _, key := range []string{mm2.KeySourceAlias, mm2.KeyTargetAlias, mm2.KeySeparator} {
		value, part := f.stringSetting(component, key)
		if (isPrefixing || class == mm2.IdentityPolicyClass) && isInName[key] && part.isValid && illegalInTopicName.MatchString(value) {
			found = append(found, illegalNamePart{part, value})
		}
	}
	return found
}

type illegalNamePart struct {
	part  setting
	value string
}

func (p illegalNamePart) describe() draft {
	noun := "alias"
	if p.part.key == mm2.KeySeparator {
		noun = "separator"
	}
	return draft{
		slug:     slugs.MalformedValue,
		severity: finding.Error,
		at:       p.part.location(),
		flow:     p.part.flow.Name(),
		cause: fmt.Sprintf("The %s %q becomes a part of topic names, which cannot contain %q.",
			noun, printable(p.value), illegalInTopicName.FindString(p.value)),
		consequence: "Those topics cannot be created.",
		fixes:       p.part.flow.setup.textOnlyFix("Choose another %s, with only ASCII letters, digits, _ and -, and use it everywhere.", noun),
	}
}

func checkPolicyClass(f *flow, component conf.Component) problems {
	class, policy := f.stringSetting(component, mm2.KeyPolicyClass)
	switch {
	case !policy.isGiven(), strings.HasPrefix(class, "org.apache.kafka."):
		return nil
	case class != mm2.AWSIdentityPolicyClass && class != mm2.StrimziIdentityPolicyClass:
		return problems{customPolicy{policy, class}}
	case !f.setup.version.Lacks(mm2.IdentityPolicy):
		return problems{legacyPolicy{policy, class}}
	}
	return nil
}

func (f *flow) hasIdentityPolicyClass(component conf.Component) bool {
	class, _ := f.StringSetting(component, mm2.KeyPolicyClass)
	return class == mm2.IdentityPolicyClass || class == mm2.StrimziIdentityPolicyClass || class == mm2.AWSIdentityPolicyClass
}

// usesSeparatorInInternalNames reports whether the separator may be part of the names of MirrorMaker 2's own topics.
func (f *flow) usesSeparatorInInternalNames(component conf.Component) bool {
	version := f.setup.version
	isOn, _, err := f.BoolSetting(component, mm2.KeyInternalSeparator)
	isSwitchedOff := err == nil && !isOn && !version.Lacks(mm2.InternalSeparatorSwitch)
	return !version.Lacks(mm2.SeparatorInInternalNames) && !isSwitchedOff
}

// keepNamesFix says how to keep source topic names on the target, which is the usual aim of an empty alias or separator.
// The empty lines of an mm2.properties serve that aim together, so they get one fix.
func (s setting) keepNamesFix() []remedy {
	f := s.flow
	advice := fmt.Sprintf("To keep topic names unchanged on the target, use %sreplication.policy.class = %s.",
		s.flowPrefix(), mm2.IdentityPolicyClass)
	if f.setup.version.Lacks(mm2.IdentityPolicy) {
		advice = "To keep topic names unchanged, use IdentityReplicationPolicy, which needs version 3.0 or later."
	}
	wouldLoop := func(reverse *flow) bool { return reverse.runs() && mayShareTopics(f, reverse) }
	if slices.ContainsFunc(f.reverseFlows(), wouldLoop) {
		advice = "A topic that is replicated in both directions needs the prefix, or its records loop."
	}
	if f.setup.isOnConnect() && s.key == mm2.KeySourceAlias { // it has no default, so the line has to stay
		return f.setup.fixBy(newValue(s.location(), "source"), "Set %s to a name, such as source. %s", s.key, advice)
	}
	var removals []change
	for _, key := range []string{mm2.KeySeparator, mm2.KeySourceAlias, mm2.KeyTargetAlias} {
		if value, blank := f.stringSetting(s.component, key); value == "" && blank.isGiven() {
			removals = append(removals, removal(blank.location()))
		}
	}
	if len(removals) < 2 || f.setup.mode != mm2.ModeDedicated {
		return s.removeFix("Remove the line. %s", advice)
	}
	fix := s.removeFix("Remove the lines with an empty alias or separator. %s", advice)
	fix[0].changes = removals
	return fix
}

type blankAlias struct{ alias setting }

func (p blankAlias) describe() draft {
	return draft{
		slug:        slugs.BlankAlias,
		severity:    finding.Warning,
		at:          p.alias.location(),
		flow:        p.alias.flow.Name(),
		about:       p.alias.key,
		cause:       " is empty, so different flows share their internal topics, and nothing prevents a loop.",
		consequence: "Flows share internal topics, and tools that look them up by name cannot find them.",
		fixes:       p.alias.keepNamesFix(),
	}
}

type overriddenAlias struct {
	alias              setting
	value, aliasOfFlow string
}

func (p overriddenAlias) describe() draft {
	f := p.alias.flow
	return draft{
		slug:     slugs.AliasOverride,
		severity: finding.Error,
		at:       p.alias.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("%s = %s overrides the alias %s that flow %s has in clusters, and topics are named after it.",
			p.alias.key, p.value, p.aliasOfFlow, f.Name()),
		consequence: "The target topics, offset-syncs topics and checkpoints topics of several flows get the same names.",
		fixes:       p.alias.removeFix("Remove the line: connect-mirror-maker sets the aliases."),
	}
}

type blankSeparator struct {
	separator                     setting
	keepsNames, isInInternalNames bool
}

func (p blankSeparator) describe() draft {
	f := p.separator.flow
	d := draft{
		slug:        slugs.BlankSeparator,
		severity:    finding.Warning,
		at:          p.separator.location(),
		flow:        f.Name(),
		about:       "replication.policy.separator",
		cause:       " is empty, so MirrorMaker 2 cannot tell alias from topic, or detect loops.",
		consequence: "The internal topic names change, and tools cannot find them.",
		fixes:       p.separator.keepNamesFix(),
	}
	if p.keepsNames {
		d.cause = " is empty. That is unnecessary, because your replication " +
			"policy already keeps topic names unchanged."
		d.fixes, d.repeats = p.separator.removeFix("Remove the line."), slugs.SeparatorMismatch
	}
	if p.isInInternalNames {
		d.cause += " From version 3.1 on, internal topics get names such as mm2-offset-syncs" + f.Target + "internal."
	}
	return d
}

type separatorInAlias struct {
	separator  setting
	value      string
	hasReverse bool // a reverse flow is known; only with one does the mistake cause a loop
}

func (p separatorInAlias) describe() draft {
	f, severity := p.separator.flow, finding.Info
	if !p.separator.IsDefault() || p.hasReverse {
		severity = finding.Warning
	}
	return draft{
		slug:     slugs.SeparatorInAlias,
		severity: severity,
		at:       p.separator.location(),
		flow:     f.Name(),
		cause: fmt.Sprintf("The alias %s contains the separator %q, so MirrorMaker 2 cannot tell from a topic's name that "+
			"it came from there.", printable(f.Source), p.value),
		consequence: "A flow in the opposite direction replicates such topics back, heartbeats whatever the filters say, " +
			"and their names grow without end.",
		fixes: f.setup.textOnlyFix("Use aliases without that character, and the same alias for a cluster in every " +
			"configuration. This renames the target topics, and replicates every record again."),
	}
}

// legacyPolicy is a connector that uses the identity replication policy of AWS or Strimzi, although its release is not
// known to lack Kafka's own IdentityReplicationPolicy.
type legacyPolicy struct {
	policy setting
	class  string
}

func (p legacyPolicy) describe() draft {
	d := draft{
		slug:        slugs.LegacyPolicyClass,
		severity:    finding.Warning,
		at:          p.policy.location(),
		flow:        p.policy.flow.Name(),
		cause:       p.class + " predates Kafka's own identity policy; Strimzi images from 0.46 on no longer include the class.",
		consequence: "After an upgrade the connectors fail.",
		fixes:       p.fixes(),
	}
	if p.class == mm2.AWSIdentityPolicyClass {
		d.severity = finding.Info
		d.cause = p.class + " is an AWS sample that predates Kafka's own policy for keeping topic names; " +
			"its jar must be installed with MirrorMaker 2 wherever the connectors run."
		d.consequence = "Without the jar the connectors fail."
	}
	return d
}

// fixes changes the class on all connectors of the flow that have it, because they must agree.
func (p legacyPolicy) fixes() []remedy {
	f := p.policy.flow
	var changes []change
	for _, component := range allConnectors {
		class, policy := f.stringSetting(component, mm2.KeyPolicyClass)
		if c := newValue(policy.location(), mm2.IdentityPolicyClass); f.HasComponent(component) && class == p.class && !slices.Contains(changes, c) {
			changes = append(changes, c)
		}
	}
	if len(changes) < 2 {
		return p.policy.changeFix(mm2.IdentityPolicyClass)
	}
	fix := f.setup.plainFix(changes[0], "Set %s = %s on each connector of %s that has the old class.", mm2.KeyPolicyClass, mm2.IdentityPolicyClass, f.Name())
	fix[0].changes = changes
	return fix
}

type customPolicy struct {
	policy setting
	class  string
}

func (p customPolicy) describe() draft {
	return draft{
		slug:     slugs.CustomPolicy,
		severity: finding.Info,
		at:       p.policy.location(),
		flow:     p.policy.flow.Name(),
		cause: p.class + " is not a Kafka class, so how it names topics is unknown. Every connector, and every tool that " +
			"translates offsets, needs the same class.",
		fixes: p.policy.flow.setup.textOnlyFix("Use the same class for the source and checkpoint connectors."),
	}
}
