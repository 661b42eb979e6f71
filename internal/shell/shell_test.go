package shell

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/host"
)

// bash returns the words of the standard output, followed by "failed" unless the exit code is 0.
func bash(t *testing.T, args ...string) string {
	host.Need(t, host.Shell("bash"))
	out, err := exec.CommandContext(t.Context(), "bash", args...).Output()
	if err != nil {
		out = append(out, " failed"...)
	}
	return strings.Join(strings.Fields(string(out)), " ")
}

func TestQuote(t *testing.T) {
	for word, want := range map[string]string{
		"a.orders:0,1": "a.orders:0,1",
		"":             "''",
		"a->b":         "'a->b'",
		"$HOME":        "'$HOME'",
		"it's":         `'it'\''s'`,
		"\x1b'":        `$'\033\047'`,
	} {
		if got := Quote(word); got != want {
			t.Errorf("%q: got %s, want %s", word, got, want)
		}
	}
}

func TestInlineStopsAtAFailureAndLeavesTheShellOpen(t *testing.T) {
	once := func(read string) Statement {
		return UnlessDone{Read: read, IsPending: `[ "$now" != new ]`, Body: Run("echo body")}
	}
	for name, c := range map[string]struct {
		first Statement
		want  string
	}{
		"failed command":   {Run("false"), "open"},
		"guard holds":      {Require{Test: "true"}, "next open"},
		"guard fails":      {Require{Test: "false"}, "open"},
		"wait times out":   {Await{Condition: Condition{Test: "false"}}, "open"},
		"tool succeeds":    {GroupTool{"echo OK", "OK"}, "OK next open"},
		"tool is silent":   {GroupTool{"true", "OK"}, "open"},
		"tool half fails":  {GroupTool{`printf 'Error: x\nOK\n'`, "OK"}, "Error: x OK open"},
		"pending":          {once("echo old"), "body next open"},
		"done before":      {once("echo new"), "next open"},
		"state unreadable": {once("false"), "open"},
	} {
		if got := bash(t, "-c", Inline(Sequence{c.first, Run("echo next")})+"; echo open"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestPlainNeverDropsAGuard(t *testing.T) {
	for _, guard := range []Statement{Require{}, Confirm{}, Request{}, UnlessDone{Body: Run("delete")}} {
		if got := Plain(Sequence{guard, Run("reset")}); got != "" {
			t.Errorf("%T: %s", guard, got)
		}
	}
	if got := Plain(Sequence{Run("stop"), Await{}, Run("start")}); got != "stop &&\nstart" {
		t.Error(got)
	}
}

func TestScriptChecksFirstAndResumes(t *testing.T) {
	dir := t.TempDir()
	text, _ := Script{FilesDir: "files", Steps: []Step{
		{Number: 1, Title: "Stop", Program: Run("echo FIRST")},
		{Number: 2, Title: "Reset", Program: Sequence{Expect{Test: `[ "$STATE" != changed ]`}, Require{Test: `[ "$STATE" = idle ]`}, Run("echo SECOND")}},
	}}.Render()
	script := filepath.Join(dir, "fix.sh")
	if err := cmp.Or(os.WriteFile(script, []byte(text), 0o600), os.Mkdir(filepath.Join(dir, "files"), 0o700)); err != nil {
		t.Fatal(err)
	}
	for _, run := range []struct{ state, args, want string }{
		{"idle", "--dry-run", "failed"},
		{"changed", "", "failed"},
		{"busy", "", "FIRST failed"},
		{"idle", "", "SECOND"},
	} {
		t.Setenv("STATE", run.state)
		got := bash(t, append([]string{script}, strings.Fields(run.args)...)...)
		for _, word := range []string{"FIRST", "SECOND", "failed"} {
			if strings.Contains(got, word) != strings.Contains(run.want, word) {
				t.Fatalf("%+v: %s", run, got)
			}
		}
	}
}
