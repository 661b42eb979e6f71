package follow

import (
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
)

// soak lets groups commit, appear and disappear, while replication omits records and occasionally restarts. Each round simulates three
// seconds, after which an active group must be at the last replica of its record.
func soak(t testing.TB, groups int, partitions int32, rounds int, each func(round int)) {
	const batch, againEvery = 20, 50
	w, rnd := newTestFlow(t, partitions), rand.New(rand.NewPCG(1, 2))
	for g := range groups {
		w.a.commit(fmt.Sprint("group-", g), slices.Repeat([]int64{10 + rnd.Int64N(290)}, int(partitions))...)
	}
	f := w.follow(careful)
	var dropped []int64
	for round := 1; round <= rounds; round++ {
		from := w.ends[0] + rnd.Int64N(2)
		again := int64(0)
		if round%againEvery == 0 {
			again = 3 * batch
		}
		if from > w.ends[0] {
			dropped = append(dropped, w.ends[0])
		}
		dropped = slices.DeleteFunc(dropped, func(offset int64) bool { return offset >= from-again })
		var copied int64
		for p := range partitions {
			w.write(p, batch)
			copied = w.mirror(p, from-again, w.ends[p]) + again
		}
		var step int64
		var id string
		for g := range groups / 5 {
			id, step = fmt.Sprint("group-", g), rnd.Int64N(batch-1)
			w.a.commit(id, slices.Repeat([]int64{from + step}, int(partitions))...)
		}
		w.checkpoint(id, from+step, copied)
		if round%10 == 0 {
			w.a.commit(fmt.Sprint("passing-", round), from)
			w.a.admin.DeleteGroups(t.Context(), fmt.Sprint("passing-", round-10))
		}
		r := f.after(3 * time.Second)
		isRight := func(g GroupReport) bool {
			if len(dropped) > 0 && w.a.offsets(g.ID)[0] <= slices.Max(dropped) {
				return g.State == StateRecordsMissing && g.OffsetDistance == 0
			}
			return g.State == StateExact
		}
		wrong := slices.DeleteFunc(slices.Clone(r.Groups), isRight)
		if got := w.b.offsets(id); got[0] != copied+step || len(r.Groups) > groups+1 || len(wrong) > 0 {
			t.Fatalf("round %d: %s is at %v, want %d\n%+v", round, id, got, copied+step, wrong)
		}
		each(round)
	}
	runtime.KeepAlive(f)
}

func TestSoakSixSimulatedMinutes(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		soak(t, 10, 1, 120, func(int) {})
	})
}

// BenchmarkTenHours logs the follower's memory after each simulated hour. Run it with -benchtime 1x -v -memprofilerate 4096.
func BenchmarkTenHours(b *testing.B) {
	const roundsPerHour = 1200
	for b.Loop() {
		soak(b, 25, 2, 10*roundsPerHour, func(round int) {
			if round%roundsPerHour == 0 {
				b.Logf("hour %d: %d KB, %d goroutines", round/roundsPerHour, followerHeapBytes()>>10, runtime.NumGoroutine())
			}
		})
	}
}

// BenchmarkThirtyRounds is for profiles of 1,000 groups in 20 partitions.
func BenchmarkThirtyRounds(b *testing.B) {
	for b.Loop() {
		soak(b, 1000, 20, 30, func(int) {})
	}
}

// followerHeapBytes estimates the live heap from the memory profile, excluding the embedded clusters and the test's clients.
func followerHeapBytes() (bytes int64) {
	runtime.GC()
	runtime.GC()
	records := make([]runtime.MemProfileRecord, 1<<14)
	n, _ := runtime.MemProfile(records, false)
	for _, r := range records[:n] {
		isOfTheTest := slices.ContainsFunc(r.Stack(), func(pc uintptr) bool {
			name := runtime.FuncForPC(pc).Name()
			return strings.Contains(name, "/kfake.") || strings.Contains(name, "/kgo.")
		})
		if !isOfTheTest && r.InUseObjects() > 0 {
			sampled := 1 - math.Exp(-float64(r.InUseBytes()/r.InUseObjects())/float64(runtime.MemProfileRate))
			bytes += int64(float64(r.InUseBytes()) / sampled)
		}
	}
	return bytes
}
