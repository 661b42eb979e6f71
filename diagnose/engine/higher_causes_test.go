package engine

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// withCheckpointRound gives billing and 199 other groups a checkpoint each. The first is ageMs old, and billing needs a new one.
func withCheckpointRound(t *testing.T, msPerGroup, ageMs int64) *snapshot.Snapshot {
	s := workingFlow(t)
	editConfigs(&s.Flows[0], func(c *snapshot.ConnectorConfigs) {
		flows.SetConfig(&c.Checkpoint, mm2.KeyEmitCheckpointsInterval, "10")
	})
	hasOffsets(clusterA, offsetIn("orders", 210, 0))(s)
	flows.EditFact(&s.Flows[0].CheckpointSummary, func(c *snapshot.CheckpointSummary) {
		c.Newest[0].Time = s.TakenAt - ageMs
		for i := int64(1); i < 200; i++ {
			next := c.Newest[0]
			next.Group, next.Offset, next.Time = fmt.Sprintf("g%03d", i), i, next.Time+i*msPerGroup
			c.Newest, c.LastRecordTime = append(c.Newest, next), next.Time
		}
	})
	isNamed(s)
	return s
}

func TestSlowCheckpointTask(t *testing.T) {
	r := wantVerdict(t, "slow", withCheckpointRound(t, 200, 80_000), finding.VerdictHealthy)
	if slow := flows.FindingOf(r, "MM2D-610"); slow == nil || !strings.Contains(slow.Notice, "its round over 200 groups takes 49 s") {
		t.Errorf("the finding is %+v", slow)
	}
	staggered := withCheckpointRound(t, 1250, 250_000)
	flows.EditFact(&staggered.Flows[0].AssignedGroups, func(a *snapshot.AssignedGroups) { a.Tasks = 8 })
	for name, s := range map[string]*snapshot.Snapshot{
		"eight fast tasks":   staggered,
		"fast, then stopped": withCheckpointRound(t, 2, 80_000),
		"slow, then stopped": withCheckpointRound(t, 200, 200_000),
	} {
		if r := wantVerdict(t, name, s, finding.VerdictUnknown); flows.FindingOf(r, "MM2D-610") != nil {
			t.Errorf("%s is called slow", name)
		}
	}
}

func TestGroupThatHarmsOthersIsNamed(t *testing.T) {
	stuck := func(version string) *snapshot.Snapshot {
		s := workingFlow(t)
		s.MM2Version = version
		isNamed(s)
		hasOffsets(clusterA, offsetIn("orders", 210, 0))(s)
		checkpoint := &s.Flows[0].CheckpointSummary.OrZero().Newest[0]
		checkpoint.Upstream, checkpoint.Downstream = 210, 201
		flows.EditFact(&s.Flows[0].AssignedGroups, func(a *snapshot.AssignedGroups) { a.Groups = append(a.Groups, "legacy") })
		for cluster, commit := range []snapshot.CommittedOffset{offsetIn("orders", 5, 0), offsetIn("a.orders", -1, -1)} {
			legacy := *billingGroup(s, cluster)
			legacy.ID, legacy.Offsets = "legacy", snapshot.KnownFact([]snapshot.CommittedOffset{commit})
			flows.EditFact(&s.Clusters[cluster].Groups, func(groups *[]snapshot.Group) { *groups = append(*groups, legacy) })
		}
		return s
	}
	for version, isAffected := range map[string]bool{"3.5.1": true, "3.9.1": false} {
		for _, isObserved := range []bool{false, true} {
			s := stuck(version)
			if isObserved {
				s.Previous = stuck(version)
				shiftClock(s.Previous, -5*flows.Minute)
				s.Previous.Flows[0].LastHeartbeat = snapshot.KnownFact(s.Previous.TakenAt - 1000)
			}
			r, rechecks := Run(s, Options{WaitsForCheckpoints: true})
			shown := r.Summary.Suspect
			if r.MaxSeverity() > finding.Info {
				shown = r.Findings[0].Cause + r.Findings[0].Suspect
			}
			asksForOthers := slices.ContainsFunc(rechecks, func(a flow.RecheckRequest) bool { return a.NeedsAllGroups })
			if strings.Contains(shown, "group legacy has a negative offset on b") != isAffected || asksForOthers != isAffected {
				t.Errorf("%s, observed: %v: %q, asks for the other groups: %v", version, isObserved, shown, asksForOthers)
			}
		}
	}
}
