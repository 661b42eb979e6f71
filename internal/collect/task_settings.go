package collect

import (
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/mm2/drift"
)

// settingsInEffect returns a connector's settings, but with the consumer settings of its source tasks.
func (m MirrorConnector) settingsInEffect() map[string]string {
	if isCopy := m.sourceTask["connector.class"] != ""; !isCopy {
		return m.Properties
	}
	inEffect := map[string]string{}
	maps.Copy(inEffect, m.Properties)
	maps.DeleteFunc(inEffect, func(key, _ string) bool { return drift.IsReadFromTaskConfig(key) })
	for key, value := range m.sourceTask {
		if drift.IsReadFromTaskConfig(key) {
			inEffect[key] = value
		}
	}
	return inEffect
}

// storedSourceTask returns the settings of a current source task in a worker's config topic, or nil. The topic also
// keeps those of removed tasks.
func storedSourceTask(recs map[string]configRecord) map[string]string {
	commit, task := recs["commit-MirrorSourceConnector"].value, recs["task-MirrorSourceConnector-0"].value
	if commit == nil || commit.Tasks == 0 || task == nil {
		return nil
	}
	return task.Properties
}
