package render

import (
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/confdoc"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/manual"
	"github.com/mm2doctor/mm2doctor/internal/term"
)

// The subset of SARIF 2.1.0 that mm2doctor writes. Empty values are omitted where the standard defines a default.
type (
	sarifLog struct {
		Schema  string     `json:"$schema"`
		Version string     `json:"version"`
		Runs    []sarifRun `json:"runs"`
	}
	sarifRun struct {
		Tool struct {
			Driver sarifDriver `json:"driver"`
		} `json:"tool"`
		Invocations []sarifInvocation `json:"invocations"`
		Artifacts   []sarifArtifact   `json:"artifacts,omitempty"`
		ColumnKind  string            `json:"columnKind"`
		Results     []sarifResult     `json:"results"`
		Properties  map[string]any    `json:"properties,omitempty"`
	}
	sarifDriver struct {
		Name           string      `json:"name"`
		Version        string      `json:"version,omitempty"`
		InformationURI string      `json:"informationUri"`
		Rules          []sarifRule `json:"rules"`
	}
	sarifRule struct {
		ID               string         `json:"id"`
		Name             string         `json:"name"`
		ShortDescription sarifText      `json:"shortDescription"`
		FullDescription  sarifText      `json:"fullDescription"`
		HelpURI          string         `json:"helpUri"`
		Help             *sarifText     `json:"help,omitempty"`
		Default          sarifDefault   `json:"defaultConfiguration"`
		Properties       map[string]any `json:"properties,omitempty"`
	}
	sarifDefault struct {
		Level string `json:"level"`
	}
	sarifText struct {
		Text     string `json:"text"`
		Markdown string `json:"markdown,omitempty"`
	}
	sarifInvocation struct {
		Successful    bool                `json:"executionSuccessful"`
		ExitCode      *int                `json:"exitCode,omitempty"`
		Notifications []sarifNotification `json:"toolExecutionNotifications,omitempty"`
	}
	sarifNotification struct {
		Level   string    `json:"level"`
		Message sarifText `json:"message"`
	}
	sarifArtifact struct {
		Location sarifURI `json:"location"`
		Roles    []string `json:"roles"`
	}
	sarifURI struct {
		URI   string `json:"uri"`
		Base  string `json:"uriBaseId,omitempty"`
		Index *int   `json:"index,omitempty"`
	}
	sarifResult struct {
		RuleID       string            `json:"ruleId"`
		RuleIndex    int               `json:"ruleIndex"`
		Level        string            `json:"level"`
		Message      sarifText         `json:"message"`
		Locations    []sarifLocation   `json:"locations,omitempty"`
		Related      []sarifLocation   `json:"relatedLocations,omitempty"`
		Fingerprints map[string]string `json:"partialFingerprints"`
		Fixes        []sarifFix        `json:"fixes,omitempty"`
		Properties   map[string]any    `json:"properties,omitempty"`
	}
	sarifLocation struct {
		ID       *int           `json:"id,omitempty"`
		Physical *sarifPhysical `json:"physicalLocation,omitempty"`
		Logical  []sarifLogical `json:"logicalLocations,omitempty"`
	}
	sarifPhysical struct {
		Artifact sarifURI     `json:"artifactLocation"`
		Region   *sarifRegion `json:"region,omitempty"`
		Context  *sarifRegion `json:"contextRegion,omitempty"`
	}
	sarifLogical struct {
		Name string `json:"fullyQualifiedName"`
		Kind string `json:"kind,omitempty"`
	}
	sarifRegion struct {
		StartLine   int        `json:"startLine,omitempty"`
		StartColumn int        `json:"startColumn,omitempty"`
		EndLine     int        `json:"endLine,omitempty"`
		EndColumn   int        `json:"endColumn,omitempty"`
		Snippet     *sarifText `json:"snippet,omitempty"`
	}
	sarifFix struct {
		Description sarifText     `json:"description"`
		Changes     []sarifChange `json:"artifactChanges"`
	}
	sarifChange struct {
		Artifact     sarifURI           `json:"artifactLocation"`
		Replacements []sarifReplacement `json:"replacements"`
	}
	sarifReplacement struct {
		Deleted  sarifRegion `json:"deletedRegion"`
		Inserted *sarifText  `json:"insertedContent,omitempty"`
	}
)

// longLine is the length in bytes above which a source line is truncated in excerpts.
const longLine = 1000

const projectURL = "https://github.com/mm2doctor/mm2doctor"

