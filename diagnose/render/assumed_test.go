package render

import (
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
)

func TestVerboseReportNamesAssumedOffsets(t *testing.T) {
	assumed := &finding.ResumePoint{EvidenceLevel: proof.Assumed, Assumptions: proof.AssumeOnlyReplicas}
	r := &finding.Report{Partitions: []finding.PartitionResult{
		{Group: "billing", TargetTopic: "a.orders", Resume: &finding.ResumePoint{EvidenceLevel: proof.Bounded}},
		{Group: "billing", TargetTopic: "a.orders", Partition: 1, Resume: assumed},
		{Group: "audit", TargetTopic: "a.orders", Partition: 1, Resume: assumed},
	}}
	const want = "assumed: group billing, a.orders-1 and 1 more: the target offset skips nothing if " +
		"the target's records that were not compared are replicas of consumed records"
	for _, isVerbose := range []bool{true, false} {
		var out strings.Builder
		err := WriteText(&out, r, Options{Verbose: isVerbose})
		if text := strings.Join(strings.Fields(out.String()), " "); err != nil || strings.Contains(text, want) != isVerbose {
			t.Errorf("verbose %v: %v\n%s", isVerbose, err, &out)
		}
	}
}

func TestDegradedSaysWhyItExitsWith3(t *testing.T) {
	for _, c := range []struct {
		verdict finding.Verdict
		code    int
		want    string
	}{
		{finding.VerdictDegraded, 0, "exit 0"},
		{finding.VerdictDegraded, 3, "exit 3 (not all known)"},
		{finding.VerdictUnknown, 3, "exit 3"},
	} {
		var out strings.Builder
		err := WriteText(&out, &finding.Report{Summary: finding.Summary{Verdict: c.verdict}}, Options{ExitCode: c.code})
		if err != nil || !strings.Contains(out.String(), c.want+"\n") {
			t.Errorf("want %q: %v\n%s", c.want, err, &out)
		}
	}
}
