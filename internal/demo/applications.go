package demo

import (
	"context"
	"fmt"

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
	request := kmsg.OffsetFetchRequest{Version: 7, Group: id}
	response, err := request.RequestWith(ctx, c.client)
	if err == nil {
		err = kerr.ErrorForCode(response.ErrorCode)
	}
	if err != nil {
		return fmt.Errorf("demo: offsets of group %s: %w", id, err)
	}
	g := &group{offsets: map[string]map[int32]int64{}, protocol: "consumer"}
	for _, t := range response.Topics {
		for _, x := range t.Partitions {
			g.set(t.Topic, x.Partition, x.Offset)
		}
	}
	if err := c.join(ctx, id, id+"-1", g); err != nil {
		return fmt.Errorf("demo: member of group %s: %w", id, err)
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
