package collect

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/conf"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestResourceOwner(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1
kind: KafkaMirrorMaker2
spec:
  target: {alias: b, bootstrapServers: "b:9092"}
  mirrors: [{source: {alias: a, bootstrapServers: "a:9092"}, sourceConnector: {}}]
metadata: `
	for want, cases := range map[snapshot.ResourceOwner][]string{
		"": {
			`{name: to-b}`,
			`{labels: [helm.sh/chart], annotations: {not.helm.sh/chart: x}}`,
			`{labels: {app.kubernetes.io/instance: x, app.kubernetes.io/managed-by: terraform}}`,
			`{labels: {app.kubernetes.io/instance: x}, managedFields: [{manager: kubectl-create}]}`,
		},
		snapshot.OwnerArgoCD: {
			`{annotations: {argocd.argoproj.io/tracking-id: x}, labels: {helm.sh/chart: x}}`,
			`{labels: {app.kubernetes.io/instance: x}}`,
			`{managedFields: [{manager: kubectl-patch}, {manager: argocd-controller}]}`,
		},
		snapshot.OwnerFlux: {
			`{labels: {kustomize.toolkit.fluxcd.io/name: x}}`,
			`{labels: {helm.toolkit.fluxcd.io/name: x, app.kubernetes.io/managed-by: Helm}}`,
			`{managedFields: [{manager: kustomize-controller}]}`,
		},
		snapshot.OwnerHelm: {
			`{annotations: {meta.helm.sh/release-name: x}}`,
			`{labels: {app.kubernetes.io/instance: x, app.kubernetes.io/managed-by: Helm}}`,
		},
	} {
		for _, metadata := range cases {
			parsed, err := conf.ParseStrimzi("mm2.yaml", []byte(resource+metadata), mm2.Version{})
			if err != nil {
				t.Fatal(err)
			}
			if got := FlowFromConfig(parsed[0].Flows[0], "mm2.yaml").Resource.Owner; got != want {
				t.Errorf("%s: %q, want %q", metadata, got, want)
			}
		}
	}
}
