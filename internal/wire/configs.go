package wire

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// ConfigEntry is one topic or broker config. Value is nil for a sensitive config. Default is true if it is not set on the topic or, for a
// broker, neither statically nor dynamically.
type ConfigEntry struct {
	Name    string
	Value   *string
	Default bool

	FromDynamicBroker bool // set for one broker or for all, while they run
	FromStaticBroker  bool
	ReadOnly          bool
}

// ConfigResult holds the settings of a topic or broker, sorted by name.
type ConfigResult struct {
	Entries []ConfigEntry
	Err     error
}

const configsPerRequest = 1000

// DescribeTopicConfigs returns the configs named by keys, or all configs if there are no keys. Every topic has an entry.
func (c *Client) DescribeTopicConfigs(ctx context.Context, topics []string, keys ...string) map[string]ConfigResult {
	out := map[string]ConfigResult{}
	topics = slices.Clone(topics)
	slices.Sort(topics)
	for part := range slices.Chunk(slices.Compact(topics), configsPerRequest) {
		left := part
		// A broker's topic metadata may lag, so topics with a retriable error are requested again.
		err := c.retry(ctx, func(try int) error {
			n := c.anyNode(try)
			got, err := c.describeConfigs(ctx, n, kmsg.ConfigResourceTypeTopic, left, keys)
			if err != nil {
				return err
			}
			var again []string
			var first error
			for _, t := range left {
				cr := got[t]
				cr.Err = withResource(cr.Err, "topic "+t)
				if ErrorCodeOf(cr.Err).Retriable() {
					again, first = append(again, t), cr.Err
				}
				out[t] = cr
			}
			left = again
			return first
		})
		if err != nil {
			for _, t := range left {
				out[t] = ConfigResult{Err: err}
			}
		}
	}
	return out
}

// DescribeOneBrokerConfigs returns the configs named by keys (all if there are no keys) of the reachable broker with the lowest id.
func (c *Client) DescribeOneBrokerConfigs(ctx context.Context, keys ...string) ConfigResult {
	var out ConfigResult
	err := c.retry(ctx, func(try int) error {
		n, err := c.brokerWithID(ctx, try)
		if err != nil {
			return err
		}
		name := strconv.Itoa(int(n.id))
		got, err := c.describeConfigs(ctx, n, kmsg.ConfigResourceTypeBroker, []string{name}, keys)
		if err != nil {
			return err
		}
		out = got[name]
		return out.Err
	})
	if err != nil {
		var e *RequestError
		if errors.As(err, &e) && e.Code.IsAuthorizationFailure() {
			denied := *e
			denied.Hint = "grant DescribeConfigs on the cluster"
			err = &denied
		}
		return ConfigResult{Err: err}
	}
	return out
}

// brokerWithID picks a broker whose id is known, because only a broker itself can describe its configs.
func (c *Client) brokerWithID(ctx context.Context, try int) (node, error) {
	ids := func() []int32 {
		c.mu.Lock()
		defer c.mu.Unlock()
		return slices.Sorted(maps.Keys(c.brokers))
	}
	known := ids()
	if len(known) == 0 {
		if _, err := c.Metadata(ctx, []string{}); err != nil {
			return node{}, err
		}
		known = ids()
	}
	n, ok := c.nodeOf(known[try%len(known)])
	if !ok {
		return node{}, c.wrapError("routing", n, errUnknownBroker)
	}
	return n, nil
}

// describeConfigs sends one DescribeConfigs request. Every name has an entry in the result; the error is for the whole request.
func (c *Client) describeConfigs(ctx context.Context, n node, kind kmsg.ConfigResourceType, names, keys []string) (map[string]ConfigResult, error) {
	const api = "DescribeConfigs"
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, name := range names {
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ResourceName = kind, name
		if len(keys) > 0 {
			r.ConfigNames = keys
		}
		req.Resources = append(req.Resources, r)
	}
	r, err := c.request(ctx, n, req)
	if err != nil {
		return nil, c.wrapError(api, n, err)
	}
	out := map[string]ConfigResult{}
	for _, res := range r.(*kmsg.DescribeConfigsResponse).Resources {
		cr := ConfigResult{Err: c.codeError(api, n, res.ErrorCode, res.ErrorMessage)}
		if cr.Err == nil {
			cr.Entries = configEntries(res.Configs, kind, keys)
		}
		out[res.ResourceName] = cr
	}
	showsTiers := kind == kmsg.ConfigResourceTypeTopic && (len(keys) == 0 || slices.Contains(keys, kafka.KeyRemoteStorage))
	for _, name := range names {
		if _, ok := out[name]; !ok {
			out[name] = ConfigResult{Err: c.wrapError(api, n, missingEntryError(name))}
		}
		if showsTiers {
			c.tiers.noteConfig(name, out[name])
		}
	}
	return out, nil
}

func configEntries(cs []kmsg.DescribeConfigsResponseResourceConfig, kind kmsg.ConfigResourceType, keys []string) []ConfigEntry {
	out := make([]ConfigEntry, 0, len(cs))
	for _, e := range cs {
		if len(keys) > 0 && !slices.Contains(keys, e.Name) {
			continue
		}
		def := e.Source != kmsg.ConfigSourceDynamicTopicConfig
		if kind == kmsg.ConfigResourceTypeBroker {
			def = e.Source == kmsg.ConfigSourceDefaultConfig
		}
		out = append(out, ConfigEntry{
			Name:              e.Name,
			Value:             e.Value,
			Default:           def,
			FromDynamicBroker: e.Source == kmsg.ConfigSourceDynamicBrokerConfig || e.Source == kmsg.ConfigSourceDynamicDefaultBrokerConfig,
			FromStaticBroker:  e.Source == kmsg.ConfigSourceStaticBrokerConfig,
			ReadOnly:          e.ReadOnly,
		})
	}
	slices.SortFunc(out, func(a, b ConfigEntry) int { return strings.Compare(a.Name, b.Name) })
	return out
}
