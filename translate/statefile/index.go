package statefile

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lag"
)

// Index finds the contents of a state file by topic, partition or group.
type Index struct {
	// HighWater shows how far replication had got. It is not Kafka's high watermark. It has, by source partition, the
	// entries of groups that had consumed records that were not replicated yet. If a group had committed source offset
	// 200 while only 0-149 were replicated, its entry has Offset 200, Unreplicated 50, and the target's log end offset
	// of that time as Target.
	HighWater map[kafka.TopicPartition][]*Entry
	// Seen[targetTopic][topicID] is the last time (ms) at which the topic had that id.
	Seen map[string]map[string]int64
	// TargetTopics maps the name of a source topic to that of its target topic.
	TargetTopics map[string]string
	// IsExcluded has the ids of the source groups that a group filter excluded.
	IsExcluded map[string]bool
	// Ends has the saved log end offsets of both clusters, by source partition.
	Ends map[kafka.TopicPartition]LogEnds
}

// Index builds the index on first use. The state must not change afterwards.
func (s *State) Index() *Index {
	if s.index != nil {
		return s.index
	}
	l := &Index{HighWater: map[kafka.TopicPartition][]*Entry{}, Seen: map[string]map[string]int64{}, TargetTopics: map[string]string{}}
	l.IsExcluded = make(map[string]bool, len(s.ExcludedGroups))
	for _, id := range s.ExcludedGroups {
		l.IsExcluded[id] = true
	}
	l.Ends = make(map[kafka.TopicPartition]LogEnds, len(s.LogEnds))
	for _, end := range s.LogEnds {
		l.Ends[kafka.TopicPartition{Topic: end.Topic, Partition: end.Partition}] = end
	}
	for _, x := range s.Positions {
		if l.TargetTopics[x.Topic] == "" {
			l.TargetTopics[x.Topic] = x.TargetTopic
		}
		if l.Seen[x.TargetTopic] == nil {
			l.Seen[x.TargetTopic] = map[string]int64{}
		}
		l.Seen[x.TargetTopic][x.TargetTopicID] = max(l.Seen[x.TargetTopic][x.TargetTopicID], x.Time)
		if x.Unreplicated > 0 && x.Target >= 0 {
			tp := kafka.TopicPartition{Topic: x.Topic, Partition: x.Partition}
			l.HighWater[tp] = append(l.HighWater[tp], new(x))
		}
	}
	s.index = l
	return l
}

// Lag is the replication lag of a partition.
type Lag struct {
	// Offsets is the estimated number of source offsets that were not replicated yet.
	Offsets int64
	// MeasuredAt is when the log end offsets were read, in Unix milliseconds.
	MeasuredAt int64
}

// Lags estimates each partition's replication lag from the stored log end offsets and the highest stored translation.
// If source offset 100 translates to target offset 500, and the logs ended at 180 and 550, the lag is 80 - 50 = 30. The
// newest stored offset sync counts as a translation too. The result is keyed by source partition.
func (s *State) Lags() map[kafka.TopicPartition]Lag {
	if s == nil {
		return nil
	}
	highest := s.ReplicatedTo()
	out := map[kafka.TopicPartition]Lag{}
	for _, end := range s.LogEnds {
		tp := kafka.TopicPartition{Topic: end.Topic, Partition: end.Partition}
		if a, ok := highest[tp]; ok {
			out[tp] = Lag{Offsets: a.OffsetsBehind(end.Source, end.Target), MeasuredAt: end.Time}
		}
	}
	return out
}

// ReplicatedTo returns, by source partition, the highest pair of offsets that replication is known to have reached.
func (s *State) ReplicatedTo() map[kafka.TopicPartition]lag.Anchor {
	highest := map[kafka.TopicPartition]lag.Anchor{}
	offer := func(topic string, partition int32, a lag.Anchor) {
		tp := kafka.TopicPartition{Topic: topic, Partition: partition}
		if old, ok := highest[tp]; !ok || a.Source > old.Source {
			highest[tp] = a
		}
	}
	for i := range s.Positions {
		if x := &s.Positions[i]; x.Target >= 0 && (x.IsExact() || x.Unreplicated > 0) {
			offer(x.Topic, x.Partition, lag.Anchor{Source: x.Offset - x.Unreplicated, Target: x.CountedTarget()})
		}
	}
	for _, p := range cmp.Or(s.Syncs, &StoredOffsetSyncs{}).Partitions {
		if index, err := p.Unpack(); err == nil && len(index.Runs()) > 0 {
			last := index.Runs()[len(index.Runs())-1].Last
			offer(p.Topic, p.Partition, lag.Anchor{Source: last.Upstream, Target: last.Downstream})
		}
	}
	return highest
}

// Entry returns a group's entry for a source partition, or nil. It needs the sorted Positions of a state that was read.
func (s *State) Entry(group, topic string, partition int32) *Entry {
	wanted := Entry{Group: group, Topic: topic, Partition: partition}
	if i, isFound := slices.BinarySearchFunc(s.Positions, wanted, Entry.compare); isFound {
		return &s.Positions[i]
	}
	return nil
}

// EndsOf returns the saved log end offsets of an entry's partition, or the zero value.
func (s *State) EndsOf(e *Entry) LogEnds {
	return s.Index().Ends[kafka.TopicPartition{Topic: e.Topic, Partition: e.Partition}]
}
