package operations

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/expected/plans"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// TestStepsPerDeploymentMode: each MM2Action becomes the steps for that mode; actions that do not depend on the mode keep the plan's steps.
func TestStepsPerDeploymentMode(t *testing.T) {
	for _, c := range []struct {
		mode string
		want map[plan.MM2Action]string
	}{
		{"dedicated", map[plan.MM2Action]string{plan.CaptureSnapshot: "mm2doctor capture", plan.StopGroupOffsetSync: "stop MirrorMaker 2", plan.StartGroupOffsetSync: "start MirrorMaker 2", plan.RestartGroupOffsetSync: "restart MirrorMaker 2", plan.StopAllConnectors: "stop MirrorMaker 2",
			plan.DeleteCheckpoints: "--delete --if-exists --topic 'a[.]checkpoints[.]internal'", plan.DeleteOffsetSyncs: "--delete --if-exists --topic 'mm2-offset-syncs[.]b[.]internal'", plan.ApplyPlan: "", plan.ApplySavedPlan: "", plan.KeepMM2Stopped: "", plan.UpgradeMM2OrWait: ""}},
		{"connect", map[plan.MM2Action]string{plan.StopGroupOffsetSync: "/connectors/cp/stop", plan.StartGroupOffsetSync: "/connectors/cp/resume", plan.RestartGroupOffsetSync: "/connectors/cp/restart", plan.StopAllConnectors: "/connectors/src/stop", plan.StartAllConnectors: "/connectors/src/resume"}},
	} {
		s := plans.Base()
		f := &s.Flows[0]
		f.Mode, f.ConnectURL, f.SourceConnector, f.CheckpointConnector, f.WorkerVersion = mm2.DeploymentMode(c.mode), "http://c:8083", "src", "cp", "3.9.1"
		do := stepsFor(flow.NewModel(s).Flows[0])
		for x, want := range c.want {
			var got []string
			for _, s := range do(x) {
				got = append(got, s.Text, s.Command)
			}
			if text := strings.Join(got, "; "); (text == "") != (want == "") || !strings.Contains(text, want) {
				t.Errorf("%s, %q: %s, want %s", c.mode, x, text, want)
			}
		}
	}
}
