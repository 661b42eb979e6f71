package checks_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// maxSeverity returns the highest severity with which a code is reported, as a finding or a consequence, or 0 if it is not reported.
func maxSeverity(s *snapshot.Snapshot, code finding.Code) (w finding.Severity) {
	r, _ := engine.Run(s, engine.Options{})
	for _, places := range flows.IndexSeverities(r)[code] {
		w = max(w, places)
	}
	return w
}

func setConfig(s *snapshot.Snapshot, list func(*snapshot.ConnectorConfigs) *[]snapshot.ConfigEntry, key, value string) {
	c, _ := s.Flows[0].FileConfig.Get()
	es := slices.Clone(*list(&c))
	i := slices.IndexFunc(es, func(e snapshot.ConfigEntry) bool { return e.Key == key })
	if i < 0 {
		es = append(es, snapshot.ConfigEntry{Key: key})
		i = len(es) - 1
	}
	es[i].Value, es[i].Default = value, false
	*list(&c) = es
	s.Flows[0].FileConfig = snapshot.KnownFact(c)
}

func ofSource(c *snapshot.ConnectorConfigs) *[]snapshot.ConfigEntry { return &c.Source }

func ofWorker(c *snapshot.ConnectorConfigs) *[]snapshot.ConfigEntry { return &c.Worker }

// fewSyncs keeps only the offset syncs of the first and last record in app-09's partition, as a huge offset.lag.max would, and multiplies
// the offsets by 1,000.
func fewSyncs(s *snapshot.Snapshot) {
	first, last := snapshot.Sync{Upstream: 0, Downstream: 0, Offset: 0, Time: 1}, snapshot.Sync{Upstream: 1788_000, Downstream: 1788_000, Offset: 1, Time: 2}
	sy, _ := s.Flows[0].Syncs.Get()
	for i := range sy.Partitions {
		if p := &sy.Partitions[i]; p.Topic == "orders" && p.Partition == 1 {
			*p = snapshot.PartitionSyncs{Topic: "orders", Partition: 1, Count: 2, Oldest: first, Newest: last, GreedySlots: []snapshot.SyncStoreSlotSpan{{Slot: 0, Sync: last}, {Slot: 1, Sync: first}}, TwoPointerSlots: []snapshot.SyncStoreSlotSpan{{Slot: 0, Sync: last}, {Slot: 1, Sync: first}}}
		}
	}
	s.Flows[0].Syncs = snapshot.KnownFact(sy)
	at := func(i int, topic string, end int64) {
		ts, _ := s.Clusters[i].Topics.Get()
		for j := range ts {
			if ts[j].Name == topic {
				ts[j].Partitions[1].End = snapshot.KnownFact(end)
			}
		}
	}
	at(0, "orders", 1789_000)
	at(1, "a.orders", 1789_000)
	setCommittedOffset(s, 0, "app-09", "orders", 1, 355_000)
	setCommittedOffset(s, 1, "app-09", "a.orders", 1, 1)
	c, _ := s.Flows[0].CheckpointSummary.Get()
	for i := range c.Newest {
		if n := &c.Newest[i]; n.Topic == "a.orders" && n.Partition == 1 {
			n.Upstream, n.Downstream = 355_000, 1
		}
	}
}

func setCommittedOffset(s *snapshot.Snapshot, cluster int, group, topic string, part int32, offset int64) {
	gs, _ := s.Clusters[cluster].Groups.Get()
	for i := range gs {
		os, _ := gs[i].Offsets.Get()
		for j := range os {
			if gs[i].ID == group && os[j].Topic == topic && os[j].Partition == part {
				os[j].Offset = offset
			}
		}
	}
}

