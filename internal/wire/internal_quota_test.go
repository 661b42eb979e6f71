package wire

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const (
	quotaRecordBytes = 32 << 10
	recordsPerMB     = mb / quotaRecordBytes
)

// logUnderQuota returns a client of a broker whose topic "log" has this many megabytes, in batches of one record. The broker asks
// throttleOf what to do with each fetch, and refuses it unless that returns 0.
func logUnderQuota(t *testing.T, megabytes int, throttleOf func(bytes int64) time.Duration) *Client {
	k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "log"))
	producer := fakekafka.Client(t, k.ListenAddrs(), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerLinger(0))
	defer producer.Close()
	record := make([]byte, quotaRecordBytes)
	for range megabytes * recordsPerMB {
		if err := producer.ProduceSync(t.Context(), &kgo.Record{Topic: "log", Value: record}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	k.ControlKey(1, func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		req := r.(*kmsg.FetchRequest)
		left := int64(megabytes)*mb - req.Topics[0].Partitions[0].FetchOffset*quotaRecordBytes
		throttle := throttleOf(min(left, int64(req.MaxBytes)))
		return &kmsg.FetchResponse{Version: req.Version, ThrottleMillis: int32(throttle.Milliseconds()) + 1}, nil, throttle > 0
	})
	return open(t, k.ListenAddrs(), nil)
}

func readLogFrom(t *testing.T, c *Client, from int64) (records int, _ error) {
	count := func(*kafka.Record) error { records++; return nil }
	err := c.ReadPartitionsFrom(t.Context(), "log", []int32{0}, map[int32]int64{0: from}, ReadOptions{}, count)[0].Err
	return records, err
}

func TestReplicationKeepsUpWhileAnInternalTopicIsRead(t *testing.T) {
	for _, percent := range []int64{30, 60, 70, 80} { // of the quota that replication needs
		fakekafka.Bubble(t, func(t *testing.T) {
			var quota sharedQuota
			c := logUnderQuota(t, 30, func(bytes int64) time.Duration { return quota.fetch(bytes).throttle })
			rate, done := percent*mb/100, make(chan struct{})
			var replication sync.WaitGroup
			var worst int64
			replication.Go(func() {
				for backlog := int64(0); ; {
					backlog += rate
					backlog -= quota.fetch(min(backlog, 8*mb)).bytes
					worst = max(worst, backlog)
					select {
					case <-done:
						return
					case <-time.After(time.Second):
					}
				}
			})
			time.Sleep(20500 * time.Millisecond)
			begun := time.Now()
			records, err := readLogFrom(t, c, 0)
			took, atSpareRate := time.Since(begun), 30*100*time.Second/time.Duration(100-percent)
			close(done)
			replication.Wait()
			t.Logf("%d%%: %d s of lag; the read took %s", percent, worst/rate, took)
			if err != nil || records != 30*recordsPerMB || worst > 3*rate || took > 3*atSpareRate {
				t.Errorf("%d%%: %d records, %v", percent, records, err)
			}
		})
	}
}

func TestFetchOfAnInternalTopicShrinksUntilItFits(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		var asked []int64
		c := logUnderQuota(t, 5, func(bytes int64) time.Duration {
			if asked = append(asked, bytes); bytes > mb/2 {
				return 20 * time.Second // together, more than the timeout
			}
			return 0
		})
		if records, err := readLogFrom(t, c, 0); err != nil || records != 5*recordsPerMB {
			t.Fatalf("%d records, %v", records, err)
		}
		want := []int64{4 * mb, 64 << 10, 2 * mb, mb, mb / 2} // the second is the first of the partition's own read
		for i, bytes := range want {
			if asked[i] != bytes {
				t.Fatalf("it asked for %v, want %v first", asked, want)
			}
		}
	})
}

func TestFewNewInternalRecordsDoNotWaitForASlowdown(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		c := logUnderQuota(t, 1, func(int64) time.Duration { return 0 })
		permit, _ := c.pacer.awaitPermit(t.Context(), 0, userFetch, mb) // it fails only if the context ends
		c.pacer.settle(permit, fetchCost{throttle: time.Minute})
		begun := time.Now()
		if records, err := readLogFrom(t, c, recordsPerMB-1); err != nil || records != 1 || time.Since(begun) > 0 {
			t.Errorf("the last record: got %d after %s, %v", records, time.Since(begun), err)
		}
		if records, err := readLogFrom(t, c, 0); err != nil || records != recordsPerMB || time.Since(begun).Round(time.Second) != time.Minute {
			t.Errorf("the whole log: got %d after %s, %v", records, time.Since(begun), err)
		}
	})
}

func TestReadOfAnInternalTopicEndsIfNoFetchFits(t *testing.T) {
	for throttle, within := range map[time.Duration]time.Duration{24 * time.Hour: 0, 5 * time.Second: time.Minute} {
		fakekafka.Bubble(t, func(t *testing.T) {
			c := logUnderQuota(t, 5, func(int64) time.Duration { return throttle })
			begun := time.Now()
			if _, err := readLogFrom(t, c, 0); !errors.Is(err, errQuotaExceeded) || time.Since(begun) > within {
				t.Errorf("throttled for %s: %v after %s", throttle, err, time.Since(begun))
			}
		})
	}
}
