package finding

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// PartitionLag is the replication lag of one source partition, measured from log end offsets and offset syncs without reading records.
type PartitionLag struct {
	Flow, Topic, TargetTopic string
	Partition                int32

	IsKnown bool // if false, the fields below are not set
	// Records counts the unreplicated source offsets. It is 0 if they are so few that all may be transaction markers.
	Records int64
	// AgeMs is how long the oldest unreplicated record has waited. It is 0 if there is none.
	AgeMs     snapshot.Fact[int64]
	IsStalled bool // there are unreplicated records, and replication does not advance
	IsGrowing bool // replication advances, but the lag keeps growing
}

// TopicLag sums up the partitions of a source topic, or of a whole flow.
type TopicLag struct {
	Flow, Topic, TargetTopic string
	Partitions               int
	UnknownPartitions        int
	StalledPartitions        int
	GrowingPartitions        int
	// Records is the sum over all partitions, and AgeMs is the maximum. If the value of some partition is unknown, the
	// result is a lower bound; a lower bound of 0 is reported as unknown.
	Records, AgeMs snapshot.Fact[int64]
}

// SumLag adds up the lag of the given partitions. It takes the flow and topic names from the first partition.
func SumLag(partitions []PartitionLag) TopicLag {
	first := partitions[0]
	sum := TopicLag{Flow: first.Flow, Topic: first.Topic, TargetTopic: first.TargetTopic, Partitions: len(partitions)}
	var records, ageMs int64
	hasAllAges := true
	for _, p := range partitions {
		if !p.IsKnown {
			sum.UnknownPartitions++
		}
		if p.IsStalled {
			sum.StalledPartitions++
		}
		if p.IsGrowing {
			sum.GrowingPartitions++
		}
		records, ageMs, hasAllAges = records+p.Records, max(ageMs, p.AgeMs.ValueOr(0)), hasAllAges && p.AgeMs.Known()
	}
	if records > 0 || sum.UnknownPartitions == 0 {
		sum.Records = snapshot.KnownFact(records)
	}
	if ageMs > 0 || hasAllAges {
		sum.AgeMs = snapshot.KnownFact(ageMs)
	}
	return sum
}

// LagByTopic returns the lag of each replicated topic, worst first.
func (r *Report) LagByTopic() []TopicLag {
	topics := r.sumLagBy(func(a, b *PartitionLag) bool { return a.Flow == b.Flow && a.Topic == b.Topic })
	slices.SortStableFunc(topics, func(a, b TopicLag) int {
		return cmp.Or(cmp.Compare(min(b.StalledPartitions, 1), min(a.StalledPartitions, 1)), cmp.Compare(b.AgeMs.ValueOr(0), a.AgeMs.ValueOr(0)),
			cmp.Compare(b.Records.ValueOr(0), a.Records.ValueOr(0)), cmp.Compare(b.UnknownPartitions, a.UnknownPartitions))
	})
	return topics
}

// LagByFlow returns the lag of each flow that has a replicated topic, without topic names.
func (r *Report) LagByFlow() []TopicLag {
	flows := r.sumLagBy(func(a, b *PartitionLag) bool { return a.Flow == b.Flow })
	for i := range flows {
		flows[i].Topic, flows[i].TargetTopic = "", ""
	}
	return flows
}

// sumLagBy returns one sum for each series of adjacent partitions in r.Lag that belong together.
func (r *Report) sumLagBy(belongTogether func(a, b *PartitionLag) bool) (sums []TopicLag) {
	from := 0
	for i := range r.Lag {
		if i+1 == len(r.Lag) || !belongTogether(&r.Lag[i], &r.Lag[i+1]) {
			sums, from = append(sums, SumLag(r.Lag[from:i+1])), i+1
		}
	}
	return sums
}

// LagSample is the lag of a whole flow at one time, for a plot. A value that was unknown then leaves a gap.
type LagSample struct {
	TimeMs         int64
	Records, AgeMs snapshot.Fact[int64]
}
