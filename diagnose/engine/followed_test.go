package engine

import (
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow/offsetbounds"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// followedGroup is at offset 80 on the source, and so is its checkpoint. Group offset sync is off.
func followedGroup(t *testing.T, onTarget int64) flows.Small {
	s := flows.NewSmall(t, mm2.V(3, 9, 1))
	s.SyncOff()
	s.Commit(1, func(o *snapshot.CommittedOffset) { o.Offset = onTarget })
	return s
}

func saveOffset(s flows.Small, offset int64) *snapshot.SavedOffset {
	s.Flows = slices.Clone(s.Flows)
	f := &s.Flows[0]
	f.StateWrittenAt = s.StartedAt - 1000
	f.SavedOffsets = []snapshot.SavedOffset{{Group: "billing", Topic: "orders", SourceOffset: offset, TargetOffset: offset,
		IsExact: true, EvidenceLevel: "assumed", Assumptions: "origins-deleted", Time: f.StateWrittenAt}}
	return &f.SavedOffsets[0]
}

func TestOffsetsThatKeepUpWithAStateFile(t *testing.T) {
	for name, tc := range map[string]struct {
		arrange               func(flows.Small)
		isHealthy, isUnsynced bool
	}{
		"reached":           {func(s flows.Small) { saveOffset(s, 70) }, true, false},
		"one round behind":  {func(s flows.Small) { saveOffset(s, 80).PreviousTargetOffset = new(int64(70)) }, true, false},
		"two rounds behind": {func(s flows.Small) { saveOffset(s, 80).PreviousTargetOffset = new(int64(71)) }, false, true},
		"reached long ago":  {func(s flows.Small) { saveOffset(s, 80); saveOffset(s.AddPrevious(240_000), 70) }, false, true},
		"no file":           {func(flows.Small) {}, false, true},
		"stale":             {func(s flows.Small) { saveOffset(s, 70).Time -= offsetbounds.CurrentSavedMs }, false, true},
		"another partition": {func(s flows.Small) { saveOffset(s, 70).Partition = 1 }, false, true},
		"suspect":           {func(s flows.Small) { saveOffset(s, 70).Assumptions = "unknown-producer" }, false, true},
		"rewound since":     {func(s flows.Small) { saveOffset(s, 70).SourceOffset = 81 }, false, true},
		"held":              {func(s flows.Small) { saveOffset(s, 70).MaxDuplicates = 6 }, false, false},
	} {
		s := followedGroup(t, 70)
		s.Scope.MaxDuplicates = 5
		tc.arrange(s)
		r, _ := Run(s.Snapshot, Options{})
		isUnsynced := slices.ContainsFunc(r.Findings, func(f finding.Finding) bool { return f.Code == codes.GroupOffsetSyncDisabled })
		if (r.Summary.Verdict == finding.VerdictHealthy) != tc.isHealthy || isUnsynced != tc.isUnsynced {
			t.Errorf("%s: %s, MM2D-301 %t: %s", name, r.Summary.Verdict, isUnsynced, r.Summary.Text)
		}
	}
}

func TestAStateFileConfirmsNoOffsetAboveItsOwn(t *testing.T) {
	for onTarget, want := range map[int64]finding.FailoverOutcome{80: finding.OutcomeResumes, 81: finding.OutcomeUnknown} {
		s := followedGroup(t, onTarget)
		s.Checkpoint(func(c *snapshot.Checkpoint) { c.Downstream = 1 })
		saveOffset(s, 80)
		if r, _ := Run(s.Snapshot, Options{}); r.Summary.Outcome != want {
			t.Errorf("at %d: %s, want %s: %s", onTarget, r.Summary.Outcome, want, r.Summary.Text)
		}
	}
}

func TestFollowGetsTimeForItsCommit(t *testing.T) {
	s := followedGroup(t, 70)
	saveOffset(s, 80)
	if _, rechecks := Run(s.Snapshot, Options{}); len(rechecks) != 1 || rechecks[0].AfterMs != 5000 {
		t.Errorf("rechecks: %+v", rechecks)
	}
}

func TestOnlyCompactionExplainsASavedOffsetAboveAnOffsetSync(t *testing.T) {
	for policy, isHealthy := range map[string]bool{"compact": true, "delete": false} {
		s := followedGroup(t, 95)
		for _, c := range s.Clusters {
			c.Topics.OrZero()[0].Config = snapshot.KnownFact([]snapshot.ConfigEntry{{Key: "cleanup.policy", Value: policy}})
		}
		syncs := &s.Flows[0].Syncs.OrZero().Partitions[0]
		syncs.Newest.Upstream, syncs.Newest.Downstream = 90, 90
		saveOffset(s, 80).TargetOffset = 95
		if r, _ := Run(s.Snapshot, Options{}); (r.Summary.Verdict == finding.VerdictHealthy) != isHealthy {
			t.Errorf("%s: %s: %s", policy, r.Summary.Verdict, r.Summary.Text)
		}
	}
}

func TestNewGroupGetsOneRoundForItsFirstOffset(t *testing.T) {
	withoutOffsets := func(g *snapshot.Group) { g.Offsets = snapshot.KnownFact([]snapshot.CommittedOffset{}) }
	for name, tc := range map[string]struct {
		isNew, hasStateFile bool
		want                finding.FailoverOutcome
	}{
		"new":             {true, true, finding.OutcomePending},
		"seen before":     {false, true, finding.OutcomeNoOffset},
		"without service": {true, false, finding.OutcomeNoOffset},
	} {
		s := followedGroup(t, 70)
		s.Group(1, withoutOffsets)
		if before := s.AddPrevious(30_000); tc.isNew {
			before.Group(0, withoutOffsets)
		}
		if tc.hasStateFile {
			saveOffset(s, 80)
		}
		r, _ := Run(s.Snapshot, Options{})
		isUnsynced := severityOfCode(r, codes.GroupOffsetSyncDisabled) >= finding.Warning
		if r.Groups[0].Outcome != tc.want || isUnsynced != (tc.want == finding.OutcomeNoOffset) {
			t.Errorf("%s: %s, MM2D-301 is reported: %t: %s", name, r.Groups[0].Outcome, isUnsynced, r.Summary.Text)
		}
	}
}
