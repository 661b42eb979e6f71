package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/offset/loss"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/search"
	"github.com/mm2doctor/mm2doctor/translate/search/align"
)

// route says which target topic a source topic is replicated to, and which offset syncs link the two. If there is no
// such topic, it has an exclusion or a refusal instead.
type route struct {
	target     string
	syncs      *OffsetSyncsRef
	isRemapped bool          // --topic-map names a different topic than MirrorMaker 2 replicates to
	flow       *flow.Flow    // the flow that translates offsets in this direction; nil if none
	exclusion  string        // why the topic is not planned, phrased as "topics that ..."; "" if it is planned
	refusal    *plan.Refusal // why the topic has no usable target
	// returnSyncs is set in a failback if both flows replicate the topic under the same name. It refers to the offset
	// syncs of the reverse flow. drafter.pairAt decides for each offset whether these or syncs apply.
	returnSyncs *OffsetSyncsRef
	// isEmpty is set, with an exclusion, for a topic that has no target topic and needs none, because it holds no record.
	isEmpty bool
}

// isReturn reports whether the source topic is itself a remote topic, whose offsets are translated back to its origin.
func (r route) isReturn() bool {
	return r.exclusion == "" && r.syncs.IsFailback && !r.syncs.HasSameTopicName
}

// route finds and caches the target topic of a source topic. It excludes topics that are not replicated or that another flow created.
func (p *drafter) route(topic string) route {
	r, found := p.routes[topic]
	if !found {
		r = p.findRoute(topic)
		if p.sel.Reverse && (r.target == "" || p.to.LookupTopic(r.target).Absent()) && holdsNoRecord(p.from, topic) {
			r, p.draft.emptyTopics = route{exclusion: "topics without records", isEmpty: true}, append(p.draft.emptyTopics, topic)
		}
		r.syncs = cmp.Or(r.syncs, &OffsetSyncsRef{})
		if to := p.sel.TopicMap[topic]; to != "" && r.exclusion == "" && r.refusal == nil {
			if to != r.target {
				r.returnSyncs = nil
			}
			r.target, r.syncs.HasSameTopicName = to, to == topic
			if r.isRemapped = p.isMappedToOtherTopic(r.flow, topic, to); r.isRemapped {
				r.syncs.Flow, r.syncs.Cluster, r.syncs.HoleExcuse = "", "", loss.Unrelated // the offset syncs describe a different target topic
			}
		}
		r.syncs.Topics = p.topicFacts(topic, r.target)
		if r.returnSyncs != nil {
			r.returnSyncs.Topics = r.syncs.Topics
		}
		p.routes[topic] = r
	}
	return r
}

// topicFacts returns what the configuration says about a source topic and its target topic. A fact that is unknown is
// false here, and may still be detected when the records are read.
func (p *drafter) topicFacts(topic, target string) search.TopicFacts {
	facts := search.TopicFacts{IsReturn: p.sel.Reverse, IsCompacted: isCompacted(p.from, topic) || isCompacted(p.to, target),
		IgnoresTargetOnly: len(p.sel.Options.IgnoreTargetOnly) > 0 && (p.ignoresTargetOnly(target) || p.ignoresTargetOnly(topic))}
	facts.IsSourceTiered, facts.IsTargetTiered = isTiered(p.from, topic), isTiered(p.to, target)
	if !p.sel.NoMirrorMaker && target != "" {
		facts.IsFiltered = p.flow.HasTransforms() || p.flow.ToleratesErrors()
		facts.HasMarkers = !p.sel.Reverse && p.flow.IsKnownToUseExactlyOnce()
	}
	return facts
}

func holdsNoRecord(c *flow.Cluster, topic string) bool {
	t := c.Topic(topic)
	return t != nil && len(t.Partitions) > 0 && !slices.ContainsFunc(t.Partitions, func(x snapshot.Partition) bool {
		return !x.End.Known() || x.Start.ValueOr(-1) != x.End.OrZero()
	})
}

func isTiered(c *flow.Cluster, topic string) bool {
	return c.TopicSetting(topic, kafka.KeyRemoteStorage).OrZero().Value == "true"
}

func isCompacted(c *flow.Cluster, topic string) bool {
	return strings.Contains(c.TopicSetting(topic, "cleanup.policy").ValueOr(snapshot.ConfigEntry{}).Value, "compact")
}

