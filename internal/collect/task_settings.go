package collect

import (
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/mm2/drift"
)

// settingsInEffect returns a connector's settings, but with its tasks' values of those that the tasks read.
func (m MirrorConnector) settingsInEffect() map[string]string {
	if isCopy := m.task["connector.class"] != ""; !isCopy {
		return m.Properties
	}
	component, inEffect := componentByClass[m.Class], map[string]string{}
	maps.Copy(inEffect, m.Properties)
	maps.DeleteFunc(inEffect, func(key, _ string) bool { return drift.IsReadFromTaskConfig(component, key) })
	for key, value := range m.task {
		if drift.IsReadFromTaskConfig(component, key) {
			inEffect[key] = value
		}
	}
	return inEffect
}

// storedTask returns the settings of a current task in a worker's config topic, or nil. The topic also
// keeps those of removed tasks.
func storedTask(recs map[string]configRecord, class string) map[string]string {
	commit, task := recs["commit-"+class].value, recs["task-"+class+"-0"].value
	if commit == nil || commit.Tasks == 0 || task == nil {
		return nil
	}
	return task.Properties
}
