package engine

import (
	"encoding/json"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// MirrorMaker 2 up to 3.4.0 extrapolates from an offset sync, so a group that is ahead of replication has a target offset beyond the log
// end offset until the records arrive. That is an error only if they have arrived or nothing is progressing.
func TestOffsetBeyondGrowingTargetTopic(t *testing.T) {
	const u, end = 485, 416
	ends := func(s *snapshot.Snapshot, source, copied int64) {
		for i, n := range []int64{source, copied} {
			ts, _ := s.Clusters[i].Topics.Get()
			for j := range ts {
				if ts[j].Name == "profiles" || ts[j].Name == "a.profiles" {
					ts[j].Partitions[0].End = snapshot.KnownFact(n)
				}
			}
		}
	}
	for _, tc := range []struct {
		name     string
		before   *[2]int64 // source and target log end offsets in the previous snapshot
		position int64     // the source connector's stored offset; -1 is unknown
		want     finding.Code
	}{
		{"one look", nil, -1, 405},
		{"two looks, nothing moves", &[2]int64{500, end}, -1, 405},
		{"the copy grows", &[2]int64{500, end - 20}, -1, 0},
		{"the source grows", &[2]int64{480, end}, -1, 0},
		{"the copy grows, but has passed the group's position", &[2]int64{500, end - 20}, u - 1, 405},
		{"the copy grows and has not come to the group's position", &[2]int64{500, end - 20}, u - 2, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-405/bundle.json")
			if tc.before != nil {
				s.Previous = flows.ReadSnapshot(t, "fixtures/expected/codes/MM2D-405/bundle.json")
				ends(s.Previous, tc.before[0], tc.before[1])
			}
			if tc.position >= 0 {
				s.Flows[0].ConnectorOffsets = snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "profiles", Offset: tc.position}})
			}
			r, _ := Run(s, Options{})
			var got finding.Code
			for _, f := range r.Findings {
				if f.Severity == finding.Error {
					got = f.Code
				}
			}
			if got != tc.want {
				b, _ := json.Marshal(r.Findings)
				t.Fatalf("error %v, want %v: %s", got, tc.want, b)
			}
			if tc.want == 0 && (r.Summary.Verdict == finding.VerdictHealthy || r.Partitions[0].Status.State != finding.PartitionUnknown) {
				t.Errorf("verdict %s, status %s: neither proved nor healthy", r.Summary.Verdict, r.Partitions[0].Status)
			}
		})
	}
}
