package script

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// DiffPath returns the name of the diff that has the changes of the script at path.
func DiffPath(path string) string { return strings.TrimSuffix(path, ".sh") + ".diff" }

// diffHeader marks a diff that may be replaced. patch and git apply ignore text before the first file.
const diffHeader = "# " + signature + " Apply it in the directory in which mm2doctor ran, with " + applyTool + " or patch -p1.\n"

func isForeignDiff(path string) bool {
	return isOccupied(path, func(stored string) bool { return strings.HasPrefix(stored, diffHeader) })
}

// placeConnectors chooses the paths of the new connectors' files: NAME.json, or NAME-2.json and so on. A file with other
// content is never replaced, since the user may have edited it, or may deploy from it.
func placeConnectors(dir string, commit *finding.Commit) {
	for i := range commit.Created {
		file := &commit.Created[i]
		if file.JSON == "" {
			continue
		}
		file.Path = filepath.Join(dir, file.BaseName()+".json")
		for n := 2; hasOtherContent(file.Path, file.JSON); n++ {
			file.Path = filepath.Join(dir, fmt.Sprintf("%s-%d.json", file.BaseName(), n))
		}
	}
}

func hasOtherContent(path, content string) bool {
	return isOccupied(path, func(stored string) bool { return stored == content })
}

// isOccupied reports whether something exists at path that must not be replaced.
func isOccupied(path string, isReplaceable func(stored string) bool) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		return err == nil
	}
	stored, _ := os.ReadFile(path) // one that cannot be read is not replaced
	return !isReplaceable(string(stored))
}

// writeCommit writes the files to commit beside the script at path, and removes the diff of a script that it replaces.
func writeCommit(path string, commit *finding.Commit) error {
	if err := disk.MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}
	for _, file := range commit.Created {
		if file.Path == "" {
			continue
		}
		if err := writeFile(file.Path, file.JSON, 0o600); err != nil {
			return err
		}
	}
	if commit.Diff != "" {
		commit.DiffPath = DiffPath(path)
		return writeFile(commit.DiffPath, diffHeader+commit.Diff, 0o600)
	}
	if err := os.Remove(DiffPath(path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
