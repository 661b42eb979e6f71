package links_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/links"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing/internal/selection"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// The tests use MirrorMaker 2's default intervals of 60 s. A deadline is two of them and a margin, 125 s.

func TestRecords(t *testing.T) {
	checkLink(t, links.Records, mm2.V(3, 9, 1), []situation{
		{"all have arrived", links.Renewed, func(s *story) {}},
		{"under traffic", links.Waiting, func(s *story) { s.replicate(500).produce(500).wait(5) }},
		{"no progress for ten minutes", links.Late, func(s *story) { s.produce(500).wait(600) }},
		{"two snapshots 10 s apart without progress", links.Waiting, func(s *story) { s.replicate(500).produce(500).observe(10) }},
		{"two snapshots 15 s apart without progress", links.Late, func(s *story) { s.replicate(500).produce(500).observe(15) }},
		{"the source's log was not read", links.Unknown, func(s *story) { s.produce(500).withUnreadSourceLog() }},
	})
}

func TestOffsetSync(t *testing.T) {
	checkLink(t, links.OffsetSync, mm2.V(3, 9, 1), []situation{
		{"written with the records", links.Renewed, func(s *story) { s.replicate(500).consume(500) }},
		{"none", links.Late, func(s *story) { s.withoutSyncs() }},
		{"none, 120 s after a start", links.Waiting, func(s *story) { s.restart().wait(120).withoutSyncs() }},
		{"none, 130 s after a start", links.Late, func(s *story) { s.restart().wait(130).withoutSyncs() }},
		{"the topic was not read", links.Unknown, func(s *story) {
			s.editFlow(func(f *snapshot.Flow) { f.Syncs = snapshot.UnknownFact[snapshot.OffsetSyncSummary](nil) })
		}},
	})
}

func TestCheckpoint(t *testing.T) {
	checkLink(t, links.Checkpoint, mm2.V(3, 9, 1), []situation{
		{"the group advanced two rounds ago", links.Renewed, func(s *story) { s.replicate(500).consume(500).wait(120) }},
		{"the group has just advanced", links.Waiting, func(s *story) { s.replicate(500).consume(500).wait(5) }},
		{"overdue, but the group may have just resumed", links.Unknown, func(s *story) { s.stopCheckpoints().wait(600) }},
		{"still missing after 120 s", links.Unknown, func(s *story) { s.stopCheckpoints().wait(600).observe(120) }},
		{"still missing after 130 s", links.Late, func(s *story) { s.stopCheckpoints().wait(600).observe(130) }},
		{"overdue, 120 s after a start", links.Waiting, func(s *story) { s.stopCheckpoints().wait(600).restart().wait(120) }},
		{"overdue, 130 s after a start", links.Unknown, func(s *story) { s.stopCheckpoints().wait(600).restart().wait(130) }},
		{"the group is excluded", links.Off, func(s *story) { s.Props += "a->b.groups.exclude = billing\n" }},
	})
}

func TestCommit(t *testing.T) {
	checkLink(t, links.Commit, mm2.V(3, 9, 1), []situation{
		{"the checkpoint is committed", links.Renewed, func(s *story) {}},
		{"uncommitted for 120 s", links.Waiting, func(s *story) { s.stopCommits().wait(120) }},
		{"uncommitted for 130 s", links.Late, func(s *story) { s.stopCommits().wait(130) }},
		{"the task's start time is unknown", links.Unknown, func(s *story) { s.stopCommits().wait(600).withoutStartTimes() }},
		{"two snapshots need no start time", links.Late, func(s *story) { s.stopCommits().withoutStartTimes().observe(130) }},
		// A task gets 30 s to start, a round of checkpoints, and then the deadline.
		{"210 s after a start", links.Waiting, func(s *story) { s.stopCommits().wait(600).restart().wait(210) }},
		{"220 s after a start", links.Late, func(s *story) { s.stopCommits().wait(600).restart().wait(220) }},
		{"group offset sync is disabled", links.Off, func(s *story) { s.Props += "a->b.sync.group.offsets.enabled = false\n" }},
		{"the group has members on the target", links.Off, func(s *story) {
			s.Groups["billing"].State, s.Groups["billing"].Members = kafka.StateStable, 1
		}},
	})
}

