package cmd

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/manual"
)

var (
	manualCommand     = regexp.MustCompile(`^(?:mm2doctor |kubectl .*(?:\| mm2doctor |> mm2\.)|aws kafkaconnect )`)
	trailingComment   = regexp.MustCompile(` +# .*`)
	longWait          = regexp.MustCompile(`(--observe|--after) \w+`)
	needsConfirmation = regexp.MustCompile(`translate (?:apply|rollback) |follow rollback |--apply`)
	namedHost         = regexp.MustCompile(`[a-z][\w.-]*:(?:909\d|8083)\b`)
)

// setupCommands are the commands that a page assumes were already run.
var setupCommands = map[string][]string{
	"failover.md": {"mm2doctor translate mm2.properties --state-out state.json"},
	"prepare.md":  {"mm2doctor translate mm2.properties --state-out state.json"},
	"inputs.md":   {"mm2doctor capture snapshot.json mm2.properties"},
	"security.md": {"mkdir secrets"},

	"cutover-reference.md": {"mm2doctor cutover run first mm2.properties --group billing"},
}

// nonZeroExits maps a substring of a command to its exit code, for commands that do not exit with 0 on healthy clusters.
var nonZeroExits = map[string]int{
	"--offline":     exit.Incomplete, // the pasted output contains no checkpoints
	"already-moved": exit.Refused,    // no group has failed over
}

// manualPages returns the paths of the README and all pages, except those of the codes.
func manualPages() []string {
	pages := []string{"../README.md"}
	for _, page := range manual.GuidePaths() {
		pages = append(pages, "../docs/"+page)
	}
	return pages
}

// The commands of each page run in order in a shell, against a separate pair of healthy clusters per page.
func TestManualCommandsRun(t *testing.T) {
	host.Need(t, host.Shell(), host.Signals())
	t.Parallel()
	if testing.Short() {
		t.Skip("the scripts run the same commands")
	}
	calls := 0
	for _, page := range manualPages() {
		lines := commandLines(t, page)
		if calls += len(lines); len(lines) == 0 {
			continue
		}
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()
			d := newWorkspace(t)
			for _, line := range append(setupCommands[filepath.Base(page)], lines...) {
				want := exit.OK
				for part, code := range nonZeroExits {
					if strings.Contains(line, part) {
						want = code
					}
				}
				if got, screen := d.run(t, line); got != want {
					t.Errorf("%s\nexit %d, want %d\n%s", line, got, want, screen)
				}
			}
		})
	}
	if calls < 50 {
		t.Errorf("only %d commands were found in the manual", calls)
	}
}

// The commands of all code pages run against one pair of healthy clusters. Their grep filters are dropped, since they match only if there
// is a problem.
func TestCodePageCommandsRun(t *testing.T) {
	host.Need(t, host.Shell(), host.Signals())
	if testing.Short() {
		t.Skip("the scripts run the same commands")
	}
	t.Parallel()
	pages, _ := filepath.Glob("../docs/codes/*.md")
	names := strings.NewReplacer("GROUP", "billing", "TOPIC", "orders", "NAME", "orders", "PLAN", "plan.json")
	lines := []string{"mm2doctor translate mm2.properties --plan-out plan.json", "mm2doctor translate apply plan.json mm2.properties"}
	for _, page := range pages {
		for _, line := range commandLines(t, page) {
			if line, _, _ = strings.Cut(names.Replace(line), " | grep"); !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	if len(lines) < 10 {
		t.Fatalf("only these commands were found: %q", lines)
	}
	d := newWorkspace(t)
	for _, line := range lines {
		in, want := d, exit.OK
		if recordsReplay.MatchString(line) { // no group has passed any records here; fixtures/lab/cycle runs it after a failback
			want = exit.Refused
		}
		if strings.Contains(line, "WAVE") {
			in = workspaceWithWave(t, strings.HasSuffix(line, "--drill --reverse"))
		}
		if got, screen := in.run(t, line); got != want {
			t.Errorf("%s\nexit %d\n%s", line, got, screen)
		}
	}
}

var recordsReplay = regexp.MustCompile(`--accept (replayed|no-replay)`)

// workspaceWithWave has clusters of its own, on which the wave WAVE has set the offsets of a drill or a failover.
func workspaceWithWave(t *testing.T, isDrill bool) *workspace {
	line := "mm2doctor cutover run WAVE mm2.properties --source-lost --mm2-version 3.9.1 --accept missing-topics --no-wait"
	if isDrill {
		line += " --drill"
	}
	d := newWorkspace(t)
	if got, screen := d.run(t, line); got != exit.OK {
		t.Fatalf("%s\nexit %d\n%s", line, got, screen)
	}
	return d
}

// commandLines returns the commands in a page's fenced blocks and blocks indented by four spaces. Deeper indentation is sample output.
func commandLines(t *testing.T, page string) (lines []string) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	text = screenBlock.ReplaceAll(text, nil) // TestGuideScreens runs those
	isFenced := false
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", "")) {
		bare := strings.TrimSpace(line)
		if strings.HasPrefix(bare, "```") {
			isFenced = !isFenced
		}
		indent := strings.Index(line, bare)
		isInBlock := indent == 4 || isFenced && indent < 4
		if bare = strings.TrimPrefix(bare, "$ "); isInBlock && manualCommand.MatchString(bare) {
			lines = append(lines, trailingComment.ReplaceAllString(bare, ""))
		}
	}
	return lines
}