// WriteSARIF writes a SARIF 2.1.0 log with paths relative to the checkout (%SRCROOT%). Suppressed findings are omitted, because GitHub ignores
// SARIF suppressions and would open an alert.
func WriteSARIF(w io.Writer, fwf *FindingsWithFiles, _ Options) error {
	var run sarifRun
	d := &run.Tool.Driver
	d.Name, d.Version, d.InformationURI, d.Rules = fwf.Tool.Name, fwf.Tool.Version, projectURL, []sarifRule{}
	run.ColumnKind, run.Results = "utf16CodeUnits", []sarifResult{}
	run.Invocations = []sarifInvocation{fwf.invocation()}
	if fwf.SuppressedCount > 0 {
		run.Properties = map[string]any{"silenced": fwf.SuppressedCount}
	}
	for _, f := range fwf.Files {
		s := fwf.locate(finding.Subject{File: f.Name})
		run.Artifacts = append(run.Artifacts, sarifArtifact{s.uri(), []string{"analysisTarget"}})
	}
	for i := range fwf.Findings {
		id := codeOf(&fwf.Findings[i])
		id, _, _ = strings.Cut(id, "/")
		if !slices.ContainsFunc(d.Rules, func(x sarifRule) bool { return x.ID == id }) {
			d.Rules = append(d.Rules, newSARIFRule(id, &fwf.Findings[i]))
		}
	}
	slices.SortFunc(d.Rules, func(a, b sarifRule) int { return strings.Compare(a.ID, b.ID) })
	seen := map[string]int{}
	for i := range fwf.Findings {
		run.Results = append(run.Results, fwf.sarifResult(&fwf.Findings[i], d.Rules, seen))
	}
	return term.WriteIndentedJSON(w, sarifLog{"https://json.schemastore.org/sarif-2.1.0.json", "2.1.0", []sarifRun{run}})
}

func (fwf *FindingsWithFiles) invocation() sarifInvocation {
	in := sarifInvocation{Successful: true}
	if fwf.ExitCode >= 0 {
		in.ExitCode = &fwf.ExitCode
	}
	for _, n := range fwf.NotChecked {
		text := n.Check + " not checked: " + oneLine(n.Why)
		if n.Needs != "" {
			text += "; needs: " + oneLine(n.Needs)
		}
		in.Notifications = append(in.Notifications, sarifNotification{"note", sarifText{Text: text}})
	}
	return in
}

func newSARIFRule(id string, f *finding.Finding) sarifRule {
	x := sarifRule{
		ID:               id,
		Name:             string(f.Slug),
		ShortDescription: sarifText{Text: string(f.Slug)},
		HelpURI:          projectURL + "/blob/main/docs/codes/" + id + ".md",
		Default:          sarifDefault{sarifLevel(f.Severity)},
	}
	if e := finding.LookupCode(f.Code); e != nil {
		x.Name, x.ShortDescription.Text, x.Default.Level = string(e.Slug), e.Title, sarifLevel(e.Severity)
	}
	x.FullDescription = x.ShortDescription
	if page, ok := manual.FindingPage(id); ok {
		x.Help = &sarifText{Text: page, Markdown: page}
	}
	problem := map[string]string{"error": "error", "warning": "warning", "note": "recommendation"}[x.Default.Level]
	x.Properties = map[string]any{"tags": []string{"kafka", "mirrormaker2"}, "problem.severity": problem}
	return x
}

func sarifLevel(s finding.Severity) string {
	if s <= finding.Info {
		return "note"
	}
	return s.String()
}

