package fetch

import (
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/planner"
)

// limitFetches makes a cluster refuse the fetches of users' records that exceed a rate, averaged over ten seconds.
func (f *fake) limitFetches(bytesPerSecond int64, isOwn bool) {
	var mu sync.Mutex
	var paidAt time.Time // when the bytes that were sent have left the window
	f.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		mu.Lock()
		defer mu.Unlock()
		request := r.(*kmsg.FetchRequest)
		if request.Topics[0].Topic == syncsTopic {
			return nil, nil, false
		}
		debt := max(0, time.Until(paidAt)) + time.Duration(request.MaxBytes)*time.Second/time.Duration(bytesPerSecond)
		if excess := debt - 10*time.Second; excess > 0 {
			return &kmsg.FetchResponse{Version: request.Version, ThrottleMillis: int32(excess.Milliseconds()) + 1}, nil, true
		}
		paidAt = time.Now().Add(debt)
		return nil, nil, false
	})
	f.ControlKey(kmsg.DescribeClientQuotas.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		f.KeepControl()
		entry := kmsg.DescribeClientQuotasResponseEntry{
			Entity: []kmsg.DescribeClientQuotasResponseEntryEntity{{Type: "user", Name: new("ANONYMOUS")}},
			Values: []kmsg.DescribeClientQuotasResponseEntryValue{{Key: "consumer_byte_rate", Value: float64(bytesPerSecond)}},
		}
		if isOwn {
			entry.Entity = append(entry.Entity, kmsg.DescribeClientQuotasResponseEntryEntity{Type: "client-id", Name: new("mm2doctor")})
		}
		return &kmsg.DescribeClientQuotasResponse{Version: r.GetVersion(), Entries: []kmsg.DescribeClientQuotasResponseEntry{entry}}, nil, true
	})
}

// Each partition has 2 MB on each cluster, all of which a proof must read, since the topic is compacted.
func TestAllOffsetsAreFoundBeforeAnyIsProved(t *testing.T) {
	const partitions, commit, quota = 8, 951, 128 << 10
	byDefault := ReadBudget{Bytes: 1 << 30, BytesPerPartition: 1 << 20, Time: 5 * time.Minute}
	required := byDefault
	required.IsProofRequired = true
	for name, c := range map[string]struct {
		budget               ReadBudget
		quota                int64
		isOwn                bool
		minProved, maxProved int
		within               time.Duration
	}{
		"no quota":            {byDefault, 1 << 40, false, partitions, partitions, time.Second},
		"its own quota":       {byDefault, quota, true, 1, partitions - 1, 45 * time.Second},
		"a shared quota":      {byDefault, quota, false, 0, partitions - 1, 60 * time.Second},
		"proofs are required": {required, quota, true, partitions, partitions, 5 * time.Minute},
		"a size of its own":   {ReadBudget{Bytes: 1 << 30}, quota, true, partitions, partitions, 5 * time.Minute},
		"little time":         {ReadBudget{Time: 15 * time.Second}, quota, true, 0, partitions - 1, 16 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				w := mirror(t, 1, flowSpec{partitions: partitions, records: 1000, every: 100, payload: incompressible, hasOnlyReplicas: true})
				w.a.limitFetches(c.quota, c.isOwn)
				var requests []planner.TranslationRequest
				for p := range int32(partitions) {
					requests = append(requests, w.position("g", p, commit))
					requests[p].Syncs.Topics.IsCompacted = true
				}
				begun := time.Now()
				answers, stats := locate(t, w, requests, Options{CompareRecords: true, Budget: c.budget, Parallelism: 2})
				proved := 0
				for p, a := range answers {
					if a.RecordMatch == nil || a.RecordMatch.Offset != commit || a.Failure != nil {
						t.Fatalf("partition %d: %+v", p, a)
					}
					if a.RecordMatch.Safe.Grade().Level == proof.Proved {
						proved++
					} else if a.UnreadBytes == 0 || !a.Budget.IsTimeShort {
						t.Errorf("partition %d does not say why it is assumed: %+v", p, a)
					}
				}
				took := time.Since(begun)
				t.Logf("%d proved in %s: %+v", proved, took, stats.UsageByCluster)
				if proved < c.minProved || proved > c.maxProved || took > c.within {
					t.Errorf("%d proved in %s", proved, took)
				}
			})
		})
	}
}
