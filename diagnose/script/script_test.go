package script

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

func stepOf(title string, program, undo shell.Statement) finding.FixStep {
	return finding.FixStep{
		Text: title, Program: program, Command: shell.Inline(program),
		Undo: shell.Inline(undo), UndoProgram: undo, UndoCommand: shell.Inline(undo),
	}
}

func logLine(text string) shell.Statement {
	return shell.Run(`printf '%s\n' ` + shell.Quote(text) + " >>log")
}

func exists(name string) shell.Condition {
	return shell.Condition{Goal: name + " exists", Test: "[ -e " + name + " ]", Failure: "no " + name}
}

// writeFix writes fix.sh into a new working directory.
func writeFix(t *testing.T, steps ...finding.FixStep) *finding.Fix {
	t.Helper()
	host.Need(t, host.Shell("bash"))
	t.Chdir(t.TempDir())
	fix := &finding.Fix{Text: steps[0].Text, Steps: steps}
	if err := Write("fix.sh", fix.Text, fix); err != nil {
		t.Fatal(err)
	}
	return fix
}

// run runs a script without its pauses, with SECONDS standing still, and with the functions in $STUBS. Its output must
// contain wantOutput, and the steps must have logged wantLog.
func run(t *testing.T, path, answers, wantOutput, wantLog string) string {
	t.Helper()
	bash := exec.CommandContext(t.Context(), "bash", "-c", `sleep() { :; }; unset SECONDS; SECONDS=0; eval "$STUBS"; . ./`+path)
	bash.Stdin = strings.NewReader(answers)
	out, err := bash.CombinedOutput()
	log, _ := os.ReadFile("log") // missing if no step ran
	if (err == nil) != (wantOutput == "DONE") || !strings.Contains(string(out), wantOutput) || string(log) != wantLog {
		t.Fatalf("%s: %v; want %q and the log %q, got the log %q and:\n%s", path, err, wantOutput, wantLog, log, out)
	}
	return string(out)
}

func touch(t *testing.T, name string) {
	t.Helper()
	if err := os.WriteFile(name, nil, 0o600); err != nil {
		t.Fatal(err)
	}
}

func twoSteps() []finding.FixStep {
	return []finding.FixStep{
		stepOf("first", logLine("1"), logLine("-1")),
		stepOf("second", shell.Sequence{shell.Require(exists("ready")), logLine("2")}, logLine("-2")),
	}
}

func TestEachStepRunsOnceAndIsUndoneOnce(t *testing.T) {
	writeFix(t, twoSteps()...)
	run(t, "fix.undo.sh", "", "DONE", "")
	run(t, "fix.sh", "", "STOPPED  no ready", "1\n")
	touch(t, "ready")
	for range 2 {
		run(t, "fix.sh", "", "DONE", "1\n2\n")
	}
	for range 2 {
		run(t, "fix.undo.sh", "", "DONE", "1\n2\n-2\n-1\n")
	}
	run(t, "fix.sh", "", "DONE", "1\n2\n-2\n-1\n1\n2\n")
}

func TestRefusedStepIsNotUndone(t *testing.T) {
	writeFix(t, twoSteps()...)
	run(t, "fix.sh", "", "STOPPED  no ready", "1\n")
	run(t, "fix.undo.sh", "", "DONE", "1\n-1\n")
}

func TestNothingChangesIfALaterStepCannotRun(t *testing.T) {
	for want, later := range map[string]shell.Statement{
		"STOPPED  no old":                  shell.Sequence{shell.Expect(exists("old")), logLine("2")},
		"kafka-none.sh is not on the PATH": shell.Run("kafka-none.sh --list"),
		"MM2DOCTOR_UNSET":                  shell.Run(`echo "${MM2DOCTOR_UNSET:?}"`),
	} {
		writeFix(t, stepOf("first", logLine("1"), nil), stepOf("second", later, nil))
		run(t, "fix.sh", "", want, "")
	}
}

