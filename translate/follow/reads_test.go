package follow

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/translate/fetch"
)

// countFetches counts the partitions of the followed topic in Fetch requests, and delays each such request.
func (s *testCluster) countFetches(delay *atomic.Int64) *atomic.Int64 {
	var n atomic.Int64
	s.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		s.KeepControl()
		if topic := r.(*kmsg.FetchRequest).Topics[0]; topic.Topic == s.topic {
			n.Add(int64(len(topic.Partitions)))
			s.SleepControl(func() { time.Sleep(time.Duration(delay.Load())) })
		}
		return nil, nil, false
	})
	return &n
}

func TestCommitInVerifiedRangeNeedsNoRead(t *testing.T) {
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
		w.a.commit("billing", step.offset, 200)
		fetches.Store(0)
		if f.expect(2, "billing", StateExact, step.offset-10, 190); fetches.Load() > 0 != step.isFetch {
			t.Errorf("%s, offset %d: %d fetches", step.name, step.offset, fetches.Load())
		}
	}
}

// MirrorMaker 2 restarts above its last offset sync, so that the syncs keep ascending.
func TestRepeatedReplicationDropsVerifiedRange(t *testing.T) {
	w, f := begin(t, careful)
	w.a.commit("billing", 160, 200)
	f.expect(2, "billing", StateExact, 150, 190)
	secondPass := w.mirror(0, 250, 300)
	w.a.commit("billing", 270, 200)
	f.expect(2, "billing", StateExact, secondPass+20, 190)
}

func TestGroupsTakeTurnsWhenTheBudgetIsTooSmall(t *testing.T) {
	t.Parallel()
	const groups = 10
	w := newTestFlow(t, groups)
	f := w.follow(careful)
	f.config.FetchOptions = fetch.Options{Parallelism: 1, Budget: fetch.ReadBudget{Bytes: 500 << 10}}
	exactRounds := map[string]int{}
	for round := range int64(12) {
		for p := range int32(groups) {
			w.write(p, 2000) // more than a verified range is extended by
			w.mirror(p, w.ends[p]-2000, w.ends[p])
			os := kadm.Offsets{}
			os.AddOffset("orders", p, w.ends[p]-50, -1)
			must(t, w.a.admin.CommitAllOffsets(t.Context(), fmt.Sprintf("g%02d", p), os))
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
}

func TestEndOfTheBudgetsTimeIsNoBrokerFailure(t *testing.T) {
	w, f := begin(t, careful)
	var delay atomic.Int64
	w.a.countFetches(&delay)
	delay.Store(int64(time.Second))
	f.config.FetchOptions.Budget.Time = 100 * time.Millisecond
	w.a.commit("billing", 160, 200)
	f.expect(2, "billing", StateInexact, 140, 190)
	delay.Store(0)
	f.config.FetchOptions.Budget.Time = 0
	f.expect(2, "billing", StateExact, 150, 190)
}
