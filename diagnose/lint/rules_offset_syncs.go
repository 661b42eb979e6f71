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
		about:    mm2.KeyEmitOffsetSyncsEnabled,
		cause: " is false: no offset syncs are written, and checkpoints depend on them (from 3.9 " +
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
		about:          p.other.Key,
		cause: fmt.Sprintf(" is set, but emit.offset-syncs.enabled is false (%s). From 3.9.0 on, the source connector "+
			"rejects this combination: `MirrorSourceConnector can't setup offset-syncs feature while "+
			"emit.offset-syncs.enabled set to false`.", p.emit.location()),
		consequence: "The source connector does not start, so no topics are replicated.",
		fixes: append(p.emit.changeFix("true"),
			f.setup.fixBy(removal(settingLocation(p.other)), "To replicate only data, remove %s.", p.other.OriginalKey)...),
	}
}

const (
	defaultOffsetLagMax = 100
	highOffsetLagMax    = 100 * defaultOffsetLagMax
)

// findSparseOffsetSyncs reports a high offset.lag.max, the number of records from one offset sync to the next. Since
// 3.4.1 (KAFKA-12468), a commit between two syncs is translated to just after the earlier one.
func findSparseOffsetSyncs(f *flow) problems {
	records, lag := f.intSetting(conf.SourceConnector, "offset.lag.max")
	if !f.HasComponent(conf.SourceConnector) || !lag.isGiven() || records < highOffsetLagMax || f.purpose().IsOptedOutOfOffsets() {
		return nil
	}
	return problems{sparseOffsetSyncs{lag, records}}
}

type sparseOffsetSyncs struct {
	lag     setting
	records int64
}

func (p sparseOffsetSyncs) describe() draft {
	return draft{
		slug:        slugs.OffsetLagHigh,
		severity:    finding.Info,
		at:          p.lag.location(),
		flow:        p.lag.flow.Name(),
		about:       "offset.lag.max",
		cause:       fmt.Sprintf(" is %d, so a partition's offset syncs can be that many records apart.", p.records),
		consequence: "After a failover, even a group without lag can get that many duplicates on each partition.",
		fixes:       p.lag.changeFix(fmt.Sprint(defaultOffsetLagMax)),
	}
}
