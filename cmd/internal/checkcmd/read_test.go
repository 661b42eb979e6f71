package checkcmd

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/cmd/internal/exit"
	"github.com/mm2doctor/mm2doctor/diagnose/lint/fix"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testfiles"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// readNames returns the names of the files that check reads for these arguments.
func readNames(t *testing.T, in io.Reader, names ...string) ([]string, error) {
	t.Helper()
	o := &checkOptions{checkRun: newCheckRun(&term.Streams{In: in}), Files: names}
	files, err := o.read(nil)
	var out []string
	for _, f := range files {
		out = append(out, filepath.ToSlash(f.Name))
	}
	return out, err
}

// A symlink to a directory is read as that directory. Symlinks inside it are resolved, each file is read once, and cycles are not followed.
func TestCheckFollowsSymlinks(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"conf/b.properties": testfiles.MinimalConfig, "mount/..2026/mm2.properties": testfiles.MinimalConfig, "other/o.properties": testfiles.MinimalConfig, "conf/old.sarif": `{"connector.class": "org.apache.kafka.connect.mirror.MirrorSourceConnector"}`, "conf/x.diff": testfiles.MinimalConfig})
	for link, to := range map[string]string{"link": "conf", "mount/..data": "..2026", "mount/mm2.properties": "..data/mm2.properties", "conf/a.properties": "b.properties", "conf/z.properties": "../other/o.properties", "conf/self": ".", "conf/gone.properties": "nowhere"} {
		if err := os.Symlink(to, link); err != nil {
			t.Skip(err)
		}
	}
	for root, want := range map[string][]string{
		"conf": {"conf/b.properties", "conf/z.properties"}, "link": {"link/b.properties", "link/z.properties"}, "mount": {"mount/mm2.properties"}, "./conf/": {"conf/b.properties", "conf/z.properties"},
		".": {"conf/b.properties", "mount/mm2.properties", "other/o.properties"},
	} {
		if got, err := readNames(t, nil, root); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s: %v, %q, want %q", root, err, got, want)
		}
	}
	if got, err := readNames(t, nil, "conf/b.properties", "./conf/b.properties", "conf"); err != nil || !slices.Equal(got, []string{"conf/b.properties", "conf/z.properties"}) {
		t.Errorf("one file named twice: %v %q", err, got)
	}
}

// An unrelated file does not stop the other files from being checked. On its own it is a usage error, unless --skip-others is set.
func TestCheckWithUnrelatedFiles(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"mirror.yaml": "a: 1\n", ".mm2doctor.yaml": "ignore: []\n", "mm2.properties": testfiles.MinimalConfig, "broken.yaml": "a: [\n"})
	run := func(args ...string) (string, string, error) {
		var out, errs bytes.Buffer
		c := New(&term.Streams{Out: &out, Err: &errs, Env: func(string) string { return "" }})
		c.SetArgs(args)
		c.SilenceErrors, c.SilenceUsage = true, true
		err := c.Execute()
		return out.String(), errs.String(), err
	}
	var exitErr *exit.Error
	if _, _, err := run("mirror.yaml", ".mm2doctor.yaml", "mm2.properties"); !errors.As(err, &exitErr) || exitErr.Code != exit.Finding {
		t.Errorf("among others: %v", err)
	}
	if _, _, err := run("mirror.yaml"); problem.KindOf(err) != problem.Usage {
		t.Errorf("alone: %v", err)
	}
	if _, errs, err := run("--skip-others", "mirror.yaml", "broken.yaml"); err != nil || !strings.Contains(errs, "nothing was checked") {
		t.Errorf("--skip-others: %v, %s", err, errs)
	}
}

func TestCheckComparesExpectationsWithFilters(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": testfiles.MinimalConfig + "sync.group.offsets.enabled = true\ngroups = ledger\n",
		".mm2doctor.yaml": "expect:\n  groups: [ledger, billing]\n  topics: orders\n  activeSide: a\n"})
	var out bytes.Buffer
	c := New(&term.Streams{Out: &out, Err: &out, Env: func(string) string { return "" }})
	c.SetArgs([]string{"mm2.properties"})
	c.SilenceErrors, c.SilenceUsage = true, true
	var exitErr *exit.Error
	if err := c.Execute(); !errors.As(err, &exitErr) || exitErr.Code != exit.Finding || !strings.Contains(out.String(), "The group billing is expected") {
		t.Errorf("%v\n%s", err, out.String())
	}
}

func TestCheckRejectsEndlessInput(t *testing.T) {
	if _, err := readNames(t, testfiles.EndlessReader{}, "-"); err == nil || !strings.Contains(err.Error(), "larger than 16 MiB") {
		t.Error(err)
	}
	if _, err := os.Stat("/dev/zero"); err == nil {
		if _, err := readNames(t, nil, "/dev/zero"); err == nil || !strings.Contains(err.Error(), "larger than 16 MiB") {
			t.Error(err)
		}
	}
}

