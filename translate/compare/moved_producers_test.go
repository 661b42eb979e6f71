package compare

import (
	"fmt"
	"testing"
)

// The target had 100 offsets when the producers moved.
func TestRecordsOfMovedProducersAreExpected(t *testing.T) {
	replicated, produced := numbers(0, 100), numbers(500, 520)
	for name, c := range map[string]struct {
		source, target *fakeLog
		targetTopic    string
		want           string // the counts, the expected records, and whether any are unreplicated after the move
	}{
		"produced since":      {logOf(replicated), logOf(replicated, produced), "orders", "complete [same:100] 20 false"},
		"foreign before":      {logOf(numbers(0, 99)), logOf(numbers(0, 99), numbers(400, 401), produced), "orders", "different [foreign:1 same:99] 20 false"},
		"duplicates since":    {logOf(replicated), logOf(replicated, produced, numbers(0, 5)), "orders", "different [doubled:5 same:100] 20 false"},
		"left on the source":  {logOf(numbers(0, 103)), logOf(replicated, produced), "orders", "behind [same:100 waiting:3] 20 true"},
		"missing":             {logOf(numbers(0, 101)), logOf(numbers(0, 50), numbers(51, 101), produced), "orders", "different [missing:1 same:100] 20 false"},
		"in the remote topic": {logOf(replicated), logOf(replicated, produced), "a.orders", "different [foreign:20 same:100] 0 false"},
	} {
		cluster := func(l *fakeLog) Cluster { return &fakeCluster{logs: logs{l}, polls: map[int32]int{}} }
		pairs := []TopicPair{{Topic: "orders", TargetTopic: c.targetTopic, Partitions: 1, TargetPartitions: 1}}
		r := Run(t.Context(), cluster(c.source), cluster(c.target), pairs, Options{EndsAtMove: map[string][]int64{"orders": {100}}})
		if got := fmt.Sprint(formatCounts(r.Topics[0]), " ", r.ProducedSinceMove(), r.HasUnreplicatedAfterMove()); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
