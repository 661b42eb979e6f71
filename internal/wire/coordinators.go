package wire

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/task"
)

const (
	groupsPerRequest = 500
	maxParallel      = 16
)

// errGroupDoesNotExist means that the group does not exist: the cluster has no __consumer_offsets and no broker coordinates the group.
var errGroupDoesNotExist = errors.New("the cluster has no " + offsetsTopic + ", and no broker coordinates the group")

// topicExistence says whether one of Kafka's internal topics exists. The value hidden means that this is unknown,
// because of an ACL or a failed request.
type topicExistence int

const (
	hidden topicExistence = iota
	present
	absent
)

// offsetsTopicExists checks whether __consumer_offsets exists. Call it before FindCoordinator, which would create the topic. If an ACL
// hides the topic, any group in ListGroups proves that it exists. Groups can exist without the topic on Azure Event Hubs.
func (c *Client) offsetsTopicExists(ctx context.Context) (topicExistence, error) {
	if c.topicKnownToExist(offsetsTopic) {
		return present, nil
	}
	md, err := c.Metadata(ctx, []string{offsetsTopic})
	if err != nil {
		return hidden, err
	}
	t, _ := md.Topic(offsetsTopic)
	code := ErrorCodeOf(t.Err)
	switch {
	case t.Err == nil:
		return present, nil
	case code == kafka.UnknownTopicOrPartition, code == kafka.TopicAuthorizationFailed:
	case code.Retriable(): // the topic exists but is unavailable
		return present, c.markTopicExists(offsetsTopic)
	default:
		return hidden, t.Err
	}
	l, err := c.ListGroups(ctx)
	switch {
	case err != nil:
		return hidden, err
	case len(l.Groups) > 0:
		return present, nil
	case code == kafka.UnknownTopicOrPartition && len(l.Errs) == 0:
		return absent, nil
	}
	return hidden, nil
}

func (c *Client) markTopicExists(topic string) error {
	c.mu.Lock()
	c.internalTopics[topic] = true
	c.mu.Unlock()
	return nil
}

// sendToCoordinators calls ask for each group coordinator with up to chunk of its groups at a time, and retries
// transient errors. It returns the errors that remain, by group.
func (c *Client) sendToCoordinators(ctx context.Context, groups []string, chunk int, ask func(context.Context, node, []string) map[string]error) map[string]error {
	var topic topicExistence
	place := func(ctx context.Context, groups []string, try int) (parts map[int32][]string, bad map[string]error) {
		parts, bad, topic = c.routeGroups(ctx, groups, try)
		return parts, bad
	}
	return fanOut(ctx, c, groups, chunk, place, func(ctx context.Context, n node, part []string) map[string]error {
		bad := ask(ctx, n, part)
		for g, err := range bad {
			if topic == absent && ErrorCodeOf(err) == kafka.NotCoordinator {
				bad[g] = errGroupDoesNotExist // provisional: any other response from another broker overrides this
			}
		}
		return bad
	})
}

// routeGroups assigns groups to their coordinators, from the cache or by FindCoordinator. If FindCoordinator might create
// __consumer_offsets, it assigns the groups to all brokers instead. The last result says whether __consumer_offsets exists.
func (c *Client) routeGroups(ctx context.Context, groups []string, try int) (parts map[int32][]string, bad map[string]error, topic topicExistence) {
	parts, bad = map[int32][]string{}, map[string]error{}
	var look []string
	c.mu.Lock()
	for _, g := range groups {
		if id, ok := c.coordinatorIDs[g]; ok && c.isInService(id) && try == 0 {
			parts[id] = append(parts[id], g)
		} else {
			look = append(look, g)
		}
	}
	c.mu.Unlock()
	if len(look) == 0 {
		return parts, bad, present
	}
	topic, err := c.offsetsTopicExists(ctx)
	if err != nil {
		return parts, failAll(look, err), topic
	}
	// FindCoordinator could create __consumer_offsets, so ask every broker instead. That can miss the offsets of a group whose coordinator
	// is moving, so a client that may write uses FindCoordinator if the topic is absent.
	if topic == hidden || topic == absent && !c.cfg.Guard.write {
		md, err := c.Metadata(ctx, []string{})
		if err != nil {
			return parts, failAll(look, err), topic
		}
		for _, b := range md.Brokers {
			parts[b.ID] = append(parts[b.ID], look...)
		}
		return parts, bad, topic
	}
	var mu sync.Mutex
	keep := func(g string, id int32, err error) {
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			bad[g] = err
			return
		}
		parts[id] = append(parts[id], g)
	}
	if err := c.findCoordinators(ctx, c.anyNode(try), look, keep); err != nil {
		for _, g := range look {
			if _, done := bad[g]; !done && !slices.ContainsFunc(slices.Collect(maps.Values(parts)), func(gs []string) bool { return slices.Contains(gs, g) }) {
				bad[g] = err
			}
		}
	}
	return parts, bad, present
}