// isMappedToOtherTopic reports whether --topic-map overrides the remote topic that MirrorMaker 2 replicates a topic to.
// The argument to is the target topic that --topic-map names.
func (p *drafter) isMappedToOtherTopic(rules *flow.Flow, topic, to string) bool {
	if rules == nil {
		return false
	}
	own, sure := rules.GuessTargetTopic(topic)
	if !sure || own == to || !p.to.LookupTopic(own).Known() {
		return false
	}
	// If a transform renames the topic, MirrorMaker 2 still creates the default remote topic but never writes to it. With the source lost,
	// only the saved snapshot may have that topic's end offsets.
	return !wasNeverWritten(p.to, own) && (p.sel.SavedSnapshot == nil || !wasNeverWritten(p.draft.capturedTarget(), own))
}

func wasNeverWritten(c *flow.Cluster, topic string) bool {
	t, st := c.LookupTopic(topic).Get()
	return st == snapshot.Known && !slices.ContainsFunc(t.Partitions, func(x snapshot.Partition) bool { return x.End.ValueOr(1) > 0 })
}

func (p *drafter) findRoute(topic string) route {
	if p.sel.TargetCandidates != nil {
		return p.routeByContent(topic)
	}
	if p.sel.Reverse {
		return p.failbackRoute(topic)
	}
	f := p.flow
	name, sure := f.GuessTargetTopic(topic)
	if kept := p.storedTargetTopic(topic); kept != "" && p.to.LookupTopic(name).Absent() {
		name, sure = kept, true
	}
	origin, isReturned := f.EffectiveReplicationPolicy().OriginOn(p.to.Alias, topic)
	switch {
	case isReturned && p.sel.TranslatesReturnedTopics && p.to.LookupTopic(origin).Known():
		return p.returnRoute(origin)
	case f.IsReplicatedFromTarget(topic):
		return route{exclusion: "topics replicated from " + p.to.Alias + ", which are translated back with --flow " + p.to.Alias + ":" + p.from.Alias + " --reverse"}
	case p.originFlow(topic) != "" && !slices.Contains(p.sel.Topics, topic):
		return route{exclusion: "topics replicated by another flow (" + p.originFlow(topic) + "), which are not translated unless --topic names them"}
	}
	mapped := p.sel.TopicMap[topic] != ""
	if !sure && !mapped && p.to.LookupTopic(name).State() != snapshot.Known {
		return route{refusal: &plan.Refusal{
			Code:   codes.Untranslatable,
			Reason: fmt.Sprintf("the name of the target topic for %s is unknown: the replication policy is a custom one", topic),
			Fix:    "specify it: --topic-map " + topic + "=NAME",
		}}
	}
	if d := f.ExplainCheckpointTopicFilter(topic); d.Known && !d.Passes && !mapped && !slices.Contains(p.sel.Topics, topic) && !(p.sel.Options.AllGroups && p.to.LookupTopic(name).Known()) {
		return route{exclusion: "topics that MirrorMaker 2's topic filters exclude"}
	} else if !d.Known && !mapped && p.to.LookupTopic(name).Absent() {
		return route{exclusion: excludedWithoutTarget + p.to.Alias}
	}
	return route{target: name, flow: f, syncs: p.syncsOf(f, topic, false, name == topic)}
}

// returnRoute leads from a topic that was replicated from the target back to its origin. Without the offset syncs of
// the flow that did so, its offsets are translated by comparing records alone.
func (p *drafter) returnRoute(origin string) route {
	if p.reverseFlow != nil && !p.sel.ReadsOnlyOwnSyncs {
		return route{target: origin, syncs: p.syncsOf(p.reverseFlow, origin, true, false)}
	}
	return route{target: origin, syncs: &OffsetSyncsRef{
		Flow:            mm2.FlowID{Source: p.to.Alias, Target: p.from.Alias}.String(),
		SyncedPartition: kafka.TopicPartition{Topic: origin},
		IsFailback:      true,
	}}
}

// storedTargetTopic returns the target topic that the state file records for a source topic, or "".
func (p *drafter) storedTargetTopic(topic string) string {
	if s := p.sel.State; s != nil {
		return s.Index().TargetTopics[topic]
	}
	return ""
}

