package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// checkClusters refuses the plan if the clusters, the saved files or the direction of replication are not the intended
// ones. It also warns of a plan that apply would refuse, and adds remarks to the groups.
func (p *drafter) checkClusters() {
	p.refusePlan(p.checkClustersDiffer())
	if s := p.sel.State; s != nil && p.sel.SourceLost {
		p.refusePlan(p.checkStateClusters(s))
	}
	if b := p.sel.SavedSnapshot; b != nil && p.sel.SourceLost {
		p.refusePlan(p.checkCapturedClusters(b))
	}
	if p.sel.TargetCandidates != nil {
		p.reportContentMatching()
	} else {
		p.refusePlan(p.checkDirection())
	}
	p.warnIfTargetIDUnknown()
	p.warnIfSnapshotTooOld()
	for _, g := range p.draft.groups {
		g.isStreams = isStreamsApplication(g)
		p.noteTargetOnlyRecords(g)
	}
}

// refusePlan adds a refusal that applies to all groups. It does nothing if r is nil.
func (p *drafter) refusePlan(r *plan.Refusal) {
	if r != nil {
		p.draft.planRefusals = append(p.draft.planRefusals, r)
	}
}

func (p *drafter) checkClustersDiffer() *plan.Refusal {
	id := p.from.ID.ValueOr("")
	if id == "" || id != p.to.ID.ValueOr("") {
		return nil
	}
	return &plan.Refusal{
		Code: codes.WrongCluster,
		Reason: fmt.Sprintf("%s and %s are the same cluster: both addresses lead to cluster id %s",
			p.from.Alias, p.to.Alias, id),
		Fix: "correct the address of one of them",
	}
}

func (p *drafter) warnIfTargetIDUnknown() {
	if p.to.ID.ValueOr("") != "" {
		return
	}
	p.draft.warn(&plan.Refusal{
		Code: codes.WrongCluster,
		Reason: fmt.Sprintf("the cluster id of %s is unknown (%s): apply will refuse this plan, "+
			"because it cannot confirm that it writes to the intended cluster",
			p.to.Alias, cmp.Or(p.to.ID.Reason(), notAsked)),
		Fix: "plan again with a connection to " + p.to.Alias,
	})
}

func (p *drafter) warnIfSnapshotTooOld() {
	age, limit := p.now-p.snap.TakenAt, plan.MaxAge.Milliseconds()
	if age <= limit {
		return
	}
	p.draft.warn(&plan.Refusal{
		Code: codes.PlanStale,
		Reason: fmt.Sprintf("this plan is based on data read %s ago, and the limit is %s: apply will refuse it",
			finding.FormatAge(age), finding.FormatAge(limit)),
		Fix: "plan again with a connection to the clusters",
	})
}

// noteTargetOnlyRecords adds a remark if, in a failback, a topic has the same name on both clusters and no flow
// replicates it back. mm2doctor looks for records produced on the standby cluster only near the committed offsets and
// at the log end.
func (p *drafter) noteTargetOnlyRecords(g *groupDraft) {
	for _, x := range g.rows {
		isFailbackToSameName := x.Syncs.IsFailback && x.Syncs.HasSameTopicName
		if isFailbackToSameName && x.refusal == nil && !p.isReplicatedBack(x.row.Topic) {
			g.group.Remarks = append(g.group.Remarks, fmt.Sprintf("%s has the same name on both clusters: "+
				"records produced to it on %s are on %s only if they were replicated back; "+
				"this is checked around the committed offsets and at the log end, not in between",
				x.row.Topic, p.from.Alias, p.to.Alias))
			return
		}
	}
}

func (p *drafter) checkStateClusters(s *statefile.State) *plan.Refusal {
	f := p.flow
	next := "use the state file of this flow"
	switch id := p.to.ID.ValueOr(""); {
	case s.Flow != f.Name():
		return &plan.Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the state file is for flow %s, not %s", s.Flow, f.Name()),
			Fix:    next + ", or correct --flow if the groups are to move along " + s.Flow,
		}
	case idsDiffer(id, s.TargetID):
		return &plan.Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the state file is for target cluster %s, but %s is %s", s.TargetID, p.to.Alias, id),
			Fix:    next,
		}
	}
	return nil
}

