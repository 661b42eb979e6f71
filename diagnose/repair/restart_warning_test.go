package repair

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestRestartSaysThatItLosesOffsetSyncs(t *testing.T) {
	const loss = "restart may freeze the checkpoints of lagging groups"
	const source, checkpoint = flow.SourceConnectorClass, flow.CheckpointConnectorClass
	enableSync := ConfigStep{[]string{checkpoint}, []snapshot.NameValue{{Name: mm2.KeySyncGroupOffsetsEnabled, Value: "true"}}}
	for _, tc := range []struct {
		name, version string
		mode          mm2.DeploymentMode
		commit        int64
		steps         []Step
		want          string
	}{
		{"a new setting", "3.6.2", mm2.ModeDedicated, 50, []Step{enableSync}, " The " + loss + " (KAFKA-15905)."},
		{"a new setting on Connect", "3.4.1", mm2.ModeConnect, 50, []Step{enableSync}, " The " + loss + " (KAFKA-15905)."},
		{"the whole process", "3.7.0", mm2.ModeDedicated, 50, []Step{RestartStep{source}}, " The " + loss + " (KAFKA-15905)."},
		{"an unknown release", "", mm2.ModeDedicated, 50, []Step{enableSync}, " Before 3.7.1, a " + loss + "."},
		{"a fixed release", "3.7.1", mm2.ModeDedicated, 50, []Step{enableSync}, ""},
		{"a release that keeps one offset sync anyway", "3.3.2", mm2.ModeDedicated, 50, []Step{enableSync}, ""},
		{"no group lags", "3.6.2", mm2.ModeDedicated, 200, []Step{enableSync}, ""},
		{"another connector", "3.6.2", mm2.ModeConnect, 50, []Step{RestartStep{source}}, ""},
		{"only a stop", "3.6.2", mm2.ModeDedicated, 50, []Step{StopStep{checkpoint}}, ""},
		{"an upgrade", "3.6.2", mm2.ModeDedicated, 50, []Step{UpgradeStep(mm2.RecommendedRelease), enableSync}, ""},
	} {
		f := estate(tc.mode, func(s *snapshot.Snapshot, f *snapshot.Flow) {
			s.MM2Version = tc.version
			syncs := snapshot.PartitionSyncs{Topic: "orders", Count: 2, Newest: snapshot.Sync{Upstream: 200, Downstream: 200}}
			f.Syncs = snapshot.KnownFact(snapshot.OffsetSyncSummary{Partitions: []snapshot.PartitionSyncs{syncs}})
			newest := snapshot.Checkpoint{Group: "nightly", Topic: "orders", Upstream: tc.commit, Downstream: 1}
			f.CheckpointSummary = snapshot.KnownFact(snapshot.CheckpointSummary{Newest: []snapshot.Checkpoint{newest}})
		})
		f.GroupPatterns, _ = flow.CompilePatterns([]string{"billing"}) // the restart also hits a group that --group leaves out
		if got := try(f, tc.steps...).Text; got != "Do it."+tc.want {
			t.Errorf("%s: %q", tc.name, got)
		}
	}
}
