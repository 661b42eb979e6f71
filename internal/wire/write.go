package wire

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// OffsetCommit is an offset to commit. Epoch is its leader epoch; -1 (none) is always safe, whereas an epoch from another cluster rewinds or
// blocks the consumer.
type OffsetCommit struct {
	Topic     string
	Partition int32
	Offset    int64
	Epoch     int32
	Metadata  string
}

// CommitOptions configures CommitOffsets. A positive RetentionMs retains the offsets for that long, regardless of the broker's retention
// and the group's state. It requires OffsetCommit versions 2 to 4, which store no leader epoch.
type CommitOptions struct {
	RetentionMs int64
}

// lastCommitVersionWithRetention is the last OffsetCommit version with a retention time, which Kafka 2.1 removed (KIP-211).
const lastCommitVersionWithRetention = 4

// RejectsCommitRetention reports whether the brokers are known to lack the OffsetCommit versions that CommitOptions.RetentionMs needs.
func (c *Client) RejectsCommitRetention(ctx context.Context) bool {
	req := kmsg.NewPtrOffsetCommitRequest()
	return errors.Is(c.negotiateVersion(ctx, c.anyNode(0), req, versionRangeOf(req.Key()).lo, lastCommitVersionWithRetention), errUnsupported)
}

// CommitResult is the outcome of one commit. Err is nil only if the broker confirmed it.
type CommitResult struct {
	OffsetCommit
	Err error
}

// CommitOffsets commits offsets for a group without members in one OffsetCommit (generation -1) and retries transient partition errors.
// Results are in input order. A returned error means that nothing was sent: the client is read-only, or a partition is listed twice.
//
// The broker creates a missing group as a classic group, and __consumer_offsets if necessary. It rejects a group with members
// (UNKNOWN_MEMBER_ID) and limits metadata to 4096 bytes by default, but validates neither offset nor epoch. Commits are idempotent, so one
// without a response is retried. A commit that failed may still have been applied.
func (c *Client) CommitOffsets(ctx context.Context, group string, commits []OffsetCommit, o CommitOptions) ([]CommitResult, error) {
	const api = "OffsetCommit"
	tps := make([]kafka.TopicPartition, len(commits))
	out := make([]CommitResult, len(commits))
	index := make(map[kafka.TopicPartition]int, len(commits))
	for i, cm := range commits {
		tps[i], out[i] = kafka.TopicPartition{Topic: cm.Topic, Partition: cm.Partition}, CommitResult{OffsetCommit: cm}
		index[tps[i]] = i
	}
	if err := c.checkWrite(kmsg.NewPtrOffsetCommitRequest(), group, tps); err != nil {
		return nil, err
	}
	lo, hi := versionRangeOf(8).lo, versionRangeOf(8).hi
	if o.RetentionMs > 0 {
		hi = lastCommitVersionWithRetention
	}
	failed := writeToCoordinator(ctx, c, api, group, "grant Read on the group and on the topic", tps, func(ctx context.Context, n node, part []kafka.TopicPartition) map[kafka.TopicPartition]error {
		req := kmsg.NewPtrOffsetCommitRequest()
		req.Group, req.Generation, req.RetentionTimeMillis = group, -1, -1
		if o.RetentionMs > 0 {
			req.RetentionTimeMillis = o.RetentionMs
		}
		for _, t := range groupByTopic(part) {
			rt := kmsg.OffsetCommitRequestTopic{Topic: t.topic, Partitions: make([]kmsg.OffsetCommitRequestTopicPartition, 0, len(t.partitions))}
			for _, p := range t.partitions {
				cm := &commits[index[kafka.TopicPartition{Topic: t.topic, Partition: p}]]
				rp := kmsg.NewOffsetCommitRequestTopicPartition()
				rp.Partition, rp.Offset, rp.LeaderEpoch, rp.Metadata = p, cm.Offset, cm.Epoch, &cm.Metadata
				rt.Partitions = append(rt.Partitions, rp)
			}
			req.Topics = append(req.Topics, rt)
		}
		r, err := c.requestInRange(ctx, n, req, lo, hi)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		a := entryErrors[kafka.TopicPartition]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		for _, t := range r.(*kmsg.OffsetCommitResponse).Topics {
			for _, p := range t.Partitions {
				a.add(kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}, p.ErrorCode, nil)
			}
		}
		return a.failures()
	})
	for tp, err := range failed {
		out[index[tp]].Err = err
	}
	return out, nil
}

