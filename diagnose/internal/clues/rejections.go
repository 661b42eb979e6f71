package clues

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// SourceTaskErrors returns the stack traces of the failed source tasks, followed by the errors in MirrorMaker 2's log
// that do not appear to be over (see IsLogErrorStale).
func SourceTaskErrors(f *flow.Flow) []snapshot.LogError {
	var out []snapshot.LogError
	for _, t := range f.Tasks.ValueOr(nil) {
		if t.Connector == flow.SourceConnectorClass && t.State == snapshot.Failed {
			out = append(out, snapshot.LogError{Text: t.Trace, Task: t.Connector, Count: 1, Stops: mm2.StoppedTask})
		}
	}
	for _, e := range f.Log.ValueOr(snapshot.LogSummary{}).Errors {
		if !IsLogErrorStale(f, e) {
			out = append(out, e)
		}
	}
	return out
}

// IsInSourceTask reports whether the partition is among the task.assigned.partitions of a source task.
func IsInSourceTask(row flow.GroupPartition) snapshot.Fact[bool] {
	assigned := row.Flow.AssignedPartitions
	topics, st := assigned.Get()
	if st != snapshot.Known {
		return snapshot.UnknownFact[bool](assigned.Reason())
	}
	i, found := slices.BinarySearchFunc(topics, row.Topic, func(t snapshot.TopicPartitions, name string) int { return strings.Compare(t.Topic, name) })
	return snapshot.KnownFact(found && slices.Contains(topics[i].Partitions, row.Part))
}
