package flow

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// GroupsOnPartition returns one GroupPartition for each selected group that has a committed offset in the source partition.
func (f *Flow) GroupsOnPartition(topic string, part int32) []GroupPartition {
	if f.byPartition == nil {
		f.byPartition = map[kafka.TopicPartition][]GroupPartition{}
		for _, row := range f.GroupPartitions {
			tp := kafka.TopicPartition{Topic: row.Topic, Partition: row.Part}
			f.byPartition[tp] = append(f.byPartition[tp], row)
		}
	}
	return f.byPartition[kafka.TopicPartition{Topic: topic, Partition: part}]
}

// PartitionsOfGroup returns one GroupPartition for each selected partition in which the group has a committed offset.
func (f *Flow) PartitionsOfGroup(group string) []GroupPartition {
	if f.byGroup == nil {
		f.byGroup = map[string][]GroupPartition{}
		from := 0
		for i, row := range f.GroupPartitions { // the entries of one group are adjacent
			if endsGroup := i+1 == len(f.GroupPartitions) || f.GroupPartitions[i+1].Group != row.Group; endsGroup {
				if row.Part >= 0 {
					f.byGroup[row.Group] = slices.Clip(f.GroupPartitions[from : i+1])
				}
				from = i + 1
			}
		}
	}
	return f.byGroup[group]
}

// GroupsCommittedBelow returns the groups whose committed offset in this source partition is below up, and the lowest such offset. It omits
// groups that the group filter excludes.
func (row GroupPartition) GroupsCommittedBelow(up int64) (groups []string, least int64) {
	for _, r := range row.Flow.GroupsOnPartition(row.Topic, row.Part) {
		u, st := r.SourceOffset().Get()
		if st != snapshot.Known || u < 0 || u >= up {
			continue
		}
		if d := r.GroupFilterDecision(); d.Known && !d.Passes {
			continue
		}
		if len(groups) == 0 || u < least {
			least = u
		}
		groups = append(groups, r.Group)
	}
	slices.Sort(groups)
	return groups, least
}

// SyncEmissionRules returns the rules for emitting offset syncs of all releases that may be running.
func (f *Flow) SyncEmissionRules() []mm2.SyncEmissionRule {
	if v := f.PossibleReleases().Version; !v.IsZero() {
		return []mm2.SyncEmissionRule{v.SyncEmissionRule()}
	}
	return *f.emissionRules.get(func() (out []mm2.SyncEmissionRule) {
		for _, v := range mm2.Releases() {
			if e := v.SyncEmissionRule(); f.PossibleReleases().TranslationGenerations.Has(v.TranslationGeneration()) && !slices.Contains(out, e) {
				out = append(out, e)
			}
		}
		return out
	})
}

// EmitsSyncEveryLagMax reports whether the release emits an offset sync at least every offset.lag.max+1 records (3.4.1 and later).
func (f *Flow) EmitsSyncEveryLagMax() (yes, known bool) {
	es := f.SyncEmissionRules()
	old := slices.Contains(es, mm2.Emission24) || slices.Contains(es, 0)
	return !old && len(es) > 0, !old || len(es) == 1
}

// MayUseExactlyOnce reports whether exactly.once.source.support (3.5.0) may be enabled, which adds transaction markers to target topics.
func (f *Flow) MayUseExactlyOnce() bool {
	e, st := f.Setting(WorkerComponent, mm2.KeyExactlyOnce).Get()
	return st == snapshot.Unknown || st == snapshot.Known && strings.TrimSpace(strings.ToLower(e.Value)) == "enabled"
}

func (f *Flow) IsKnownToUseExactlyOnce() bool {
	return f.Setting(WorkerComponent, mm2.KeyExactlyOnce).Known() && f.MayUseExactlyOnce()
}

// SourceConsumerSetting returns a setting of the source connector's consumer. It tries the prefixes source.consumer. and
// consumer., in that order; under source.cluster., Kafka reads only connection settings. If the running configuration is
// known, a key that it lacks counts as unset, even if the user's file has that key.
func (f *Flow) SourceConsumerSetting(key string) snapshot.Fact[snapshot.ConfigEntry] {
	read := func(own Settings) snapshot.Fact[snapshot.ConfigEntry] { return own.ofSourceConsumer(key) }
	return f.Settings().agreed(SourceConnectorClass, "consumer."+key, read)
}

