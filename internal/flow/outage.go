package flow

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Outage describes a cluster that still answers, but has lost more brokers than it can make up for.
//
// It has two forms. If the controllers have lost their quorum, the metadata goes on naming dead brokers as leaders, and
// reads fail. Otherwise the dead brokers are no longer listed, and partitions lack a leader or in-sync replicas.
type Outage struct {
	Brokers, Answering int
	Silent             []snapshot.Broker // listed by the cluster, but they do not answer

	UnreadablePartitions int      // their leader is silent, or they have none
	UnwritablePartitions int      // others that are known to be below min.insync.replicas
	UnreadGroups         []string // their committed offsets could not be read
}

// OutageOf returns nil unless a cluster is partly down. One fenced broker is no outage: in a rolling restart, any topic with
// a single replica loses its leader. A leaderless partition that a flow needs has a finding of its own.
func (model *Model) OutageOf(c *Cluster) *Outage {
	listed, isKnown := c.Brokers.Value()
	if !isKnown || c.ConnectionFailure != nil || model.IsFromPaste() {
		return nil
	}
	o := &Outage{Brokers: c.BrokerCount()}
	for _, b := range listed {
		if model.isSilent(c, b.ID) {
			o.Silent = append(o.Silent, b)
		}
	}
	o.Answering = len(listed) - len(o.Silent)
	if hasLostSeveral := len(c.OfflineBrokers) > 1; len(o.Silent) == 0 && !hasLostSeveral || o.Answering == 0 {
		return nil
	}

	o.countPartitions(c)
	if o.UnreadablePartitions+o.UnwritablePartitions == 0 {
		return nil
	}
	for _, g := range c.Groups().OrZero() {
		if reason := g.Offsets.Reason(); isUnanswered(reason) || reason.HasCode(snapshot.ReasonNoCoordinator) {
			o.UnreadGroups = append(o.UnreadGroups, g.ID)
		}
	}
	return o
}

// HidesData reports whether a part of the cluster cannot be read. o may be nil.
func (o *Outage) HidesData() bool { return o != nil && o.UnreadablePartitions > 0 }

// Headline returns a text such as "a is partly down: 1 of its 3 brokers answers".
func (o *Outage) Headline(alias string) string {
	verb := "answer"
	if o.Answering == 1 {
		verb = "answers"
	}
	return fmt.Sprintf("%s is partly down: %d of its %d brokers %s", alias, o.Answering, o.Brokers, verb)
}

func (o *Outage) countPartitions(c *Cluster) {
	for _, t := range c.Topics.OrZero() {
		for _, p := range t.Partitions {
			o.Brokers = max(o.Brokers, p.Replicas) // snapshots of earlier releases do not have the offline brokers
			isLeader := func(b snapshot.Broker) bool { return b.ID == p.Leader }
			switch {
			case p.Leader < 0, slices.ContainsFunc(o.Silent, isLeader):
				o.UnreadablePartitions++
			case c.IsBelowMinISR(&t, p):
				o.UnwritablePartitions++
			}
		}
	}
}

// isSilent reports whether a broker has failed ListGroups, the one request that every broker gets, and none of the
// partitions that it leads could be read either.
func (model *Model) isSilent(c *Cluster, broker int32) bool {
	api := fmt.Sprint(snapshot.ListGroupsOfBrokerPrefix, " ", broker)
	isItsFailure := func(r snapshot.UnknownReason) bool { return r.Cluster == c.Alias && r.API == api && isUnanswered(&r) }
	hasServed := func(t snapshot.Topic) bool {
		return slices.ContainsFunc(t.Partitions, func(p snapshot.Partition) bool { return p.Leader == broker && p.End.Known() })
	}
	return slices.ContainsFunc(model.Snap.FailedReads, isItsFailure) && !slices.ContainsFunc(c.Topics.OrZero(), hasServed)
}

func isUnanswered(r *snapshot.UnknownReason) bool {
	return r.IsRequestFailure() && r.Code != snapshot.ReasonDenied
}

// BrokerCount includes the brokers that hold replicas and are down, which metadata does not list. It is 0 if it is unknown.
func (c *Cluster) BrokerCount() int { return len(c.Brokers.OrZero()) + len(c.OfflineBrokers) }
