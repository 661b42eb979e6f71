package move

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/diagnose/engine"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/testwaves"
	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// testMove moves billing from a to b, on a simulated clock. Ten records are replicated, and the group has consumed five.
type testMove struct {
	Run
	t    *testing.T
	a, b *kgo.Client
	now  time.Time

	brokers  map[string]*kfake.Cluster // by alias
	outcomes []string                  // of all events so far

	afterSleep func() // may be nil
}

func NewTestMove(t *testing.T) *testMove {
	const syncsTopic = "mm2-offset-syncs.b.internal"
	m := &testMove{t: t, now: time.Now(), brokers: map[string]*kfake.Cluster{}}
	start := func(alias string, topics ...string) *kgo.Client {
		k := fakekafka.Start(t, kfake.ClusterID(alias), kfake.SeedTopics(1, topics...))
		c := fakekafka.Client(t, k.ListenAddrs(), kgo.DisableIdempotentWrite(), kgo.ProducerLinger(0))
		m.brokers[alias] = k
		return c
	}
	m.a, m.b = start("a", "orders", "refunds", "local", syncsTopic), start("b", "a.orders", "orders", "a.refunds", "refunds")
	m.replicate(0, 10)
	m.commit(m.a, "billing", "orders", 5)
	key, value, err := formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders"})
	must(t, err)
	fakekafka.Produce(t, m.a, &kgo.Record{Topic: syncsTopic, Key: key, Value: value})

	m.Run = Run{Name: "w", Quiet: 10 * time.Second, Poll: 5 * time.Second, NoWait: true}
	m.Store.Dir, m.Selection.Groups, m.Now = t.TempDir(), words("billing"), func() time.Time { return m.now }
	m.Diagnosis.LoadEngineOptions = func() (engine.Options, error) { // no MirrorMaker 2 runs here
		return engine.Options{OnlyCodes: []finding.Code{codes.SameCluster}}, nil
	}
	m.RunCommand = func(*history.Wave, ...string) string { return "" }
	m.configure("")
	return m
}

// configure opens a session for the flow a->b, with further lines of mm2.properties.
func (m *testMove) configure(settings string) {
	settings = "clusters=a,b\na->b.enabled=true\ntopics=orders,refunds\n" + settings + "\n"
	for alias, k := range m.brokers {
		settings += alias + ".bootstrap.servers=" + k.ListenAddrs()[0] + "\n"
	}
	config := session.Config{Timeout: time.Minute, Now: m.Now}
	config.Files, config.MM2Version = []string{filepath.Join(m.Store.Dir, "mm2.properties")}, "3.9.1"
	must(m.t, os.WriteFile(config.Files[0], []byte(settings), 0o600))
	s, err := session.Open(m.t.Context(), config)
	must(m.t, err)
	m.t.Cleanup(s.Close)
	m.Session = s
}

func (m *testMove) produce(c *kgo.Client, topic string, from, to int64) {
	for i := from; i < to; i++ {
		fakekafka.Produce(m.t, c, &kgo.Record{Topic: topic, Value: fmt.Append(nil, i), Timestamp: time.Unix(4e9+i, 0)})
	}
}

func (m *testMove) replicate(from, to int64) {
	m.produce(m.a, "orders", from, to)
	m.produce(m.b, "a.orders", from, to)
}

func (m *testMove) commit(c *kgo.Client, group, topic string, offset int64) {
	fakekafka.Commit(m.t, kadm.NewClient(c), group, fakekafka.Offset(topic, 0, offset))
}

// execute calls change at the first event or wait of the given name, and interrupts the run after 40 simulated seconds. It
// returns the obstacles or the last waits, and the group's offset on b.
func (m *testMove) execute(when string, change func(*testMove)) (outcome string, _ error) {
	ctx, cancel := context.WithCancel(m.t.Context())
	defer cancel()
	began := m.now
	m.Sleep = func(_ context.Context, d time.Duration) error {
		if m.now = m.now.Add(d); m.now.Sub(began) > 40*time.Second {
			cancel()
		}
		if m.afterSleep != nil {
			m.afterSleep()
		}
		return ctx.Err()
	}
	m.Report = func(e cutover.Event) {
		outcome = string(e.Kind)
		for _, w := range e.Waits {
			outcome += " " + string(w.Kind)
		}
		for _, o := range cmp.Or(e.Readiness, &cutover.Readiness{}).Obstacles {
			outcome += " " + o.ID
		}
		if e.Kind == cutover.EventWritten {
			outcome += fmt.Sprint(" after ", m.now.Sub(began))
		}
		m.outcomes = append(m.outcomes, outcome)
		if outcome == when {
			when = ""
			change(m)
		}
	}
	if when == "start" {
		change(m)
	}
	_, err := m.Execute(ctx)
	offsets, _ := kadm.NewClient(m.b).FetchOffsets(m.t.Context(), "billing") // fails if the group does not exist
	if o, isCommitted := offsets.Lookup("a.orders", 0); isCommitted {
		outcome += fmt.Sprint(", at ", o.At)
	}
	return outcome, err
}