// Covers how the duplicates budget of MM2D-402 is set and which records count against it.
func TestDuplicatesOverBudget(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(s *snapshot.Snapshot)
		want   finding.Severity
	}{
		{"more than was allowed", func(s *snapshot.Snapshot) {}, finding.Warning},
		{"as much as was allowed", func(s *snapshot.Snapshot) { s.Scope.MaxDuplicates = 253 }, 0},
		{"by the default: fewer than 1000", func(s *snapshot.Snapshot) { s.Scope.MaxDuplicates = 0 }, 0},
		{"by the default: more than 1000", func(s *snapshot.Snapshot) {
			s.Scope.MaxDuplicates = 0
			fewSyncs(s)
			setCommittedOffset(s, 0, "app-09", "orders", 1, 1787_000)
		}, finding.Warning},
		{"what waits for the next checkpoint is not counted", func(s *snapshot.Snapshot) { setCommittedOffset(s, 0, "app-09", "orders", 1, 1789) }, 0},
		{"offset.lag.max is no budget", func(s *snapshot.Snapshot) {
			s.Scope.MaxDuplicates = 0
			fewSyncs(s)
			setConfig(s, ofSource, "offset.lag.max", "9999999")
		}, finding.Warning},
		{"nor is the group's lag, if a limit is given", func(s *snapshot.Snapshot) { s.Scope.MaxDuplicates = 1000; fewSyncs(s) }, finding.Warning},
		{"without one, the lag explains the rounding", func(s *snapshot.Snapshot) { s.Scope.MaxDuplicates = 0; fewSyncs(s) }, finding.Info},
		{"members on the target move it", func(s *snapshot.Snapshot) {
			gs, _ := s.Clusters[1].Groups.Get()
			gs[0].State = snapshot.KnownFact(kafka.StateStable)
		}, 0},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-402/bundle.json")
		c.change(s)
		if got := maxSeverity(s, 402); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// Proved skipped records are an error if MirrorMaker 2 wrote the offset or the group is consuming. Otherwise the offset may be left over
// from a failover drill.
func TestSkippedRecordsSeverity(t *testing.T) {
	noCheckpoint := func(s *snapshot.Snapshot) {
		c, _ := s.Flows[0].CheckpointSummary.Get()
		c.Newest = []snapshot.Checkpoint{}
		s.Flows[0].CheckpointSummary = snapshot.KnownFact(c)
	}
	for _, c := range []struct {
		name   string
		change func(s *snapshot.Snapshot)
		want   finding.Severity
	}{
		{"the checkpoint is as high", func(s *snapshot.Snapshot) {}, finding.Error},
		{"at the copy of the very record", func(s *snapshot.Snapshot) { setCommittedOffset(s, 1, "app-19", "a.payments", 0, 400) }, 0},
		{"one past it", func(s *snapshot.Snapshot) { setCommittedOffset(s, 1, "app-19", "a.payments", 0, 401) }, finding.Error},
		{"above its checkpoint: 303", func(s *snapshot.Snapshot) { setCommittedOffset(s, 1, "app-19", "a.payments", 0, 411) }, 0},
		{"behind its checkpoint: 303", func(s *snapshot.Snapshot) { setCommittedOffset(s, 0, "app-19", "payments", 0, 439) }, 0},
		{"beyond the end: 401", func(s *snapshot.Snapshot) { setCommittedOffset(s, 1, "app-19", "a.payments", 0, 100_000) }, 0},
		{"no checkpoint", noCheckpoint, finding.Warning},
		{"no checkpoint, and the group moves", func(s *snapshot.Snapshot) {
			noCheckpoint(s)
			s.Previous = flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-404/bundle.json")
			setCommittedOffset(s.Previous, 0, "app-19", "payments", 0, 439)
		}, finding.Error},
		{"members on the target", func(s *snapshot.Snapshot) {
			gs, _ := s.Clusters[1].Groups.Get()
			gs[0].State = snapshot.KnownFact(kafka.StateStable)
		}, 0},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-404/bundle.json")
		c.change(s)
		if got := maxSeverity(s, 404); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// Covers the evidence for a recreated topic (MM2D-406) and the partitions it affects.
func TestRecreatedTopicDetection(t *testing.T) {
	partition1 := func(s *snapshot.Snapshot, change func(p *snapshot.PartitionSyncs)) {
		sy, _ := s.Flows[0].Syncs.Get()
		for i := range sy.Partitions {
			if p := &sy.Partitions[i]; p.Topic == "orders" && p.Partition == 1 {
				change(p)
			}
		}
	}
	ids := func(s *snapshot.Snapshot, cluster int, topic, id string) {
		ts, _ := s.Clusters[cluster].Topics.Get()
		for i := range ts {
			if ts[i].Name == topic {
				ts[i].ID = id
			}
		}
	}
	end := func(s *snapshot.Snapshot, cluster int, topic string, end int64) {
		ts, _ := s.Clusters[cluster].Topics.Get()
		for i := range ts {
			if ts[i].Name == topic {
				ts[i].Partitions[1].End = snapshot.KnownFact(end)
			}
		}
	}
	two := func(s *snapshot.Snapshot, cluster int, topic, was, is string) {
		s.Previous = flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-406/near.json")
		ids(s.Previous, cluster, topic, was)
		ids(s, cluster, topic, is)
	}
	for _, c := range []struct {
		name   string
		change func(s *snapshot.Snapshot)
		want   finding.Severity
	}{
		{"nothing", func(s *snapshot.Snapshot) {}, 0},
		{"a sync of the last record of the copy", func(s *snapshot.Snapshot) { end(s, 1, "a.orders", 1790) }, 0},
		{"one record less", func(s *snapshot.Snapshot) { end(s, 1, "a.orders", 1789) }, finding.Error}, // a group has yet to consume it
		{"the source ends before a sync; its positions are of before", func(s *snapshot.Snapshot) { end(s, 0, "orders", 1000) }, finding.Error},
		{"a position beyond the source's end alone", func(s *snapshot.Snapshot) { setCommittedOffset(s, 0, "app-00", "orders", 1, 5000) }, 0},
		{"downstream back, upstream on", func(s *snapshot.Snapshot) {
			partition1(s, func(p *snapshot.PartitionSyncs) {
				p.Rewinds, p.LastRewind = 1, &snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: 1500, Downstream: 1900, Offset: 150}, After: snapshot.Sync{Upstream: 1549, Downstream: 1549, Offset: 180}}
			})
		}, finding.Info}, // the source and target offsets are in the recreated topic
		{"the same, and the group has yet to consume a record of the deleted topic", func(s *snapshot.Snapshot) {
			setCommittedOffset(s, 0, "app-00", "orders", 1, 1400)
			setCommittedOffset(s, 1, "app-00", "a.orders", 1, 0)
			partition1(s, func(p *snapshot.PartitionSyncs) {
				before, after := snapshot.Sync{Upstream: 1500, Downstream: 1900, Offset: 150}, snapshot.Sync{Upstream: 1549, Downstream: 0, Offset: 180}
				p.Rewinds, p.LastRewind = 1, &snapshot.OffsetSyncRewind{Before: before, After: after}
			})
		}, finding.Error},
		{"the same again and again: two set-ups in one topic", func(s *snapshot.Snapshot) {
			partition1(s, func(p *snapshot.PartitionSyncs) {
				p.Rewinds, p.LastRewind = 7, &snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: 1500, Downstream: 1600, Offset: 150}, After: snapshot.Sync{Upstream: 1549, Downstream: 1549, Offset: 180}}
			})
		}, 0},
		{"mirrored a second time", func(s *snapshot.Snapshot) {
			partition1(s, func(p *snapshot.PartitionSyncs) {
				p.Rewinds, p.LastRewind = 1, &snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: 1500, Downstream: 1400, Offset: 150}, After: snapshot.Sync{Upstream: 1400, Downstream: 1549, Offset: 180}}
			})
		}, 0},
		{"another id on the target", func(s *snapshot.Snapshot) { two(s, 1, "a.orders", "x", "y") }, finding.Info},
		{"another id on the source", func(s *snapshot.Snapshot) { two(s, 0, "orders", "x", "y") }, finding.Info},
		{"the same id", func(s *snapshot.Snapshot) { two(s, 1, "a.orders", "x", "x") }, 0},
		{"no id before", func(s *snapshot.Snapshot) { two(s, 1, "a.orders", "", "y") }, 0},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-406/near.json")
		c.change(s)
		if got := maxSeverity(s, 406); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// Two flows that keep topic names form a loop if both replicate the same topic and no transform could drop the records.
