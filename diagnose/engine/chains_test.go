package engine

import (
	"fmt"
	"testing"

	"github.com/mm2doctor/mm2doctor/fixtures/support/flows"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// shiftedFlow is workingFlow with source offsets that are 1000 higher. gaps is how many offsets the source skips between
// its two offset syncs, which are 1000 -> 0 and 1200+gaps -> 200.
func shiftedFlow(t *testing.T, gaps int64, checkpoint finding.OffsetPair) *snapshot.Snapshot {
	s := workingFlow(t)
	syncs := &s.Flows[0].Syncs.OrZero().Partitions[0]
	syncs.Oldest.Upstream, syncs.Newest.Upstream = 1000, 1200+gaps
	syncs.TwoPointerSlots[0].Sync, syncs.TwoPointerSlots[1].Sync = syncs.Newest, syncs.Oldest
	s.Clusters[clusterA].Topics.OrZero()[0].Partitions[0].Start = snapshot.KnownFact[int64](1000)
	setLogEnd(s, clusterA, 1210+gaps)
	newest := &s.Flows[0].CheckpointSummary.OrZero().Newest[0]
	newest.Upstream, newest.Downstream, newest.Time = checkpoint.Upstream, checkpoint.Downstream, s.TakenAt-1000
	return s
}

func TestChainSplitsTheDifference(t *testing.T) {
	const ofConsumer, ofTool = 0, -1
	for _, tc := range []struct {
		name                 string
		gaps, source         int64
		upstream, downstream int64 // of the checkpoint
		target               int64
		targetEpoch          int32
		want                 string
	}{
		{"at rest", 0, 1050, 1050, 1, 1, ofTool, "sync 1000->0, numbering 1000, rounding 49"},
		{"no nearer sync to wait for", 0, 1150, 1050, 1, 1, ofTool, "sync 1000->0, numbering 1000, rounding 149"},
		{"in motion", 0, 1205, 1130, 101, 1, ofTool, "sync 1100->100, numbering 1000, rounding 29, since-checkpoint 75, uncommitted 100"},
		{"in motion, with markers", 40, 1245, 1130, 101, 1, ofTool, "sync 1240->200, numbering 1000, translation 29, since-checkpoint 115, uncommitted 100"},
		{"rewound", 0, 1020, 1205, 201, 201, ofTool, "sync 1200->200, numbering 1000, rounding 4, since-checkpoint -185"},
		{"test consumer", 0, 1050, 1050, 1, 210, ofConsumer, "sync 1000->0, numbering 1000, other-commit -160"},
		{"test consumer, with markers", 40, 1050, 1050, 1, 210, ofConsumer, "sync 1000->0, numbering 1000, unsplit -160"},
		{"copied", 0, 1050, 1050, 1, 1050, ofTool, "sync 1000->0, numbering 1000, other-commit -1000"},
	} {
		s := shiftedFlow(t, tc.gaps, finding.OffsetPair{Upstream: tc.upstream, Downstream: tc.downstream})
		hasOffsets(clusterA, offsetIn("orders", tc.source, ofConsumer))(s)
		hasOffsets(clusterB, offsetIn("a.orders", tc.target, tc.targetEpoch))(s)
		r, _ := Run(s, Options{})
		c := r.Chains[0]
		got := fmt.Sprintf("sync %d->%d", c.OffsetSync.Source.OrZero(), c.OffsetSync.Target.OrZero())
		for _, part := range c.Difference {
			got += fmt.Sprintf(", %s %d", part.Reason, part.Offsets)
		}
		if got != tc.want {
			t.Errorf("%s: %s; want %s", tc.name, got, tc.want)
		}
	}
}

func TestCommitOutOfRangeIsNotOK(t *testing.T) {
	for _, offset := range []int64{-5, 9000} {
		s := workingFlow(t)
		isNamed(s)
		hasOffsets(clusterA, offsetIn("orders", offset, 0))(s)
		if r, _ := Run(s, Options{}); r.Chains[0].SourceCommit.State != finding.LinkDegraded {
			t.Errorf("offset %d is %s", offset, r.Chains[0].SourceCommit.State)
		}
	}
}

// The offsets are right in every case.
func TestLinkIsOKOnlyIfItCanBeRenewed(t *testing.T) {
	for name, tc := range map[string]struct {
		change moveStep
		want   string
	}{
		"working":        {func(*snapshot.Snapshot) {}, "ok ok ok"},
		"test consumer":  {runsOnB, "ok ok degraded"},
		"excluded":       {isExcluded, "ok broken idle"},
		"stopped":        {processEnded, "broken idle idle"},
		"may be stopped": {func(s *snapshot.Snapshot) { s.Flows[0].LastHeartbeat = snapshot.KnownFact(s.TakenAt - flows.Minute) }, "unknown unknown unknown"},
	} {
		s := workingFlow(t)
		isNamed(s)
		tc.change(s)
		r, _ := Run(s, Options{})
		c := r.Chains[0]
		if got := fmt.Sprintf("%s %s %s", c.OffsetSync.State, c.Checkpoint.State, c.TargetCommit.State); got != tc.want {
			t.Errorf("%s: %s; want %s", name, got, tc.want)
		}
	}
}