// failbackRoute finds a topic's target in a failback: a.orders maps back to orders, and a local topic to its replica in the reverse flow.
func (p *drafter) failbackRoute(topic string) route {
	f := p.flow
	if up, ok := f.SourceTopicOf(topic); ok {
		return route{target: up, syncs: p.syncsOf(f, up, true, up == topic), returnSyncs: p.returnSyncs(topic, up)}
	}
	if name, sure := f.GuessTargetTopic(topic); sure && name == topic && p.to.LookupTopic(topic).State() != snapshot.Absent {
		// The topic has the same name on both clusters (IdentityReplicationPolicy), so it may hold both replicated
		// records and records that were produced locally.
		return route{target: topic, syncs: p.syncsOf(f, topic, true, true), returnSyncs: p.returnSyncs(topic, topic)}
	}
	if p.reverseFlow != nil {
		if d := p.reverseFlow.ExplainCheckpointTopicFilter(topic); d.Known && !d.Passes && !slices.Contains(p.sel.Topics, topic) {
			return route{exclusion: "topics that the filters of " + p.reverseFlow.Name() + " exclude from being replicated back"}
		}
		if name, sure := p.reverseFlow.GuessTargetTopic(topic); sure || p.to.LookupTopic(name).Known() {
			return route{target: name, flow: p.reverseFlow, syncs: p.syncsOf(p.reverseFlow, topic, false, name == topic)}
		}
	}
	if to := p.sel.TopicMap[topic]; to != "" {
		return route{target: to, syncs: p.syncsOf(f, topic, true, to == topic)}
	}
	return route{refusal: &plan.Refusal{
		Code:   codes.Untranslatable,
		Reason: fmt.Sprintf("%s is a local topic of %s, and no flow replicates it back to %s", topic, p.from.Alias, p.to.Alias),
		Fix:    fmt.Sprintf("replicate it (with a flow %s->%s) before the application fails back, or %s", p.from.Alias, p.to.Alias, p.excludeTopicHint()),
	}}
}

// returnSyncs returns the offset syncs of the reverse flow if that writes topic to target, the topic that it was replicated from. It
// returns nil if both flows share one offset-syncs topic, where their syncs cannot be told apart.
func (p *drafter) returnSyncs(topic, target string) *OffsetSyncsRef {
	back := p.reverseFlow
	if back == nil || topic != target || back.SyncsCluster == p.flow.SyncsCluster && back.SyncsTopic == p.flow.SyncsTopic {
		return nil
	}
	if name, sure := back.GuessTargetTopic(topic); !sure || name != target {
		return nil
	}
	return p.syncsOf(back, topic, false, true)
}

// originFlow returns the flow that replicated a topic into the source from a third cluster, or "".
func (p *drafter) originFlow(topic string) string {
	for _, o := range p.inboundFlows {
		if name, ok := o.SourceTopicOf(topic); ok && name != topic {
			return o.Name()
		}
	}
	return ""
}

// syncsOf returns where to find the offset syncs that flow r writes for a topic. The argument swapped is set if offsets
// are translated against the direction of that flow. The argument one is set if the topic has the same name on both
// clusters.
func (p *drafter) syncsOf(r *flow.Flow, topic string, swapped, one bool) *OffsetSyncsRef {
	f := r
	s := &OffsetSyncsRef{
		Flow:             f.Name(),
		Cluster:          f.SyncsCluster,
		Topic:            f.SyncsTopic,
		SyncedPartition:  kafka.TopicPartition{Topic: topic},
		IsFailback:       swapped,
		HasSameTopicName: one,
	}
	// A return flow is made to jump over the records that the target had first.
	if isReturnToOwnTopic := p.sel.Reverse && one; !swapped && !isReturnToOwnTopic && !p.sel.NoMirrorMaker {
		row := r.ResolveGroupPartition("", topic, 0)
		s.HoleExcuse, s.ToleratesErrors = row.HoleExcuse(), row.SourceConnector().ToleratesErrors()
	}
	switch v, st := f.Syncs.Get(); st {
	case snapshot.Known:
		s.Cluster, s.Topic = v.Cluster, v.Topic
	case snapshot.Absent:
		s.Cluster = ""
	}
	if p.sel.SourceLost && s.Cluster == p.from.Alias {
		s.Cluster = ""
	}
	if r.SourceConsumerSetting(mm2.KeyIsolation).State() != snapshot.Unknown {
		s.Isolation = align.ReadUncommitted
		if r.UsesReadCommitted() {
			s.Isolation = align.ReadCommitted
		}
	}
	return s
}

