package flow

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// rowData is the data of a GroupPartition. About thirty checks query each GroupPartition, so its data is looked up once
// and cached. GroupPartitions with the same group or partition share that data, so treat it as read-only. A Model is
// not safe for concurrent use.

type rowData struct {
	Flow            *Flow
	Group           string
	Topic           string // topic name on the source
	Part            int32
	TargetTopicName string

	partition      *partitionData
	group          *groupData
	source, target commit
	checkpoint     *snapshot.Checkpoint
	earlier        *rowData
	eligible       lazy[snapshot.Fact[bool]]
	cache          []cacheEntry
}

type topicData struct {
	flow                     *Flow
	remote                   string
	remoteUnknown            *snapshot.UnknownReason // set if remote is only a guess, under which nothing is looked up
	sourceTopic, targetTopic snapshot.Fact[*snapshot.Topic]
	filter                   lazy[FilterDecision]
	hasShrunkPartition       lazy[bool]
	isSourceCompacted        lazy[tristate.Value]
	partitions               map[int32]*partitionData
}

type partitionData struct {
	*topicData
	source, target snapshot.Fact[snapshot.Partition]
	targetEnd      snapshot.Fact[int64]
	syncs          snapshot.Fact[*snapshot.PartitionSyncs]
	recreation     lazy[Recreation]
	translators    lazy[[]Translator]
	translated     lazy[SimulatedTranslation] // cached translation; translatedAt is its source offset
	translatedAt   int64
	cache          []cacheEntry
}

type groupData struct {
	source, target *snapshot.Group // nil if the cluster does not list the group
	checkpoints    []snapshot.Checkpoint
	onTarget       snapshot.Fact[snapshot.Group]
	activeOnTarget bool
	cache          []cacheEntry
	filter         lazy[FilterDecision]
}

// ResolveGroupPartition looks up a group and source partition. Pass an empty group to query only the partition.
func (f *Flow) ResolveGroupPartition(group, topic string, part int32) GroupPartition {
	p, g := f.resolvePartition(topic, part), f.resolveGroup(group)
	row := &rowData{
		Flow: f, Group: group, Topic: topic, Part: part, TargetTopicName: p.remote, partition: p, group: g,
		source:     newCommit(f.Src.lookupCommit(g.source, topic, part)),
		target:     newCommit(f.Dst.lookupCommit(g.target, p.remote, part)),
		checkpoint: findCheckpoint(g.checkpoints, p.remote, part),
	}
	if p.remoteUnknown != nil {
		row.target, row.checkpoint = commit{offset: snapshot.UnknownFact[int64](p.remoteUnknown)}, nil
	}
	return GroupPartition{row}
}

func (f *Flow) resolvePartition(topic string, part int32) *partitionData {
	t := f.resolveTopic(topic)
	if p := t.partitions[part]; p != nil {
		return p
	}
	syncs := f.syncsByPartition[kafka.TopicPartition{Topic: topic, Partition: part}]
	p := &partitionData{topicData: t, syncs: entryFact(f.Syncs, syncs)}
	p.source, p.target = deref(partitionOf(t.sourceTopic, part)), deref(partitionOf(t.targetTopic, part))
	p.targetEnd = LogEnd(p.target)
	t.partitions[part] = p
	return p
}

func (f *Flow) resolveTopic(topic string) *topicData {
	if t := f.topics[topic]; t != nil {
		return t
	}
	t := &topicData{flow: f, partitions: map[int32]*partitionData{}}
	if origin, isReturned := f.EffectiveReplicationPolicy().OriginOn(f.Target, topic); isReturned {
		t.remote = origin
	} else if topic != "" {
		t.remote = f.TargetTopicName(topic)
	}
	t.sourceTopic, t.targetTopic = f.Src.LookupTopic(topic), f.Dst.LookupTopic(t.remote)
	if t.remoteUnknown = f.TargetNameUnknownReason(topic); t.remoteUnknown != nil {
		t.targetTopic = snapshot.UnknownFact[*snapshot.Topic](t.remoteUnknown)
	}
	f.topics[topic] = t
	return t
}

func (f *Flow) resolveGroup(id string) *groupData {
	g := f.groups[id]
	if g == nil {
		g = &groupData{
			source:      f.Src.groupByID[id],
			target:      f.Dst.groupByID[id],
			checkpoints: f.checkpointsByGroup[id],
			onTarget:    LookupGroup(f.Dst, id),
		}
		g.activeOnTarget = g.onTarget.ValueOr(snapshot.Group{}).State.ValueOr("").Active()
		f.groups[id] = g
	}
	return g
}

// entryFact turns a checkpoint or offset sync lookup into a Fact. A nil entry is absent if the whole topic was read, else unknown.
func entryFact[T any, W interface {
	IncompleteReason() *snapshot.UnknownReason
}](whole snapshot.Fact[W], entry *T) snapshot.Fact[*T] {
	switch {
	case entry != nil:
		return snapshot.KnownFact(entry)
	case whole.Unknown():
		return snapshot.UnknownFact[*T](whole.Reason())
	}
	topic, _ := whole.Get()
	return absentUnlessPartial[*T](topic.IncompleteReason())
}

func deref[T any](f snapshot.Fact[*T]) snapshot.Fact[T] {
	switch v, st := f.Get(); st {
	case snapshot.Known:
		return snapshot.KnownFact(*v)
	case snapshot.Absent:
		return snapshot.AbsentFact[T]()
	}
	return snapshot.UnknownFact[T](f.Reason())
}

// indexCheckpoints groups checkpoints by consumer group. They are already sorted, except in a hand-written snapshot.
func indexCheckpoints(all []snapshot.Checkpoint) map[string][]snapshot.Checkpoint {
	if !slices.IsSortedFunc(all, snapshot.Checkpoint.Compare) {
		all = slices.SortedStableFunc(slices.Values(all), snapshot.Checkpoint.Compare)
	}
	out := map[string][]snapshot.Checkpoint{}
	from := 0
	for i := range all {
		if endsGroup := i+1 == len(all) || all[i+1].Group != all[i].Group; endsGroup {
			out[all[i].Group], from = all[from:i+1], i+1
		}
	}
	return out
}

func findCheckpoint(ofGroup []snapshot.Checkpoint, copied string, part int32) *snapshot.Checkpoint {
	return FindPartition(ofGroup, copied, part, func(c *snapshot.Checkpoint) (string, int32) { return c.Topic, c.Partition })
}

// FindPartition returns the last entry for a partition in a list sorted by topic and partition, or nil.
func FindPartition[T any](sorted []T, topic string, part int32, placeOf func(*T) (string, int32)) *T {
	var found *T
	for low, high, at := 0, len(sorted), len(sorted)/2; low < high; {
		t, p := placeOf(&sorted[at])
		ofTopic := t == topic
		if ofTopic && p > part || !ofTopic && t > topic {
			high = at
		} else if low = at + 1; ofTopic && p == part {
			found = &sorted[at]
		}
		// Instead of bisecting, jump by the difference in partition numbers: a topic's partitions are usually consecutive.
		if at += cmp.Or(int(part)-int(p), 1); !ofTopic || at < low || at >= high {
			at = (low + high) / 2
		}
	}
	return found
}
