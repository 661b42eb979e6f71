package cmd

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
)

// repository is a directory with the manual's example connectors, for the flows from old to new and to dr.
type repository struct {
	*threeClusters
	files string // as arguments
}

func newRepository(t *testing.T) repository {
	host.Need(t, host.Shell("git"))
	r := repository{threeClusters: newThreeClusters(t), files: "connectors/*.json"}
	r.write("old", "orders", "old", 0, 300)
	r.check(os.Mkdir(filepath.Join(r.dir, "connectors"), 0o700))
	for _, target := range []string{"new", "dr"} {
		r.replicate(target, "orders", 300)
		adapt := strings.NewReplacer("old-new", "old-"+target, `"new"`, `"`+target+`"`,
			"kafka-old.example.com:9092", r.address("old"), "kafka-new.example.com:9092", r.address(target),
			`    "topics"`, `    "target.cluster.ssl.key.password": "hunter2-of-the-file",`+"\n"+`    "topics"`)
		for _, kind := range []string{"source", "checkpoint"} {
			example, err := os.ReadFile("../docs/examples/old-new-" + kind + ".json")
			r.check(err)
			r.check(os.WriteFile(filepath.Join(r.dir, "connectors", "old-"+target+"-"+kind+".json"), []byte(adapt.Replace(string(example))), 0o600))
		}
	}
	return r
}

// sh runs a command in the repository. The pattern is matched against the output without its line breaks.
func (r repository) sh(exitCode int, pattern, command string) {
	r.Helper()
	shell := exec.CommandContext(r.Context(), "sh", "-c", command)
	shell.Dir = r.dir
	out, _ := shell.CombinedOutput()
	if words := strings.Join(strings.Fields(string(out)), " "); shell.ProcessState.ExitCode() != exitCode || !regexp.MustCompile(pattern).MatchString(words) {
		r.Fatalf("%s: exit %d, want %d and %s\n%s", command, shell.ProcessState.ExitCode(), exitCode, pattern, out)
	}
}

// startWorker serves the repository's connectors as they are now, with other passwords, and returns the flag for it.
func (r repository) startWorker() string {
	connectors, names := map[string]any{}, []string{}
	files, _ := filepath.Glob(filepath.Join(r.dir, r.files))
	for _, file := range files {
		text, err := os.ReadFile(file)
		r.check(err)
		name := strings.TrimSuffix(filepath.Base(file), ".json")
		names, connectors[name] = append(names, name), map[string]json.RawMessage{
			"info":   []byte(strings.ReplaceAll(string(text), "of-the-file", "of-the-worker")),
			"status": []byte(`{"connector": {"state": "RUNNING"}, "tasks": [{"id": 0, "state": "RUNNING"}]}`),
		}
	}
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch request.URL.Path {
		case "/":
			fmt.Fprint(w, `{"version": "3.9.1"}`)
		case "/connectors":
			_ = json.NewEncoder(w).Encode(map[bool]any{true: names, false: connectors}[request.URL.RawQuery == ""])
		default:
			w.WriteHeader(http.StatusNotImplemented)
		}
	}))
	r.Cleanup(worker.Close)
	return "--connect-url " + worker.URL
}

func (r repository) expectNoSecretWritten() {
	r.Helper()
	written := os.DirFS(filepath.Join(r.dir, "mm2doctor-cutover"))
	r.check(fs.WalkDir(written, ".", func(name string, _ fs.DirEntry, err error) error {
		if text, _ := fs.ReadFile(written, name); strings.Contains(string(text), "hunter2") {
			r.Errorf("%s has a secret", name)
		}
		return err
	}))
}

func TestExampleConnectorsPassCheck(t *testing.T) {
	if code, out, errs := run("check", "../docs/examples", "--fail-on", "info"); code != 0 || !strings.Contains(out, "no findings in 2 files") {
		t.Errorf("exit %d\n%s%s", code, out, errs)
	}
}