// addRow adds a group's offset in one partition to the draft. It returns nil if the topic is excluded, or is repartitioned and so left to
// addRepartitionedRows.
func (p *drafter) addRow(g *groupDraft, topic string, part int32, from *plan.CommittedOffset, basis plan.SourceOffsetOrigin, age int64) *rowDraft {
	r := p.route(topic)
	if r.exclusion != "" {
		p.exclude("commits on "+r.exclusion, g.group.Group)
		if !r.isEmpty {
			p.dropped[topic] = append(p.dropped[topic], g.group.Group)
		}
		return nil
	}
	if !r.syncs.Replication.IsRepartitioned {
		return p.addRoutedRow(r, g, topic, part, from, basis, age)
	}
	if g.repartitioned == nil {
		g.repartitioned = map[string]map[int32]*plan.CommittedOffset{}
	}
	if g.repartitioned[topic] == nil {
		g.repartitioned[topic] = map[int32]*plan.CommittedOffset{}
	}
	g.repartitioned[topic][part] = from
	return nil
}

func (p *drafter) addRoutedRow(r route, g *groupDraft, topic string, part int32, from *plan.CommittedOffset, basis plan.SourceOffsetOrigin, age int64) *rowDraft {
	c := p.mappingFor(r, topic, part)
	w := &rowDraft{
		lookupIndex:      -1,
		partitionMapping: c,
		owner:            g,
		row: g.storeRow(plan.Row{
			Topic:             topic,
			TargetTopic:       r.target,
			Partition:         part,
			TopicID:           c.topicID,
			TargetTopicID:     c.targetTopicID,
			SourceCommit:      from,
			SourceOrigin:      basis,
			SourceOffsetAgeMs: age,
			CommitEpoch:       kafka.NoLeaderEpoch,
			SourceEnd:         -1,
			TargetLogStart:    -1,
			TargetLastStable:  -1,
			TargetLogEnd:      -1,
		}),
	}
	w.checkpoint = snapshot.UnknownFact[*snapshot.Checkpoint](notAsked)
	g.rows = append(g.rows, w)
	if r.refusal != nil {
		w.refusal = new(*r.refusal)
		return w
	}
	switch w.target.State() {
	case snapshot.Unknown:
		w.refusal = refusalForUnknown(codes.Untranslatable, fmt.Sprintf("whether %s-%d exists on %s", r.target, part, p.to.Alias), w.target.Reason())
		return w
	case snapshot.Absent:
		w.refusal = &plan.Refusal{
			Code: codes.Untranslatable,
			Reason: fmt.Sprintf("%s-%d has no target partition on %s, because %s",
				topic, part, p.to.Alias, p.whyNoTargetPartition(r.target)),
			Fix: p.unreplicatedTopicHint(topic) + ". To continue without this topic, " + p.excludeTopicHint(),
		}
		if p.sel.TargetCandidates != nil {
			w.refusal.Fix = "add the partition to the target topic and let the replicator fill it; or " + p.excludeTopicHint()
		}
		return w
	}
	w.lookupIndex, w.row.SourceEnd = 0, c.sourceEnd
	if !g.isUnnamed {
		p.setCurrentOffset(g, w)
	}
	if r.returnSyncs != nil && !c.Syncs.IsFailback {
		r.flow = p.reverseFlow
	}
	p.setMM2Translation(g, w, r.flow)
	if at, st := w.target.Get(); st == snapshot.Known {
		w.row.TargetLogStart, w.row.TargetLogEnd = at.Start.ValueOr(-1), at.End.ValueOr(-1)
		w.row.TargetLastStable, w.row.TargetLeaderEpoch = at.LastStable.ValueOr(w.row.TargetLogEnd), c.leaderEpoch
	}
	return w
}

func (p *drafter) excludeTopicHint() string {
	if len(p.sel.GrouplessOffsets) > 0 {
		return "omit its offsets"
	}
	return "use --topic to select only the other topics"
}

