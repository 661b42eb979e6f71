package wire

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// CommittedOffset is a group's committed offset for one partition. Offset may be negative: brokers accept and store -1. Epoch is the leader
// epoch, or -1. Null and empty Metadata are indistinguishable.
type CommittedOffset struct {
	Topic     string
	Partition int32
	Offset    int64
	Epoch     int32
	Metadata  string
	Err       error
}

// GroupOffsetsResult holds a group's committed offsets, sorted by topic and partition. An empty result without an error means that there are no
// offsets; the group may or may not exist.
type GroupOffsetsResult struct {
	Offsets []CommittedOffset
	Err     error
}

// FetchCommittedOffsets returns all committed offsets of the groups. Every requested group has an entry.
func (c *Client) FetchCommittedOffsets(ctx context.Context, groups []string) map[string]GroupOffsetsResult {
	out := make(map[string]GroupOffsetsResult, len(groups))
	var mu sync.Mutex
	groups = slices.Clone(groups)
	slices.Sort(groups)
	groups = slices.Compact(groups)
	keep := func(n node, g groupOffsets) error {
		if kafka.ErrorCode(g.code) == kafka.GroupIDNotFound { // brokers report an unknown group either this way or as an empty success
			g.code, g.offsets = 0, nil
		}
		if err := c.codeError("OffsetFetch", n, g.code, nil); err != nil {
			return err
		}
		offsets := c.wrapErrorsAndSort(n, g)
		mu.Lock()
		defer mu.Unlock()
		out[g.id] = GroupOffsetsResult{Offsets: offsets}
		return nil
	}
	failed := c.sendToCoordinators(ctx, groups, maxConcurrentOffsetFetches*groupsPerRequest, func(ctx context.Context, n node, part []string) map[string]error {
		batched, err := c.supportsVersion(ctx, n, 9, 8) // OffsetFetch v8 takes several groups (Kafka 3.0, KIP-709)
		if err != nil {
			return failAll(part, c.wrapError("OffsetFetch", n, err))
		}
		if batched {
			return c.fetchOffsetsParallel(ctx, n, part, keep)
		}
		return c.fetchOffsetsPerGroup(ctx, n, part, keep)
	})
	for g, err := range failed {
		if err == errGroupDoesNotExist {
			out[g] = GroupOffsetsResult{}
			continue
		}
		out[g] = GroupOffsetsResult{Err: c.groupError(err, g)}
	}
	return out
}

// maxConcurrentOffsetFetches is the number of concurrent OffsetFetch requests per broker. It leaves pre-opened connections free for DescribeGroups.
const maxConcurrentOffsetFetches = warmConnections - 2

// fetchOffsetsParallel sends batched OffsetFetch requests concurrently, so the broker builds one response while another is read.
func (c *Client) fetchOffsetsParallel(ctx context.Context, n node, part []string, keep func(node, groupOffsets) error) map[string]error {
	bad := map[string]error{}
	var mu sync.Mutex
	var wg task.Group
	for batch := range slices.Chunk(part, groupsPerRequest) {
		wg.Go(func() {
			failed := c.fetchOffsetsBatch(ctx, n, batch, keep)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(bad, failed)
		})
	}
	wg.Wait()
	return bad
}

func (c *Client) fetchOffsetsBatch(ctx context.Context, n node, part []string, keep func(node, groupOffsets) error) map[string]error {
	req := kmsg.NewPtrOffsetFetchRequest()
	for _, g := range part {
		rg := kmsg.NewOffsetFetchRequestGroup()
		rg.Group = g
		req.Groups = append(req.Groups, rg)
	}
	groups, err := c.sendOffsetFetch(ctx, n, req)
	if err != nil {
		return failAll(part, c.wrapError("OffsetFetch", n, err))
	}
	bad := failAll(part, nil)
	for _, g := range groups {
		if _, isOpen := bad[g.id]; !isOpen {
			continue
		}
		if bad[g.id] = keep(n, g); bad[g.id] == nil {
			delete(bad, g.id)
		}
	}
	for g, err := range bad {
		if err == nil {
			bad[g] = c.wrapError("OffsetFetch", n, missingEntryError("group "+g))
		}
	}
	return bad
}

func (c *Client) sendOffsetFetch(ctx context.Context, n node, req *kmsg.OffsetFetchRequest) ([]groupOffsets, error) {
	if err := c.negotiateVersion(ctx, n, req, 8, versionRangeOf(9).hi); err != nil {
		return nil, err
	}
	body, err := c.send(ctx, n, req, nil, nil)
	if err != nil {
		return nil, err
	}
	return parseOffsetFetch(body)
}

func (c *Client) fetchOffsetsPerGroup(ctx context.Context, n node, part []string, keep func(node, groupOffsets) error) map[string]error {
	bad := map[string]error{}
	var mu sync.Mutex
	forEachParallel(part, func(g string) error {
		err := func() error {
			req := kmsg.NewPtrOffsetFetchRequest()
			req.Group = g
			r, err := c.requestInRange(ctx, n, req, versionRangeOf(9).lo, 7)
			if err != nil {
				return c.wrapError("OffsetFetch", n, err)
			}
			resp := r.(*kmsg.OffsetFetchResponse)
			rg := groupOffsets{id: g, code: resp.ErrorCode}
			for _, t := range resp.Topics {
				for _, p := range t.Partitions {
					rg.offsets = append(rg.offsets, CommittedOffset{t.Topic, p.Partition, p.Offset, p.LeaderEpoch, stringOrEmpty(p.Metadata), errorFromCode(p.ErrorCode)})
				}
			}
			return keep(n, rg)
		}()
		if err != nil {
			mu.Lock()
			bad[g] = err
			mu.Unlock()
		}
		return nil
	})
	return bad
}

func (c *Client) wrapErrorsAndSort(n node, g groupOffsets) []CommittedOffset {
	for i := range g.offsets {
		if o := &g.offsets[i]; o.Err != nil {
			o.Err = withResource(c.codeError("OffsetFetch", n, int16(ErrorCodeOf(o.Err)), nil), fmt.Sprintf("group %s, %s-%d", g.id, o.Topic, o.Partition))
		}
	}
	slices.SortFunc(g.offsets, func(a, b CommittedOffset) int {
		if a.Topic != b.Topic {
			return strings.Compare(a.Topic, b.Topic)
		}
		return int(a.Partition) - int(b.Partition)
	})
	return g.offsets
}
