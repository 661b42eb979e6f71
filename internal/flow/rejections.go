package flow

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SourceTaskErrors returns the stack traces of the failed source tasks, followed by the errors in MirrorMaker 2's log
// that do not appear to be over (see IsLogErrorStale).
func (f *Flow) SourceTaskErrors() []snapshot.LogError {
	var out []snapshot.LogError
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Connector == SourceConnectorClass && t.State == "FAILED" {
			out = append(out, snapshot.LogError{Text: t.Trace, Task: t.Connector, Count: 1, Stops: mm2.StoppedTask})
		}
	}
	for _, e := range f.Log.ValueOr(snapshot.LogSummary{}).Errors {
		if !f.IsLogErrorStale(e) {
			out = append(out, e)
		}
	}
	return out
}

// MinInSyncReplicas returns how many in-sync replicas a partition needs to accept a write with acks=all. From 3.7.0 on, the broker lowers
// min.insync.replicas to the number of replicas (KAFKA-15583). ok is false if the answer is unknown.
func (c *Cluster) MinInSyncReplicas(t *snapshot.Topic, p snapshot.Partition) (needed int, ok bool) {
	needed, err := strconv.Atoi(LookupConfigEntry(t.Config, "min.insync.replicas").ValueOr(snapshot.ConfigEntry{}).Value)
	if err != nil || p.Replicas == 0 {
		return 0, false
	}
	v := c.BrokerRelease()
	if !v.IsZero() && v.Before(3, 7, 0) {
		return needed, true
	}
	return min(needed, p.Replicas), !v.IsZero() || needed <= p.Replicas || p.ISR < p.Replicas
}

// BrokerRelease returns the oldest release that fits the brokers' API versions, or the zero Version if it is unknown.
func (c *Cluster) BrokerRelease() mm2.Version {
	oldest, _, _ := strings.Cut(c.Version.ValueOr(""), " ")
	v, _ := mm2.ParseVersion(oldest + ".0")
	return v
}

// WaitsForAllReplicas reports whether the source tasks produce with acks=all, as Connect does unless it is told otherwise.
func (f *Flow) WaitsForAllReplicas() bool {
	ofWorker := strings.TrimSpace(f.Setting(WorkerComponent, "producer.acks").OrZero().Value)
	return !f.anySourceConnectorHas("producer.override.acks", func(own string) bool {
		acks := cmp.Or(own, ofWorker)
		return acks == "0" || acks == "1"
	})
}

// IsInSourceTask reports whether the partition is among the task.assigned.partitions of a source task.
func (row GroupPartition) IsInSourceTask() snapshot.Fact[bool] {
	assigned := row.Flow.AssignedPartitions
	topics, st := assigned.Get()
	if st != snapshot.Known {
		return snapshot.UnknownFact[bool](assigned.Reason())
	}
	i, found := slices.BinarySearchFunc(topics, row.Topic, func(t snapshot.TopicPartitions, name string) int { return strings.Compare(t.Topic, name) })
	return snapshot.KnownFact(found && slices.Contains(topics[i].Partitions, row.Part))
}
