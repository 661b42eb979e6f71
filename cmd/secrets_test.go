package cmd

import (
	"bufio"
	"encoding/base64"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/mm2doctor/mm2doctor/cmd/internal/diagnosing"
	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/cmd/internal/translatecmd"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
)

const markedLogin = "admin:MARKED0"

var (
	encodedLogin = base64.StdEncoding.EncodeToString([]byte(markedLogin)) // as in an Authorization header
	markedSecret = regexp.MustCompile(`.{0,100}(?:MARKED|` + encodedLogin + `).{0,20}`)
)

// markedInputs is a directory of inputs whose secrets are marked, with the clusters and the Connect worker they name.
type markedInputs struct {
	dir    string
	worker http.Handler
	names  *strings.Replacer // of IN, the directory, and WORKER, the worker's URL with a login
}

func newMarkedInputs(t *testing.T) markedInputs {
	pair := program.StartDemoClusters(t, "healthy", false)
	archive, err := txtar.ParseFile("testdata/marked_secrets.inputs")
	if err != nil {
		t.Fatal(err)
	}
	dir, files := t.TempDir(), map[string]string{}
	hosts := strings.NewReplacer("kafka-a:9092", pair.SourceAddrs[0], "kafka-b:9092", pair.TargetAddrs[0])
	for i, f := range archive.Files {
		files[f.Name] = strings.ReplaceAll(hosts.Replace(string(f.Data)), "SETTINGS", files["settings"])
		archive.Files[i].Data = []byte(files[f.Name])
	}
	crlf := strings.ReplaceAll(files["forms.properties"], "\n", "\r\n")
	archive.Files = append(archive.Files, txtar.File{Name: "crlf.properties", Data: []byte(crlf)})
	if err := txtar.Write(archive, dir); err != nil {
		t.Fatal(err)
	}
	worker := httptest.NewServer(markedWorker(files))
	t.Cleanup(worker.Close)
	url := strings.Replace(worker.URL, "://", "://"+markedLogin+"@", 1)
	return markedInputs{dir, markedWorker(files), strings.NewReplacer("IN/", dir+"/", "WORKER", url)}
}

// markedWorker serves running connectors below /running and failed ones below /failed. Any other path gets the error
// page of a proxy that echoes the request.
func markedWorker(files map[string]string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		state, path, _ := strings.Cut(r.URL.Path[1:], "/")
		status := map[string]string{
			"running": `{"connector": {"state": "RUNNING"}, "tasks": [{"id": 0, "state": "RUNNING"}]}`,
			"failed":  files["failed.json"],
		}[state]
		switch user, password, _ := r.BasicAuth(); {
		case user+":"+password != markedLogin:
			w.WriteHeader(http.StatusUnauthorized)
		case status == "" || strings.Contains(path, "/"):
			http.Error(w, "no route for "+markedLogin+", "+r.Header.Get("Authorization"), http.StatusNotImplemented)
		case path == "":
			fmt.Fprint(w, `{"version": "3.9.1"}`)
		case !r.URL.Query().Has("expand"):
			fmt.Fprint(w, `["source", "checkpoint"]`)
		default:
			fmt.Fprintf(w, `{"source": {"info": %s, "status": %s}, "checkpoint": {"info": %s, "status": %[2]s}}`,
				files["source.json"], status, files["checkpoint.json"])
		}
	}
}

// inFormats returns the flags that print text, and write each format to a file as well.
func inFormats(name string, formats ...string) string {
	flags := " -o text"
	for _, format := range formats {
		flags += fmt.Sprintf(" -o %s=%s.%[1]s", format, name)
	}
	return flags
}

// The commands run in order, with the input in place of %s.
var (
	offlineCommands = []string{
		"check %s -v" + inFormats("check", output.FindingFormats...),
		"check %s --diff",
		"acls %s" + inFormats("acls", "yaml", "json"),
	}
	checkCommands      = offlineCommands[:2]
	diagnosingCommands = []string{
		"capture snapshot.json %s",
		"diagnose snapshot.json -v --tree --show-groups -o script=fix.sh" + inFormats("report", diagnosing.Formats...),
	}
	clusterCommands = []string{
		"diagnose %s -v" + inFormats("live", diagnosing.Formats...),
		"records checkpoints %s",
		"records offset-syncs %s -o json",
		"compare %s --topic alerts -v" + inFormats("compare", "json"),
		"translate %s --group app-00 -v --plan-out plan --state-out state" +
			inFormats("plan", translatecmd.PlanFormats...),
		"translate apply plan %s --yes --quiet-period 1ms --journal journal" + inFormats("apply", "json"),
		"translate verify plan %s" + inFormats("verify", "json", "brief", "markdown"),
		"translate rollback journal %s --yes --quiet-period 1ms" + inFormats("rollback", "json"),
		"follow %s --group app-00 --once --yes --state-out followed --journal follow",
		"follow rollback follow %s --to 1h --yes --quiet-period 1ms",
		"cutover check %s --group app-00 --accept shared-topics" + inFormats("wave-check", "json"),
		"cutover run w %s --group app-00 --accept shared-topics,lag --yes --quiet-period 40ms --no-wait",
		"cutover status %s" + inFormats("wave-status", "json"),
		"cutover report w" + inFormats("wave", "html", "markdown", "json"),
	}
)

const anonymizeCommand = "capture anonymous.json snapshot.json --anonymize --names names.txt"

