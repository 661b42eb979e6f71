package cmd

import (
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// capturedFlow runs capture in the directory of the inputs, and returns the first flow of its snapshot.
func capturedFlow(t *testing.T, in markedInputs, args, stdin string) *flow.Flow {
	file := filepath.Join(t.TempDir(), "snapshot.json")
	c := in.command(t, in.dir, "capture FILE "+args)
	c.Args[slices.Index(c.Args, "FILE")] = file // its path may contain a space
	c.Stdin = strings.NewReader(stdin)
	screen, _ := c.CombinedOutput()
	var s snapshot.Snapshot
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &s) != nil || len(s.Flows) == 0 {
		t.Fatalf("%s: no flow was captured: %s", args, screen)
	}
	return flow.NewModel(&s).Flows[0]
}

func TestFixesRepeatTheInputsOfTheRun(t *testing.T) {
	t.Parallel()
	in := newMarkedInputs(t)
	config, err := os.ReadFile(filepath.Join(in.dir, "mm2.properties"))
	if err != nil {
		t.Fatal(err)
	}
	const flags = " --source-config client.properties --resolve x:1=y:2 --resolve-secrets"
	const variable = `"${MM2_CONFIG:?save the configuration in a file, and set this to its name}"`
	const repeated = " --resolve x:1=y:2 --resolve-secrets --source-config client.properties"
	for args, want := range map[string]string{
		"source.json checkpoint.json mm2.log" + flags: "source.json checkpoint.json mm2.log" + repeated,
		"--offline mm2.properties ticket.txt":         "mm2.properties",
		"--offline - mm2.log":                         variable + " mm2.log",
	} {
		if got := repair.MM2DoctorInputArgs(capturedFlow(t, in, args, string(config))); got != want {
			t.Errorf("%s:\n got %s\nwant %s", args, got, want)
		}
	}
	if f := capturedFlow(t, in, "--offline mm2.properties ticket.txt --anonymize", ""); f.Model.Snap.Inputs != nil {
		t.Errorf("an anonymized snapshot has the inputs %+v", f.Model.Snap.Inputs)
	}
}

// The worker is behind a proxy with a path, a private CA and a password that a URL would have to escape.
func TestPrintedCommandsReachASecuredWorker(t *testing.T) {
	t.Parallel()
	host.Need(t, host.Shell("curl"))
	const password = "MARKED/#?@%"
	in := newMarkedInputs(t)
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, given, _ := r.BasicAuth(); given == password {
			r.SetBasicAuth(user, "MARKED0")
		}
		in.worker.ServeHTTP(w, r)
	}))
	defer proxy.Close()
	for name, text := range map[string]string{
		"ca.pem":         string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw})),
		"tls.properties": "ssl.truststore.type=PEM\nssl.truststore.location=ca.pem\n",
		"curlrc":         "cacert = ca.pem\n",
	} {
		if err := os.WriteFile(filepath.Join(in.dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	url := fmt.Sprintf("https://admin:%s@%s/running", password, proxy.Listener.Addr())
	f := capturedFlow(t, in, url+" --connect-config tls.properties", "")
	for command, want := range map[string]string{
		repair.CurlWorkerCommand(f, "", "/"):             `"version": "3.9.1"`,
		repair.TranslateCommand(f, "--group", "app-00"):  "app-00",
		"mm2doctor acls " + repair.MM2DoctorInputArgs(f): "--operation Read --topic orders",
		f.Model.Snap.RerunCommand:                        "HEALTHY",
	} {
		variables := []string{"CONNECT_USER=admin", "CONNECT_PASSWORD=" + password, "CONNECT_CURLRC=curlrc"}
		if screen, _ := runInShell(in.dir, command, variables...); !strings.Contains(screen, want) {
			t.Errorf("%s\nlacks %s:\n%s", command, want, screen)
		}
		if screen, err := runInShell(in.dir, command); err == nil || !strings.Contains(screen, "CONNECT_") {
			t.Errorf("%s\ndid not name a missing variable:\n%s", command, screen)
		}
	}
}

func runInShell(dir, command string, variables ...string) (string, error) {
	shell := exec.Command("sh", "-c", command)
	shell.Dir, shell.Env = dir, append(variables, "PATH="+os.Getenv("PATH"))
	screen, err := shell.CombinedOutput()
	return string(screen), err
}
