package render

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/mm2doctor/mm2doctor/fixtures/support/golden"
	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

const linted = "clusters = a, b\na.bootstrap.servers = a:9092\n\ta->b.enabled = true # é|<b>\r\na.sasl.jaas.config = Module required username=\"u\" password=\"hunter2\";\nreplication.factor = 1\n"

// lintResult returns a hand-built result for testing layout. Its findings need not be plausible.
func lintResult() *FindingsWithFiles {
	file := "conf/mm2 ü.properties"
	at := func(line, column int, key string) finding.Subject {
		return finding.Subject{File: file, Line: line, Column: column, Key: key}
	}
	edit := confdoc.Edit{File: file, Start: strings.Index(linted, " # é"), End: strings.Index(linted, "\r\na.sasl")}
	return &FindingsWithFiles{
		Tool: finding.ToolInfo{Name: "mm2doctor", Version: "0.1.0"}, Command: "check", FailOn: finding.Error, ExitCode: 1, SuppressedCount: 2, BelowMinSeverityCount: 1,
		Files:      []ConfigFile{{Name: file, Text: []byte(linted)}, {Name: "/etc/clean.yaml", Text: []byte("a: 1\n")}},
		NotChecked: []finding.NotChecked{{Check: "MM2D-602", Why: "a file has no ACLs"}},
		Findings: []finding.Finding{
			{Code: 301, ID: "MM2D-301", CodeText: "MM2D-301", Slug: "group-offset-sync-disabled", Severity: finding.Error, Flow: "a->b", Subject: at(3, 2, "a->b.enabled"), SubjectCount: 1,
				Cause: "a->b is enabled | and sync.group.offsets.enabled is not, 100% sure, see @team & <x>.", Consequence: "No offset is committed on b.",
				Fixes: []finding.Fix{{Mode: "dedicated", Text: "Take out the comment: it is a part of the value.", Edits: []confdoc.Edit{edit},
					Steps: []finding.FixStep{{Text: "in mm2.properties write", Properties: finding.NamedValues{{Name: "a->b.sync.group.offsets.enabled", Value: true}}}}}},
				ConfirmCommands: []finding.SuggestedCommand{{Command: "grep -n sync.group mm2.properties", LookFor: "no line"}}},
			{Code: 316, ID: "MM2D-316/KAFKA-1", CodeText: "MM2D-316", Slug: "target-rewound-every-pass", Severity: finding.Warning, Subject: at(4, 1, "a.sasl.jaas.config"), SubjectCount: 2,
				Subjects: []finding.Subject{at(4, 1, "a.sasl.jaas.config"), at(5, 22, "replication.factor")}, Cause: "Two places\nof one fault."},
			{Code: 217, ID: "MM2D-217", CodeText: "MM2D-217", Slug: "group-not-on-source", Severity: finding.Info, Flow: "a->b", Subject: finding.Subject{Group: "billing", Topic: "orders", Partition: ptr(int32(3))}, SubjectCount: 1, Cause: "No such group."},
		},
	}
}

func TestLintGolden(t *testing.T) {
	for _, f := range CIFormatNames() {
		var b bytes.Buffer
		if err := WriteCIFormat(&b, f, lintResult(), Options{}); err != nil {
			t.Fatal(err)
		}
		golden.Check(t, "testdata/lint."+f, b.Bytes())
		if f != "github" && strings.Contains(b.String(), "hunter2") || strings.Contains(b.String(), "hunter2") {
			t.Errorf("%s shows a password", f)
		}
	}
	for name, o := range map[string]Options{"text": {Screen: term.Screen{Unicode: true}, ExitCode: 1}, "narrow": {Screen: term.Screen{Width: 50}, ExitCode: 1}, "verbose": {Verbose: true, ExitCode: -1}} {
		var b bytes.Buffer
		if err := WriteLintText(&b, lintResult(), LintOptions{Options: o}); err != nil {
			t.Fatal(err)
		}
		golden.Check(t, "testdata/lint."+name, b.Bytes())
		if strings.Contains(b.String(), "hunter2") {
			t.Errorf("%s shows a password", name)
		}
	}
}