func (p *drafter) checkCapturedClusters(b *snapshot.Snapshot) *plan.Refusal {
	next := "use a snapshot of this flow"
	old := flow.ClusterByAlias(b, p.to.Alias).ID.ValueOr("")
	switch id := p.to.ID.ValueOr(""); {
	case p.capturedFlow() == nil:
		return &plan.Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the snapshot does not contain flow %s", p.flow.Name()),
			Fix:    next,
		}
	case idsDiffer(id, old):
		return &plan.Refusal{
			Code:   codes.WrongCluster,
			Reason: fmt.Sprintf("the snapshot is for target cluster %s, but %s is %s", old, p.to.Alias, id),
			Fix:    next,
		}
	}
	if s := p.sel.State; s != nil {
		if src := flow.ClusterByAlias(b, p.from.Alias).ID.ValueOr(""); idsDiffer(src, s.SourceID) {
			return &plan.Refusal{
				Code: codes.WrongCluster,
				Reason: fmt.Sprintf("the snapshot is for source cluster %s, but the state file is for %s",
					src, s.SourceID),
				Fix: "omit the one that does not belong to this flow",
			}
		}
	}
	return nil
}

func (p *drafter) capturedFlow() *snapshot.Flow {
	if b := p.sel.SavedSnapshot; b != nil {
		for i := range b.Flows {
			if b.Flows[i].Name() == p.flow.Name() {
				return &b.Flows[i]
			}
		}
	}
	return nil
}

// checkDirection refuses the plan unless there is evidence that data is replicated from source to target.
func (p *drafter) checkDirection() *plan.Refusal {
	f := p.flow
	src, dst := flow.ClusterByAlias(p.snap, f.Source), flow.ClusterByAlias(p.snap, f.Target)
	if r := p.checkSwappedClusters(src, dst); r != nil {
		return r
	}
	isWayBack := p.sel.Move != nil && len(p.sel.Move.Stays) > 0 // the groups' history shows the direction
	if isWayBack || hasOffsetSyncs(f.Syncs) || hasCheckpoints(f.CheckpointSummary) {
		return nil
	}
	if x, ok := f.MisplacedCheckpointsTopic.Get(); ok == snapshot.Known {
		return &plan.Refusal{
			Code: codes.WrongDirection,
			Reason: fmt.Sprintf("the checkpoints topic of %s should be on the target cluster, but is on the source "+
				"cluster %s (%s)",
				f.Name(), x.Cluster, x.Topic),
			Fix: "Run mm2doctor diagnose. Probably source and target are swapped, or the Connect worker writes to " +
				"the source cluster (MM2D-211)",
		}
	}
	if file, isKnown := f.FileConfig.Get(); isKnown == snapshot.Known && !file.Enabled && p.sel.Reverse {
		return &plan.Refusal{
			Code:   codes.WrongDirection,
			Reason: fmt.Sprintf("%s is not enabled, and no offset syncs show that it ever ran", f.Name()),
			Fix: fmt.Sprintf("with --reverse, name the flow that the consumers failed over along; "+
				"to fail back to %s, use --flow %s:%s --reverse", f.Target, f.Target, f.Source),
		}
	}
	if against := p.evidenceOfReverseFlow(); len(against) > 0 {
		if p.sel.Reverse {
			return nil // a failback can follow the reverse flow alone
		}
		return &plan.Refusal{
			Code: codes.WrongDirection,
			Reason: fmt.Sprintf("found no trace of %s, but found %s: source and target are probably swapped",
				f.Name(), strings.Join(against, " and ")),
			Fix: "swap source and target, select the other flow (--flow), or use --reverse for a failback",
		}
	}
	if p.savedFilesProveDirection() || p.hasPrefixedRemoteTopic(src, dst) || p.hasHeartbeats() {
		return nil
	}
	p.draft.isDirectionUnproved = true
	return p.unprovedDirectionRefusal()
}

func hasOffsetSyncs(syncs snapshot.Fact[snapshot.OffsetSyncSummary]) bool {
	return len(syncs.OrZero().Partitions) > 0
}

func hasCheckpoints(checkpoints snapshot.Fact[snapshot.CheckpointSummary]) bool {
	return len(checkpoints.OrZero().Newest) > 0
}

