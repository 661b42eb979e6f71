package collect

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/task"
	"github.com/mm2doctor/mm2doctor/internal/wire"
)

const offsetsTopic = "__consumer_offsets"

// mayOmitGroups reports whether ListGroups may omit groups that have offsets. ACLs can cause that, and so can services without
// __consumer_offsets: Azure Event Hubs reportedly lists only groups with members.
func (cl *cluster) mayOmitGroups() bool {
	return !cl.out.GroupsComplete.ValueOr(false) || cl.topics[offsetsTopic] == nil
}

// markIncompleteIfOmitted marks the group list as incomplete if ListGroups omitted a group that has offsets. It applies only to Kafka-compatible
// services, recognised by their lack of __consumer_offsets.
func (cl *cluster) markIncompleteIfOmitted(unlisted []string, offsets map[string]wire.GroupOffsetsResult) {
	i := slices.IndexFunc(unlisted, func(id string) bool { return len(offsets[id].Offsets) > 0 })
	if i >= 0 && cl.topics[offsetsTopic] == nil {
		cl.out.GroupsComplete = snapshot.UnknownFact[bool](&snapshot.UnknownReason{
			Code:    snapshot.ReasonFailed,
			Cluster: cl.Alias,
			API:     snapshot.ListGroupsOfBrokerPrefix + "s",
			Why:     "group " + unlisted[i] + " has offsets but is not listed; this cluster may list only groups with members",
		})
	}
}

// sourceGroupIDs lists the groups of all source clusters, so that they can be requested by name on a target.
func (c *collector) sourceGroupIDs(ctx context.Context) []string {
	var out []string
	for _, cl := range c.clusters {
		if !cl.isSource || cl.contactFailed {
			continue
		}
		l, err := cl.Client.ListGroups(ctx)
		if err != nil {
			continue // readGroups reports the error later
		}
		for _, g := range l.Groups {
			out = append(out, g.ID)
		}
	}
	return out
}

type groupListing struct {
	groups wire.ListedGroups
	err    error
}

func listGroups(ctx context.Context, cl *cluster) *groupListing {
	l, err := cl.Client.ListGroups(ctx)
	return &groupListing{l, err}
}

// readGroups reads the groups that match --group or are requested by name. also holds extra IDs to request if ListGroups may omit groups.
func (c *collector) readGroups(ctx context.Context, cl *cluster, also []string) snapshot.Fact[[]snapshot.Group] {
	if cl.contactFailed {
		return snapshot.UnknownFact[[]snapshot.Group](cl.unreachableReason())
	}
	c.progress("reading groups on " + cl.Alias)
	from := cl.listed
	if cl.listed = nil; from == nil {
		from = listGroups(ctx, cl)
	}
	l, err := from.groups, from.err
	if err != nil {
		return snapshot.UnknownFact[[]snapshot.Group](unknownReason(cl.Alias, "ListGroups", "", err))
	}
	for b, e := range l.Errs {
		api := fmt.Sprint(snapshot.ListGroupsOfBrokerPrefix, " ", b)
		if b == wire.NoCoordinatorID {
			api = "ListGroups"
		}
		unknown := unknownReason(cl.Alias, api, "", e)
		cl.out.GroupsComplete = snapshot.UnknownFact[bool](unknown)
		c.recordFailedRead(unknown)
	}
	listed := make(map[string]wire.ListedGroup, len(l.Groups))
	for _, g := range l.Groups {
		if c.GroupFilter == nil || c.GroupFilter(g.ID) {
			listed[g.ID] = g
		}
	}
	ids := slices.Clone(c.NamedGroups)
	if c.FetchUnlistedGroups || cl.mayOmitGroups() {
		ids = append(ids, also...)
	}
	var unlisted []string
	for _, id := range ids {
		if _, ok := listed[id]; !ok && (c.GroupFilter == nil || c.GroupFilter(id)) {
			listed[id], unlisted = wire.ListedGroup{ID: id}, append(unlisted, id)
		}
	}
	out := make([]snapshot.Group, 0, len(l.Groups))
	refs := make([]wire.GroupIDAndType, 0, len(listed))
	var names, shares []string
	for id, g := range listed {
		refs = append(refs, wire.GroupIDAndType{ID: id, Type: g.Type})
		switch {
		case g.Type == kafka.TypeShare:
			shares = append(shares, id)
		case g.ProtocolType == "" || g.ProtocolType == "consumer" || g.Type == kafka.TypeStreams:
			names = append(names, id)
		}
	}
	for _, g := range l.Groups { // the workers' addresses are needed whichever groups are selected
		if _, isSelected := listed[g.ID]; !isSelected && g.ProtocolType == kafka.ConnectProtocol && len(listed) > 0 {
			refs = append(refs, wire.GroupIDAndType{ID: g.ID, Type: g.Type})
		}
	}
	var described map[string]wire.GroupDescription
	var wg task.Group
	wg.Go(func() { described = cl.describeGroups(ctx, refs) })
	offsets := cl.Client.FetchCommittedOffsets(ctx, names)
	wg.Wait()
	if l.Err() == nil {
		cl.markIncompleteIfOmitted(unlisted, offsets)
	}
	positions := c.readShareGroups(ctx, cl, shares)
	for _, id := range slices.Sorted(maps.Keys(listed)) {
		x := snapshotGroup(cl.Alias, id, listed[id], described[id], offsets)
		x.SharePositions = positions[id]
		out = append(out, x)
	}
	if c.GroupFilter != nil { // keep the groups that --group excludes, without details, for "did you mean" suggestions
		for _, g := range l.Groups {
			if _, ok := listed[g.ID]; !ok {
				out = append(out, snapshot.Group{
					ID:           g.ID,
					ProtocolType: g.ProtocolType,
					State:        knownIfSet(g.State),
					Type:         knownIfSet(g.Type),
					ConnectURL:   firstWorkerURL(described[g.ID]),
				})
			}
		}
	}
	slices.SortFunc(out, func(a, b snapshot.Group) int { return cmp.Compare(a.ID, b.ID) })
	return snapshot.KnownFact(out)
}

