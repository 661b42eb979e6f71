package wire

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
)

// ShareOffset is a share group's start offset in one partition, or -1 if the group has not started there. Later records may already be
// acknowledged (see ReadShareState). Lag counts the records still to be processed. Lag is -1 on Kafka 4.1, and on later releases until the
// first acknowledgement is stored.
type ShareOffset struct {
	Topic       string
	TopicID     string // as Kafka prints it
	Partition   int32
	StartOffset int64
	Epoch       int32 // stored leader epoch, or -1
	Lag         int64
	Err         error
}

// ShareOffsetsResult holds a share group's start offsets, sorted by topic and partition. If it is empty without an error, the group has
// none, does not exist or is of another type. Topics hidden by an ACL are omitted without an error.
type ShareOffsetsResult struct {
	Offsets []ShareOffset
	Err     error
}

// DescribeShareOffsets returns the start offsets of share groups. Every requested group has an entry. If __share_group_state does not
// exist, there are no offsets and no request is sent, because it might create that topic.
func (c *Client) DescribeShareOffsets(ctx context.Context, groups []string) map[string]ShareOffsetsResult {
	const api = "DescribeShareGroupOffsets"
	out := map[string]ShareOffsetsResult{}
	groups = sorted.Set(groups)
	ex, err := c.shareTopicExists(ctx)
	if ex != present {
		for _, g := range groups {
			out[g] = ShareOffsetsResult{Err: withResource(err, "group "+g)}
		}
		return out
	}
	var mu sync.Mutex
	failed := c.sendToCoordinators(ctx, groups, groupsPerRequest, func(ctx context.Context, n node, part []string) map[string]error {
		req := kmsg.NewPtrDescribeShareGroupOffsetsRequest()
		for _, g := range part {
			rg := kmsg.NewDescribeShareGroupOffsetsRequestGroup()
			rg.GroupID = g // request all topics (null): Kafka 4.2 and 4.3 never answer a request that names a nonexistent partition
			req.Groups = append(req.Groups, rg)
		}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		a := entryErrors[string]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		mu.Lock()
		defer mu.Unlock()
		for _, g := range r.(*kmsg.DescribeShareGroupOffsetsResponse).Groups {
			if kafka.ErrorCode(g.ErrorCode) == kafka.GroupIDNotFound { // brokers report an unknown group either this way or as an empty success
				g.ErrorCode, g.Topics = 0, nil
			}
			if _, done := out[g.GroupID]; !done && g.ErrorCode == 0 {
				out[g.GroupID] = ShareOffsetsResult{Offsets: c.convertShareOffsets(n, g)}
			}
			a.add(g.GroupID, g.ErrorCode, g.ErrorMessage)
		}
		return a.failures()
	})
	for g, err := range failed {
		if err == errGroupDoesNotExist {
			out[g] = ShareOffsetsResult{}
			continue
		}
		out[g] = ShareOffsetsResult{Err: c.groupError(err, g)}
	}
	return out
}

func (c *Client) convertShareOffsets(n node, g kmsg.DescribeShareGroupOffsetsResponseGroup) []ShareOffset {
	var out []ShareOffset
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, t := range g.Topics {
		for _, p := range t.Partitions {
			tp := kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}
			o := ShareOffset{
				Topic:       t.Topic,
				TopicID:     formatUUID(t.TopicID),
				Partition:   p.Partition,
				StartOffset: p.StartOffset,
				Epoch:       p.LeaderEpoch,
				Lag:         p.Lag,
			}
			if o.Err = withResource(c.codeError("DescribeShareGroupOffsets", n, p.ErrorCode, p.ErrorMessage), "group "+g.GroupID+", "+tp.String()); o.Err == nil {
				c.shareEpochs[sharePartition{g.GroupID, t.TopicID, p.Partition}] = p.LeaderEpoch
			}
			out = append(out, o)
		}
	}
	slices.SortFunc(out, func(a, b ShareOffset) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return out
}

func formatUUID(id [16]byte) string { return base64.RawURLEncoding.EncodeToString(id[:]) }

func (c *Client) shareTopicExists(ctx context.Context) (topicExistence, error) {
	if c.topicKnownToExist(shareTopic) {
		return present, nil
	}
	md, err := c.Metadata(ctx, []string{shareTopic})
	if err != nil {
		return hidden, err
	}
	t, _ := md.Topic(shareTopic)
	code := ErrorCodeOf(t.Err)
	switch {
	case t.Err == nil:
		return present, nil
	case code == kafka.UnknownTopicOrPartition:
		return absent, nil
	case code == kafka.TopicAuthorizationFailed:
		return hidden, &RequestError{
			Alias:  c.alias,
			API:    "DescribeShareGroupOffsets",
			Broker: -1,
			Code:   code,
			Err:    errors.New("an ACL hides whether " + shareTopic + " exists, and a further request might create it"),
			Hint:   "grant Describe on topic " + shareTopic,
		}
	case code.Retriable(): // the topic exists but is unavailable
		return present, c.markTopicExists(shareTopic)
	}
	return hidden, t.Err
}