func TestLintTextShowsOneCauseOnce(t *testing.T) {
	r := lintResult()
	again := r.Findings[0]
	again.Subject.Line, again.Subject.Key = 1, "clusters"
	again.Fixes = []finding.Fix{{Text: "Another fix."}}
	r.Findings = append(r.Findings, again, again)
	var b strings.Builder
	if err := WriteLintText(&b, r, LintOptions{HideInfo: true}); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		"error MM2D-301":              1,
		"a->b is enabled":             1,
		"clusters = a, b":             1,
		"Take out the comment":        1,
		"Another fix.":                1,
		"MM2D-217":                    0,
		"3 errors, 1 warning, 1 info": 1,
		"; -v shows info":             1,
	} {
		if got := strings.Count(b.String(), text); got != want {
			t.Errorf("%q appears %d times, want %d:\n%s", text, got, want, &b)
		}
	}
}

func TestSameStatementAboutSeveralSettingsIsOneCause(t *testing.T) {
	r := &FindingsWithFiles{}
	for _, setting := range []string{"x.y", "z", "w"} {
		subject := finding.Subject{File: "mm2.properties", Key: "a->b." + setting}
		r.Findings = append(r.Findings, finding.Finding{Subject: subject, Cause: setting + " has no effect.", CauseSetting: setting})
	}
	r.Findings[2].Subject.File = "other.properties"
	var causes []string
	for _, block := range r.lintBlocks(false) {
		causes = append(causes, block.causes())
	}
	if want := []string{"x.y has no effect. The same applies to z.", "w has no effect."}; !slices.Equal(causes, want) {
		t.Errorf("got %q, want %q", causes, want)
	}
}

