package wire

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

func TestConcurrentReadsShareRequests(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		const partitions = 300
		k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(partitions, "log"))
		fill(t, k, partitions, 10)
		fakekafka.BeforeRequest(t, k, func(*kmsg.FetchRequest) { time.Sleep(200 * time.Millisecond) })
		fakekafka.BeforeRequest(t, k, func(*kmsg.ListOffsetsRequest) { time.Sleep(200 * time.Millisecond) })
		rec := &recorder{}
		c, shared := open(t, k.ListenAddrs(), func(cfg *Config) { cfg.OnRequest = rec.add }), ctx(t)
		var readers sync.WaitGroup
		for p := range int32(partitions) {
			readers.Go(func() {
				var last string
				r := c.FetchPage(shared, PageQuery{"log", p, 0, 1000, false}, func(r *PageRecord) error { last = string(r.Value); return nil })
				if r.Err != nil || r.NextOffset != 10 || last != fmt.Sprintf("%d/9", p) {
					t.Errorf("partition %d: %q, %+v", p, last, r)
				}
				bounds := c.ListOffsetsBatched(shared, ListOffsetsQuery{"log", p, EarliestTimestamp, false}, ListOffsetsQuery{"log", p, LatestTimestamp, false})
				if len(bounds) != 2 || bounds[0].Partition != p || bounds[0].Offset != 0 || bounds[1].Offset != 10 {
					t.Errorf("partition %d: %+v", p, bounds)
				}
			})
		}
		readers.Wait()
		if fetches, lookups := rec.count(1), rec.count(2); fetches > partitions/10 || lookups > partitions/5 {
			t.Errorf("%d Fetch and %d ListOffsets requests", fetches, lookups)
		}
	})
}

// serveCold withholds the records of partition 0 until the returned flag is set, as a broker does while its remote store is slow.
func serveCold(t *testing.T, isTiered bool) (c *Client, isWarm *atomic.Bool) {
	k, isWarm := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(2, "log")), new(atomic.Bool)
	fill(t, k, 2, 10)
	k.ControlKey(int16(kmsg.Fetch), func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		req := r.(*kmsg.FetchRequest)
		req.MaxWaitMillis = 0
		for i, p := range req.Topics[0].Partitions {
			if p.Partition == 0 && !isWarm.Load() {
				req.Topics[0].Partitions[i].FetchOffset = 10
			}
		}
		return nil, nil, false
	})
	k.ControlKey(int16(kmsg.DescribeConfigs), func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		resp := r.ResponseKind().(*kmsg.DescribeConfigsResponse)
		resp.Resources = []kmsg.DescribeConfigsResponseResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "log",
			Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: kafka.KeyRemoteStorage, Value: new(fmt.Sprint(isTiered))}}}}
		return resp, nil, true
	})
	c = open(t, k.ListenAddrs(), nil)
	c.unknownTopicWindow = 100 * time.Millisecond
	return c, isWarm
}

func ignoreRecord(*PageRecord) error { return nil }

func TestTieredStorageIsWaitedForWithoutHoldingUpOthers(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		c, isWarm := serveCold(t, true)
		shared, cold := ctx(t), make(chan PageResult, 1)
		c.latestDuration.Store(int64(time.Second)) // the longest linger, so that both partitions share a request
		go func() { cold <- c.FetchPage(shared, PageQuery{"log", 0, 0, 1000, false}, ignoreRecord) }()
		if r := c.FetchPage(shared, PageQuery{"log", 1, 0, 1000, false}, ignoreRecord); r.Err != nil || r.Records != 10 {
			t.Fatalf("%+v", r)
		}
		time.AfterFunc(time.Second, func() { isWarm.Store(true) })
		if r := <-cold; r.Err != nil || r.Records != 10 {
			t.Errorf("%+v", r)
		}
	})
}

func TestEmptyFetchNamesItsCause(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		for isTiered, want := range map[bool]string{true: "no records from tiered storage at offset 0", false: "no complete batch at offset 0"} {
			c, _ := serveCold(t, isTiered)
			c.timeout = 2 * time.Second
			begun := time.Now()
			err := c.FetchPage(ctx(t), PageQuery{"log", 0, 0, 1000, false}, ignoreRecord).Err
			var failed *RequestError
			if !errors.As(err, &failed) || !strings.Contains(err.Error(), want) || strings.Contains(failed.Fix(), "--timeout") != isTiered {
				t.Errorf("tiered %v: %v", isTiered, err)
			}
			if waited := time.Since(begun); isTiered && waited < c.timeout {
				t.Errorf("gave up after %v", waited)
			}
		}
	})
}

