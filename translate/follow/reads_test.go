package follow

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// countFetches counts the partitions of the followed topic in Fetch requests, and delays each such request.
func (s *testCluster) countFetches(delay *atomic.Int64) *atomic.Int64 {
	var n atomic.Int64
	fakekafka.BeforeRequest(s.t, s.Cluster, func(r *kmsg.FetchRequest) {
		if topic := r.Topics[0]; topic.Topic == s.topic {
			n.Add(int64(len(topic.Partitions)))
			time.Sleep(time.Duration(delay.Load()))
		}
	})
	return &n
}

func TestCommitInVerifiedRangeNeedsNoRead(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		fetches := w.b.countFetches(new(atomic.Int64))
		for _, step := range []struct {
			name    string
			change  func()
			offset  int64
			isFetch bool
		}{
			{"extension", func() {}, 160, true},
			{"inside", func() {}, 170, false},
			{"inside, while the logs grow", func() { w.write(0, 20); w.mirror(0, 300, 320) }, 180, false},
			{"new source leader", func() { must(t, w.a.MoveTopicPartition("orders", 0, 0)); w.a.ShufflePartitionLeaders() }, 190, true},
			{"extension", func() {}, 200, true},
			{"inside", func() {}, 210, false},
			{"new target leader", w.b.ShufflePartitionLeaders, 220, true},
			{"extension", func() {}, 230, true},
			{"inside", func() {}, 240, false},
		} {
			step.change()
			f.forgetFetchedRecords()
			w.a.commit("billing", step.offset, 200)
			fetches.Store(0)
			if f.expect(2, "billing", StateExact, step.offset-10, 190); fetches.Load() > 0 != step.isFetch {
				t.Errorf("%s, offset %d: %d fetches", step.name, step.offset, fetches.Load())
			}
		}
	})
}

// MirrorMaker 2 restarts above its last offset sync, so that the syncs keep ascending.
func TestRepeatedReplicationDropsVerifiedRange(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.a.commit("billing", 160, 200)
		f.expect(2, "billing", StateExact, 150, 190)
		secondPass := w.mirror(0, 250, 300)
		w.a.commit("billing", 270, 200)
		f.expect(2, "billing", StateExact, secondPass+20, 190)
	})
}

func TestGroupsTakeTurnsWhenTheBudgetIsTooSmall(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		const groups = 10
		w := newTestFlow(t, groups)
		f := w.follow(careful)
		f.config.FetchOptions = fetch.Options{Parallelism: 1, Budget: fetch.ReadBudget{Bytes: 500 << 10}}
		exactRounds := map[string]int{}
		for round := range int64(12) {
			for p := range int32(groups) {
				w.write(p, 2000) // more than a verified range is extended by
				w.mirror(p, w.ends[p]-2000, w.ends[p])
				fakekafka.Commit(t, w.a.admin, fmt.Sprintf("g%02d", p), fakekafka.Offset("orders", p, w.ends[p]-50))
			}
			r := f.after(2 * time.Second)
			if n := r.CountGroupsInState(StateExact); n == 0 || n == groups {
				t.Fatalf("round %d: %d groups are exact; the budget should suffice for some", round, n)
			}
			for _, g := range r.Groups {
				if g.State == StateExact {
					exactRounds[g.ID]++
				}
			}
			if len(exactRounds) == groups {
				return
			}
		}
		t.Errorf("only %d groups were ever exact: %v", len(exactRounds), exactRounds)
	})
}

// A search needs three record batches, of which two exceed its share of bytes. The budget suffices for all three, but for one search only.
func TestSearchThroughLargeBatchesIsFinished(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		const groups = 3
		w := newTestFlow(t, groups)
		f := w.follow(careful)
		f.config.FetchOptions = fetch.Options{Parallelism: 1, Budget: fetch.ReadBudget{Bytes: 500 << 10}}
		for round := range 2 { // in the second, a verified range is extended
			for p := range int32(groups) {
				w.write(p, 1920)
				w.write(p, 80)
				w.mirror(p, w.ends[p]-2000, w.ends[p])
				commitOne(w, fmt.Sprint("g", p), p, w.ends[p]-50)
			}
			if n := f.after(2 * time.Second).CountGroupsInState(StateExact); n != 1 {
				t.Errorf("round %d: %d groups are exact, want 1", round, n)
			}
		}
	})
}

