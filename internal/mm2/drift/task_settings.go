package drift

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
)

// taskKeys are what the start methods of MirrorSourceTask, MirrorCheckpointTask and MirrorHeartbeatTask read (2.8.2 and 4.3.1),
// without the aliases, naming and connections, which their connectors read too.
var taskKeys = map[conf.Component][]string{
	conf.SourceConnector: {mm2.KeyOffsetLagMax, mm2.KeyEmitOffsetSyncsEnabled},
	conf.CheckpointConnector: {
		mm2.KeySyncGroupOffsetsEnabled, mm2.KeySyncGroupOffsetsInterval, "emit.checkpoints.interval.seconds",
		mm2.KeyTopics, mm2.KeyTopicsExclude, "topics.blacklist", "topic.filter.class",
	},
	conf.HeartbeatConnector: {"emit.heartbeats.interval.seconds"},
}

// IsReadFromTaskConfig reports whether a task reads a setting from its own copy of the connector's settings. That copy is
// renewed some seconds after a change, and never if the connector's worker cannot reach the leader (KAFKA-10586).
func IsReadFromTaskConfig(component conf.Component, key string) bool {
	isOfConsumer := strings.HasPrefix(key, "consumer.") || strings.HasPrefix(key, "source.consumer.")
	return component == conf.SourceConnector && isOfConsumer || slices.Contains(taskKeys[component], key)
}
