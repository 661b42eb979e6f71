package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// steadyFlow returns a flow whose tasks have run for a day. orders-0 is replicated from offset 100 to its log end offset 1100, the offset
// syncs are current, and one group is at the head. before is the age of the previous snapshot in ms, or 0 for none.
func steadyFlow(t *testing.T, version string, before int64) *snapshot.Snapshot {
	t.Helper()
	s := steadySnapshot(t, version, 0)
	if before > 0 {
		s.Previous = steadySnapshot(t, version, before)
	}
	return s
}

func steadySnapshot(t *testing.T, version string, ago int64) *snapshot.Snapshot {
	s := flows.JustStarted(t, 24*60*flows.Minute)
	s.MM2Version = version
	s.TakenAt -= ago
	s.StartedAt = s.TakenAt
	s.Flows[0].Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{Cluster: "a", Topic: s.Flows[0].SyncsTopic, End: 12, Records: 12, LastRecordTime: s.TakenAt - 10*flows.Minute, FirstRecordTime: s.TakenAt - 20*60*flows.Minute,
		Partitions: []snapshot.PartitionSyncs{partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{600, 500}, [2]int64{100, 0})}})
	s.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{})
	setLog(s, "a", "orders", 100, 1100)
	setLog(s, "b", "a.orders", 0, 1000)
	setSourceOffset(s, "a", "orders", 1099)
	s.Clusters[1].Groups = snapshot.KnownFact([]snapshot.Group{{ID: "billing", State: snapshot.KnownFact(kafka.StateEmpty), ProtocolType: "consumer", Offsets: snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "a.orders", Offset: 999, LeaderEpoch: -1}})}})
	checkpointAt(s, 1099, 999, s.TakenAt-5*flows.Minute)
	return s
}

// partitionSyncs builds the offset sync summary of orders-0 from {upstream, downstream} pairs, newest first.
func partitionSyncs(taken int64, ss ...[2]int64) snapshot.PartitionSyncs {
	p := snapshot.PartitionSyncs{Topic: "orders", Count: int64(len(ss))}
	for i, x := range ss {
		sy := snapshot.Sync{Upstream: x[0], Downstream: x[1], Offset: int64(len(ss) - i), Time: taken - int64(10+10*i)*flows.Minute}
		p.TwoPointerSlots = append(p.TwoPointerSlots, snapshot.SyncStoreSlotSpan{Slot: 8 * i, Sync: sy})
	}
	p.GreedySlots = p.TwoPointerSlots
	p.Newest, p.Oldest = p.TwoPointerSlots[0].Sync, p.TwoPointerSlots[len(ss)-1].Sync
	return p
}

func setLog(s *snapshot.Snapshot, cluster, topic string, start, end int64) {
	for i := range s.Clusters {
		if s.Clusters[i].Alias != cluster {
			continue
		}
		ts, _ := s.Clusters[i].Topics.Get()
		for j := range ts {
			if ts[j].Name == topic {
				ts[j].Partitions[0].Start, ts[j].Partitions[0].End = snapshot.KnownFact(start), snapshot.KnownFact(end)
			}
		}
	}
}

func setSourceOffset(s *snapshot.Snapshot, cluster, topic string, at int64) {
	gs, _ := s.Clusters[0].Groups.Get()
	os, _ := gs[0].Offsets.Get()
	os[0].Offset = at
}

func checkpointAt(s *snapshot.Snapshot, up, down, at int64) {
	c, _ := s.Flows[0].CheckpointSummary.Get()
	c.Newest, c.Records, c.End, c.LastRecordTime = []snapshot.Checkpoint{{Group: "billing", Topic: "a.orders", Upstream: up, Downstream: down, Time: at}}, 1, 1, at
	s.Flows[0].CheckpointSummary = snapshot.KnownFact(c)
}

func setSyncs(s *snapshot.Snapshot, p snapshot.PartitionSyncs) {
	sy, _ := s.Flows[0].Syncs.Get()
	sy.Partitions = []snapshot.PartitionSyncs{p}
	s.Flows[0].Syncs = snapshot.KnownFact(sy)
}