func TestEndOfTheBudgetsTimeIsNoBrokerFailure(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		var delay atomic.Int64
		w.a.countFetches(&delay)
		delay.Store(int64(time.Second))
		f.forgetFetchedRecords()
		f.config.FetchOptions.Budget.Time = 100 * time.Millisecond
		w.a.commit("billing", 160, 200)
		f.expect(2, "billing", StateInexact, 140, 190)
		delay.Store(0)
		f.config.FetchOptions.Budget.Time = 0
		f.expect(2, "billing", StateExact, 150, 190)
	})
}

func commitOne(w *testFlow, group string, p int32, at int64) {
	fakekafka.Commit(w.t, w.a.admin, group, fakekafka.Offset("orders", p, at))
}

func stateOf(r *Report, id string) State {
	if i := slices.IndexFunc(r.Groups, func(g GroupReport) bool { return g.ID == id }); i >= 0 {
		return r.Groups[i].State
	}
	return ""
}

// Only fetches of partition 0 are slow. A group on partition 1, which needs a search, should be exact. That partition has another leader,
// because partitions of one broker share requests, and so their delays.
func TestSlowExtensionLeavesTimeForSearches(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 2, kfake.NumBrokers(2))
		for p := range int32(2) {
			must(t, w.a.MoveTopicPartition("orders", p, p))
		}
		commitOne(w, "slow", 0, 150)
		f := w.follow(careful)
		f.after(0)
		var healthyFetches atomic.Int64
		fakekafka.BeforeRequest(t, w.a.Cluster, func(r *kmsg.FetchRequest) {
			if topic := r.Topics[0]; topic.Topic == "orders" {
				if slices.ContainsFunc(topic.Partitions, func(p kmsg.FetchRequestTopicPartition) bool { return p.Partition == 0 }) {
					time.Sleep(1500 * time.Millisecond)
				}
				if slices.ContainsFunc(topic.Partitions, func(p kmsg.FetchRequestTopicPartition) bool { return p.Partition == 1 }) {
					healthyFetches.Add(1)
				}
			}
		})
		f.config.FetchOptions.Budget.Time = time.Second
		for round := range int64(3) {
			f.forgetFetchedRecords()
			commitOne(w, "slow", 0, 160+round)
			commitOne(w, "healthy", 1, 160+round)
			if s := stateOf(f.after(2*time.Second), "healthy"); s != StateExact {
				t.Errorf("round %d: healthy is %q at %v; %d fetches of its partition", round, s, w.b.offsets("healthy"), healthyFetches.Load())
			}
		}
	})
}

// One group is too large for the budget of a round. The other must still get turns.
func TestLargeGroupDoesNotStarveOthers(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const partitions = 10
		w := newTestFlow(t, partitions)
		f := w.follow(careful)
		f.config.FetchOptions = fetch.Options{Parallelism: 1, Budget: fetch.ReadBudget{Bytes: 500 << 10}}
		var states []State
		for len(states) < 10 && !slices.Contains(states, StateExact) {
			for p := range int32(partitions) {
				w.write(p, 2000)
				w.mirror(p, w.ends[p]-2000, w.ends[p])
				group := "large"
				if p == partitions-1 {
					group = "small"
				}
				commitOne(w, group, p, w.ends[p]-50)
			}
			states = append(states, stateOf(f.after(2*time.Second), "small"))
		}
		if !slices.Contains(states, StateExact) {
			t.Errorf("small was never served: %v", states)
		}
	})
}