func TestAChangeOfFeedCanBeCommitted(t *testing.T) {
	r := newRepository(t)
	const check = "mm2doctor cutover check --flow new:dr "
	r.sh(1, `feed-new-to-dr.sh commit After the script: git apply --unidiff-zero mm2doctor-cutover/feed-new-to-dr.diff`, check+r.files)
	r.sh(1, `commit After the script: git apply`, check+r.files+" "+r.startWorker())
	r.sh(1, `"commit": \{ "diff": "mm2doctor-cutover/feed-new-to-dr.diff" \}`, check+r.files+" -o json")
	r.expectNoSecretWritten()
	r.sh(0, "", "git apply --unidiff-zero mm2doctor-cutover/feed-new-to-dr.diff")
	r.sh(0, `old-dr-checkpoint.json: "topics.exclude": "[^"]*orders.*old-dr-source.json: "topics.exclude": "[^"]*orders`, "grep topics.exclude "+r.files)
	r.sh(0, "OK", "mm2doctor check connectors --fail-on warning")

	for _, input := range []string{r.files, r.startWorker()} {
		r.sh(1, `commit After the script: add mm2doctor-cutover/new-to-dr-source.json and mm2doctor-cutover/new-to-dr-checkpoint.json, `+
			`with placeholders`, check+input)
		r.expectNoSecretWritten()
	}
	r.sh(0, `"source.cluster.bootstrap.servers": "`+r.address("new")+`".*"target.cluster.ssl.key.password": "\$\{file:.*"topics": "\.\*"`,
		"cat mm2doctor-cutover/new-to-dr-source.json")
	r.sh(0, "OK", "mm2doctor check mm2doctor-cutover/new-to-dr-*.json --fail-on warning")
	r.sh(0, "in 6 files", "cp mm2doctor-cutover/new-to-dr-*.json connectors && mm2doctor check connectors")
}

func TestWithoutFilesAScriptNamesItsChanges(t *testing.T) {
	r := newRepository(t)
	r.sh(1, `commit After the script: make the changes above in whatever deploys old-dr-source`, "mm2doctor cutover check --flow new:dr "+r.startWorker())
	r.sh(0, `set topics.exclude to "[^"]*orders[^"]*" in.{0,8}whatever.{1,8}deploys.{1,8}old-dr-source`, "cat mm2doctor-cutover/feed-new-to-dr.sh")
	r.expectNoSecretWritten()
}

func TestAReturnFlowCanBeCommitted(t *testing.T) {
	r := newRepository(t)
	r.sh(0, "", "rm connectors/old-dr-*")
	fakekafka.Commit(t, r.admins["old"], "billing", fakekafka.Offset("orders", 0, 300))
	const move = "mm2doctor cutover run wave --yes --no-wait --quiet-period 1ms connectors/*.json"
	r.sh(0, "", move)
	r.write("new", "orders", "new", 300, 350)
	r.sh(4, `commit After .*/wave-return-flow-new-to-old.diff; add \S+/old-new-source-return.json`, move+" --reverse --dry-run")
	r.expectNoSecretWritten()
	r.sh(0, "", "git apply --unidiff-zero mm2doctor-cutover/wave-return-flow-new-to-old.diff && cp mm2doctor-cutover/*-return.json connectors")
	r.sh(0, "MM2D-208.*WARNINGS: 1 warning", "mm2doctor check connectors") // a return flow has no checkpoint connector
	r.sh(0, "OK", "echo 'purpose: {new->old: records}' >.mm2doctor.yaml && mm2doctor check connectors --fail-on warning")
}

func TestAPatchOfAResourceCanBeCommitted(t *testing.T) {
	const resource = `apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaMirrorMaker2
metadata: {name: to-%[1]s, namespace: kafka}
spec:
  connectCluster: %[1]s
  clusters: [{alias: old, bootstrapServers: %[2]q}, {alias: %[1]s, bootstrapServers: %[3]q}]
  mirrors:
  - sourceCluster: old
    targetCluster: %[1]s
    sourceConnector: {config: {replication.policy.class: %[4]s}}
    checkpointConnector: {config: {replication.policy.class: %[4]s, sync.group.offsets.enabled: true}}
`
	r := newRepository(t)
	for _, target := range []string{"new", "dr"} {
		text := fmt.Appendf(nil, resource, target, r.address("old"), r.address(target), mm2.IdentityPolicyClass)
		r.check(os.WriteFile(filepath.Join(r.dir, "to-"+target+".yaml"), text, 0o600))
	}
	r.sh(1, `commit After the script: git apply --unidiff-zero \S+/feed-new-to-dr.diff\.`, "mm2doctor cutover check --flow new:dr to-*.yaml")
	r.sh(0, `^to-dr.yaml: topicsExcludePattern: "[^"]*orders[^"]*"$`, "git apply --unidiff-zero mm2doctor-cutover/*.diff && grep Exclude to-*.yaml")
	r.sh(0, "", "mm2doctor check to-*.yaml")
}
