package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/residence"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// addLastKnownOffsets adds, for a lost source, each group's newest offsets from the state file, the saved snapshot and the checkpoints.
func (p *drafter) addLastKnownOffsets() {
	known := p.collectLastKnownOffsets()
	if p.sel.State != nil && !p.sel.Reverse {
		p.draft.storedByPartition = reliableTranslations(p.sel.State)
	}
	seen := map[string]bool{}
	unknownFilter := ""
	for id, partitions := range known.byGroup {
		seen[id] = true
		p.draft.scope.TotalGroups++
		kind := cmp.Or(known.groupTypes[id], kafka.TypeClassic)
		reason, unsure := p.exclusionReason(&snapshot.Group{ID: id, Type: snapshot.KnownFact(kind)})
		unknownFilter = cmp.Or(unsure, unknownFilter)
		switch {
		case !p.isGroupSelected(id):
		case reason != "":
			p.exclude(reason, id)
		default:
			p.addLastKnownGroup(p.newGroup(id, string(kind)), partitions, known)
		}
	}
	p.addGroupsWithoutSavedOffsets(seen)
	p.describeScopeOfLostSource(unknownFilter)
	p.reportUnmatchedGroupPatterns(seen)
	if len(p.draft.groups) == 0 && len(p.draft.findings) == 0 { // an empty plan must not look like success
		p.reportNothingSaved(known.foreignTopics)
	}
}

// reliableTranslations returns, by source partition, the entries of a state file whose target offset skips no record.
func reliableTranslations(s *statefile.State) map[kafka.TopicPartition][]*statefile.Entry {
	byPartition := map[kafka.TopicPartition][]*statefile.Entry{}
	for i := range s.Positions {
		x := &s.Positions[i]
		isLocated := x.Verdict.FoundFirstUnconsumed() || x.Verdict == exactness.ExactOnComparedFields
		isBound := x.Verdict == exactness.Ambiguous || x.Verdict == exactness.DeletedOnTarget || x.Verdict == exactness.AtOffsetSync
		isChecked := x.Level == proof.Proved || x.IsCertified
		isSafeBound := isBound && isChecked || x.Obstacle != ""
		if x.Target >= 0 && (isLocated || isSafeBound) {
			tp := kafka.TopicPartition{Topic: x.Topic, Partition: x.Partition}
			byPartition[tp] = append(byPartition[tp], x)
		}
	}
	return byPartition
}

func (p *drafter) isGroupSelected(id string) bool {
	return len(p.sel.Groups) == 0 || p.isGroupNamed(id)
}

func (p *drafter) addLastKnownGroup(w *groupDraft, partitions []rowKey, known *lastKnownOffsets) {
	w.reserveRows(len(partitions))
	w.mayLiveOnTarget = p.mayLiveOnTarget(w, partitions)
	for _, k := range partitions {
		if p.excludesTopic(k.group, k.topic) {
			continue
		}
		l := known.newest[k]
		if l.from.Offset < 0 {
			p.exclude("partitions with a negative committed offset, which means no offset", fmt.Sprintf("%s %s-%d", k.group, k.topic, k.part))
			continue
		}
		x := p.addRow(w, k.topic, k.part, new(l.from), l.basis, max(0, p.now-l.at))
		if x == nil {
			continue
		}
		x.predatesRewind, x.wasDeleted, x.savedEntry = known.predatesRewind(k), known.wasDeleted(k, p.sel.State), known.entries[k]
		// Even if the offset came from a checkpoint, the group resumes where the source log was truncated.
		if s := x.savedEntry; s != nil && s.TruncatedCommit > 0 && s.TruncatedCommit == l.from.Offset {
			x.row.ResumeAt = &s.Offset
		}
	}
	id := w.group.Group
	if _, hasStayed := p.sel.Move.stayOf(id); hasStayed || len(w.rows) > 0 || len(w.refusals) > 0 {
		p.draft.groups = append(p.draft.groups, w)
	} else {
		p.exclude("groups without saved offsets", id)
	}
}

// addGroupsWithoutSavedOffsets accounts for the groups that are known only by name. It adds those that it plans to seen.
func (p *drafter) addGroupsWithoutSavedOffsets(seen map[string]bool) {
	// A group that has been on the target can go on from there, although nothing is known of it since.
	for id := range cmp.Or(p.sel.Move, &Move{}).Stays {
		if !seen[id] && p.isGroupSelected(id) {
			p.draft.scope.TotalGroups++
			seen[id] = true
			p.draft.groups = append(p.draft.groups, p.newGroup(id, string(kafka.TypeClassic)))
		}
	}
	for _, id := range p.sel.State.GroupNames() {
		needsNoOffsets := len(p.sel.Groups) == 0 && residence.IsResident(p.flow, id, true)
		if !seen[id] && p.isGroupSelected(id) && !needsNoOffsets {
			p.draft.scope.TotalGroups++
			p.exclude(excludedWithoutStoredOffsets, id)
		}
	}
}

func (p *drafter) describeScopeOfLostSource(unknownFilter string) {
	p.describeScope(unknownFilter)
	p.draft.scope.Rule += "; " + p.from.Alias + " is assumed lost: source offsets are the latest found in the state file, snapshot and checkpoints"
	if checkpoints := p.flow.CheckpointSummary; checkpoints.Unknown() {
		p.draft.scope.Rule += fmt.Sprintf("; checkpoints could not be read (%s)", checkpoints.Reason())
	}
}

func (p *drafter) reportUnmatchedGroupPatterns(seen map[string]bool) {
	ids := slices.Collect(maps.Keys(seen))
	for _, pattern := range p.sel.Groups {
		if seen[pattern] {
			continue
		}
		if fits, err := flow.CompileNameMatcher([]string{pattern}); err != nil || !slices.ContainsFunc(ids, fits) {
			p.reportNoSuchGroup(pattern)
		}
	}
}

func (p *drafter) reportNothingSaved(foreignTopics []string) {
	f := p.flow
	r := &plan.Refusal{
		Code:   codes.Untranslatable,
		Slug:   slugs.NothingRemembered,
		Reason: fmt.Sprintf("no saved offsets from %s were found in the checkpoints of %s, a state file or a snapshot", p.from.Alias, f.Name()),
		Fix:    "provide what was saved while " + p.from.Alias + " was reachable (--state FILE, a snapshot), or set your own offsets with --from-file",
	}
	switch {
	case len(p.exclusions[excludedAsResident]) > 0:
		r.Reason = fmt.Sprintf("all groups with saved offsets from %s live on %s", p.from.Alias, p.to.Alias)
		r.Fix = "name a group with --group if it must fail over all the same; for other groups, " + r.Fix
	case len(foreignTopics) > 0:
		r.Reason = fmt.Sprintf("the checkpoints of %s are for topics such as %s, whose names do not match this flow's replication policy: they were written under a different policy", f.Name(), foreignTopics[0])
		r.Fix = "provide the configuration that sets the policy (mm2.properties with replication.policy.class) instead of only addresses"
	case f.CheckpointSummary.Unknown():
		r.Reason += fmt.Sprintf("; checkpoints could not be read (%s)", f.CheckpointSummary.Reason())
	}
	p.draft.findings = append(p.draft.findings, p.draft.finding(r))
}
