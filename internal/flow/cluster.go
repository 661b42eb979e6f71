package flow

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/internal/snapshot/collected"
)

// Cluster gives access to the topics and groups of one cluster in a snapshot. A target's committed offsets are read before its
// checkpoints topic, so they cannot be newer than the checkpoints.
type Cluster struct {
	*snapshot.Cluster
	topicByName map[string]*snapshot.Topic
	groupByID   map[string]*snapshot.Group
	groups      snapshot.Fact[[]snapshot.Group]
	coverage    collected.Coverage

	brokerRelease lazy[mm2.Version]
}

func newCluster(sc *snapshot.Cluster, groups snapshot.Fact[[]snapshot.Group], coverage collected.Coverage) *Cluster {
	c := &Cluster{
		Cluster: sc, groups: groups, coverage: coverage,
		topicByName: map[string]*snapshot.Topic{}, groupByID: map[string]*snapshot.Group{},
	}
	if ts, st := sc.Topics.Get(); st == snapshot.Known {
		for j := range ts {
			c.topicByName[ts[j].Name] = &ts[j]
		}
	}
	if gs, st := groups.Get(); st == snapshot.Known {
		for j := range gs {
			c.groupByID[gs[j].ID] = &gs[j]
		}
	}
	return c
}

// forFlow returns a copy of c for use as the source or target of a flow. For a nil c it returns an empty cluster with that alias.
func (c *Cluster) forFlow(alias string) *Cluster {
	if c == nil {
		c = newCluster(&snapshot.Cluster{Alias: alias}, snapshot.Fact[[]snapshot.Group]{}, nil)
	}
	return new(*c)
}

func (c *Cluster) CommittedOffset(group, topic string, part int32) snapshot.Fact[snapshot.CommittedOffset] {
	return deref(c.lookupCommit(c.groupByID[group], topic, part))
}

func (c *Cluster) lookupCommit(g *snapshot.Group, topic string, part int32) snapshot.Fact[*snapshot.CommittedOffset] {
	if g == nil {
		return absentIfListComplete[*snapshot.CommittedOffset](c.groups, c.GroupsComplete)
	}
	switch o := FindCommit(g, topic, part); {
	case o != nil:
		return snapshot.KnownFact(o)
	case IsDeadGroupWithoutOffsets(g), g.Offsets.Absent():
		return snapshot.AbsentFact[*snapshot.CommittedOffset]()
	case g.Offsets.Unknown():
		return snapshot.UnknownFact[*snapshot.CommittedOffset](g.Offsets.Reason())
	case g.Partial != nil:
		return snapshot.UnknownFact[*snapshot.CommittedOffset](g.Partial)
	}
	// OffsetFetch silently omits topics that the principal may not describe.
	if t := c.LookupTopic(topic); t.Unknown() && t.Reason().HasCode(snapshot.ReasonDenied) {
		return snapshot.UnknownFact[*snapshot.CommittedOffset](t.Reason())
	}
	return snapshot.AbsentFact[*snapshot.CommittedOffset]()
}

func FindCommit(g *snapshot.Group, topic string, part int32) *snapshot.CommittedOffset {
	if g == nil {
		return nil
	}
	return FindPartition(g.Offsets.ValueOr(nil), topic, part, func(o *snapshot.CommittedOffset) (string, int32) { return o.Topic, o.Partition })
}

// effectiveGroup returns the group with its effective state, or absent if it does not exist. Up to version 5, DescribeGroups reports every
// non-classic group as Dead, just like a nonexistent one (KIP-848, KIP-1043). A Dead group that has committed offsets is therefore treated
// as Empty.
func effectiveGroup(g *snapshot.Group) snapshot.Fact[snapshot.Group] {
	state, told := g.State.Get()
	saidGone := told == snapshot.Absent || state == kafka.StateDead
	switch {
	case told == snapshot.Unknown:
		return snapshot.UnknownFact[snapshot.Group](g.State.Reason())
	case !saidGone:
		return snapshot.KnownFact(*g)
	case len(g.Offsets.ValueOr(nil)) > 0:
		empty := *g
		empty.State = snapshot.KnownFact(kafka.StateEmpty)
		return snapshot.KnownFact(empty)
	case g.Offsets.Reason().IsRequestFailure():
		return snapshot.UnknownFact[snapshot.Group](g.Offsets.Reason())
	}
	return snapshot.AbsentFact[snapshot.Group]()
}

// IsDeadGroupWithoutOffsets reports whether a listed group does not really exist: it is Dead or absent, and has no
// committed offsets.
func IsDeadGroupWithoutOffsets(g *snapshot.Group) bool {
	return len(g.Offsets.ValueOr(nil)) == 0 && effectiveGroup(g).Absent()
}

// absentIfListComplete returns the result for a topic or group that is not in list: absent if the list is complete, unknown otherwise.
func absentIfListComplete[T, L any](list snapshot.Fact[L], complete snapshot.Fact[bool]) snapshot.Fact[T] {
	if !list.Known() {
		return snapshot.UnknownFact[T](list.Reason())
	}
	if ok, st := complete.Get(); st == snapshot.Known && ok {
		return snapshot.AbsentFact[T]()
	}
	return snapshot.UnknownFact[T](complete.Reason())
}

