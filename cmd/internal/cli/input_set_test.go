package cli

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/secret"
	"github.com/mm2doctor/mm2doctor/internal/settingsfile"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestArgumentsNameTheDeploymentOfTheSettings(t *testing.T) {
	for _, c := range []struct {
		settings, files, namespace string
		want                       bool
	}{
		{"inputs: [worker.properties, a.json]", "./a.json", "", true},
		{"inputs: [to-b.yaml]", "to-b.yaml to-b-return.yaml", "", true},
		{"inputs: [worker.properties, a.json]", "worker.properties other.json", "", false},
		{"inputs: [mm2.properties]", "test/mm2.properties", "", false},
		{"inputs: [kmm2/to-b]\nnamespace: prod", "kmm2/to-b", "prod", true},
		{"inputs: [kmm2/to-b]\nnamespace: prod", "kmm2/to-b", "", false},
	} {
		settings, err := settingsfile.Parse(SettingsFile, []byte(c.settings))
		if err != nil {
			t.Fatal(err)
		}
		var given ConnectionFlags
		given.Files, given.Kubernetes.Namespace = strings.Fields(c.files), c.namespace
		if got := given.namesDeploymentOf(settings); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestOnlyAnExportedResourceNeedsNoWorker(t *testing.T) {
	var given ConnectionFlags
	given.ConnectURL = []secret.URL{secret.ParseURL("http://worker:8083")}
	if given.NeedsRemoteConfiguration([]snapshot.Flow{{Resource: &snapshot.StrimziResource{Name: "to-b"}}}) {
		t.Error("an exported resource needs the worker")
	}
	if !given.NeedsRemoteConfiguration([]snapshot.Flow{{}}) {
		t.Error("a flow that only the worker knows does not need it")
	}
}
