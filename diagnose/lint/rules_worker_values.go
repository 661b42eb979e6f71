package lint

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/mm2/steps"
)

// checkValues reports the values with which a Connect worker does not start. Its other keys may serve other connectors.
func (w workerFile) checkValues(all *fileSet) (found problems) {
	s := &setup{files: all, mode: mm2.ModeConnect, file: w.file, version: all.opts.Version}
	for _, e := range w.props.EffectiveEntries() {
		key, isKnown := conf.LookupKafkaKey(e.Key)
		if !isKnown || key.ReadBy&conf.ForWorker == 0 || conf.IsClusterConnectionKey(e.Key, s.version) {
			continue
		}
		if ofValue, isInvalid := checkValue(writtenValue{setup: s, at: w.locationOf(e.Key), raw: e.Value}, typedKey(e.Key, key.Type)); isInvalid {
			found = append(found, ofValue...)
		}
	}
	return found
}

// findLateHeartbeat reports a worker whose session would expire before its next heartbeat. Kafka refuses that.
func findLateHeartbeat(f *flow) problems {
	heartbeat, session := f.setting(conf.Worker, "heartbeat.interval.ms"), f.setting(conf.Worker, steps.KeySessionTimeout)
	heartbeatMs, heartbeatErr := strconv.Atoi(strings.TrimSpace(heartbeat.Value))
	sessionMs, sessionErr := strconv.Atoi(cmp.Or(strings.TrimSpace(session.Value), steps.WorkerDefaults[steps.KeySessionTimeout]))
	if !heartbeat.isGiven() || heartbeatErr != nil || sessionErr != nil || heartbeatMs < sessionMs || session.mayBeSetLater() {
		return nil
	}
	return problems{lateHeartbeat{heartbeat, sessionMs}}
}

type lateHeartbeat struct {
	heartbeat setting
	sessionMs int
}

func (p lateHeartbeat) describe() draft {
	return draft{
		slug:        slugs.MalformedValue,
		severity:    finding.Error,
		at:          p.heartbeat.location(),
		flow:        p.heartbeat.flow.Name(),
		cause:       fmt.Sprintf("The worker's %s must be lower than its %s, which is %d.", p.heartbeat.key, steps.KeySessionTimeout, p.sessionMs),
		consequence: "The worker does not start.",
		fixes:       p.heartbeat.changeFix(strconv.Itoa(p.sessionMs / 3)),
	}
}
