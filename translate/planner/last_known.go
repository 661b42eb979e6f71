package planner

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// lastKnownOffset is a committed offset of a lost source, recovered from a state file, a saved snapshot or a checkpoint.
type lastKnownOffset struct {
	at    int64 // ms
	basis plan.SourceOffsetOrigin
	from  plan.CommittedOffset
}

// lastKnownOffsets is what was saved about the groups of a lost source.
type lastKnownOffsets struct {
	newest  map[rowKey]lastKnownOffset
	entries map[rowKey]*statefile.Entry
	// topicSavedAt says when a group's offsets in a topic were saved. Its keys have no partition.
	topicSavedAt map[rowKey]int64
	groupTypes   map[string]kafka.GroupType
	// rewoundBy has, by group, the time of the last checkpoint that lies below an offset which was saved before it.
	rewoundBy      map[string]int64
	isCheckpointed map[rowKey]bool
	// foreignTopics have checkpoints, but their names do not match the flow's replication policy.
	foreignTopics []string
}

func (p *drafter) collectLastKnownOffsets() *lastKnownOffsets {
	checkpoints := p.flow.CheckpointSummary.OrZero().Newest
	known := &lastKnownOffsets{
		newest:         make(map[rowKey]lastKnownOffset, len(checkpoints)),
		topicSavedAt:   map[rowKey]int64{},
		entries:        map[rowKey]*statefile.Entry{},
		groupTypes:     map[string]kafka.GroupType{},
		rewoundBy:      map[string]int64{},
		isCheckpointed: map[rowKey]bool{},
	}
	if p.sel.State != nil && !p.sel.Reverse {
		known.addState(p.sel.State)
	}
	if p.sel.SavedSnapshot != nil {
		known.addSnapshot(p.sel.SavedSnapshot, p.from.Alias)
	}
	if !p.sel.Reverse {
		p.addCheckpointedOffsets(known, checkpoints)
	}
	return known
}

func (known *lastKnownOffsets) keepNewest(key rowKey, offset lastKnownOffset) {
	if other, ok := known.newest[key]; !ok || offset.at > other.at {
		known.newest[key] = offset
	}
}

func (known *lastKnownOffsets) addState(s *statefile.State) {
	for i := range s.Positions {
		x := &s.Positions[i]
		commit := cmp.Or(x.TruncatedCommit, x.Offset)
		known.keepNewest(rowKey{x.Group, x.Topic, x.Partition}, lastKnownOffset{
			at:    x.Time,
			basis: plan.FromState,
			from:  plan.CommittedOffset{Offset: commit, LeaderEpoch: kafka.NoLeaderEpoch, Metadata: x.Metadata},
		})
		known.entries[rowKey{x.Group, x.Topic, x.Partition}] = x
		known.topicSavedAt[rowKey{group: x.Group, topic: x.Topic}] = x.Time
	}
	if s.Inventory != nil {
		maps.Copy(known.groupTypes, s.Inventory.Types)
	}
}

// wasDeleted reports whether the state file has seen the source without an offset, after that was last recorded. A
// checkpoint outlasts its group, since MirrorMaker 2 writes no tombstone.
func (known *lastKnownOffsets) wasDeleted(key rowKey, s *statefile.State) bool {
	if s == nil {
		return false
	}
	last := known.newest[key]
	if since, hasVanished := s.Vanished[key.group]; hasVanished && last.at < since+checkpointDelayMs {
		return true
	}
	v := s.Inventory
	if v == nil {
		return false
	}
	lacksTopic := !slices.Contains(v.Consumed[key.group], key.topic) && !slices.Contains(v.Unread, key.group)
	lacksPartition := known.entries[key] == nil && last.at < known.topicSavedAt[rowKey{group: key.group, topic: key.topic}]
	return lacksTopic && last.at < v.ReadAt || lacksPartition
}

func (known *lastKnownOffsets) addSnapshot(saved *snapshot.Snapshot, alias string) {
	for _, g := range flow.ClusterByAlias(saved, alias).Groups().OrZero() {
		known.groupTypes[g.ID], _ = g.EffectiveType()
		if !mayBeOfConsumers(&g) {
			continue
		}
		for _, o := range g.Offsets.OrZero() {
			known.keepNewest(rowKey{g.ID, o.Topic, o.Partition}, lastKnownOffset{
				at:    saved.TakenAt,
				basis: plan.FromSnapshot,
				from:  *commitOf(o),
			})
		}
	}
}

func (p *drafter) addCheckpointedOffsets(known *lastKnownOffsets, checkpoints []snapshot.Checkpoint) {
	for _, x := range checkpoints {
		topic, ok := p.flow.SourceTopicOf(x.Topic)
		if !ok {
			if name, _ := p.flow.GuessTargetTopic(x.Topic); name != x.Topic {
				p.exclude(foreignCheckpoint, x.Group+" "+x.Topic)
				known.foreignTopics = append(known.foreignTopics, x.Topic)
				continue
			}
			topic = x.Topic
		}
		key := rowKey{x.Group, topic, x.Partition}
		if saved, isSaved := known.newest[key]; isSaved {
			known.isCheckpointed[key] = true
			if x.Upstream < saved.from.Offset && x.Time > saved.at+checkpointDelayMs {
				known.rewoundBy[x.Group] = max(known.rewoundBy[x.Group], x.Time)
			}
		}
		known.keepNewest(key, lastKnownOffset{
			at:    x.Time,
			basis: plan.FromCheckpoint,
			from:  plan.CommittedOffset{Offset: x.Upstream, LeaderEpoch: kafka.NoLeaderEpoch, Metadata: x.Metadata},
		})
	}
}

// checkpointDelayMs allows for the time between MirrorMaker 2's reading of an offset and its checkpoint, and for its clock.
const checkpointDelayMs = 5000

// predatesRewind reports whether an offset was saved before its group was rewound, and no checkpoint would show whether
// the rewind included this partition.
func (known *lastKnownOffsets) predatesRewind(key rowKey) bool {
	saved := known.newest[key]
	return saved.basis != plan.FromCheckpoint && !known.isCheckpointed[key] && saved.at < known.rewoundBy[key.group]
}

// byGroup yields each group with its partitions, both in sorted order.
func (known *lastKnownOffsets) byGroup(yield func(string, []rowKey) bool) {
	keys := slices.SortedFunc(maps.Keys(known.newest), func(a, b rowKey) int {
		return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.topic, b.topic), cmp.Compare(a.part, b.part))
	})
	for len(keys) > 0 {
		group := keys[0].group
		count := sort.Search(len(keys), func(i int) bool { return keys[i].group != group })
		if !yield(group, keys[:count]) {
			return
		}
		keys = keys[count:]
	}
}
