package lint

import (
	"cmp"
	"fmt"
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
	wording := keyWordings[p.fault]
	severity, lack := p.rank()
	d := draft{
		slug:        wording.slug,
		severity:    severity,
		at:          p.at,
		cause:       p.fillIn(wording.cause),
		consequence: cmp.Or(wording.consequence, lack),
		fixes:       p.fixes(),
	}
	if p.replacement != "" {
		d.observed = property("meant", p.replacement)
	}
	if key := p.replacementKey(); p.replacement != "" && key != p.replacement && !p.canRename {
		d.observed = append(d.observed, property("meantKey", key)...)
	}
	if d.consequence == "" && severity > finding.Info {
		d.consequence = "The default, or a value set elsewhere, applies instead."
	}
	if p.enablesFeature {
		d.leadsTo = offByDefault[p.replacement]
	}
	return d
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

func (p ineffectiveKey) fixes() []finding.Fix {
	s, advice := p.setup, keyWordings[p.fault].advice
	harm := harmOfValue(p.meantSetting(), p.value)
	switch {
	case p.belongsTo != 0:
		return s.textOnlyFix("Move it to the %s, as %s.", p.belongsTo, cmp.Or(p.similar, p.key))
	case p.replacement != "" && harm != "":
		return s.textOnlyFix("Remove the line. Where this value takes effect, %s.", harm)
	case advice != "":
		return textFix(s.mode, p.fillIn(advice))
	case p.replacement != "":
		return p.replacementFix()
	case p.slug() == slugs.RemovedKey:
		return s.textOnlyFix("Remove the line once you run a version that no longer has the setting.")
	case p.slug() == slugs.UnknownKey && p.severity == finding.Info:
		return s.textOnlyFix("Keep the line if a custom class reads it; otherwise remove it.")
	}
	return s.textOnlyFix("Remove the line; it has no effect.")
}

// replacementKey returns the replacement as it has to be written, with its flow or cluster prefix.
func (p ineffectiveKey) replacementKey() string {
	return p.scope + strings.TrimPrefix(p.replacement, p.scope)
}

func (p ineffectiveKey) replacementFix() []finding.Fix {
	written, meant := printable(p.at.key), p.replacementKey()
	fix := p.setup.textOnlyFix("Use %s instead of %s.", meant, written)
	if p.newValue != "" {
		fix = p.setup.textOnlyFix("Use %s = %s instead of %s. The two settings have different units.",
			meant, p.newValue, written)
	}
	if isRenaming := p.slug() == slugs.MisspeltKey || p.slug() == slugs.RemovedKey; isRenaming || p.canRename {
		step := finding.FixStep{Text: fmt.Sprintf("in %s rename the key %s to %s", p.at, written, meant), File: p.at.file}
		if p.canRename {
			step.Rename = meant
		}
		fix[0].Steps = []finding.FixStep{step}
	}
	if p.disablesCheckpoints {
		sync := p.scope + mm2.KeySyncGroupOffsetsEnabled
		fix[0].Text += fmt.Sprintf(" Do this only if no consumers will fail over, and also set %s = false. Otherwise "+
			"remove the line.", sync)
		step := finding.FixStep{Text: "in the same place set", File: p.at.file, Properties: property(sync, "false")}
		fix[0].Steps = append(fix[0].Steps, step)
	}
	return fix
}
