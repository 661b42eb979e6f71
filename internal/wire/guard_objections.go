package wire

import "github.com/twmb/franz-go/pkg/kmsg"

// Each function here returns the reason for RequestGuard to block a request, or "" if there is none.

func writesWhileReadOnly(_ kmsg.Request, c guardContext) string {
	if !c.writesAllowed {
		return "it is a write request"
	}
	return ""
}

func createsTopics(r *kmsg.CreateTopicsRequest, _ guardContext) string {
	if r.Version < 1 {
		return "version 0 has no validateOnly, and would create the topics"
	}
	if !r.ValidateOnly {
		return "without validateOnly it would create the topics"
	}
	return ""
}

func autoCreatesTopics(r *kmsg.MetadataRequest, _ guardContext) string {
	if r.Version < 4 {
		return "before version 4 the broker auto-creates the requested topics"
	}
	if r.AllowAutoTopicCreation {
		return "it would auto-create the requested topics"
	}
	return ""
}

func fetchesAsReplica(r *kmsg.FetchRequest, _ guardContext) string {
	if r.ReplicaID != -1 || r.ReplicaState.ID != -1 {
		return "it would act as a replica"
	}
	return ""
}

func listsOffsetsAsReplica(r *kmsg.ListOffsetsRequest, _ guardContext) string {
	if r.ReplicaID != -1 {
		return "it would act as a replica"
	}
	return ""
}

func readsEpochAsReplica(r *kmsg.OffsetForLeaderEpochRequest, _ guardContext) string {
	if r.ReplicaID >= 0 {
		return "it would act as a replica"
	}
	return ""
}

func createsCoordinatorTopic(r *kmsg.FindCoordinatorRequest, c guardContext) string {
	// FindCoordinator makes the broker create __consumer_offsets or __share_group_state if that topic is missing.
	switch r.CoordinatorType {
	case 0:
		if !c.topicKnownToExist(offsetsTopic) && !c.writesAllowed {
			return "it would create " + offsetsTopic
		}
	case 2:
		if !c.topicKnownToExist(shareTopic) {
			return "it would create " + shareTopic
		}
	default:
		return "only group and share partition coordinators are looked up"
	}
	return ""
}

func createsShareTopic(_ *kmsg.DescribeShareGroupOffsetsRequest, c guardContext) string {
	if !c.topicKnownToExist(shareTopic) {
		return "it would create " + shareTopic
	}
	return ""
}

func raisesShareEpoch(r *kmsg.ReadShareGroupStateRequest, c guardContext) string {
	// Reject a leader epoch above the one last read: the share coordinator would store it and fence the partition leader.
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			if p.LeaderEpoch == -1 {
				continue
			}
			if e, ok := c.shareEpoch(r.GroupID, t.TopicID, p.Partition); !ok || p.LeaderEpoch < 0 || p.LeaderEpoch > e {
				return "its leader epoch was not read from the broker, and may be persisted"
			}
		}
	}
	return ""
}
