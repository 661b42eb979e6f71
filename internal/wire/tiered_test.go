package wire

import (
	"slices"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/fixtures/support/fakekafka"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

const tieredPartitions = 40

// tieredBroker serves the topic "log", and notes how many partitions each Fetch and each lookup by time has.
type tieredBroker struct {
	setting    string // remote.storage.enable; empty if DescribeConfigs is denied
	localStart int64
	rejections int // of the next requests

	mu        sync.Mutex
	sizes     []int
	describes int
}

func (b *tieredBroker) start(t *testing.T) *Client {
	k := fake(t, kfake.NumBrokers(1), kfake.SeedTopics(tieredPartitions, "log"))
	k.Control(func(r kmsg.Request) (kmsg.Response, error, bool) {
		k.KeepControl()
		b.mu.Lock()
		defer b.mu.Unlock()
		switch r := r.(type) {
		case *kmsg.DescribeConfigsRequest:
			return b.describe(r), nil, true
		case *kmsg.ListOffsetsRequest:
			return b.list(r), nil, true
		case *kmsg.FetchRequest:
			return b.fetch(r), nil, true
		}
		return nil, nil, false
	})
	return open(t, k.ListenAddrs(), nil)
}

func (b *tieredBroker) describe(r *kmsg.DescribeConfigsRequest) kmsg.Response {
	b.describes++
	topic := kmsg.DescribeConfigsResponseResource{ResourceName: "log"}
	topic.Configs = []kmsg.DescribeConfigsResponseResourceConfig{{Name: kafka.KeyRemoteStorage, Value: &b.setting}}
	if b.setting == "" {
		topic.ErrorCode = int16(kafka.TopicAuthorizationFailed)
	}
	return &kmsg.DescribeConfigsResponse{Version: r.Version, Resources: []kmsg.DescribeConfigsResponseResource{topic}}
}

func (b *tieredBroker) read(partitions int) (code int16) {
	b.sizes = append(b.sizes, partitions)
	if b.rejections--; b.rejections >= 0 {
		return int16(kafka.UnknownServerError)
	}
	return 0
}

func (b *tieredBroker) list(r *kmsg.ListOffsetsRequest) kmsg.Response {
	asked, topic := r.Topics[0].Partitions, kmsg.ListOffsetsResponseTopic{Topic: "log"}
	var result kmsg.ListOffsetsResponseTopicPartition
	switch asked[0].Timestamp {
	case FirstRecordTimestamp:
		result.ErrorCode = b.read(len(asked))
	case EarliestLocalTimestamp:
		result.Offset = b.localStart
	}
	for _, p := range asked {
		result.Partition = p.Partition
		topic.Partitions = append(topic.Partitions, result)
	}
	return &kmsg.ListOffsetsResponse{Version: r.Version, Topics: []kmsg.ListOffsetsResponseTopic{topic}}
}

func (b *tieredBroker) fetch(r *kmsg.FetchRequest) kmsg.Response {
	code, topic := b.read(len(r.Topics[0].Partitions)), kmsg.FetchResponseTopic{Topic: "log"}
	for _, p := range r.Topics[0].Partitions {
		topic.Partitions = append(topic.Partitions, kmsg.FetchResponseTopicPartition{Partition: p.Partition, ErrorCode: code})
	}
	return &kmsg.FetchResponse{Version: r.Version, Topics: []kmsg.FetchResponseTopic{topic}}
}

func fetchEveryPartition(t *testing.T, c *Client) (errs []error) {
	var queries []PageQuery
	for p := range int32(tieredPartitions) {
		queries = append(queries, PageQuery{Topic: "log", Partition: p, From: 50, MaxBytes: 1000})
	}
	for _, r := range c.FetchPages(ctx(t), queries, nil) {
		errs = append(errs, r.Err)
	}
	return errs
}

func lookUpEveryPartition(t *testing.T, c *Client) (errs []error) {
	var queries []ListOffsetsQuery
	for p := range int32(tieredPartitions) {
		queries = append(queries, ListOffsetsQuery{Topic: "log", Partition: p})
	}
	for _, r := range c.ListOffsets(ctx(t), queries) {
		errs = append(errs, r.Err)
	}
	return errs
}

func TestOnlyRemoteReadsAreSplitAndRetried(t *testing.T) {
	whole, split, retried := []int{40}, []int{16, 16, 8}, []int{16, 16, 8, 16}
	for name, tt := range map[string]struct {
		broker *tieredBroker
		read   func(*testing.T, *Client) []error
		want   []int
		fails  bool
	}{
		"plain fetch":         {&tieredBroker{setting: "false"}, fetchEveryPartition, whole, false},
		"plain lookup":        {&tieredBroker{setting: "false"}, lookUpEveryPartition, whole, false},
		"plain error":         {&tieredBroker{setting: "false", rejections: 1}, fetchEveryPartition, whole, true},
		"local fetch":         {&tieredBroker{setting: "true", localStart: 50}, fetchEveryPartition, whole, false},
		"remote fetch":        {&tieredBroker{setting: "true", localStart: 51}, fetchEveryPartition, split, false},
		"rejected fetch":      {&tieredBroker{setting: "true", localStart: 51, rejections: 1}, fetchEveryPartition, retried, false},
		"rejected lookup":     {&tieredBroker{setting: "true", rejections: 1}, lookUpEveryPartition, retried, false},
		"denied and plain":    {&tieredBroker{}, lookUpEveryPartition, whole, false},
		"denied and remote":   {&tieredBroker{localStart: 51}, fetchEveryPartition, split, false},
		"denied and rejected": {&tieredBroker{rejections: 1}, lookUpEveryPartition, []int{40, 16, 16, 8}, false},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T) {
				b := tt.broker
				for _, err := range tt.read(t, b.start(t)) {
					if (err != nil) != tt.fails {
						t.Fatal(err)
					}
				}
				b.mu.Lock()
				defer b.mu.Unlock()
				if !slices.Equal(b.sizes, tt.want) || b.describes != 1 {
					t.Errorf("requests for %v partitions, want %v; %d DescribeConfigs", b.sizes, tt.want, b.describes)
				}
			})
		})
	}
}

func TestKnownSettingsAreNotDescribedAgain(t *testing.T) {
	fakekafka.Bubble(t, func(t *testing.T) {
		b := &tieredBroker{setting: "false"}
		c := b.start(t)
		c.DescribeTopicConfigs(ctx(t), []string{"log"})
		fetchEveryPartition(t, c)
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.describes != 1 {
			t.Errorf("%d DescribeConfigs", b.describes)
		}
	})
}