// LookupTopic looks up a topic. If ACLs may be hiding the topic, the result is unknown rather than absent.
func (c *Cluster) LookupTopic(topic string) snapshot.Fact[*snapshot.Topic] {
	t := c.topicByName[topic]
	switch {
	case t == nil && slices.Contains(c.AbsentTopics, topic):
		return snapshot.AbsentFact[*snapshot.Topic]()
	case t == nil && slices.Contains(c.HiddenTopics, topic):
		return snapshot.UnknownFact[*snapshot.Topic](snapshot.Undetermined(c.Alias + " does not show whether " + topic + " exists"))
	case t == nil:
		return absentIfListComplete[*snapshot.Topic](c.Topics, c.TopicsComplete)
	case t.UnknownReason != nil && len(t.Partitions) == 0:
		return snapshot.UnknownFact[*snapshot.Topic](t.UnknownReason)
	}
	return snapshot.KnownFact(t)
}

func LookupPartition(t snapshot.Fact[*snapshot.Topic], part int32) snapshot.Fact[snapshot.Partition] {
	return deref(partitionOf(t, part))
}

func partitionOf(t snapshot.Fact[*snapshot.Topic], part int32) snapshot.Fact[*snapshot.Partition] {
	top, st := t.Get()
	if st != snapshot.Known {
		return snapshot.ConvertMissingFact[*snapshot.Partition](t)
	}
	if inItsPlace := part >= 0 && int(part) < len(top.Partitions) && top.Partitions[part].ID == part; inItsPlace {
		return snapshot.KnownFact(&top.Partitions[part])
	}
	for i := range top.Partitions {
		if top.Partitions[i].ID == part {
			return snapshot.KnownFact(&top.Partitions[i])
		}
	}
	return absentUnlessPartial[*snapshot.Partition](top.Partial)
}

// absentUnlessPartial returns the result of a failed lookup in a list: absent, or unknown if the user pasted only part of the list.
func absentUnlessPartial[T any](partial *snapshot.UnknownReason) snapshot.Fact[T] {
	if partial != nil {
		return snapshot.UnknownFact[T](partial)
	}
	return snapshot.AbsentFact[T]()
}

// LookupGroup looks up a group on c. The result is absent only if the group is known not to exist.
func LookupGroup(c *Cluster, id string) snapshot.Fact[snapshot.Group] {
	g := c.groupByID[id]
	if g == nil {
		return absentIfListComplete[snapshot.Group](c.groups, c.GroupsComplete)
	}
	return effectiveGroup(g)
}

// AllSourceGroupsMayBeHidden reports whether the source's group list is empty while ACLs may be silently hiding groups from it.
func (f *Flow) AllSourceGroupsMayBeHidden() bool {
	gs, st := f.Src.groups.Get()
	return st == snapshot.Known && len(gs) == 0 && f.Src.GroupsMayBeHiddenReason() != nil
}

// GroupsMayBeHiddenReason returns the reason why ACLs may hide groups from the cluster's group list, or nil.
func (c *Cluster) GroupsMayBeHiddenReason() *snapshot.UnknownReason {
	if unknown := c.GroupsComplete.Reason(); unknown.HasCode(snapshot.ReasonDenied) {
		return unknown
	}
	return nil
}

// IsListed reports whether the cluster's topics and groups are known.
func (c *Cluster) IsListed() bool { return c.Topics.Known() && c.Groups().Known() }

// Topic returns the named topic, or nil if it is not listed.
func (c *Cluster) Topic(name string) *snapshot.Topic {
	return c.topicByName[name]
}

// Groups returns all groups visible to the principal.
func (c *Cluster) Groups() snapshot.Fact[[]snapshot.Group] {
	return c.groups
}

// Group returns the group with this ID, or nil if it is not listed.
func (c *Cluster) Group(id string) *snapshot.Group {
	return c.groupByID[id]
}

func LogEnd(p snapshot.Fact[snapshot.Partition]) snapshot.Fact[int64] {
	return p.ValueOr(snapshot.Partition{}).End
}

// MinInSyncReplicas returns how many in-sync replicas a partition needs to accept a write with acks=all. From 3.7.0 on, the broker lowers
// min.insync.replicas to the number of replicas (KAFKA-15583). ok is false if the answer is unknown.
func (c *Cluster) MinInSyncReplicas(t *snapshot.Topic, p snapshot.Partition) (needed int, ok bool) {
	needed, err := strconv.Atoi(c.setting(collected.Topic, t.Config, "min.insync.replicas").ValueOr(snapshot.ConfigEntry{}).Value)
	if err != nil || p.Replicas == 0 {
		return 0, false
	}
	v := c.BrokerRelease()
	if !v.IsZero() && v.Before(3, 7, 0) {
		return needed, true
	}
	return min(needed, p.Replicas), !v.IsZero() || needed <= p.Replicas || p.ISR < p.Replicas
}

// IsBelowMinISR reports whether a partition has too few in-sync replicas for a write with acks=all. One without a leader
// has another fault.
func (c *Cluster) IsBelowMinISR(t *snapshot.Topic, p snapshot.Partition) bool {
	needed, isKnown := c.MinInSyncReplicas(t, p)
	return isKnown && t.Partial == nil && p.Leader >= 0 && p.ISR < needed
}

// BrokerRelease returns the oldest release that fits the brokers' API versions, or the zero Version if it is unknown.
func (c *Cluster) BrokerRelease() mm2.Version {
	return *c.brokerRelease.get(func() mm2.Version {
		oldest, _, _ := strings.Cut(c.Version.ValueOr(""), " ")
		v, _ := mm2.ParseVersion(oldest + ".0")
		return v
	})
}
