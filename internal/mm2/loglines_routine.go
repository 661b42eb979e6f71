package mm2

import "strings"

// routineLoggers are the classes that, below WARN, report only starts, stops and finished work (seen on 3.6 to 4.1).
var routineLoggers = func() map[string]bool {
	set := map[string]bool{}
	for class := range strings.FieldsSeq(`AbstractConfig AbstractHerder AbstractLogin AppInfoParser ClassicKafkaConsumer
		DelegatingClassLoader DistributedHerder IdentityReplicationPolicy DefaultReplicationPolicy KafkaBasedLog
		KafkaConfigBackingStore KafkaConsumer KafkaMetricsCollector KafkaOffsetBackingStore KafkaProducer
		LegacyKafkaConsumer Metrics MirrorHerder MirrorMaker PluginScanner Reflections RestServer Scheduler
		SubscriptionState TopicAdmin Worker WorkerConnector`) {
		set[class] = true
	}
	return set
}()

// routinePhrases occur in the routine messages of the other classes.
var routinePhrases = []string{
	"Committing offsets", "outstanding messages for offset commit", "Finished commitOffsets", "finished initialization",
	"no records were produced by the task", "Cluster ID: ", "Resetting the last seen epoch", "ProducerId set to",
	"Successfully ", "Discovered ", "Created remote topic", "previously uncommitted", " topic-partitions", " took ",
	"joining group", "No ACL authorizer",
}

// IsRoutineLog reports whether a healthy MirrorMaker 2 is known to log a message below WARN. logger may have a package
// and a line number, or be empty.
func IsRoutineLog(logger, message string) bool {
	class, _, _ := strings.Cut(logger[strings.LastIndexByte(logger, '.')+1:], ":")
	return routineLoggers[class] || ContainsAny(message, routinePhrases)
}
