package cmd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

func TestInvalidConnectURLIsUsageError(t *testing.T) {
	for _, u := range []string{"", "127.0.0.1:8083", "connect:8083", "foo://127.0.0.1:8083", "http://", "http://%zz"} {
		if exitCode, _, errs := run("diagnose", "--connect-url", u); exitCode != exit.Usage || !strings.Contains(errs, "use http://HOST:8083") {
			t.Errorf("%q: exit %d, %s", u, exitCode, errs)
		}
	}
}

// An unknown flow and an invalid pattern are usage errors for a snapshot file, as they are for live clusters.
func TestScopeFlagsAreValidatedForSnapshots(t *testing.T) {
	bundle := filepath.Join("..", "fixtures", "expected", "codes", "MM2D-302", "near.json")
	for _, tt := range []struct {
		args     []string
		exitCode int
		want     string
	}{
		{[]string{"--flow", "a:b"}, exit.OK, "HEALTHY"},
		{[]string{"--flow", "x:y"}, exit.Usage, "there is no flow x:y"},
		{[]string{"--flow", "x:y", "--flow", "a:b"}, exit.Usage, "Use --flow a:b"},
		{[]string{"--group", "/(/"}, exit.Usage, "--group: "},
		{[]string{"--topic", "/(/"}, exit.Usage, "--topic: "},
		{[]string{"--group", ""}, exit.Usage, "matches nothing"},
	} {
		exitCode, out, errs := run(append([]string{"diagnose", bundle}, tt.args...)...)
		if text := strings.Join(strings.Fields(out+errs), " "); exitCode != tt.exitCode || !strings.Contains(text, tt.want) {
			t.Errorf("%q: exit %d, %s", tt.args, exitCode, text)
		}
	}
}

// startConnectWorker serves the connectors of a demo's flow to admin:hunter2, and returns the worker's address.
func startConnectWorker(t *testing.T, pair *demo.ClusterPair) string {
	const converter = "org.apache.kafka.connect.converters.ByteArrayConverter"
	connectors := map[string]any{}
	for _, class := range []string{"MirrorSourceConnector", "MirrorCheckpointConnector"} {
		config := map[string]string{"connector.class": class, "source.cluster.alias": "a", "target.cluster.alias": "b",
			"source.cluster.bootstrap.servers": pair.SourceAddrs[0], "target.cluster.bootstrap.servers": pair.TargetAddrs[0],
			"topics": "orders,payments,profiles,alerts,audit", "source.consumer.isolation.level": "read_committed",
			"sync.group.offsets.enabled": "true", "key.converter": converter, "value.converter": converter}
		connectors[class] = map[string]any{"info": map[string]any{"config": config},
			"status": json.RawMessage(`{"connector": {"state": "RUNNING"}, "tasks": [{"id": 0, "state": "RUNNING"}]}`)}
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch user, password, _ := r.BasicAuth(); {
		case user != "admin" || password != "hunter2":
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/":
			fmt.Fprint(w, `{"version": "3.9.1"}`)
		case r.URL.Path == "/connectors" && r.URL.RawQuery == "":
			fmt.Fprint(w, `["MirrorSourceConnector", "MirrorCheckpointConnector"]`)
		case r.URL.Path == "/connectors":
			_ = json.NewEncoder(w).Encode(connectors)
		default:
			w.WriteHeader(http.StatusNotImplemented)
		}
	}))
	t.Cleanup(worker.Close)
	return worker.Listener.Addr().String()
}

func TestConnectPasswordIsNeitherPrintedNorStored(t *testing.T) {
	pair := program.StartDemoClusters(t, "healthy", false)
	t.Chdir(t.TempDir())
	addr := startConnectWorker(t, pair)
	for _, command := range []string{
		"translate", "translate -o markdown", "cutover check --group app-00 --accept shared-topics",
		"cutover run w --group app-00 --accept shared-topics --yes --quiet-period 40ms", "follow --once --yes",
	} {
		_, out, errs := run(append(strings.Fields(command), "--connect-url", "http://admin:hunter2@"+addr)...)
		want := `--connect-url http://admin:"${CONNECT_PASSWORD:?}"@` + addr
		if text := out + errs; strings.Contains(text, "hunter2") || !strings.Contains(text, want) {
			t.Errorf("%s: want %s and no password in:\n%s", command, want, text)
		}
	}
	page, err := os.ReadFile(filepath.Join("mm2doctor-cutover", "w.html"))
	if err != nil || strings.Contains(string(page), "hunter2") || !strings.Contains(string(page), "${CONNECT_PASSWORD:?}") {
		t.Errorf("the report has the password, or lacks the variable: %v", err)
	}
}
