package engine

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// workingFlow returns a flow that has run for an hour. All 210 records of orders-0 are replicated at the same offsets. The group's source
// offset is 50, translated to 1.
func workingFlow(t *testing.T) *snapshot.Snapshot {
	t.Helper()
	s := flows.JustStarted(t, 60*flows.Minute)
	f := &s.Flows[0]
	old := snapshot.Sync{Time: s.TakenAt - 50*flows.Minute}
	last := snapshot.Sync{Upstream: 200, Downstream: 200, Offset: 1, Time: s.TakenAt - 40*flows.Minute}
	runs := []snapshot.SyncStoreSlotSpan{{Slot: 0, Sync: last}, {Slot: 1, Sync: old}}
	f.Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{Cluster: "a", Topic: f.SyncsTopic, End: 2, Records: 2, LastRecordTime: last.Time, Partitions: []snapshot.PartitionSyncs{{Topic: "orders", Count: 2, Oldest: old, Newest: last, GreedySlots: runs, TwoPointerSlots: runs}}})
	f.CheckpointSummary = snapshot.KnownFact(snapshot.CheckpointSummary{Topic: f.CheckpointsTopic, Records: 1, LastRecordTime: s.TakenAt - 30*flows.Minute, Newest: []snapshot.Checkpoint{{Group: "billing", Topic: "a.orders", Upstream: 50, Downstream: 1, Time: s.TakenAt - 30*flows.Minute}}})
	f.LastHeartbeat = snapshot.KnownFact(s.TakenAt - 1000)
	s.MM2Version = "3.9.1"
	s.Clusters[1].Groups = snapshot.KnownFact([]snapshot.Group{{ID: "billing", State: snapshot.KnownFact(kafka.StateEmpty), ProtocolType: "consumer", Offsets: snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "a.orders", Offset: 1, LeaderEpoch: -1}})}})
	setLogEnd(s, 0, 210)
	setLogEnd(s, 1, 210)
	return s
}

// setLogEnd sets the log end offset of a cluster's only topic.
func setLogEnd(s *snapshot.Snapshot, cluster int, end int64) {
	ts, _ := s.Clusters[cluster].Topics.Get()
	ts[0].Partitions[0].End = snapshot.KnownFact(end)
}

// laterSnapshot returns a snapshot of workingFlow taken ms after s, with s as its previous snapshot.
func laterSnapshot(t *testing.T, s *snapshot.Snapshot, ms int64) *snapshot.Snapshot {
	t.Helper()
	n := workingFlow(t)
	n.StartedAt, n.TakenAt, n.Previous = s.TakenAt+ms, s.TakenAt+ms, s
	n.Flows[0].LastHeartbeat = snapshot.KnownFact(n.TakenAt - 1000)
	return n
}

func setTaskStates(s *snapshot.Snapshot, state string, at int64) {
	ts, _ := s.Flows[0].Tasks.Get()
	for i := range ts {
		ts[i].State, ts[i].Time = snapshot.ConnectorState(state), at
	}
}

