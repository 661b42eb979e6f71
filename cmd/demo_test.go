package cmd

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/fixtures/support/screens"
	"github.com/mm2doctor/mm2doctor/internal/demo"
)

// demoReport is the part of `diagnose -o json` that the tests read.
type demoReport struct {
	Summary struct {
		Verdict  string `json:"verdict"`
		Errors   int    `json:"errors"`
		Warnings int    `json:"warnings"`
	} `json:"summary"`
	Findings []struct {
		Code     string        `json:"code"`
		Severity string        `json:"severity"`
		Because  string        `json:"because"`
		Subject  demoSubject   `json:"subject"`
		Subjects []demoSubject `json:"subjects"`
	} `json:"findings"`
}

type demoSubject struct {
	Group string `json:"group"`
}

// groupCodes are the codes whose findings list groups. The scenario's group must be one of them.
var groupCodes = []string{"MM2D-103", "MM2D-203", "MM2D-204", "MM2D-205", "MM2D-206", "MM2D-217", "MM2D-301", "MM2D-302", "MM2D-303", "MM2D-403", "MM2D-405"}

// demo NAME reports the scenario's problem first and exits with the code of diagnose. With --fixed the verdict is healthy.
func TestDemoScenarios(t *testing.T) {
	t.Parallel()
	for _, s := range pace.Sample(demo.Scenarios(), 4) {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			r, exit := demoReportOf(t, s.Name)
			if s.ExpectedFindingCode == "" {
				if r.Summary.Verdict != "healthy" || exit != 0 || len(r.Findings) != 0 {
					t.Errorf("exit %d: %+v", exit, r)
				}
				return
			}
			if len(r.Findings) == 0 {
				t.Fatalf("nothing found, exit %d, verdict %s", exit, r.Summary.Verdict)
			}
			first := r.Findings[0]
			if first.Code != s.ExpectedFindingCode {
				t.Errorf("the first finding is %s (%s), want %s", first.Code, first.Because, s.ExpectedFindingCode)
			}
			if slices.Contains(groupCodes, s.ExpectedFindingCode) && !slices.Contains(append(first.Subjects, first.Subject), demoSubject{s.Group}) {
				t.Errorf("%s does not name group %s: %+v", first.Code, s.Group, first.Subjects)
			}
			want := map[bool]int{true: 1, false: 0}[first.Severity == "error"]
			if s.Name == inconclusiveScenario {
				want = 3 // unknown whether records would be skipped: the group may have been rewound on purpose
			}
			if s.Name == "group-not-yet-discovered" {
				want = 3 // the only requested group has no offset on the target yet
			}
			if exit != want {
				t.Errorf("exit %d with a finding of severity %s", exit, first.Severity)
			}
		})
		t.Run(s.Name+"/fixed", func(t *testing.T) {
			t.Parallel()
			r, exit := demoReportOf(t, s.Name, "--fixed")
			if r.Summary.Verdict != "healthy" || exit != 0 {
				t.Errorf("exit %d: %+v", exit, r)
			}
			for _, f := range r.Findings {
				if f.Code == s.ExpectedFindingCode || f.Severity == "error" {
					t.Errorf("%s is still there: %s", f.Code, f.Because)
				}
			}
		})
	}
}

func demoReportOf(t *testing.T, args ...string) (demoReport, int) {
	t.Helper()
	cmd := exec.Command("mm2doctor", append(append([]string{"demo"}, args...), "-o", "json")...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	var r demoReport
	if err := json.Unmarshal(out.Bytes(), &r); err != nil {
		t.Fatalf("%v\n%s%s", err, out.Bytes(), errs.Bytes())
	}
	return r, cmd.ProcessState.ExitCode()
}

// inconclusiveScenario is the scenario in which a single snapshot cannot show whether records would be skipped, because the group may have
// been rewound on purpose.
const inconclusiveScenario = "target-ahead-of-checkpoint"

// The run that cutover check suggests ends, although g-active has a consumer that only the demo can stop. So does the way
// back, on which g-late-head has committed past a transaction marker.
func TestDemoKeepCutover(t *testing.T) {
	host.Need(t, host.Shell(), host.Signals())
	t.Parallel()
	c := exec.Command("mm2doctor", "demo", "healthy", "--keep")
	out, err := c.StdoutPipe()
	if err = cmp.Or(err, c.Start()); err != nil {
		t.Fatal(err)
	}
	defer c.Wait()
	defer c.Process.Signal(os.Interrupt)
	var cd, check string
	for r := bufio.NewScanner(out); check == "" && r.Scan(); {
		if line := r.Text(); strings.HasPrefix(line, "  cd ") {
			cd = line
		} else if strings.Contains(line, "cutover check") {
			check = line
		}
	}
	script := cd + " && $(" + check + " | grep -o 'mm2doctor cutover run.*') --yes --quiet-period 200ms --deadline " + patience +
		" && mm2doctor cutover run wave-1 mm2.properties --reverse --yes --quiet-period 200ms --deadline " + patience
	b, err := exec.Command("sh", "-c", script).CombinedOutput()
	if err != nil || !strings.Contains(string(b), "groups moved from") {
		t.Errorf("%s: %v\n%s", script, err, b)
	}
}

// With --keep, the printed commands work against the running clusters, MirrorMaker 2 keeps writing heartbeats, and an interrupt cleans up.
func TestDemoKeep(t *testing.T) {
	host.Need(t, host.Shell(), host.Signals())
	t.Parallel()
	c := exec.Command("mm2doctor", "demo", "negative-lag", "--keep")
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer c.Process.Kill()
	var folder string
	commands := map[string]string{} // by subcommand
	for r := bufio.NewScanner(out); commands["explain"] == "" && r.Scan(); {
		line, is := strings.CutPrefix(r.Text(), "  ")
		if words := screens.Words(line); is && words[0] == "cd" {
			folder = words[1]
		} else if is {
			commands[words[1]] = line
		}
	}
	for command, want := range map[string]string{"diagnose": "MM2D-405", "translate": "app-02", "records": "Checkpoint{", "explain": "MM2D-405"} {
		run := exec.Command("sh", "-c", commands[command])
		run.Dir = folder
		if b, _ := run.CombinedOutput(); !strings.Contains(string(b), want) {
			t.Errorf("%q in %s does not show %s:\n%s", commands[command], folder, want, b)
		}
	}
	beats := func() int {
		run := exec.Command("mm2doctor", "records", "heartbeats", "mm2.properties")
		run.Dir = folder
		b, err := run.Output()
		if err != nil {
			t.Fatal(err)
		}
		return bytes.Count(b, []byte("\n"))
	}
	before, deadline := beats(), time.Now().Add(pace.Patience)
	for beats() == before {
		if time.Now().After(deadline) {
			t.Fatal("no new heartbeat")
		}
		time.Sleep(500 * time.Millisecond)
	}
	if err := c.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := c.Wait(); err != nil {
		t.Errorf("an interrupt is its ordinary end: %v", err)
	}
	if _, err := os.Stat(folder); !os.IsNotExist(err) {
		t.Errorf("%s is left: %v", folder, err)
	}
}
