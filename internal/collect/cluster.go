package collect

import (
	"context"
	"errors"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

// connectAndReadMetadata connects to a cluster and reads its metadata, its version and the principal's cluster permissions.
func (c *collector) connectAndReadMetadata(ctx context.Context, cl *cluster) {
	fail := func(ct *snapshot.ConnectionFailure) {
		cl.out.ConnectionFailure = ct
		cl.contactFailed = true
		unknown := cl.unreachableReason()
		cl.out.ID, cl.out.Topics, cl.out.Groups = snapshot.UnknownFact[string](unknown), snapshot.UnknownFact[[]snapshot.Topic](unknown), snapshot.UnknownFact[[]snapshot.Group](unknown)
	}
	if cl.Client.IsLost() {
		fail(cl.ConnectFailure)
		return
	}
	c.progress("connecting to " + cl.Alias)
	if err := cl.Client.Connect(ctx); err != nil {
		if ce, ok := errors.AsType[*wire.InitialConnectionError](err); ok {
			fail(&snapshot.ConnectionFailure{
				Code: ce.Code, Summary: ce.Summary, Why: ce.Cause, Advice: ce.Fix, Listener: ce.ProbeResult,
				ProtocolKey: ce.ProtocolKey, Protocol: ce.Protocol, IsOtherService: ce.IsOtherService,
			})
			return
		}
		fail(&snapshot.ConnectionFailure{
			Code:    int(codes.ClusterUnreachable),
			Summary: "connecting to " + cl.Alias,
			Why:     err.Error(),
			Advice:  "check the address and the network",
		})
		return
	}
	cl.readMetadata(ctx, c)
	var wg task.Group
	defer wg.Wait()
	wg.Go(func() { cl.lookUpUnlisted(ctx, c.internalTopics(cl)) })
	if cl.isTarget { // prefetch ListGroups, since the target's groups are the first thing that a snapshot reads
		wg.Go(func() { cl.listed = listGroups(ctx, cl) })
	}
	cl.out.Version = snapshot.KnownFact(cl.Client.InferBrokerVersion())
	if cl.out.Version.ValueOr("") == "" {
		cl.out.Version = snapshot.UnknownFact[string](&snapshot.UnknownReason{
			Code:    snapshot.ReasonUnrecognized,
			Cluster: cl.Alias,
			API:     "ApiVersions",
			Why:     "the supported APIs do not match any known release",
		})
	}
	c.explanatory(ctx, "the permissions on "+cl.Alias, cl.readClusterOperations)
}

// readClusterOperations reads what the principal may do with the cluster, which shows whether ListGroups lists every group.
func (cl *cluster) readClusterOperations(ctx context.Context) {
	ops, known, err := cl.Client.AuthorizedClusterOperations(ctx)
	if known {
		cl.clusterOperations = &ops
	}
	switch {
	case err != nil:
		cl.out.GroupsComplete = snapshot.UnknownFact[bool](unknownReason(cl.Alias, "DescribeCluster", "", err))
	case !known:
		cl.out.GroupsComplete = snapshot.UnknownFact[bool](&snapshot.UnknownReason{
			Code:    snapshot.ReasonUnsupported,
			Cluster: cl.Alias,
			API:     "DescribeCluster",
			Why: "the broker does not report whether all " +
				"groups are visible",
		})
	case ops.Has(wire.ACLOperationDescribe):
		cl.out.GroupsComplete = snapshot.KnownFact(true)
	default:
		cl.out.GroupsComplete = snapshot.UnknownFact[bool](&snapshot.UnknownReason{
			Code:    snapshot.ReasonDenied,
			Cluster: cl.Alias,
			API:     "ListGroups cluster",
			Why: "without Describe on the cluster, " +
				"groups are silently omitted from the list",
		})
	}
}

// internalTopics returns the names of MirrorMaker 2's internal topics to look for on cl: each flow's offset-syncs,
// checkpoints and heartbeats topics, and the Connect worker's topics if cl holds them.
func (c *collector) internalTopics(cl *cluster) []string {
	var out []string
	for i := range c.Flows {
		f := &c.Flows[i]
		out = append(out, f.SyncsTopic, f.CheckpointsTopic, f.HeartbeatsTopic, mm2.OffsetSyncsTopic(f.Source, f.Policy.InternalSeparator), mm2.OffsetSyncsTopic(f.Target, f.Policy.InternalSeparator))
		if c.workerCluster(f) == cl {
			out = append(out, f.StorageTopics()...)
		}
	}
	return out
}

// lookUpUnlisted sends one Metadata request for those of the named topics that were missing from the cluster's full
// topic list. It records which of them do not exist and which are hidden by an ACL.
func (cl *cluster) lookUpUnlisted(ctx context.Context, names []string) {
	names = slices.DeleteFunc(names, func(n string) bool { return cl.topics[n] != nil })
	if len(names) == 0 {
		return
	}
	md, err := cl.Client.Metadata(ctx, names)
	if err != nil {
		return // harmless: topicState repeats the request when a topic is needed, and reports any error
	}
	cl.absent = map[string]bool{}
	for i := range md.Topics {
		cl.absent[md.Topics[i].Name] = wire.ErrorCodeOf(md.Topics[i].Err) == kafka.UnknownTopicOrPartition
		cl.addTopic(&md.Topics[i])
	}
}

func (cl *cluster) readMetadata(ctx context.Context, c *collector) {
	md, err := cl.Client.Metadata(ctx, nil)
	if err != nil {
		unknown := unknownReason(cl.Alias, "Metadata", "", err)
		if len(cl.topics) > 0 { // keep the previous list, and record that it may be incomplete
			c.recordFailedRead(unknown)
			return
		}
		cl.out.Topics = snapshot.UnknownFact[[]snapshot.Topic](unknown)
		if cl.out.ID.IsZero() {
			cl.out.ID = snapshot.UnknownFact[string](unknown)
		}
		return
	}
	cl.out.ID = snapshot.KnownFact(md.ClusterID)
	var bs []snapshot.Broker
	for _, b := range md.Brokers {
		bs = append(bs, snapshot.Broker{ID: b.ID, Host: b.Host, Port: b.Port, Rack: b.Rack})
	}
	cl.out.Brokers, cl.out.OfflineBrokers = snapshot.KnownFact(bs), offlineBrokers(md)
	seen := map[string]bool{}
	for i := range md.Topics {
		cl.addTopic(&md.Topics[i])
		seen[md.Topics[i].Name] = true
	}
	for n := range cl.topics {
		if !seen[n] {
			delete(cl.topics, n)
		}
	}
}

func (cl *cluster) addTopic(t *wire.Topic) {
	if isNoSuchTopic(t.Err) {
		return
	}
	out := &snapshot.Topic{Name: t.Name, ID: t.ID, Internal: t.Internal}
	if t.Err != nil {
		out.UnknownReason = unknownReason(cl.Alias, "Metadata", t.Name, t.Err)
	}
	out.Partitions = slices.Grow(out.Partitions, len(t.Partitions))
	for _, p := range t.Partitions {
		epoch := snapshot.KnownFact(p.Epoch)
		if p.Epoch < 0 {
			epoch = snapshot.UnknownFact[int32](&snapshot.UnknownReason{
				Code:    snapshot.ReasonUnsupported,
				Cluster: cl.Alias,
				API:     "Metadata",
				Why:     "the broker does not report the leader epoch",
			})
		}
		out.Partitions = append(out.Partitions, snapshot.Partition{
			ID:          p.ID,
			Leader:      p.Leader,
			Replicas:    len(p.Replicas),
			ISR:         len(p.ISR),
			LeaderEpoch: epoch,
		})
	}
	cl.topics[t.Name] = out
}

// lookUpNeeded requests metadata by name for needed topics that are not listed. An ACL hides a topic from the full list silently, but a
// request by name returns TOPIC_AUTHORIZATION_FAILED.
func (cl *cluster) lookUpNeeded(ctx context.Context, names []string) {
	missing := lists.Filter(names, func(n string) bool { return cl.topics[n] == nil })
	cl.out.TopicsComplete = snapshot.KnownFact(true)
	if len(missing) == 0 {
		return
	}
	md, err := cl.Client.Metadata(ctx, missing)
	if err != nil {
		cl.out.TopicsComplete = snapshot.UnknownFact[bool](unknownReason(cl.Alias, "Metadata", missing[0], err))
		return
	}
	for i := range md.Topics {
		cl.addTopic(&md.Topics[i])
	}
}