// workspace is a directory with the files that the manual refers to.
type workspace struct {
	dir   string
	env   []string
	names *strings.Replacer // replaces the manual's hosts with those of the test clusters
}

func newWorkspace(t *testing.T) *workspace {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	pair := program.StartDemoClusters(t, demo.ShopScenarioName, false)
	originals := t.TempDir()
	worker := httptest.NewServer(connectWorker(originals))
	t.Cleanup(worker.Close)
	d := &workspace{dir: filepath.Dir(pair.PropertiesPath),
		names: strings.NewReplacer("kafka-a:9092", pair.SourceAddrs[0], "kafka-b:9092", pair.TargetAddrs[0],
			"http://connect:8083", worker.URL),
		env: append(os.Environ(), "DESK="+originals, "SOURCE_ARN=source", "CHECKPOINT_ARN=checkpoint")}
	files, err := txtar.ParseFile("testdata/manual/desk.txtar")
	must(err)
	for _, f := range files.Files {
		must(os.WriteFile(filepath.Join(originals, f.Name), []byte(d.names.Replace(string(f.Data))), 0o700))
	}
	must(os.CopyFS(d.dir, os.DirFS(originals)))
	return d
}

func connectWorker(dir string) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, `{"version": "3.9.1"}`) })
	mux.HandleFunc("/connectors", func(w http.ResponseWriter, r *http.Request) {
		if !r.URL.Query().Has("expand") {
			fmt.Fprint(w, `["source", "checkpoint"]`)
			return
		}
		const running = `{"connector": {"state": "RUNNING"}, "tasks": [{"id": 0, "state": "RUNNING"}]}`
		source, _ := os.ReadFile(dir + "/source.json")
		checkpoint, _ := os.ReadFile(dir + "/checkpoint.json")
		fmt.Fprintf(w, `{"source": {"info": %s, "status": %s}, "checkpoint": {"info": %s, "status": %[2]s}}`, source, running, checkpoint)
	})
	return mux
}

// run runs a command from the manual, with confirmation prompts skipped and waits shortened.
func (d *workspace) run(t *testing.T, line string) (exitCode int, screen string) {
	line = longWait.ReplaceAllString(d.names.Replace(line), "$1 1s")
	if host := namedHost.FindString(line); host != "" {
		t.Fatalf("%s: write kafka-a:9092 or kafka-b:9092 instead of %s", line, host)
	}
	if needsConfirmation.MatchString(line) {
		line += " --yes --quiet-period 1ms"
	}
	// The demo's groups all share topics, and nothing replicates its last records.
	if strings.Contains(line, "cutover check ") {
		line += " --accept shared-topics"
	} else if strings.Contains(line, "cutover run ") && !recordsReplay.MatchString(line) {
		line += " --accept shared-topics,lag --yes --quiet-period 100ms"
		if strings.Contains(line, "--source-lost") { // it would wait for a consumer to start
			line += " --no-wait"
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), pace.Patience)
	defer cancel()
	out := &verdictWaiter{found: func() {}}
	keepsFollowing := strings.HasPrefix(line, "mm2doctor follow mm2") && !strings.Contains(line, "--once")
	if strings.HasPrefix(line, "mm2doctor watch ") || keepsFollowing { // it runs until it is interrupted
		line, out.found = "exec "+strings.ReplaceAll(line, ":9464", ":0"), cancel
	}
	c := exec.CommandContext(ctx, "sh", "-c", `PATH=$DESK:$PATH; aws() { sh aws.sh "$@"; }; `+line)
	c.Dir, c.Env, c.WaitDelay, c.Stdout, c.Stderr = d.dir, d.env, pace.Patience, out, out
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	if _ = c.Run(); errors.Is(ctx.Err(), context.DeadlineExceeded) { // other failures show in the exit code
		t.Errorf("%s: timed out", line)
	}
	return c.ProcessState.ExitCode(), out.text.String()
}

// verdictWaiter collects output, and calls found once it has a healthy verdict.
type verdictWaiter struct {
	text  strings.Builder
	found func()
}

func (w *verdictWaiter) Write(p []byte) (int, error) {
	if w.text.Write(p); strings.Contains(w.text.String(), "HEALTHY") {
		w.found()
	}
	return len(p), nil
}
