package output

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/compare"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// CheckPaths validates output files before a command does any work. It rejects unwritable report files, and outputs that would
// overwrite an input, another output, or a file that cannot be made again: a journal, a wave or an export.
func CheckPaths(inputs []string, outs []Destination, more ...string) error {
	return checkPaths(inputs, outs, more, "")
}

// CheckPathsWithExport is CheckPaths for a command that writes an export, which may replace an earlier one.
func CheckPathsWithExport(inputs []string, outs []Destination, export string) error {
	if operations.IsStateFile(export) {
		return problem.Usagef("%s is a state file, which the next failover needs; specify another file for --export", export)
	}
	return checkPaths(inputs, outs, []string{export}, export)
}

func checkPaths(inputs []string, outs []Destination, more []string, export string) error {
	files := slices.Clone(more)
	for _, out := range outs {
		files = append(files, out.File)
	}
	for i, file := range files {
		info, err := os.Stat(file)
		isIt := func(other string) bool { return sameFile(file, other) }
		switch {
		case file == "", err == nil && !info.Mode().IsRegular(): // writing to a device such as /dev/null overwrites nothing
		case slices.ContainsFunc(files[:i], isIt):
			return problem.Usagef("%s is used for two outputs, and the second would overwrite the first; use a separate file for each", file)
		case FileHasFormat(file, apply.IsJournal):
			return problem.Usagef("%s is a journal, the only way to roll back what was written to Kafka; specify another output file", file)
		case err == nil && history.IsStoredFile(file):
			return problem.Usagef("%s is the record of a wave, which says where its groups are; specify another output file", file)
		case file != export && FileHasFormat(file, compare.IsExport):
			return problem.Usagef("%s is an export, whose records may exist nowhere else; specify another output file", file)
		case slices.ContainsFunc(inputs, isIt):
			return problem.Usagef("%s is needed by this command, and would be overwritten by its output; specify another output file", file)
		}
	}
	for _, out := range outs {
		if err := CheckWritable(out.File); err != nil {
			return problem.Usagef("-o %s=%s: %v; nothing was changed; specify a writable file", out.Format, out.File, err)
		}
	}
	return nil
}

// sameFile reports whether two paths name the same file, even if the file does not exist yet.
func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	if errA == nil && errB == nil {
		return os.SameFile(x, y)
	}
	return b != "-" && RelativePath(".", a) == RelativePath(".", b)
}

// CheckWritable tests that a file can be written, without modifying it. Named pipes are skipped, because closing one sends EOF to its
// reader.
func CheckWritable(file string) error {
	if info, err := os.Stat(file); file == "" || err == nil && info.Mode()&os.ModeNamedPipe != 0 {
		return nil
	}
	if err := disk.CheckLinks(file); err != nil {
		return err
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err == nil {
		defer os.Remove(file)
	} else if f, err = os.OpenFile(file, os.O_WRONLY|os.O_CREATE, 0o666); err != nil {
		return err
	}
	return f.Close()
}

// RelativePath returns name relative to dir, with forward slashes. A file outside dir gets its absolute path.
func RelativePath(dir, name string) string {
	if name == "-" {
		return "stdin"
	}
	root, err1 := filepath.Abs(dir)
	file, err2 := filepath.Abs(name)
	if err1 == nil && err2 == nil {
		if rel, err := filepath.Rel(root, file); err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel)
		}
		return filepath.ToSlash(file)
	}
	return filepath.ToSlash(name)
}
