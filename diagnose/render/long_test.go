package render

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// longResult returns a result for a minified file, with two findings near the end of its only line and one with a very long fix.
func longResult() *FindingsWithFiles {
	text := `{"ä𝒳":"` + strings.Repeat("topic-1|", 1<<14) + `","groups":"x","tasks.max":"y"}`
	at := func(key string) finding.Subject {
		return finding.Subject{File: "a:b/c.json", Line: 1, Column: strings.Index(text, `"`+key) + 1, Key: key}
	}
	fwf := &FindingsWithFiles{Command: "check", FailOn: finding.Error, ExitCode: 1, Files: []ConfigFile{{Name: "a:b/c.json", Text: []byte(text)}}}
	for i, key := range []string{"ä𝒳", "groups", "tasks.max"} {
		fwf.Findings = append(fwf.Findings, finding.Finding{Code: 504, ID: "MM2D-504", Slug: "malformed-value", Severity: finding.Error, Subject: at(key), SubjectCount: 1, Cause: "Because " + key + ".",
			Fixes: []finding.Fix{{Text: "Write " + strings.Repeat("x", 100_000*(1-min(i, 1))) + "."}}})
	}
	return fwf
}

// A list of thousands of topics, in a source line or a fix, neither bloats a report nor hides the findings after it.
func TestLongLinesAreTruncated(t *testing.T) {
	for f, most := range map[string]int{"markdown": 12_000, "sarif": 12_000, "junit": 8000, "github": 6000, "codeclimate": 6000, "checkstyle": 6000} {
		var b bytes.Buffer
		if err := WriteCIFormat(&b, f, longResult(), Options{}); err != nil {
			t.Fatal(err)
		}
		if b.Len() > most || strings.Count(b.String(), "Because") < 3 || !strings.Contains(b.String(), "x…") {
			t.Errorf("%s: %d bytes\n%.2000s", f, b.Len(), b.String())
		}
	}
	var md, text bytes.Buffer
	if err := WriteMarkdown(&md, longResult(), Options{}); err != nil {
		t.Fatal(err)
	}
	if n := strings.Count(md.String(), "<details>"); n != 3 || !strings.Contains(md.String(), `1 | …`) || !strings.Contains(md.String(), `"tasks.max":"y"}`) {
		t.Errorf("%d details\n%s", n, md.String())
	}
	narrow := Options{Screen: term.Screen{Unicode: true, Width: 80}}
	if err := WriteLintText(&text, longResult(), LintOptions{Options: narrow}); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(text.String()) {
		if strings.Contains(line, "|topic-1") && term.DisplayWidth(line) > 81 {
			t.Errorf("%d columns: %s", term.DisplayWidth(line), line)
		}
	}
	if !strings.Contains(text.String(), `|topic-1|","groups":"x","tasks.max":"y…`) {
		t.Error(text.String())
	}
}

func TestColumnsAreUTF16InAllFormats(t *testing.T) {
	const want = 131092 // counting bytes would give three more: ä and 𝒳 are six bytes but three UTF-16 units
	fwf := longResult()
	for f, part := range map[string]string{"sarif": `"startColumn": 131092,`, "junit": ":1:131092 ", "github": ",col=131092,", "checkstyle": `column="131092"`, "markdown": ":1:131092 "} {
		var b bytes.Buffer
		if err := WriteCIFormat(&b, f, fwf, Options{}); err != nil || !strings.Contains(b.String(), part) {
			t.Errorf("%s: %v, no %s", f, err, part)
		}
	}
	var text, js bytes.Buffer
	if err := WriteLintText(&text, fwf, LintOptions{}); err != nil || !strings.Contains(text.String(), "c.json:1:131092: error") {
		t.Errorf("text: %v", err)
	}
	var got struct {
		Findings []struct{ Subject finding.Subject }
	}
	if err := WriteLintJSON(&js, fwf); err != nil || json.Unmarshal(js.Bytes(), &got) != nil || got.Findings[1].Subject.Column != want || fwf.Findings[1].Subject.Column == want {
		t.Errorf("json: %v %+v", err, got)
	}
}

// A region has a snippet, a short line is included as context, and a colon in a file name is escaped so that it is not read as a URI
// scheme.
func TestSARIFLocations(t *testing.T) {
	fwf := longResult()
	fwf.Files[0].Text = []byte(`{"groups": "é"}`)
	fwf.Findings = fwf.Findings[1:2]
	fwf.Findings[0].Subject.Column = 2
	var b bytes.Buffer
	if err := WriteSARIF(&b, fwf, Options{}); err != nil {
		t.Fatal(err)
	}
	flat := strings.Join(strings.Fields(b.String()), "")
	for _, want := range []string{`"uri":"a%3Ab/c.json"`, `"region":{"startLine":1,"startColumn":12,"endColumn":15,"snippet":{"text":"\"é\""}},"contextRegion":{"startLine":1,"snippet":{"text":"{\"groups\":\"é\"}"}}`} {
		if !strings.Contains(flat, want) {
			t.Errorf("no %s in %s", want, b.String())
		}
	}
}
