package checkcmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/output"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// stubLinter reports MM2D-301, with a fix, if a.enabled is not true. It also reports an info finding on the first line of each file.
func stubLinter(texts []fix.File) []finding.Finding {
	var out []finding.Finding
	for _, t := range texts {
		p, _ := confdoc.ParseProperties(t.Name, t.Bytes)
		out = append(out, finding.Finding{Code: 217, ID: "MM2D-217", CodeText: "MM2D-217", Slug: "group-not-on-source", Severity: finding.Info, Stage: finding.StageNone, Subject: finding.Subject{File: t.Name, Line: 1, Column: 1}, SubjectCount: 1, Cause: "A remark."})
		e, _ := p.Lookup("a.enabled")
		if e.Value == "true" {
			continue
		}
		edits, err := confdoc.EditsToSetProperty(t.Name, t.Bytes, "a.enabled", "true")
		if end := len(t.Bytes); err != nil { // the key is missing: append it
			edits = []confdoc.Edit{{File: t.Name, Start: end, End: end, Text: "a.enabled = true\n"}}
		}
		out = append(out, finding.Finding{Code: 301, ID: "MM2D-301", CodeText: "MM2D-301", Slug: "group-offset-sync-disabled", Severity: finding.Error, Stage: finding.StageNone, Subject: finding.Subject{File: t.Name, Line: max(e.Line, 1), Column: 1, Key: "a.enabled"}, SubjectCount: 1,
			Cause: "It is off.", Fixes: []finding.Fix{{Mode: "dedicated", Text: "Switch it on.", Edits: edits}}})
	}
	return out
}

// runStubCheck runs check with stubLinter on files in the working directory.
func runStubCheck(t *testing.T, args ...string) (exitCode int, out, errs string) {
	t.Helper()
	var o, e bytes.Buffer
	s := &term.Streams{In: strings.NewReader(""), Out: &o, Err: &e, Env: func(string) string { return "" }}
	run := newCheckRun(s)
	run.now = func() time.Time { return time.Date(2026, 3, 31, 23, 0, 0, 0, time.UTC) }
	c := &cobra.Command{Use: "check", SilenceErrors: true, SilenceUsage: true, RunE: func(c *cobra.Command, names []string) error {
		var texts []fix.File
		for _, n := range names {
			b := []byte("a.enabled=false\n")
			if n != "-" {
				var err error
				if b, err = os.ReadFile(n); err != nil {
					t.Fatal(err)
				}
			}
			texts = append(texts, fix.File{Name: n, Bytes: b})
		}
		return run.run(c.Context(), texts, stubLinter)
	}}
	run.addFlags(c)
	c.SetArgs(args)
	if err := c.ExecuteContext(t.Context()); err != nil {
		if !errors.As(err, new(*exit.Error)) && problem.KindOf(err) == 0 {
			t.Fatal(err)
		}
		return exit.CodeOf(err), o.String(), err.Error()
	}
	return 0, o.String(), e.String()
}

func fileContent(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// The exit code is the same for all formats, and several formats can be written in one run.
func TestCheckRunFormats(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"conf/mm2.properties": "# x\na.enabled = false\n", "ok.properties": "a.enabled = true\n"})
	for name, want := range map[string]int{"conf/mm2.properties": 1, "ok.properties": 0} {
		args := []string{name, "-v"}
		for _, f := range output.FindingFormats {
			if exitCode, out, errs := runStubCheck(t, name, "-o", f); exitCode != want || out == "" {
				t.Errorf("%s -o %s: exit %d, %s", name, f, exitCode, errs)
			}
			args = append(args, "-o", f+"="+f)
		}
		if exitCode, out, errs := runStubCheck(t, args...); exitCode != want || out != "" {
			t.Errorf("%s, all formats: exit %d, %q, %s", name, exitCode, out, errs)
		}
		for _, f := range output.FindingFormats {
			if b := fileContent(t, f); !strings.Contains(b, "MM2D-217") && !strings.Contains(b, "A remark") {
				t.Errorf("%s: %s", f, b)
			}
		}
	}
	_, out, _ := runStubCheck(t, "conf/mm2.properties")
	if !strings.Contains(out, "conf/mm2.properties:2:1: error MM2D-301 group-offset-sync-disabled\n     2 | a.enabled = false\n       | ^^^^^^^^^\n") ||
		!strings.HasSuffix(out, "1 info in 1 file; -v shows info; --fix can fix 1 | more: mm2doctor explain 301 | exit 1\n") {
		t.Error(out)
	}
	abs, err := filepath.Abs("conf/mm2.properties")
	if err != nil {
		t.Fatal(err)
	}
	if _, out, _ = runStubCheck(t, abs, "-o", "github"); !strings.Contains(out, "::error file=conf/mm2.properties,line=2,") {
		t.Error(out)
	}
	_, out, _ = runStubCheck(t, "conf/mm2.properties", "-o", "json")
	var r struct {
		Command string
		Summary struct{ Errors, Infos int }
	}
	if err := json.Unmarshal([]byte(out), &r); err != nil || r.Command != "check" || r.Summary.Errors != 1 || r.Summary.Infos != 1 {
		t.Errorf("%v: %s", err, out)
	}
}

