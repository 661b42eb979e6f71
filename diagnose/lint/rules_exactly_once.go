package lint

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// findIncompleteExactlyOnce checks the three prerequisites of exactly-once replication (KAFKA-14021): the worker enables
// it, the release is 3.5.0 or later, and the source consumer uses read_committed.
func findIncompleteExactlyOnce(f *flow) problems {
	if !f.HasComponent(conf.SourceConnector) {
		return nil
	}
	workerValue, onWorker := f.stringSetting(conf.Worker, mm2.KeyExactlyOnce)
	connectorValue, onConnector := f.stringSetting(conf.SourceConnector, "exactly.once.support")
	isEnabled := onWorker.isGiven() && strings.EqualFold(workerValue, "enabled")
	isRequired := strings.EqualFold(connectorValue, "required")
	switch {
	case !isEnabled && isRequired && f.setup.isWorkerKnown():
		return problems{exactlyOnceNotOnWorker{onConnector}}
	case !isEnabled:
		return nil
	case !f.setup.mayBeAtLeast(3, 5, 0):
		return problems{exactlyOnceTooNew{onWorker}}
	case f.mayReadCommitted():
		return nil
	case isRequired:
		return problems{exactlyOnceWithoutIsolation{onConnector, finding.Error}}
	}
	return problems{exactlyOnceWithoutIsolation{onWorker, finding.Info}}
}

func (f *flow) mayReadCommitted() bool {
	level := f.recordConsumer().text(mm2.KeyIsolation)
	return isUnresolved(level) || strings.EqualFold(level, "read_committed")
}

type exactlyOnceNotOnWorker struct{ required setting }

func (p exactlyOnceNotOnWorker) describe() draft {
	f, s := p.required.flow, p.required.flow.setup
	enable := f.newWorkerSetting(mm2.KeyExactlyOnce, "enabled")
	which, fixes := "that writes to "+f.Target, s.plainFix(enable, "Set %s = enabled", enable.key)
	if s.worker != nil {
		which = "(" + s.worker.file + ")"
		fixes[0].text += " in " + s.worker.file + "."
	} else if s.mode != mm2.ModeDedicated && enable.kind == addKey {
		fixes[0].text += " " + enable.place + "."
	}
	return draft{
		slug:        slugs.ExactlyOnceIncomplete,
		severity:    finding.Error,
		at:          p.required.location(),
		flow:        f.Name(),
		cause:       "The source connector requires exactly-once, but exactly.once.source.support is not enabled on the worker " + which + ".",
		consequence: "The connector does not start.",
		fixes:       fixes,
	}
}

type exactlyOnceTooNew struct{ enabled setting }

func (p exactlyOnceTooNew) describe() draft {
	f := p.enabled.flow
	return draft{
		slug:        slugs.ExactlyOnceIncomplete,
		severity:    finding.Warning,
		at:          p.enabled.location(),
		flow:        f.Name(),
		cause:       fmt.Sprintf("MirrorMaker 2 supports exactly-once from 3.5 on, but this is %s.", f.setup.version),
		consequence: "Replication is at-least-once.",
		fixes:       f.setup.upgradeFix(),
	}
}

type exactlyOnceWithoutIsolation struct {
	requestedBy setting
	severity    finding.Severity
}

func (p exactlyOnceWithoutIsolation) describe() draft {
	f := p.requestedBy.flow
	return draft{
		slug:     slugs.ExactlyOnceIncomplete,
		severity: p.severity,
		at:       p.requestedBy.location(),
		flow:     f.Name(),
		cause: "Exactly-once is enabled on the worker, but the source consumer of " + f.Name() +
			" does not use read_committed, so the source connector reports that it does not support exactly-once.",
		consequence: "Records from aborted transactions are replicated, and replication is at-least-once; " +
			"with exactly.once.support = required, the connector does not start.",
		fixes: f.addSettingFix(conf.SourceConnector, "source.consumer."+mm2.KeyIsolation, "read_committed"),
	}
}
