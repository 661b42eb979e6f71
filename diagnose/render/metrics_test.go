package render

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestMetrics(t *testing.T) {
	const flow = "a->b"
	r := &finding.Report{Collected: finding.CollectionPeriod{To: "2026-01-01T00:00:00Z"},
		Flows: []finding.FlowInfo{
			{Name: flow, IsReadable: true},
			{Name: "c->b", Verdict: finding.VerdictUnknown, Purpose: finding.PurposeInfo{Kind: "records"}},
		}}
	known := func(topic string, records int64) finding.PartitionLag {
		return finding.PartitionLag{Flow: flow, Topic: topic, IsKnown: true, Records: records, AgeMs: snapshot.KnownFact(1500 * records)}
	}
	r.Lag = []finding.PartitionLag{known("partly", 3), {Flow: flow, Topic: "partly"}, known("unknown", 0), {Flow: flow, Topic: "unknown"}}
	for i := range 5000 {
		r.Lag = append(r.Lag, known(fmt.Sprint("idle-", i), 0))
		r.Groups = append(r.Groups, finding.GroupOutcome{Flow: flow, Group: fmt.Sprint("g", i), Outcome: finding.OutcomeResumes,
			Duplicates: finding.CountBetween(0, 5), Loss: finding.Loss{Skipped: finding.CountBetween(0, 0)}})
	}
	r.Lag = append(r.Lag, known("last", 7))
	for _, name := range []string{"q\"\\\n\xff", "q\"\\\n\xfe"} {
		r.Groups = append(r.Groups, finding.GroupOutcome{Flow: flow, Group: name, Outcome: finding.OutcomeSkipsRecords,
			Loss: finding.Loss{Skipped: finding.CountAtLeast(9)}})
	}
	var out strings.Builder
	if err := WriteMetrics(&out, r, nil); err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]int{
		`_up{flow="c->b"} 0`: 1,
		`flow="c->b"`:        5, // up, and the four verdicts
		`_verdict{flow="c->b",purpose="records",verdict="unknown"} 1`:    1,
		`_verdict{flow="c->b",purpose="records",verdict="healthy"} 0`:    1,
		`_last_success_timestamp_seconds{flow="a->b"} 1767225600` + "\n": 1,
		`_lag_records{flow="a->b",topic="last"} 7`:                       1,
		`_lag_seconds{flow="a->b",topic="partly"} 4.5`:                   1,
		`topic="unknown"`: 0,
		`_partitions{flow="a->b",state="unknown"} 2`:     1,
		`_groups{flow="a->b",outcome="resumes"} 5000`:    1,
		`_groups{flow="a->b",outcome="skips"} 2`:         1,
		`group="q\"\\\n` + "\uFFFD" + `",bound="min"} 9`: 1,
		`group="q`: 1,
	} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%s occurs %d times, want %d", text, got, want)
		}
	}
	if series := strings.Count(out.String(), "\nmm2doctor_"); series > 2500 {
		t.Errorf("%d series", series)
	}
}
