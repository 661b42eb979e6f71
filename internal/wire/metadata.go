package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

type Broker struct {
	ID   int32
	Host string
	Port int32
	Rack string
}

func (b Broker) Addr() string { return net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))) }

// Metadata is a cluster's metadata. Brokers, topics and partitions are sorted.
type Metadata struct {
	ClusterID string // empty if the broker does not report it
	Brokers   []Broker
	Topics    []Topic
}

// Topic is a topic's metadata. In Err, UNKNOWN_TOPIC_OR_PARTITION means that the topic does not exist; with TOPIC_AUTHORIZATION_FAILED it
// may or may not exist.
type Topic struct {
	Name       string
	ID         string // UUID as Kafka prints it; empty before 2.8 and when unknown
	Internal   bool
	Err        error
	Partitions []Partition
}

// Partition is a partition's metadata. Leader is -1 if there is no leader.
type Partition struct {
	ID            int32
	Leader        int32
	Epoch         int32 // leader epoch; -1 if the broker does not report it
	Replicas, ISR []int32
	Err           error // LEADER_NOT_AVAILABLE and the like
}

// Metadata fetches metadata for the named topics: all if topics is nil, none if it is empty. It never auto-creates topics. With nil, topics
// hidden by an ACL are omitted without an error.
func (c *Client) Metadata(ctx context.Context, topics []string) (*Metadata, error) {
	if md := c.takeInitialMetadata(); topics == nil && md != nil {
		return md, nil
	}
	var md *Metadata
	err := c.retry(ctx, func(try int) (err error) {
		n := c.anyNode(try)
		md, err = c.metadataFrom(ctx, n, topics)
		return c.wrapError("Metadata", n, err)
	})
	return md, err
}

// takeInitialMetadata returns the metadata fetched by Connect if it is recent, and only once: later callers need fresh data.
func (c *Client) takeInitialMetadata() *Metadata {
	c.mu.Lock()
	defer c.mu.Unlock()
	md := c.initialMetadata
	c.initialMetadata = nil
	if time.Since(c.initialMetadataAt) > 5*time.Second {
		return nil
	}
	return md
}

func (c *Client) metadataFrom(ctx context.Context, n node, topics []string) (*Metadata, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.AllowAutoTopicCreation = false
	req.Version = versionRangeOf(3).lo
	asked := sorted.Set(topics)
	if topics != nil {
		req.Topics = []kmsg.MetadataRequestTopic{}
	}
	for _, t := range asked {
		req.Topics = append(req.Topics, kmsg.MetadataRequestTopic{Topic: &t})
	}
	r, err := c.request(ctx, n, req)
	if err != nil {
		return nil, err
	}
	resp := r.(*kmsg.MetadataResponse)
	if resp.ErrorCode != 0 {
		return nil, kafka.ErrorCode(resp.ErrorCode)
	}
	if len(resp.Brokers) == 0 {
		return nil, errors.New("the response lists no brokers")
	}
	md := &Metadata{ClusterID: stringOrEmpty(resp.ClusterID)}
	for _, b := range resp.Brokers {
		md.Brokers = append(md.Brokers, Broker{ID: b.NodeID, Host: b.Host, Port: b.Port, Rack: stringOrEmpty(b.Rack)})
	}
	slices.SortFunc(md.Brokers, func(a, b Broker) int { return cmp.Compare(a.ID, b.ID) })
	got := map[string]bool{}
	for _, t := range resp.Topics {
		if t.Topic == nil || got[*t.Topic] {
			continue
		}
		got[*t.Topic] = true
		md.Topics = append(md.Topics, c.convertTopic(n, t))
	}
	for _, t := range asked {
		if !got[t] {
			md.Topics = append(md.Topics, Topic{Name: t, Err: c.wrapError("Metadata", n, missingEntryError("topic "+t))})
		}
	}
	slices.SortFunc(md.Topics, func(a, b Topic) int { return cmp.Compare(a.Name, b.Name) })
	c.cacheMetadata(md)
	return md, nil
}

