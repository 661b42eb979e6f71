package disk

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func writing(text string, fault error) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return errors.Join(err, fault)
	}
}

func TestFailedWriteKeepsOldFileAndNoTempFile(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "state")
	if err := WriteAtomic(name, writing("old", nil)); err != nil {
		t.Fatal(err)
	}
	err := WriteAtomic(name, writing("ne", io.ErrShortWrite))
	text, _ := os.ReadFile(name)
	if files, _ := os.ReadDir(dir); !errors.Is(err, io.ErrShortWrite) || string(text) != "old" || len(files) != 1 {
		t.Errorf("%v, %q, %v", err, text, files)
	}
}

func TestWriteAtomicPreservesSymlink(t *testing.T) {
	name, link := filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(name, link); err != nil {
		t.Skip(err)
	}
	err := errors.Join(WriteAtomic(name, writing("old", nil)), WriteAtomic(link, writing("new", nil)))
	if text, _ := os.ReadFile(name); err != nil || string(text) != "new" {
		t.Errorf("%v, %q", err, text)
	}
}

func TestWriteRemovesOnlyAbandonedTemporaryFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	const abandoned = ".mm2doctor-4294967295"
	ages := map[string]time.Duration{
		abandoned:          2 * time.Hour,
		".mm2doctor-2":     time.Minute,
		".mm2doctor-notes": 2 * time.Hour,
		".mm2doctor.yaml":  2 * time.Hour,
		"3":                2 * time.Hour,
	}
	for name, age := range ages {
		at := time.Now().Add(-age)
		if err := errors.Join(os.WriteFile(name, nil, 0o600), os.Chtimes(name, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	if err := WriteAtomic("state", writing("new", nil)); err != nil {
		t.Fatal(err)
	}
	for name := range ages {
		if _, err := os.Stat(name); (err != nil) != (name == abandoned) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestUnfinishedWritesOfOtherFilesStay(t *testing.T) {
	t.Chdir(t.TempDir())
	leftOver := map[string]string{}
	for _, name := range []string{"state", "other"} {
		err := ReplaceAtomically(name, func(f *os.File) error { leftOver[name] = f.Name(); return nil })
		if err := errors.Join(err, os.WriteFile(leftOver[name], nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	RemoveUnfinishedWrites("state")
	for name, stays := range map[string]bool{"state": true, leftOver["state"]: false, leftOver["other"]: true} {
		if _, err := os.Stat(name); (err == nil) != stays {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLockThatCannotBeTestedIsNeitherHeldNorFree(t *testing.T) {
	held := errors.New("held")
	for err, want := range map[error]lockState{nil: lockFree, held: lockHeld, errors.ErrUnsupported: lockUnknown} {
		if got := lockStateAfter(err, held); got != want {
			t.Errorf("after %v: %d, want %d", err, got, want)
		}
	}
}
