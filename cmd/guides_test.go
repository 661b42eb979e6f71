package cmd

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/program"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

// screenBlock matches a block of the manual that shows a command, with its continuation lines, and then its output.
var screenBlock = regexp.MustCompile("(?m)^```console\n\\$ ((?:.*\\\\\n)*.*)\n((?s:.*?))^```\n")

// guide says how to produce the screens of a page.
type guide struct {
	scenario  string                     // empty if the page needs no clusters
	exitCodes []int                      // one for each screen, so that -update cannot store an error in its place
	before    map[string]func(r *reader) // what happens before the command that contains the key
}

var guides = map[string]guide{
	"README.md":            {scenario: demo.DefaultScenarioName, exitCodes: []int{1}},
	"prepare.md":           {scenario: demo.ShopScenarioName, exitCodes: []int{0, 0}},
	"planned-migration.md": {scenario: demo.ShopScenarioName, exitCodes: []int{0, 0}},
	"incident.md": {scenario: demo.DefaultScenarioName, exitCodes: []int{1, 0},
		before: map[string]func(*reader){"--wait": (*reader).applyFix}},
	"failover.md": {scenario: demo.ShopScenarioName, exitCodes: []int{0, 0},
		before: map[string]func(*reader){"--state": (*reader).saveState, "--apply": (*reader).loseUnpreparedSource}},
	"translate.md": {scenario: demo.ShopScenarioName, exitCodes: []int{0, 0, 0},
		before: map[string]func(*reader){"--journal": (*reader).stopSourceConsumers}},
	"ci.md": {exitCodes: []int{0, 1},
		before: map[string]func(*reader){"cat mm2.properties": (*reader).writeFaultyConfig}},
}

// TestGuideScreens runs the command of each console block in the manual, and compares the output. -update rewrites it.
func TestGuideScreens(t *testing.T) {
	host.Need(t, host.Shell())
	t.Parallel()
	if testing.Short() {
		t.Skip("it starts demo clusters for each guide")
	}
	for _, page := range manualPages() {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		g, isGuide := guides[filepath.Base(page)]
		if screens := strings.Count(string(text), "```console"); screens != len(g.exitCodes) {
			t.Errorf("%s has %d screens, but its entry in guides has %d exit codes", page, screens, len(g.exitCodes))
		} else if isGuide {
			t.Run(filepath.Base(page), func(t *testing.T) {
				t.Parallel()
				golden.Check(t, page, []byte(g.withCurrentScreens(t, string(text))))
			})
		}
	}
}

// withCurrentScreens returns the page with its stale screens replaced.
func (g guide) withCurrentScreens(t *testing.T, page string) string {
	r := &reader{t: t, scenario: g.scenario, dir: t.TempDir()}
	if g.scenario != "" {
		r.startClusters(false)
	}
	var exitCodes []int
	page = screenBlock.ReplaceAllStringFunc(page, func(block string) string {
		parts := screenBlock.FindStringSubmatch(block)
		command, stored := parts[1], parts[2]
		for key, prepare := range g.before {
			if strings.Contains(command, key) {
				prepare(r)
			}
		}
		exitCode, screen := r.run(command)
		exitCodes = append(exitCodes, exitCode)
		if stableText(screen) == stableText(stored) {
			return block
		}
		t.Logf("%s now prints:\n%s", command, screen)
		return "```console\n$ " + command + "\n" + screen + "```\n"
	})
	if !slices.Equal(exitCodes, g.exitCodes) {
		t.Fatalf("the exit codes are %v, want %v", exitCodes, g.exitCodes)
	}
	return page
}

// varyingValue matches what differs between two runs of a command.
var varyingValue = regexp.MustCompile(strings.Join([]string{
	`\d{4}-\d\d-\d\d`,
	`\d{8}T\d{6}Z`,
	`\d\d:\d\d(Z|:\d\d(\.\d+)?)`,
	`127\.0\.0\.1:\d+`,
	`\b\d[\d.]* ?(ms|s|min)\b( \d+ s\b)?`,
}, "|"))

// stableText is the part of a screen that every run prints. It has no line breaks, since a longer value moves them.
func stableText(screen string) string {
	return varyingValue.ReplaceAllString(strings.Join(strings.Fields(screen), " "), "_")
}

func TestStableText(t *testing.T) {
	got := stableText("2026-01-02T03:04:05Z 127.0.0.1:80: 6 skipped in 0.5\n  s, 216 syncs 1 min 5 s ago")
	if want := "_T_Z _: 6 skipped in _, 216 syncs _ ago"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// reader follows a guide: it types the commands, and stops and starts the application when cutover asks for that.
type reader struct {
	t        *testing.T
	scenario string
	dir      string
	clusters *demo.ClusterPair
}

// runningGroup is the group that has a consumer in the demo's shop.
const runningGroup = "shipping"

var (
	stopRequest  = regexp.MustCompile(`^YOU +Stop the (?:test )?consumers on "(\w)"`)
	startRequest = regexp.MustCompile(`^YOU +Start .* consumers now on "(\w)"`)
	aliasPrompt  = regexp.MustCompile(`^Type (\w) to write: $`)
)

func (r *reader) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *reader) startClusters(isFixed bool) {
	r.clusters = program.StartDemoClusters(r.t, r.scenario, isFixed)
	if err := r.clusters.CreateOffsetsTopics(); err != nil {
		r.t.Fatal(err)
	}
	r.dir = filepath.Dir(r.clusters.PropertiesPath)
}