// evidenceOfReverseFlow describes the offset syncs and checkpoints that a flow in the opposite direction has written.
func (p *drafter) evidenceOfReverseFlow() (found []string) {
	back := p.reverseFlow
	if back == nil {
		return nil
	}
	if syncs := back.Syncs.OrZero(); len(syncs.Partitions) > 0 {
		found = append(found, "offset syncs of "+back.Name()+" in "+syncs.Topic+" on "+syncs.Cluster)
	}
	if checkpoints := back.CheckpointSummary.OrZero(); len(checkpoints.Newest) > 0 {
		found = append(found, "checkpoints of "+back.Name()+" in "+checkpoints.Topic)
	}
	return found
}

// savedFilesProveDirection reports whether the state file has translations, which were made with both clusters
// reachable, or the saved snapshot has offset syncs of this flow.
func (p *drafter) savedFilesProveDirection() bool {
	state := p.sel.State
	isTranslated := func(x statefile.Entry) bool { return x.Target >= 0 }
	hasAnyTranslation := p.sel.SourceLost && state != nil && slices.ContainsFunc(state.Positions, isTranslated)
	if len(p.draft.storedByPartition) > 0 || hasAnyTranslation {
		return true
	}
	saved := p.capturedFlow()
	return saved != nil && hasOffsetSyncs(saved.Syncs)
}

func (p *drafter) unprovedDirectionRefusal() *plan.Refusal {
	f := p.flow
	why := func(name string, st snapshot.FactState, reason *snapshot.UnknownReason) string {
		if st == snapshot.Unknown {
			return name + " could not be read (" + reason.String() + ")"
		}
		return "there are no " + name
	}
	syncs, checkpoints := f.Syncs, f.CheckpointSummary
	return &plan.Refusal{
		Code: codes.WrongDirection,
		Reason: fmt.Sprintf("there is no proof that %s is replicated to %s: %s, and %s", f.Source, f.Target,
			why("offset syncs", syncs.State(), syncs.Reason()),
			why("checkpoints", checkpoints.State(), checkpoints.Reason())),
		Fix: fmt.Sprintf("an offset sync is proof, and MirrorMaker 2 writes one for the first record it replicates "+
			"after starting: leave it running, produce a record to a replicated topic on %s, and plan again; "+
			"a plan saved earlier (--plan-out) can be applied as it is; "+
			"mm2doctor diagnose shows which flows exist and why they cannot be read", f.Source),
	}
}

// checkSwappedClusters refuses the plan if the offset syncs fit the log end offsets only with source and target
// swapped. The syncs of a recreated topic can look the same, in all its partitions. So it counts topics, not
// partitions, and also considers the other evidence of the direction.
func (p *drafter) checkSwappedClusters(src, dst *flow.Cluster) *plan.Refusal {
	f := p.flow
	compared, swapped := map[string]bool{}, map[string]bool{}
	partitions, shown := 0, ""
	for _, x := range f.Syncs.ValueOr(snapshot.OffsetSyncSummary{}).Partitions {
		name, _ := f.GuessTargetTopic(x.Topic)
		a, b := logEndOffset(src, x.Topic, x.Partition), logEndOffset(dst, name, x.Partition)
		if a < 0 || b < 0 {
			continue
		}
		compared[x.Topic] = true
		up, down := x.Newest.Upstream, x.Newest.Downstream
		switch fits, fitsCrossed := up < a && down < b, up < b && down < a; {
		case fits && !fitsCrossed:
			return nil
		case !fits && fitsCrossed:
			swapped[x.Topic] = true
			if partitions++; shown == "" {
				shown = fmt.Sprintf("%s-%d has an offset sync %d -> %d, "+
					"but its log end offset is %d on %s and %d on %s",
					x.Topic, x.Partition, up, down, a, f.Source, b, f.Target)
			}
		}
	}
	if partitions == 0 {
		return nil
	}
	hasOtherTopics := len(compared) > len(swapped) || slices.ContainsFunc(p.draft.groups, func(g *groupDraft) bool {
		return slices.ContainsFunc(g.rows, func(x *rowDraft) bool { return !swapped[x.row.Topic] })
	})
	isDirectionShown := hasCheckpoints(f.CheckpointSummary) || p.hasHeartbeats() ||
		p.hasPrefixedRemoteTopic(src, dst)
	isOnlySign := len(swapped) == 1 && !f.MisplacedCheckpointsTopic.Known()
	if hasOtherTopics && (isDirectionShown || isOnlySign) {
		return nil // the offset syncs of these topics are stale, and no translation uses them
	}
	return &plan.Refusal{
		Code: codes.WrongDirection,
		Reason: fmt.Sprintf("%s; source and target are probably swapped (%s)",
			shown, finding.CountWithNoun(partitions, "partition")),
		Fix: "swap the addresses or the aliases, or select the other flow",
	}
}

