package cmd

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/demo"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

var (
	demoNextStep = regexp.MustCompile(`(?m)^(Verify|To see .*:) +mm2doctor `)
	// Commands and settings are never wrapped, so that they can be pasted.
	demoPastedLine = regexp.MustCompile(`mm2doctor \w+ mm2\.properties|kafka-\S+\.sh |a->b\.\S+ = `)
	demoStage      = regexp.MustCompile(`(?m)^\S+ 4 accuracy `)
	// With --group, the first screen has the chain of one partition.
	demoOffsetLink = regexp.MustCompile(`(?m)^  ([✔✖!~]) (offset sync|checkpoint|target commit) `)
	stageOfOffset  = map[string]string{"offset sync": "offset syncs", "checkpoint": "checkpoints", "target commit": "group offsets"}
)

// wholeDemoScreen includes the demo's own remarks.
func wholeDemoScreen(args ...string) string {
	c := exec.Command("mm2doctor", append([]string{"demo"}, args...)...)
	c.Env = append(os.Environ(), "COLUMNS=80", "LC_ALL=C.UTF-8")
	out, _ := c.CombinedOutput() // the exit code is that of the diagnosis
	return string(out)
}

func TestEveryDemoIsConsistent(t *testing.T) {
	t.Parallel()
	for _, s := range pace.Sample(demo.Scenarios(), 12) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			screen := wholeDemoScreen(s.Name)
			if !strings.Contains(screen, s.ExpectedFindingCode) || !demoNextStep.MatchString(screen) {
				t.Errorf("the code or the next step is missing:\n%s", screen)
			}
			words := strings.ToLower(strings.Join(strings.Fields(screen), " "))
			for _, advice := range []string{"stop the consumers", "stop mirrormaker 2", "review the plan", "--apply"} {
				if strings.Count(words, advice) > 1 {
					t.Errorf("%q is said twice:\n%s", advice, screen)
				}
			}
			for line := range strings.SplitSeq(screen, "\n") {
				if term.DisplayWidth(line) > 80 && !demoPastedLine.MatchString(line) {
					t.Errorf("too wide: %s", line)
				}
			}
			checkStagesAgree(t, screen, wholeDemoScreen(s.Name, "-v"))
		})
	}
}

// checkStagesAgree checks that -v shows the stages, with the marks that the chain of the first screen gives them.
func checkStagesAgree(t *testing.T, screen, verbose string) {
	t.Helper()
	var wanted []string
	for _, link := range demoOffsetLink.FindAllStringSubmatch(screen, -1) {
		wanted = append(wanted, regexp.QuoteMeta(link[1])+` \d `+stageOfOffset[link[2]])
	}
	if !demoStage.MatchString(verbose) {
		t.Errorf("no stage is shown:\n%s", verbose)
	}
	for _, stage := range wanted {
		if !regexp.MustCompile(stage).MatchString(verbose) {
			t.Errorf("-v lacks %s:\n%s", stage, verbose)
		}
	}
}

func TestDemoTellsTheStoryInTwoScreens(t *testing.T) {
	t.Parallel()
	whole, _, hasEnded := strings.Cut(wholeDemoScreen(), "\nThe demo clusters have stopped.")
	screens := regexp.MustCompile(`\n\d/2 .*\n`).Split(whole, -1)[1:]
	if len(screens) != 2 || !hasEnded {
		t.Fatalf("%d screens:\n%s", len(screens), whole)
	}
	for i, want := range []struct{ command, content string }{
		{"diagnose mm2.properties --group billing", `(?s)MM2D-301.*billing has no usable offset on b, so it would skip 304-323 records` +
			`.*Fix +1. set in mm2.properties:\s+a->b.sync.group.offsets.enabled = true` +
			`.*checkpoint +3533 +3369.*target commit +none`},
		{"translate mm2.properties", `(?s)33 offsets to set on b.*billing +6 +0 .*Skipped: 0 \(33 offsets exact\)`},
	} {
		command, output, _ := strings.Cut(screens[i], "\n")
		fits := strings.Count(output, "\n") <= term.StandardRows && !regexp.MustCompile(`.{81}`).MatchString(output)
		if command != "$ mm2doctor "+want.command || !fits || !regexp.MustCompile(want.content).MatchString(output) {
			t.Errorf("screen %d:\n%s", i+1, screens[i])
		}
	}
}

func TestDemoSaysCauseAndFixOnce(t *testing.T) {
	t.Parallel()
	story := wholeDemoScreen()
	for _, label := range []string{"\nCause ", "\nFix "} {
		if times := strings.Count(story, label); times != 1 {
			t.Errorf("%q is printed %d times:\n%s", label, times, story)
		}
	}
	if recordedID := regexp.MustCompile(`app-\d|\bg-\w`).FindString(story); recordedID != "" {
		t.Errorf("the story names %s:\n%s", recordedID, story)
	}
}

func TestDemoCleansUpAfterClosedPipe(t *testing.T) {
	host.Need(t, host.Signals())
	t.Parallel()
	for _, args := range [][]string{{"demo"}, {"demo", "--keep"}} {
		reader, writer, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		reader.Close()
		var messages strings.Builder
		dir, c := t.TempDir(), exec.Command("mm2doctor", args...)
		c.Env, c.Stdout, c.Stderr = append(os.Environ(), "TMPDIR="+dir), writer, &messages
		ended := c.Run()
		writer.Close()
		if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Errorf("%q leaves %v: %v", args, left, err)
		}
		if ended == nil || ended.Error() != "signal: broken pipe" || strings.Contains(messages.String(), "mm2doctor: ") {
			t.Errorf("%q ends with %v:\n%s", args, ended, &messages)
		}
	}
}

func TestDemoListHasCutover(t *testing.T) {
	if list := wholeDemoScreen("--list"); !strings.Contains(list, "\ncutover ") {
		t.Error(list)
	}
}