func setSourceKey(s *snapshot.Snapshot, key, value string) {
	for _, f := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].RunningConfig, &s.Flows[0].FileConfig} {
		c, _ := f.Get()
		c.Source = slices.DeleteFunc(slices.Clone(c.Source), func(e snapshot.ConfigEntry) bool { return e.Key == key })
		c.Source = append(c.Source, snapshot.ConfigEntry{Key: key, Value: value})
		*f = snapshot.KnownFact(c)
	}
}

// severityOfCode returns the severity of a code as a finding or a consequence, or 0 if it is not reported.
func severityOfCode(r *finding.Report, c finding.Code) finding.Severity {
	for _, f := range r.Findings {
		if f.Code == c {
			return f.Severity
		}
		for _, e := range f.Consequences {
			if e.Code == c.String() {
				return e.Severity
			}
		}
	}
	return 0
}

// checkCase is a change to steadyFlow and the expected result for one code.
type checkCase struct {
	name       string
	version    string // default 3.9.1; "untold" for unknown
	before     int64  // ms since the previous snapshot
	change     func(s *snapshot.Snapshot)
	want       finding.Severity
	slug       string
	inCause    string // substring of the finding's cause
	notChecked bool
}

func runCheckCases(t *testing.T, code finding.Code, cases []checkCase) {
	for _, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			version := tc.version
			if version == "" {
				version = "3.9.1"
			}
			if version == "untold" {
				version = ""
			}
			s := steadyFlow(t, version, tc.before)
			if tc.change != nil {
				tc.change(s)
			}
			r, _ := Run(s, Options{})
			if got := severityOfCode(r, code); got != tc.want {
				t.Errorf("%v is %v, want %v; findings %+v", code, got, tc.want, r.Findings)
			}
			for _, f := range r.Findings {
				if f.Code == code && (!strings.Contains(f.Cause, tc.inCause) || tc.slug != "" && string(f.Slug) != tc.slug) {
					t.Errorf("%s: %s; want %s: %s", f.Slug, f.Cause, tc.slug, tc.inCause)
				}
			}
			open := slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == code.String() })
			if open != tc.notChecked {
				t.Errorf("not checked: %v, want %v: %+v", open, tc.notChecked, r.NotChecked)
			}
		})
	}
}

// behindSyncs moves the newest offset sync back by n records in both snapshots, and grows the target topic by ten records between them.
func behindSyncs(n int64) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		for _, x := range []*snapshot.Snapshot{s, s.Previous} {
			setSyncs(x, partitionSyncs(s.TakenAt, [2]int64{1099 - n, 999 - n}, [2]int64{100, 0}))
		}
		setLog(s, "b", "a.orders", 0, 1010)
		setLog(s, "a", "orders", 100, 1110)
	}
}

func TestStaleOffsetSync(t *testing.T) {
	long := 3 * flows.Minute
	runCheckCases(t, 104, []checkCase{
		{name: "every record has its sync", before: long},
		{name: "one look", change: func(s *snapshot.Snapshot) {
			setSyncs(s, partitionSyncs(s.TakenAt, [2]int64{500, 400}, [2]int64{100, 0}))
		}},
		{name: "up to 3.4.0 one sync is the rule", version: "3.3.1", before: long, change: behindSyncs(800)},
		{name: "3.6.2 lets 100 records go", version: "3.6.2", before: long, change: behindSyncs(100)},
		{name: "3.6.2 and 101 records", version: "3.6.2", before: long, change: behindSyncs(101), want: finding.Warning, inCause: "is due every 101 records"},
		{name: "3.9.1 owes one at each commit", before: long, change: behindSyncs(40), want: finding.Warning, inCause: "each time the source connector stores its offsets"},
		{name: "3.9.1, the looks too near", before: flows.Minute, change: behindSyncs(40)},
		{name: "a larger offset.lag.max, 3.6.2", version: "3.6.2", before: long, change: func(s *snapshot.Snapshot) { behindSyncs(300)(s); setSourceKey(s, mm2.KeyOffsetLagMax, "500") }},
		{name: "a copy that rests owes nothing", before: long, change: func(s *snapshot.Snapshot) { behindSyncs(300)(s); setLog(s, "b", "a.orders", 0, 1000) }},
		{name: "a newer sync has come", before: long, change: func(s *snapshot.Snapshot) {
			behindSyncs(300)(s)
			setSyncs(s, partitionSyncs(s.TakenAt, [2]int64{1105, 1005}, [2]int64{100, 0}))
		}},
		{name: "no version is known, and nothing shows it", version: "untold", before: long, notChecked: true, change: func(s *snapshot.Snapshot) {
			behindSyncs(300)(s)
			for _, x := range []*snapshot.Snapshot{s, s.Previous} {
				x.Flows[0].CheckpointSummary = snapshot.KnownFact(snapshot.CheckpointSummary{Topic: x.Flows[0].CheckpointsTopic})
			}
		}},
	})
}

