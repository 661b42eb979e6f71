// Package output handles the -o flag: it parses the formats and files, checks that no input or journal would be
// overwritten, and writes the results.
package output

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cmdline"
	"github.com/mm2doctor/mm2doctor/diagnose/render"
	"github.com/mm2doctor/mm2doctor/internal/disk"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/shell"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// Destination is one parsed -o FORMAT[=FILE] flag.
type Destination struct{ Format, File string }

// Parse parses the values of -o. known lists the valid formats, of which the first is the default. In the result, files
// come before standard output.
func Parse(in []string, known ...string) ([]Destination, error) {
	if len(in) == 0 {
		in = []string{known[0]}
	}
	var out []Destination
	stdout := 0
	for _, v := range in {
		format, file, named := strings.Cut(v, "=")
		if !slices.Contains(known, format) {
			return nil, unknownFormatError(v, known)
		}
		if named && file == "" {
			return nil, problem.Usagef("-o %s: the file name is missing; use -o %s=FILE, or -o %s for standard output", v, format, format)
		}
		if file == "" {
			stdout++
		} else if slices.ContainsFunc(out, func(o Destination) bool { return o.File == file }) {
			return nil, problem.Usagef("-o %s: %s is used twice; each format needs its own file", v, file)
		}
		out = append(out, Destination{format, file})
	}
	// Write files before stdout: if a file is unwritable, mm2doctor exits with code 2 and must leave stdout empty.
	slices.SortStableFunc(out, func(a, b Destination) int { return cmp.Compare(b.File, a.File) })
	if stdout > 1 {
		return nil, problem.Usagef("-o: only one format can go to standard output; write the others to files, such as -o json=report.json")
	}
	return out, nil
}

// formatOfExtension has the file extensions that differ from the name of their format.
var formatOfExtension = map[string]string{"txt": "text", "md": "markdown", "htm": "html", "sh": "script", "prom": "prometheus"}

// unknownFormatError recognizes a file name, which is what -o takes in many other tools.
func unknownFormatError(value string, known []string) error {
	extension := strings.ToLower(strings.TrimPrefix(filepath.Ext(value), "."))
	if extension == "" || strings.Contains(value, "=") {
		return problem.Usagef("-o %s: must be one of %s", value, strings.Join(known, ", "))
	}
	if format := cmp.Or(formatOfExtension[extension], extension); slices.Contains(known, format) {
		return problem.Usagef("-o %s: name the format before the file: -o %s=%s", value, format, shell.Quote(value))
	}
	return problem.Usagef("-o %s: must be one of %s; for a file, use -o FORMAT=%s", value, strings.Join(known, ", "), shell.Quote(value))
}

// Write opens each destination in turn, and calls write with its writer, its screen properties and its format.
func Write(outs []Destination, streams *term.Streams, write func(io.Writer, term.Screen, string) error) error {
	for _, out := range outs {
		w, screen := io.Writer(streams.Out), streams.OutScreen()
		if out.Format != "text" {
			w = streams.MachineReadableOut()
		}
		if slices.Contains([]string{"text", "brief", "markdown"}, out.Format) {
			w = term.NewWorkflowCommandGuard(w)
		}
		if info, err := os.Stat(out.File); out.Format == "prometheus" && out.File != "" && (err != nil || info.Mode().IsRegular()) {
			// Replace the file atomically and make it world-readable, because the Prometheus node exporter may read it
			// at any moment, and runs as another user.
			if err := disk.ReplaceAtomically(out.File, func(f *os.File) error {
				return cmp.Or(f.Chmod(0o644), write(f, screen, out.Format))
			}); err != nil {
				return problem.Usagef("-o %s=%s: %v; specify a file in a writable directory", out.Format, out.File, err)
			}
			continue
		}
		var file *os.File
		if out.File != "" {
			var err error
			if file, err = os.Create(out.File); err != nil {
				return problem.Usagef("-o %s=%s: %v; specify a writable file", out.Format, out.File, err)
			}
			w, screen = file, term.NewScreen(file, streams.Env)
		}
		err := write(w, screen, out.Format)
		if file != nil {
			if cerr := file.Close(); err == nil {
				err = cerr
			}
		}
		if err != nil && file != nil {
			return problem.Usagef("writing the report: %v; do not use %s, it is incomplete", err, out.File)
		}
		if err != nil {
			return problem.Usagef("writing the report: %w; write elsewhere with -o %s=FILE", err, out.Format)
		}
	}
	return nil
}

// FindingFormats lists the -o formats that both check and diagnose offer: text, JSON and the formats for CI systems.
// JSON contains the full report, whereas the CI formats contain the findings.
var FindingFormats = append([]string{"text", "json"}, render.CIFormatNames()...)

// AddFlag adds the flag -o, which accepts the given formats, to a command.
func AddFlag(c *cobra.Command, to *[]string, formats ...string) {
	c.Flags().StringArrayVarP(to, "output", "o", nil, "FORMAT or FORMAT=FILE: "+strings.Join(formats, ", ")+"; repeatable")
	cmdline.CompleteFlag(c, "output", formats...)
}

func HasJSON(outs []Destination) bool {
	return slices.ContainsFunc(outs, func(o Destination) bool { return o.Format == "json" })
}

func OnlyJSON(outs []Destination) []Destination {
	return slices.DeleteFunc(slices.Clone(outs), func(o Destination) bool { return o.Format != "json" })
}