// hasPrefixedRemoteTopic reports whether the target has a non-empty remote topic named with the source's alias. A flow
// in the opposite direction cannot create such a topic.
func (p *drafter) hasPrefixedRemoteTopic(src, dst *flow.Cluster) bool {
	return slices.ContainsFunc(src.Topics.ValueOr(nil), func(t snapshot.Topic) bool {
		name, sure := p.flow.GuessTargetTopic(t.Name)
		isRenamed := sure && name != t.Name
		if !isRenamed || p.flow.IsKafkaOrMM2InternalTopic(t.Name) || p.flow.IsReplicatedFromTarget(t.Name) {
			return false
		}
		return slices.ContainsFunc(t.Partitions, func(x snapshot.Partition) bool {
			return logEndOffset(dst, name, x.ID) > 0
		})
	})
}

// hasHeartbeats reports whether the target has heartbeats of this flow. They cannot have been replicated from
// elsewhere: Kafka's replication policies, even IdentityReplicationPolicy, rename replicated heartbeats.
func (p *drafter) hasHeartbeats() bool {
	_, known := p.flow.LastHeartbeat.Get()
	_, sure := p.flow.GuessTargetTopic("heartbeats")
	return known == snapshot.Known && sure
}

// logEndOffset returns a partition's log end offset in the snapshot, or -1 if that is unknown.
func logEndOffset(s *flow.Cluster, topic string, part int32) int64 {
	x, st := s.Partition(topic, part).Get()
	if st != snapshot.Known {
		return -1
	}
	return x.End.ValueOr(-1)
}

func (p *drafter) translationRequestFor(g *groupDraft, w *rowDraft) TranslationRequest {
	r := w.row
	x := TranslationRequest{
		PartitionPair:       &w.PartitionPair,
		Group:               g.group.Group,
		Offset:              kafka.NoOffset,
		AllPartitionOffsets: w.topicOffsets,
	}
	if r.SourceCommit != nil && w.topicOffsets == nil && p.draft.unmatchedReasons[r.Topic] == "" {
		x.Offset = r.SourceOffset()
		x.PartitionPair = p.pairAt(w.partitionMapping, x.Offset)
		if r.SourceCommit.LeaderEpoch >= 0 && r.ResumeAt == nil {
			x.LeaderEpoch = &r.SourceCommit.LeaderEpoch
			x.HasStaleEpoch, x.IsGroupActive = p.isEpochKnownToBeStale(g.group.Group, r), g.group.IsActiveOnSource
		}
	}
	if p.sel.Reverse || p.sel.Move != nil {
		x.ConsumedOnTarget = p.noteEarlierConsumption(g, w)
	}
	add := func(at int64) {
		if at >= 0 && !slices.Contains(x.CompareOffsets, at) {
			x.CompareOffsets = append(x.CompareOffsets, at)
		}
	}
	if r.CurrentCommit != nil {
		add(r.CurrentCommit.Offset)
	}
	if r.MM2Offset != nil {
		add(*r.MM2Offset)
	}
	if w.override != nil {
		add(*w.override)
	}
	if c, st := w.checkpoint.Get(); st == snapshot.Known {
		add(c.Downstream)
	}
	x.FallbackTimestamp, _ = p.sel.Options.Fallback.Timestamp()
	return x
}

// finding converts a refusal to a finding of this plan's flow.
func (d *Draft) finding(r *plan.Refusal) finding.Finding {
	e := finding.LookupCode(r.Code)
	f := finding.Finding{
		Code:         r.Code,
		ID:           r.Code.String(),
		CodeText:     r.Code.String(),
		Severity:     finding.Error,
		Stage:        finding.StageNone,
		Flow:         d.flow.Name(),
		Cause:        r.Reason,
		Docs:         "docs/codes/" + r.Code.String() + ".md",
		SubjectCount: 1,
	}
	if e != nil {
		f.Slug, f.Severity, f.Stage = e.Slug, e.Severity, e.Stage
	}
	f.Slug = cmp.Or(r.Slug, f.Slug)
	f.Kind = strings.Join(slices.Compact(slices.Sorted(slices.Values(r.Topics))), ",")
	if r.Fix != "" {
		f.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: r.Fix}}
	}
	return f
}

func formatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
