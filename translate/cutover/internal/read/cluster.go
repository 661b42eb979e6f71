package read

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/problem"
	"github.com/mm2doctor/mm2doctor/internal/session"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/saved"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/apply"
	"github.com/mm2doctor/mm2doctor/translate/cutover"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/nameset"
	"github.com/mm2doctor/mm2doctor/translate/cutover/internal/sighting"
	"github.com/mm2doctor/mm2doctor/translate/inventory"
)

// Cluster reads the groups, topics and log end offsets of one Kafka cluster, with requests that are cheap enough to
// repeat every second. Its client refuses writes.
type Cluster struct {
	Alias  string
	client *wire.Client
}

// NewCluster returns the cluster to which a client leads.
func NewCluster(alias string, client *wire.Client) *Cluster {
	return &Cluster{Alias: alias, client: client}
}

// OpenCluster returns one of a session's clusters. It sends no request.
func OpenCluster(s *session.Session, alias string) (*Cluster, error) {
	for _, c := range s.Request.Clusters {
		if c.Alias == alias && !c.Client.IsLost() {
			return NewCluster(alias, c.Client), nil
		}
	}
	return nil, problem.Usagef("the input has no connection to cluster %q; "+
		"pass the configuration of MirrorMaker 2 that names it", alias)
}

// WrapReadError wraps err in a cutover.ReadError that names the cluster, and marks it as problem.Incomplete. Nil stays nil.
func (c *Cluster) WrapReadError(err error) error {
	if err == nil {
		return nil
	}
	return readErrorOf(c.Alias, err)
}

func readErrorOf(alias string, err error) error {
	return problem.Wrap(problem.Incomplete, &cutover.ReadError{Cluster: alias, Err: err})
}

// ID connects to the cluster and returns its cluster ID.
func (c *Cluster) ID(ctx context.Context) (string, error) {
	if err := c.client.Connect(ctx); err != nil {
		return "", c.WrapReadError(err)
	}
	id, err := apply.NewTarget(c.client).ClusterID(ctx)
	return id, c.WrapReadError(err)
}

// Topics returns the names of all visible topics but Kafka's internal ones, sorted.
func (c *Cluster) Topics(ctx context.Context) ([]string, error) {
	names, err := inventory.NewReader(c.client).Topics(ctx)
	return names, c.WrapReadError(err)
}

// inventory reads the cluster's groups and what they consume, but not what they write.
func (c *Cluster) inventory(ctx context.Context) (*saved.Inventory, error) {
	v, err := inventory.NewReader(c.client).Groups(ctx)
	return v, c.WrapReadError(err)
}

// Groups returns the members and committed offsets of the given groups. It fails if any group cannot be read.
func (c *Cluster) Groups(ctx context.Context, ids []string) (map[string]apply.LiveGroup, error) {
	groups := apply.NewTarget(c.client).Groups(ctx, ids)
	for _, id := range ids {
		if err := groups[id].ReadError(); err != nil {
			return nil, c.WrapReadError(fmt.Errorf("group %s: %w", id, err))
		}
	}
	return groups, nil
}

// LogEnds returns each topic's log end offsets by partition, and the topics with an open transaction. It reads the
// metadata each time, so that an added partition is seen.
func (c *Cluster) LogEnds(
	ctx context.Context, topics []string,
) (ends map[string][]int64, withTransaction []string, err error) {
	metadata, err := c.client.Metadata(ctx, append([]string{}, topics...))
	if err != nil {
		return nil, nil, c.WrapReadError(err)
	}

	var queries []wire.ListOffsetsQuery
	for _, t := range metadata.Topics {
		if t.Err != nil {
			return nil, nil, c.WrapReadError(fmt.Errorf("topic %s: %w", t.Name, t.Err))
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
			return nil, nil, c.WrapReadError(fmt.Errorf("%s-%d: %w", stable.Topic, stable.Partition, err))
		}
		ends[stable.Topic] = append(ends[stable.Topic], max(latest[i].Offset, stable.Offset))
		if stable.Offset < latest[i].Offset {
			withTransaction = append(withTransaction, stable.Topic)
		}
	}
	return ends, slices.Compact(withTransaction), nil
}

// EndsOfExisting returns the log end offsets of those of the topics that exist.
func (c *Cluster) EndsOfExisting(ctx context.Context, topics []string) (map[string][]int64, error) {
	if len(topics) == 0 {
		return nil, nil
	}
	existing, err := c.Topics(ctx)
	if err != nil {
		return nil, err
	}
	ends, _, err := c.LogEnds(ctx, nameset.Intersect(topics, existing))
	return ends, err
}

// RecoverFromBrokerFailures closes idle connections if a broker has begun to fail since the previous poll began.
func (c *Cluster) RecoverFromBrokerFailures(previous time.Time) {
	c.client.RecoverFromBrokerFailures(previous)
}

// Observe concurrently reads the given groups and the log end offsets of the given topics. previous is when the
// previous poll began; idle connections are closed first if a broker has begun to fail since.
func (c *Cluster) Observe(ctx context.Context, groups, topics []string, previous time.Time) (a sighting.Activity, err error) {
	c.RecoverFromBrokerFailures(previous)
	var groupErr error
	var wg task.Group
	wg.Go(func() { a.Groups, groupErr = c.Groups(ctx, groups) })
	a.Ends, a.WithTransaction, err = c.LogEnds(ctx, topics)
	wg.Wait()
	return a, cmp.Or(err, groupErr)
}

// absentTopics returns those of the topics that the cluster is known to lack.
func (c *Cluster) absentTopics(ctx context.Context, topics []string) (absent []string) {
	if len(topics) == 0 {
		return nil
	}
	metadata, err := c.client.Metadata(ctx, topics)
	if err != nil {
		return nil // the move's next observation of the cluster reports that
	}
	for _, t := range metadata.Topics {
		if wire.ErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition {
			absent = append(absent, t.Name)
		}
	}
	return absent
}

// copiedSettings are the topic settings that decide which records a topic accepts and keeps.
var copiedSettings = []string{
	"cleanup.policy",
	"max.message.bytes",
	"message.timestamp.type",
	"retention.bytes",
	"retention.ms",
}

// copiedSettingsOf returns, by topic, those of the copiedSettings that differ from the default, as "key=value".
func (c *Cluster) copiedSettingsOf(ctx context.Context, topics []string) map[string][]string {
	settings := map[string][]string{}
	for topic, described := range c.client.DescribeTopicConfigs(ctx, topics, copiedSettings...) {
		for _, e := range described.Entries {
			if e.Value != nil && !e.Default {
				settings[topic] = append(settings[topic], e.Name+"="+*e.Value)
			}
		}
	}
	return settings
}

// createsTopicsOnDemand is false if the setting cannot be read.
func (c *Cluster) createsTopicsOnDemand(ctx context.Context) bool {
	const key = "auto.create.topics.enable"
	return slices.ContainsFunc(c.client.DescribeOneBrokerConfigs(ctx, key).Entries, func(e wire.ConfigEntry) bool {
		return e.Name == key && e.Value != nil && *e.Value == "true"
	})
}
