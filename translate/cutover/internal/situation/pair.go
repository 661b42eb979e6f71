package situation

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/committer"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/loops"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/history"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// Pair is the two clusters of a move, and the flows between them.
type Pair struct {
	From, To plan.Cluster
	// Described are the flows of the input between them, enabled or not. The one from the source comes first.
	Described []snapshot.Flow

	// Flows are the enabled ones as the clusters show them. It is nil until they are read.
	Flows    history.FlowsBySource
	IsTwoWay bool // each cluster is the other's standby
	// ShowsHomes is set if the groups were read to find their homes, the clusters on which they normally run. Otherwise a group
	// without a recorded move is assumed to run on the source.
	ShowsHomes bool
}

// IsSourceLost reports whether the source is given up, and so is never contacted.
func (p *Pair) IsSourceLost() bool { return p.From.Lost }

// Direction returns the move's source and target as a flow ID. Such a flow need not exist.
func (p *Pair) Direction() mm2.FlowID {
	return mm2.FlowID{Source: p.From.Alias, Target: p.To.Alias}
}

// ForwardFlow returns the enabled flow from the move's source to its target, or nil.
func (p *Pair) ForwardFlow() *flow.Flow { return p.Flows[p.From.Alias] }

// BackFlow returns the enabled flow from the move's target to its source, or nil.
func (p *Pair) BackFlow() *flow.Flow { return p.Flows[p.To.Alias] }

// EnabledFlows returns the flows between the two clusters, except those that the configuration is known to disable.
func (p *Pair) EnabledFlows() []snapshot.Flow {
	return slices.DeleteFunc(slices.Clone(p.Described), func(f snapshot.Flow) bool {
		return f.FileConfig.Known() && !f.FileConfig.OrZero().Enabled
	})
}

// ReplicatedTopics returns the source's topics that the flow has created on the target.
func (p *Pair) ReplicatedTopics() []string {
	if f := p.ForwardFlow(); f != nil {
		return f.TopicsReplicatedToTarget()
	}
	return nil
}

// NameOnTarget returns the name that a source topic has on the target. In a move from a to b with
// DefaultReplicationPolicy, "orders" becomes "a.orders", and "b.orders", which was replicated from b, becomes "orders".
func (p *Pair) NameOnTarget(topic string) string {
	flows := p.EnabledFlows()
	if len(flows) == 0 {
		return topic
	}
	policy := flows[0].ReplicationPolicy(mm2.Version{})
	if !policy.PrefixesNames() {
		return topic
	}
	// Policy.OriginOn would not recognize an alias that contains the separator.
	targetPrefix, _ := policy.FormatRemoteTopic(p.To.Alias, "")
	if origin, isReplica := strings.CutPrefix(topic, targetPrefix); isReplica {
		return origin
	}
	return policy.TargetTopicName(p.From.Alias, topic)
}

// IsActiveActive reports whether each cluster is the other's standby and replicated topics are renamed, as from
// "orders" to "a.orders". Records can then be produced on either cluster.
func (p *Pair) IsActiveActive() bool {
	f := p.ForwardFlow()
	if f == nil || !p.IsTwoWay {
		return false
	}
	const topic = "topic"
	replica, isKnown := f.EffectiveReplicationPolicy().FormatRemoteTopic(f.Source, topic)
	return isKnown && replica != topic
}

// GetsRecordsOfTarget reports whether a group that stays on the source also consumes what is produced to a topic on the
// target.
func (p *Pair) GetsRecordsOfTarget(group, topic string) bool {
	back := p.BackFlow()
	if back == nil || !p.IsActiveActive() || !back.IsReplicatedTopic(topic) {
		return false
	}
	g := flow.LookupGroup(back.Dst, group).OrZero()
	replica := back.TargetTopicName(topic)
	if len(g.Subscriptions) > 0 {
		return slices.Contains(g.Subscriptions, replica)
	}

	// Without subscriptions, go by the committed offsets. One that MirrorMaker 2 may have synced shows no consumer.
	return slices.ContainsFunc(g.Offsets.OrZero(), func(o snapshot.CommittedOffset) bool {
		return o.Topic == replica && !committer.AuthorOf(flow.CommitEvidence(&g, o, back)).MayBe(committer.MirrorMaker)
	})
}

// KnownLoop returns the replication loop (topics replicated back and forth between the two clusters) that the flows in
// s.PAIR show, or the zero Loop. It sends no request.
func (p *Pair) KnownLoop() loops.Loop {
	for _, alias := range []string{p.From.Alias, p.To.Alias} {
		if f := p.Flows[alias]; f != nil {
			return loops.Of(f)
		}
	}
	return loops.Loop{}
}

// CountBrokers returns the sizes of the two clusters by alias, as far as they are known.
func (p *Pair) CountBrokers() map[string]int {
	brokers := map[string]int{}
	for _, f := range p.Flows {
		brokers[f.Source], brokers[f.Target] = repair.CountBrokers(f.Src), repair.CountBrokers(f.Dst)
	}
	return brokers
}

// ModelOf returns a flow without facts about its clusters, which is enough to name it in a command.
func ModelOf(f snapshot.Flow) *flow.Flow {
	return flow.NewModel(&snapshot.Snapshot{Flows: []snapshot.Flow{f}}).Flows[0]
}
