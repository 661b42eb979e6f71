package planner

import (
	"maps"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// addCaveat adds a caveat to the plan: a note on what the plan does not cover or cannot know. It refuses nothing.
func (d *Draft) addCaveat(c plan.Caveat) { d.caveats = append(d.caveats, c) }

// reportExcludedGroups names the groups that a filter keeps out of the plan. Their consumers still have to fail over.
func (p *drafter) reportExcludedGroups() {
	if ids := p.excluded(filteredGroup, groupFilteredByDefault); len(ids) > 0 {
		p.draft.addCaveat(excludedGroupsCaveat(ids))
	}
}

// reportUnknownGroups adds a caveat about groups whose offsets were lost with the source. It names the groups that are
// known to be missing from the state file. Otherwise, in a plan of all groups, it says that there may be more groups,
// unless a saved file lists them all.
func (p *drafter) reportUnknownGroups() {
	state := p.sel.State
	knowsAllGroups := p.sel.SavedSnapshot != nil || state != nil && !state.PredatesExcluded()
	isShortfall := lists.Set(p.draft.unsetGroups.Groups())
	switch ids := slices.DeleteFunc(p.excluded(groupMissingFromState), func(id string) bool { return isShortfall[id] }); {
	case len(ids) > 0:
		p.draft.addCaveat(groupsMissingFromStateCaveat(ids))
	case p.sel.SourceLost && p.sel.selectsAll() && !knowsAllGroups:
		p.draft.addCaveat(unknownGroupsCaveat(p.groupsWithoutCheckpoints()))
	}
	if p.sel.SourceLost && flow.NeedsGroupList(p.sel.Groups) && p.mayHaveSavedTooFewGroups() {
		p.draft.addCaveat(p.hiddenGroupsCaveat())
	}
}

// mayHaveSavedTooFewGroups reports whether ACLs may have hidden groups when the state file or the snapshot was saved.
func (p *drafter) mayHaveSavedTooFewGroups() bool {
	if state := p.sel.State; state != nil {
		return state.Inventory != nil && state.Inventory.MayLackGroups
	}
	return p.sel.SavedSnapshot != nil && flow.ClusterByAlias(p.sel.SavedSnapshot, p.from.Alias).SilentGroupOmission() != nil
}

// reportExcludedTopics adds a caveat that lists the topics which groups consume but which are not replicated. It
// applies only to a plan of all groups and topics, and not to --by-content, where a finding names such topics.
func (p *drafter) reportExcludedTopics() {
	if len(p.dropped) == 0 || !p.sel.selectsAll() || p.sel.pairsByContent() {
		return
	}
	var subjects []plan.CaveatSubject
	for _, topic := range slices.Sorted(maps.Keys(p.dropped)) {
		for _, id := range slices.Compact(p.dropped[topic]) {
			subjects = append(subjects, plan.CaveatSubject{Group: id, Topic: topic})
		}
	}
	p.draft.addCaveat(excludedTopicsCaveat(subjects))
}

// reportUncommitted adds a caveat if a group has offsets in only some partitions of a topic, and another one on those of the
// remaining partitions that are planned all the same.
func (p *drafter) reportUncommitted() {
	if p.sel.givesOffsets() || p.sel.Move != nil {
		return
	}
	var subjects []plan.CaveatSubject
	for _, g := range p.draft.groups {
		for topic, rows := range g.rowsByTopic {
			if absent := p.uncommittedPartitions(rows); len(absent) > 0 {
				subjects = append(subjects, plan.CaveatSubject{Group: g.group.Group, Topic: topic, Partitions: absent})
			}
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(p.uncommittedPartitionsCaveat(subjects))
	}

	var planned []plan.CaveatSubject
	for x := range p.draft.rows {
		if x.isUncommitted {
			planned = append(planned, plan.CaveatSubject{Group: x.groupID(), Topic: x.row.Topic, Partitions: []int32{x.row.Partition}})
		}
	}
	if len(planned) > 0 {
		p.draft.addCaveat(p.replayCaveat(planned))
	}
}

// rowsByTopic yields each source topic with the group's rows in it, one per partition. g.rows must be sorted.
func (g *groupDraft) rowsByTopic(yield func(string, []*rowDraft) bool) {
	for rest := g.rows; len(rest) > 0; {
		topic := rest[0].row.Topic
		end := sort.Search(len(rest), func(i int) bool { return rest[i].row.Topic != topic })
		if !yield(topic, rest[:end]) {
			return
		}
		rest = rest[end:]
	}
}

// uncommittedPartitions returns the partitions of a topic in which a group has no offset. rows are its offsets there,
// sorted by partition.
func (p *drafter) uncommittedPartitions(rows []*rowDraft) (absent []int32) {
	first := rows[0]
	partitions := partitionsOf(p.from, first.row.Topic)
	if p.sel.SourceLost {
		partitions = partitionsOf(p.to, first.row.TargetTopic)
	}
	if first.topicOffsets != nil { // addRepartitionedRows adds its own remark
		return nil
	}

	for part := range int32(partitions) {
		if len(rows) > 0 && rows[0].row.Partition == part {
			rows = rows[1:]
		} else {
			absent = append(absent, part)
		}
	}
	return absent
}

// reportProducerTopics adds a caveat for each group that lacks offsets in a topic which producers can write on the
// target. For example, a group that reads "orders" gets offsets in "a.orders", but producers that fail over write the
// target's own "orders". Only a plan with Selection.Move sets offsets in both.
func (p *drafter) reportProducerTopics() {
	isAlongFlow := !p.sel.Reverse && !p.sel.pairsByContent()
	if !isAlongFlow || p.sel.Move != nil || p.sel.givesOffsets() {
		return
	}
	var subjects []plan.CaveatSubject
	for _, g := range p.draft.groups {
		isCovered := lists.SetOf(g.rows, func(x *rowDraft) string { return x.row.TargetTopic })
		for topic := range g.rowsByTopic {
			if !isCovered[topic] && !g.isShare && !p.isChained(topic) && p.lacksOffsetIn(g, topic) {
				subjects = append(subjects, plan.CaveatSubject{Group: g.group.Group, Topic: topic})
			}
		}
	}
	if len(subjects) > 0 {
		p.draft.addCaveat(p.producerTopicsCaveat(subjects))
	}
}

// lacksOffsetIn reports whether the group is known to have no committed offset in some partition of a target topic.
func (p *drafter) lacksOffsetIn(g *groupDraft, targetTopic string) bool {
	for part := range int32(partitionsOf(p.to, targetTopic)) {
		if p.to.CommittedOffset(g.group.TargetGroup, targetTopic, part).Absent() {
			return true
		}
	}
	return false
}

// noteTargetOnlyRecords adds a remark if, in a failback, a topic has the same name on both clusters and no flow
// replicates it back. mm2doctor looks for records produced on the standby cluster only near the committed offsets and
// at the log end.
func (p *drafter) noteTargetOnlyRecords() {
	mayLeaveRecordsBehind := func(x *rowDraft) bool {
		isFailbackToSameName := x.Syncs.IsFailback && x.Syncs.HasSameTopicName
		return isFailbackToSameName && x.problem == nil && !p.isReplicatedBack(x.row.Topic)
	}
	for _, g := range p.draft.groups {
		if i := slices.IndexFunc(g.rows, mayLeaveRecordsBehind); i >= 0 {
			g.remark(p.sameNameRemark(g.rows[i].row.Topic))
		}
	}
}

// recentWrite is the age, in ms, below which a partition's last record suggests that producers are still running.
const recentWrite = 10_000

// reportActiveProducers adds a caveat if a source log has grown during planning, or its last record has a recent timestamp.
// Producers can set any timestamp, so the absence of both signs proves nothing.
func (d *Draft) reportActiveProducers(answers []TranslationResult) {
	isRecent := func(ms int64) bool { return d.now-recentWrite < ms && ms < d.now+recentWrite }
	active := map[string]bool{}
	for x := range d.rows {
		found := x.answerIn(answers).RecordMatch
		hasGrown := x.sourceEnd >= 0 && x.row.SourceEnd > x.sourceEnd
		if hasGrown || found != nil && isRecent(found.LastSourceTimestamp) {
			active[x.row.Topic] = true
		}
	}
	var subjects []plan.CaveatSubject
	for _, topic := range slices.Sorted(maps.Keys(active)) {
		subjects = append(subjects, plan.CaveatSubject{Topic: topic})
	}
	if len(subjects) > 0 {
		d.addCaveat(d.activeProducersCaveat(subjects))
	}
}

// reportTransforms adds a caveat if the flow has transforms, and offsets pass records that were not compared. Only a
// comparison shows that a transform has sent records to another partition.
func (d *Draft) reportTransforms() {
	const notCompared = proof.AssumeDeletedOriginsConsumed | proof.AssumeOnlyReplicas
	if !d.flow.HasTransforms() {
		return
	}
	topics := map[string]bool{}
	for x := range d.acceptedRows {
		if x.row.Assumptions&notCompared != 0 && partitionsOf(d.to, x.row.TargetTopic) > 1 {
			topics[x.row.Topic] = true
		}
	}
	var subjects []plan.CaveatSubject
	for _, topic := range slices.Sorted(maps.Keys(topics)) {
		subjects = append(subjects, plan.CaveatSubject{Topic: topic})
	}
	if len(subjects) > 0 {
		d.addCaveat(d.transformsCaveat(subjects))
	}
}