func (fwf *FindingsWithFiles) sarifResult(f *finding.Finding, rules []sarifRule, seen map[string]int) sarifResult {
	id := codeOf(f)
	top, _, _ := strings.Cut(id, "/")
	out := sarifResult{
		RuleID:     id,
		Level:      sarifLevel(f.Severity),
		Message:    sarifText{Text: message(f, "\n")},
		Properties: map[string]any{"slug": f.Slug},
	}
	out.RuleIndex = slices.IndexFunc(rules, func(x sarifRule) bool { return x.ID == top })
	if f.Flow != "" {
		out.Properties["flow"] = f.Flow
	}
	if f.Subject.Key != "" {
		out.Properties["key"] = f.Subject.Key
	}
	for i, s := range fwf.locations(f) {
		loc := s.toSARIF(f)
		if loc.Physical == nil { // GitHub rejects the whole log if one result has no file
			loc.Physical = &sarifPhysical{Artifact: location{path: fwf.fallbackPath()}.uri()}
			if who := s.resource(f); who != "" { // GitHub shows no logical locations
				out.Message.Text = who + ": " + out.Message.Text
			}
		}
		if loc.Physical.Region == nil {
			loc.Physical.Region = &sarifRegion{StartLine: 1}
		}
		switch {
		case i == 0:
			out.Fingerprints = map[string]string{"mm2doctor/v1": fingerprint(seen, f, s)}
			out.Locations = []sarifLocation{loc}
		default:
			n := i
			loc.ID = &n
			out.Related = append(out.Related, loc)
		}
	}
	for _, x := range f.Fixes {
		if changes := fwf.changes(x.Edits); len(changes) > 0 {
			out.Fixes = append(out.Fixes, sarifFix{sarifText{Text: oneLine(x.Text)}, changes})
		}
	}
	return out
}

func (s location) toSARIF(f *finding.Finding) sarifLocation {
	var loc sarifLocation
	if who := strings.Join(nonEmpty(f.Flow, s.Connector, s.Cluster, s.Group, s.Topic), "/"); who != "" {
		if s.Partition != nil && *s.Partition >= 0 {
			who += fmt.Sprintf("/%d", *s.Partition)
		}
		loc.Logical = []sarifLogical{{Name: who, Kind: "resource"}}
	}
	if s.path == "" {
		return loc
	}
	loc.Physical = &sarifPhysical{Artifact: s.uri()}
	if s.Line > 0 {
		g := &sarifRegion{StartLine: s.Line}
		loc.Physical.Region = g
		line, start, end, ok := s.span()
		shown := s.maskedLine()
		whole := sarifRegion{StartLine: s.Line, Snippet: &sarifText{Text: toUTF8(shown)}}
		if len(line) > longLine { // omit the snippet: a minified file is one line, so every finding would repeat the whole file
			whole.Snippet = nil
		}
		switch {
		case ok:
			g.StartColumn, g.EndColumn = utf16Len(line[:start])+1, utf16Len(line[:end])+1
			if end-start <= longLine && strings.HasPrefix(shown, line[:end]) {
				g.Snippet = &sarifText{Text: toUTF8(line[start:end])}
			}
			if whole.Snippet != nil {
				loc.Physical.Context = &whole
			}
		case line != "":
			*g = whole
		}
	}
	return loc
}

func nonEmpty(in ...string) []string {
	return slices.DeleteFunc(in, func(s string) bool { return s == "" })
}

func (s location) uri() sarifURI {
	if path.IsAbs(s.path) || len(s.path) > 2 && s.path[1:3] == ":/" { // includes Windows paths such as C:/x
		return sarifURI{URI: (&url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(s.path, "/")}).String()}
	}
	// Escape colons: one in the first path segment would be parsed as a URI scheme.
	text := strings.TrimPrefix((&url.URL{Path: s.path}).String(), "./")
	return sarifURI{URI: strings.ReplaceAll(text, ":", "%3A"), Base: "%SRCROOT%"}
}

func (fwf *FindingsWithFiles) changes(edits []confdoc.Edit) []sarifChange {
	var out []sarifChange
	for _, e := range edits {
		s := fwf.locate(finding.Subject{File: e.File})
		if s.file == nil || s.file.IsExtract || e.Start < 0 || e.End < e.Start || e.End > len(s.file.Text) {
			return nil // byte offsets cannot be converted to lines and columns without the text
		}
		x := sarifReplacement{}
		x.Deleted.StartLine, x.Deleted.StartColumn = s.file.position(e.Start)
		x.Deleted.EndLine, x.Deleted.EndColumn = s.file.position(e.End)
		if e.Text != "" {
			x.Inserted = &sarifText{Text: e.Text}
		}
		at := slices.IndexFunc(out, func(c sarifChange) bool { return c.Artifact.URI == s.uri().URI })
		if at < 0 {
			out = append(out, sarifChange{Artifact: s.uri()})
			at = len(out) - 1
		}
		out[at].Replacements = append(out[at].Replacements, x)
	}
	return out
}

// position converts a byte offset to a 1-based line and UTF-16 column.
func (f *ConfigFile) position(off int) (line, column int) {
	text := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(f.Text[:off]))
	last := strings.LastIndexByte(text, '\n')
	return strings.Count(text, "\n") + 1, utf16Len(text[last+1:]) + 1
}