func TestWaitEndsEarlyAndShowsAWarningOnce(t *testing.T) {
	never := shell.Condition{Goal: "it runs", Test: "echo deprecated >&2; false", Obstacles: []shell.Condition{
		exists("failed"), {Goal: "it is paused", Test: "true", Failure: "it is paused"},
	}}
	writeFix(t, stepOf("wait", shell.Sequence{shell.Await{Condition: never, Limit: time.Minute}, logLine("1")}, nil))
	out := run(t, "fix.sh", "", "STOPPED  it is paused", "")
	if !strings.Contains(out, "waiting until it runs (at most 60 s)") || strings.Count(out, "deprecated") != 1 {
		t.Error(out)
	}
}

func TestOperatorIsAsked(t *testing.T) {
	deletion := stepOf("delete", logLine("deleted"), nil)
	deletion.Destructive = true
	writeFix(t, finding.FixStep{Text: "stop it"}, deletion, finding.FixStep{Text: "apply", Command: "echo applied >>log # later"})
	run(t, "fix.sh", "", "cannot do this for you", "")
	run(t, "fix.sh", "yes\nno\n", "destroys data", "")
	run(t, "fix.sh", "yes\n", "neither yes nor done", "deleted\n")
	run(t, "fix.sh", "yes\n", "DONE", "deleted\napplied\n")
}

func TestServiceIsLeftToTheOperator(t *testing.T) {
	service := finding.FixStep{Text: "run this as a service", Command: "echo started >>log", IsService: true}
	writeFix(t, service, stepOf("go on", logLine("next"), nil))
	run(t, "fix.sh", "", "echo started >>log", "")
	run(t, "fix.sh", "yes\n", "DONE", "next\n")
}