// respondingConn has a complete response ready, and calls onRead as it is read.
type respondingConn struct {
	net.Conn
	response io.Reader
	onRead   func()
}

func (c respondingConn) Read(b []byte) (int, error)  { c.onRead(); return c.response.Read(b) }
func (c respondingConn) Write(b []byte) (int, error) { return len(b), nil }

// A caller that gives up just as its response arrives has set the connection's deadline. If the exchange succeeded, the connection would
// return to the pool, and a later request would time out on it as if the broker were silent.
func TestConnectionOfCancelledRequestIsNotReused(t *testing.T) {
	for _, isCancelled := range []bool{false, true} {
		hasty, cancel := context.WithCancel(t.Context())
		defer cancel()
		pipe, _ := net.Pipe()
		frame := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(nil, 4), correlationID)
		conn := respondingConn{pipe, bytes.NewReader(frame), func() {}}
		if isCancelled {
			conn.onRead = cancel
		}
		m := &rawExchange{client: &Client{}, ctx: hasty, req: kmsg.NewPtrMetadataRequest(), progress: func() {}}
		if _, err := m.RawExchange(&brokerConn{isClusterChecked: true, Conn: conn}); errors.Is(err, context.Canceled) != isCancelled || err != nil && !isCancelled {
			t.Errorf("cancelled %v: %v", isCancelled, err)
		}
	}
}

func TestStallIsReportedOnce(t *testing.T) {
	var c Client
	c.waits.recordStall(time.Minute)
	if first, second := c.LongestWaitWithoutProgress(), c.LongestWaitWithoutProgress(); first != time.Minute || second != 0 {
		t.Errorf("%v, then %v", first, second)
	}
}

func TestSlowBrokerDoesNotHoldUpLookupsOnOthers(t *testing.T) {
	t.Parallel()
	fakekafka.Bubble(t, func(t *testing.T) {
		k := fake(t, kfake.NumBrokers(2), kfake.SeedTopics(2, "log"))
		for p := range int32(2) {
			if err := k.MoveTopicPartition("log", p, p); err != nil {
				t.Fatal(err)
			}
		}
		c, shared := open(t, k.ListenAddrs(), nil), ctx(t)
		ask := func(p int32) ListOffsetsQuery { return ListOffsetsQuery{"log", p, LatestTimestamp, false} }
		c.ListOffsets(shared, []ListOffsetsQuery{ask(0), ask(1)})
		fakekafka.BeforeRequest(t, k, func(r *kmsg.ListOffsetsRequest) {
			if r.Topics[0].Partitions[0].Partition == 0 {
				time.Sleep(3 * time.Second)
			}
		})
		for range maxBatchesInFlight {
			go c.ListOffsetsBatched(shared, ask(0))
			time.Sleep(40 * time.Millisecond)
		}
		begun := time.Now()
		c.ListOffsets(shared, []ListOffsetsQuery{ask(1)})
		direct := time.Since(begun)
		begun = time.Now()
		c.ListOffsetsBatched(shared, ask(1))
		if waited := time.Since(begun); waited > time.Second {
			t.Errorf("the healthy broker answered in %v directly, and in %v batched", direct, waited)
		}
	})
}

func TestFinalErrorDoesNotWaitForColdPartition(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		c, _ := serveCold(t, true)
		c.timeout = 3 * time.Second
		shared := ctx(t)
		c.FetchPage(shared, PageQuery{"log", 1, 0, 1000, false}, ignoreRecord)
		c.latestDuration.Store(int64(time.Second))
		go c.FetchPage(shared, PageQuery{"log", 0, 0, 1000, false}, ignoreRecord)
		begun := time.Now()
		r := c.FetchPage(shared, PageQuery{"log", 1, 999, 1000, false}, ignoreRecord)
		if waited := time.Since(begun); waited > 2*time.Second || ErrorCodeOf(r.Err) != kafka.OffsetOutOfRange {
			t.Errorf("waited %v for %v", waited, r.Err)
		}
	})
}

func TestErrorCodeOfCorruptFetchResponseDoesNotCount(t *testing.T) {
	resp := kmsg.NewPtrFetchResponse()
	resp.Version, resp.ErrorCode = 11, 31
	intact, ignore := resp.AppendTo(nil), func([]byte, int32, partitionData) error { return nil }
	if _, code, err := walkFetch(intact, 11, ignore); code != 31 || err != nil {
		t.Errorf("intact: code %d, %v", code, err)
	}
	if _, code, err := walkFetch(append(intact, 1, 2, 3), 11, ignore); code != 0 || err == nil {
		t.Errorf("corrupt: code %d, %v", code, err)
	}
}