func (c *Client) convertTopic(n node, t kmsg.MetadataResponseTopic) Topic {
	out := Topic{Name: *t.Topic, Internal: t.IsInternal, Err: withResource(c.codeError("Metadata", n, t.ErrorCode, nil), "topic "+*t.Topic)}
	if t.TopicID != ([16]byte{}) {
		out.ID = formatUUID(t.TopicID)
	}
	out.Partitions = slices.Grow(out.Partitions, len(t.Partitions))
	for _, p := range t.Partitions {
		err := c.codeError("Metadata", n, p.ErrorCode, nil)
		if err != nil {
			err = withResource(err, fmt.Sprintf("%s-%d", *t.Topic, p.Partition))
		}
		out.Partitions = append(out.Partitions, Partition{
			ID:       p.Partition,
			Leader:   p.Leader,
			Epoch:    p.LeaderEpoch,
			Replicas: p.Replicas,
			ISR:      p.ISR,
			Err:      err,
		})
	}
	slices.SortFunc(out.Partitions, func(a, b Partition) int { return cmp.Compare(a.ID, b.ID) })
	return out
}

func (c *Client) cacheMetadata(md *Metadata) {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.brokers)
	for _, b := range md.Brokers {
		c.brokers[b.ID] = b.Addr()
	}
	for _, t := range md.Topics {
		if t.Err != nil {
			continue
		}
		if t.Name == offsetsTopic || t.Name == shareTopic {
			c.internalTopics[t.Name] = true
		}
		if t.Name == offsetsTopic {
			c.offsetsPartitions = len(t.Partitions)
		}
		leaders := c.leaders[t.Name]
		if leaders == nil {
			leaders = make(map[int32]int32, len(t.Partitions))
			c.leaders[t.Name] = leaders
		}
		for _, p := range t.Partitions {
			if p.Leader >= 0 {
				leaders[p.ID] = p.Leader
			}
		}
	}
}

func missingEntryError(what string) error {
	return errors.New("the response has no entry for " + what)
}

func (m *Metadata) Topic(name string) (Topic, bool) {
	i, ok := slices.BinarySearchFunc(m.Topics, name, func(t Topic, n string) int { return cmp.Compare(t.Name, n) })
	if !ok {
		return Topic{}, false
	}
	return m.Topics[i], true
}

// leadersOf returns the leader of each partition, or an error for it. fresh bypasses the cache.
func (c *Client) leadersOf(ctx context.Context, tps []kafka.TopicPartition, fresh bool) ([]int32, map[kafka.TopicPartition]error) {
	led, bad := make([]int32, len(tps)), map[kafka.TopicPartition]error{} // led is in the order of tps
	var look []int
	var topics []string
	c.mu.Lock()
	for i, tp := range tps {
		if l, ok := c.leaders[tp.Topic][tp.Partition]; ok && c.isInService(l) && !fresh {
			led[i] = l
			continue
		}
		look, topics = append(look, i), append(topics, tp.Topic)
	}
	c.mu.Unlock()
	if len(look) == 0 {
		return led, bad
	}
	md, err := c.Metadata(ctx, topics)
	for _, i := range look {
		if tp := tps[i]; err != nil {
			bad[tp] = err
		} else if l, err := md.leader(tp); err != nil {
			bad[tp] = withResource(c.wrapError("Metadata", node{id: -1}, err), tp.String())
		} else {
			led[i] = l
		}
	}
	return led, bad
}

func (m *Metadata) leader(tp kafka.TopicPartition) (int32, error) {
	t, ok := m.Topic(tp.Topic)
	if !ok {
		return -1, kafka.UnknownTopicOrPartition
	}
	if t.Err != nil {
		return -1, t.Err
	}
	i, ok := slices.BinarySearchFunc(t.Partitions, tp.Partition, func(p Partition, id int32) int { return cmp.Compare(p.ID, id) })
	if !ok {
		return -1, kafka.UnknownTopicOrPartition
	}
	if p := t.Partitions[i]; p.Leader >= 0 {
		return p.Leader, nil
	} else if p.Err != nil {
		return -1, p.Err
	}
	return -1, kafka.LeaderNotAvailable
}
