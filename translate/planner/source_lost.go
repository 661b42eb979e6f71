package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/offset/proof"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/exactness"
	"github.com/mm2doctor/mm2doctor/translate/plan"
	"github.com/mm2doctor/mm2doctor/translate/statefile"
)

// lastKnownOffset is a committed offset of a lost source, recovered from a state file, a saved snapshot or a checkpoint.
type lastKnownOffset struct {
	at    int64 // ms
	basis plan.SourceOffsetOrigin
	from  plan.CommittedOffset
}

// addLastKnownOffsets adds, for a lost source, each group's newest offsets from the state file, the saved snapshot and the checkpoints.
func (p *drafter) addLastKnownOffsets() {
	best := make(map[rowKey]lastKnownOffset, len(p.flow.CheckpointTopicSummary().ValueOr(snapshot.CheckpointSummary{}).Newest))
	kinds := map[string]string{}
	take := func(k rowKey, l lastKnownOffset) {
		if o, ok := best[k]; !ok || l.at > o.at {
			best[k] = l
		}
	}
	f := p.flow
	var foreignTopics []string
	truncated := map[rowKey]*statefile.Entry{}
	if s := p.sel.State; s != nil && !p.sel.Reverse {
		for i := range s.Positions {
			x := &s.Positions[i]
			take(rowKey{x.Group, x.Topic, x.Partition}, lastKnownOffset{
				at:    x.Time,
				basis: plan.FromState,
				from:  plan.CommittedOffset{Offset: cmp.Or(x.TruncatedCommit, x.Offset), LeaderEpoch: kafka.NoLeaderEpoch, Metadata: x.Metadata},
			})
			if x.TruncatedCommit > 0 {
				truncated[rowKey{x.Group, x.Topic, x.Partition}] = x
			}
			isSafeBound := (x.Verdict == exactness.Ambiguous || x.Verdict == exactness.DeletedOnTarget) && (x.Level == proof.Proved || x.IsCertified) || x.Obstacle != ""
			if x.Target >= 0 && (x.Verdict.FoundFirstUnconsumed() || x.Verdict == exactness.ExactOnComparedFields || isSafeBound) {
				tp := kafka.TopicPartition{Topic: x.Topic, Partition: x.Partition}
				if p.draft.storedByPartition == nil {
					p.draft.storedByPartition = map[kafka.TopicPartition][]*statefile.Entry{}
				}
				p.draft.storedByPartition[tp] = append(p.draft.storedByPartition[tp], x)
			}
		}
	}
	if b := p.sel.SavedSnapshot; b != nil {
		old := flow.ClusterByAlias(b, p.from.Alias)
		for _, g := range old.Groups().ValueOr(nil) {
			if kind, _ := g.EffectiveType(); kind != kafka.TypeClassic {
				kinds[g.ID] = string(kind)
			}
			if g.ProtocolType != "" && g.ProtocolType != "consumer" {
				continue
			}
			for _, o := range g.Offsets.ValueOr(nil) {
				take(rowKey{g.ID, o.Topic, o.Partition}, lastKnownOffset{
					at:    b.TakenAt,
					basis: plan.FromSnapshot,
					from:  plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata},
				})
			}
		}
	}
	if c, st := f.CheckpointTopicSummary().Get(); st == snapshot.Known && !p.sel.Reverse {
		for _, x := range c.Newest {
			topic, ok := p.flow.SourceTopicOf(x.Topic)
			if !ok {
				if name, _ := p.flow.GuessTargetTopic(x.Topic); name != x.Topic {
					p.exclude("checkpoints for topics whose names do not match this flow's replication policy", x.Group+" "+x.Topic)
					foreignTopics = append(foreignTopics, x.Topic)
					continue
				}
				topic = x.Topic
			}
			take(rowKey{x.Group, topic, x.Partition}, lastKnownOffset{
				at:    x.Time,
				basis: plan.FromCheckpoint,
				from:  plan.CommittedOffset{Offset: x.Upstream, LeaderEpoch: kafka.NoLeaderEpoch, Metadata: x.Metadata},
			})
		}
	}
	keys := slices.SortedFunc(maps.Keys(best), func(a, b rowKey) int {
		return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.topic, b.topic), cmp.Compare(a.part, b.part))
	})
	groups := map[string]*groupDraft{}
	seen := map[string]bool{}
	unknownFilter := ""
	for i, k := range keys {
		if !seen[k.group] {
			seen[k.group] = true
			p.draft.scope.TotalGroups++
			g := &snapshot.Group{ID: k.group, Type: snapshot.KnownFact(kafka.GroupType(cmp.Or(kinds[k.group], string(kafka.TypeClassic))))}
			reason, unsure := p.exclusionReason(g)
			if unsure != "" {
				unknownFilter = unsure
			}
			switch {
			case len(p.sel.Groups) > 0 && !p.isGroupNamed(k.group):
			case reason != "":
				p.exclude(reason, k.group)
			default:
				groups[k.group] = p.newGroup(k.group, string(g.Type.ValueOr("")))
				groups[k.group].reserveRows(sort.Search(len(keys)-i, func(n int) bool { return keys[i+n].group != k.group }))
			}
		}
		w := groups[k.group]
		if w == nil || p.excludesTopic(k.group, k.topic) {
			continue
		}
		l := best[k]
		if l.from.Offset < 0 {
			p.exclude("partitions with a negative committed offset, which means no offset", fmt.Sprintf("%s %s-%d", k.group, k.topic, k.part))
			continue
		}
		x := p.addRow(w, k.topic, k.part, new(l.from), l.basis, max(0, p.now-l.at))
		if s := truncated[k]; x != nil && s != nil && s.TruncatedCommit == l.from.Offset { // even if the offset came from a checkpoint, resume where the source log was truncated
			x.row.ResumeAt = &s.Offset
		}
	}
	// A group that has been on the target can go on from there, although nothing is known of it since.
	for id := range cmp.Or(p.sel.Move, &Move{}).Stays {
		if !seen[id] && (len(p.sel.Groups) == 0 || p.isGroupNamed(id)) {
			p.draft.scope.TotalGroups++
			seen[id], groups[id] = true, p.newGroup(id, string(kafka.TypeClassic))
		}
	}
	for _, id := range cmp.Or(p.sel.State, &statefile.State{}).ExcludedGroups {
		if !seen[id] && (len(p.sel.Groups) == 0 || p.isGroupNamed(id)) {
			p.draft.scope.TotalGroups++
			p.exclude(excludedWithoutStoredOffsets, id)
		}
	}
	for id, w := range groups {
		if _, hasStayed := p.sel.Move.stayOf(id); hasStayed || len(w.rows) > 0 || len(w.refusals) > 0 {
			p.draft.groups = append(p.draft.groups, w)
		} else {
			p.exclude("groups without saved offsets", id)
		}
	}
	p.describeScope(unknownFilter)
	p.draft.scope.Rule += "; " + p.from.Alias + " is assumed lost: source offsets are the latest found in the state file, snapshot and checkpoints"
	ids := slices.Collect(maps.Keys(seen))
	for _, pattern := range p.sel.Groups {
		if seen[pattern] {
			continue
		}
		if fits, err := flow.CompileNameMatcher([]string{pattern}); err != nil || !slices.ContainsFunc(ids, fits) {
			p.reportNoSuchGroup(pattern)
		}
	}
	if len(p.draft.groups) == 0 && len(p.draft.findings) == 0 { // an empty plan must not look like success
		r := &plan.Refusal{
			Code:   codes.Untranslatable,
			Slug:   slugs.NothingRemembered,
			Reason: fmt.Sprintf("no saved offsets from %s were found in the checkpoints of %s, a state file or a snapshot", p.from.Alias, f.Name()),
			Fix:    "provide what was saved while " + p.from.Alias + " was reachable (--state FILE, a snapshot), or set your own offsets with --from-file",
		}
		switch {
		case len(foreignTopics) > 0:
			r.Reason = fmt.Sprintf("the checkpoints of %s are for topics such as %s, whose names do not match this flow's replication policy: they were written under a different policy", f.Name(), foreignTopics[0])
			r.Fix = "provide the configuration that sets the policy (mm2.properties with replication.policy.class) instead of only addresses"
		case f.CheckpointTopicSummary().Unknown():
			r.Reason += fmt.Sprintf("; checkpoints could not be read (%s)", f.CheckpointTopicSummary().Reason())
		}
		p.draft.findings = append(p.draft.findings, p.draft.finding(r))
	}
	if f.CheckpointTopicSummary().Unknown() {
		p.draft.scope.Rule += fmt.Sprintf("; checkpoints could not be read (%s)", f.CheckpointTopicSummary().Reason())
	}
}