// groupError adds the group to err, and explains a NOT_COORDINATOR caused by an ACL that hides __consumer_offsets.
func (c *Client) groupError(err error, group string) error {
	err = withResource(err, "group "+group)
	var e *RequestError
	if errors.As(err, &e) && e.Code == kafka.NotCoordinator && !c.topicKnownToExist(offsetsTopic) {
		named := *e
		named.Err = errors.New("no broker coordinates the group, and an ACL hides whether " + offsetsTopic + " exists; a coordinator lookup would create it")
		named.Hint = "grant Describe on topic " + offsetsTopic
		return &named
	}
	return err
}

func (c *Client) topicKnownToExist(topic string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.internalTopics[topic]
}

// findCoordinators calls keep with the coordinator of each group. The returned error applies to the groups not passed to keep.
func (c *Client) findCoordinators(ctx context.Context, n node, groups []string, keep func(g string, id int32, err error)) error {
	const api = "FindCoordinator"
	batched, err := c.supportsVersion(ctx, n, 10, 4) // FindCoordinator v4 takes several groups (Kafka 3.0, KIP-699)
	if err != nil {
		return c.wrapError(api, n, err)
	}
	found := func(g string, id int32, code int16, text *string) {
		if code != 0 {
			keep(g, -1, c.codeError(api, n, code, text))
			return
		}
		c.mu.Lock()
		c.coordinatorIDs[g], c.internalTopics[offsetsTopic] = id, true
		_, known := c.brokers[id]
		c.mu.Unlock()
		if !known {
			if _, err := c.Metadata(ctx, []string{}); err != nil {
				keep(g, -1, err)
				return
			}
		}
		keep(g, id, nil)
	}
	if !batched {
		return forEachParallel(groups, func(g string) error {
			req := kmsg.NewPtrFindCoordinatorRequest()
			req.CoordinatorKey = g
			r, err := c.requestInRange(ctx, n, req, 0, 3)
			if err != nil {
				return c.wrapError(api, n, err)
			}
			resp := r.(*kmsg.FindCoordinatorResponse)
			found(g, resp.NodeID, resp.ErrorCode, resp.ErrorMessage)
			return nil
		})
	}
	for part := range slices.Chunk(groups, groupsPerRequest) {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.CoordinatorKeys = part
		r, err := c.requestInRange(ctx, n, req, 4, versionRangeOf(10).hi)
		if err != nil {
			return c.wrapError(api, n, err)
		}
		got := map[string]bool{}
		for _, co := range r.(*kmsg.FindCoordinatorResponse).Coordinators {
			if slices.Contains(part, co.Key) && !got[co.Key] {
				got[co.Key] = true
				found(co.Key, co.NodeID, co.ErrorCode, co.ErrorMessage)
			}
		}
		for _, g := range part {
			if !got[g] {
				keep(g, -1, c.wrapError(api, n, missingEntryError("group "+g)))
			}
		}
	}
	return nil
}

func forEachParallel[K any](keys []K, f func(K) error) error {
	var workers task.ErrGroup
	workers.SetLimit(maxParallel)
	for _, k := range keys {
		workers.Go(func() error { return f(k) })
	}
	return workers.Wait()
}
