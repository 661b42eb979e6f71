package wire

import (
	"context"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// NewTopic describes a topic for ValidateNewTopic. A count of -1 means the brokers' default (KIP-464, 2.4).
type NewTopic struct {
	Name              string
	Partitions        int32
	ReplicationFactor int16
	Settings          map[string]string
}

// ValidateNewTopic asks whether the cluster would create a topic, and creates nothing (validateOnly, KIP-108). A refusal
// is a *RequestError with the broker's code and message.
func (c *Client) ValidateNewTopic(ctx context.Context, t NewTopic) error {
	const api = "CreateTopics"
	topic := kmsg.CreateTopicsRequestTopic{Topic: t.Name, NumPartitions: t.Partitions, ReplicationFactor: t.ReplicationFactor}
	for _, key := range slices.Sorted(maps.Keys(t.Settings)) {
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: new(t.Settings[key])})
	}
	req := kmsg.NewPtrCreateTopicsRequest()
	req.ValidateOnly, req.Topics = true, []kmsg.CreateTopicsRequestTopic{topic}
	return c.retry(ctx, func(try int) error {
		n, err := c.controller(ctx, c.anyNode(try))
		if err != nil {
			return err
		}
		r, err := c.request(ctx, n, req)
		if err != nil {
			return c.wrapError(api, n, err)
		}
		for _, answer := range r.(*kmsg.CreateTopicsResponse).Topics {
			if answer.Topic == t.Name {
				return c.codeError(api, n, answer.ErrorCode, answer.ErrorMessage)
			}
		}
		return c.wrapError(api, n, missingEntryError("topic "+t.Name))
	})
}

// controller asks n for the broker that takes requests for the controller. With ZooKeeper, no other does.
func (c *Client) controller(ctx context.Context, n node) (node, error) {
	r, err := c.request(ctx, n, &kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{}})
	if err != nil {
		return n, c.wrapError("Metadata", n, err)
	}
	if controller, isKnown := c.nodeOf(r.(*kmsg.MetadataResponse).ControllerID); isKnown {
		return controller, nil
	}
	return n, nil
}