type ShareStartOffset struct {
	Topic     string
	Partition int32
	Offset    int64
}

// AlterShareOffsetResult is the outcome of setting one start offset. Err is nil only if the broker confirmed it.
type AlterShareOffsetResult struct {
	ShareStartOffset
	Err error
}

// AlterShareOffsets sets the start offsets of an empty share group and discards its acknowledgements in those partitions. Results are in
// input order. A returned error means that nothing was sent.
//
// Brokers create a missing group, accept any offset, and reject a group with members (NON_EMPTY_GROUP) or of another type
// (GROUP_ID_NOT_FOUND). Kafka 4.1 returns an empty success and changes nothing, so a partition missing from the response counts as failed.
func (c *Client) AlterShareOffsets(ctx context.Context, group string, starts []ShareStartOffset) ([]AlterShareOffsetResult, error) {
	const api = "AlterShareGroupOffsets"
	tps := make([]kafka.TopicPartition, len(starts))
	out := make([]AlterShareOffsetResult, len(starts))
	index := map[kafka.TopicPartition]int{}
	for i, s := range starts {
		tps[i], out[i] = kafka.TopicPartition{Topic: s.Topic, Partition: s.Partition}, AlterShareOffsetResult{ShareStartOffset: s}
		index[tps[i]] = i
	}
	if err := c.checkWrite(kmsg.NewPtrAlterShareGroupOffsetsRequest(), group, tps); err != nil {
		return nil, err
	}
	failed := writeToCoordinator(ctx, c, api, group, "grant Read on the group and on the topic", tps, func(ctx context.Context, n node, part []kafka.TopicPartition) map[kafka.TopicPartition]error {
		req := kmsg.NewPtrAlterShareGroupOffsetsRequest()
		req.GroupID = group
		for _, t := range groupByTopic(part) {
			rt := kmsg.AlterShareGroupOffsetsRequestTopic{Topic: t.topic}
			for _, p := range t.partitions {
				rp := kmsg.NewAlterShareGroupOffsetsRequestTopicPartition()
				rp.Partition, rp.StartOffset = p, starts[index[kafka.TopicPartition{Topic: t.topic, Partition: p}]].Offset
				rt.Partitions = append(rt.Partitions, rp)
			}
			req.Topics = append(req.Topics, rt)
		}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		resp := r.(*kmsg.AlterShareGroupOffsetsResponse)
		if err := c.codeError(api, n, resp.ErrorCode, resp.ErrorMessage); err != nil {
			return failAll(part, err)
		}
		a := entryErrors[kafka.TopicPartition]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				a.add(kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}, p.ErrorCode, p.ErrorMessage)
			}
		}
		bad := a.failures()
		if len(resp.Topics) == 0 && len(bad) > 0 {
			return failAll(part, error(&RequestError{
				Alias:  c.alias,
				API:    api,
				Broker: n.id,
				Err:    errors.New("the broker returned no error and no partitions, as Kafka 4.1 does when it changes nothing"),
				Hint:   "use Kafka 4.2 or later to translate share groups",
			}))
		}
		return bad
	})
	for tp, err := range failed {
		out[index[tp]].Err = err
	}
	return out, nil
}

// DeleteShareOffsets deletes an empty share group's offsets for whole topics; the group remains. The map has a result for every topic: nil
// on success, or UNKNOWN_TOPIC_OR_PARTITION if nothing was stored for it. A returned error means that nothing was sent.
func (c *Client) DeleteShareOffsets(ctx context.Context, group string, topics []string) (map[string]error, error) {
	const api = "DeleteShareGroupOffsets"
	tps := make([]kafka.TopicPartition, len(topics))
	for i, t := range topics {
		tps[i].Topic = t
	}
	if err := c.checkWrite(kmsg.NewPtrDeleteShareGroupOffsetsRequest(), group, tps); err != nil {
		return nil, err
	}
	failed := writeToCoordinator(ctx, c, api, group, "grant Delete on the group and Read on the topic", topics, func(ctx context.Context, n node, part []string) map[string]error {
		req := kmsg.NewPtrDeleteShareGroupOffsetsRequest()
		req.GroupID = group
		for _, t := range part {
			rt := kmsg.DeleteShareGroupOffsetsRequestTopic{Topic: t}
			req.Topics = append(req.Topics, rt)
		}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		resp := r.(*kmsg.DeleteShareGroupOffsetsResponse)
		if err := c.codeError(api, n, resp.ErrorCode, resp.ErrorMessage); err != nil {
			return failAll(part, err)
		}
		a := entryErrors[string]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		for _, t := range resp.Topics {
			a.add(t.Topic, t.ErrorCode, t.ErrorMessage)
		}
		return a.failures()
	})
	out := failAll(topics, error(nil))
	maps.Copy(out, failed)
	return out, nil
}
