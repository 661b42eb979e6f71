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

// marginLabel matches what stands in the left margin below the headline.
var marginLabel = regexp.MustCompile(`(?m)^[A-Za-z][a-z ]{7} `)

// checkOneScreen checks that a first screen cuts no sentence, has only the common labels, and says its verdict once. It
// returns the number of rows at 80 columns.
func checkOneScreen(t *testing.T, screen string) (rows int) {
	t.Helper()
	verdicts := regexp.MustCompile(`(?m)^(HEALTHY|PENDING|DEGRADED|BROKEN|UNKNOWN) `).FindAllStringIndex(screen, -1)
	if len(verdicts) != 1 {
		t.Fatalf("%d verdicts:\n%s", len(verdicts), screen)
	}
	screen = screen[verdicts[0][0]:]
	for line := range strings.Lines(screen) {
		rows += 1 + max(0, term.DisplayWidth(strings.TrimSuffix(line, "\n"))-1)/80
		if strings.HasSuffix(line, "…\n") {
			t.Errorf("the line %q is cut", line)
		}
	}
	for _, label := range marginLabel.FindAllString(screen, -1) {
		if !slices.Contains([]string{"Cause", "Fix", "Or", "Verify", "Note", "Chain"}, strings.TrimSpace(label)) {
			t.Errorf("the label %q:\n%s", label, screen)
		}
	}
	const longest = 41 // the fix of MM2D-211 alone fills one screen
	if rows > longest || rows > term.StandardRows && strings.HasPrefix(screen, "HEALTHY") {
		t.Errorf("%d rows:\n%s", rows, screen)
	}
	return rows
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

func TestStoredSnapshotsFitOneScreen(t *testing.T) {
	t.Parallel()
	var paths []string
	for _, pattern := range []string{"expected/codes/*/bundle.json", "recorded/snapshots/outcomes/*.json", "recorded/formats/*/snapshot.json"} {
		found, _ := filepath.Glob("../fixtures/" + pattern)
		paths = append(paths, found...)
	}
	if len(paths) < 50 {
		t.Fatalf("only %d snapshots were found", len(paths))
	}
	var tooLong []string
	for _, path := range paths {
		t.Run(strings.TrimPrefix(path, "../fixtures/"), func(t *testing.T) {
			if checkOneScreen(t, screenOf("diagnose", path)) > term.StandardRows {
				tooLong = append(tooLong, path)
			}
		})
	}
	const known = 16 // most have a repair of many steps; the number may only shrink
	if len(tooLong) > known {
		t.Errorf("shorten the texts, since %d of %d screens are too long: %q", len(tooLong), len(paths), tooLong)
	}
}

func TestLossIsInTheHeadline(t *testing.T) {
	t.Parallel()
	const want = " a->b: group g-back1 may skip records on b (MM2D-303)\n"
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
