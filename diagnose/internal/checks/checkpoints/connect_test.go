package checkpoints

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// flowOf returns a flow in the given mode with no facts other than those that change sets.
func flowOf(mode string, change func(*snapshot.Flow)) *flow.Flow {
	f := snapshot.Flow{Source: "a", Target: "b", Mode: mm2.DeploymentMode(mode), File: "f"}
	change(&f)
	return flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{f}}).Flows[0]
}

func TestFixPointsWorkerAtTargetInEachMode(t *testing.T) {
	for _, tc := range []struct{ mode, api, fixMode, want string }{
		{"connect", "", "connect", `-X PUT -H 'Content-Type: application/json' -d @- "${CONNECT_URL:?}"/connectors/MirrorSourceConnector/config`},
		{"discovered", "", "connect", `-X PUT -H 'Content-Type: application/json' -d @- "${CONNECT_URL:?}"/connectors/MirrorSourceConnector/config`},
		{"strimzi", "v1beta2", "strimzi", `{"op":"add","path":"/spec/connectCluster","value":"b"}`},
		{"strimzi", "v1", "strimzi", `{"op":"add","path":"/spec/target/bootstrapServers","value":""}`},
		{"msk-connect", "", "msk-connect", `aws kafkaconnect delete-connector`},
	} {
		f := flowOf(tc.mode, func(f *snapshot.Flow) {
			if tc.api != "" {
				f.Resource = &snapshot.StrimziResource{APIVersion: "kafka.strimzi.io/" + tc.api, Name: "to-b"}
			}
		})
		fix := repair.RenderFixes(f, nil, misplacedWorker{flow: f}.Fixes(check.MergedFinding{Flow: f}))[0]
		if string(fix.Mode) != tc.fixMode || !strings.Contains(fix.Steps[0].Command, tc.want) {
			t.Errorf("%s %s: %s: %s", tc.mode, tc.api, fix.Mode, fix.Steps[0].Command)
		}
	}
}
