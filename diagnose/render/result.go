package render

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"path"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

// FindingsWithFiles is the input of the lint and CI renderers: the findings and the files that they refer to.
type FindingsWithFiles struct {
	Tool                  finding.ToolInfo
	Command               string // the mm2doctor subcommand, such as "check"
	Findings              []finding.Finding
	NotChecked            []finding.NotChecked
	Files                 []ConfigFile // the files that were linted, in order
	ReferencedFiles       []ConfigFile // files that findings refer to but that were not checked
	SuppressedCount       int
	BelowMinSeverityCount int
	FailOn                finding.Severity
	ExitCode              int // exit code to include in the report; negative to omit it

	report *finding.Report // the diagnose report that the findings came from; nil when files were linted
}

type ConfigFile struct {
	Name string // the name by which findings refer to the file (finding.Subject.File)
	Path string // relative to the working directory, with slashes; defaults to Name
	Text []byte // file content; empty if it must not be shown
	// IsExtract is true if Text has lines that differ from the file's. Nobody may replace a line with such a one, so no diff is shown.
	IsExtract bool

	cachedLines []string
	secretLines finding.SecretLines
	maskedLines map[int]string // cache by line number: long lines with their secrets masked
}

// FindingsFromReport converts a diagnosis to the input of the CI formats. exit is the exit code that they show.
func FindingsFromReport(r *finding.Report, failOn finding.Severity, exit int) *FindingsWithFiles {
	return &FindingsWithFiles{
		Tool:       r.Tool,
		Command:    r.Command,
		Findings:   r.Findings,
		NotChecked: r.NotChecked,
		FailOn:     failOn,
		ExitCode:   exit,
		report:     r,
	}
}

var formats = []struct {
	name  string
	write func(io.Writer, *FindingsWithFiles, Options) error
}{
	{"markdown", WriteMarkdown}, {"sarif", WriteSARIF}, {"junit", WriteJUnit}, {"github", WriteGitHubAnnotations}, {"codeclimate", WriteCodeClimate}, {"checkstyle", WriteCheckstyle},
}

func CIFormatNames() []string {
	var out []string
	for _, f := range formats {
		out = append(out, f.name)
	}
	return out
}

func WriteCIFormat(w io.Writer, format string, fwf *FindingsWithFiles, o Options) error {
	for _, f := range formats {
		if f.name == format {
			if err := f.write(w, fwf, o); err != nil {
				return fmt.Errorf("writing the report as %s: %w", format, err)
			}
			return nil
		}
	}
	return fmt.Errorf("unknown format %q", format)
}

// location is where a finding applies: a position in a file, or else a group, topic or other Kafka resource.
type location struct {
	finding.Subject
	path string // relative, with slashes; empty if there is no file
	file *ConfigFile
	// toLineEnd means that the location is a value in a properties file, and so extends to the end of the line.
	toLineEnd bool
}

// locations returns all file positions of a finding. If there are none, it returns one location for f.Subject.
func (fwf *FindingsWithFiles) locations(f *finding.Finding) []location {
	var out []location
	for _, s := range f.Subjects {
		if s.File != "" {
			out = append(out, fwf.locate(s).adjustFor(f))
		}
	}
	if len(out) == 0 {
		out = append(out, fwf.locate(f.Subject).adjustFor(f))
	}
	return out
}

func (fwf *FindingsWithFiles) locate(s finding.Subject) location {
	out := location{Subject: s}
	if s.File == "" {
		return out
	}
	out.path = slashPath(s.File)
	for _, list := range [][]ConfigFile{fwf.Files, fwf.ReferencedFiles} {
		for i := range list {
			if f := &list[i]; f.Name == s.File {
				out.file = f
				if f.Path != "" {
					out.path = f.Path
				}
				return out
			}
		}
	}
	return out
}

// fallbackPath returns the file to which a finding about a cluster is attached, at line 1, in formats that require a
// file for every finding.
func (fwf *FindingsWithFiles) fallbackPath() string {
	if len(fwf.Files) == 0 {
		return "mm2doctor"
	}
	return fwf.locate(finding.Subject{File: fwf.Files[0].Name}).path
}

func slashPath(name string) string {
	if name == "-" {
		return "stdin"
	}
	return path.Clean(strings.ReplaceAll(name, "\\", "/"))
}

// message joins a finding's cause, consequence and first fix with sep, for the CI formats.
func message(f *finding.Finding, sep string) string {
	var parts []string
	for _, p := range []string{f.Cause, f.Consequence, fixText(f)} {
		if p = oneLine(p); p != "" {
			parts = append(parts, truncate(p, longText))
		}
	}
	return strings.Join(parts, sep)
}

func fixText(f *finding.Finding) string {
	if len(f.Fixes) == 0 || f.Fixes[0].Text == "" {
		return ""
	}
	return "Fix: " + f.Fixes[0].Text
}

// Length limits, in characters, for texts and keys in reports: a value can list thousands of topics. JSON is never truncated.
const (
	longText = 2000
	longName = 200
)

func truncate(text string, n int) string {
	if len(text) <= n {
		return text
	}
	at := 0
	for i := range text {
		if n--; n < 0 {
			return text[:at] + "…"
		}
		at = i
	}
	return text
}

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// headline returns a finding's code and slug, such as "MM2D-301 group-offset-sync-disabled".
func headline(f *finding.Finding) string { return strings.TrimSpace(codeOf(f) + " " + string(f.Slug)) }

// fingerprint returns an ID by which CI systems recognize a finding across runs, so it does not depend on line numbers. seen counts the IDs
// returned so far, so that otherwise identical findings get different IDs.
func fingerprint(seen map[string]int, f *finding.Finding, s location) string {
	part := ""
	if s.Partition != nil {
		part = fmt.Sprint(*s.Partition)
	}
	at := cmp.Or(s.Key, strings.TrimSpace(s.line()))
	h := sha256.New()
	for _, x := range []string{f.ID, string(f.Slug), f.Flow, s.path, at, s.Group, s.Topic, part, s.Connector, s.Cluster} {
		fmt.Fprintf(h, "%d:%s,", len(x), x)
	}
	sum := hex.EncodeToString(h.Sum(nil)[:16])
	seen[sum]++
	if n := seen[sum]; n > 1 {
		fmt.Fprintf(h, "%d", n)
		return hex.EncodeToString(h.Sum(nil)[:16])
	}
	return sum
}

// resource describes the flow, group, topic, connector, cluster and partition that a finding refers to.
func (s location) resource(f *finding.Finding) string {
	parts := []string{}
	for _, p := range []struct{ noun, name string }{{"", f.Flow}, {"group ", s.Group}, {"topic ", s.Topic}, {"connector ", s.Connector}, {"cluster ", s.Cluster}} {
		if p.name != "" {
			parts = append(parts, p.noun+p.name)
		}
	}
	if s.Partition != nil && *s.Partition >= 0 {
		parts = append(parts, fmt.Sprintf("partition %d", *s.Partition))
	}
	return strings.Join(parts, ", ")
}

// describe formats a location as "file:line:column (key)", or names the Kafka resource if there is no file.
func (s location) describe(f *finding.Finding) string {
	if s.path == "" {
		return s.resource(f)
	}
	out := s.path
	if s.Line > 0 {
		out += fmt.Sprintf(":%d", s.Line)
		if s.Column > 0 {
			out += fmt.Sprintf(":%d", s.column())
		}
	}
	if s.Key != "" {
		out += " (" + truncate(s.Key, longName) + ")"
	}
	return out
}
