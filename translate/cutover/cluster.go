package cutover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
)

// cluster reads the groups, topics and log end offsets of one Kafka cluster, with requests that are cheap enough to
// repeat every second. Its client refuses writes.
type cluster struct {
	alias  string
	client *wire.Client
}

// openCluster returns one of a session's clusters. It sends no request.
func openCluster(s *session.Session, alias string) (*cluster, error) {
	for _, c := range s.Request.Clusters {
		if c.Alias == alias && !c.Client.IsLost() {
			return &cluster{alias, c.Client}, nil
		}
	}
	return nil, problem.Usagef("the input has no connection to cluster %q; "+
		"pass the configuration of MirrorMaker 2 that names it", alias)
}

// ReadError reports a cluster that could not be read.
type ReadError struct {
	Cluster string
	Err     error
}

func (e *ReadError) Error() string { return fmt.Sprintf("reading cluster %q: %v", e.Cluster, e.Err) }
func (e *ReadError) Unwrap() error { return e.Err }

// wrapReadError wraps err in a ReadError that names the cluster, and marks it as problem.Incomplete. Nil stays nil.
func (c *cluster) wrapReadError(err error) error {
	if err == nil {
		return nil
	}
	return problem.Wrap(problem.Incomplete, &ReadError{Cluster: c.alias, Err: err})
}

// id connects to the cluster and returns its cluster ID.
func (c *cluster) id(ctx context.Context) (string, error) {
	if err := c.client.Connect(ctx); err != nil {
		return "", c.wrapReadError(err)
	}
	id, err := apply.NewTarget(c.client).ClusterID(ctx)
	return id, c.wrapReadError(err)
}

// topics returns the names of all visible topics but Kafka's internal ones, sorted.
func (c *cluster) topics(ctx context.Context) ([]string, error) {
	names, err := inventory.NewReader(c.client).Topics(ctx)
	return names, c.wrapReadError(err)
}

// inventory reads the cluster's groups and what they consume, but not what they write.
func (c *cluster) inventory(ctx context.Context) (*saved.Inventory, error) {
	v, err := inventory.NewReader(c.client).Groups(ctx)
	return v, c.wrapReadError(err)
}

// groups returns the members and committed offsets of the given groups. It fails if any group cannot be read.
func (c *cluster) groups(ctx context.Context, ids []string) (map[string]apply.LiveGroup, error) {
	groups := apply.NewTarget(c.client).Groups(ctx, ids)
	for _, id := range ids {
		if err := groups[id].ReadError(); err != nil {
			return nil, c.wrapReadError(fmt.Errorf("group %s: %w", id, err))
		}
	}
	return groups, nil
}

// logEnds returns each topic's log end offsets by partition, and the topics with an open transaction. It reads the
// metadata each time, so that an added partition is seen.
func (c *cluster) logEnds(
	ctx context.Context, topics []string,
) (ends map[string][]int64, withTransaction []string, err error) {
	metadata, err := c.client.Metadata(ctx, append([]string{}, topics...))
	if err != nil {
		return nil, nil, c.wrapReadError(err)
	}

	var queries []wire.ListOffsetsQuery
	for _, t := range metadata.Topics {
		if t.Err != nil {
			return nil, nil, c.wrapReadError(fmt.Errorf("topic %s: %w", t.Name, t.Err))
		}
		for _, p := range t.Partitions {
			queries = append(queries, wire.ListOffsetsQuery{
				Topic:     t.Name,
				Partition: p.ID,
				Timestamp: wire.LatestTimestamp,
			})
		}
	}

	// The end is read before the last stable offset. Otherwise a record produced in between would look like an open
	// transaction.
	latest := c.client.ListOffsets(ctx, queries)
	for i := range queries {
		queries[i].ReadCommitted = true
	}
	ends = map[string][]int64{}
	for i, stable := range c.client.ListOffsets(ctx, queries) {
		if err := cmp.Or(latest[i].Err, stable.Err); err != nil {
			return nil, nil, c.wrapReadError(fmt.Errorf("%s-%d: %w", stable.Topic, stable.Partition, err))
		}
		ends[stable.Topic] = append(ends[stable.Topic], max(latest[i].Offset, stable.Offset))
		if stable.Offset < latest[i].Offset {
			withTransaction = append(withTransaction, stable.Topic)
		}
	}
	return ends, slices.Compact(withTransaction), nil
}

// endsOfExisting returns the log end offsets of those of the topics that exist.
func (c *cluster) endsOfExisting(ctx context.Context, topics []string) (map[string][]int64, error) {
	if len(topics) == 0 {
		return nil, nil
	}
	existing, err := c.topics(ctx)
	if err != nil {
		return nil, err
	}
	ends, _, err := c.logEnds(ctx, intersect(topics, existing))
	return ends, err
}

// observe concurrently reads the given groups and the log end offsets of the given topics. previous is when the
// previous poll began; idle connections are closed first if a broker has begun to fail since.
func (c *cluster) observe(ctx context.Context, groups, topics []string, previous time.Time) (a clusterActivity, err error) {
	c.client.RecoverFromBrokerFailures(previous)
	var groupErr error
	var wg task.Group
	wg.Go(func() { a.groups, groupErr = c.groups(ctx, groups) })
	a.ends, a.withTransaction, err = c.logEnds(ctx, topics)
	wg.Wait()
	return a, cmp.Or(err, groupErr)
}

// unreadableCluster returns the alias of the cluster that could not be read if err wraps a ReadError, or else "".
func unreadableCluster(err error) string {
	if e, ok := errors.AsType[*ReadError](err); ok {
		return e.Cluster
	}
	return ""
}