func TestRewoundOffsetSync(t *testing.T) {
	back := func(p snapshot.PartitionSyncs, before, after [2]int64) snapshot.PartitionSyncs {
		p.Rewinds = 1
		p.LastRewind = &snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: before[0], Downstream: before[1], Offset: p.Newest.Offset - 1}, After: snapshot.Sync{Upstream: after[0], Downstream: after[1], Offset: p.Newest.Offset, Time: p.Newest.Time}}
		if after[1] < before[1] {
			p.DownstreamRewinds = 1
		}
		return p
	}
	runCheckCases(t, 106, []checkCase{
		{name: "forward only"},
		{name: "read again, all groups are past it", want: finding.Info, slug: "source-read-again", inCause: "(40 offsets earlier)", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{900, 800}), [2]int64{940, 799}, [2]int64{900, 800}))
		}},
		{name: "read again, a group before it has moved on", want: finding.Warning, slug: "source-read-again", inCause: "billing", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{900, 800}), [2]int64{940, 799}, [2]int64{900, 800}))
			setSourceOffset(s, "a", "orders", 700)
			checkpointAt(s, 650, 540, s.TakenAt-60*flows.Minute)
			s.Clusters[1].Groups.OrZero()[0].Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{})
		}},
		{name: "read again, that group has a safe offset", want: finding.Info, slug: "source-read-again", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{900, 800}), [2]int64{940, 799}, [2]int64{900, 800}))
			setSourceOffset(s, "a", "orders", 700)
			checkpointAt(s, 650, 540, s.TakenAt-60*flows.Minute)
			s.Clusters[1].Groups.OrZero()[0].Offsets.OrZero()[0].Offset = 540
		}},
		{name: "read again, up to 3.4.0 only the newest sync counts anyway", version: "3.3.1", want: finding.Info, slug: "source-read-again", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{900, 800}), [2]int64{940, 799}, [2]int64{900, 800}))
		}},
		{name: "the source ends below what was mirrored once", want: finding.Info, slug: "source-read-again", inCause: "was recreated", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 999}), [2]int64{90_000, 700}, [2]int64{0, 701}))
		}},
		{name: "the copy is another, and a translation rests on the one before", want: finding.Error, slug: "target-recreated", inCause: "from 9000 to 0", change: func(s *snapshot.Snapshot) {
			setSyncs(s, back(partitionSyncs(s.TakenAt, [2]int64{1099, 99}, [2]int64{999, 998}), [2]int64{999, 9000}, [2]int64{1099, 0}))
			setSourceOffset(s, "a", "orders", 1050)
			checkpointAt(s, 1050, 999, s.TakenAt-flows.Minute)
		}},
	})
}

