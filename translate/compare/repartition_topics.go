package compare

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// WithoutPurgedRepartitionTopics returns the report without the repartition topics of Kafka Streams that can no longer
// be compared, and their names. An application deletes these records as soon as it has processed them, so after a
// failover the two logs have none in common. A report that has nothing else stays as it is.
func (r *Report) WithoutPurgedRepartitionTopics() (_ *Report, purged []string) {
	rest := emptyReport()
	rest.Since, rest.Allowed = r.Since, r.Allowed
	for _, t := range r.Topics {
		if t.isPurgedRepartitionTopic() {
			purged = append(purged, t.Topic)
		} else {
			rest.addTopic(t)
		}
	}
	if len(purged) == 0 || !rest.IsMeaningful() {
		return r, nil
	}
	for _, why := range r.InconclusiveReasons {
		rest.MarkInconclusive(why)
	}
	return rest, purged
}

func (t *TopicResult) isPurgedRepartitionTopic() bool {
	lacksStart := func(read *ScannedRange) bool { return read != nil && read.From > 0 }
	isPurged := slices.ContainsFunc(t.Partitions, func(p PartitionResult) bool { return lacksStart(p.Source) || lacksStart(p.Target) })
	return kafka.HasRepartitionSuffix(t.Topic) && isPurged && t.Counts[Undecided] > 0
}
