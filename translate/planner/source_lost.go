package planner

import (
	"cmp"

	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// nothingSaved is the problem that no offset of a lost source is known. An empty plan must not look like success.
type nothingSaved struct {
	hasResidents  bool     // groups were left out because they live on the target
	foreignTopics []string // they have checkpoints, but their names do not fit the replication policy
}

// addLastKnownOffsets adds, for a lost source, each group's newest offsets from the state file, the saved snapshot and
// the checkpoints.
func (p *drafter) addLastKnownOffsets() {
	known := p.collectLastKnownOffsets()
	if p.sel.State != nil && !p.sel.Reverse {
		p.draft.storedByPartition = reliableTranslations(p.sel.State)
	}

	seen := map[string]bool{}
	for id, partitions := range known.byGroup {
		seen[id] = true
		p.draft.scope.TotalGroups++
		if !p.isGroupSelected(id) {
			continue
		}
		kind := cmp.Or(known.groupTypes[id], kafka.TypeClassic)
		if reason := p.exclusionOf(&snapshot.Group{ID: id, Type: snapshot.KnownFact(kind)}); reason != notExcluded {
			p.exclude(reason, id)
		} else {
			p.addLastKnownGroup(p.newGroup(id, kind), partitions, known)
		}
	}

	p.addGroupsOfChainedTopics(seen)
	p.addGroupsWithoutSavedOffsets(seen)
	p.draft.scope.Rule = p.describeScopeOfLostSource()
	p.reportNoSuchGroups(seen)
	if len(p.draft.groups) == 0 && len(p.draft.findings) == 0 {
		p.draft.report(nothingSaved{len(p.excluded(residentGroup)) > 0, known.foreignTopics})
	}
}

// reliableTranslations returns, by source partition, the entries of a state file whose target offset skips no record.
func reliableTranslations(state *statefile.State) map[kafka.TopicPartition][]*statefile.Entry {
	byPartition := map[kafka.TopicPartition][]*statefile.Entry{}
	for i := range state.Positions {
		if entry := &state.Positions[i]; isReliable(entry) {
			tp := kafka.TopicPartition{Topic: entry.Topic, Partition: entry.Partition}
			byPartition[tp] = append(byPartition[tp], entry)
		}
	}
	return byPartition
}

// isReliable reports whether the target offset of a state file entry skips no record.
func isReliable(entry *statefile.Entry) bool {
	verdict := entry.Verdict
	isLocated := verdict.FoundFirstUnconsumed() || verdict == exactness.ExactOnComparedFields
	isBound := verdict == exactness.Ambiguous || verdict == exactness.DeletedOnTarget || verdict == exactness.AtOffsetSync
	isChecked := entry.Level == proof.Proved || entry.IsCertified
	isSafeBound := isBound && isChecked || entry.Obstacle != ""
	return entry.Target >= 0 && (isLocated || isSafeBound)
}

// addLastKnownGroup adds g to the draft, with its last known offset in each of the partitions. A group that is
// left without offsets is excluded, unless it has a problem to report, or has been on the target before and can
// resume there.
func (p *drafter) addLastKnownGroup(g *groupDraft, partitions []rowKey, known *lastKnownOffsets) {
	g.reserveRows(len(partitions))
	g.mayLiveOnTarget = p.mayLiveOnTarget(g, partitions)
	for _, key := range partitions {
		if !p.excludesCommit(key, known.newest[key].from.Offset) {
			p.addLastKnownRow(g, key, known)
		}
	}

	if _, hasStayed := p.sel.Move.stayOf(g.group.Group); hasStayed || len(g.rows) > 0 || len(g.problems) > 0 {
		p.draft.groups = append(p.draft.groups, g)
	} else {
		p.exclude(groupWithoutSavedOffsets, g.group.Group)
	}
}

// addLastKnownRow adds a group's last known offset in one partition, with its age and any sign that it was rewound or
// deleted after it was saved.
func (p *drafter) addLastKnownRow(g *groupDraft, key rowKey, known *lastKnownOffsets) {
	last := known.newest[key]
	x := p.addRow(g, sourceOffset{key.topic, key.part, new(last.from), last.basis})
	if x == nil {
		return
	}

	x.row.SourceOffsetAgeMs = max(0, p.now-last.at)
	x.predatesRewind = known.predatesRewind(key)
	x.isSuperseded = p.sel.Arrivals[key.group].supersedes(kafka.TopicPartition{Topic: key.topic, Partition: key.part}, last)
	x.wasDeleted = known.wasDeleted(key, p.sel.State)
	x.savedEntry = known.entries[key]
	// Even if the offset came from a checkpoint, the group resumes where the source log was truncated.
	if s := x.savedEntry; s != nil && s.TruncatedCommit > 0 && s.TruncatedCommit == last.from.Offset {
		x.row.ResumeAt = &s.Offset
	}
}

// addGroupsWithoutSavedOffsets handles the selected groups that have no saved offsets, and so are not in seen. Groups
// that have been on the target before are added to the draft and to seen. Groups that the state file merely names are
// listed as excluded.
func (p *drafter) addGroupsWithoutSavedOffsets(seen map[string]bool) {
	// A group that has been on the target can go on from there, although nothing is known of it since.
	for id := range cmp.Or(p.sel.Move, &Move{}).Stays {
		if !seen[id] && p.isGroupSelected(id) {
			p.draft.scope.TotalGroups++
			seen[id] = true
			p.draft.groups = append(p.draft.groups, p.newGroup(id, kafka.TypeClassic))
		}
	}

	for _, id := range p.sel.State.GroupNames() {
		// A resident, a group that normally runs on the target, needs no offsets unless --group selects it.
		needsNoOffsets := len(p.sel.Groups) == 0 && standing.GroupOf(p.flow, id).IsResident(true)
		if !seen[id] && p.isGroupSelected(id) && !needsNoOffsets {
			p.draft.scope.TotalGroups++
			p.exclude(groupMissingFromState, id)
		}
	}
}