func TestSecondOffsetSyncsTopic(t *testing.T) {
	other := func(cluster, topic string, last int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			s.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{{Cluster: cluster, Topic: topic, Records: 50, LastRecordTime: s.TakenAt - last}})
			setSyncs(s, partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{600, 500}))
		}
	}
	// The group is below the oldest offset sync, and so has no offset on the target.
	behind := func(change func(*snapshot.Snapshot)) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			change(s)
			s.Clusters[0].Groups.OrZero()[0].Offsets.OrZero()[0].Offset = 550
			flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.Newest = nil })
			s.Clusters[1].Groups.OrZero()[0].Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{})
		}
	}
	const beforeTheSwitch = 21 * 60 * flows.Minute // the topic in use began 20 hours ago
	runCheckCases(t, 107, []checkCase{
		{name: "one topic"},
		{name: "another separator", change: behind(other("a", "mm2-offset-syncs_b_internal", beforeTheSwitch)), want: finding.Error, inCause: `"_"`},
		{name: "no group is behind", change: other("b", "mm2-offset-syncs.a.internal", beforeTheSwitch), want: finding.Info},
		{name: "another place", change: behind(other("b", "mm2-offset-syncs.a.internal", beforeTheSwitch)), want: finding.Error, inCause: "location was changed"},
		{name: "the other one is the newer", want: finding.Warning, inCause: "the second topic is newer", change: func(s *snapshot.Snapshot) {
			other("b", "mm2-offset-syncs.a.internal", 0)(s)
			s.Flows[0].RunningConfig = snapshot.UnknownFact[snapshot.ConnectorConfigs](snapshot.NotAsked("no config topic"))
		}},
		{name: "newer, but the running flow does not write there", change: other("b", "mm2-offset-syncs.a.internal", 0)},
		{name: "another target's topic", change: other("a", "mm2-offset-syncs.c.internal", 0)},
		{name: "the other direction's own", change: func(s *snapshot.Snapshot) {
			other("b", "mm2-offset-syncs.a.internal", 0)(s)
			ts, _ := s.Clusters[0].Topics.Get()
			s.Clusters[0].Topics = snapshot.KnownFact(append(ts, snapshot.Topic{Name: "b.checkpoints.internal"}))
		}},
		{name: "the other direction is not known", notChecked: true, change: func(s *snapshot.Snapshot) {
			other("b", "mm2-offset-syncs.a.internal", 0)(s)
			s.Clusters[0].TopicsComplete = snapshot.UnknownFact[bool](&snapshot.UnknownReason{Code: "denied", Why: "hidden"})
		}},
		{name: "a leftover", want: finding.Info, change: func(s *snapshot.Snapshot) {
			other("a", "mm2-offset-syncs_b_internal", beforeTheSwitch)(s)
			setLog(s, "a", "orders", 600, 1100)
		}},
		{name: "empty", change: func(s *snapshot.Snapshot) {
			s.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{{Cluster: "b", Topic: "mm2-offset-syncs.a.internal"}})
		}},
	})
}

func TestOffsetSyncsTopicWithSourceAlias(t *testing.T) {
	ref := func(last int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			s.Flows[0].OtherSyncsTopics = snapshot.KnownFact([]snapshot.TopicLocation{{Cluster: "a", Topic: "mm2-offset-syncs.a.internal", Records: 9, LastRecordTime: s.TakenAt - last}})
		}
	}
	runCheckCases(t, 115, []checkCase{
		{name: "none"},
		{name: "a leftover beside a topic that is written", change: ref(60 * flows.Minute), want: finding.Info},
		{name: "newer than the flow's own", change: ref(0), want: finding.Error, inCause: "target.cluster.alias"},
	})
}

// stalled keeps the target's log end offset at 900 in both snapshots, while the source's grows from 1100 to 1200.
func stalled(s *snapshot.Snapshot) {
	for _, x := range []*snapshot.Snapshot{s, s.Previous} {
		setSyncs(x, partitionSyncs(s.TakenAt, [2]int64{999, 899}, [2]int64{100, 0}))
		setLog(x, "b", "a.orders", 0, 900)
		setSourceOffset(x, "a", "orders", 900)
		checkpointAt(x, 900, 800, x.TakenAt-5*flows.Minute)
	}
	setLog(s, "a", "orders", 100, 1200)
}

func connectorOffsetsAt(now, before int64) func(*snapshot.Snapshot) {
	return func(s *snapshot.Snapshot) {
		s.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "orders", Offset: now, Time: s.TakenAt - 10*flows.Minute}})
		if s.Previous != nil {
			s.Previous.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "orders", Offset: before, Time: s.TakenAt - 10*flows.Minute}})
		}
	}
}

