package move

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/begin"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/quiet"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/read"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/record"
	"github.com/mm2doctor/mm2doctor/translate/history"
)

func (m *testMove) expectAfter(when string, change func(*testMove), want string) {
	m.t.Helper()
	if got, err := m.execute(when, change); got != want {
		m.t.Fatalf("got %q (%v), want %q; events: %q", got, err, want, m.outcomes)
	}
}

func (m *testMove) expect(want string) {
	m.t.Helper()
	m.expectAfter("", nil, want)
}

// interrupt leaves a move that has passed its readiness check, and has written nothing.
func (m *testMove) interrupt() {
	m.t.Helper()
	m.expectAfter("checked", func(m *testMove) { m.now = m.now.Add(time.Minute) }, "waiting")
}

func TestFailedReadRestartsTheQuietPeriod(t *testing.T) {
	for name, c := range map[string]struct {
		alias   string
		request kmsg.Key
		err     *kerr.Error
	}{
		"group on the source": {"a", kmsg.OffsetFetch, kerr.GroupAuthorizationFailed},
		"log on the target":   {"b", kmsg.ListOffsets, kerr.TopicAuthorizationFailed},
	} {
		t.Run(name, func(t *testing.T) {
			m := NewTestMove(t)
			denyOnce := func(m *testMove) { m.brokers[c.alias].Fault(kfake.Fault{Keys: []kmsg.Key{c.request}, Err: c.err}) }
			m.expectAfter("waiting quiet-period", denyOnce, "written after 25s, at 5")
			if !slices.Contains(m.outcomes, "waiting unreadable") {
				t.Errorf("the failed read was not reported: %q", m.outcomes)
			}
		})
	}
}

func TestPlanWithAFailedReadIsNoCandidate(t *testing.T) {
	m, w := NewTestMove(t), testwaves.Of("w", testwaves.Pending, "billing")
	in, rec := read.New(&m.Request), &record.Recorder{Now: m.Now, Wave: w, Move: w.LastMove()}
	s, err := m.connect(t.Context(), in, rec, []*history.Wave{w})
	must(t, err)
	m.brokers["b"].Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Err: kerr.UnknownServerError, Count: -1})
	if candidate, err := quiet.NewCandidatePlan(t.Context(), in, s, rec); candidate != nil || problem.KindOf(err) != problem.Incomplete {
		t.Errorf("got %+v and %v, want an incomplete read", candidate, err)
	}
}

func TestRecordAfterTheCheckOfAFailbackNeedsAReturnFlow(t *testing.T) {
	m := NewTestMove(t)
	m.expect("written after 15s, at 5")
	m.Planning.Reverse = true
	produce := func(m *testMove) { m.produce(m.b, "orders", 10, 11) }
	m.expectAfter("checked", produce, "blocked "+codes.TopicNotReplicated.String()+", at 5")
}

func TestLoopStopsAResumedMove(t *testing.T) {
	m := NewTestMove(t)
	m.interrupt()
	m.configure("b->a.enabled=true\nreplication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy")
	m.expect("blocked " + codes.FailbackReinjects.String())
}

func TestRepeatedCheckKeepsTheOnlyCopyOfExpiredOffsets(t *testing.T) {
	m := NewTestMove(t)
	m.commit(m.a, "billing", "refunds", 0)
	m.interrupt()
	_, err := kadm.NewClient(m.a).DeleteOffsets(t.Context(), "billing", kadm.TopicsSet{"refunds": {0: {}}})
	must(t, err)
	m.now = m.now.Add(begin.RecheckAfter)
	for range 2 { // the second run would pass if the first had replaced the saved offsets
		m.expect("blocked lost-offsets")
	}
}

func TestMoveNeedsTheTopicsOfItsProducers(t *testing.T) {
	m := NewTestMove(t)
	deleted, err := kadm.NewClient(m.b).DeleteTopic(t.Context(), "orders")
	must(t, cmp.Or(err, deleted.Err))
	m.expect("blocked missing-topics")
}

func TestProducersFollowOnlyGroupsThatReadTheirTopic(t *testing.T) {
	m := NewTestMove(t)
	m.IsConsumersOnly = true
	m.expect("written after 15s, at 5")
	_, err := kadm.NewClient(m.b).DeleteOffsets(t.Context(), "billing", kadm.TopicsSet{"orders": {0: {}}})
	must(t, err)
	m.Name, m.IsConsumersOnly, m.Selection = "producers", false, history.Selection{Topics: words("orders")}
	m.expect("blocked shared-topics, at 5")
	m.commit(m.b, "billing", "orders", 0)
	m.expect("written after 15s, at 5")
}
