package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// ineffectiveKey is a key that has no effect, or not the intended one.
type ineffectiveKey struct {
	keyVerdict
	setup *setup
	at    location
	value string
}

func (v keyVerdict) slug() finding.Slug { return keyWordings[v.fault].slug }

func (p ineffectiveKey) describe() draft {
	if name := p.meantSetting(); slices.Contains(autoCommitKeys, name) {
		p.keyVerdict = untypedKey(name).withFault(autoCommitKey)
	} else if p.isMissingOnOwner() {
		p.severity, p.belongsTo = finding.Warning, ownerOf(p.definition)
	} else if p.isRepeatedOnOwner() {
		p.severity, p.belongsTo = finding.Info, 0
	} else if p.isMisspeltButInEffect() {
		p.fault, p.severity, p.belongsTo = misspeltKeyInEffect, finding.Info, 0
	}
	wording := keyWordings[p.fault]
	about, cause := splitWording(wording.cause)
	severity, lack := p.rank()
	d := draft{
		slug:        wording.slug,
		severity:    severity,
		at:          p.at,
		about:       p.fillIn(about),
		cause:       p.fillIn(cause),
		consequence: cmp.Or(wording.consequence, lack),
		fixes:       p.fixes(),
		isIdleKey:   lack == "" && p.isIdle(),
	}
	isMovedUnseen := severity == finding.Info && p.isMisplaced() && p.replacement != "" // the default report shows no info
	if isMovedUnseen && slices.ContainsFunc(p.setup.files.runningFlowsAt(p.at), p.wouldChange) {
		d.fixes[0].needsReview = true
	}
	if p.replacement != "" {
		d.observed = property("meant", p.replacement)
	}
	if key := p.replacementKey(); p.replacement != "" && key != p.replacement && !p.canRename {
		d.observed = append(d.observed, property("meantKey", key)...)
	}
	if d.consequence == "" && p.fault == misspeltKeyInEffect {
		d.consequence = "A later change of this line would have no effect."
	}
	if d.consequence == "" && severity > finding.Info {
		d.consequence = "The default, or a value set elsewhere, applies instead."
	}
	return d
}

func (p ineffectiveKey) isMisplaced() bool {
	return p.slug() == slugs.NoEffectKey || p.slug() == slugs.WrongPrefix && p.fault != misspeltKeyUnderAlias
}

// fillIn replaces the names in braces, such as {key}, in a text of keyWordings with this problem's facts.
func (p ineffectiveKey) fillIn(text string) string {
	readers := ownerOf(p.definition).String() + " only"
	if both := conf.SourceConnector | conf.CheckpointConnector; p.definition.ReadBy&both == both {
		readers = conf.SourceConnector.String() + " and the " + conf.CheckpointConnector.String()
	}
	return strings.NewReplacer(
		"{key}", printable(p.key),
		"{prefix}", printable(p.prefix),
		"{similar}", p.similar,
		"{client}", p.client.name,
		"{client prefix}", p.client.prefix,
		"{connector}", p.connector.String(),
		"{readers}", readers,
		"{version}", p.setup.version.String(),
		"{since}", shortVersion(p.definition.Since),
		"{deprecated}", shortVersion(p.definition.Deprecated),
		"{removed}", shortVersion(p.definition.Removed),
	).Replace(text)
}

func (p ineffectiveKey) fixes() []remedy {
	s, advice := p.setup, keyWordings[p.fault].advice
	harm := harmOfValue(p.meantSetting(), p.value)
	switch {
	case p.belongsTo != 0:
		return p.moveFix()
	case p.fault == misspeltKeyInEffect && p.definition.Name != "":
		advice = "Remove the line; the " + ownerOf(p.definition).String() + " already has the value."
	case p.replacement != "" && harm != "":
		advice = "Remove the line. Where this value takes effect, " + harm + ". If you want that, use " + p.replacementKey() + " instead."
	case p.fault == oldNameBesideNew && p.value == "":
		advice = "Remove the line; it has no effect."
	case p.isFactorOfCluster():
		return p.clusterFactorFix()
	case p.fault == flowPrefixOnValidKey:
		return s.fixBy(newName(p.at, p.similar), "%s", p.fillIn(advice))
	case advice != "":
		advice = p.fillIn(advice)
	case p.replacementLine > 0:
		return s.removalBesideRival(p.at, p.replacement, p.replacementLine)
	case p.replacement != "":
		fix := p.replacementFix()
		fix[0].fallback = &s.fixBy(removal(p.at), "Remove the line. As %s, it would lead to %s.", p.replacementKey(), obstacleMark)[0]
		return fix
	case p.slug() == slugs.RemovedKey:
		advice = "Remove the line once you run a version that no longer has the setting."
	case p.slug() == slugs.UnknownKey && p.severity == finding.Info:
		advice = "Keep the line if a custom class reads it; otherwise remove it."
	default:
		advice = "Remove the line; it has no effect."
	}
	fix := s.fixBy(removal(p.at), "%s", advice)
	isHint := strings.HasSuffix(p.at.key, "replication.factor") || pluginScopeOf(p.at.key, p.value) != noPlugin
	fix[0].isInert = p.slug() == slugs.UnknownKey && !isHint
	return fix
}

