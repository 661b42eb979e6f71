package wire

import "github.com/twmb/franz-go/pkg/kmsg"

type requestRule struct {
	// The lowest version has the features that this package needs. The highest stops before incompatible changes:
	// Fetch 13 and OffsetFetch 10 identify topics only by id.
	versions   versionRange
	permission permission
}

// requestRules lists every request that this package sends, by API key. RequestGuard blocks all others.
var requestRules = map[kmsg.Key]requestRule{
	kmsg.Fetch:                     {versionRange{4, 11}, readUnless(fetchesAsReplica)},
	kmsg.ListOffsets:               {versionRange{1, 9}, readUnless(listsOffsetsAsReplica)},
	kmsg.Metadata:                  {versionRange{4, 12}, readUnless(autoCreatesTopics)}, // v4 can disable topic auto-creation
	kmsg.OffsetCommit:              {versionRange{2, 9}, offsetWrite},
	kmsg.OffsetFetch:               {versionRange{2, 9}, plainRead}, // v2 can request all topics
	kmsg.FindCoordinator:           {versionRange{0, 6}, readUnless(createsCoordinatorTopic)},
	kmsg.DescribeGroups:            {versionRange{0, 6}, plainRead},
	kmsg.ListGroups:                {versionRange{0, 5}, plainRead},
	kmsg.SASLHandshake:             {versionRange{1, 1}, plainRead},
	kmsg.ApiVersions:               {versionRange{0, 3}, plainRead},
	kmsg.CreateTopics:              {versionRange{1, 7}, readUnless(createsTopics)}, // v1 adds validateOnly
	kmsg.OffsetForLeaderEpoch:      {versionRange{2, 4}, readUnless(readsEpochAsReplica)},
	kmsg.DescribeACLs:              {versionRange{1, 3}, plainRead}, // v1 adds the pattern type
	kmsg.DescribeConfigs:           {versionRange{1, 4}, plainRead},
	kmsg.DeleteGroups:              {versionRange{0, 2}, offsetWrite},
	kmsg.OffsetDelete:              {versionRange{0, 0}, offsetWrite},
	kmsg.DescribeClientQuotas:      {versionRange{0, 1}, plainRead},
	kmsg.DescribeCluster:           {versionRange{0, 1}, plainRead},
	kmsg.DescribeProducers:         {versionRange{0, 0}, plainRead},
	kmsg.DescribeTransactions:      {versionRange{0, 0}, plainRead},
	kmsg.ConsumerGroupDescribe:     {versionRange{0, 1}, plainRead},
	kmsg.ShareGroupDescribe:        {versionRange{1, 1}, plainRead},
	kmsg.ReadShareGroupState:       {versionRange{0, 0}, readUnless(raisesShareEpoch)},
	kmsg.StreamsGroupDescribe:      {versionRange{0, 0}, plainRead},
	kmsg.DescribeShareGroupOffsets: {versionRange{0, 1}, readUnless(createsShareTopic)},
	kmsg.AlterShareGroupOffsets:    {versionRange{0, 0}, offsetWrite},
	kmsg.DeleteShareGroupOffsets:   {versionRange{0, 0}, offsetWrite},
}
