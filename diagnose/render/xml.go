package render

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
)

type checkstyleFile struct {
	Name   string            `xml:"name,attr"`
	Errors []checkstyleError `xml:"error"`
}

type checkstyleError struct {
	Line     int    `xml:"line,attr"`
	Column   int    `xml:"column,attr,omitempty"`
	Severity string `xml:"severity,attr"`
	Message  string `xml:"message,attr"`
	Source   string `xml:"source,attr"`
}

// WriteCheckstyle writes Checkstyle XML, which many CI servers read. Files appear in the order they were checked; findings without a file are
// listed under an empty file name.
func WriteCheckstyle(w io.Writer, fwf *FindingsWithFiles, _ Options) error {
	type report struct {
		XMLName xml.Name          `xml:"checkstyle"`
		Version string            `xml:"version,attr"`
		Files   []*checkstyleFile `xml:"file"`
	}
	out := report{Version: "4.3"}
	byPath := map[string]*checkstyleFile{}
	file := func(path string) *checkstyleFile {
		if byPath[path] == nil {
			byPath[path] = &checkstyleFile{Name: path}
			out.Files = append(out.Files, byPath[path])
		}
		return byPath[path]
	}
	for _, f := range fwf.Files {
		file(fwf.locate(finding.Subject{File: f.Name}).path)
	}
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		for _, s := range fwf.locations(f) {
			text := headline(f) + ": " + message(f, " ")
			if who := s.resource(f); s.path == "" && who != "" {
				text = who + ": " + text
			}
			in := file(s.path)
			in.Errors = append(in.Errors, checkstyleError{max(s.Line, 1), s.column(), f.Severity.String(), text, "mm2doctor." + f.ID + "." + string(f.Slug)})
		}
	}
	return writeXML(w, out)
}

type junitSuite struct {
	Name     string      `xml:"name,attr"`
	Tests    int         `xml:"tests,attr"`
	Failures int         `xml:"failures,attr"`
	Errors   int         `xml:"errors,attr"`
	Skipped  int         `xml:"skipped,attr"`
	Time     string      `xml:"time,attr"`
	Cases    []junitCase `xml:"testcase"`
}

type junitCase struct {
	Name    string     `xml:"name,attr"`
	Class   string     `xml:"classname,attr"`
	File    string     `xml:"file,attr,omitempty"`
	Line    int        `xml:"line,attr,omitempty"`
	Time    string     `xml:"time,attr"`
	Failure *junitText `xml:"failure"`
	Skipped *junitText `xml:"skipped"`
	Out     string     `xml:"system-out,omitempty"`
}

type junitText struct {
	Message string `xml:"message,attr,omitempty"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",chardata"`
}

// WriteJUnit writes JUnit XML with one suite per file (or flow) and one test case per finding. Findings at or above --fail-on fail, lower ones
// pass, and checks that could not run are skipped. A file without findings gets one passing case to show that it was checked.
func WriteJUnit(w io.Writer, fwf *FindingsWithFiles, _ Options) error {
	var suites []*junitSuite
	suite := func(name string) *junitSuite {
		for _, s := range suites {
			if s.Name == name {
				return s
			}
		}
		suites = append(suites, &junitSuite{Name: name, Time: "0"})
		return suites[len(suites)-1]
	}
	for _, f := range fwf.Files {
		suite(fwf.locate(finding.Subject{File: f.Name}).path)
	}
	for i := range fwf.Findings {
		f := &fwf.Findings[i]
		for _, s := range fwf.locations(f) {
			in := suite(cmp.Or(s.path, f.Flow, fwf.Command))
			c := junitCase{Name: caseName(f, s), Class: "mm2doctor." + fwf.Command, File: s.path, Line: s.Line, Time: "0"}
			body := s.describe(f) + "\n" + message(f, "\n")
			if fwf.FailOn > 0 && f.Severity >= fwf.FailOn {
				c.Failure = &junitText{oneLine(f.Cause), f.Severity.String(), body}
				in.Failures++
			} else {
				c.Out = f.Severity.String() + ": " + body
			}
			in.Cases = append(in.Cases, c)
		}
	}
	for _, n := range fwf.NotChecked {
		name := cmp.Or(n.Flow, fwf.Command)
		in := suite(name)
		in.Cases = append(in.Cases, junitCase{
			Name:    n.Check + " not checked",
			Class:   "mm2doctor." + fwf.Command,
			Time:    "0",
			Skipped: &junitText{Message: oneLine(n.Why)},
		})
		in.Skipped++
	}
	type report struct {
		XMLName  xml.Name      `xml:"testsuites"`
		Name     string        `xml:"name,attr"`
		Tests    int           `xml:"tests,attr"`
		Failures int           `xml:"failures,attr"`
		Errors   int           `xml:"errors,attr"`
		Skipped  int           `xml:"skipped,attr"`
		Time     string        `xml:"time,attr"`
		Suites   []*junitSuite `xml:"testsuite"`
	}
	out := report{Name: "mm2doctor " + fwf.Command, Time: "0", Suites: suites}
	for _, s := range suites {
		if len(s.Cases) == 0 {
			s.Cases = append(s.Cases, junitCase{Name: "no finding", Class: "mm2doctor." + fwf.Command, File: s.Name, Time: "0"})
		}
		s.Tests = len(s.Cases)
		out.Tests, out.Failures, out.Skipped = out.Tests+s.Tests, out.Failures+s.Failures, out.Skipped+s.Skipped
	}
	return writeXML(w, out)
}

// caseName returns a JUnit test case name, avoiding line numbers where possible so that the name is stable.
func caseName(f *finding.Finding, s location) string {
	name := headline(f)
	switch who := s.resource(f); {
	case s.Key != "":
		name += ": " + truncate(s.Key, longName)
	case s.path == "" && who != "":
		name += ": " + who
	case s.Line > 0:
		name += fmt.Sprintf(": line %d", s.Line)
	}
	return name
}

// writeXML writes v as indented XML. Characters that XML cannot represent become "?" instead of U+FFFD, which some parsers reject in names.
func writeXML(w io.Writer, v any) error {
	b, err := xml.MarshalIndent(v, "", "  ")
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, xml.Header+strings.ReplaceAll(string(b), "\ufffd", "?")+"\n")
	return err
}