func TestMarkedSecretsAppearNowhere(t *testing.T) {
	t.Parallel()
	shared := newMarkedInputs(t)
	for _, tt := range []struct {
		input     string
		commands  []string
		writes    bool // it needs clusters of its own
		isWatched bool
	}{
		{input: "IN/mm2.properties", commands: offlineCommands},
		{input: "IN/forms.properties", commands: checkCommands},
		{input: "IN/crlf.properties", commands: checkCommands},
		{input: "IN/escape.properties", commands: checkCommands},
		{input: "IN/forms.yaml", commands: checkCommands},
		{input: "IN/forms.json", commands: checkCommands},
		{
			input:    "IN/mm2.properties --source-config IN/client.properties",
			commands: slices.Concat(diagnosingCommands, clusterCommands, []string{anonymizeCommand}),
			writes:   true,
		},
		{
			input:    "WORKER/running IN/worker.properties IN/mm2.log",
			commands: slices.Concat(clusterCommands, offlineCommands[2:]),
			writes:   true,
		},
		{input: "--connect-url WORKER/failed", commands: diagnosingCommands, isWatched: true},
		{input: "WORKER/unknown", commands: slices.Concat(clusterCommands[:1], offlineCommands[2:])},
		{
			input:    "IN/source.json IN/checkpoint.json IN/worker.properties",
			commands: slices.Concat(offlineCommands, clusterCommands[:2]),
		},
		{input: "IN/logins.properties", commands: slices.Concat(offlineCommands, diagnosingCommands), isWatched: true},
		{input: "--offline IN/logins.properties IN/mm2.log", commands: diagnosingCommands},
		{input: "IN/msk.json", commands: slices.Concat(offlineCommands, diagnosingCommands)},
		{input: "IN/main.tf", commands: slices.Concat(offlineCommands, diagnosingCommands)},
		{input: "IN/mm2.yaml", commands: offlineCommands},
		{input: "IN/mm2.yaml --secrets-dir IN/secrets --timeout 300ms", commands: diagnosingCommands},
		{input: "--offline IN/mm2.properties IN/mm2.log IN/ticket.txt IN/jaas.conf", commands: diagnosingCommands},
	} {
		t.Run(strings.ReplaceAll(tt.input, "IN/", ""), func(t *testing.T) {
			t.Parallel()
			in, dir := shared, t.TempDir()
			if tt.writes {
				in = newMarkedInputs(t)
			}
			for _, command := range tt.commands {
				c := in.command(t, dir, strings.Replace(command, "%s", tt.input, 1))
				screen, _ := c.CombinedOutput()
				if c.ProcessState.ExitCode() == exit.Usage {
					t.Errorf("%s did not run: %s", command, screen)
				}
				rejectMarked(t, command, screen)
			}
			defer rejectMarkedInFiles(t, dir)
			if tt.isWatched {
				host.Need(t, host.Signals())
				watchOnce(t, in.command(t, dir, "watch "+tt.input+" --listen 127.0.0.1:0 --state-out watched"))
			}
		})
	}
}

func TestMistakesDoNotShowMarkedSecrets(t *testing.T) {
	t.Parallel()
	in := newMarkedInputs(t)
	for _, line := range []string{
		"WORKER", "diagnos WORKER", "check WORKER", "explain WORKER", "capture WORKER", "translate apply WORKER",
		"cutover run WORKER", "diagnose --connect-uri=WORKER", "diagnose --connect-url admin:MARKED0@127.0.0.1:1",
		"diagnose --source WORKER --target WORKER", "diagnose IN/mm2.properties --source-config IN/jaas.conf --flow x:y",
		"diagnose IN/jaas.conf", "diagnose IN/client.properties", "check IN/jaas.conf",
		"records checkpoints IN/ticket.txt",
	} {
		exitCode, out, errs := run(in.args(line)...)
		if exitCode == exit.OK {
			t.Errorf("%s succeeded", line)
		}
		rejectMarked(t, line, []byte(out+errs))
	}
}

func (in markedInputs) args(line string) []string {
	args := strings.Fields(line)
	for i := range args {
		args[i] = in.names.Replace(args[i])
	}
	return args
}

func (in markedInputs) command(t *testing.T, dir, line string) *exec.Cmd {
	c := exec.CommandContext(t.Context(), "mm2doctor", in.args(line)...)
	c.Dir = dir
	return c
}

// watchOnce runs watch until its first verdict, and checks its log, page and metrics.
func watchOnce(t *testing.T, c *exec.Cmd) {
	pipe, err := c.StdoutPipe()
	if c.Stderr = c.Stdout; err != nil || c.Start() != nil {
		t.Fatalf("watch did not start: %v", err)
	}
	defer time.AfterFunc(pace.Patience, func() { _ = c.Process.Kill() }).Stop()
	log, screen := bufio.NewReader(pipe), ""
	for !regexp.MustCompile(`Z [A-Z]{5,}`).MatchString(screen) {
		line, err := log.ReadString('\n')
		if screen += line; err != nil {
			t.Fatalf("watch gave no verdict: %s", screen)
		}
	}
	page := regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(screen)
	for _, path := range []string{"", "metrics", "healthz"} {
		response, err := http.Get(page + path)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(response.Body)
		response.Body.Close()
		rejectMarked(t, "watch /"+path, body)
	}
	_ = c.Process.Signal(os.Interrupt)
	rest, _ := io.ReadAll(log)
	_ = c.Wait()
	rejectMarked(t, "watch", append([]byte(screen), rest...))
}

func rejectMarkedInFiles(t *testing.T, dir string) {
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		rejectMarked(t, entry.Name(), content)
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

func rejectMarked(t *testing.T, where string, text []byte) {
	t.Helper()
	if s := string(text); strings.Contains(s, "MARKED") || strings.Contains(s, encodedLogin) {
		t.Errorf("%s shows a secret: %q", where, markedSecret.FindAll(text, 5))
	}
}
