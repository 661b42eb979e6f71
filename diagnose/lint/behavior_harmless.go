package lint

import (
	"strconv"
	"strings"
)

// tuningMinimums lists the settings that an automatic fix may put into effect, each with its lowest harmless value.
// They decide how fast and how often, but not what is replicated or where state is kept. A negative interval would turn
// its task off. No replication factor is harmless: a low one can lose records, and one above the broker count fails.
var tuningMinimums = map[string]int64{
	"tasks.max":                           1,
	"offset.lag.max":                      0,
	"refresh.topics.interval.seconds":     1,
	"refresh.groups.interval.seconds":     1,
	"emit.checkpoints.interval.seconds":   1,
	"emit.heartbeats.interval.seconds":    1,
	"sync.group.offsets.interval.seconds": 1,
	"sync.topic.configs.interval.seconds": 1,
	"sync.topic.acls.interval.seconds":    1,
	"offset.flush.interval.ms":            1,
	"offset.flush.timeout.ms":             1,
	"admin.timeout.ms":                    1,
	"consumer.poll.timeout.ms":            1,
	"request.timeout.ms":                  1,
	"batch.size":                          0,
	"linger.ms":                           0,
	"max.poll.records":                    1,
}

func (c change) isTuning() bool {
	number, err := strconv.ParseInt(strings.TrimSpace(c.value), 10, 64)
	for key, minimum := range tuningMinimums {
		if isWrittenAs(c.key, key) {
			return err == nil && number >= minimum
		}
	}
	return false
}
