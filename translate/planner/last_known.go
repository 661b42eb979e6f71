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

// collectLastKnownOffsets returns the newest source offset of each group and partition that the state file, the saved
// snapshot or a checkpoint records. A failback uses only the snapshot, since the other two describe the flow's source,
// which is then the target.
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

// keepNewest stores an offset, unless one that is at least as recent is known for the same group and partition.
func (known *lastKnownOffsets) keepNewest(key rowKey, offset lastKnownOffset) {
	if other, ok := known.newest[key]; !ok || offset.at > other.at {
		known.newest[key] = offset
	}
}

// addState adds the committed offsets and the group types of a state file.
func (known *lastKnownOffsets) addState(state *statefile.State) {
	for i := range state.Positions {
		entry := &state.Positions[i]
		// After a truncation, Offset is where the group would resume, and TruncatedCommit is what it committed.
		commit := cmp.Or(entry.TruncatedCommit, entry.Offset)
		key := rowKey{entry.Group, entry.Topic, entry.Partition}
		known.keepNewest(key, lastKnownOffset{
			at:    entry.Time,
			basis: plan.FromState,
			from:  plan.CommittedOffset{Offset: commit, LeaderEpoch: kafka.NoLeaderEpoch, Metadata: entry.Metadata},
		})
		known.entries[key] = entry
		known.topicSavedAt[rowKey{group: entry.Group, topic: entry.Topic}] = entry.Time
	}
	if state.Inventory != nil {
		maps.Copy(known.groupTypes, state.Inventory.Types)
	}
}

// wasDeleted reports whether the state file shows that an offset was deleted on the source after it was last recorded:
// the group had vanished, or no longer had an offset in the topic or partition. Checkpoints cannot show that, since
// MirrorMaker 2 writes no tombstone for a deleted group.
func (known *lastKnownOffsets) wasDeleted(key rowKey, state *statefile.State) bool {
	if state == nil {
		return false
	}

	last := known.newest[key]
	if since, hasVanished := state.Vanished[key.group]; hasVanished && last.at < since+checkpointDelayMs {
		return true
	}

	inventory := state.Inventory
	if inventory == nil {
		return false
	}
	lacksTopic := !slices.Contains(inventory.Consumed[key.group], key.topic) && !slices.Contains(inventory.Unread, key.group)
	topicSavedAt := known.topicSavedAt[rowKey{group: key.group, topic: key.topic}]
	lacksPartition := known.entries[key] == nil && last.at < topicSavedAt
	return (lacksTopic && last.at < inventory.ReadAt) || lacksPartition
}

// addSnapshot adds the group types and the consumers' committed offsets of one cluster in a saved snapshot.
func (known *lastKnownOffsets) addSnapshot(saved *snapshot.Snapshot, alias string) {
	for _, group := range flow.ClusterByAlias(saved, alias).Groups().OrZero() {
		known.groupTypes[group.ID], _ = group.EffectiveType()
		if !mayBeOfConsumers(&group) {
			continue
		}
		for _, offset := range group.Offsets.OrZero() {
			known.keepNewest(rowKey{group.ID, offset.Topic, offset.Partition}, lastKnownOffset{
				at:    saved.TakenAt,
				basis: plan.FromSnapshot,
				from:  *commitOf(offset),
			})
		}
	}
}

// addCheckpointedOffsets adds the source offsets that checkpoints record. It must run after the saved offsets were
// added, since it compares with them to detect a rewind.
func (p *drafter) addCheckpointedOffsets(known *lastKnownOffsets, checkpoints []snapshot.Checkpoint) {
	for _, checkpoint := range checkpoints {
		topic, ok := p.flow.SourceTopicOf(checkpoint.Topic)
		if !ok {
			// A name that shows no source topic is valid only if the replication policy keeps topic names.
			if name, _ := p.flow.GuessTargetTopic(checkpoint.Topic); name != checkpoint.Topic {
				p.exclude(foreignCheckpoint, checkpoint.Group+" "+checkpoint.Topic)
				known.foreignTopics = append(known.foreignTopics, checkpoint.Topic)
				continue
			}
			topic = checkpoint.Topic
		}

		key := rowKey{checkpoint.Group, topic, checkpoint.Partition}
		if saved, isSaved := known.newest[key]; isSaved {
			known.isCheckpointed[key] = true
			isLower := checkpoint.Upstream < saved.from.Offset
			isNewer := checkpoint.Time > saved.at+checkpointDelayMs
			if isLower && isNewer {
				known.rewoundBy[checkpoint.Group] = max(known.rewoundBy[checkpoint.Group], checkpoint.Time)
			}
		}
		known.keepNewest(key, lastKnownOffset{
			at:    checkpoint.Time,
			basis: plan.FromCheckpoint,
			from:  plan.CommittedOffset{Offset: checkpoint.Upstream, LeaderEpoch: kafka.NoLeaderEpoch, Metadata: checkpoint.Metadata},
		})
	}
}

// checkpointDelayMs is the tolerance for comparing a checkpoint's timestamp with other times. MirrorMaker 2 writes a
// checkpoint some time after it has read the offset, and its clock may differ.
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
