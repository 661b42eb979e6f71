package collect

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/mm2doctor/mm2doctor/formatters"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/syncstore"
	"github.com/mm2doctor/mm2doctor/internal/serialqueue"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// endlessSyncs generates offset syncs for the partitions in random order, mostly one step apart, without allocating.
func endlessSyncs(partitions int) func() *kafka.Record {
	keys, offsets := make([][]byte, partitions), make([]uint64, partitions)
	for i := range keys {
		keys[i], _, _ = formatters.EncodeOffsetSync(mm2.OffsetSync{Topic: "orders", Partition: int32(i)})
	}
	dice, r := rand.New(rand.NewPCG(1, 2)), &kafka.Record{Value: make([]byte, 16)}
	return func() *kafka.Record {
		i := dice.IntN(partitions)
		offsets[i] += min(101, 1+dice.Uint64N(2000))
		binary.BigEndian.PutUint64(r.Value, offsets[i])
		binary.BigEndian.PutUint64(r.Value[8:], offsets[i])
		r.Key, r.Offset, r.Timestamp = keys[i], r.Offset+1, r.Timestamp+1
		return r
	}
}

func flowWith(checkpoints []snapshot.Checkpoint) *snapshot.Flow {
	return &snapshot.Flow{Source: "a", Target: "b", CheckpointSummary: snapshot.KnownFact(snapshot.CheckpointSummary{Newest: checkpoints})}
}

func TestAddingSyncDoesNotAllocate(t *testing.T) {
	fold, next := NewOffsetSyncSummarizer("a", flowWith(nil)), endlessSyncs(3)
	if n := testing.AllocsPerRun(1000, func() { fold.Add(next()) }); n != 0 {
		t.Errorf("%v allocations for each sync", n)
	}
}

// TestRuleDetectorMatchesExhaustiveComparison: the reference compares every offset sync with every checkpoint.
func TestRuleDetectorMatchesExhaustiveComparison(t *testing.T) {
	dice := rand.New(rand.NewPCG(3, 4))
	for world := range 2000 {
		checkpoints, syncs := make([]snapshot.Checkpoint, 8), make([]snapshot.Sync, 6)
		for i := range checkpoints {
			up := dice.Int64N(15)
			checkpoints[i] = snapshot.Checkpoint{Topic: "a.orders", Upstream: up, Downstream: up + dice.Int64N(4), Offset: int64(i), Time: dice.Int64N(3)}
		}
		rules := newRuleDetector(flowWith(checkpoints))
		for i := range syncs {
			up := dice.Int64N(15)
			syncs[i] = snapshot.Sync{Upstream: up, Downstream: up + dice.Int64N(4), Offset: int64(i)}
			rules[kafka.TopicPartition{Topic: "orders"}].observe(syncs[i])
		}
		var got, want snapshot.OffsetSyncSummary
		rules.report(&got)
		for _, c := range checkpoints {
			m := &checkpointMatch{checkpoint: &c}
			for _, s := range syncs {
				countedOn := c.Upstream >= s.Upstream && c.Downstream-c.Upstream == s.Downstream-s.Upstream
				onePast := c.Upstream > s.Upstream && c.Downstream == s.Downstream+1 || c.Upstream == s.Upstream && c.Downstream == s.Downstream
				if countedOn || onePast {
					m.extrapolated, m.onePast, m.sync = m.extrapolated || countedOn, m.onePast || onePast, s
				}
			}
			m.countIn(&want)
		}
		if !reflect.DeepEqual(got, want) {
			t.Fatalf("world %d: got %+v, want %+v", world, got, want)
		}
	}
}

// BenchmarkSyncFold: the cost per offset sync should be about the same with many partitions and with many groups on one partition.
func BenchmarkSyncFold(b *testing.B) {
	for _, size := range []struct{ partitions, groups int }{{1, 10}, {1, 10_000}, {1000, 0}, {15_000, 0}} {
		b.Run(fmt.Sprintf("%d partitions, %d groups", size.partitions, size.groups), func(b *testing.B) {
			checkpoints := make([]snapshot.Checkpoint, size.groups)
			for i := range checkpoints {
				checkpoints[i] = snapshot.Checkpoint{Topic: "a.orders", Upstream: 1<<40 + int64(i), Downstream: 1<<40 + int64(i)}
			}
			fold, next := NewOffsetSyncSummarizer("a", flowWith(checkpoints)), endlessSyncs(size.partitions)
			b.ReportAllocs()
			for b.Loop() {
				fold.Add(next())
			}
		})
	}
}

func TestQueuedSyncsKeepTheirOrder(t *testing.T) {
	fold, next, want := NewOffsetSyncSummarizer("a", flowWith(nil)), endlessSyncs(1), syncstore.NewSlots(syncstore.TwoPointerEviction)
	for range (serialqueue.MaxInFlight+3)*syncsPerHandOver + 7 {
		r := next()
		fold.Add(r)
		up, down, _ := formatters.PlainSyncValue(r.Value)
		want.AddSyncs(syncstore.Sync{Upstream: up, Downstream: down, Offset: r.Offset, Time: r.Timestamp})
	}
	if got := fold.Result(0, 0).Partitions[0].TwoPointerSlots; !slices.Equal(got, slotSpans(&want)) {
		t.Errorf("got %v, want %v", got, slotSpans(&want))
	}
}