func TestReplicationStalled(t *testing.T) {
	long := 3 * flows.Minute
	runCheckCases(t, 110, []checkCase{
		{name: "both go on", before: long, change: func(s *snapshot.Snapshot) { setLog(s, "a", "orders", 100, 1200); setLog(s, "b", "a.orders", 0, 1100) }},
		{name: "both rest", before: long},
		{name: "everything of the first look is mirrored; records of the last second are not", before: long, change: func(s *snapshot.Snapshot) { setLog(s, "a", "orders", 100, 1110) }},
		{name: "stands", before: long, change: stalled, want: finding.Error, inCause: "Nothing after source offset 999"},
		{name: "stands for a minute", before: flows.Minute, change: stalled, notChecked: true},
		{name: "the source rests", before: long, change: func(s *snapshot.Snapshot) { stalled(s); setLog(s, "a", "orders", 100, 1100) }, notChecked: true},
		{name: "the stored position stands too", before: long, change: func(s *snapshot.Snapshot) { stalled(s); connectorOffsetsAt(999, 999)(s) }, want: finding.Error, inCause: "999"},
		{name: "the stored position goes on: records are dropped on the way", before: long, change: func(s *snapshot.Snapshot) { stalled(s); connectorOffsetsAt(1150, 1050)(s) }},
		{name: "3.3.1, whose syncs do not tell", version: "3.3.1", before: long, change: stalled, notChecked: true},
		{name: "3.3.1 with positions", version: "3.3.1", before: long, change: func(s *snapshot.Snapshot) { stalled(s); connectorOffsetsAt(999, 999)(s) }, want: finding.Error},
		{name: "the connector is down", before: long, change: func(s *snapshot.Snapshot) {
			stalled(s)
			ts, _ := s.Flows[0].Tasks.Get()
			ts[1].State, ts[1].Trace = "FAILED", "boom"
		}},
		{name: "the task has just started", before: long, change: func(s *snapshot.Snapshot) {
			stalled(s)
			ts, _ := s.Flows[0].Tasks.Get()
			ts[1].Time = s.TakenAt - flows.Minute
		}},
		{name: "another topic of the name", before: long, change: func(s *snapshot.Snapshot) {
			stalled(s)
			ts, _ := s.Clusters[0].Topics.Get()
			ts[0].ID = "other"
		}},
		{name: "read committed, aborted records are not mirrored", before: long, notChecked: true, change: func(s *snapshot.Snapshot) {
			stalled(s)
			setSourceKey(s, "source.consumer.isolation.level", "read_committed")
			setLog(s.Previous, "a", "orders", 100, 1150)
		}},
		{name: "read committed, an open transaction", before: long, want: finding.Error, inCause: "an open transaction begins at offset 1000", change: func(s *snapshot.Snapshot) {
			stalled(s)
			setSourceKey(s, "source.consumer.isolation.level", "read_committed")
			for _, x := range []*snapshot.Snapshot{s, s.Previous} {
				ts, _ := x.Clusters[0].Topics.Get()
				ts[0].Partitions[0].LastStable = snapshot.KnownFact[int64](1000)
			}
			setLog(s.Previous, "a", "orders", 100, 1150)
		}},
		{name: "one look, a position stored long ago with records behind it", change: connectorOffsetsAt(800, 800), notChecked: true},
		{name: "one look, a position at the end", change: connectorOffsetsAt(1099, 1099)},
	})
}

