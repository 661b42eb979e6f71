package wire

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	offsetsTopic = "__consumer_offsets"
	shareTopic   = "__share_group_state"
)

// RequestGuard lets Client send only allowlisted requests, judged by API key and field values. The zero value is read-only.
type RequestGuard struct{ write bool }

// ReadOnlyGuard returns a RequestGuard that allows only requests that cannot change broker state.
func ReadOnlyGuard() RequestGuard { return RequestGuard{} }

// AllowOffsetWritesGuard returns a RequestGuard that also allows committing and deleting offsets, deleting empty groups, and a FindCoordinator
// that may create __consumer_offsets. It is only for the commands that set offsets.
func AllowOffsetWritesGuard() RequestGuard { return RequestGuard{write: true} }

type BlockedRequestError struct {
	API, Reason   string
	WritesAllowed bool // the client was allowed to write offsets
}

func (r *BlockedRequestError) Error() string {
	if r.WritesAllowed {
		return fmt.Sprintf("%s was not sent: %s; this connection only reads, and writes only committed offsets", r.API, r.Reason)
	}
	return fmt.Sprintf("%s was not sent: %s; this connection is read-only", r.API, r.Reason)
}

func isWriteRequest(req kmsg.Request) bool {
	switch req.(type) {
	case *kmsg.OffsetCommitRequest, *kmsg.OffsetDeleteRequest, *kmsg.DeleteGroupsRequest,
		*kmsg.AlterShareGroupOffsetsRequest, *kmsg.DeleteShareGroupOffsetsRequest:
		return true
	}
	return false
}

// clusterState is what RequestGuard must know about the cluster to decide whether a request could change it.
type clusterState interface {
	topicKnownToExist(internalTopic string) bool // guards against requests that would auto-create the topic
	shareEpoch(group string, topic [16]byte, partition int32) (int32, bool)
}

func (g RequestGuard) check(req kmsg.Request, c clusterState) error {
	no := func(why string) error {
		return &BlockedRequestError{API: kmsg.NameForKey(req.Key()), Reason: why, WritesAllowed: g.write}
	}
	if isWriteRequest(req) {
		if g.write {
			return nil
		}
		return no("it is a write request")
	}
	switch r := req.(type) {
	case *kmsg.ApiVersionsRequest, *kmsg.SASLHandshakeRequest,
		*kmsg.ListGroupsRequest, *kmsg.DescribeGroupsRequest, *kmsg.ConsumerGroupDescribeRequest, *kmsg.ShareGroupDescribeRequest,
		*kmsg.StreamsGroupDescribeRequest, *kmsg.OffsetFetchRequest, *kmsg.DescribeConfigsRequest, *kmsg.DescribeACLsRequest,
		*kmsg.DescribeClusterRequest, *kmsg.DescribeProducersRequest,
		*kmsg.DescribeClientQuotasRequest, *kmsg.DescribeTransactionsRequest:
		return nil
	case *kmsg.CreateTopicsRequest:
		if r.Version < 1 {
			return no("version 0 has no validateOnly, and would create the topics")
		}
		if !r.ValidateOnly {
			return no("without validateOnly it would create the topics")
		}
		return nil
	case *kmsg.MetadataRequest:
		if r.Version < 4 {
			return no("before version 4 the broker auto-creates the requested topics")
		}
		if r.AllowAutoTopicCreation {
			return no("it would auto-create the requested topics")
		}
		return nil
	case *kmsg.FetchRequest:
		if r.ReplicaID != -1 || r.ReplicaState.ID != -1 {
			return no("it would act as a replica")
		}
		return nil
	case *kmsg.ListOffsetsRequest:
		if r.ReplicaID != -1 {
			return no("it would act as a replica")
		}
		return nil
	case *kmsg.OffsetForLeaderEpochRequest:
		if r.ReplicaID >= 0 {
			return no("it would act as a replica")
		}
		return nil
	case *kmsg.FindCoordinatorRequest:
		// FindCoordinator makes the broker create __consumer_offsets or __share_group_state if that topic is missing.
		switch r.CoordinatorType {
		case 0:
			if !c.topicKnownToExist(offsetsTopic) && !g.write {
				return no("it would create " + offsetsTopic)
			}
		case 2:
			if !c.topicKnownToExist(shareTopic) {
				return no("it would create " + shareTopic)
			}
		default:
			return no("only group and share partition coordinators are looked up")
		}
		return nil
	case *kmsg.DescribeShareGroupOffsetsRequest:
		if !c.topicKnownToExist(shareTopic) {
			return no("it would create " + shareTopic)
		}
		return nil
	case *kmsg.ReadShareGroupStateRequest:
		// Reject a leader epoch above the one last read: the share coordinator would store it and fence the partition leader.
		for _, t := range r.Topics {
			for _, p := range t.Partitions {
				if p.LeaderEpoch == -1 {
					continue
				}
				if e, ok := c.shareEpoch(r.GroupID, t.TopicID, p.Partition); !ok || p.LeaderEpoch < 0 || p.LeaderEpoch > e {
					return no("its leader epoch was not read from the broker, and may be persisted")
				}
			}
		}
		return nil
	}
	return no("it is not on the list of read-only requests")
}
