//go:build unix

package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

var service = owner{user: 4711, group: 4712}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// serviceDir returns a directory of another user, in one of root's.
func serviceDir(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "service")
	must(t, os.Mkdir(dir, 0o700))
	if os.Geteuid() != rootUser || os.Chown(dir, service.user, service.group) != nil {
		t.Skip("only root makes files of others")
	}
	return dir
}

func expectOwner(t *testing.T, path string, want owner, mode fs.FileMode) {
	t.Helper()
	info, err := os.Lstat(path)
	must(t, err)
	if got, _ := ownerOf(info); got.user != want.user || info.Mode().Perm() != mode {
		t.Errorf("%s: %v with mode %v, want %v with %v", path, got, info.Mode(), want, mode)
	}
}

func closing(f *os.File, err error) error {
	if err != nil {
		return err
	}
	return f.Close()
}

func fillNothing(*os.File) error { return nil }

var creators = map[string]func(path string) error{
	"WriteAtomic":       func(path string) error { return WriteAtomic(path, writing("new", nil)) },
	"ReplaceAtomically": func(path string) error { return ReplaceAtomically(path, fillNothing) },
	"OpenFile":          func(path string) error { return closing(OpenFile(path, os.O_RDWR|os.O_CREATE)) },
}

func TestRootCreatesFilesForTheOwnerOfTheDirectory(t *testing.T) {
	dir := serviceDir(t)
	link := filepath.Join(filepath.Dir(dir), "link") // as systemd makes one for the StateDirectory of a DynamicUser
	must(t, os.Symlink("service", link))
	t.Chdir(dir)
	for _, history := range []string{filepath.Join(link, "a", "history"), "b/history", "../service/c/history"} {
		must(t, MkdirAll(history))
		expectOwner(t, filepath.Dir(history), service, 0o700)
		expectOwner(t, history, service, 0o700)
		for name, create := range creators {
			must(t, create(filepath.Join(history, name)))
			expectOwner(t, filepath.Join(history, name), service, 0o600)
		}
		f, err := CreateTemp(history, ".service.*.lock")
		must(t, closing(f, err))
		expectOwner(t, f.Name(), service, 0o600)
	}
}

func TestRootKeepsWhatIsNotMeantForThatOwner(t *testing.T) {
	dir, root := serviceDir(t), owner{}
	t.Chdir(dir)
	must(t, WriteConfidential("export", fillNothing))
	expectOwner(t, "export", root, 0o600)

	must(t, os.Link("export", "hard link"))
	must(t, creators["OpenFile"]("hard link"))
	expectOwner(t, "export", root, 0o600)

	must(t, os.Mkdir("of root", 0o700))
	must(t, MkdirAll("of root"))
	must(t, creators["WriteAtomic"]("of root/state"))
	expectOwner(t, "of root", root, 0o700)
	expectOwner(t, "of root/state", root, 0o600)

	must(t, os.Chmod(dir, 0o777))
	must(t, creators["WriteAtomic"]("among everybody's"))
	expectOwner(t, "among everybody's", root, 0o600)
}

func TestRootFollowsNoLinkOfAnotherUser(t *testing.T) {
	dir, outside := serviceDir(t), t.TempDir()
	precious := filepath.Join(outside, "precious")
	must(t, os.WriteFile(precious, []byte("old"), 0o600))
	t.Chdir(dir)
	must(t, os.Symlink(precious, "file"))
	must(t, os.Symlink(filepath.Join(outside, "missing"), "dangling"))
	must(t, os.Symlink(outside, "dir"))
	must(t, os.Symlink(filepath.Join(dir, "file"), "../of root"))
	must(t, os.Symlink(precious, "../planted"))
	must(t, os.Lchown("../planted", service.user, service.group))

	for _, path := range []string{"file", "dangling", "dir/new", filepath.Join(dir, "dir/precious"), "../of root", "../planted"} {
		errs := map[string]error{"MkdirAll": MkdirAll(path), "WriteConfidential": WriteConfidential(path, fillNothing)}
		errs["CreateTemp"] = closing(CreateTemp(path, "*"))
		for name, create := range creators {
			errs[name] = create(path)
		}
		for name, err := range errs {
			if !errors.Is(err, ErrForeignLink) {
				t.Errorf("%s of %s: %v", name, path, err)
			}
		}
	}
	text, _ := os.ReadFile(precious)
	if files, _ := os.ReadDir(outside); string(text) != "old" || len(files) != 1 {
		t.Errorf("%q in %v", text, files)
	}
	expectOwner(t, precious, owner{}, 0o600)
}

func TestLinkThatIsMadeDuringAWriteLeadsNowhere(t *testing.T) {
	dir, outside := serviceDir(t), t.TempDir()
	t.Chdir(dir)
	must(t, MkdirAll("history"))
	must(t, ReplaceAtomically("history/wave", func(*os.File) error {
		return errors.Join(os.Rename("history", "moved"), os.Symlink(outside, "history"))
	}))
	expectOwner(t, "moved/wave", service, 0o600)
	if files, _ := os.ReadDir(outside); len(files) != 0 {
		t.Errorf("%v were written through the link", files)
	}
}
