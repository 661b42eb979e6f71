package engine

import (
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestOnlyWhatRunsNeedsACLs(t *testing.T) {
	mayOnlyReplicate := func(s *snapshot.Snapshot) {
		s.Flows[0].Principal.Target = "User:mm"
		s.Flows[0].CheckpointSummary = snapshot.AbsentFact[snapshot.CheckpointSummary]()
		secure(&s.Clusters[1], "mm ALL TOPIC *, mm ALL GROUP *, !mm WRITE TOPIC a.checkpoints.internal")
	}
	withoutSyncs := func(brokers string) func(*snapshot.Snapshot) {
		return func(s *snapshot.Snapshot) {
			s.Flows[0].Principal.Source, s.Clusters[0].Version = "User:mm", snapshot.KnownFact(brokers)
			s.Flows[0].Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{})
			secure(&s.Clusters[0], "mm ALL TOPIC *, mm ALL GROUP *")
		}
	}
	runCheckCases(t, 602, []checkCase{
		{name: "a checkpoint connector", change: mayOnlyReplicate, want: finding.Error, inCause: "a.checkpoints.internal"},
		{name: "none", change: func(s *snapshot.Snapshot) {
			mayOnlyReplicate(s)
			for _, configs := range []*snapshot.Fact[snapshot.ConnectorConfigs]{&s.Flows[0].FileConfig, &s.Flows[0].RunningConfig} {
				flows.EditFact(configs, func(c *snapshot.ConnectorConfigs) { c.Checkpoint = nil })
			}
		}},
		{name: "old brokers", change: withoutSyncs("2.7"), want: finding.Error, inCause: "IDEMPOTENT_WRITE on the cluster"},
		{name: "newer brokers", change: withoutSyncs("2.8")},
	})
}

func TestUnknownPrincipalIsADetailWithoutALogin(t *testing.T) {
	for login, isDetail := range map[string]bool{"": true, "User:ops": false} {
		s := workingFlow(t)
		for i := range s.Clusters {
			s.Clusters[i].Principal = login
			secure(&s.Clusters[i], "")
		}
		r := wantVerdict(t, "an authorizer", s, finding.VerdictHealthy)
		entries := slices.DeleteFunc(r.NotChecked, func(n finding.NotChecked) bool { return !strings.Contains(n.Why, "principal") })
		if len(entries) < 2 || slices.ContainsFunc(entries, func(n finding.NotChecked) bool { return n.IsDetail != isDetail }) {
			t.Errorf("login %q: %+v", login, entries)
		}
	}
}
