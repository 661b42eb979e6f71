package engine

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// manyGroups returns a flow with groups x parts group partitions. Their target offsets are all correct, or all beyond the log end offset.
func manyGroups(groups int, parts int32, beyond bool) *snapshot.Snapshot {
	const now = int64(1_700_000_000_000)
	at := int64(500)
	if beyond {
		at = 5000
	}
	topic := func(name string) snapshot.Topic {
		t := snapshot.Topic{Name: name}
		for p := range parts {
			t.Partitions = append(t.Partitions, snapshot.Partition{ID: p, Start: snapshot.KnownFact[int64](0), End: snapshot.KnownFact[int64](1000)})
		}
		return t
	}
	group := func(i int, topic string, at int64) snapshot.Group {
		var os []snapshot.CommittedOffset
		for p := range parts {
			os = append(os, snapshot.CommittedOffset{Topic: topic, Partition: p, Offset: at, LeaderEpoch: -1})
		}
		return snapshot.Group{ID: fmt.Sprintf("g-%05d", i), State: snapshot.KnownFact(kafka.StateEmpty), Members: snapshot.KnownFact([]snapshot.Member{}), Offsets: snapshot.KnownFact(os)}
	}
	var src, dst []snapshot.Group
	cs := snapshot.CheckpointSummary{Topic: "a.checkpoints.internal", Records: 1, LastRecordTime: now}
	for i := range groups {
		src, dst = append(src, group(i, "t", 500)), append(dst, group(i, "a.t", at))
		for p := range parts {
			cs.Newest = append(cs.Newest, snapshot.Checkpoint{Group: src[i].ID, Topic: "a.t", Partition: p, Upstream: 500, Downstream: 500, Time: now})
		}
	}
	syncs := snapshot.OffsetSyncSummary{Cluster: "a", Topic: "mm2-offset-syncs.b.internal", History: "fold", Records: int64(parts), LastRecordTime: now}
	for p := range parts {
		s := snapshot.Sync{Upstream: 500, Downstream: 500, Time: now}
		syncs.Partitions = append(syncs.Partitions, snapshot.PartitionSyncs{Topic: "t", Partition: p, Count: 1, Oldest: s, Newest: s, GreedySlots: []snapshot.SyncStoreSlotSpan{{Sync: s}}, TwoPointerSlots: []snapshot.SyncStoreSlotSpan{{Sync: s}}})
	}
	return &snapshot.Snapshot{SchemaVersion: 1, StartedAt: now, TakenAt: now, MM2Version: "3.9.1",
		Clusters: []snapshot.Cluster{
			{Alias: "a", Topics: snapshot.KnownFact([]snapshot.Topic{topic("t")}), TopicsComplete: snapshot.KnownFact(true), Groups: snapshot.KnownFact(src), GroupsComplete: snapshot.KnownFact(true)},
			{Alias: "b", Topics: snapshot.KnownFact([]snapshot.Topic{topic("a.t")}), TopicsComplete: snapshot.KnownFact(true), Groups: snapshot.KnownFact(dst), GroupsComplete: snapshot.KnownFact(true)}},
		Flows: []snapshot.Flow{{Source: "a", Target: "b", Mode: "discovered", SyncsTopic: syncs.Topic, SyncsCluster: "a", CheckpointsTopic: cs.Topic, Syncs: snapshot.KnownFact(syncs), CheckpointSummary: snapshot.KnownFact(cs),
			MisplacedSyncsTopic: snapshot.AbsentFact[snapshot.TopicLocation](), LastHeartbeat: snapshot.AbsentFact[int64]()}}}
}

// BenchmarkRun should scale linearly with the number of groups, even if every partition has a finding.
func BenchmarkRun(b *testing.B) {
	for _, size := range []struct{ groups, parts int }{{1000, 1}, {4000, 1}, {1000, 10}, {1000, 20}} {
		for _, beyond := range []bool{false, true} {
			b.Run(fmt.Sprintf("%dx%d/beyond=%v", size.groups, size.parts, beyond), func(b *testing.B) {
				s := manyGroups(size.groups, int32(size.parts), beyond)
				b.ReportAllocs()
				for b.Loop() {
					r, _ := Run(s, Options{})
					if broken := r.Summary.Verdict == finding.VerdictBroken; broken != beyond {
						b.Fatalf("%s: %+v", r.Summary.Verdict, r.Findings)
					}
				}
			})
		}
	}
}

// BenchmarkWatchRound evaluates a wide, healthy flow against the previous snapshot, as watch does in each round. Its target offsets are
// above the checkpoints, as follow sets them, so every group partition has a harmless finding.
func BenchmarkWatchRound(b *testing.B) {
	followed := func(offset int64) *snapshot.Snapshot {
		s := manyGroups(600, 18, false)
		for _, c := range s.Clusters {
			for _, g := range c.Groups.ValueOr(nil) {
				for i := range g.Offsets.ValueOr(nil) {
					g.Offsets.ValueOr(nil)[i].Offset = offset
				}
			}
		}
		return s
	}
	s := followed(600)
	s.Previous = followed(550)
	b.ReportAllocs()
	for b.Loop() {
		r, _ := Run(s, Options{MeasureLag: true})
		if !slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Code == 303 && f.SubjectCount == 600*18 }) {
			b.Fatalf("%+v", r.Findings)
		}
	}
}