// Up to 3.7.0, a task that starts does not commit the last checkpoint of a group that lags (KAFKA-15905).
func TestCommitOfCheckpointThatARestartForgot(t *testing.T) {
	forget := func(s *story) {
		s.stopCommits().replicate(500).restart()
		s.NoSync = false
		s.Groups["audit"].At[0] = 2000 // the task commits for this group, which has no lag
		s.wait(60)
	}
	checkLink(t, links.Commit, mm2.V(3, 6, 2), []situation{
		{"the group keeps its older offset", links.Off, forget},
		{"the group catches up", links.Renewed, func(s *story) { forget(s); s.consume(500).wait(60) }},
	})
	checkLink(t, links.Commit, mm2.V(3, 7, 1), []situation{{"the release has the fix", links.Renewed, forget}})
}

type situation struct {
	name string
	want links.State
	play func(*story)
}

// checkLink plays each situation in a healthy flow, and judges the link of the group billing.
func checkLink(t *testing.T, judge func(flow.GroupPartition) links.Link, version mm2.Version, situations []situation) {
	for _, c := range situations {
		t.Run(c.name, func(t *testing.T) {
			s := newStory(version)
			c.play(s)
			model := flow.NewModel(s.snapshot())
			selection.Apply(model)
			if got := judge(model.Flows[0].ResolveGroupPartition("billing", "orders", 0)); got.State != c.want {
				t.Errorf("got %s (%v), want %s", got.State, got.Lacking, c.want)
			}
		})
	}
}

// story is a simulated flow of one partition. It begins an hour after the start, when both groups have consumed its 1,000 records.
type story struct {
	*flows.Sim
	previous *snapshot.Snapshot
}

func newStory(version mm2.Version) *story {
	s := &story{Sim: flows.NewSim(version, 1, 0, []string{"audit", "billing"})}
	s.Run()
	s.Groups["audit"].At[0] = 1000
	return s.replicate(1000).consume(1000).wait(3600)
}

func (s *story) produce(records int) *story {
	s.Produce(s.Parts[0], records, 0)
	return s
}

func (s *story) replicate(records int) *story {
	s.produce(records).Replicate(s.Parts[0], records, false)
	return s
}

func (s *story) consume(records int) *story {
	s.Groups["billing"].At[0] += records
	return s
}

func (s *story) wait(seconds int) *story {
	for range seconds / 5 {
		s.Tick(5000)
	}
	return s
}

// observe takes a first snapshot, and waits for the second.
func (s *story) observe(seconds int) *story {
	s.previous = s.snapshot()
	return s.wait(seconds)
}

func (s *story) restart() *story {
	s.Run()
	return s
}

// stopCheckpoints leaves billing 500 records past its checkpoint.
func (s *story) stopCheckpoints() *story {
	s.NoEmit = true
	return s.replicate(500).consume(500)
}

// stopCommits ends as billing gets a checkpoint that is not committed.
func (s *story) stopCommits() *story {
	s.NoSync = true
	return s.replicate(500).consume(500).wait(60)
}

func (s *story) withoutSyncs() *story {
	return s.editFlow(func(f *snapshot.Flow) { f.Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{}) })
}

func (s *story) withUnreadSourceLog() {
	s.SnapshotHooks = append(s.SnapshotHooks, func(taken *snapshot.Snapshot) {
		flows.Small{Snapshot: taken}.Log(0, func(p *snapshot.Partition) { p.End = snapshot.UnknownFact[int64](nil) })
	})
}

// withoutStartTimes leaves the task states that Connect's REST API has.
func (s *story) withoutStartTimes() *story {
	return s.editFlow(func(f *snapshot.Flow) {
		f.CheckpointTaskStarts = snapshot.UnknownFact[[]int64](nil)
		flows.EditFact(&f.AssignedGroups, func(groups *snapshot.AssignedGroups) { groups.Time = 0 })
		for i := range f.Tasks.OrZero() {
			f.Tasks.OrZero()[i].Time = 0
		}
	})
}

func (s *story) editFlow(edit func(*snapshot.Flow)) *story {
	s.SnapshotHooks = append(s.SnapshotHooks, func(taken *snapshot.Snapshot) { edit(&taken.Flows[0]) })
	return s
}

// snapshot adds what __consumer_offsets shows on the target: no offset of billing was removed, and none was committed lately.
func (s *story) snapshot() *snapshot.Snapshot {
	taken := s.Collect(func() {})
	taken.Previous = s.previous
	billing := &taken.Clusters[1].Groups.OrZero()[1]
	billing.RemovedOffsets = snapshot.KnownFact([]snapshot.OffsetTombstone{})
	billing.Offsets.OrZero()[0].Time = billing.StateSince
	return taken
}