func TestReplicationLagging(t *testing.T) {
	long := 3 * flows.Minute
	// 500 records that existed at the first snapshot are still unreplicated at the second, although the target topic grew by 100.
	late := func(s *snapshot.Snapshot) {
		setLog(s.Previous, "a", "orders", 100, 1700)
		setLog(s, "a", "orders", 100, 1900)
		setLog(s, "b", "a.orders", 0, 1100)
		setSyncs(s, partitionSyncs(s.TakenAt, [2]int64{1199, 1099}, [2]int64{100, 0}))
	}
	runCheckCases(t, 114, []checkCase{
		{name: "at the head", before: long, change: func(s *snapshot.Snapshot) { setLog(s, "a", "orders", 100, 1200); setLog(s, "b", "a.orders", 0, 1090) }},
		{name: "late", before: long, change: late, want: finding.Warning, inCause: "700 offsets of orders-0"},
		{name: "a minute shows the throughput", before: flows.Minute, change: late, want: finding.Warning, inCause: "lag of 700 records. At its recent"},
		{name: "the looks too near", before: 2000, change: late},
		{name: "copies what was there when it started", before: long, want: finding.Info, change: func(s *snapshot.Snapshot) {
			late(s)
			ts, _ := s.Flows[0].Tasks.Get()
			ts[1].Time = s.TakenAt - 5*flows.Minute
		}},
		{name: "the stored position says otherwise", before: long, change: func(s *snapshot.Snapshot) { late(s); connectorOffsetsAt(1850, 1600)(s) }},
		{name: "3.3.1 without positions", version: "3.3.1", before: long, change: late, notChecked: true},
		{name: "3.3.1 with positions, five minutes apart", version: "3.3.1", before: 5 * flows.Minute, change: func(s *snapshot.Snapshot) { late(s); connectorOffsetsAt(1199, 1099)(s) }, want: finding.Warning},
	})
}

func TestReplicationStartedMidTopic(t *testing.T) {
	// The first replicated record has source offset 600; the source's log start offset is 100.
	from := func(policy string) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			setSyncs(s, partitionSyncs(s.TakenAt, [2]int64{1099, 499}, [2]int64{600, 0}))
			setLog(s, "b", "a.orders", 0, 500)
			checkpointAt(s, 1099, 499, s.TakenAt-5*flows.Minute)
			gs, _ := s.Clusters[1].Groups.Get()
			gs[0].Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "a.orders", Offset: 499, LeaderEpoch: -1}})
			if policy != "" {
				ts, _ := s.Clusters[0].Topics.Get()
				ts[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: policy}})
			}
		}
	}
	latest := func(s *snapshot.Snapshot) { setSourceKey(s, "source.consumer.auto.offset.reset", "latest") }
	runCheckCases(t, 113, []checkCase{
		{name: "from the start"},
		{name: "in the middle", change: from("delete"), want: finding.Warning, inCause: "offset 600"},
		{name: "compaction leaves holes", change: from("compact")},
		{name: "compaction, and the connector begins at the end", change: func(s *snapshot.Snapshot) { from("compact")(s); latest(s) }, want: finding.Warning, inCause: "auto.offset.reset=latest"},
		{name: "up to 3.6.1 that is ignored", version: "3.5.1", change: func(s *snapshot.Snapshot) { from("compact")(s); latest(s) }},
		{name: "how the topic is cleaned is not known", change: from(""), notChecked: true},
		{name: "retention has passed it", change: func(s *snapshot.Snapshot) { from("delete")(s); setLog(s, "a", "orders", 600, 1100) }},
	})
}

func TestOffsetSyncsTopicNotCompacted(t *testing.T) {
	with := func(entries ...snapshot.ConfigEntry) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			ts, _ := s.Clusters[0].Topics.Get()
			s.Clusters[0].Topics = snapshot.KnownFact(append(ts, snapshot.Topic{Name: s.Flows[0].SyncsTopic, Partitions: []snapshot.Partition{{Leader: 1, Replicas: 1, ISR: 1}}, Config: snapshot.KnownFact(entries)}))
		}
	}
	policy := func(v string) snapshot.ConfigEntry { return snapshot.ConfigEntry{Key: "cleanup.policy", Value: v} }
	runCheckCases(t, 105, []checkCase{
		{name: "compact", change: with(policy("compact"))},
		{name: "delete", change: with(policy("delete"), snapshot.ConfigEntry{Key: "retention.ms", Value: "604800000"}), want: finding.Warning, inCause: "retention.ms=604800000"},
		{name: "both", change: with(policy("compact,delete")), want: finding.Warning},
		{name: "delete without limit", change: with(policy("delete"), snapshot.ConfigEntry{Key: "retention.ms", Value: "-1"}), want: finding.Info},
	})
}

