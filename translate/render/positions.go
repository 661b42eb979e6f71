package render

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// grouplessTranslation is the translation of an offset that belongs to no consumer group. The JSON field names are stable.
type grouplessTranslation struct {
	Topic        string            `json:"topic"`
	Partition    int32             `json:"partition"`
	Offset       *int64            `json:"offset"` // null if the partition exists only on the target
	TargetTopic  string            `json:"targetTopic"`
	TargetOffset *int64            `json:"targetOffset"`
	Verdict      exactness.Verdict `json:"verdict"`
	Because      string            `json:"because"`
	Refusal      finding.Code      `json:"refusal,omitempty"`
	*positionImpact

	safety plan.Safety
}

type positionImpact struct {
	proof.Grade
	ReRead      int64 `json:"reRead"`
	ReReadUpTo  int64 `json:"reReadUpTo"`
	SkippedUpTo int64 `json:"skippedUpTo"`
	Gone        int64 `json:"gone"`
	NotMirrored int64 `json:"notMirrored"`
}

func positionsOf(p *plan.Plan) []grouplessTranslation {
	out := []grouplessTranslation{}
	for _, r := range p.Rows() {
		x := grouplessTranslation{
			Topic:       r.Topic,
			Partition:   r.Partition,
			TargetTopic: r.TargetTopic,
			Verdict:     "not found",
			Because:     r.Reason,
			Refusal:     r.RefusalCode,
			safety:      r.Safety(),
		}
		if r.SourceCommit != nil {
			x.Offset = &r.SourceCommit.Offset
		}
		if r.HasAcceptedOffset() {
			x.TargetOffset, x.Verdict, x.Because = r.TargetOffset, r.Verdict, r.Evidence
			x.positionImpact = &positionImpact{r.Grade, r.Duplicates, r.MaxDuplicates, r.Skipped, r.DeletedOnTarget, r.Unreplicated}
			if r.DeletedOnTarget > 0 {
				x.Because += "; " + describeProblems(r)
			}
		}
		out = append(out, x)
	}
	return out
}

// WriteGrouplessOffsetsJSON writes the translations of offsets that belong to no consumer group. The output is not a plan and cannot be applied.
func WriteGrouplessOffsetsJSON(w io.Writer, p *plan.Plan) error {
	return term.WriteIndentedJSON(w, struct {
		SchemaVersion int                    `json:"schemaVersion"`
		Tool          finding.ToolInfo       `json:"tool"`
		Command       string                 `json:"command"`
		Made          string                 `json:"made"`
		From          plan.Cluster           `json:"from"`
		To            plan.Cluster           `json:"to"`
		Findings      []finding.Finding      `json:"findings"`
		Copies        []plan.TopicPair       `json:"copies,omitempty"`
		Partitions    []grouplessTranslation `json:"partitions"`
	}{1, p.Tool, "positions", p.CreatedAt, p.From, p.To, p.Findings, p.TopicPairs, positionsOf(p)})
}

// WriteGrouplessOffsetsCSV writes "topic,partition,offset" for the target, as kafka-consumer-groups.sh reads it for a single group.
func WriteGrouplessOffsetsCSV(w io.Writer, p *plan.Plan) error {
	var rows [][]string
	for _, x := range positionsOf(p) {
		if x.TargetOffset != nil {
			rows = append(rows, []string{x.TargetTopic, strconv.Itoa(int(x.Partition)), numberOr(x.TargetOffset, "-")})
		}
	}
	return csv.NewWriter(w).WriteAll(rows)
}

func WriteGrouplessOffsetsText(w io.Writer, p *plan.Plan, o Options) error {
	t := newPrinter(p, o)
	all := positionsOf(p)
	word, style := GrouplessVerdict(p)
	t.writeHeadline(statusWord{word, style}, fmt.Sprintf("%s->%s: %s of %s translated. Nothing was written",
		p.From.Alias, p.To.Alias, finding.FormatCount(p.Summary.ToCommit), finding.CountWithNoun(len(all), "offset")))
	var reasons groupsByKey[string]
	for rows := range slices.Chunk(all, term.MaxTableRows) {
		tab := term.Table{Columns: []term.Column{{Title: "topic", Shrinkable: true}, {Title: "part", IsNumeric: true}, {Title: "offset", IsNumeric: true},
			{Title: "target topic", Shrinkable: true}, {Title: "target offset", IsNumeric: true}, {Title: "duplicates", IsNumeric: true}, {Title: "safety"}}}
		for _, x := range rows {
			again := "-"
			if x.positionImpact != nil {
				again = FormatRange(x.ReRead, x.ReReadUpTo+x.NotMirrored)
			}
			tab.Add(t.clean(x.Topic), strconv.Itoa(int(x.Partition)), numberOr(x.Offset, "-"),
				t.clean(cmp.Or(x.TargetTopic, "-")), numberOr(x.TargetOffset, "-"), again, string(x.safety))
			if x.Verdict != exactness.Exact && x.Refusal == 0 || o.Verbose {
				reasons.add(x.Because, fmt.Sprintf("%s-%d", x.Topic, x.Partition))
			}
		}
		t.Blank()
		if err := tab.Render(&t.Buffer, o.Screen); err != nil {
			return err
		}
	}
	t.beginActions()
	findings := slices.Clone(p.Findings[:min(len(p.Findings), maxListed)])
	slices.SortStableFunc(findings, func(a, b finding.Finding) int { return cmp.Compare(b.Severity, a.Severity) })
	for i := range findings {
		t.writeFinding(&findings[i])
	}
	if p.Summary.ToCommit > 0 {
		t.writeSkipped(evidenceOf(p).describeSkipped(p, planImpact(p).skipped))
	}
	for _, remark := range append(reasons.lines(), p.Groups[0].Remarks...) {
		t.note(remark)
	}
	t.writeTopicPairs()
	return t.flush(w)
}