func (p ineffectiveKey) moveFix() []remedy {
	key := cmp.Or(p.similar, p.key)
	value := cmp.Or(p.newValue, p.value)
	addition := change{kind: addKey, key: key, value: value, place: "in the configuration of " + p.belongsTo.String()}
	flows := p.setup.files.runningFlowsAt(p.at)
	if len(flows) == 1 && flows[0].HasComponent(p.belongsTo) {
		addition = flows[0].newSettingOf(p.belongsTo, key, value)
	}
	fix := p.setup.fixBy(removal(p.at), "Move it to the %s, as %s.", p.belongsTo, key)
	if len(flows) == 1 && !flows[0].HasComponent(p.belongsTo) {
		fix[0].text += " These files have no such connector; if you run none, remove the line."
	}
	if p.newValue != "" {
		fix[0].text += " That has another unit, so set it to " + p.newValue + "."
	}
	fix[0].changes = append(fix[0].changes, addition)
	return fix
}

// isMissingOnOwner reports whether a setting on the wrong connector asks for another value than the default with which
// the right connector runs. replication.factor is left out: it may be meant for the connector's own internal topic.
func (p ineffectiveKey) isMissingOnOwner() bool {
	if p.fault != keyOnWrongConnector || p.name == "replication.factor" {
		return false
	}
	owner, flows := ownerOf(p.definition), p.setup.files.runningFlowsAt(p.at)
	if len(flows) != 1 || !flows[0].HasComponent(owner) || p.definition.ReadBy != owner {
		return false
	}
	effective := flows[0].setting(owner, p.name)
	hasDefault := effective.Rule == conf.RuleDefault && !effective.mayBeSetLater()
	return hasDefault && !isUnresolved(p.value) && !flows[0].runsWith(p.name, p.value)
}

// isMisspeltButInEffect reports whether all flows already run with the value that a misspelt key asks for.
func (p ineffectiveKey) isMisspeltButInEffect() bool {
	if p.fault != misspeltKey && p.fault != misspeltKeyOfOtherConnector {
		return false
	}
	flows := p.setup.files.runningFlowsAt(p.at)
	lacksValue := func(f *flow) bool { return !f.runsWith(p.similar, cmp.Or(p.newValue, p.value)) }
	return len(flows) > 0 && !slices.ContainsFunc(flows, lacksValue)
}

// isIdle reports whether the line can simply go: nothing reads it, and no other key is known to do what it asks for.
func (p ineffectiveKey) isIdle() bool {
	switch p.fault {
	case unknownKey, brokerKey, unknownClientKey, keyOfOtherClient, groupMembershipKey, groupKeyWithoutAlias, groupOnConnector,
		clustersOnConnector, sinkDeadLetterQueue, clientIDWithoutPrefix, brokerTopicDefault, internalConverterKey, configPartitionsKey, autoCommitKey:
		return p.belongsTo == 0
	case flowPrefixOnConnector: // any other name may be a misspelt setting
		return p.similar == "enabled"
	}
	return false
}

// isRepeatedOnOwner reports whether the right connector has the same value: by default, or because all share one configuration.
func (p ineffectiveKey) isRepeatedOnOwner() bool {
	if p.fault != keyOnWrongConnector || p.belongsTo == 0 {
		return false
	}
	flows := p.setup.files.runningFlowsAt(p.at)
	if len(flows) != 1 {
		return false
	}
	onOwner, isSet := flows[0].ExplicitSetting(p.belongsTo, p.name)
	return isSet && strings.TrimSpace(onOwner.Value) == strings.TrimSpace(p.value) || flows[0].runsWith(p.name, p.value)
}

// replacementKey returns the replacement as it has to be written, with its flow or cluster prefix.
func (p ineffectiveKey) replacementKey() string {
	return p.scope + strings.TrimPrefix(p.replacement, p.scope)
}

// definiteReplacement returns the one key that can replace the written one, or "" if the user has to choose or to move it.
func (p ineffectiveKey) definiteReplacement() string {
	name, key := cmp.Or(p.similar, p.name), p.replacementKey()
	if strings.HasSuffix(key, orForAllFlows(name)) {
		return name // without a prefix, it applies to all flows
	}
	isInOtherSection := slices.Contains([]keyFault{setByOperator, setFromConnectorVersion, replacedByField}, p.fault)
	if isInOtherSection || strings.Contains(key, " ") || strings.HasPrefix(key, "SOURCE->TARGET.") {
		return ""
	}
	return key
}

func (p ineffectiveKey) replacementFix() []remedy {
	written, meant := printable(p.at.key), p.replacementKey()
	rename := change{kind: renameKey, at: p.at, key: p.definiteReplacement(), value: p.value, isCertain: p.canRename}
	if rename.key == "" {
		return p.setup.textOnlyFix("Use %s instead of %s.", meant, written)
	}
	fix := p.setup.plainFix(rename, "Use %s instead of %s.", meant, written)
	fix[0].isUncertain, fix[0].isInEffect = p.similar != "" && !p.canRename, p.fault == misspeltKeyInEffect
	alsoSet := func(key, value string) {
		c := newLine(p.at.file, key, value)
		c.place = "in the same place"
		fix[0].changes = append(fix[0].changes, c)
	}
	if p.newValue != "" {
		fix[0].text = fmt.Sprintf("Use %s = %s instead of %s. The two settings have different units.", meant, p.newValue, written)
		alsoSet(rename.key, p.newValue)
	}
	if p.disablesCheckpoints {
		sync := p.scope + mm2.KeySyncGroupOffsetsEnabled
		fix[0].text += fmt.Sprintf(" Do this only if no consumers will fail over, and also set %s = false. Otherwise "+
			"remove the line.", sync)
		alsoSet(sync, "false")
	}
	return fix
}