func TestNamesStayData(t *testing.T) {
	const ran = "echo ran >>log"
	for _, name := range []string{
		"$(" + ran + ")", "`" + ran + "`", "'; " + ran + "; '", `it's "; ` + ran, "a\n" + ran + "\n  b", `it's \`, "\x1b[2J'\n" + ran, "ü $",
		"${UNSET:?} kafka-none.sh --x", strings.Repeat("x -y ", 30), strings.Repeat("$x -y\\", 400) + "'" + strings.Repeat("z", 2000),
	} {
		holds := shell.Condition{Goal: name, Test: ": " + shell.Quote(name), Failure: name}
		program := shell.Sequence{shell.Expect(holds), shell.Confirm{name}, logLine(name), shell.Await{Condition: holds}}
		writeFix(t, stepOf(name, program, logLine(name)))
		if out := run(t, "fix.sh", "yes\n", "DONE", name+"\n"); strings.Contains(out, "\x1b") {
			t.Errorf("a control character was printed: %q", out)
		}
		run(t, "fix.undo.sh", "", "DONE", name+"\n"+name+"\n")
	}
}

func TestConditionIsAskedBeforeAnyChange(t *testing.T) {
	start := stepOf("start", logLine("1"), nil)
	start.OnlyIf = gate.Conditions{gate.ProductionStillOn("a")}
	writeFix(t, start)
	run(t, "fix.sh", "no\n", "Go on only if production is still on a.", "")
	run(t, "fix.sh", "yes\n", "DONE", "1\n")
}

func TestBulkDataIsInAFile(t *testing.T) {
	const lines = 20_000
	data := shell.File{Name: "offsets.txt", Lines: strings.Fields(strings.Repeat("orders,0,7 ", lines))}
	fix := writeFix(t, stepOf("store", shell.Sequence{data, shell.Pipeline(data.Print() + " | grep -c orders >>log")}, nil))
	if text := render("fix.sh", "", fix, nil).script; strings.Contains(text, "orders,0") {
		t.Errorf("the script holds the data, and has %d bytes", len(text))
	}
	run(t, "fix.sh", "", "DONE", fmt.Sprintln(lines))
	stored, _ := filepath.Glob("fix.files/step-1-offsets-*.txt")
	touch(t, stored[0])
	run(t, "fix.sh", "", "is missing or empty", fmt.Sprintln(lines))
}

func TestScriptThatHasBegunIsKept(t *testing.T) {
	fix := writeFix(t, twoSteps()...)
	other := &finding.Fix{Steps: twoSteps()[:1]}
	expectPath := func(fix *finding.Fix, want string) {
		t.Helper()
		if path, err := WriteInto(".", "fix", fix.Text, fix, &finding.Commit{}); path != want || err != nil {
			t.Fatalf("got %s, %v; want %s", path, err, want)
		}
	}
	run(t, "fix.sh", "", "STOPPED", "1\n")
	if err := Write("fix.sh", "", other); err == nil || !strings.Contains(err.Error(), "stopped halfway") {
		t.Fatalf("got %v", err)
	}
	expectPath(fix, "fix.sh")
	expectPath(other, "fix-2.sh")

	touch(t, "ready")
	run(t, "fix.sh", "", "DONE", "1\n2\n")
	expectPath(fix, "fix-2.sh")
	if err := Write("fix.sh", "", other); err != nil {
		t.Fatal(err)
	}
	run(t, "fix.sh", "", "DONE", "1\n2\n1\n")
}

func TestRefusedUndoLeavesTheFixDone(t *testing.T) {
	writeFix(t, stepOf("set", shell.Sequence{shell.Expect(exists("old")), logLine("1")}, logLine("-1")))
	touch(t, "old")
	run(t, "fix.sh --dry-run", "", "takes no arguments", "")
	run(t, "fix.sh", "", "DONE", "1\n")
	if err := os.Remove("old"); err != nil {
		t.Fatal(err)
	}
	run(t, "fix.undo.sh", "", "STOPPED  no old", "1\n")
	if err := CheckReplaceable("fix.sh"); err != nil {
		t.Error(err)
	}
	if out := run(t, "fix.sh", "", "DONE", "1\n"); !strings.Contains(out, "nothing was run or checked") {
		t.Error(out)
	}
}

func TestDataOfAnEarlierScriptIsRemoved(t *testing.T) {
	withDiff := func(line string) shell.Statement {
		return shell.Sequence{shell.File{Name: "change.diff", Lines: []string{line}}, logLine(line)}
	}
	fix := writeFix(t, stepOf("old", withDiff("+ a"), withDiff("- a")))
	fix.Steps[0] = stepOf("new", withDiff("+ b"), withDiff("- b"))
	if err := Write("fix.sh", "", fix); err != nil {
		t.Fatal(err)
	}
	names := filesOf("fix.sh", "*")
	if len(names) != 2 || !strings.HasPrefix(names[0], "step-1-change-") || !strings.HasPrefix(names[1], "undo-1-change-") {
		t.Errorf("got %q", names)
	}
}

func TestUndoDoesNotAskForALoop(t *testing.T) {
	writeFix(t, finding.FixStep{Text: "exclude it", Undo: "include it", Warning: "That loops."})
	run(t, "fix.sh", "yes\n", "DONE", "")
	if out := run(t, "fix.undo.sh", "", "That loops.", ""); strings.Contains(out, byHand) {
		t.Error(out)
	}
}

func TestAllThatIsLackingIsNamedAtOnce(t *testing.T) {
	command := `kafka-none.sh --command-config admin-us-b.properties "${CONNECT_URL:?}"`
	writeFix(t, stepOf("run", shell.Run(command), nil), finding.FixStep{Text: "offer", Command: command})
	t.Setenv("CONNECT_URL", "")
	run(t, "fix.sh", "", `STOPPED  the script cannot go on, because:
         - admin-us-b.properties cannot be read; put the client properties of an administrator of "us-b" there, or set ADMIN_CONFIG_US_B to their path
         - kafka-none.sh is not on the PATH, with or without .sh
         - CONNECT_URL is not set; set it to the URL of Kafka Connect's REST API
`, "")

	touch(t, "my file")
	t.Setenv("STUBS", `kafka-none() { echo "$2,$3" >>log; }; CONNECT_URL=url ADMIN_CONFIG_US_B='my file'`)
	run(t, "fix.sh", "yes\n", "DONE", "my file,url\nmy file,url\n")
}

func TestRequestIsRepeatedWithItsBodyDuringARebalance(t *testing.T) {
	for status, want := range map[string]struct{ output, log string }{
		"409": {"DONE", "body,body,answer\n"},
		"400": {"error: 400", "body,"},
	} {
		writeFix(t, stepOf("put", shell.Pipeline("echo body, | curl -fsS -d @- url >>log"), nil))
		t.Setenv("STUBS", `curl() { cat >>log; [ -e asked ] && echo answer && return
			: >asked; echo "curl: (22) The requested URL returned error: `+status+`" >&2; return 22; }`)
		run(t, "fix.sh", "", want.output, want.log)
	}
}

func TestWaitShowsWhatItWantsAndWhatItFound(t *testing.T) {
	writeFix(t, stepOf("wait", shell.Await{Condition: shell.Condition{Test: "false", Wanted: "a, b", Found: "echo a"}}, nil))
	run(t, "fix.sh", "", "wanted: a, b\n     found:  a\nSTOPPED  timed out", "")
}

func TestGuardOutlastsAShortFailure(t *testing.T) {
	for grace, want := range map[time.Duration]string{2 * time.Second: "STOPPED", 4 * time.Second: "DONE"} {
		writeFix(t, stepOf("guard", shell.Require{Test: "((++tests > 2))", Grace: grace}, nil))
		run(t, "fix.sh", "", want, "")
	}
}

func TestFileThatWasNotEditedIsNamed(t *testing.T) {
	step := stepOf("set", logLine("1"), nil)
	step.Unedited = "source.json"
	writeFix(t, step, stepOf("other", logLine("2"), nil), step)
	out := strings.Join(strings.Fields(run(t, "fix.sh", "", "DONE", "1\n2\n1\n")), " ")
	if strings.Count(out, "has not edited") != 1 || !strings.Contains(out, "source.json. If you deploy from it, make the changes of steps 1, 3 ") {
		t.Error(out)
	}
}

func TestServiceThatDoesNotResolveIsAQuestion(t *testing.T) {
	writeFix(t, stepOf("list", shell.Run("kafka-none.sh --bootstrap-server b.kafka.svc:9092"), nil))
	t.Setenv("STUBS", "getent() { false; }; kafka-none() { echo ran >>log; }")
	run(t, "fix.sh", "", "only a pod can reach b.kafka.svc;", "")
	run(t, "fix.sh", "yes\n", "DONE", "ran\n")
}

func TestScriptAsksAfterACommandThatSettlesADoubt(t *testing.T) {
	look := finding.FixStep{Text: "look", Command: shell.Inline(logLine("look")), GoOnIf: "it is so"}
	writeFix(t, look, stepOf("change", logLine("change"), nil))
	run(t, "fix.sh", "yes\nno\n", "Go on only if it is so.", "look\n")
	run(t, "fix.sh", "done\nyes\n", "DONE", "look\nchange\n")
}

func TestUnreachableWorkerIsNamed(t *testing.T) {
	unchanged := shell.Expect{Goal: "nothing has changed", Test: "curl -fsS url", Failure: "it has changed"}
	writeFix(t, stepOf("set", shell.Sequence{unchanged, logLine("set")}, nil))
	t.Setenv("STUBS", `curl() { echo "curl: (7) Failed to connect" >&2; return 7; }`)
	if out := run(t, "fix.sh", "", "STOPPED  the Connect worker does not answer", ""); strings.Contains(out, "it has changed") {
		t.Error(out)
	}
	t.Setenv("STUBS", `curl() { echo "curl: (22) The requested URL returned error: 404" >&2; return 22; }`)
	run(t, "fix.sh", "", "STOPPED  it has changed", "")
}

func TestScriptEndsWithTheNextCommandOnOneLine(t *testing.T) {
	fix := writeFix(t, stepOf("set", logLine("set"), nil))
	fix.NextCommand = `mm2doctor cutover status source.json checkpoint.json heartbeat.json --connect-url "${CONNECT_URL:?}"`
	fix.Reminders = []string{"Edit the file."}
	if err := Write("fix.sh", fix.Text, fix); err != nil {
		t.Fatal(err)
	}
	if out := run(t, "fix.sh", "", "DONE", "set\n"); !strings.HasSuffix(out, "Next, run this:\n"+fix.NextCommand+"\n") {
		t.Error(out)
	}
}
