package render

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/limit"
	"github.com/mm2doctor/mm2doctor/internal/longjson"
	"github.com/mm2doctor/mm2doctor/translate/offsetsfile"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// WritePlanJSON writes the plan as one JSON object and a newline. Empty lists are written as [], not null.
func WritePlanJSON(w io.Writer, p *plan.Plan) error {
	out := *p
	if out.Groups == nil {
		out.Groups = []plan.Group{}
	}
	if out.Findings == nil {
		out.Findings = []finding.Finding{}
	}
	return longjson.Write(limit.Plan.Writer("", w), &out, 2)
}

// WritePlanCSV writes "group,topic,partition,offset" for each partition with a translated offset, without a header, as
// input for kafka-consumer-groups.sh --reset-offsets --from-file (2.6 and later). That tool reads line by line, so if a
// name contains a newline, WritePlanCSV returns an error and writes nothing.
func WritePlanCSV(w io.Writer, p *plan.Plan) error {
	var text bytes.Buffer
	rows := csv.NewWriter(&text)
	for g, r := range p.Rows() {
		if !r.HasAcceptedOffset() {
			continue
		}
		if strings.ContainsAny(g.TargetGroup+r.TargetTopic, "\r\n") {
			return fmt.Errorf("group %q cannot be written as CSV: it contains a line break, and kafka-consumer-groups.sh reads line by line; use -o json", g.TargetGroup)
		}
		cells := []string{g.TargetGroup, r.TargetTopic, strconv.Itoa(int(r.Partition)), strconv.FormatInt(*r.TargetOffset, 10)}
		// encoding/csv would not quote these names, and the line would be read as a comment, or by a GitHub runner as a command.
		if offsetsfile.IsComment(g.TargetGroup) || strings.HasPrefix(g.TargetGroup, "::") {
			text.WriteString(`"` + strings.ReplaceAll(g.TargetGroup, `"`, `""`) + `"`)
			cells[0] = ""
		}
		rows.Write(cells) // writing to a buffer cannot fail
		rows.Flush()
	}
	_, err := w.Write(text.Bytes())
	return err
}

// WritePlanWarnings writes what the CSV and rpk formats cannot carry: findings, caveats and the number of offsets that are not exact.
func WritePlanWarnings(w io.Writer, p *plan.Plan, o Options) {
	for _, f := range p.Findings[:min(len(p.Findings), maxListed)] {
		fmt.Fprintf(w, "%s: %s\n", f.CodeText, o.Screen.Sanitize(f.Cause))
	}
	for _, c := range p.Caveats {
		fmt.Fprintf(w, "%s: %s\n", caveatLabels[c.Kind], o.Screen.Sanitize(c.Message))
	}
	safeties := p.Safeties()
	counts := labeledCounts{{p.Summary.Refused, "refused"}, {safeties[plan.SafetySafe], "safe but not exact"},
		{safeties[plan.SafetyAssumed], "assumed"}, {safeties[plan.SafetyUnverified], "unverified"},
		{int(p.Summary.DeletedOnTarget), "unconsumed records deleted"}}.String()
	if counts != "" {
		fmt.Fprintf(w, "%s listed%s; -o text shows why\n", finding.CountWithNoun(p.Summary.ToCommit+p.Summary.AlreadyCorrect, "offset"), counts)
	}
}

// WriteRpkSeekFile writes "topic partition offset" lines for one target group, as input for rpk group seek GROUP --to-file.
func WriteRpkSeekFile(w io.Writer, p *plan.Plan, group string) error {
	var b bytes.Buffer
	found := false
	for i := range p.Groups {
		g := &p.Groups[i]
		if g.TargetGroup != group {
			continue
		}
		found = true
		for j := range g.Rows {
			if r := &g.Rows[j]; r.HasAcceptedOffset() {
				fmt.Fprintf(&b, "%s %d %d\n", r.TargetTopic, r.Partition, *r.TargetOffset)
			}
		}
	}
	if !found {
		return fmt.Errorf("the plan has no group %q; rpk seeks one group at a time: select one that is in the plan", group)
	}
	_, err := w.Write(b.Bytes())
	return err
}
