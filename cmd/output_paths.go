package cmd

import (
	"io"
	"os"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/mm2doctor/mm2doctor/translate/apply"
)

// checkOutputPaths validates output files before a command does any work. It rejects unwritable report files, and outputs that would
// overwrite an input, another output or a journal (the only way to roll back a write).
func checkOutputPaths(inputs []string, outs []output, more ...string) error {
	files := slices.Clone(more)
	for _, out := range outs {
		files = append(files, out.file)
	}
	for i, file := range files {
		info, err := os.Stat(file)
		isIt := func(other string) bool { return sameFile(file, other) }
		switch {
		case file == "", err == nil && !info.Mode().IsRegular(): // writing to a device such as /dev/null overwrites nothing
		case slices.ContainsFunc(files[:i], isIt):
			return problem.Usagef("%s is used for two outputs, and the second would overwrite the first; use a separate file for each", file)
		case fileHasFormat(file, apply.IsJournal):
			return problem.Usagef("%s is a journal, the only way to roll back what was written to Kafka; specify another output file", file)
		case slices.ContainsFunc(inputs, isIt):
			return problem.Usagef("%s is needed by this command, and would be overwritten by its output; specify another output file", file)
		}
	}
	for _, out := range outs {
		if err := checkWritable(out.file); err != nil {
			return problem.Usagef("-o %s=%s: %v; nothing was changed; specify a writable file", out.format, out.file, err)
		}
	}
	return nil
}

func (cf *connectionFlags) inputs(more ...string) []string {
	return slices.Concat(cf.Files, []string{cf.SourceConfig, cf.TargetConfig, cf.ConnectTLSFile}, more)
}

// sameFile reports whether two paths name the same file, even if the file does not exist yet.
func sameFile(a, b string) bool {
	x, errA := os.Stat(a)
	y, errB := os.Stat(b)
	if errA == nil && errB == nil {
		return os.SameFile(x, y)
	}
	return b != "-" && relativePath(".", a) == relativePath(".", b)
}

// checkWritable tests that a file can be written, without modifying it. Named pipes are skipped, because closing one sends EOF to its
// reader.
func checkWritable(file string) error {
	if info, err := os.Stat(file); file == "" || err == nil && info.Mode()&os.ModeNamedPipe != 0 {
		return nil
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err == nil {
		defer os.Remove(file)
	} else if f, err = os.OpenFile(file, os.O_WRONLY|os.O_CREATE, 0o666); err != nil {
		return err
	}
	return f.Close()
}

// fileHasFormat reports whether the start of a regular file matches a format. It returns false for pipes, because reading would consume
// their data.
func fileHasFormat(file string, format func(head []byte) bool) bool {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() {
		return false
	}
	head, _ := readHead(file)
	return format(head)
}

func readHead(file string) ([]byte, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	head := make([]byte, 4096)
	n, _ := io.ReadFull(f, head)
	return head[:n], nil
}
