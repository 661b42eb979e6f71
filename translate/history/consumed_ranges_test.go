package history

import (
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// stayRows returns the rows of a group that came to b at 100, left it at 200, and went on at 150 on a.
func stayRows() (arrival, departure *plan.Row) {
	arrival = &plan.Row{TargetTopicID: "id", Action: plan.ActionCommit, TargetOffset: new(int64(100)), TargetLeaderEpoch: new(int32(3))}
	arrival.Level = proof.Proved
	departure = &plan.Row{TopicID: "id", TargetTopic: "orders", Action: plan.ActionCommit, TargetOffset: new(int64(150)),
		SourceOrigin: plan.FromCommit, SourceCommit: &plan.CommittedOffset{Offset: 200, LeaderEpoch: 4}}
	return arrival, departure
}

func TestConsumedRangeHasOnlyWhatTheGroupHasRead(t *testing.T) {
	assuming := func(a proof.Assumptions) func(arrival, _ *plan.Row) {
		return func(arrival, _ *plan.Row) { arrival.Grade = arrival.WithAssumptions(a) }
	}
	earlier := []planner.ConsumedRange{{Range: proof.Range{Start: 20, End: 60}}}
	for name, c := range map[string]struct {
		change func(arrival, departure *plan.Row)
		want   proof.Range
	}{
		"proved arrival":        {assuming(0), proof.Range{End: 200}},
		"compacted source":      {assuming(proof.AssumeDeletedOriginsConsumed), proof.Range{End: 200}},
		"from a checkpoint":     {assuming(proof.AssumeCheckpointRight), proof.Range{Start: 100, End: 200}},
		"after an earlier stay": {assuming(proof.AssumeConsumedEarlier), proof.Range{Start: 20, End: 200}},
		"--allow-skip":          {func(a, _ *plan.Row) { a.Level = proof.Unverified }, proof.Range{Start: 100, End: 200}},
		"recreated meanwhile":   {func(_, d *plan.Row) { d.TopicID = "other" }, proof.Range{}},
		"left without a commit": {func(_, d *plan.Row) { d.SourceOrigin = plan.FromLogEnd }, proof.Range{}},
		"truncated meanwhile":   {func(_, d *plan.Row) { d.ResumeAt = new(int64(180)) }, proof.Range{End: 180}},
	} {
		arrival, departure := stayRows()
		c.change(arrival, departure)
		if got := consumedBetween(arrival, departure, earlier).Range; got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestConsumedRangeEndsWithARewindOrATruncation(t *testing.T) {
	arrival, departure := stayRows()
	at := planner.GroupInPartition{Group: "billing", TopicPartition: kafka.TopicPartition{Topic: "orders"}}
	all := planner.ConsumedRanges{at: {consumedBetween(arrival, departure, nil)}}
	if all.For(at, "orders", 149) != nil || all.For(at, "b.orders", 150) != nil {
		t.Error("the range counts for a commit below the failback's, or in another topic")
	}

	earlier := all.For(at, "orders", 150)
	seen := planner.SeenLog{TopicPartition: at.TopicPartition}
	seen.LogVersion, seen.End = statefile.LogVersion{TopicID: "id", Epoch: 4}, 200
	for want, intact := range map[int64]planner.IntactLogs{200: {seen: 900}, 120: {seen: 120}, 0: nil} {
		if got := earlier.Within(intact); got.Contains(want) || want > 0 && !got.Contains(want-1) || want == 0 && len(got) > 0 {
			t.Errorf("%v: got %v, want a range up to %d", intact, got, want)
		}
	}
}