// DeleteOffsets deletes committed offsets of a group (Kafka 2.4, KIP-496). The map has a result for every partition: nil on success, even
// if no offset was committed. A returned error means that nothing was sent.
//
// Brokers reject a missing group (GROUP_ID_NOT_FOUND) and a topic that members subscribe to (GROUP_SUBSCRIBED_TO_TOPIC). A group without a
// protocol type disappears with its last offset in Kafka 2.8; in 3.9 and later it remains Empty until DeleteGroup.
func (c *Client) DeleteOffsets(ctx context.Context, group string, tps []kafka.TopicPartition) (map[kafka.TopicPartition]error, error) {
	const api = "OffsetDelete"
	if err := c.checkWrite(kmsg.NewPtrOffsetDeleteRequest(), group, tps); err != nil {
		return nil, err
	}
	failed := writeToCoordinator(ctx, c, api, group, "grant Delete on the group and Read on the topic", tps, func(ctx context.Context, n node, part []kafka.TopicPartition) map[kafka.TopicPartition]error {
		req := kmsg.NewPtrOffsetDeleteRequest()
		req.Group = group
		for _, t := range groupByTopic(part) {
			rt := kmsg.OffsetDeleteRequestTopic{Topic: t.topic}
			for _, p := range t.partitions {
				rt.Partitions = append(rt.Partitions, kmsg.OffsetDeleteRequestTopicPartition{Partition: p})
			}
			req.Topics = append(req.Topics, rt)
		}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		resp := r.(*kmsg.OffsetDeleteResponse)
		if err := c.codeError(api, n, resp.ErrorCode, nil); err != nil {
			return failAll(part, err)
		}
		a := entryErrors[kafka.TopicPartition]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				a.add(kafka.TopicPartition{Topic: t.Topic, Partition: p.Partition}, p.ErrorCode, nil)
			}
		}
		return a.failures()
	})
	out := failAll(tps, error(nil))
	maps.Copy(out, failed)
	return out, nil
}

// DeleteGroup deletes an empty group of any type, with its offsets. Brokers reject a group with members (NON_EMPTY_GROUP) or a missing one
// (GROUP_ID_NOT_FOUND). A missing group counts as success if an earlier attempt may already have deleted it.
func (c *Client) DeleteGroup(ctx context.Context, group string) error {
	const api = "DeleteGroups"
	if err := c.checkWrite(kmsg.NewPtrDeleteGroupsRequest(), group, nil); err != nil {
		return err
	}
	err := writeToCoordinator(ctx, c, api, group, "grant Delete on the group", []string{""}, func(ctx context.Context, n node, part []string) map[string]error {
		req := kmsg.NewPtrDeleteGroupsRequest()
		req.Groups = []string{group}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return failAll(part, c.wrapError(api, n, err))
		}
		a := entryErrors[string]{c: c, api: api, n: n, bad: failAll(part, error(nil))}
		for _, g := range r.(*kmsg.DeleteGroupsResponse).Groups {
			if g.Group == group {
				a.add("", g.ErrorCode, g.ErrorMessage)
			}
		}
		return a.failures()
	})[""]
	if IsOutcomeUnknown(err) && ErrorCodeOf(err) == kafka.GroupIDNotFound {
		return nil
	}
	return err
}

func (c *Client) checkWrite(req kmsg.Request, group string, tps []kafka.TopicPartition) error {
	if err := c.cfg.Guard.check(req, c); err != nil {
		return err
	}
	named := make(map[kafka.TopicPartition]bool, len(tps))
	for _, tp := range tps {
		if named[tp] {
			return &RequestError{
				Alias:    c.alias,
				API:      kmsg.NameForKey(req.Key()),
				Broker:   -1,
				Resource: "group " + group,
				Err:      fmt.Errorf("%s is listed twice; nothing was sent", tp),
				Hint:     "list each partition once",
			}
		}
		named[tp] = true
	}
	return nil
}

