package wire

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/mm2doctor/mm2doctor/fixtures/simulation/network/fault"
	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/fixtures/support/pace"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// TestCorruptResponsesGiveErrorOrCorrectValue: errors must have all three parts, and no call may exceed its timeout by much.
func TestCorruptResponsesGiveErrorOrCorrectValue(t *testing.T) {
	t.Parallel()
	for _, kind := range fault.Kinds {
		if kind.Name == "very-slow" || kind.Name == "slow" || kind.Name == "drip" {
			continue // these faults only delay responses
		}
		t.Run(kind.Name, func(t *testing.T) {
			t.Parallel()
			fakekafka.Bubble(t, func(t *testing.T) {
				// One timeout, the probes after it, and the retry window for a dead broker.
				if took := slowestFaultyRead(t, kind, 400*time.Millisecond); took > 4*time.Second {
					t.Errorf("the reads took %v", took)
				}
			})
		})
	}
}

// TestResetConnectionsGiveErrorOrCorrectValue uses real sockets, whose errors depend on the system.
func TestResetConnectionsGiveErrorOrCorrectValue(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"blip", "flaky", "cut", "gone", "closed"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			kind, exists := fault.Find(name)
			if !exists {
				t.Fatal("no such fault")
			}
			slowestFaultyRead(t, kind, liveTimeout)
		})
	}
}

// slowestFaultyRead runs checkReads several times, with the fault at a later response each time. It returns the longest time.
func slowestFaultyRead(t *testing.T, kind fault.Kind, timeout time.Duration) (slowest time.Duration) {
	k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	produce(t, k, "orders", 20)
	commit(t, k, "billing", "orders", 7)
	broker := k.ListenAddrs()[0]
	for at := 1; at < 10; at += pace.Size(3, 1+at/3) {
		p, err := fault.StartOn(fakekafka.NetworkOf(t), broker, kind, at, int64(at))
		if err != nil {
			t.Fatal(err)
		}
		defer p.Close()
		c := withShortRetries(open(t, []string{broker}, func(cfg *Config) {
			cfg.Timeout, cfg.AddressMap = timeout, map[string]string{broker: p.Addr()}
		}))
		start := time.Now()
		checkReads(t, c)
		slowest = max(slowest, time.Since(start))
	}
	return slowest
}

func checkReads(t *testing.T, c *Client) {
	t.Helper()
	told := func(what string, err error) {
		t.Helper()
		var e *RequestError
		if errors.As(err, &e) && (e.API == "" || e.Cause() == "" || strings.Contains(err.Error(), "goroutine")) {
			t.Errorf("%s: %v", what, err)
		}
	}
	if err := c.Connect(ctx(t)); err != nil {
		if !errors.As(err, new(*InitialConnectionError)) {
			t.Errorf("contact: %v", err)
		}
		return
	}
	if l, err := c.ListGroups(ctx(t)); err != nil || len(l.Errs) > 0 {
		told("groups", err)
	} else if len(l.Groups) != 1 {
		t.Errorf("groups %+v", l.Groups)
	}
	if r := c.FetchCommittedOffsets(ctx(t), []string{"billing"})["billing"]; r.Err != nil {
		told("offsets", r.Err)
	} else if len(r.Offsets) != 1 || r.Offsets[0].Offset != 7 {
		t.Errorf("offsets %+v", r.Offsets)
	}
	if a := c.ListOffsets(ctx(t), []ListOffsetsQuery{{"orders", 0, LatestTimestamp, false}})[0]; a.Err != nil {
		told("end", a.Err)
	} else if a.Offset != 20 {
		t.Errorf("end %d", a.Offset)
	}
	next := int64(0)
	_, err := c.ReadPartition(ctx(t), "orders", 0, 0, 20, ReadOptions{}, func(r *kafka.Record) error {
		if r.Offset != next || len(r.Value) != 1 || r.Value[0] != byte(next) {
			t.Errorf("record %d: %+v", next, r)
		}
		next++
		return nil
	})
	if told("records", err); err == nil && next != 20 {
		t.Errorf("%d records", next)
	}
}
