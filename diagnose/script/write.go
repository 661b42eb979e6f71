package script

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/shell"
)

// Write writes the script of a fix to path, and its undo and its data beside it. It does not replace a script that has
// stopped halfway, which is the only record of what is left to do or to undo.
func Write(path, purpose string, fix *finding.Fix) error {
	if err := CheckReplaceable(path); err != nil {
		return err
	}
	return render(path, purpose, fix, nil).write(path)
}

// CheckReplaceable fails if the script at path has stopped halfway, or if another file has its name or that of its undo.
func CheckReplaceable(path string) error {
	for _, name := range []string{path, UndoPath(path)} {
		if isForeign(name) {
			return fmt.Errorf("%s exists, and is not a script that mm2doctor wrote; choose another name", name)
		}
	}
	if _, err := os.Stat(path); err == nil && wasBegun(path) && !wasFinished(path) {
		return fmt.Errorf("%s was written for an earlier report, and has stopped halfway; choose another name, or finish or undo it", path)
	}
	return nil
}

func isForeign(path string) bool {
	info, err := os.Stat(path)
	switch {
	case err != nil: // writing reports any other error than a missing file
		return false
	case !info.Mode().IsRegular():
		return true
	case info.Size() == 0: // as mktemp leaves it
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return true
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 4096)) // a failed read lacks the signature
	return !bytes.HasPrefix(head, []byte("#!")) || !bytes.Contains(head, []byte("\n# "+signature))
}

// WriteInto writes the script of a fix as NAME.sh in dir, or as NAME-2.sh and so on. Scripts that have been run are kept
// for their undo. It writes the files of commit beside the script, and records their paths in commit.
func WriteInto(dir, name, purpose string, fix *finding.Fix, commit *finding.Commit) (path string, err error) {
	placeConnectors(dir, commit)
	path = filepath.Join(dir, name+".sh")
	for n := 2; wasBegun(path) || isForeign(path) || isForeign(UndoPath(path)) || isForeignDiff(DiffPath(path)); n++ {
		stored, _ := os.ReadFile(path) // one that cannot be read is not reused
		isSame := string(stored) == render(path, purpose, fix, commit).script
		if isSame && !wasFinished(path) && !isForeignDiff(DiffPath(path)) {
			return path, writeCommit(path, commit)
		}
		path = filepath.Join(dir, fmt.Sprintf("%s-%d.sh", name, n))
	}
	if err := writeCommit(path, commit); err != nil { // first, since the script refers to these files
		return path, err
	}
	return path, render(path, purpose, fix, commit).write(path)
}

func filesOf(path, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(FilesPath(path)), pattern) // it fails only for a malformed pattern
	return names
}

func wasBegun(path string) bool    { return len(filesOf(path, shell.BegunPattern)) > 0 }
func wasFinished(path string) bool { return len(filesOf(path, shell.FinishedFile)) > 0 }

// write writes the script last, so that it never stands without its undo.
func (r rendering) write(path string) error {
	dir := FilesPath(path)
	if err := disk.MkdirAll(dir); err != nil {
		return err
	}
	earlier := slices.Concat(filesOf(path, shell.BegunPattern), filesOf(path, shell.DonePattern),
		filesOf(path, shell.FinishedFile), filesOf(path, shell.StepDataPattern))
	for _, name := range earlier {
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	for name, content := range r.files {
		if err := writeFile(filepath.Join(dir, name), content, 0o600); err != nil {
			return err
		}
	}
	if err := writeFile(UndoPath(path), r.undo, 0o700); err != nil {
		return err
	}
	return writeFile(path, r.script, 0o700)
}

func writeFile(path, content string, mode fs.FileMode) error {
	return disk.ReplaceAtomically(path, func(f *os.File) error {
		_, err := f.WriteString(content)
		return cmp.Or(err, f.Chmod(mode))
	})
}