// describeGroups describes groups in up to three concurrent batches, to save round trips.
func (cl *cluster) describeGroups(ctx context.Context, refs []wire.GroupIDAndType) map[string]wire.GroupDescription {
	const leastPart, mostParts = 500, 3
	out := make(map[string]wire.GroupDescription, len(refs))
	var mu sync.Mutex
	var wg task.Group
	for part := range slices.Chunk(refs, max(leastPart, (len(refs)+mostParts-1)/mostParts)) {
		wg.Go(func() {
			described := cl.Client.DescribeGroups(ctx, part)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(out, described)
		})
	}
	wg.Wait()
	return out
}

// firstWorkerURL chooses one worker, since each answers for its whole Connect cluster.
func firstWorkerURL(d wire.GroupDescription) string {
	if len(d.WorkerURLs) == 0 {
		return ""
	}
	return slices.Min(d.WorkerURLs)
}

// knownIfSet treats an empty group state or type, which old brokers return, as unknown.
func knownIfSet[T ~string](word T) snapshot.Fact[T] {
	if word == "" {
		return snapshot.Fact[T]{}
	}
	return snapshot.KnownFact(word)
}

func snapshotGroup(alias, id string, g wire.ListedGroup, d wire.GroupDescription, offsets map[string]wire.GroupOffsetsResult) snapshot.Group {
	out := snapshot.Group{ID: id, ProtocolType: cmp.Or(d.ProtocolType, g.ProtocolType), Type: knownIfSet(cmp.Or(d.Type, g.Type))}
	switch {
	case d.Err != nil:
		out.State = snapshot.UnknownFact[kafka.GroupState](unknownReason(alias, "DescribeGroups", id, d.Err))
		out.Members = snapshot.UnknownFact[[]snapshot.Member](out.State.Reason())
	case !d.Exists:
		out.State = snapshot.AbsentFact[kafka.GroupState]()
		out.Members = snapshot.AbsentFact[[]snapshot.Member]()
	default:
		out.State = snapshot.KnownFact(d.State)
		ms := make([]snapshot.Member, 0, len(d.Members))
		for _, m := range d.Members {
			ms = append(ms, snapshot.Member{ID: m.ID, InstanceID: m.InstanceID, ClientID: m.ClientID, Host: m.Host})
		}
		slices.SortFunc(ms, func(a, b snapshot.Member) int { return cmp.Compare(a.ID, b.ID) })
		out.Members, out.ConnectURL = snapshot.KnownFact(ms), firstWorkerURL(d)
		out.Subscriptions = slices.Compact(slices.Sorted(slices.Values(d.SubscribedTopics)))
	}
	o, asked := offsets[id]
	switch {
	case !asked:
	case o.Err != nil:
		out.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](unknownReason(alias, "OffsetFetch", id, o.Err))
	default:
		cs := make([]snapshot.CommittedOffset, 0, len(o.Offsets))
		for _, x := range o.Offsets {
			if x.Err != nil {
				out.Offsets = snapshot.UnknownFact[[]snapshot.CommittedOffset](unknownReason(alias, "OffsetFetch", id, x.Err))
				return out
			}
			cs = append(cs, snapshot.CommittedOffset{
				Topic:       x.Topic,
				Partition:   x.Partition,
				Offset:      x.Offset,
				LeaderEpoch: x.Epoch,
				Metadata:    x.Metadata,
			})
		}
		out.Offsets = snapshot.KnownFact(cs)
	}
	return out
}
