package wire

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

// ListedGroup is one group in a ListGroups response. State is empty before Kafka 2.6, Type before 3.8.
type ListedGroup struct {
	ID           string
	State        kafka.GroupState
	Type         kafka.GroupType
	ProtocolType string
	Broker       int32 // broker id of the group's coordinator
}

// ListedGroups holds the groups of all brokers, sorted by id and deduplicated. If Errs (by broker id) has any entry, the list is
// incomplete. Groups hidden by an ACL are omitted without an error, unless the principal has DESCRIBE on the cluster.
type ListedGroups struct {
	Groups []ListedGroup
	Errs   map[int32]error
}

func (l ListedGroups) Err() error {
	if len(l.Errs) == 0 {
		return nil
	}
	first := l.Errs[slices.Min(slices.Collect(maps.Keys(l.Errs)))]
	if more := len(l.Errs) - 1; more > 0 {
		return fmt.Errorf("%w; and %d more brokers did not list their groups", first, more)
	}
	return first
}

// ListGroups lists the groups of all brokers. If one broker fails, all are retried, because its groups may have moved. Partial failures are
// reported in Errs; if all brokers fail, ListGroups returns an error rather than an empty list.
func (c *Client) ListGroups(ctx context.Context) (ListedGroups, error) {
	found := map[string]ListedGroup{}
	since, wait := time.Now(), minBackoff
	// Query the known brokers concurrently with the metadata refresh.
	ahead := c.knownNodes()
	for try := 0; ; try, ahead = try+1, nil {
		var errs map[int32]error
		var asked task.Group
		call := c.newCoordinatorProbe()
		asked.Go(func() { errs = c.listGroupsOnBrokers(ctx, ahead, found, call) })
		md, err := c.Metadata(ctx, []string{offsetsTopic})
		asked.Wait()
		if err != nil {
			return ListedGroups{}, err
		}
		var rest []node
		for _, b := range md.Brokers {
			if n := (node{b.ID, b.Addr()}); !slices.Contains(ahead, n) {
				rest = append(rest, n)
			}
		}
		maps.Copy(errs, c.listGroupsOnBrokers(ctx, rest, found, call))
		unlisted, again := c.leaderlessOffsetsTopicError(md), false
		if unlisted == nil && len(errs) == 0 {
			unlisted = c.missingCoordinatorError(call)
			again = unlisted != nil && c.shouldRetry(ctx, unlisted, try, since)
		}
		for _, err := range errs {
			again = again || c.shouldRetry(ctx, err, try, since)
		}
		if !again || c.pause(ctx, wait) != nil {
			if out := c.finishListing(found, errs); len(errs) < len(md.Brokers) || len(found) > 0 {
				if unlisted != nil {
					errs[NoCoordinatorID] = unlisted
				}
				return out, nil
			}
			return ListedGroups{}, ListedGroups{Errs: errs}.Err()
		}
		wait = min(2*wait, maxBackoff)
	}
}

// NoCoordinatorID is the ListedGroups.Errs key for groups that currently have no coordinator.
const NoCoordinatorID int32 = -1

// leaderlessOffsetsTopicError returns an error if a partition of __consumer_offsets has no leader, as ListGroups silently omits its groups.
func (c *Client) leaderlessOffsetsTopicError(md *Metadata) error {
	t, ok := md.Topic(offsetsTopic)
	if !ok || t.Err != nil {
		return nil
	}
	for _, p := range t.Partitions {
		if p.Leader < 0 {
			return &RequestError{
				Alias:    c.alias,
				API:      "ListGroups",
				Broker:   -1,
				Resource: fmt.Sprintf("%s-%d", offsetsTopic, p.ID),
				Code:     kafka.LeaderNotAvailable,
				Hint:     "bring its replicas back online: until then its groups are not listed and cannot commit",
			}
		}
	}
	return nil
}

func (c *Client) knownNodes() []node {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []node
	for id, addr := range c.brokers {
		out = append(out, node{id, addr})
	}
	return out
}

func (c *Client) finishListing(found map[string]ListedGroup, errs map[int32]error) ListedGroups {
	out := ListedGroups{Groups: slices.Collect(maps.Values(found)), Errs: errs}
	slices.SortFunc(out.Groups, func(a, b ListedGroup) int { return cmp.Compare(a.ID, b.ID) })
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(found) > 0 {
		c.internalTopics[offsetsTopic] = true
	}
	if mostAreGone := len(errs) == 0 && len(c.coordinatorIDs) > 2*len(found)+groupsPerRequest; mostAreGone { // keep deleted groups from piling up in the coordinator cache
		c.coordinatorIDs = map[string]int32{}
	}
	for _, g := range out.Groups {
		c.coordinatorIDs[g.ID] = g.Broker
	}
	return out
}

func (c *Client) listGroupsOnBrokers(ctx context.Context, brokers []node, found map[string]ListedGroup, call *coordinatorProbe) map[int32]error {
	errs := map[int32]error{}
	seen := map[string]bool{}
	var mu sync.Mutex
	var wg task.Group
	for _, n := range brokers {
		wg.Go(func() { c.probeCoordinator(ctx, n, call) })
		wg.Go(func() {
			r, err := c.request(ctx, n, kmsg.NewPtrListGroupsRequest())
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				errs[n.id] = c.wrapError("ListGroups", n, err)
				return
			}
			resp := r.(*kmsg.ListGroupsResponse)
			if err := c.codeError("ListGroups", n, resp.ErrorCode, nil); err != nil {
				errs[n.id] = err // groups returned along with an error are valid, but may be incomplete
			}
			for _, g := range resp.Groups {
				// While a coordinator moves, two brokers list its groups. Keep the first entry.
				if !seen[g.Group] {
					seen[g.Group] = true
					found[g.Group] = ListedGroup{
						ID:           g.Group,
						State:        kafka.GroupState(g.GroupState),
						Type:         kafka.GroupType(g.GroupType),
						ProtocolType: g.ProtocolType,
						Broker:       n.id,
					}
				}
			}
		})
	}
	wg.Wait()
	return errs
}
