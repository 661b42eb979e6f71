package fetch

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/account"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search"
)

func incompressible(r *rand.Rand, _ int) (value []byte) {
	for range 256 {
		value = binary.BigEndian.AppendUint64(value, r.Uint64())
	}
	return value
}

// Each partition has 600 kB on each cluster, and the commit in a higher one lies further above its offset sync.
func TestShortBudgetFinishesTheSearchesThatSaveMost(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const partitions, budget = 12, 3 << 20
		w := mirror(t, 1, flowSpec{partitions: partitions, records: 300, every: 100, payload: incompressible, hasOnlyReplicas: true})
		var requests []planner.TranslationRequest
		for p := range int32(partitions) {
			requests = append(requests, w.position("g", p, int64(110+5*p)))
		}
		answers, stats := locate(t, w, requests, Options{CompareRecords: true, Budget: ReadBudget{Bytes: budget}})
		firstFound := slices.IndexFunc(answers, func(a planner.TranslationResult) bool { return a.RecordMatch != nil })
		if firstFound <= 0 || firstFound > partitions-2 {
			t.Fatalf("the searches reach down to partition %d", firstFound)
		}
		for p := firstFound; p < partitions; p++ {
			if found := answers[p].RecordMatch; found == nil || found.Offset != requests[p].Offset {
				t.Errorf("partition %d: %+v", p, found)
			}
		}
		if read := stats.UsageByCluster["a"].Bytes + stats.UsageByCluster["b"].Bytes; read > budget+budget/4 {
			t.Errorf("read %d bytes", read)
		}
	})
}

// If all searches began at once, each would get one batch in the time that the round may wait, and none would finish.
func TestRateLimitLetsTheFirstSearchesFinish(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		const partitions = 24
		w := mirror(t, 1, flowSpec{partitions: partitions, records: 300, every: 100, payload: incompressible, hasOnlyReplicas: true})
		var requests []planner.TranslationRequest
		for p := range int32(partitions) {
			requests = append(requests, w.position("g", p, int64(110+p)))
		}
		clusters := w.clusters()
		for i, f := range []*fake{w.a, w.b} {
			pacer := new(wire.Pacers).For("", wire.RateLimit{BytesPerSecond: 64 << 10, Burst: 30 * time.Second}, func(string) {})
			c, err := wire.NewClient(wire.Config{Bootstrap: f.ListenAddrs(), Guard: wire.ReadOnlyGuard(), Pacer: pacer, Dial: fakekafka.NetworkOf(t).DialContext})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(c.Close)
			clusters[i].Client = c
		}
		o := Options{CompareRecords: true, Budget: ReadBudget{HeldBack: 100 * time.Millisecond}}
		answers, _, err := TranslateOffsets(t.Context(), clusters, requests, o)
		if err != nil {
			t.Fatal(err)
		}
		for p, wantsMatch := range map[int]bool{0: false, partitions - 2: true, partitions - 1: true} {
			if hasMatch := answers[p].RecordMatch != nil; hasMatch != wantsMatch {
				t.Errorf("partition %d: %+v", p, answers[p])
			}
		}
	})
}

func TestOnlyUnfinishedPartitionsWithAHeldGroupGoFirst(t *testing.T) {
	const unsearched, free, held = 0, 1, 2
	l := &locator{answers: []planner.TranslationResult{
		free: {RecordMatch: &search.Translation{}},
		held: {RecordMatch: &search.Translation{Obstacle: &account.Obstacle{}}},
	}}
	wanted := &partitionPair{todo: []int{free, held}}
	pairs := []*partitionPair{{}, {todo: []int{unsearched, free}}, {todo: []int{held}, needsRefresh: true}, wanted}
	if got := l.heldPairs(pairs); !slices.Equal(got, []*partitionPair{wanted}) || pairs[3] != wanted {
		t.Errorf("got %v of %v", got, pairs)
	}
}
