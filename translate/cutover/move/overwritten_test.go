package move

import (
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
)

// runMirrorMaker gives billing a checkpoint above its commit, as after a rewind on a, and emits heartbeats as the clock advances.
func (m *testMove) runMirrorMaker() {
	const checkpoints, heartbeats = "a.checkpoints.internal", "heartbeats"
	_, err := kadm.NewClient(m.b).CreateTopics(m.t.Context(), 1, 1, nil, checkpoints, heartbeats)
	must(m.t, err)
	key, value, err := formatters.EncodeCheckpoint(mm2.Checkpoint{Group: "billing", Topic: "a.orders", Upstream: 8, Downstream: 8})
	must(m.t, err)
	fakekafka.Produce(m.t, m.b, &kgo.Record{Topic: checkpoints, Key: key, Value: value, Timestamp: m.now})

	m.afterSleep = func() {
		key, value, err := formatters.EncodeHeartbeat(mm2.Heartbeat{Source: "a", Target: "b", Timestamp: m.now.UnixMilli()})
		must(m.t, err)
		fakekafka.Produce(m.t, m.b, &kgo.Record{Topic: heartbeats, Key: key, Value: value, Timestamp: m.now})
	}
	m.afterSleep()
	m.configure("sync.group.offsets.enabled=true")
}

func TestMoveThatMirrorMakerTurnsIntoASkipIsPartial(t *testing.T) {
	m := NewTestMove(t)
	m.Quiet, m.Poll = time.Second, time.Second
	m.runMirrorMaker()
	if got, err := m.execute("", nil); got != "blocked MM2D-710" {
		t.Fatalf("without --accept: got %q (%v)", got, err)
	}

	m.Accept = words("MM2D-710")
	got, err := m.execute("", nil)
	if got != "write-incomplete, at 5" || problem.KindOf(err) != problem.PartialWrite || !strings.Contains(err.Error(), "the offsets will not last") {
		t.Errorf("got %q (%v)", got, err)
	}
}
