package demo

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Side names one of the two clusters of a pair.
type Side int

const (
	Source Side = iota
	Target
)

// StartConsumer adds a member to a group that has none. It is assigned the partitions in which the group has offsets, and commits nothing.
func (p *ClusterPair) StartConsumer(ctx context.Context, side Side, id string) error {
	c := p.clusters[side]
	g, err := c.readGroup(ctx, id)
	if err != nil {
		return err
	}
	if err := c.join(ctx, id, id+"-1", g); err != nil {
		return fmt.Errorf("demo: member of group %s: %w", id, err)
	}
	return nil
}

func (c *cluster) readGroup(ctx context.Context, id string) (*group, error) {
	request := kmsg.OffsetFetchRequest{Version: 7, Group: id}
	response, err := request.RequestWith(ctx, c.client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return nil, fmt.Errorf("demo: offsets of group %s: %w", id, err)
	}
	g := &group{offsets: map[string]map[int32]int64{}, protocol: "consumer"}
	for _, t := range response.Topics {
		for _, x := range t.Partitions {
			g.set(t.Topic, x.Partition, x.Offset)
		}
	}
	return g, nil
}

// ResumeConsumer is like StartConsumer, but the member also consumes the last of its partitions in which it has a lag.
func (p *ClusterPair) ResumeConsumer(ctx context.Context, side Side, id string) error {
	c := p.clusters[side]
	g, err := c.readGroup(ctx, id)
	if err = cmp.Or(err, p.StartConsumer(ctx, side, id)); err != nil {
		return err
	}
	for _, topic := range slices.Backward(slices.Sorted(maps.Keys(g.offsets))) {
		for _, partition := range slices.Backward(slices.Sorted(maps.Keys(g.offsets[topic]))) {
			if end := c.PartitionInfo(topic, partition).HighWatermark; g.offsets[topic][partition] < end {
				member, _ := c.memberships.Load(id)
				return c.client.commitAs(ctx, member.(*kmsg.JoinGroupResponse), id, topic, partition, end)
			}
		}
	}
	return nil
}

// StopConsumers makes all members leave a group.
func (p *ClusterPair) StopConsumers(ctx context.Context, side Side, id string) error {
	if err := p.clusters[side].leave(ctx, id); err != nil {
		return fmt.Errorf("demo: stopping the members of group %s: %w", id, err)
	}
	return nil
}

// addProducerTopics prepares the target for a cutover: it gets the topics that producers will write there.
func addProducerTopics(w *simulation) error {
	for name, source := range w.source.topics {
		if w.target.topics[w.capture.TargetTopicOf(name)] == nil || name == heartbeatsTopic {
			continue
		}
		t := &topic{configs: source.configs}
		for range source.partitions {
			t.partitions = append(t.partitions, &partition{})
		}
		w.target.topics[name] = t
	}
	return nil
}
