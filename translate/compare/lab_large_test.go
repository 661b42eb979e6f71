//go:build lab && linux

package compare_test

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/translate/compare"
)

const (
	partitions   = 4
	perPartition = 2_500_000
)

// fault is a record that the target loses, duplicates, or swaps with the record distance offsets later.
type fault struct {
	kind             compare.RecordStatus
	partition        int32
	offset, distance int64
}

func plantedFaults() (faults []fault) {
	const room = perPartition / 25
	random := rand.New(rand.NewPCG(1, 2))
	for i := range int64(100) {
		kind := []compare.RecordStatus{compare.Missing, compare.Duplicated, compare.OutOfOrder}[i%3]
		faults = append(faults, fault{kind, int32(i / 25), i%25*room + random.Int64N(room/2), 1 << random.IntN(16)})
	}
	return faults
}

func (f fault) isToldBy(s compare.RecordRange) bool {
	isAt := func(offset int64) bool {
		return *s.Source == compare.OffsetRange{Partition: f.partition, First: offset, Last: offset}
	}
	return s.Status == f.kind && (isAt(f.offset) || f.kind == compare.OutOfOrder && isAt(f.offset+f.distance))
}

// fill writes 200-byte records, unless an earlier run already did.
func (l *lab) fill(on broker, topic string, faults []fault) {
	if topics, _ := kadm.NewClient(on.Client).ListTopics(l.Context()); topics.Has(topic) {
		return
	}
	l.create(on, topic, partitions, map[string]*string{"retention.ms": new("-1")})
	for p := range int32(partitions) {
		instead := map[int64][]int64{}
		for _, f := range faults {
			switch far := f.offset + f.distance; {
			case f.partition != p:
			case f.kind == compare.Missing:
				instead[f.offset] = nil
			case f.kind == compare.Duplicated:
				instead[far] = []int64{far, f.offset}
			default:
				instead[f.offset], instead[far] = []int64{far}, []int64{f.offset}
			}
		}
		for at := range int64(perPartition) {
			numbers, isPlanted := instead[at]
			if !isPlanted {
				numbers = []int64{at}
			}
			for _, n := range numbers {
				b := fmt.Appendf(make([]byte, 0, 200), "%16d%d:%d", n%1000, p, n)[:200]
				on.Produce(l.Context(), &kgo.Record{Topic: topic, Partition: p, Key: b[:16], Value: b[16:], Timestamp: time.UnixMilli(1_700_000_000_000 + n/10)}, nil)
			}
		}
	}
	l.must(on.Flush(l.Context()))
}

// consume reads a topic from both clusters at once with franz-go's defaults, and only counts the records.
func (l *lab) consume(topic string) time.Duration {
	began := time.Now()
	var both sync.WaitGroup
	for _, from := range []broker{l.a, l.b} {
		c := l.client(from.addr, kgo.ConsumeTopics(topic))
		defer c.Close()
		both.Go(func() {
			for n := 0; n < partitions*perPartition; {
				n += c.PollFetches(l.Context()).NumRecords()
			}
		})
	}
	both.Wait()
	return time.Since(began)
}

// TestLabLarge plants 100 faults in 10 million records. It prints time and memory, measured by GNU time, and a plain consumer's time for
// comparison. It needs 7 GB of disk.
func TestLabLarge(t *testing.T) {
	l, faults := newLab(t), plantedFaults()
	l.fill(l.a, "large", nil)
	l.fill(l.b, "large", nil)
	l.fill(l.b, "planted", faults)
	with := func(name string) []string { return l.addresses("--topic", "large", "--topic-map", "large="+name) }
	l.expect(0, "same:10000000", "every record that the source has is on the target", with("large")...)
	got, text, _ := l.compare(with("planted")...)
	t.Log("\n" + text)
	for _, f := range faults {
		if !slices.ContainsFunc(got.RecordRanges, f.isToldBy) {
			t.Errorf("not found: %+v", f)
		}
	}
	for _, s := range got.RecordRanges {
		if !slices.ContainsFunc(faults, func(f fault) bool { return f.isToldBy(s) }) {
			t.Errorf("not planted: %+v at %+v", s, s.Source)
		}
	}
	if testing.Short() {
		return
	}
	for range 3 {
		t.Logf("franz-go  %.2f s", l.consume("large").Seconds())
		for _, name := range []string{"large", "planted"} {
			timed := []string{"-q", "-f", "%e s, CPU %U+%S s, %M KB", l.program, "compare", "-o", "text=/dev/null"}
			out, _ := exec.Command("time", append(timed, with(name)...)...).CombinedOutput()
			t.Logf("%-9s %s", name, strings.TrimSpace(string(out)))
		}
	}
}