func TestOffsetSyncsDisabled(t *testing.T) {
	off := func(s *snapshot.Snapshot) { setSourceKey(s, mm2.KeyEmitOffsetSyncsEnabled, "false") }
	runCheckCases(t, 111, []checkCase{
		{name: "on"},
		{name: "off", change: off, want: finding.Error},
		{name: "3.8.1 does not know the key", version: "3.8.1", change: off},
		{name: "the version is not known", version: "untold", change: off, notChecked: true},
		{name: "nor is it, and only the topic is missing", version: "untold", change: func(s *snapshot.Snapshot) {
			off(s)
			s.Flows[0].Syncs = snapshot.AbsentFact[snapshot.OffsetSyncSummary]()
		}, notChecked: true},
		{name: "nor is it, and neither topic nor checkpoint connector were made", version: "untold", change: func(s *snapshot.Snapshot) {
			off(s)
			s.Flows[0].Syncs = snapshot.AbsentFact[snapshot.OffsetSyncSummary]()
			c, _ := s.Flows[0].RunningConfig.Get()
			c.Checkpoint = nil
			s.Flows[0].RunningConfig = snapshot.KnownFact(c)
		}, want: finding.Error},
		{name: "no checkpoints wanted", change: func(s *snapshot.Snapshot) {
			off(s)
			for _, f := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].RunningConfig, &s.Flows[0].FileConfig} {
				c, _ := f.Get()
				c.Checkpoint = slices.Clone(c.Checkpoint)
				flow.FindConfigEntry(c.Checkpoint, mm2.KeyEmitCheckpointsEnabled).Value = "false"
				*f = snapshot.KnownFact(c)
			}
		}},
	})
}

func TestUnderReplicatedInternalTopic(t *testing.T) {
	topic := func(replicas, isr int, brokers int32) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			ts, _ := s.Clusters[0].Topics.Get()
			s.Clusters[0].Topics = snapshot.KnownFact(append(ts, snapshot.Topic{Name: s.Flows[0].SyncsTopic, Partitions: []snapshot.Partition{{Leader: 1, Replicas: replicas, ISR: isr}},
				Config: snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "min.insync.replicas", Value: "2"}, {Key: "cleanup.policy", Value: "compact"}})}))
			var bs []snapshot.Broker
			for i := range brokers {
				bs = append(bs, snapshot.Broker{ID: i + 1})
			}
			s.Clusters[0].Brokers = snapshot.KnownFact(bs)
		}
	}
	runCheckCases(t, 116, []checkCase{
		{name: "three replicas", change: topic(3, 3, 3)},
		{name: "one of three is out of sync", change: topic(3, 2, 3)},
		{name: "two of three are", change: topic(3, 1, 3), want: finding.Warning, slug: "min-isr-not-met", inCause: "1 replica in sync"},
		{name: "one replica of three brokers", change: func(s *snapshot.Snapshot) {
			topic(1, 1, 3)(s)
			ts, _ := s.Clusters[0].Topics.Get()
			ts[1].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "min.insync.replicas", Value: "1"}, {Key: "cleanup.policy", Value: "compact"}})
		}, want: finding.Warning, slug: "replication-factor-low"},
		{name: "one replica of one broker", change: func(s *snapshot.Snapshot) {
			topic(1, 1, 1)(s)
			ts, _ := s.Clusters[0].Topics.Get()
			ts[1].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "min.insync.replicas", Value: "1"}, {Key: "cleanup.policy", Value: "compact"}})
		}},
	})
}

