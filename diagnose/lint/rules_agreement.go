package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// namingFeatures maps the topic naming settings (mm2.NamingKeys) that older releases lack to the feature that added
// each.
var namingFeatures = map[string]mm2.Feature{
	mm2.KeyOffsetSyncsLocation: mm2.OffsetSyncsOnTarget,
	mm2.KeyInternalSeparator:   mm2.InternalSeparatorSwitch,
}

// hasSeparateConfigs reports whether the flow has a source and a checkpoint connector, each with its own configuration.
// In dedicated mode they share one, so they cannot disagree.
func (f *flow) hasSeparateConfigs() bool {
	return f.hasMainConnectors() && f.setup.mode != mm2.ModeDedicated
}

// areComparable reports whether the final values of both settings are known.
func areComparable(a, b setting) bool {
	return a.isValid && b.isValid && !a.mayBeSetLater() && !b.mayBeSetLater()
}

// findDisagreeingConnectors reports settings that must be equal on the source and checkpoint connectors. Each reads its
// own configuration, and MirrorMaker 2 does not compare them.
func findDisagreeingConnectors(f *flow) (found problems) {
	if !f.hasSeparateConfigs() || f.Source == f.Target {
		return nil
	}
	keepsNames := slices.ContainsFunc(mainConnectors, f.hasIdentityPolicyClass)
	for _, key := range mm2.NamingKeys {
		p := disagreeingConnectors{onlyInInternalNames: key == mm2.KeySeparator && keepsNames}
		p.sourceValue, p.source = f.stringSetting(conf.SourceConnector, key)
		p.checkpointValue, p.checkpoint = f.stringSetting(conf.CheckpointConnector, key)
		isSame := p.sourceValue == p.checkpointValue ||
			key == mm2.KeyInternalSeparator && strings.EqualFold(p.sourceValue, p.checkpointValue)
		if isSame || f.setup.version.Lacks(namingFeatures[key]) || !areComparable(p.source, p.checkpoint) {
			continue
		}
		if p.onlyInInternalNames && !slices.ContainsFunc(mainConnectors, f.usesSeparatorInInternalNames) {
			continue // no topic name contains the separator
		}
		found = append(found, p)
	}
	return found
}

type disagreeingConnectors struct {
	source, checkpoint           setting
	sourceValue, checkpointValue string
	onlyInInternalNames          bool // the separators differ, but the policy keeps topic names
}

func (p disagreeingConnectors) describe() draft {
	d := draft{
		slug:             slugs.SeparatorMismatch,
		severity:         finding.Error,
		at:               p.checkpoint.location(),
		otherLocations:   []location{p.source.location()},
		flow:             p.source.flow.Name(),
		fixes:            p.fixes(),
		harmsOnlyOffsets: true,
	}
	if p.checkpoint.IsDefault() {
		d.at, d.otherLocations[0] = d.otherLocations[0], d.at
	}
	var format string
	switch key := p.source.key; {
	case key == mm2.KeyOffsetSyncsLocation:
		format = "The source connector writes offset syncs to the %s cluster, but the checkpoint connector reads them from the %s cluster"
		d.slug, d.consequence = slugs.LocationMismatch, "No offsets are translated."
	case key == mm2.KeyPolicyClass:
		format = "The source connector names topics with %s, but the checkpoint connector uses %s"
		d.slug = slugs.PolicyMismatch
		d.consequence = "Checkpoints refer to topics that do not exist on the target, and no offsets are committed."
	case key == mm2.KeyInternalSeparator:
		format = "The separator in internal topic names is set to %s for the source connector, but %s for the checkpoint connector"
		d.consequence = "The two connectors use different offset-syncs topics."
	case p.onlyInInternalNames:
		format = "The source connector puts %s between the parts of internal topic names, but the checkpoint " +
			"connector puts %s there"
		d.consequence = "The two connectors use different offset-syncs topics, so no offsets are translated."
	default:
		format = "The source connector puts %s between alias and topic, but the checkpoint connector puts %s there"
		d.consequence = "Checkpoints refer to topics that do not exist on the target; from 3.1 on, the two connectors " +
			"also use different internal topics."
	}
	ofSource, ofCheckpoint := shortName(p.sourceValue), shortName(p.checkpointValue)
	if ofSource == ofCheckpoint { // classes of the same name in different packages
		ofSource, ofCheckpoint = p.sourceValue, p.checkpointValue
	}
	d.cause = fmt.Sprintf(format, ofSource, ofCheckpoint) + ". MirrorMaker 2 does not check that the two connectors agree."
	return d
}

