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

	"github.com/mm2doctor/mm2doctor/internal/demo"
)

func TestInvalidConnectURLIsUsageError(t *testing.T) {
	for _, u := range []string{"", "127.0.0.1:8083", "connect:8083", "foo://127.0.0.1:8083", "http://", "http://%zz"} {
		if exit, _, errs := run("diagnose", "--connect-url", u); exit != exitUsage || !strings.Contains(errs, "use http://HOST:8083") {
			t.Errorf("%q: exit %d, %s", u, exit, errs)
		}
	}
}

// An unknown flow and an invalid pattern are usage errors for a snapshot file, as they are for live clusters.
func TestScopeFlagsAreValidatedForSnapshots(t *testing.T) {
	bundle := filepath.Join("..", "fixtures", "codes", "MM2D-302", "near.json")
	for _, tt := range []struct {
		args []string
		exit int
		want string
	}{
		{[]string{"--flow", "a:b"}, exitOK, "HEALTHY"},
		{[]string{"--flow", "x:y"}, exitUsage, "there is no flow x:y"},
		{[]string{"--flow", "x:y", "--flow", "a:b"}, exitUsage, "Use --flow a:b"},
		{[]string{"--group", "/(/"}, exitUsage, "--group: "},
		{[]string{"--topic", "/(/"}, exitUsage, "--topic: "},
		{[]string{"--group", ""}, exitUsage, "matches nothing"},
	} {
		exit, out, errs := run(append([]string{"diagnose", bundle}, tt.args...)...)
		if text := strings.Join(strings.Fields(out+errs), " "); exit != tt.exit || !strings.Contains(text, tt.want) {
			t.Errorf("%q: exit %d, %s", tt.args, exit, text)
		}
	}
}

func TestShellLineReplacesPasswords(t *testing.T) {
	const variable = `"${CONNECT_PASSWORD:?}"`
	for arg, want := range map[string]string{
		"http://admin:hunter2@c:8083":               "http://admin:" + variable + "@c:8083",
		"HTTPS://me@corp:a@b:c%2F@[::1]:8443/path":  "HTTPS://me@corp:" + variable + "'@[::1]:8443/path'",
		"--connect-url=http://admin:hunter2@c:8083": "--connect-url=http://admin:" + variable + "@c:8083",
		"http://admin@c:8083":                       "http://admin@c:8083",
		"http://c:8083":                             "http://c:8083",
	} {
		if got := shellLine([]string{arg}); got != want {
			t.Errorf("%s: got %s, want %s", arg, got, want)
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
	pair, err := demo.StartScenario(t.Context(), "healthy", false)
	if err != nil {
		t.Fatal(err)
	}
	defer pair.Close()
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
