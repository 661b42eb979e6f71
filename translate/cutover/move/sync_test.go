package move

import (
	"context"
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// checkpoint writes a checkpoint of billing, as the flow from the cluster with the given alias does.
func (m *testMove) checkpoint(c *kgo.Client, from, topic string, offset int64) {
	_, _ = kadm.NewClient(c).CreateTopics(m.t.Context(), 1, 1, nil, from+".checkpoints.internal") // it may exist
	key, value, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: topic, Upstream: offset, Downstream: offset})
	must(m.t, err)
	fakekafka.Produce(m.t, c, &kgo.Record{Topic: from + ".checkpoints.internal", Key: key, Value: value, Timestamp: m.now})
}

// executeWithAnswer calls change during the first prompt. It returns the outcome, and how often the operator had to wait and answer.
func (m *testMove) executeWithAnswer(change func()) string {
	prompts := 0
	m.outcomes = nil
	m.Confirm = func(context.Context, string, plan.Cluster) error {
		if prompts++; prompts == 1 {
			change()
		}
		return nil
	}
	outcome, _ := m.execute("", nil)
	periods := lists.Count(m.outcomes, func(outcome string) bool { return outcome == "quiet" })
	return fmt.Sprintf("%s; %d quiet, %d asked", outcome, periods, prompts)
}

// Group offset sync commits a checkpoint up to an interval late, when the next one may have replaced it.
func TestCommitOfAReplacedCheckpointIsNotWaitedFor(t *testing.T) {
	m := NewTestMove(t)
	m.configure("sync.group.offsets.enabled=true")
	m.Accept = words("MM2D-710")
	m.commit(m.b, "billing", "a.orders", 1)
	m.checkpoint(m.b, "a", "a.orders", 3)
	got := m.executeWithAnswer(func() {
		m.commit(m.b, "billing", "a.orders", 3)
		m.checkpoint(m.b, "a", "a.orders", 4)
	})
	if want := "written after 15s, at 5; 1 quiet, 1 asked"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// The group has consumed up to 9 on b, and returns to a, where it has left off at 5.
func TestFailbackWaitsAgainUnlessACommitIsMirrorMakers(t *testing.T) {
	const once, twice = "written after 15s, at 9; 1 quiet, 1 asked", "written after 25s, at 9; 2 quiet, 2 asked"
	sync := func(m *testMove) {
		m.checkpoint(m.a, "b", "orders", 7)
		m.commit(m.a, "billing", "orders", 7)
	}
	for name, c := range map[string]struct {
		isSyncOff bool
		change    func(*testMove)
		want      string
	}{
		"its checkpoint": {change: sync, want: once},
		"sync is off":    {isSyncOff: true, change: sync, want: twice},
		"no checkpoint":  {change: func(m *testMove) { m.commit(m.a, "billing", "orders", 7) }, want: twice},
		"below its checkpoint": {want: twice, change: func(m *testMove) {
			m.checkpoint(m.a, "b", "orders", 8)
			m.commit(m.a, "billing", "orders", 7)
		}},
		"with a leader epoch": {want: twice, change: func(m *testMove) {
			m.checkpoint(m.a, "b", "orders", 7)
			fakekafka.Commit(m.t, kadm.NewClient(m.a), "billing", kadm.Offset{Topic: "orders", At: 7, LeaderEpoch: 0})
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := NewTestMove(t)
			m.NoWait, m.NoComparison = false, true
			_, err := m.execute("", nil)
			must(t, err)
			m.commit(m.b, "billing", "a.orders", 9)
			m.configure(fmt.Sprintf("b->a.enabled=true\nb->a.topics=orders\na->b.enabled=false\nb->a.sync.group.offsets.enabled=%t", !c.isSyncOff))
			m.NoWait, m.Planning.Reverse, m.Accept = true, true, words("MM2D-710")

			if got := m.executeWithAnswer(func() { c.change(m) }); got != c.want {
				t.Errorf("got %q, want %q: %q", got, c.want, m.outcomes)
			}
			offsets, err := kadm.NewClient(m.a).FetchOffsets(t.Context(), "billing")
			must(t, err)
			if o, _ := offsets.Lookup("orders", 0); o.At != 9 {
				t.Errorf("the offset on a is %d", o.At)
			}
		})
	}
}