func TestReplicationLoopDetection(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(s *snapshot.Snapshot)
		want   finding.Severity
	}{
		{"both identity", func(s *snapshot.Snapshot) {}, finding.Error},
		{"one of them alone", func(s *snapshot.Snapshot) { s.Flows = s.Flows[:1] }, 0},
		{"the flow back by the default policy", func(s *snapshot.Snapshot) { s.Flows[1].Policy.Class = "" }, 0},
		{"a transform may drop them", func(s *snapshot.Snapshot) { setConfig(s, ofSource, "transforms", "dropMirrored") }, 0},
	} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-407/bundle.json")
		c.change(s)
		r, _ := engine.Run(s, engine.Options{})
		var got finding.Severity
		for _, f := range r.Findings {
			if f.Code == 407 {
				got = f.Severity
			}
		}
		if got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}

// With transaction markers on the target, only the offset sync below the commit gives a lower bound. The chain still shows
// where the duplicates come from.
func TestDuplicatesAmongMarkersAreOnlyPossible(t *testing.T) {
	s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-402/bundle.json")
	setConfig(s, ofWorker, "exactly.once.source.support", "enabled")
	r, _ := engine.Run(s, engine.Options{})
	f := flows.FindingOf(r, "MM2D-402")
	if f == nil || f.Observed[0].Value != int64(0) || !strings.Contains(f.Cause, " would get up to ") {
		t.Errorf("the finding is %+v", f)
	}
}
