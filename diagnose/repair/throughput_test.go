package repair

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

func TestNoMoreTasksThanPartitions(t *testing.T) {
	for _, c := range []struct {
		tasks, partitions int
		want              string
	}{{1, 1, ""}, {1, 3, "3"}, {1, 50, "8"}, {6, 50, "12"}, {32, 50, "50"}, {64, 50, ""}, {1, 0, ""}} {
		f := estate(mm2.ModeConnect, func(_ *snapshot.Snapshot, f *snapshot.Flow) {
			f.RunningConfig = configs(fmt.Sprint("tasks.max=", c.tasks))
			f.AssignedPartitions = snapshot.KnownFact([]snapshot.TopicPartitions{{Topic: "orders", Partitions: make([]int32, c.partitions)}})
		})
		got := ""
		if _, steps := MoreSourceTasks(f); len(steps) > 0 {
			got = fmt.Sprint(steps[0].(ConfigStep).Values[0].Value)
		}
		if got != c.want {
			t.Errorf("%d tasks for %d partitions become %q, want %q", c.tasks, c.partitions, got, c.want)
		}
	}
}

// replicatedAgo returns a flow that replicated all 1000 records of orders-0 some time ago.
func replicatedAgo(ageMs int64, stored snapshot.Fact[[]snapshot.ConnectorOffset]) *flow.Flow {
	return estate(mm2.ModeConnect, func(s *snapshot.Snapshot, f *snapshot.Flow) {
		s.StartedAt, s.TakenAt = 1e12, 1e12
		for _, c := range s.Clusters {
			c.Topics.OrZero()[0].Partitions = []snapshot.Partition{{Start: snapshot.KnownFact[int64](0), End: snapshot.KnownFact[int64](1000)}}
		}
		sync := snapshot.Sync{Upstream: 999, Downstream: 999, Time: s.TakenAt - ageMs}
		syncs := []snapshot.PartitionSyncs{{Topic: "orders", Count: 1, Oldest: sync, Newest: sync}}
		f.Syncs, f.ConnectorOffsets = snapshot.KnownFact(snapshot.OffsetSyncSummary{Partitions: syncs}), stored
		f.RunningConfig = configs("topics=orders", "topics.exclude=")
	})
}

func TestRestartTellsWhatIsReplicatedAgain(t *testing.T) {
	storedAt := func(offset int64) snapshot.Fact[[]snapshot.ConnectorOffset] {
		return snapshot.KnownFact([]snapshot.ConnectorOffset{{Topic: "orders", Offset: offset}})
	}
	none, restart := snapshot.KnownFact([]snapshot.ConnectorOffset{}), RestartStep{flow.SourceConnectorClass}
	late := replicatedAgo(300_000, none)
	for _, c := range []struct {
		name string
		flow *flow.Flow
		step Step
		want string
	}{
		{"nothing stored", late, restart, "1,000"},
		{"a changed setting", late, SetSourceConnectorConfigStep(late, mm2.KeyTasksMax, "2"), "1,000"},
		{"an upgrade", late, UpgradeStep(mm2.RecommendedRelease), "1,000"},
		{"another connector", late, RestartStep{flow.CheckpointConnectorClass}, ""},
		{"a part stored", replicatedAgo(300_000, storedAt(399)), restart, "600"},
		{"all stored", replicatedAgo(300_000, storedAt(999)), restart, ""},
		{"no flush is due", replicatedAgo(30_000, none), restart, ""},
	} {
		text := try(c.flow, c.step).Text
		_, rest, _ := strings.Cut(text, "may replicate about ")
		if got, _, _ := strings.Cut(rest, " "); got != c.want {
			t.Errorf("%s: %q, want %q records", c.name, text, c.want)
		}
	}
}
