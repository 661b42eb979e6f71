package wire

import (
	"context"
	"net/url"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
)

// GroupIDAndType is a group id and its type from ListGroups. If Type is empty, DescribeGroups detects it.
type GroupIDAndType struct {
	ID   string
	Type kafka.GroupType
}

// GroupMember is one member of a group. InstanceID is empty without static membership.
type GroupMember struct{ ID, InstanceID, ClientID, Host string }

// GroupDescription is the state of one group. A group that does not exist has Exists false, State Dead and no error.
type GroupDescription struct {
	Exists       bool
	State        kafka.GroupState
	Type         kafka.GroupType // empty when the group does not exist
	ProtocolType string
	Members      []GroupMember
	// SubscribedTopics are those that the members subscribe to or are assigned, in any order and maybe repeated.
	SubscribedTopics []string
	// WorkerURLs are the REST addresses that the members of a Connect cluster's group advertise.
	WorkerURLs []string
	// ConfigOffset is how far those members had read their config topic at the last rebalance, or 0 if that is unknown.
	ConfigOffset int64
	Err          error
}

var deadGroup = GroupDescription{State: kafka.StateDead}

// DescribeGroups describes each group with the API for its group type. Every requested group has an entry.
//
// A group of unknown type is tried as classic first. The classic API reports groups of other types as Dead (up to version 5) or not found,
// so a group counts as absent only after all types were tried.
func (c *Client) DescribeGroups(ctx context.Context, groups []GroupIDAndType) map[string]GroupDescription {
	out := make(map[string]GroupDescription, len(groups))
	byType := map[kafka.GroupType][]string{}
	open := map[string]bool{}
	for _, g := range groups {
		if _, twice := out[g.ID]; twice {
			continue
		}
		out[g.ID] = deadGroup
		t := g.Type
		switch t {
		case kafka.TypeClassic, kafka.TypeConsumer, kafka.TypeShare, kafka.TypeStreams:
		default:
			t, open[g.ID] = kafka.TypeClassic, true
		}
		byType[t] = append(byType[t], g.ID)
	}
	for _, t := range []kafka.GroupType{kafka.TypeClassic, kafka.TypeConsumer, kafka.TypeShare, kafka.TypeStreams} {
		ids := byType[t]
		if t != kafka.TypeClassic {
			for id := range open {
				// Try type t if the group was not found yet. Also try it if the group was described as active but
				// without members, which is impossible for a classic group.
				if r := out[id]; id != "" && r.Err == nil && (!r.Exists || r.State.Active() && len(r.Members) == 0) {
					ids = append(ids, id)
				}
			}
			slices.Sort(ids)
		}
		for id, r := range c.describeAs(ctx, t, ids, open) {
			if r.Exists || !out[id].Exists {
				out[id] = r
			}
		}
	}
	return out
}

// describeAs describes the groups with the API for group type t. If the broker lacks that API, those whose type is only a guess are
// reported as nonexistent. The others were listed, so their state is unknown.
func (c *Client) describeAs(ctx context.Context, t kafka.GroupType, ids []string, isGuess map[string]bool) map[string]GroupDescription {
	out := make(map[string]GroupDescription, len(ids))
	var mu sync.Mutex
	d := describers[t]
	failed := c.sendToCoordinators(ctx, ids, groupsPerRequest, func(ctx context.Context, n node, part []string) map[string]error {
		r, err := c.request(ctx, n, d.request(part))
		if err != nil {
			return failAll(part, c.wrapError(d.api, n, err))
		}
		bad, done := map[string]error{}, map[string]bool{}
		mu.Lock()
		defer mu.Unlock()
		d.entries(r, func(id string, code int16, text *string, res GroupDescription) {
			// Kafka 3.9 may return a group several times, once per coordinator shard. A successful entry overrides GROUP_ID_NOT_FOUND.
			if done[id] && out[id].Exists {
				return
			}
			delete(bad, id)
			done[id] = true
			switch {
			case code == 0:
				res.Exists = res.State != kafka.StateDead
				if res.Type = t; !res.Exists {
					res = deadGroup
				}
				out[id] = res
			case kafka.ErrorCode(code) == kafka.GroupIDNotFound:
				out[id] = deadGroup
			// With default settings, Kafka 3.9 advertises ConsumerGroupDescribe but rejects it for every group.
			case kafka.ErrorCode(code) == kafka.UnsupportedVersion && t != kafka.TypeClassic:
				out[id] = deadGroup
			default:
				bad[id] = c.codeError(d.api, n, code, text)
			}
		})
		for _, id := range part {
			if !done[id] {
				bad[id] = c.wrapError(d.api, n, missingEntryError("group "+id))
			}
		}
		return bad
	})
	for id, err := range failed {
		switch {
		case err == errGroupDoesNotExist:
			out[id] = deadGroup
		case t != kafka.TypeClassic && ErrorCodeOf(err) == kafka.UnsupportedVersion && isGuess[id]:
			out[id] = deadGroup
		default:
			out[id] = GroupDescription{State: kafka.StateUnknown, Err: c.groupError(err, id)}
		}
	}
	return out
}

