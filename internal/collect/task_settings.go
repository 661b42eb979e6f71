package collect

import (
	"maps"
	"strings"
)

// withConsumerOfTask returns a source connector's settings, but with the consumer settings of one of its tasks.
//
// A task builds its consumer from its own copy of the connector's settings. That copy is renewed some seconds after a
// change, and never if the connector's worker cannot reach the leader (KAFKA-10586).
func withConsumerOfTask(connector, task map[string]string) map[string]string {
	if isCopy := task["connector.class"] != ""; !isCopy {
		return connector
	}
	inEffect := map[string]string{}
	maps.Copy(inEffect, connector)
	maps.DeleteFunc(inEffect, func(key, _ string) bool { return isConsumerKey(key) })
	for key, value := range task {
		if isConsumerKey(key) {
			inEffect[key] = value
		}
	}
	return inEffect
}

func isConsumerKey(key string) bool {
	return strings.HasPrefix(key, "consumer.") || strings.HasPrefix(key, "source.consumer.")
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