// Covers the evidence that MirrorMaker 2 is running or not running, and the inconclusive cases.
func TestLiveness(t *testing.T) {
	beat := func(age int64) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) { s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.TakenAt - age) }
	}
	every := func(s *snapshot.Snapshot, seconds string) {
		flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
			flows.SetConfig(&c.Heartbeat, "emit.heartbeats.interval.seconds", seconds)
		})
	}
	off := func(s *snapshot.Snapshot) {
		for _, c := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
			flows.EditFact(c, func(c *snapshot.ConnectorConfigs) {
				flows.SetConfig(&c.Heartbeat, mm2.KeyEmitHeartbeatsEnabled, "false")
			})
		}
	}
	for _, tc := range []struct {
		name    string
		first   func(*snapshot.Snapshot) // nil for a single snapshot
		apart   int64
		now     func(*snapshot.Snapshot)
		verdict finding.Verdict
		running finding.ProcessState
		ask     int64 // delay of the requested recheck, ms
	}{
		{name: "a heartbeat of a second ago", now: beat(1000), verdict: finding.VerdictHealthy, running: "yes"},
		{name: "of 19 s ago", now: beat(19_000), verdict: finding.VerdictHealthy, running: "yes"},
		{name: "of 21 s ago", now: beat(21_000), verdict: finding.VerdictUnknown, running: "unknown", ask: 5000},
		{name: "of 3 min ago", now: beat(180_000), verdict: finding.VerdictUnknown, running: "unknown", ask: 5000},
		{name: "of 3 min 11 s ago", now: beat(191_000), verdict: finding.VerdictBroken, running: "no", ask: 5000},
		{name: "the same, and the connectors started 30 s ago", now: func(s *snapshot.Snapshot) { beat(191_000)(s); setTaskStates(s, "RUNNING", s.TakenAt-30_000) }, verdict: finding.VerdictUnknown, running: "unknown", ask: 5000},
		{name: "the same, and they started 5 s ago", now: func(s *snapshot.Snapshot) { beat(191_000)(s); setTaskStates(s, "RUNNING", s.TakenAt-5000) }, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "heartbeats are off", now: func(s *snapshot.Snapshot) { beat(3600_000)(s); off(s) }, verdict: finding.VerdictHealthy, running: "untold"},
		{name: "they are off, and a checkpoint is new", now: func(s *snapshot.Snapshot) {
			beat(3600_000)(s)
			off(s)
			flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) { c.LastRecordTime = s.TakenAt - 10_000 })
		}, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "two looks: the same heartbeat", first: beat(500), apart: 20_000, now: beat(20_500), verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "the same by a clock that is ahead", first: beat(-60_000), apart: 20_000, now: beat(-40_000), verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "the same for 11 s", first: beat(500), apart: 11_000, now: beat(11_500), verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "the same for 9 s", first: beat(500), apart: 9000, now: beat(9500), verdict: finding.VerdictHealthy, running: "yes"},
		{name: "the same for 11 s, of connectors that have just started", first: beat(600_000), apart: 11_000, now: func(s *snapshot.Snapshot) { beat(611_000)(s); setTaskStates(s, "RUNNING", s.TakenAt-5000) }, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "the same for 11 s, of connectors that started 1 s before the first look and wrote it after", first: beat(500), apart: 11_000, now: func(s *snapshot.Snapshot) { beat(11_500)(s); setTaskStates(s, "RUNNING", s.TakenAt-12_000) }, verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "the same for 11 s, of connectors that started 30 s before", first: beat(500), apart: 11_000, now: func(s *snapshot.Snapshot) { beat(11_500)(s); setTaskStates(s, "RUNNING", s.TakenAt-41_000) }, verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "one every 5 s, the same for 21 s", first: func(s *snapshot.Snapshot) { beat(2000)(s); every(s, "5") }, apart: 21_000, now: func(s *snapshot.Snapshot) { beat(23_000)(s); every(s, "5") }, verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "one every 5 s, the same for 15 s", first: func(s *snapshot.Snapshot) { beat(2000)(s); every(s, "5") }, apart: 15_000, now: func(s *snapshot.Snapshot) { beat(17_000)(s); every(s, "5") }, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "they go on by a clock that is five minutes behind", first: beat(300_000), apart: 5000, now: beat(300_500), verdict: finding.VerdictHealthy, running: "yes"},
		{
			name:    "one every 5 s, by a clock that is ten minutes ahead",
			now:     func(s *snapshot.Snapshot) { beat(600_000)(s); every(s, "5") },
			verdict: finding.VerdictBroken, running: "no", ask: 15_000,
		},
		{
			name:  "the same, and the second snapshot came before one was due",
			first: func(s *snapshot.Snapshot) { beat(600_000)(s); every(s, "5") },
			apart: 1500, now: func(s *snapshot.Snapshot) { beat(601_500)(s); every(s, "5") },
			verdict: finding.VerdictBroken, running: "no", ask: 15_000,
		},
		{name: "they went on and stopped 40 s before the second look", first: beat(500), apart: 120_000, now: beat(40_000), verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "stopped four minutes before the second look", first: beat(500), apart: 300_000, now: beat(240_000), verdict: finding.VerdictBroken, running: "no"},
		{name: "restarted in between", first: beat(600_000), apart: 20_000, now: beat(500), verdict: finding.VerdictHealthy, running: "yes"},
		{name: "given back 5 s ago", now: func(s *snapshot.Snapshot) { setTaskStates(s, "UNASSIGNED", s.TakenAt-5000) }, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "given back 15 s ago, and heartbeats end there", now: func(s *snapshot.Snapshot) { beat(15_500)(s); setTaskStates(s, "UNASSIGNED", s.TakenAt-15_000) }, verdict: finding.VerdictUnknown, running: "unknown", ask: 5000},
		{name: "given back a minute ago, and heartbeats go on", now: func(s *snapshot.Snapshot) { setTaskStates(s, "UNASSIGNED", s.TakenAt-60_000) }, verdict: finding.VerdictHealthy, running: "yes"},
		{name: "given back a minute ago, heartbeats off", now: func(s *snapshot.Snapshot) { beat(60_000)(s); off(s); setTaskStates(s, "UNASSIGNED", s.TakenAt-60_000) }, verdict: finding.VerdictUnknown, running: "unknown"},
		{name: "given back seven minutes ago, heartbeats off", now: func(s *snapshot.Snapshot) {
			beat(7 * flows.Minute)(s)
			off(s)
			setTaskStates(s, "UNASSIGNED", s.TakenAt-7*flows.Minute)
		}, verdict: finding.VerdictBroken, running: "no"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := workingFlow(t)
			if tc.first != nil {
				tc.first(s)
				s = laterSnapshot(t, s, tc.apart)
			}
			tc.now(s)
			r, asks := Run(s, Options{})
			if r.Summary.Verdict != tc.verdict || r.Flows[0].Running != tc.running || r.IsInconclusive() != (tc.verdict == finding.VerdictUnknown) {
				t.Errorf("verdict %s, running %s, incomplete %v; want %s, %s\n%+v\n%+v\n%+v", r.Summary.Verdict, r.Flows[0].Running, r.IsInconclusive(), tc.verdict, tc.running, r.Findings, r.NotChecked, r.Partitions)
			}
			if tc.verdict == finding.VerdictBroken && r.Findings[0].Slug != "mm2-not-running" {
				t.Errorf("first finding %s", r.Findings[0].Slug)
			}
			var after int64
			for _, a := range asks {
				after = max(after, a.AfterMs)
			}
			if after != tc.ask {
				t.Errorf("asks for a look %d ms later, want %d", after, tc.ask)
			}
		})
	}
}

