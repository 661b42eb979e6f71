package lint

import (
	"fmt"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findDisabledOffsetSyncs reports disabled offset syncs (KIP-1031), without which no offset can be translated.
func findDisabledOffsetSyncs(f *flow) (found problems) {
	isTranslationUnwanted := f.HasComponent(conf.CheckpointConnector) && f.emitCheckpoints().isOff()
	if f.setup.version.Lacks(mm2.OffsetSyncsSwitch) || isTranslationUnwanted {
		return nil
	}
	for _, component := range mainConnectors {
		if emit := f.setting(component, mm2.KeyEmitOffsetSyncsEnabled); f.HasComponent(component) && emit.isOff() {
			found = append(found, disabledOffsetSyncs{emit})
		}
	}
	return found
}

type disabledOffsetSyncs struct{ emit setting }

func (p disabledOffsetSyncs) describe() draft {
	return draft{
		slug:     slugs.OffsetSyncsDisabled,
		severity: finding.Error,
		at:       p.emit.location(),
		flow:     p.emit.flow.Name(),
		cause: "emit.offset-syncs.enabled is false: no offset syncs are written, and checkpoints depend on them (from 3.9 " +
			"on, the checkpoint connector rejects this combination).",
		consequence: "No group offsets are replicated.",
		fixes:       p.emit.changeFix("true"),
	}
}

// findOffsetSyncsConflicts reports settings of the offset-syncs topic or its clients next to
// emit.offset-syncs.enabled=false. The source connector rejects that (KIP-1031), but only if the value is exactly "false".
func findOffsetSyncsConflicts(f *flow) (found problems) {
	emit := f.setting(conf.SourceConnector, mm2.KeyEmitOffsetSyncsEnabled)
	if !f.HasComponent(conf.SourceConnector) || f.setup.version.Lacks(mm2.OffsetSyncsSwitch) {
		return nil
	}
	if !emit.isGiven() || emit.Value != "false" {
		return nil
	}
	for _, e := range f.ExplicitSettings(conf.SourceConnector) {
		if !e.IsDefault() && hasAnyPrefix(e.Key, "offset-syncs.topic.", "offset-syncs-") {
			found = append(found, offsetSyncsConflict{emit: emit, other: e})
		}
	}
	return found
}

type offsetSyncsConflict struct {
	emit  setting
	other conf.EffectiveSetting
}

func (p offsetSyncsConflict) describe() draft {
	f := p.emit.flow
	return draft{
		slug:           slugs.OffsetSyncsConflict,
		severity:       finding.Error,
		at:             settingLocation(p.other),
		otherLocations: []location{p.emit.location()},
		flow:           f.Name(),
		cause: fmt.Sprintf("%s is set, but emit.offset-syncs.enabled is false (%s). From 3.9.0 on, the source connector "+
			"rejects this combination: `MirrorSourceConnector can't setup offset-syncs feature while "+
			"emit.offset-syncs.enabled set to false`.", p.other.Key, p.emit.location()),
		consequence: "The source connector does not start, so no topics are replicated.",
		fixes: append(p.emit.changeFix("true"),
			f.setup.fixBy(removal(settingLocation(p.other)), "To replicate only data, remove %s.", p.other.OriginalKey)...),
	}
}
