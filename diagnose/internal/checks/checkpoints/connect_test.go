package checkpoints

import (
	"slices"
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

func TestWorkerOnSourceNeverDeletesAnOriginal(t *testing.T) {
	const deletion = "once nothing consumes them, delete the replicas that the worker has written to a: a.orders"
	for policy, keepsNames := range map[string]bool{mm2.DefaultPolicyClass: false, mm2.IdentityPolicyClass: true} {
		settings := []snapshot.ConfigEntry{{Key: mm2.KeyPolicyClass, Value: policy}, {Key: mm2.KeyTopics, Value: "orders"}}
		topics := []snapshot.Topic{{Name: "a.invoices"}, {Name: "a.orders"}, {Name: "orders"}}
		f := flow.NewModel(&snapshot.Snapshot{
			Clusters: []snapshot.Cluster{{Alias: "a", Topics: snapshot.KnownFact(topics)}, {Alias: "b"}},
			Flows: []snapshot.Flow{{
				Source: "a", Target: "b", Mode: mm2.ModeConnect, WorkerVersion: "3.9.1", Policy: snapshot.Policy{Class: policy, Separator: "."},
				RunningConfig: snapshot.KnownFact(snapshot.ConnectorConfigs{Enabled: true, Source: settings, Checkpoint: settings}),
			}},
		}).Flows[0]
		problem := misplacedWorker{flow: f, isClusterKnown: true, alias: "a"}
		var deletions []string
		for _, step := range repair.RenderFixes(f, nil, problem.Fixes(check.MergedFinding{Flow: f}))[0].Steps {
			if strings.Contains(step.Text, "delete") && !strings.HasPrefix(step.Text, "delete the nested topics") {
				deletions = append(deletions, step.Text)
			}
		}
		if keepsNames && len(deletions) > 0 || !keepsNames && !slices.Equal(deletions, []string{deletion}) {
			t.Errorf("%s: the deletions are %q", policy, deletions)
		}
		if cause := problem.Finding().Cause; strings.Contains(cause, "fill with duplicates") != keepsNames {
			t.Errorf("%s: %s", policy, cause)
		}
	}
}