// fixes prefers the source connector's value, because that determined the names of the existing target topics.
func (p disagreeingConnectors) fixes() []remedy {
	f, key := p.source.flow, p.source.key
	switch {
	case key == mm2.KeySeparator && p.sourceValue == "":
		return p.source.removeFix("Remove %s from the %s.", key, conf.SourceConnector)
	case key == mm2.KeySeparator && p.checkpointValue == "":
		return p.checkpoint.removeFix("Remove %s from the %s.", key, conf.CheckpointConnector)
	case p.checkpoint.IsDefault():
		return p.checkpoint.addFix(p.sourceValue)
	case !p.source.IsDefault():
		return p.checkpoint.changeFix(p.sourceValue)
	case key == mm2.KeyPolicyClass, key == mm2.KeySeparator:
		return p.checkpoint.removeFix("Remove %s from the %s. Only if the topics on %s are already named using %s, set it on the %s instead.",
			key, conf.CheckpointConnector, f.Target, shortName(p.checkpointValue), conf.SourceConnector)
	}
	return p.source.addFix(p.checkpointValue)
}

// findUnsharedTopicFilters reports different topic filters on the source and checkpoint connectors. A topic gets
// checkpoints only if it passes both.
func findUnsharedTopicFilters(f *flow) (found problems) {
	if !f.hasSeparateConfigs() {
		return nil
	}
	source, checkpoint := f.topicFilter(conf.SourceConnector), f.topicFilter(conf.CheckpointConnector)
	differ := func(a, b setting) bool {
		return areComparable(a, b) && !sorted.EqualInAnyOrder(alternativesOf(a.Value), alternativesOf(b.Value))
	}
	example := topicWithoutCheckpoints(source, checkpoint)
	if differ(source.include, checkpoint.include) {
		found = append(found, unsharedFilter{source.include, checkpoint.include, example})
		example = "" // one warning is enough
	}
	if differ(source.exclude, checkpoint.exclude) {
		found = append(found, unsharedFilter{source.exclude, checkpoint.exclude, example})
	}
	return found
}

// topicWithoutCheckpoints returns a topic name that only the source connector's filter passes, or "".
func topicWithoutCheckpoints(source, checkpoint nameFilter) string {
	if !source.isCompiled() || !checkpoint.isCompiled() {
		return ""
	}
	patterns := source.IncludePatterns()
	if !checkpoint.exclude.IsDefault() {
		patterns = slices.Concat(patterns, checkpoint.ExcludePatterns())
	}
	for _, pattern := range patterns {
		for part := range strings.SplitSeq(pattern, "|") {
			for _, name := range []string{literalPrefix(part), exampleName.Replace(part)} {
				isReplicated := source.Decide(name).Passes() && !source.include.flow.isAlwaysInternal(name)
				if legalTopicName.MatchString(name) && isReplicated && isRejected(checkpoint.Filter, name) {
					return name
				}
			}
		}
	}
	return ""
}

type unsharedFilter struct {
	source, checkpoint setting
	example            string // a topic that is replicated without checkpoints; "" if none is known
}

