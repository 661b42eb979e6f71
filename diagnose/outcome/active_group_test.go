package outcome_test

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/outcome"
	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// A standby consumer has joined the group on b and paused. The group is at 80 of 100 records on a.
func TestMembersWithoutACommitLeaveTheGroupWithoutAnOffset(t *testing.T) {
	for _, onSource := range []kafka.GroupState{kafka.StateStable, kafka.StateEmpty} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		s.Group(0, func(g *snapshot.Group) { g.State = snapshot.KnownFact(onSource) })
		s.Group(1, func(g *snapshot.Group) {
			g.State, g.Offsets = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.CommittedOffset{})
		})
		model := flow.NewModel(s.Snapshot)
		standing.SelectGroups(model)
		got := outcome.Predict(model.Flows[0].GroupPartitions[0])
		if got.Outcome != finding.OutcomeNoOffset || got.SkippedIfLatest == nil || *got.SkippedIfLatest.Max != 20 {
			t.Errorf("%s on a: got %s, and %v skipped with latest", onSource, got.Outcome, got.SkippedIfLatest)
		}
	}
}

// Nothing says where such a group would start if the target's log is unknown.
func TestMembersWithoutACommitDoNotResumeInAnUnreadPartition(t *testing.T) {
	s := flows.NewSmall(t, mm2.V(3, 9, 1))
	s.Group(1, func(g *snapshot.Group) {
		g.State, g.Offsets = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.CommittedOffset{})
	})
	s.Log(1, func(p *snapshot.Partition) { p.End = snapshot.UnknownFact[int64](snapshot.Undetermined("not read")) })
	model := flow.NewModel(s.Snapshot)
	standing.SelectGroups(model)
	if got := outcome.Predict(model.Flows[0].GroupPartitions[0]); got.Outcome != finding.OutcomeUnknown {
		t.Errorf("got %s", got.Outcome)
	}
}

func TestMembersWithoutACommitHaveNoOffsetWhateverTheCheckpoints(t *testing.T) {
	for name, checkpoints := range map[string]snapshot.Fact[snapshot.CheckpointSummary]{
		"none":   snapshot.KnownFact(snapshot.CheckpointSummary{}),
		"unread": snapshot.UnknownFact[snapshot.CheckpointSummary](snapshot.Undetermined("not read")),
	} {
		s := flows.NewSmall(t, mm2.V(3, 9, 1))
		s.Group(1, func(g *snapshot.Group) {
			g.State, g.Offsets = snapshot.KnownFact(kafka.StateStable), snapshot.KnownFact([]snapshot.CommittedOffset{})
		})
		s.Flows[0].CheckpointSummary = checkpoints
		model := flow.NewModel(s.Snapshot)
		standing.SelectGroups(model)
		if got := outcome.Predict(model.Flows[0].GroupPartitions[0]); got.Outcome != finding.OutcomeNoOffset {
			t.Errorf("%s: got %s", name, got.Outcome)
		}
	}
}
