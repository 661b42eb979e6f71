// Package render formats diagnosis and lint results as text, JSON, Markdown and CI report formats.
//
// Each renderer is a pure function of the report and the terminal's capabilities, and contains no diagnosis logic. Renderers count the
// items that they omit for lack of space; JSON omits nothing.
package render

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"io"
	"maps"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// WriteJSON writes the report as one deterministic JSON object followed by a newline, without modifying r. A value known to be absent is null;
// an unknown value is omitted and listed in the partition's "unknown" field. Top-level lists are never null.
func WriteJSON(w io.Writer, r *finding.Report) error {
	out := *r
	out.Flows = cloneNonNil(r.Flows)
	for i := range out.Flows {
		f := &out.Flows[i]
		f.Source, f.Target = jsonCluster(f.Source), jsonCluster(f.Target)
		f.MM2.Generations = cloneNonNil(f.MM2.Generations)
	}
	out.Stages = cloneNonNil(r.Stages)
	out.Findings = cloneNonNil(r.Findings)
	out.NotChecked = cloneNonNil(r.NotChecked)
	if out.Partitions == nil {
		out.Partitions = []finding.PartitionResult{}
	}
	out.SkippedGroups = append([]finding.SkippedGroups(nil), r.SkippedGroups...)
	for i := range out.SkippedGroups {
		out.SkippedGroups[i].Examples = cloneNonNil(out.SkippedGroups[i].Examples)
	}
	return longjson.Write(w, &out, 2, json.WithMarshalers(json.MarshalToFunc(writeRow)))
}

// writeRow converts one partition result at a time, to save memory.
func writeRow(to *jsontext.Encoder, p *finding.PartitionResult) error {
	type converted finding.PartitionResult // another type, or writeRow would be called for it again
	return json.MarshalEncode(to, new(converted(jsonRow(*p))))
}

// cloneNonNil copies a slice. The result is never nil, so an empty slice is encoded as [].
func cloneNonNil[T any](in []T) []T { return append(make([]T, 0, len(in)), in...) }

func jsonCluster(c finding.ClusterInfo) finding.ClusterInfo {
	c.Bootstrap = cloneNonNil(c.Bootstrap)
	if c.ClusterID.Unknown() {
		c.ClusterID = snapshot.Fact[string]{}
	}
	return c
}

// jsonRow prepares p for JSON. Each value that mm2doctor could not determine is omitted, and the reason is listed in p.Unknown.
func jsonRow(p finding.PartitionResult) finding.PartitionResult {
	p.Unknown = maps.Clone(p.Unknown)
	if p.Unknown == nil {
		p.Unknown = map[string]string{}
	}
	omitUnknown(p.Unknown, "committed.source", &p.Committed.Source)
	omitUnknown(p.Unknown, "committed.target", &p.Committed.Target)
	omitUnknown(p.Unknown, "sync", &p.Sync)
	omitUnknown(p.Unknown, "checkpoint", &p.Checkpoint)
	omitUnknown(p.Unknown, "mm2Expected", &p.MM2Expected)
	omitUnknown(p.Unknown, "exact", &p.ExactOffset)
	omitUnknown(p.Unknown, "reRead", &p.Duplicates)
	omitUnknown(p.Unknown, "skipped", &p.SkippedRecords)
	omitUnknown(p.Unknown, "gone", &p.Gone)
	omitUnknown(p.Unknown, "notMirrored", &p.Unreplicated)
	return p
}

// omitUnknown zeroes an unknown value so that JSON omits it, and stores the reason in unknown[name] unless that is already set.
func omitUnknown[T any](unknown map[string]string, name string, f *snapshot.Fact[T]) {
	if !f.Unknown() {
		return
	}
	if unknown[name] == "" {
		unknown[name] = f.Reason().String()
	}
	*f = snapshot.Fact[T]{}
}

// codeOf returns a finding's display ID, such as MM2D-302 or MM2D-601/KAFKA-15905.
func codeOf(f *finding.Finding) string {
	return cmp.Or(f.ID, f.Code.String())
}

// LintVerdict returns the verdict that JSON gives to a configuration with these findings.
func LintVerdict(findings []finding.Finding) finding.Verdict {
	verdict := finding.VerdictHealthy
	for i := range findings {
		switch findings[i].Severity {
		case finding.Error:
			return finding.VerdictBroken
		case finding.Warning:
			verdict = finding.VerdictDegraded
		}
	}
	return verdict
}
