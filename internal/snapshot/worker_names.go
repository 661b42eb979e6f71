package snapshot

import (
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// WorkerName returns the group id or a storage topic of the flow's worker, as configured or by default. Kafka Connect
// has no defaults, so unless the worker's file was given or its topics were found, the result there is only a guess: the
// name in dedicated mode.
func (f *Flow) WorkerName(name mm2.WorkerName) string {
	if configured := configuredName(f.FileConfig.OrZero().Worker, name); configured != "" {
		return configured
	}
	if found := f.FoundWorker.name(name); found != "" {
		return found
	}
	if f.Mode == mm2.ModeStrimzi {
		return name.StrimziDefault()
	}
	return name.DedicatedDefault(f.Source)
}

// StorageTopics returns the names of the worker's three topics.
func (f *Flow) StorageTopics() []string {
	return lists.Map(mm2.StorageTopics, f.WorkerName)
}

// Name returns the worker's group id or a storage topic, or "" if it is unknown. The settings include the defaults.
func (w Worker) Name(name mm2.WorkerName) string {
	configured := configuredName(w.Settings, name)
	if isPlaceholder := strings.Contains(configured, "${"); isPlaceholder {
		return ""
	}
	return configured
}

// configuredName trims the value, as Kafka does.
func configuredName(settings []ConfigEntry, name mm2.WorkerName) string {
	for _, e := range settings {
		if e.Key == name.Key() {
			return strings.TrimSpace(e.Value)
		}
	}
	return ""
}