type describer struct {
	api     string
	request func(ids []string) kmsg.Request
	entries func(r kmsg.Response, each func(id string, code int16, text *string, res GroupDescription))
}

var describers = map[kafka.GroupType]describer{
	kafka.TypeClassic: {"DescribeGroups", func(ids []string) kmsg.Request {
		return &kmsg.DescribeGroupsRequest{Groups: ids}
	}, func(r kmsg.Response, each func(string, int16, *string, GroupDescription)) {
		for _, g := range r.(*kmsg.DescribeGroupsResponse).Groups {
			res := GroupDescription{State: kafka.GroupState(g.State), ProtocolType: g.ProtocolType}
			for _, m := range g.Members {
				res.Members = append(res.Members, GroupMember{m.MemberID, stringOrEmpty(m.InstanceID), m.ClientID, m.ClientHost})
				if g.ProtocolType == "consumer" {
					res.SubscribedTopics = append(res.SubscribedTopics, subscribedTopics(m.ProtocolMetadata)...)
				} else if address, offset := readWorker(m.ProtocolMetadata); address != "" && g.ProtocolType == kafka.ConnectProtocol {
					res.WorkerURLs, res.ConfigOffset = append(res.WorkerURLs, address), max(res.ConfigOffset, offset)
				}
			}
			each(g.Group, g.ErrorCode, g.ErrorMessage, res)
		}
	}},
	kafka.TypeConsumer: {"ConsumerGroupDescribe", func(ids []string) kmsg.Request {
		return &kmsg.ConsumerGroupDescribeRequest{Groups: ids}
	}, func(r kmsg.Response, each func(string, int16, *string, GroupDescription)) {
		for _, g := range r.(*kmsg.ConsumerGroupDescribeResponse).Groups {
			res := GroupDescription{State: kafka.GroupState(g.State), ProtocolType: "consumer"}
			for _, m := range g.Members {
				res.Members = append(res.Members, GroupMember{m.MemberID, stringOrEmpty(m.InstanceID), m.ClientID, m.ClientHost})
				res.SubscribedTopics = append(res.SubscribedTopics, m.SubscribedTopics...)
				for _, assigned := range m.Assignment.TopicPartitions { // the broker resolves a pattern (KIP-848)
					res.SubscribedTopics = append(res.SubscribedTopics, assigned.Topic)
				}
			}
			each(g.Group, g.ErrorCode, g.ErrorMessage, res)
		}
	}},
	kafka.TypeShare: {"ShareGroupDescribe", func(ids []string) kmsg.Request {
		return &kmsg.ShareGroupDescribeRequest{GroupIDs: ids}
	}, func(r kmsg.Response, each func(string, int16, *string, GroupDescription)) {
		for _, g := range r.(*kmsg.ShareGroupDescribeResponse).Groups {
			res := GroupDescription{State: kafka.GroupState(g.GroupState), ProtocolType: "share"}
			for _, m := range g.Members {
				res.Members = append(res.Members, GroupMember{m.MemberID, "", m.ClientID, m.ClientHost})
			}
			each(g.GroupID, g.ErrorCode, g.ErrorMessage, res)
		}
	}},
	kafka.TypeStreams: {"StreamsGroupDescribe", func(ids []string) kmsg.Request {
		return &kmsg.StreamsGroupDescribeRequest{Groups: ids}
	}, func(r kmsg.Response, each func(string, int16, *string, GroupDescription)) {
		for _, g := range r.(*kmsg.StreamsGroupDescribeResponse).Groups {
			res := GroupDescription{State: kafka.GroupState(g.State), ProtocolType: "streams"}
			for _, m := range g.Members {
				res.Members = append(res.Members, GroupMember{m.MemberID, stringOrEmpty(m.InstanceID), m.ClientID, m.ClientHost})
			}
			each(g.Group, g.ErrorCode, g.ErrorMessage, res)
		}
	}},
}

// subscribedTopics reads the topics from a classic member's subscription. Clients disagree about the later fields, so
// an error there does not matter. While the group rebalances, the broker returns no subscription.
func subscribedTopics(metadata []byte) []string {
	var subscription kmsg.ConsumerMemberMetadata
	_ = subscription.ReadFrom(metadata)
	return slices.DeleteFunc(subscription.Topics, func(topic string) bool { return topic == "" })
}

func stringOrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// readWorker reads the URL and the config offset with which a Connect worker's metadata begins, in every version of that protocol
// (KIP-415). It returns only scheme, host and port, or "" for a worker without a REST server.
func readWorker(metadata []byte) (advertised string, configOffset int64) {
	var worker kmsg.ConnectMemberMetadata
	_ = worker.ReadFrom(metadata) // the later fields do not matter
	address, err := url.Parse(worker.URL)
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" {
		return "", 0
	}
	return address.Scheme + "://" + address.Host, worker.ConfigOffset
}
