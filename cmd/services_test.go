package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/cmd/internal/cutovercmd"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/term"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/operations"
)

// sharedHistory is a follow along a->b that keeps running, with a history that does not exist when it starts.
type sharedHistory struct {
	*twoFlows
	store history.Store
	log   func() string
}

func newSharedHistory(t *testing.T) sharedHistory {
	e := sharedHistory{twoFlows: newTwoFlows(t), store: history.Store{Dir: filepath.Join(t.TempDir(), "waves")}}
	e.log, _ = e.serve("follow", e.store.Dir+"/", "--flow", "a:b", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(e.log, "2 offsets written")
	return e
}

func (e sharedHistory) failover(flags ...string) []string {
	return append([]string{"cutover", "run", "failover", "--flow", "a:b", "--source-lost", "--state", e.state,
		"--dir", e.store.Dir, "--yes", "--no-wait", "--quiet-period", "40ms"}, flags...)
}

func (e sharedHistory) consumeOnSource(offset int64) {
	fakekafka.Commit(e, e.admins["a"], "on-a", kadm.Offset{Topic: "orders", At: offset, LeaderEpoch: 0})
}

// delayNext holds up the next request of a kind, until release is called.
func (e sharedHistory) delayNext(cluster string, key kmsg.Key) (arrived <-chan struct{}, release func()) {
	k, hasArrived := e.clusters[cluster], make(chan struct{})
	released, release := context.WithCancel(e.Context())
	var isTaken atomic.Bool
	k.ControlKey(int16(key), func(kmsg.Request) (kmsg.Response, error, bool) {
		if !isTaken.Swap(true) {
			close(hasArrived)
			k.SleepControl(func() { <-released.Done() })
		}
		return nil, nil, false
	})
	return hasArrived, release
}

func TestFailoverBesideARunningFollow(t *testing.T) {
	e := newSharedHistory(t)
	e.expect(0, `In a real failover, stop any mm2doctor watch or follow: none is seen`, e.failover("--dry-run", "--dir", t.TempDir())...)
	e.expect(0, `First stop these.*any mm2doctor watch or follow: none is seen.*read back`, e.failover("--dir", t.TempDir())...)
	e.expect(0, `except the follow reading.*read back`, e.failover()...)

	e.consumeOnSource(60)
	e.await(func() string { return savedOffset(e.state) }, "^60$")
	e.consumeOnSource(70) // once this is saved, the round that saw 60 has ended
	e.await(func() string { return savedOffset(e.state) }, "^70$")
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
	if got := savedOffset(filepath.Join(e.store.Dir, "failover.1.state.json")); got != "40" {
		t.Errorf("the failover's copy of the state file has offset %s, want 40", got)
	}
}

func savedOffset(path string) string {
	flows, err := operations.ReadStateFile(path)
	if err != nil {
		return err.Error()
	}
	for _, p := range flows.Pick("a->b").Positions {
		if p.Group == "on-a" && p.Topic == "orders" {
			return fmt.Sprint(p.Offset)
		}
	}
	return "none"
}

func TestFailoverWaitsForACommitOfFollow(t *testing.T) {
	e := newSharedHistory(t)
	arrived, release := e.delayNext("b", kmsg.OffsetCommit)
	e.consumeOnSource(60)
	<-arrived

	var failover sync.WaitGroup
	failover.Go(func() { e.expect(0, "ok +offsets .* read back", e.failover()...) })
	progress := func() string {
		w, err := e.store.Read("failover")
		if err != nil || w.LastMove().Times.Confirmed.IsZero() {
			return "not ready"
		}
		return fmt.Sprintf("ready, %d journals", len(w.LastMove().Journals))
	}
	e.await(progress, "^ready")
	time.Sleep(300 * time.Millisecond) // nothing may happen, so there is no event to wait for; a slow machine cannot fail this
	if got := progress(); got != "ready, 0 journals" {
		t.Errorf("while follow commits, the failover is %s", got)
	}
	release()
	failover.Wait()
	e.expectOffsets("b", "on-a", "a.orders=50 orders=50")
}

// interruptFailover starts a failover, and interrupts it after its check, once meanwhile has returned.
func (e sharedHistory) interruptFailover(meanwhile func()) {
	ctx, interrupt := context.WithCancel(e.Context())
	defer interrupt()
	streams := &term.Streams{Out: io.Discard, Err: io.Discard, Env: os.Getenv}
	failover := cutovercmd.NewRun(streams, func(cutover.Event) {
		if ctx.Err() == nil {
			meanwhile()
			interrupt()
		}
	})
	failover.SilenceErrors, failover.SilenceUsage = true, true
	failover.SetArgs(e.failover(e.config)[2:])
	if failover.ExecuteContext(ctx) == nil {
		e.Fatal("the failover was not interrupted")
	}
}

func TestFollowLeavesAFailoverAloneOnlyWhileItRuns(t *testing.T) {
	e := newSharedHistory(t)
	e.interruptFailover(func() {
		e.consumeOnSource(60)
		e.await(e.log, "wave failover is about to set its offsets")
		e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
	})
	e.await(e.log, "(?s)about to set.*exact")
	e.expectOffsets("b", "on-a", "a.orders=50 orders=50")
}

func TestFollowLeavesAnInterruptedWriteAloneUntilItIsAbandoned(t *testing.T) {
	e := newSharedHistory(t)
	e.interruptFailover(func() {})
	w, err := e.store.Read("failover")
	e.check(err)
	w.LastMove().Journals = []string{"failover.1.journal"}
	e.check(e.store.Save(w))

	e.consumeOnSource(60)
	e.await(e.log, "wave failover is about to set its offsets")
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
	e.expect(0, "", "cutover", "run", "failover", "--flow", "a:b", "--reverse", "--yes", "--dir", e.store.Dir)
	e.await(e.log, "(?s)about to set.*exact")
	e.expectOffsets("b", "on-a", "a.orders=50 orders=50")
}

func TestContinuedFailoverTakesGroupsCreatedSince(t *testing.T) {
	e := newSharedHistory(t)
	e.interruptFailover(func() {})
	fakekafka.Commit(e, e.admins["a"], "newcomer", kadm.Offset{Topic: "orders", At: 60, LeaderEpoch: 0})
	e.await(func() string { saved, _ := os.ReadFile(e.state); return string(saved) }, `"group":"newcomer"`)

	e.expect(0, "read back", e.failover()...)
	w, err := e.store.Read("failover")
	e.check(err)
	if len(w.Moves) != 1 || w.LastMove().Group("newcomer") == nil {
		t.Errorf("%d moves, the last with %v", len(w.Moves), w.LastMove().GroupIDs())
	}
}

func TestFollowWritesNothingWhileItsHistoryIsDamaged(t *testing.T) {
	e := newSharedHistory(t)
	e.check(os.WriteFile(e.store.WavePath("failover"), []byte("{"), 0o600))
	e.consumeOnSource(60)
	e.await(e.log, "nothing is written while the history cannot be read")
	e.expectOffsets("b", "on-a", "a.orders=30 orders=50")
}

func TestFollowSaysThatItsFiltersHaveChanged(t *testing.T) {
	e := newSharedHistory(t)
	config, err := os.ReadFile(e.config)
	e.check(err)
	e.check(os.WriteFile(e.config, append(config, "a->b.groups.exclude=on-a\n"...), 0o600))
	e.await(e.log, "the flow a->b was changed.*restart follow")
}

func TestFollowLeavesRestartsToTheWayBack(t *testing.T) {
	e := newSharedHistory(t)
	e.expect(0, "read back", e.failover()...)
	config, err := os.ReadFile(e.config)
	e.check(err)
	config = append(config, "a->b.groups.exclude=on-a\n"...)
	e.check(os.WriteFile(e.config, config, 0o600))
	e.await(e.log, "the flow a->b has other exclusions.*only when mm2doctor cutover status says so")
	e.check(os.WriteFile(e.config, append(config, "a->b.topics=other\n"...), 0o600))
	e.await(e.log, "the flow a->b was changed.*restart follow")
}

func TestFollowAsksForNoRestartAlongAReturnFlow(t *testing.T) {
	e := sharedHistory{twoFlows: newTwoFlows(t), store: history.Store{Dir: filepath.Join(t.TempDir(), "waves")}}
	enable := e.withoutSecondFlow()
	e.log, _ = e.serve("follow", e.store.Dir+"/", "--yes", "--journal", e.journal, "--interval", "100ms")
	e.await(e.log, "offsets? written")
	e.expect(0, "read back", e.failover()...)
	enable()
	e.await(e.log, "the return flow b->a is new, and no offsets are written or saved for it; the way back needs none")
}