// The replicator drops 50 unconsumed records. A new follower reports that; one with a verified range should too.
func TestMissingRecordsAfterVerifiedRangeAreLogged(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 250)
		f := w.follow(careful)
		f.expect(0, "billing", StateExact, 240)
		w.a.commit("billing", 260)
		f.expect(2, "billing", StateExact, 250)
		w.write(0, 100)
		w.mirror(0, 350, 400)
		w.a.commit("billing", 290)
		withRange := fmt.Sprint(f.after(time.Minute).Notes)
		w.state = nil
		fresh := fmt.Sprint(w.follow(careful).after(0).Notes)
		if !strings.Contains(fresh, "missing") || !strings.Contains(withRange+f.output.String(), "missing") {
			t.Errorf("with a range: %s\nsearched: %s", withRange, fresh)
		}
	})
}

// Each repetition could cost a timeout.
func TestFailedReadIsNotRepeatedInARound(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		w := newTestFlow(t, 1)
		w.a.commit("billing", 150)
		f := w.follow(careful)
		f.after(0)
		f.forgetFetchedRecords()
		var fetches atomic.Int64
		w.a.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
			w.a.KeepControl()
			if r.(*kmsg.FetchRequest).Topics[0].Topic != "orders" {
				return nil, nil, false
			}
			fetches.Add(1)
			resp, p := r.ResponseKind().(*kmsg.FetchResponse), kmsg.NewFetchResponseTopicPartition()
			p.ErrorCode = -1 // not retried by wire
			resp.Topics = []kmsg.FetchResponseTopic{{Topic: "orders", Partitions: []kmsg.FetchResponseTopicPartition{p}}}
			return resp, nil, true
		})
		w.a.commit("billing", 160)
		if f.after(2 * time.Second); fetches.Load() != 1 {
			t.Errorf("%d failing fetches of one partition in one round", fetches.Load())
		}
	})
}

// The last sync is at 210, and the restart's own at 250 or, if that was replaced, later. Nothing rewinds, and the group does not commit.
func TestIdleGroupIsRecheckedAfterRestartAboveLastSync(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		for _, syncAt := range []int64{250, 295} {
			w := newTestFlow(t, 1)
			w.a.commit("billing", 280)
			f := w.follow(careful)
			f.expect(0, "billing", StateExact, 270)
			w.b.produce(records(w.b.topic, 0, 250, 300)...)
			w.sync(0, syncAt, syncAt+40)
			f.after(2 * time.Second)
			f.expect(10, "billing", StateExact, 320)
		}
	})
}

func TestBatchIsFetchedAgainOnlyIfItMayHaveChanged(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		fetches := w.b.countFetches(new(atomic.Int64))
		for n, step := range []struct {
			name    string
			change  func()
			fetches int64
		}{
			{"another group", func() {}, 0},
			{"new source leader", w.a.ShufflePartitionLeaders, 0},
			{"new target leader", w.b.ShufflePartitionLeaders, 1},
			{"a new batch", func() { w.write(0, 20); w.mirror(0, 300, 320) }, 1},
		} {
			step.change()
			group, commit := fmt.Sprint("g", n), int64(140-10*n)
			w.a.commit(group, commit)
			fetches.Store(0)
			if f.after(2 * time.Second); w.b.offsets(group)[0] != commit-10 || fetches.Load() != step.fetches {
				t.Errorf("%s: at %v after %d fetches, want %d", step.name, w.b.offsets(group), fetches.Load(), step.fetches)
			}
		}
	})
}

func TestThrottledRoundEndsLongBeforeItsBudget(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		w, f := begin(t, careful)
		w.a.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
			w.a.KeepControl()
			isForUsers := r.(*kmsg.FetchRequest).Topics[0].Topic == "orders"
			return &kmsg.FetchResponse{Version: r.GetVersion(), ThrottleMillis: 60_000}, nil, isForUsers
		})
		f.config.FetchOptions.Budget.Time = time.Minute
		f.forgetFetchedRecords()
		w.a.commit("billing", 260, 200)
		begun := time.Now()
		f.expect(2, "billing", StateInexact, 201, 190)
		if f.assertLogged("--read-rate or a quota"); time.Since(begun) > 20*time.Second {
			t.Errorf("the round took %s", time.Since(begun))
		}
	})
}