// The output is valid against the official SARIF 2.1.0 schema for check, for diagnose and for an empty result.
func TestSARIFSchema(t *testing.T) {
	b, err := os.ReadFile("testdata/sarif/sarif-schema-2.1.0.json")
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(b))
	if err != nil {
		t.Fatal(err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	if err := c.AddResource("sarif.json", doc); err != nil {
		t.Fatal(err)
	}
	schema, err := c.Compile("sarif.json")
	if err != nil {
		t.Fatal(err)
	}
	for name, fwf := range map[string]*FindingsWithFiles{"lint": lintResult(), "diagnose": FindingsFromReport(broken(), finding.Error, 1), "nothing": {Tool: finding.ToolInfo{Name: "mm2doctor"}, Command: "check"}} {
		var b bytes.Buffer
		if err := WriteSARIF(&b, fwf, Options{}); err != nil {
			t.Fatal(err)
		}
		v, err := jsonschema.UnmarshalJSON(&b)
		if err != nil {
			t.Fatal(err)
		}
		if err := schema.Validate(v); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		v.(map[string]any)["runs"].([]any)[0].(map[string]any)["results"] = "none"
		if schema.Validate(v) == nil {
			t.Errorf("%s: the schema accepts anything", name)
		}
	}
}

// sarifOf renders a result as SARIF and parses it back.
func sarifOf(t *testing.T, fwf *FindingsWithFiles) sarifRun {
	t.Helper()
	var b bytes.Buffer
	if err := WriteSARIF(&b, fwf, Options{}); err != nil {
		t.Fatal(err)
	}
	var l sarifLog
	if err := json.Unmarshal(b.Bytes(), &l); err != nil {
		t.Fatal(err)
	}
	return l.Runs[0]
}

func TestSARIF(t *testing.T) {
	run := sarifOf(t, lintResult())
	r := run.Results[0]
	p := r.Locations[0].Physical
	if p.Artifact != (sarifURI{URI: "conf/mm2%20%C3%BC.properties", Base: "%SRCROOT%"}) {
		t.Errorf("%+v", p.Artifact)
	}
	if g := *p.Region; g.StartLine != 3 || g.StartColumn != 2 || g.EndColumn != 14 {
		t.Errorf("%+v", g)
	}
	// " # é|<b>" is eight UTF-16 units and nine bytes.
	if d := r.Fixes[0].Changes[0].Replacements[0].Deleted; d != (sarifRegion{StartLine: 3, StartColumn: 21, EndLine: 3, EndColumn: 29}) {
		t.Errorf("%+v", d)
	}
	if run.Artifacts[1].Location != (sarifURI{URI: "file:///etc/clean.yaml"}) {
		t.Errorf("%+v", run.Artifacts[1])
	}
	if x := run.Results[1]; x.RuleID != "MM2D-316/KAFKA-1" || run.Tool.Driver.Rules[x.RuleIndex].ID != "MM2D-316" || len(x.Related) != 1 || x.Level != "warning" {
		t.Errorf("%+v", x)
	}
	if x := run.Results[2]; x.Locations[0].Physical.Region.StartLine != 1 || x.Locations[0].Logical[0].Name != "a->b/billing/orders/3" || x.Level != "note" {
		t.Errorf("%+v", x)
	}
	for _, rule := range run.Tool.Driver.Rules {
		if rule.Help == nil || !strings.HasPrefix(rule.Help.Markdown, "# "+rule.ID) || !strings.HasSuffix(rule.HelpURI, "/docs/codes/"+rule.ID+".md") {
			t.Errorf("rule %s without its page", rule.ID)
		}
	}
}

// Fingerprints do not change when lines are inserted above a finding, and differ between two findings for the same key.
func TestFingerprints(t *testing.T) {
	prints := func(fwf *FindingsWithFiles) (out []string) {
		for _, x := range sarifOf(t, fwf).Results {
			out = append(out, x.Fingerprints["mm2doctor/v1"])
		}
		return out
	}
	fwf := lintResult()
	fwf.Findings = append(fwf.Findings, fwf.Findings[0])
	before := prints(fwf)
	moved := lintResult()
	moved.Findings = append(moved.Findings, moved.Findings[0])
	moved.Files[0].Text = append([]byte("# one\n# two\n"), moved.Files[0].Text...)
	for i := range moved.Findings {
		f := &moved.Findings[i]
		f.Subject.Line += 2
		f.Subjects = slices.Clone(f.Subjects)
		for j := range f.Subjects {
			f.Subjects[j].Line += 2
		}
	}
	if after := prints(moved); !slices.Equal(before, after) {
		t.Errorf("%v became %v", before, after)
	}
	slices.Sort(before)
	if n := len(slices.Compact(before)); n != len(before) {
		t.Errorf("%d fingerprints of %d findings", n, len(fwf.Findings))
	}
}

func TestGitHubEscapes(t *testing.T) {
	fwf := &FindingsWithFiles{Command: "check", Findings: []finding.Finding{
		{ID: "MM2D-217", Slug: "s", Severity: finding.Info, Subject: finding.Subject{File: "a,b:c%.properties", Line: 2}, Cause: "one"},
		{ID: "MM2D-301", Slug: "s", Severity: finding.Error, Cause: "100%\r\n::error::forged", Consequence: "c"},
	}}
	var b bytes.Buffer
	if err := WriteGitHubAnnotations(&b, fwf, Options{}); err != nil {
		t.Fatal(err)
	}
	want := "::error title=MM2D-301 s::100%25 ::error::forged%0Ac\n::notice file=a%2Cb%3Ac%25.properties,line=2,title=MM2D-217 s::one\n"
	if b.String() != want {
		t.Errorf("%q, want %q", b.String(), want)
	}
}

// The XML and JSON formats parse and have the right counts, even with characters that are illegal in XML.
func TestFormatsParse(t *testing.T) {
	fwf := lintResult()
	fwf.Findings[0].Cause = "bell \x07 nul \x00 ]]> <x> \xff"
	for _, f := range []func(*bytes.Buffer) error{
		func(b *bytes.Buffer) error { return WriteJUnit(b, fwf, Options{}) },
		func(b *bytes.Buffer) error { return WriteCheckstyle(b, fwf, Options{}) },
	} {
		var b bytes.Buffer
		if err := f(&b); err != nil {
			t.Fatal(err)
		}
		var any struct {
			Tests    int `xml:"tests,attr"`
			Failures int `xml:"failures,attr"`
			Skipped  int `xml:"skipped,attr"`
			Files    []struct {
				Name   string     `xml:"name,attr"`
				Errors []struct{} `xml:"error"`
			} `xml:"file"`
		}
		if err := xml.Unmarshal(b.Bytes(), &any); err != nil {
			t.Fatalf("%v\n%s", err, b.String())
		}
		if any.Tests > 0 && (any.Tests != 6 || any.Failures != 1 || any.Skipped != 1) {
			t.Errorf("%+v\n%s", any, b.String())
		}
		if len(any.Files) > 0 && (len(any.Files) != 3 || len(any.Files[0].Errors) != 3 || len(any.Files[1].Errors) != 0) {
			t.Errorf("%+v\n%s", any, b.String())
		}
	}
	var b bytes.Buffer
	if err := WriteCodeClimate(&b, fwf, Options{}); err != nil {
		t.Fatal(err)
	}
	var issues []map[string]any
	if err := json.Unmarshal(b.Bytes(), &issues); err != nil {
		t.Fatal(err)
	}
	prints := map[any]bool{}
	for _, x := range issues {
		loc := x["location"].(map[string]any)
		if loc["path"] == "" || strings.HasPrefix(loc["path"].(string), "./") || loc["lines"].(map[string]any)["begin"].(float64) < 1 || x["description"] == "" || x["check_name"] == "" ||
			!slices.Contains([]any{"info", "minor", "major", "critical", "blocker"}, x["severity"]) {
			t.Errorf("%v", x)
		}
		prints[x["fingerprint"]] = true
	}
	if len(issues) != 4 || len(prints) != 4 {
		t.Errorf("%d issues, %d fingerprints", len(issues), len(prints))
	}
}

// With 10,000 findings the output stays within the size limit of a comment, and the omitted findings are counted.
func TestMarkdownFitsInAComment(t *testing.T) {
	fwf := &FindingsWithFiles{Command: "check"}
	for i := range 10_000 {
		fwf.Findings = append(fwf.Findings, finding.Finding{Code: 301, ID: "MM2D-301", Slug: "s", Severity: finding.Error, Subject: finding.Subject{File: fmt.Sprintf("%d.properties", i), Line: i}, Cause: strings.Repeat("x", 200)})
	}
	var b bytes.Buffer
	if err := WriteMarkdown(&b, fwf, Options{}); err != nil {
		t.Fatal(err)
	}
	if b.Len() > 65_000 || !strings.Contains(b.String(), " more, not shown here.") || !strings.Contains(b.String(), "10,000 errors") {
		t.Errorf("%d bytes", b.Len())
	}
}

// GitHub rejects a whole log in which one result has no file.
func TestEverySARIFResultHasAFileAndLine(t *testing.T) {
	for name, fwf := range map[string]*FindingsWithFiles{"lint": lintResult(), "diagnose": FindingsFromReport(broken(), finding.Error, 1),
		"no subject": {Findings: []finding.Finding{{Code: 1, Cause: "unreachable"}}}} {
		results := sarifOf(t, fwf).Results
		if len(results) == 0 {
			t.Errorf("%s: no results", name)
		}
		for _, r := range results {
			if len(r.Locations) != 1 {
				t.Fatalf("%s: %s has %d locations", name, r.RuleID, len(r.Locations))
			}
			if at := r.Locations[0].Physical; at == nil || at.Artifact.URI == "" || at.Region == nil || at.Region.StartLine < 1 {
				t.Errorf("%s: %s is at %+v", name, r.RuleID, at)
			}
		}
	}
}

func TestIgnoredSettingsShareOneEntry(t *testing.T) {
	r := &FindingsWithFiles{}
	for i, key := range []string{"foo", "topcis", "log.dirs"} {
		r.Findings = append(r.Findings, finding.Finding{
			Severity:  finding.Warning,
			Subject:   finding.Subject{File: "mm2.properties", Line: i + 1, Key: key},
			Cause:     "Cause of " + key + ".",
			IsIdleKey: key != "topcis",
		})
	}
	for verbose, causes := range map[bool][]string{
		false: {"These 2 settings are ignored: foo and log.dirs.", "Cause of topcis."},
		true:  {"Cause of foo.", "Cause of topcis.", "Cause of log.dirs."},
	} {
		var b bytes.Buffer
		if err := WriteLintText(&b, r, LintOptions{Options: Options{Verbose: verbose}}); err != nil {
			t.Fatal(err)
		}
		isMissing := func(text string) bool { return !strings.Contains(b.String(), text) }
		label := map[bool]string{false: "\nCause ", true: "  cause "}[verbose]
		if strings.Count(b.String(), label) != len(causes) || slices.ContainsFunc(causes, isMissing) || isMissing("3 warnings") {
			t.Errorf("want %q and 3 warnings:\n%s", causes, &b)
		}
	}
}