func (p *drafter) whyNoTargetPartition(target string) string {
	if t, st := p.to.LookupTopic(target).Get(); st == snapshot.Known {
		return fmt.Sprintf("%s has %s", target, finding.CountWithNoun(len(t.Partitions), "partition"))
	}
	return "there is no topic " + target
}

func (p *drafter) setCurrentOffset(g *groupDraft, w *rowDraft) {
	if g.isShare {
		p.setShareProgress(g, w)
		return
	}
	o, st := p.to.CommittedOffset(g.group.TargetGroup, w.row.TargetTopic, w.row.Partition).Get()
	switch st {
	case snapshot.Known:
		w.row.CurrentCommit = &plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata}
	case snapshot.Unknown:
		w.row.MarkUnknown("before", p.to.CommittedOffset(g.group.TargetGroup, w.row.TargetTopic, w.row.Partition).Reason().String())
		if len(g.refusals) == 0 { // otherwise the whole group is already refused
			w.refusal = refusalForUnknown(codes.PlanWouldRewind, fmt.Sprintf("the committed offset of group %s in %s-%d on %s", g.group.TargetGroup, w.row.TargetTopic, w.row.Partition, p.to.Alias), p.to.CommittedOffset(g.group.TargetGroup, w.row.TargetTopic, w.row.Partition).Reason())
		}
	}
}

func (p *drafter) setMM2Translation(g *groupDraft, w *rowDraft, rules *flow.Flow) {
	r := w.row
	w.checkpoint = p.checkpointOf(g.group.TargetGroup, r.TargetTopic, r.Partition) // with --group-map, this may be another source group's checkpoint
	switch {
	case g.isShare:
		r.NoMM2OffsetReason = "MirrorMaker 2 does not see share groups"
		return
	case g.group.Type == string(kafka.TypeStreams):
		r.NoMM2OffsetReason = "MirrorMaker 2 does not see streams groups"
		return
	case p.sel.TargetCandidates != nil:
		r.NoMM2OffsetReason = "no offset syncs are used"
	case w.isRemapped:
		r.NoMM2OffsetReason = "MirrorMaker 2 translates offsets for its own target topic, not for " + r.TargetTopic
	case rules == nil:
		r.NoMM2OffsetReason = "MirrorMaker 2 does not translate offsets from a target topic back to its source topic"
	case r.SourceCommit == nil:
		r.NoMM2OffsetReason = "there is no source offset"
	case p.sel.SkipMM2Translation:
		r.NoMM2OffsetReason = "MirrorMaker 2's translation was not computed"
	default:
		t := rules.SimulateTranslation(r.Topic, r.Partition, r.SourceCommit.Offset)
		switch {
		case !t.Known:
			r.MarkUnknown("mm2Expected", cmp.Or(t.Why, "it cannot be determined"))
			if !maps.Equal(r.Unknown, w.lastUnknown) {
				w.lastUnknown = r.Unknown
			}
			r.Unknown, r.NoMM2OffsetReason = w.lastUnknown, w.lastUnknown["mm2Expected"]
		case t.Untranslatable:
			r.NoMM2OffsetReason = cmp.Or(t.Why, "it has no translation for this offset")
		default:
			r.MM2Offset, w.isMM2Outdated = new(t.Offset), p.draft.isRecreatedSince(r, t.SyncTimeMs)
			r.Sync = &plan.SyncRef{Upstream: t.Sync.Upstream, Downstream: t.Sync.Downstream, Offset: t.Sync.Offset}
		}
	}
}

func (p *drafter) checkpointOf(group, topic string, part int32) snapshot.Fact[*snapshot.Checkpoint] {
	if p.groupSyncFlow == nil {
		return snapshot.AbsentFact[*snapshot.Checkpoint]()
	}
	if c := p.groupSyncFlow.CheckpointFor(group, topic, part); c != nil {
		return snapshot.KnownFact(c)
	}
	if all := p.groupSyncFlow.CheckpointSummary; all.Unknown() {
		return snapshot.UnknownFact[*snapshot.Checkpoint](cmp.Or(all.Reason(), notAsked))
	}
	return snapshot.AbsentFact[*snapshot.Checkpoint]()
}