// The verdict is unknown if the target topic does not grow between two snapshots although the source has unreplicated records. No pause is
// reported if the target has caught up, is growing, or has not had enough time.
func TestPausedReplication(t *testing.T) {
	const stalledEarly finding.Verdict = "stands" // no progress is visible, but it is too early to report a pause
	for _, tc := range []struct {
		name             string
		apart            int64
		source0, source1 int64
		copy1            int64 // target log end offset; 210 in the first snapshot
		change           func(*snapshot.Snapshot)
		want             finding.Verdict
	}{
		{"behind for 20 s, the source goes on", 20_000, 310, 400, 210, nil, finding.VerdictUnknown},
		{"behind for 20 s, the source rests", 20_000, 310, 310, 210, nil, finding.VerdictUnknown},
		{"behind for 100 s, the source rests", 100_000, 310, 310, 210, nil, finding.VerdictUnknown},
		{"behind, and the copy goes on", 20_000, 310, 400, 211, nil, finding.VerdictHealthy},
		{"behind for 10 s", 10_000, 310, 400, 210, nil, stalledEarly},
		{"records that came after the first look", 20_000, 210, 310, 210, nil, finding.VerdictUnknown},
		{"records that came after the first look, for longer", 150_000, 210, 310, 210, nil, finding.VerdictUnknown},
		{"a few that did", 20_000, 210, 220, 210, nil, finding.VerdictHealthy},
		{"all is idle", 20_000, 210, 210, 210, nil, finding.VerdictHealthy},
		{"markers at the end of an idle log", 20_000, 220, 220, 210, nil, finding.VerdictHealthy},
		{"the source task has just started", 20_000, 310, 400, 210, func(s *snapshot.Snapshot) { setTaskStates(s, "RUNNING", s.TakenAt-20_000) }, stalledEarly},
		{"the source's consumer may wait for half a minute", 20_000, 310, 400, 210, func(s *snapshot.Snapshot) {
			flows.EditFact(&s.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
				flows.SetConfig(&c.Source, "source.consumer."+mm2.KeyFetchMaxWait, "30000")
			})
		}, stalledEarly},
		{"records are dropped on the way", 20_000, 310, 400, 210, func(s *snapshot.Snapshot) {
			s.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "orders", Offset: 390}})
			s.Previous.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "orders", Offset: 300}})
		}, finding.VerdictHealthy},
		{"an open transaction, and only what is committed is read", 20_000, 310, 400, 210, func(s *snapshot.Snapshot) {
			for _, x := range []*snapshot.Snapshot{s, s.Previous} {
				flows.EditFact(&x.Flows[0].RunningConfig, func(c *snapshot.ConnectorConfigs) {
					flows.SetConfig(&c.Source, "source.consumer."+mm2.KeyIsolation, "read_committed")
				})
				ts, _ := x.Clusters[0].Topics.Get()
				ts[0].Partitions[0].LastStable = snapshot.KnownFact(int64(210))
			}
		}, finding.VerdictHealthy},
		{"the records behind were deleted", 20_000, 310, 315, 210, func(s *snapshot.Snapshot) {
			ts, _ := s.Clusters[0].Topics.Get()
			ts[0].Partitions[0].Start = snapshot.KnownFact(int64(310))
		}, finding.VerdictHealthy},
	} {
		t.Run(tc.name, func(t *testing.T) {
			first := workingFlow(t)
			setLogEnd(first, 0, tc.source0)
			s := laterSnapshot(t, first, tc.apart)
			setLogEnd(s, 0, tc.source1)
			setLogEnd(s, 1, tc.copy1)
			if tc.change != nil {
				tc.change(s)
			}
			r, asks := Run(s, Options{})
			if tc.want == stalledEarly {
				if r.Summary.Verdict != finding.VerdictUnknown || !r.HasStalledPartition() || strings.Contains(r.NotChecked[0].Why, "although") {
					t.Errorf("verdict %s, stands %v: %+v", r.Summary.Verdict, r.HasStalledPartition(), r.NotChecked)
				}
				return
			}
			if got := r.Summary.Verdict; got != tc.want && !(tc.want == finding.VerdictHealthy && got == finding.VerdictDegraded && !r.IsInconclusive()) {
				t.Errorf("verdict %s, want %s: %+v, %+v", got, tc.want, r.Findings, r.NotChecked)
			}
			if came := tc.source0 == 210 && tc.want == finding.VerdictUnknown; came != (len(asks) == 1 && asks[0].CompareWithFirstSnapshot && asks[0].AfterMs == 5000) {
				t.Errorf("asks %+v", asks)
			}
			if tc.want == finding.VerdictUnknown && (!r.IsInconclusive() || !strings.Contains(r.NotChecked[0].Why, "although 100 offsets")) {
				t.Errorf("incomplete %v, not checked %+v", r.IsInconclusive(), r.NotChecked)
			}
		})
	}
}