func (p unsharedFilter) describe() draft {
	at, other := p.source.location(), p.checkpoint.location()
	if other.file != at.file || !p.checkpoint.IsDefault() {
		at, other = other, at
	}
	d := draft{
		slug:           slugs.FilterNotShared,
		severity:       finding.Info,
		at:             at.withKey(p.source.key),
		otherLocations: []location{other},
		flow:           p.source.flow.Name(),
		cause: fmt.Sprintf("The source connector has %s = %s, but the checkpoint connector has %s = %s. A topic "+
			"gets checkpoints only if the filters of both connectors include it.",
			p.source.key, printable(p.source.Value), p.source.key, printable(p.checkpoint.Value)),
		fixes: p.checkpoint.addFix(p.source.Value),
	}
	if f := p.source.flow; f.sharesCheckpointConnector() {
		d.fixes = f.setup.textOnlyFix("The checkpoint connector serves several source connectors. Its filters have to " +
			"include the topics of all of them.")
	}
	if p.example != "" {
		d.severity, d.harmsOnlyOffsets = finding.Warning, true
		d.consequence = "Topics such as " + p.example + " are replicated but get no checkpoints, so after a failover " +
			"their groups start without committed offsets."
	}
	return d
}

func (f *flow) sharesCheckpointConnector() bool {
	at := f.at[conf.CheckpointConnector]
	hasIt := func(other *flow) bool { return other != f && other.at[conf.CheckpointConnector] == at }
	return slices.ContainsFunc(f.setup.files.flowsByFile[at.file], hasIt)
}

// findDisagreeingAliases reports one source connector and one checkpoint connector that link the same clusters under
// different aliases. They appear as two flows, each with one connector.
func findDisagreeingAliases(s *setup) (found problems) {
	source, checkpoint := s.onlyFlowWith(conf.SourceConnector), s.onlyFlowWith(conf.CheckpointConnector)
	if !s.isOnConnect() || source == nil || checkpoint == nil || source == checkpoint {
		return nil
	}
	for _, side := range []string{sourceSide, targetSide} {
		a, _ := source.StringSetting(conf.SourceConnector, side+"bootstrap.servers")
		b, _ := checkpoint.StringSetting(conf.CheckpointConnector, side+"bootstrap.servers")
		if a == "" || a != b || isUnresolved(a) {
			return nil // the connectors may link different clusters
		}
	}
	for _, key := range []string{mm2.KeySourceAlias, mm2.KeyTargetAlias} {
		sourceValue, ofSource := source.stringSetting(conf.SourceConnector, key)
		checkpointValue, ofCheckpoint := checkpoint.stringSetting(conf.CheckpointConnector, key)
		if ofSource.isValid && ofCheckpoint.isValid && sourceValue != checkpointValue {
			found = append(found, disagreeingAlias{ofSource, ofCheckpoint, sourceValue, checkpointValue})
		}
	}
	return found
}

// onlyFlowWith returns the one flow that has the connector. It returns nil if no flow has it, or several do.
func (s *setup) onlyFlowWith(component conf.Component) (only *flow) {
	for _, f := range s.flows {
		if !f.HasComponent(component) {
			continue
		}
		if only != nil {
			return nil
		}
		only = f
	}
	return only
}

type disagreeingAlias struct {
	source, checkpoint           setting
	sourceValue, checkpointValue string
}

func (p disagreeingAlias) describe() draft {
	fixes := p.checkpoint.addFix(p.sourceValue)
	if p.sourceValue == "" && p.source.IsDefault() {
		fixes = p.source.addFix(p.checkpointValue)
	}
	return draft{
		slug:     slugs.AliasMismatch,
		severity: finding.Error,
		at:       p.checkpoint.location(),
		cause: fmt.Sprintf("The source connector has %s = %s, but the checkpoint connector has %s for the same clusters, "+
			"so they use different internal topics.", p.checkpoint.key, displayValue(p.sourceValue), displayValue(p.checkpointValue)),
		consequence: "No offsets are translated.",
		fixes:       fixes,
	}
}
