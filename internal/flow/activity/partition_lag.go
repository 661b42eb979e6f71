package activity

import (
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lag"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// MeasureLag returns the replication lag of every partition that the flow replicates, whether or not a group consumes
// it, and of the consumed topics that a changed filter has stopped. If topics is not empty, only matching topics are
// measured. The partitions of a topic are adjacent in the result.
func MeasureLag(f *flow.Flow, topics []flow.NamePattern) (out []finding.PartitionLag) {
	stopped := topicsStoppedByFilter(f)
	for _, t := range f.Src.Topics.ValueOr(nil) {
		isSelected := len(topics) == 0 || flow.AnyMatch(topics, t.Name)
		if !isSelected || !f.IsReplicatedTopic(t.Name) && !stopped[t.Name] {
			continue
		}
		if len(t.Partitions) == 0 { // its metadata could not be read
			out = append(out, finding.PartitionLag{
				Flow:        f.Name(),
				Topic:       t.Name,
				TargetTopic: f.TargetTopicName(t.Name),
				Partition:   -1,
			})
		}
		for _, p := range t.Partitions {
			out = append(out, partitionLag(f.ResolveGroupPartition("", t.Name, p.ID)))
		}
	}
	return out
}

func partitionLag(row flow.GroupPartition) finding.PartitionLag {
	p := Progress(row)
	out := finding.PartitionLag{
		Flow:        row.Flow.Name(),
		Topic:       row.Topic,
		TargetTopic: row.TargetTopicName,
		Partition:   row.Part,
		IsKnown:     p.NextUnknown == nil,
		Records:     p.Records,
		AgeMs:       p.AgeMs,
		IsStalled:   p.State == lag.Stalled,
		IsGrowing:   p.State == lag.Growing,
	}
	// A command that keeps polling counts from when it first saw a new partition, so that no alert fires before the connector is due.
	if isPolling := row.Flow.Model.LagHistory != nil; isPolling && p.AwaitsDiscovery && p.Records > 0 {
		out.AgeMs, out.IsStalled = snapshot.UnknownFact[int64](nil), false
	}
	return out
}

// TotalLag returns the number of unreplicated records in the checked partitions, and how many of those have any.
func TotalLag(f *flow.Flow) (records int64, partitions int) {
	for _, s := range f.Model.CheckSubjects(finding.PerPartition) {
		if s.Flow == f && flow.MayBeReplicatedPartition(f.Model, s) && Progress(s.Row).Records > 0 {
			records, partitions = records+Progress(s.Row).Records, partitions+1
		}
	}
	return records, partitions
}

// FormatBacklog returns the number of waiting records with its noun.
func FormatBacklog(p *lag.Progress) string {
	text := finding.CountWithNoun(int(p.Records), "record")
	if p.Waiting.Min < p.Records {
		return "up to " + text
	}
	return text
}