func TestSharedOffsetSyncsTopic(t *testing.T) {
	back := func(n int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			p := partitionSyncs(s.TakenAt, [2]int64{1099, 999}, [2]int64{100, 0})
			p.DownstreamRewinds, p.Rewinds = n, n
			p.LastRewind = &snapshot.OffsetSyncRewind{Before: snapshot.Sync{Upstream: 1000, Downstream: 4000, Offset: 5}, After: snapshot.Sync{Upstream: 1001, Downstream: 901, Offset: 6}}
			setSyncs(s, p)
		}
	}
	runCheckCases(t, 117, []checkCase{{name: "never back"}, {name: "twice back", change: back(2)}, {name: "again and again", change: back(9), want: finding.Warning, inCause: "9 times"}})
}

func TestLeaderlessPartition(t *testing.T) {
	lost := func(partition int) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			x := snapshot.Topic{Name: flow.ConsumerOffsetsTopic}
			for i := range 50 {
				x.Partitions = append(x.Partitions, snapshot.Partition{ID: int32(i), Leader: 1, Replicas: 1, ISR: 1})
			}
			ts, _ := s.Clusters[1].Topics.Get()
			x.Partitions[partition].Leader = -1
			s.Clusters[1].Topics = snapshot.KnownFact(append(ts, x))
		}
	}
	runCheckCases(t, 611, []checkCase{
		{name: "all have one"},
		{name: "the copy has none", want: finding.Error, inCause: "a.orders-0 on b", change: func(s *snapshot.Snapshot) {
			ts, _ := s.Clusters[1].Topics.Get()
			ts[0].Partitions[0].Leader = -1
		}},
		{name: "the partition of the group's offsets", change: lost(9), want: finding.Error, inCause: "billing"},
		{name: "the partition of other groups' offsets", change: lost(26)},
		{name: "the offset syncs", want: finding.Error, inCause: "mm2-offset-syncs.b.internal on a", change: func(s *snapshot.Snapshot) {
			ts, _ := s.Clusters[0].Topics.Get()
			s.Clusters[0].Topics = snapshot.KnownFact(append(ts, snapshot.Topic{Name: s.Flows[0].SyncsTopic, Partitions: []snapshot.Partition{{Leader: -1}}, Config: snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: "compact"}})}))
		}},
	})
}

// Without Describe on the cluster, which MirrorMaker 2's own principal may lack, further offset-syncs topics cannot be ruled out. MM2D-107
// is then listed as not checked, but a working stage stays healthy.
func TestIncompleteTopicList(t *testing.T) {
	for code, verdict := range map[snapshot.ReasonCode]finding.Verdict{"incomplete": finding.VerdictHealthy, "denied": finding.VerdictUnknown} {
		s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-302/near.json")
		s.Flows[0].OtherSyncsTopics = snapshot.UnknownFact[[]snapshot.TopicLocation](&snapshot.UnknownReason{Code: code, Cluster: "a", API: "Metadata", Why: "no"})
		r, _ := Run(s, Options{})
		open := slices.ContainsFunc(r.NotChecked, func(n finding.NotChecked) bool { return n.Check == "MM2D-107" })
		if r.Summary.Verdict != verdict || !open {
			t.Errorf("%s: verdict %s, 107 not checked: %v; want %s", code, r.Summary.Verdict, open, verdict)
		}
	}
}

func TestRecordsDecideWhetherAnOffsetIsTooHigh(t *testing.T) {
	betweenSyncs := func(s *snapshot.Snapshot) {
		setSourceOffset(s, "a", "orders", 700)
		checkpointAt(s, 700, 501, s.TakenAt-5*flows.Minute)
		s.Clusters[1].Groups.ValueOr(nil)[0].Offsets.ValueOr(nil)[0].Offset = 600
	}
	runCheckCases(t, 303, []checkCase{
		{name: "by the syncs", change: betweenSyncs, want: finding.Info, inCause: "do not show"},
		{name: "by the records", want: finding.Error, inCause: "belongs at 580 or below", change: func(s *snapshot.Snapshot) {
			betweenSyncs(s)
			s.Flows[0].RecordComparisons = []snapshot.RecordComparison{{Group: "billing", Topic: "orders", SourceOffset: 700, TargetOffset: new(int64(580)), Exact: true,
				Impacts: []snapshot.ResumeImpact{{TargetOffset: 600, Skipped: 20}}}}
		}},
	})
}