func (s Settings) ofSourceConsumer(key string) snapshot.Fact[snapshot.ConfigEntry] {
	running := ConnectorConfig(s.Running, SourceConnectorClass)
	var last snapshot.Fact[snapshot.ConfigEntry]
	for _, prefix := range []string{"source.consumer.", "consumer."} {
		if last = s.Get(SourceConnectorClass, prefix+key); len(running) > 0 && FindConfigEntry(running, prefix+key) == nil {
			last = s.coverage.Missing(collected.Connector, prefix+key)
		}
		if last.Known() {
			return last
		}
	}
	return last
}

// UsesReadCommitted reports whether the source is read with isolation.level=read_committed. Aborted records are then not replicated, and an
// open transaction blocks replication.
func (f *Flow) UsesReadCommitted() bool {
	return *f.readsCommitted.get(func() bool {
		e, st := f.SourceConsumerSetting(mm2.KeyIsolation).Get()
		return st == snapshot.Known && strings.TrimSpace(strings.ToLower(e.Value)) == "read_committed"
	})
}

// MsSincePreviousSnapshot returns the time from the end of the previous snapshot to the start of this one, or 0 if there is none.
func (f *Flow) MsSincePreviousSnapshot() int64 {
	if f.InPreviousSnapshot() == nil {
		return 0
	}
	return max(0, f.Model.SnapshotStartMs-f.InPreviousSnapshot().Model.SnapshotEndMs)
}

func FormatOffsetSync(s snapshot.Sync) string {
	if s.Time == 0 { // parsed from pasted CLI output, which shows neither the record's timestamp nor its offset
		return finding.FormatOffsetPair(s.Upstream, s.Downstream)
	}
	return fmt.Sprintf("%d -> %d (offset %d)", s.Upstream, s.Downstream, s.Offset)
}

func (row GroupPartition) TargetLogEndOffset() (int64, bool) {
	end, st := row.partition.targetEnd.Get()
	return end, st == snapshot.Known
}

// HasCheckpointBeyondLogEnd reports whether the group's checkpoint is above the log end offset of the target partition. It is false
// if there is no checkpoint, or if either is unknown.
func (row GroupPartition) HasCheckpointBeyondLogEnd() bool {
	checkpoint, hasCheckpoint := row.Checkpoint().Value()
	return hasCheckpoint && checkpoint.Downstream > row.TargetEnd().ValueOr(UnboundedOffset)
}

const CheckpointAndTargetOffsetFacts = finding.PartitionCheckpoint | finding.TargetOffset

// CompareTargetWithCheckpoint returns the group's checkpoint and its committed offset on the target. has says whether
// that offset exists, and behind whether it is missing or lower than the checkpoint. Both are false if there is no
// usable checkpoint, or if the offset is unknown.
func (row GroupPartition) CompareTargetWithCheckpoint() (checkpoint snapshot.Checkpoint, targetOffset int64, has, behind bool) {
	checkpoint, cst := row.Checkpoint().Get()
	if cst != snapshot.Known || checkpoint.Downstream < 0 {
		return checkpoint, -1, false, false
	}
	targetOffset, tst := row.TargetOffset().Get()
	switch tst {
	case snapshot.Known:
		return checkpoint, targetOffset, true, targetOffset < checkpoint.Downstream
	case snapshot.Absent:
		return checkpoint, -1, false, true
	}
	return checkpoint, -1, false, false
}

// TargetOffsetEvidence returns the committed offset on the target as evidence for a finding. Its value is nil if has is
// false.
func TargetOffsetEvidence(t int64, has bool) snapshot.NameValue {
	if !has {
		return snapshot.NameValue{Name: "T", Value: nil}
	}
	return snapshot.NameValue{Name: "T", Value: t}
}

func FormatOffsetOrNone(t int64, has bool) string {
	if !has {
		return "none"
	}
	return fmt.Sprint(t)
}

// FormatSyncOffsets is FormatOffsetSync without the position of the record.
func FormatSyncOffsets(s snapshot.Sync) string {
	return finding.FormatOffsetPair(s.Upstream, s.Downstream)
}
