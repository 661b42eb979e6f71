package follow

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/wire"
	"github.com/mm2doctor/mm2doctor/translate/fetch"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// listTopicsEvery is how often the Follower lists all topics. It refreshes those with committed offsets in every polling round.
const listTopicsEvery = 30 * time.Second

type cluster struct {
	client  *wire.Client
	base    snapshot.Cluster // alias, address, ID and version, as read at startup
	topics  map[string]snapshot.Topic
	inUse   map[string]bool
	listed  time.Time
	changed map[string]bool // topics that changed since the last complete polling round
	leaders map[kafka.TopicPartition]leader
	elected map[kafka.TopicPartition]bool // leader changed since the log bounds were last checked
}

func newCluster(client *wire.Client, survey *snapshot.Snapshot, alias string) *cluster {
	c := &cluster{
		client:  client,
		topics:  map[string]snapshot.Topic{},
		inUse:   map[string]bool{},
		changed: map[string]bool{},
		elected: map[kafka.TopicPartition]bool{},
	}
	for _, x := range survey.Clusters {
		if x.Alias != alias {
			continue
		}
		c.base = snapshot.Cluster{
			Alias:          alias,
			Bootstrap:      x.Bootstrap,
			ID:             x.ID,
			Version:        x.Version,
			TopicsComplete: x.TopicsComplete,
			GroupsComplete: x.GroupsComplete,
		}
		for _, t := range x.Topics.ValueOr(nil) {
			c.topics[t.Name] = t
		}
	}
	return c
}

func (c *cluster) identity() plan.Cluster {
	return plan.Cluster{Alias: c.base.Alias, ID: c.base.ID.ValueOr(""), Bootstrap: c.base.Bootstrap}
}

func (c *cluster) reader() fetch.Cluster {
	return fetch.Cluster{Alias: c.base.Alias, Client: c.client}
}

func (c *cluster) has(topic string) bool { return c.topics[topic].Name != "" }

func (c *cluster) topicID(name string) string { return c.topics[name].ID }

func (c *cluster) wrongCluster(id string) error {
	return &plan.Refusal{
		Code:   codes.WrongCluster,
		Reason: fmt.Sprintf("the address of %s led to cluster %s, and now leads to %s", c.base.Alias, c.base.ID.ValueOr(""), id),
		Fix:    "correct the address; nothing is written until then",
	}
}

// readTopics refreshes the topic metadata and reports whether a topic was created, deleted, recreated or given more partitions. It fails if
// the cluster id has changed.
func (c *cluster) readTopics(ctx context.Context, now time.Time) (changed bool, err error) {
	names := slices.AppendSeq([]string{}, maps.Keys(c.inUse))
	if now.Sub(c.listed) >= listTopicsEvery {
		names = nil
	}
	md, err := c.client.Metadata(ctx, names)
	if other, ok := errors.AsType[*wire.OtherClusterError](err); ok {
		return false, c.wrongCluster(other.ID)
	}
	if err != nil {
		return false, err
	}
	if md.ClusterID != c.base.ID.ValueOr("") { // a proxy can change clusters without closing its connections
		return false, c.wrongCluster(md.ClusterID)
	}
	if names == nil {
		c.listed = now
		maps.DeleteFunc(c.topics, func(name string, t snapshot.Topic) bool {
			_, isListed := md.Topic(name)
			return !isListed && t.UnknownReason == nil && !c.inUse[name] // an unlisted topic may just be hidden by an ACL; topics in use are requested by name to find out
		})
	}
	for _, t := range md.Topics {
		if c.updateTopic(t) {
			changed, c.changed[t.Name] = true, true
		}
	}
	c.trackLeaders(md.Topics)
	return changed, nil
}

func (c *cluster) updateTopic(t wire.Topic) (changed bool) {
	was, isKnown := c.topics[t.Name]
	if wire.ErrorCodeOf(t.Err) == kafka.UnknownTopicOrPartition {
		delete(c.topics, t.Name)
		delete(c.inUse, t.Name)
		return isKnown
	}
	if isKnown && was.ID == t.ID && len(was.Partitions) == len(t.Partitions) && (was.UnknownReason == nil) == (t.Err == nil) {
		return false
	}
	now := snapshot.Topic{Name: t.Name, ID: t.ID, Internal: t.Internal}
	if t.Err != nil {
		now.UnknownReason = &snapshot.UnknownReason{Code: snapshot.ReasonFailed, Why: t.Err.Error()}
	}
	for _, p := range t.Partitions {
		now.Partitions = append(now.Partitions, snapshot.Partition{ID: p.ID, Leader: p.Leader})
	}
	c.topics[t.Name] = now
	return true
}

func (c *cluster) snapshotWith(groups []snapshot.Group) snapshot.Cluster {
	topics := make([]snapshot.Topic, 0, len(c.topics))
	for _, name := range slices.Sorted(maps.Keys(c.topics)) {
		topics = append(topics, c.topics[name])
	}
	out := c.base
	out.Topics, out.Groups = snapshot.KnownFact(topics), snapshot.KnownFact(groups)
	return out
}