func (r *reader) applyFix() { r.startClusters(true) }

func (r *reader) saveState() {
	if exitCode, screen := r.run("mm2doctor translate mm2.properties --state-out state.json"); exitCode != 0 {
		r.t.Fatal(screen)
	}
}

// deadAddress stands for a source that is lost.
var deadAddress = regexp.MustCompile(`127\.0\.0\.1:1\b`)

func (r *reader) stopSourceConsumers() {
	r.must(r.clusters.StopConsumers(r.t.Context(), demo.SideOf("a"), runningGroup))
}

// loseUnpreparedSource changes to clusters without group offset sync, which is MirrorMaker 2's default, and makes their source unreachable.
func (r *reader) loseUnpreparedSource() {
	r.scenario = demo.DefaultScenarioName
	r.startClusters(false)
	text, err := os.ReadFile(r.clusters.PropertiesPath)
	r.must(err)
	lost := strings.ReplaceAll(string(text), strings.Join(r.clusters.SourceAddrs, ","), "127.0.0.1:1")
	r.must(os.WriteFile(r.clusters.PropertiesPath, []byte(lost), 0o600))
}

func (r *reader) writeFaultyConfig() {
	r.must(os.CopyFS(r.dir, os.DirFS("testdata/manual/ci")))
}

// writingCommand matches the commands that ask before they write offsets.
var writingCommand = regexp.MustCompile(`cutover run |translate rollback | --apply\b`)

func (r *reader) run(command string) (exitCode int, screen string) {
	needsTerminal := writingCommand.MatchString(command)
	if needsTerminal && !strings.Contains(command, "--dry-run") {
		command += " --quiet-period 1s"
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), pace.Patience)
	defer cancel()
	c := exec.CommandContext(ctx, "sh", "-c", "exec 2>&1 "+command)
	c.Dir = r.dir
	c.Env = append(os.Environ(), "COLUMNS=80", "LC_ALL=C.UTF-8", "TERM=xterm", "NO_COLOR=1", "CLICOLOR_FORCE=")
	// A failure of the command shows in its exit code.
	if needsTerminal {
		screen = r.converse(ctx, c)
	} else {
		out, _ := c.Output()
		screen = regexp.MustCompile(`(?m) +$`).ReplaceAllString(string(out), "")
	}
	if r.clusters != nil {
		screen = strings.ReplaceAll(screen, r.clusters.SourceAddrs[0], "kafka-a:9092")
		screen = deadAddress.ReplaceAllString(screen, "kafka-a:9092")
		screen = strings.ReplaceAll(screen, r.clusters.TargetAddrs[0], "kafka-b:9092")
	}
	return c.ProcessState.ExitCode(), strings.TrimRight(screen, "\n") + "\n"
}

// converse runs a command on a terminal, does what it asks for, and returns what stays on the screen.
func (r *reader) converse(ctx context.Context, c *exec.Cmd) (screen string) {
	const eraseLine = "\r\x1b[K"
	host.Need(r.t, host.Terminal())
	terminal, err := program.StartOnTerminal(c)
	r.must(err)
	defer terminal.Close()

	characters, line := bufio.NewScanner(terminal), ""
	characters.Split(bufio.ScanRunes)
	for characters.Scan() {
		switch line += characters.Text(); {
		case strings.HasSuffix(line, eraseLine):
			line = ""
		case strings.HasSuffix(line, "\n"):
			r.obey(ctx, line)
			screen, line = screen+strings.TrimRight(line, " \r\n")+"\n", ""
		case strings.HasPrefix(line, "Type the release") && strings.HasSuffix(line, ": "):
			fmt.Fprintln(terminal, "3.9.1")
		case aliasPrompt.MatchString(line):
			fmt.Fprintln(terminal, aliasPrompt.ReplaceAllString(line, "$1"))
		}
	}
	_ = c.Wait()
	return screen
}

func (r *reader) obey(ctx context.Context, line string) {
	if request := stopRequest.FindStringSubmatch(line); request != nil {
		r.must(r.clusters.StopConsumers(ctx, demo.SideOf(request[1]), runningGroup))
	}
	if request := startRequest.FindStringSubmatch(line); request != nil {
		r.must(r.clusters.ResumeConsumer(ctx, demo.SideOf(request[1]), runningGroup))
	}
}
