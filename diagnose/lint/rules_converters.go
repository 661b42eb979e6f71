package lint

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findWrongConverters reports converters other than ByteArrayConverter, which would alter the replicated bytes.
func findWrongConverters(f *flow) (found problems) {
	keys := []string{mm2.KeyKeyConverter, mm2.KeyValueConverter}
	if _, insertsHeader := f.headerInsertion(); !insertsHeader { // otherwise findHeaderConflicts judges that converter
		keys = append(keys, mm2.KeyHeaderConverter)
	}
	for _, component := range allComponents {
		if !f.HasComponent(component) || component == conf.Worker && f.setup.worker != nil {
			continue // a worker file's converters count only where a connector has none of its own
		}
		for _, key := range keys {
			e, _ := f.ExplicitSetting(component, key)
			converter, class := f.newSetting(component, key, e), strings.TrimSpace(e.Value)
			if converter.isGiven() && mm2.EffectOfConverter(class) != mm2.KeepsBytes {
				found = append(found, wrongConverter{converter, class})
			}
		}
		if f.setup.isOnConnect() && slices.Contains(mainConnectors, component) && f.isComplete(component) {
			found = append(found, findInheritedConverters(f, component)...)
		}
	}
	return found
}

// findInheritedConverters reports a connector that sets no key or value converter, and so gets its worker's, unless
// that is known to keep the bytes. Only connect-mirror-maker and Strimzi make ByteArrayConverter the default.
func findInheritedConverters(f *flow, component conf.Component) (found problems) {
	worker := f.setup.worker
	for _, key := range []string{mm2.KeyKeyConverter, mm2.KeyValueConverter} {
		if _, isGiven := f.ExplicitSetting(component, key); isGiven {
			continue
		}
		converter := f.newSetting(component, key, conf.EffectiveSetting{})
		if worker == nil {
			_, hasValueConverter := f.ExplicitSetting(component, mm2.KeyValueConverter)
			return problems{missingConverter{converter, key == mm2.KeyKeyConverter && !hasValueConverter}}
		}
		_, isSet := worker.props.Lookup(key) // a worker without it fails at startup with a clear error
		if class := worker.value(key); isSet && !isUnresolved(class) && mm2.EffectOfConverter(class) != mm2.KeepsBytes {
			found = append(found, wrongWorkerConverter{converter, class})
		}
	}
	return found
}

type wrongConverter struct {
	converter setting
	class     string
}

func (p wrongConverter) describe() draft {
	c, class := p.converter, shortName(p.class)
	part := strings.TrimSuffix(c.key, ".converter")
	d := draft{
		slug:        slugs.NonBytearrayConverter,
		severity:    finding.Warning,
		at:          c.location(),
		flow:        c.flow.Name(),
		about:       c.key,
		consequence: "Consumers of the target topic, and MirrorMaker 2 itself after a restart, read different bytes.",
		fixes:       c.changeFix(mm2.ByteArrayConverterClass),
	}
	effect := "the replicated records no longer match the source"
	switch {
	case c.key == mm2.KeyHeaderConverter:
		d.cause = fmt.Sprintf(" is %s: headers are re-encoded during replication.", class)
		return d
	case c.component == conf.HeartbeatConnector:
		d.cause = fmt.Sprintf(" is %s: the %ss of heartbeat records are re-encoded.", class, part)
		return d
	case c.component == conf.CheckpointConnector:
		effect = "checkpoints become unreadable"
	case c.flow.setup.mode == mm2.ModeDedicated: // the checkpoint connector uses the same converter
		effect += ", and checkpoints become unreadable"
	}
	d.severity = finding.Error
	d.cause = fmt.Sprintf(" is %s. MirrorMaker 2 handles records as raw bytes; this converter re-encodes their %ss, so %s.",
		class, part, effect)
	return d
}

type missingConverter struct {
	converter setting
	lacksBoth bool // the value converter is missing as well as the key converter
}

func (p missingConverter) describe() draft {
	c, missing, fixes := p.converter, p.converter.key, p.converter.addFix(mm2.ByteArrayConverterClass)
	if p.lacksBoth {
		missing += " and no " + mm2.KeyValueConverter
		fixes[0].text = fmt.Sprintf("Set %s and %s to %s on the %s.",
			c.key, mm2.KeyValueConverter, mm2.ByteArrayConverterClass, c.component)
		fixes[0].changes = append(fixes[0].changes, c.flow.newSettingOf(c.component, mm2.KeyValueConverter, mm2.ByteArrayConverterClass))
	}
	return draft{
		slug:     slugs.ConverterMissing,
		severity: finding.Warning,
		at:       c.location(),
		flow:     c.flow.Name(),
		cause: fmt.Sprintf("The %s has no %s, so the worker's default applies, which is often JsonConverter.",
			c.component, missing),
		consequence: "With any converter other than ByteArrayConverter, data and checkpoints become unreadable.",
		fixes:       fixes,
	}
}

type wrongWorkerConverter struct {
	converter setting
	class     string
}

func (p wrongWorkerConverter) describe() draft {
	c := p.converter
	onWorker := c.flow.setup.worker.locationOf(c.key)
	return draft{
		slug:           slugs.ConverterMissing,
		severity:       finding.Error,
		at:             c.location(),
		otherLocations: []location{onWorker},
		flow:           c.flow.Name(),
		cause: fmt.Sprintf("The %s has no %s, and the worker's is %s (%s). MirrorMaker 2 handles records as raw bytes, "+
			"and this converter re-encodes them.", c.component, c.key, shortName(p.class), onWorker),
		consequence: "Data and checkpoints become unreadable.",
		fixes:       c.addFix(mm2.ByteArrayConverterClass),
	}
}
