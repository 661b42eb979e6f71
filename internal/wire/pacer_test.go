package wire

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const mb = 1 << 20

func ignoreNote(string) {}

// readFor fetches from a broker as fast as the pacer allows, and returns the megabytes received.
func readFor(p *Pacer, broker int32, d time.Duration, respond func(asked int64) fetchCost) (megabytes float64) {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	for {
		permit, err := p.awaitPermit(ctx, broker, userFetch, mb)
		if err != nil {
			return megabytes
		}
		time.Sleep(10 * time.Millisecond)
		cost := respond(permit.bytes)
		p.settle(permit, cost)
		megabytes += float64(cost.bytes) / mb
	}
}

func inFull(asked int64) fetchCost { return fetchCost{bytes: asked} }

func TestRateLimitIsSharedByBrokersAndClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pacers Pacers
		var notes []string
		var readers sync.WaitGroup
		for broker := range int32(3) {
			p := pacers.For("a", RateLimit{2 * mb, 30 * time.Second}, func(text string) { notes = append(notes, text) })
			readers.Go(func() { readFor(p, broker, time.Minute, inFull) })
		}
		readers.Wait()
		if got := pacers.Totals()["a"]; got.UserBytes < 179*mb || got.UserBytes > 181*mb || got.LimitWait < 59*time.Second {
			t.Errorf("%+v, want the burst of 60 MB and 120 MB more", got)
		}
		if len(notes) != 1 || !strings.Contains(notes[0], `"a" has reached the --read-rate of 2MB/s`) {
			t.Errorf("notes: %q", notes)
		}
	})
}

func TestRateLimitSparesRoundsBelowItsAverage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pacers Pacers
		p := pacers.For("a", RateLimit{mb, 30 * time.Second}, ignoreNote)
		for range 20 {
			readFor(p, 0, time.Second, func(asked int64) fetchCost { return fetchCost{bytes: asked / 10} })
			time.Sleep(10 * time.Second)
		}
		if pacers.Waited() != 0 {
			t.Errorf("waited %s", pacers.Waited())
		}
	})
}

func TestSlowdownHalvesToAFloorAndRecovers(t *testing.T) {
	var s slowdown
	now := time.Unix(1000, 0)
	expect := func(after time.Duration, rate, size int64) {
		t.Helper()
		now = now.Add(after)
		if s.recoverUntil(now); s.bucket.limit.BytesPerSecond != rate || s.fetchBytes() != size {
			t.Errorf("rate %d and size %d, want %d and %d", s.bucket.limit.BytesPerSecond, s.fetchBytes(), rate, size)
		}
	}
	s.cut(8*mb, now, now)
	expect(0, 0, 4*mb) // nothing was read, so only the size can have been too large
	s.received.add(88*mb, now)
	s.cut(4*mb, now, now)
	s.cut(4*mb, now.Add(-time.Millisecond), now) // was in flight at the same time
	expect(0, 4*mb, 2*mb)
	expect(30*time.Second, 5*mb, 2*mb)
	expect(30*time.Second, 0, anyFetchBytes)
	s.received.add(88*mb, now)
	s.cut(4*mb, now, now)
	expect(time.Minute, 5*mb, 2*mb) // the second slowdown lasts twice as long
	for range 10 {
		s.cut(s.fetchBytes(), now, now)
	}
	expect(0, minSlowedRate, minPacedFetchBytes)
}

// sharedQuota is a broker's quota of 1 MB/s. It refuses a fetch that does not fit into its window.
type sharedQuota struct {
	mu   sync.Mutex
	used recentBytes
}

func (q *sharedQuota) fetch(asked int64) fetchCost {
	q.mu.Lock()
	defer q.mu.Unlock()
	if excess := q.used.total(time.Now()) + asked - quotaWindowSeconds*mb; excess > 0 {
		return fetchCost{throttle: time.Duration(excess) * time.Second / mb}
	}
	q.used.add(asked, time.Now())
	return fetchCost{bytes: asked}
}

func TestReplicationKeepsUpUnderASharedQuota(t *testing.T) {
	for _, percent := range []int64{0, 30, 60, 80} { // of the quota that replication needs
		synctest.Test(t, func(t *testing.T) {
			var quota sharedQuota
			read := make(chan float64)
			go func() {
				time.Sleep(20500 * time.Millisecond)
				read <- readFor(new(Pacers).For("a", RateLimit{}, ignoreNote), 0, 10*time.Minute, quota.fetch)
			}()
			rate := percent * mb / 100
			var backlog, worst int64
			for range 620 {
				backlog += rate
				backlog -= quota.fetch(min(backlog, 8*mb)).bytes
				worst = max(worst, backlog)
				time.Sleep(time.Second)
			}
			if got, spare := <-read, float64(100-percent)*6; worst > 10*rate || got < spare/3 {
				t.Errorf("%d%%: %d s of lag, and %.0f of the spare %.0f MB were read", percent, worst/max(rate, 1), got, spare)
			}
		})
	}
}

func TestWaitingForAQuotaIsNoFailure(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "log"))
		fill(t, k, 1, 10)
		k.ControlKey(1, func(r kmsg.Request) (kmsg.Response, error, bool) {
			resp := r.ResponseKind().(*kmsg.FetchResponse)
			resp.ThrottleMillis = 3000
			return resp, nil, true
		})
		c := open(t, k.ListenAddrs(), func(c *Config) { c.Timeout = time.Second })
		begun, errBudget := time.Now(), errors.New("the budget's time is over")
		short, cancel := context.WithTimeoutCause(ctx(t), time.Second, errBudget)
		defer cancel()
		discard := func(*PageRecord) error { return nil }
		if r := c.FetchPage(short, PageQuery{Topic: "log"}, discard); !errors.Is(r.Err, errBudget) {
			t.Errorf("%+v", r)
		}
		if c.LongestWaitWithoutProgress() != 0 || !c.failingSince().IsZero() {
			t.Error("the broker is blamed")
		}
		if r := c.FetchPage(ctx(t), PageQuery{Topic: "log"}, discard); r.Err != nil || r.Records != 10 || time.Since(begun) < 3*time.Second {
			t.Errorf("%+v after %s", r, time.Since(begun))
		}
	})
}

func TestInternalTopicsAreCountedButNotLimited(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "log"))
		fill(t, k, 1, 10)
		var pacers Pacers
		c := open(t, k.ListenAddrs(), func(c *Config) { c.Pacer = pacers.For("a", RateLimit{BytesPerSecond: 1}, ignoreNote) })
		c.FetchPage(ctx(t), PageQuery{Topic: "log"}, func(*PageRecord) error { return nil })
		_, err := c.ReadPartition(ctx(t), "log", 0, 0, 10, ReadOptions{}, func(*kafka.Record) error { return nil })
		if got := pacers.Totals()["a"]; err != nil || got.UserBytes == 0 || got.InternalBytes != got.UserBytes || got.LimitWait != 0 {
			t.Errorf("%+v, %v", got, err)
		}
	})
}