func TestCheckRunExitCodes(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"f": "a.enabled=false\n", "s.yaml": "severity: {MM2D-301: warning}\n", "bad.yaml": "ignore: 1\n"})
	for _, tc := range []struct {
		want int
		args []string
	}{
		{1, []string{"f"}},
		{0, []string{"f", "--fail-on", "never"}},
		{0, []string{"f", "--settings", "s.yaml"}},
		{1, []string{"f", "--settings", "s.yaml", "--fail-on", "warning"}},
		{1, []string{"f", "--fail-on", "info"}},
		{0, []string{"f", "--settings", "s.yaml", "--fail-on", "info", "--min-severity", "error"}},
		{2, []string{"f", "--settings", "bad.yaml"}},
		{2, []string{"f", "--settings", "missing.yaml"}},
		{2, []string{"f", "--min-severity", "never"}},
		{2, []string{"f", "--fail-on", "high"}},
		{2, []string{"f", "-o", "xml"}},
		{2, []string{"f", "--diff", "-o", "json"}},
		{2, []string{"-", "--fix"}},
	} {
		exitCode, out, errs := runStubCheck(t, tc.args...)
		if exitCode != tc.want || exitCode == 2 && (out != "" || errs == "") {
			t.Errorf("%v: exit %d, want %d: %q %q", tc.args, exitCode, tc.want, out, errs)
		}
	}
}

func TestInfoIsShownOnlyOnRequest(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"ok.properties": "a.enabled = true\n"})
	for flags, want := range map[string]bool{
		"":                    false,
		"-v":                  true,
		"--fail-on info":      true,
		"--min-severity info": true,
		"-o json":             true,
	} {
		_, out, _ := runStubCheck(t, append(strings.Fields(flags), "ok.properties")...)
		if strings.Contains(out, "MM2D-217") != want || strings.Contains(out, "-v shows info") == want {
			t.Errorf("%q:\n%s", flags, out)
		}
	}
}

func TestCheckRunSuppressions(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{
		"a.properties":     "# mm2doctor:ignore MM2D-301 one way only\na.enabled=false\n",
		"dev/b.properties": "a.enabled=false\n",
		".mm2doctor.yaml":  "ignore:\n- {rules: MM2D-301, path: 'dev/**', reason: a sandbox, expires: 2026-03-31}\n- {rules: MM2D-302, path: 'dev/*', reason: old}\n",
	})
	exitCode, out, _ := runStubCheck(t, "a.properties", "dev/b.properties", "-v")
	if exitCode != 0 || !strings.Contains(out, "\nOK: 3 info in ") || !strings.Contains(out, "2 suppressed") || !strings.Contains(out, ".mm2doctor.yaml:3:3: info MM2D-591 suppression-unused") {
		t.Errorf("exit %d\n%s", exitCode, out)
	}
	if exitCode, out, _ := runStubCheck(t, "a.properties", "--fix"); exitCode != 0 || fileContent(t, "a.properties") != "# mm2doctor:ignore MM2D-301 one way only\na.enabled=false\n" {
		t.Errorf("what is silenced was repaired: exit %d\n%s", exitCode, out)
	}
}

func TestCheckRunFix(t *testing.T) {
	const before, after = "# keep\r\na.enabled = false\r\nb.ssl.key.password = p\r\n", "# keep\r\na.enabled = true\r\nb.ssl.key.password = p\r\n"
	testfiles.ChdirWithFiles(t, map[string]string{"real/mm2.properties": before})
	name := "mm2.properties"
	if err := os.Symlink("real/mm2.properties", name); err != nil {
		t.Skip(err)
	}
	exitCode, out, _ := runStubCheck(t, name, "--diff")
	if want := "--- a/mm2.properties\n+++ b/mm2.properties\n@@ -1,2 +1,2 @@\n # keep\r\n-a.enabled = false\r\n+a.enabled = true\r\n"; exitCode != 1 || out != want || fileContent(t, name) != before {
		t.Errorf("--diff: exit %d\n%q\nwant\n%q", exitCode, out, want)
	}
	exitCode, out, errs := runStubCheck(t, name, "--fix")
	if exitCode != 0 || fileContent(t, name) != after || !strings.Contains(out, "OK: 1 info") ||
		errs != "mm2.properties: fixes applied: 1\n  a.enabled: corrected\n" {
		t.Errorf("--fix: exit %d\n%s%s%q", exitCode, out, errs, fileContent(t, name))
	}
	if info, err := os.Lstat(name); err != nil || info.Mode()&os.ModeSymlink == 0 {
		t.Errorf("the link is gone: %v %v", info, err)
	}
	if info, err := os.Stat(name); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o640 {
		t.Errorf("the mode changed: %v %v", info, err)
	}
	if left, err := os.ReadDir("real"); err != nil || len(left) != 1 {
		t.Errorf("left behind: %v %v", left, err)
	}
	if exitCode, _, errs := runStubCheck(t, name, "--fix", "--diff"); exitCode != 0 || errs != "" || fileContent(t, name) != after {
		t.Errorf("a second time: exit %d, %s", exitCode, errs)
	}
	if err := replaceFile(name, []byte(before), []byte("x")); err == nil || fileContent(t, name) != after {
		t.Errorf("a file that changed was written over: %v", err)
	}
}
