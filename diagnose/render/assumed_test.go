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
