package fetch

import (
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/translate/planner"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// TestTransactions uses a transactional source in which every fourth transaction is aborted and the last is still open, replicated with
// read_uncommitted and with read_committed.
func TestTransactions(t *testing.T) {
	for _, mode := range []align.Isolation{align.ReadUncommitted, align.ReadCommitted} {
		t.Run(fmt.Sprint(mode), func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				w := &testFlow{a: start(t, "a", 1), b: start(t, "b", 1), partitions: 1}
				w.a.topic(t, "orders", 1)
				w.b.topic(t, "a.orders", 1)
				w.a.topic(t, syncsTopic, 1)
				tx := producer(t, w.a.Cluster, kgo.TransactionalID("tx"))
				base := time.UnixMilli(1_700_000_000_000)
				truth := map[int64]int64{} // target offset by source offset, for replicated records
				var syncs, copies []*kgo.Record
				var down, n, last int64
				var stable int64
				for i := range 41 {
					if err := tx.BeginTransaction(); err != nil {
						t.Fatal(err)
					}
					aborted, open := i%4 == 3, i == 40
					for range 7 {
						r := &kgo.Record{Topic: "orders", Value: fmt.Append(nil, "v", n/3), Timestamp: base.Add(time.Duration(n) * time.Millisecond)}
						n++
						fakekafka.Produce(t, tx, r)
						if open && stable == 0 {
							stable = r.Offset
						}
						if (aborted || open) && mode == align.ReadCommitted {
							continue
						}
						truth[r.Offset], last = down, r.Offset
						if n%60 == 1 {
							syncs = append(syncs, syncRecord(t, 0, r.Offset, down))
						}
						copies = append(copies, &kgo.Record{Topic: "a.orders", Value: r.Value, Timestamp: r.Timestamp})
						down++
					}
					if open {
						break
					}
					if err := tx.EndTransaction(t.Context(), kgo.TransactionEndTry(!aborted)); err != nil {
						t.Fatal(err)
					}
				}
				w.b.produce(t, copies...)
				w.a.produce(t, syncs...)
				var ps []planner.TranslationRequest
				for u := range last + 1 {
					p := w.position("g", 0, u)
					p.Syncs.Isolation = mode
					ps = append(ps, p)
				}
				as, _ := locate(t, w, ps, Options{CompareRecords: true})
				if b := *as[0].Source; b.LastStable != stable || b.End <= stable {
					t.Fatalf("bounds %+v, the open transaction begins at %d", b, stable)
				}
				right := 0
				want := down
				for u := last; u >= 0; u-- {
					if d, ok := truth[u]; ok {
						want = d
					}
					a := as[u]
					switch {
					case a.RecordMatch == nil:
						t.Errorf("%d: %s", u, a.Reason)
					case a.RecordMatch.Offset > want:
						t.Errorf("%d: %d skips %d: %+v", u, a.RecordMatch.Offset, a.RecordMatch.Offset-want, a.RecordMatch)
					case a.RecordMatch.Offset == want:
						right++
					default:
						t.Logf("%d: %d, want %d: %v %s", u, a.RecordMatch.Offset, want, a.RecordMatch.Verdict, a.RecordMatch.Reason)
					}
					if a.SyncBounds != nil && a.SyncBounds.Low > want {
						t.Errorf("%d: range %+v skips", u, a.SyncBounds)
					}
				}
				if right < len(as)*9/10 {
					t.Errorf("%d of %d right", right, len(as))
				}
			})
		})
	}
}
