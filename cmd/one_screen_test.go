package cmd

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

func screenOf(args ...string) string {
	var out, errs bytes.Buffer
	env := map[string]string{"COLUMNS": "80", "LC_ALL": "C.UTF-8"}
	Main(args, &term.Streams{In: strings.NewReader(""), Out: &out, Err: &errs, Env: func(name string) string { return env[name] }})
	return out.String()
}

// screenOfDemo needs a process of its own, because demo changes the working directory.
func screenOfDemo(name string) string {
	c := exec.Command("mm2doctor", "demo", name)
	c.Env = append(os.Environ(), "COLUMNS=80", "LC_ALL=C.UTF-8")
	out, _ := c.Output() // the exit code is that of the diagnosis
	return string(out)
}

// optionalPart matches what a report with a finding has to leave out before it takes more than one screen.
var optionalPart = regexp.MustCompile(`(?m)^(excluded |info |more |Partitions |For now  Set )`)

// checkOneScreen checks that a report cuts no sentence, and exceeds 23 rows of 80 columns only for its essential parts.
func checkOneScreen(t *testing.T, screen string) {
	t.Helper()
	rows := 0
	for line := range strings.Lines(screen) {
		rows += 1 + max(0, term.DisplayWidth(strings.TrimSuffix(line, "\n"))-1)/80
		isCut := strings.HasSuffix(line, "…\n")
		if isCut || strings.HasPrefix(line, "ok ") && strings.Contains(line, " to check") {
			t.Errorf("the line %q is cut, or is ok without a check", line)
		}
	}
	const longest = 2 * term.StandardRows // the fix of MM2D-211 alone fills one screen
	couldBeShorter := strings.HasPrefix(screen, "HEALTHY") || strings.Contains(screen, "\nCause ") && optionalPart.MatchString(screen)
	if rows == 0 || rows > longest || rows > 23 && couldBeShorter {
		t.Errorf("%d rows:\n%s", rows, screen)
	}
}

func TestEveryDemoFitsOneScreen(t *testing.T) {
	t.Parallel()
	for _, s := range pace.Sample(demo.Scenarios(), 6) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			checkOneScreen(t, screenOfDemo(s.Name))
		})
	}
}

func TestEveryStoredSnapshotFitsOneScreen(t *testing.T) {
	t.Parallel()
	var paths []string
	for _, pattern := range []string{"expected/codes/*/bundle.json", "recorded/snapshots/outcomes/*.json", "recorded/formats/*/snapshot.json"} {
		found, _ := filepath.Glob("../fixtures/" + pattern)
		paths = append(paths, found...)
	}
	if len(paths) < 50 {
		t.Fatalf("only %d snapshots were found", len(paths))
	}
	for _, path := range paths {
		t.Run(strings.TrimPrefix(path, "../fixtures/"), func(t *testing.T) { checkOneScreen(t, screenOf("diagnose", path)) })
	}
}

func TestLossIsInTheHeadline(t *testing.T) {
	t.Parallel()
	const want = "\nDEGRADED a->b: group g-back1 may skip 1,808-2,351 records (MM2D-303)\n"
	if screen := screenOfDemo("target-ahead-of-checkpoint"); !strings.Contains("\n"+screen, want) {
		t.Errorf("the screen lacks %q:\n%s", want, screen)
	}
}

func TestPastedOutputFitsOneScreen(t *testing.T) {
	t.Parallel()
	for _, pattern := range []string{"b04-*", "b06-*", "b09-*"} {
		files, _ := filepath.Glob("../fixtures/recorded/pastes/blind/" + pattern + "/*")
		files = slices.DeleteFunc(files, func(name string) bool { return filepath.Base(name) == "expected.yaml" })
		checkOneScreen(t, screenOf(append([]string{"diagnose", "--offline", "--mm2-version", "3.9.1"}, files...)...))
	}
}

func TestStoppedFlowIsNotStartedBlindlyAfterAFailover(t *testing.T) {
	t.Parallel()
	screen := screenOf("diagnose", "../fixtures/recorded/snapshots/connect/stopped-after-failover.json.gz")
	text := strings.Join(strings.Fields(screen), " ")
	if !strings.Contains(text, "it would send them old records") || strings.Contains(text, "start it before anything else") {
		t.Errorf("the screen does not warn against a start:\n%s", screen)
	}
}
