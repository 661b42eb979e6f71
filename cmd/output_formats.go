package cmd

import (
	"cmp"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/problem"

	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// output is one parsed -o FORMAT[=FILE] flag.
type output struct{ format, file string }

func parseOutputs(in []string, known ...string) ([]output, error) {
	if len(in) == 0 {
		in = []string{known[0]}
	}
	var out []output
	stdout := 0
	for _, v := range in {
		format, file, named := strings.Cut(v, "=")
		if !slices.Contains(known, format) {
			return nil, problem.Usagef("-o %s: must be one of %s", v, strings.Join(known, ", "))
		}
		if named && file == "" {
			return nil, problem.Usagef("-o %s: the file name is missing; use -o %s=FILE, or -o %s for standard output", v, format, format)
		}
		if file == "" {
			stdout++
		} else if slices.ContainsFunc(out, func(o output) bool { return o.file == file }) {
			return nil, problem.Usagef("-o %s: %s is used twice; each format needs its own file", v, file)
		}
		out = append(out, output{format, file})
	}
	// Write files before stdout: if a file is unwritable, mm2doctor exits with code 2 and must leave stdout empty.
	slices.SortStableFunc(out, func(a, b output) int { return cmp.Compare(b.file, a.file) })
	if stdout > 1 {
		return nil, problem.Usagef("-o: only one format can go to standard output; write the others to files, such as -o json=report.json")
	}
	return out, nil
}

func writeOutputs(outs []output, streams *term.Streams, write func(io.Writer, term.Screen, string) error) error {
	for _, out := range outs {
		w, screen := io.Writer(streams.Out), streams.OutScreen()
		if out.format != "text" {
			w = streams.MachineReadableOut()
		}
		if slices.Contains([]string{"text", "brief", "markdown"}, out.format) {
			w = term.NewWorkflowCommandGuard(w)
		}
		if info, err := os.Stat(out.file); out.format == "prometheus" && out.file != "" && (err != nil || info.Mode().IsRegular()) {
			// The node exporter may read the file at any moment, and runs as another user.
			if err := disk.ReplaceAtomically(out.file, func(f *os.File) error {
				return cmp.Or(f.Chmod(0o644), write(f, screen, out.format))
			}); err != nil {
				return problem.Usagef("-o %s=%s: %v; specify a file in a writable directory", out.format, out.file, err)
			}
			continue
		}
		var file *os.File
		if out.file != "" {
			var err error
			if file, err = os.Create(out.file); err != nil {
				return problem.Usagef("-o %s=%s: %v; specify a writable file", out.format, out.file, err)
			}
			w, screen = file, term.NewScreen(file, streams.Env)
		}
		err := write(w, screen, out.format)
		if file != nil {
			if cerr := file.Close(); err == nil {
				err = cerr
			}
		}
		if err != nil && file != nil {
			return problem.Usagef("writing the report: %v; do not use %s, it is incomplete", err, out.file)
		}
		if err != nil {
			return problem.Usagef("writing the report: %w; write elsewhere with -o %s=FILE", err, out.format)
		}
	}
	return nil
}