// writeToCoordinator sends one write request for all keys (partitions or topics) to the group's coordinator, and retries transient
// failures. Each returned error names the group and key, and records whether a failed attempt may have been applied.
func writeToCoordinator[K comparable](ctx context.Context, c *Client, api, group, rights string, keys []K, ask func(context.Context, node, []K) map[K]error) map[K]error {
	if len(keys) == 0 {
		return nil
	}
	doubt := map[K]bool{}
	failed := fanOut(ctx, c, keys, len(keys), func(ctx context.Context, keys []K, try int) (map[int32][]K, map[K]error) {
		id, err := c.coordinatorOf(ctx, group, try)
		if err != nil {
			return nil, failAll(keys, err)
		}
		return map[int32][]K{id: keys}, nil
	}, func(ctx context.Context, n node, part []K) map[K]error {
		bad := ask(ctx, n, part)
		for k, err := range bad {
			doubt[k] = doubt[k] || mayHaveApplied(err)
		}
		return bad
	})
	for k, err := range failed {
		entry := "group " + group
		if s := fmt.Sprint(k); s != "" {
			entry += ", " + s
		}
		err = withResource(c.wrapError(api, node{id: -1}, err), entry)
		if e, ok := errors.AsType[*RequestError](err); ok {
			named := *e
			named.OutcomeUnknown = doubt[k]
			if named.Code.IsAuthorizationFailure() && named.Hint == "" {
				named.Hint = rights
			}
			err = &named
		}
		failed[k] = err
	}
	return failed
}

// mayHaveApplied reports whether a failed write may have taken effect: there was no response, or the error code is one that the coordinator
// returns when the outcome of its log append is unknown.
func mayHaveApplied(err error) bool {
	if _, ok := errors.AsType[noResponseError](err); ok {
		return true
	}
	switch ErrorCodeOf(err) {
	case -1, 7, kafka.CoordinatorNotAvailable, kafka.NotCoordinator:
		return true
	}
	return false
}

// coordinatorOf returns the group's coordinator. It is for writes only, because the lookup may create __consumer_offsets.
func (c *Client) coordinatorOf(ctx context.Context, group string, try int) (int32, error) {
	c.mu.Lock()
	id, ok := c.coordinatorIDs[group]
	isCurrent := ok && c.isInService(id)
	c.mu.Unlock()
	if isCurrent && try == 0 {
		return id, nil
	}
	var found error
	err := c.findCoordinators(ctx, c.anyNode(try), []string{group}, func(_ string, at int32, err error) { id, found = at, err })
	return id, cmp.Or(err, found)
}

// entryErrors collects the per-key error codes of a response. A requested key that is missing from the response is an error.
type entryErrors[K comparable] struct {
	c    *Client
	api  string
	n    node
	bad  map[K]error // one entry per requested key; nil unless the response has an error for that key
	good []K
}

func (a *entryErrors[K]) add(k K, code int16, text *string) {
	if old, asked := a.bad[k]; !asked || old != nil {
		return
	}
	if err := a.c.codeError(a.api, a.n, code, text); err != nil {
		a.bad[k] = err
		return
	}
	a.good = append(a.good, k)
}

func (a *entryErrors[K]) failures() map[K]error {
	for _, k := range a.good {
		delete(a.bad, k)
	}
	for k, err := range a.bad {
		if err == nil {
			what := cmp.Or(fmt.Sprint(k), "the group")
			a.bad[k] = a.c.wrapError(a.api, a.n, missingEntryError(what))
		}
	}
	return a.bad
}

type topicPartitions struct {
	topic      string
	partitions []int32
}

func groupByTopic(tps []kafka.TopicPartition) (out []topicPartitions) {
	at := map[string]int{}
	for _, tp := range tps {
		i, ok := at[tp.Topic]
		if !ok {
			i = len(out)
			at[tp.Topic] = i
			out = append(out, topicPartitions{topic: tp.Topic})
		}
		out[i].partitions = append(out[i].partitions, tp.Partition)
	}
	return out
}
