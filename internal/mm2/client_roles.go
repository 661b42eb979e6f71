package mm2

import "strings"

// The roles of clients that other code refers to by name.
const (
	ReplicationConsumer = "replication-consumer"
	// TaskProducer is the producer that Connect gives each task.
	TaskProducer = "connector-producer"
)

// ClientRole says what one of MirrorMaker 2's clients connects to.
type ClientRole struct{ UsesSource bool }

// ClientRoles has the roles by name. Since 3.5.0, a client id ends with its role (KAFKA-14838).
var ClientRoles = map[string]ClientRole{
	TaskProducer:                   {},
	ReplicationConsumer:            {UsesSource: true},
	"replication-source-admin":     {UsesSource: true},
	"replication-target-admin":     {},
	"offset-syncs-source-producer": {UsesSource: true},
	"offset-syncs-source-consumer": {UsesSource: true},
	"offset-syncs-source-admin":    {UsesSource: true},
	"offset-syncs-target-producer": {},
	"offset-syncs-target-consumer": {},
	"offset-syncs-target-admin":    {},
	"checkpoint-source-admin":      {UsesSource: true},
	"checkpoint-target-admin":      {},
	"checkpoints-target-consumer":  {},
	"heartbeats-target-admin":      {},
}

// ParseClientID returns the task or connector, and the role, in a client id such as
// "a->b|MirrorSourceConnector-0|replication-consumer". Each is empty if the id does not show it.
func ParseClientID(id string) (task, role string) {
	if task, isOfTask := strings.CutPrefix(id, TaskProducer+"-"); isOfTask {
		return task, TaskProducer
	}
	if sinkTask, isOfSink := strings.CutPrefix(id, "connector-consumer-"); isOfSink {
		return sinkTask, ""
	}
	end := strings.LastIndexByte(id, '|')
	if _, isRole := ClientRoles[id[end+1:]]; end < 0 || !isRole {
		return "", ""
	}
	return id[strings.LastIndexByte(id[:end], '|')+1 : end], id[end+1:]
}