// An interrupt stops both reading from a pipe and linting, and nothing is written afterwards.
func TestCheckInterrupted(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"mm2.properties": testfiles.MinimalConfig})
	ctx, cancel := context.WithCancel(t.Context())
	in, writer := io.Pipe()
	defer writer.Close()
	o := &checkOptions{checkRun: newCheckRun(&term.Streams{In: in}), Files: []string{"-"}}
	reading := make(chan struct{})
	go func() {
		writer.Write([]byte("clusters")) // blocks until check reads it
		close(reading)
	}()
	go func() { <-reading; cancel() }()
	if err := runCheck(ctx, o); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}

	ctx, cancel = context.WithCancel(t.Context())
	release := make(chan struct{})
	defer close(release)
	var out bytes.Buffer
	run := newCheckRun(&term.Streams{Out: &out, Err: &out, Env: func(string) string { return "" }})
	run.FailOn, run.Fix, run.Output = "error", true, []string{"json=r.json"}
	err := run.run(ctx, []fix.File{{Name: "mm2.properties", Bytes: []byte(testfiles.MinimalConfig)}}, func([]fix.File) []finding.Finding {
		cancel()
		<-release
		return nil
	})
	if _, serr := os.Stat("r.json"); !errors.Is(err, context.Canceled) || serr == nil || out.Len() > 0 || fileContent(t, "mm2.properties") != testfiles.MinimalConfig {
		t.Errorf("%v, report: %v, %q", err, serr, out.String())
	}
}

// Also checks that a diff uses paths relative to the working directory.
func TestCheckNeverOverwritesInputs(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"conf/f": "a.enabled=false\n"})
	if err := os.Symlink("conf/f", "link"); err != nil {
		t.Skip(err)
	}
	for _, out := range []string{"conf/f", "link", "./conf/../conf/f"} {
		if exitCode, _, errs := runStubCheck(t, "conf/f", "--fix", "-o", "json="+out); exitCode != 2 || !strings.Contains(errs, "would be overwritten by its output") || fileContent(t, "conf/f") != "a.enabled=false\n" {
			t.Errorf("-o json=%s: exit %d, %s", out, exitCode, errs)
		}
	}
	abs, err := filepath.Abs("conf/f")
	if err != nil {
		t.Fatal(err)
	}
	if _, out, _ := runStubCheck(t, abs, "--diff"); !strings.HasPrefix(out, "--- a/conf/f\n+++ b/conf/f\n") {
		t.Error(out)
	}
}

// Paths and fingerprints do not depend on the directory of the repository in which check is started.
func TestCheckPathsAreRelativeToRepoRoot(t *testing.T) {
	testfiles.ChdirWithFiles(t, map[string]string{"work/repo/deploy/conf/f": "a.enabled=false\n", "work/repo/.git": "gitdir: elsewhere\n", "bare/deploy/f": "a.enabled=false\n"})
	top, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	print := func(dir, name string, env map[string]string) (annotation, issues string) {
		t.Chdir(filepath.Join(top, dir))
		var out bytes.Buffer
		run := newCheckRun(&term.Streams{Out: &out, Err: io.Discard, Env: func(k string) string { return env[k] }})
		run.FailOn, run.Output = "never", []string{"github", "codeclimate=" + filepath.Join(top, "cc.json")}
		if err := run.run(t.Context(), []fix.File{{Name: name, Bytes: []byte("a.enabled=false\n")}}, stubLinter); err != nil {
			t.Fatal(err)
		}
		line, _, _ := strings.Cut(out.String(), ",line")
		return line, fileContent(t, filepath.Join(top, "cc.json"))
	}
	first, issues := print("work/repo", "deploy/conf/f", nil)
	for _, c := range []struct{ dir, name string }{{"work/repo/deploy", "conf/f"}, {"work/repo/deploy/conf", "f"}, {"work/repo/deploy/conf", "../conf/f"}} {
		if got, same := print(c.dir, c.name, nil); got != first || got != "::error file=deploy/conf/f" || same != issues {
			t.Errorf("in %s: %s", c.dir, got)
		}
	}
	if err := os.WriteFile(filepath.Join(top, "work/repo/deploy/.mm2doctor.yaml"), []byte("ignore: [{rules: MM2D-310, path: conf/f, reason: x}]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, same := print("work/repo/deploy", "conf/f", nil); !strings.Contains(same, `"path": "deploy/.mm2doctor.yaml"`) {
		t.Errorf("the settings are named from elsewhere: %s", same)
	}
	for _, c := range []struct {
		env  map[string]string
		want string
	}{
		{nil, "::error file=f"}, {map[string]string{"GITHUB_WORKSPACE": filepath.Join(top, "bare")}, "::error file=deploy/f"},
		{map[string]string{"CI_PROJECT_DIR": filepath.Join(top, "bare")}, "::error file=deploy/f"}, {map[string]string{"CI_PROJECT_DIR": filepath.Join(top, "work")}, "::error file=f"},
	} {
		if got, _ := print("bare/deploy", "f", c.env); got != c.want {
			t.Errorf("%v: %s, want %s", c.env, got, c.want)
		}
	}
}