// It takes one poll to see that all is still, and then the quiet period: 15 s. Any activity starts that again.
func TestMoveWritesOnlyWhenQuietAndReplicated(t *testing.T) {
	answer := func(err error) func(*testMove) {
		return func(m *testMove) { m.Confirm = func(context.Context, string, plan.Cluster) error { return err } }
	}
	lag := func(m *testMove) { m.produce(m.a, "orders", 10, 11) }
	produce := func(m *testMove) { m.replicate(10, 11) }
	consume := func(m *testMove) { m.commit(m.a, "billing", "orders", 7) }
	consumeLocal := func(m *testMove) { m.produce(m.a, "local", 0, 1); m.commit(m.a, "billing", "local", 1) }
	drill := func(m *testMove) { m.commit(m.b, "billing", "a.orders", 8) }
	for name, c := range map[string]struct {
		when   string
		change func(*testMove)
		want   string
	}{
		"undisturbed":                   {want: "written after 15s, at 5"},
		"dry run":                       {"start", func(m *testMove) { m.DryRun = true }, "waiting"},
		"declined":                      {"start", answer(errors.New("no")), "quiet"},
		"another group stays behind":    {"start", func(m *testMove) { m.commit(m.a, "audit", "orders", 1) }, "blocked shared-topics"},
		"replication stands still":      {"start", lag, "blocked unknown-replication"},
		"unreplicated record":           {"checked", lag, "waiting lag"},
		"unreplicated topic":            {"checked", consumeLocal, "blocked unreplicated-topics"},
		"topic that was not watched":    {"checked", func(m *testMove) { m.commit(m.a, "billing", "refunds", 0) }, "written after 25s, at 5"},
		"producer in the quiet period":  {"waiting quiet-period", produce, "written after 25s, at 5"},
		"consumer in the quiet period":  {"waiting quiet-period", consume, "written after 25s, at 7"},
		"producer during the question":  {"quiet", produce, "written after 25s, at 5"},
		"drill after the plan was made": {"quiet", drill, "blocked MM2D-704, at 8"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := NewTestMove(t)
			answer(nil)(m)
			if got, err := m.execute(c.when, c.change); got != c.want {
				t.Errorf("got %q (%v), want %q", got, err, c.want)
			}
		})
	}
}

func TestSecondRunDoesNotOverwriteChangedOffsetsUnasked(t *testing.T) {
	m := NewTestMove(t)
	_, err := m.execute("", nil)
	must(t, err)
	m.commit(m.b, "billing", "a.orders", 2)
	if got, err := m.execute("", nil); got != "incident, at 2" || problem.KindOf(err) != problem.CheckFailed {
		t.Errorf("%s: %v", got, err)
	}
}

func TestRunRefusesALockedWaveAndOtherClusters(t *testing.T) {
	m := NewTestMove(t)
	expectRefusal := func(reason string) {
		if got, err := m.execute("", nil); got != "" || !isRefusal(err) || !strings.Contains(err.Error(), reason) {
			t.Errorf("got %q and %v, want %q", got, err, reason)
		}
	}
	unlock, err := m.Store.Lock(m.Name)
	must(t, err)
	expectRefusal("another mm2doctor process")
	unlock()
	for _, ids := range [][2]string{{"staging", "b"}, {"a", "staging"}} {
		earlier := testwaves.Of("earlier", testwaves.Written, "audit")
		earlier.Moves[0].From.ID, earlier.Moves[0].To.ID = ids[0], ids[1]
		must(t, m.Store.Save(earlier))
		expectRefusal("belongs to other clusters")
	}
}

func TestPlanWithoutCommitsStillNoticesADrill(t *testing.T) {
	m := NewTestMove(t)
	m.commit(m.b, "billing", "a.orders", 5)
	m.commit(m.b, "billing", "orders", 0) // a move sets every name that the group will read
	if got, err := m.execute("quiet", func(m *testMove) { m.commit(m.b, "billing", "a.orders", 8) }); got != "blocked MM2D-704, at 8" {
		t.Errorf("%s: %v", got, err)
	}
}

func TestFinishedMoveIsNotRepeated(t *testing.T) {
	m := NewTestMove(t)
	m.NoWait, m.NoComparison = false, true
	_, err := m.execute("", nil)
	must(t, err)
	if _, err := m.execute("", nil); !isRefusal(err) || !strings.Contains(err.Error(), `already on "b"`) {
		t.Error(err)
	}
}