// Predicting that a group will be discovered, or that an offset will advance, is valid only if MirrorMaker 2 is running.
func TestPendingStatusRequiresRunningMM2(t *testing.T) {
	for _, tc := range []struct {
		name          string
		beat          int64 // age of the last heartbeat, ms; 0 for none
		has, not, fix string
		status        finding.PartitionState
	}{
		{"it works", 1000, "the group will appear on b within", "unknown whether MirrorMaker 2 is running", "Wait for one group refresh", finding.PartitionPending},
		{"silent for half a minute", 30_000, "not looking for new groups at present: MirrorMaker 2 has written no heartbeat for 30 s",
			"will appear", "Start MirrorMaker 2 again", finding.PartitionUnknown},
		{"nothing tells", 0, "unknown whether MirrorMaker 2 is running (its last activity was", "", "Wait for one group refresh", finding.PartitionPending},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := workingFlow(t)
			s.Flows[0].LastHeartbeat = snapshot.AbsentFact[int64]()
			if tc.beat > 0 {
				s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.TakenAt - tc.beat)
			}
			gs, _ := s.Clusters[0].Groups.Get()
			fresh := gs[0]
			fresh.ID = "fresh"
			gs[0].Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{{Topic: "orders", Offset: 201}}) // not translated yet
			s.Clusters[0].Groups = snapshot.KnownFact(append(gs, fresh))
			r, _ := Run(s, Options{})
			fd := find205(r)
			if fd == nil {
				t.Fatalf("no 205: %+v", r.Findings)
			}
			if !strings.Contains(fd.Cause, tc.has) || tc.not != "" && strings.Contains(fd.Cause, tc.not) || !strings.Contains(fd.Fixes[0].Text, tc.fix) {
				t.Errorf("%s\n%+v", fd.Cause, fd.Fixes)
			}
			for _, row := range r.Partitions {
				if row.Group == "billing" && row.Status.State != tc.status {
					t.Errorf("status %s, want %s (%s)", row.Status, tc.status, row.Note)
				}
			}
		})
	}
}

func find205(r *finding.Report) *finding.Finding {
	for i := range r.Findings {
		if r.Findings[i].Code == 205 {
			return &r.Findings[i]
		}
	}
	return nil
}

func TestWarningDoesNotExcuseThatNoGroupWasChecked(t *testing.T) {
	s := workingFlow(t)
	s.Clusters[0].Groups = snapshot.KnownFact([]snapshot.Group{})
	setRecurring(s, snapshot.LogError{Level: "ERROR", Text: "the disk is on fire", Exception: "IllegalStateException"})
	r, _ := Run(s, Options{})
	if r.MaxSeverity() != finding.Warning || r.Summary.ExpectedGroups != 0 || !r.IsInconclusive() {
		t.Errorf("%s with %d groups is conclusive: %s", r.MaxSeverity(), r.Summary.ExpectedGroups, r.Summary.Text)
	}
}
