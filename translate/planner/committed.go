package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/kafka"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

func (p *drafter) addCommittedOffsets() error {
	if p.from.Groups().Unknown() {
		return ClusterReadError{fmt.Errorf("the groups on %s could not be listed (%s), so there are no offsets to translate; connect to it, or use --source-lost if it is permanently lost", p.from.Alias, p.from.Groups().Reason())}
	}
	gs := p.from.Groups().ValueOr(nil)
	matched := map[string]bool{}
	unknownFilter := ""
	for i := range gs {
		g := &gs[i]
		if flow.IsDeadGroupWithoutOffsets(g) {
			continue
		}
		p.draft.scope.TotalGroups++
		if len(p.sel.Groups) > 0 {
			if !p.isGroupNamed(g.ID) {
				continue
			}
			matched[g.ID] = true
		}
		reason, unsure := p.exclusionReason(g)
		if unsure != "" {
			unknownFilter = unsure
		}
		if reason == excludedByFilter || reason == excludedByDefault || reason == excludedAsStreams {
			p.draft.excluded = append(p.draft.excluded, g)
		}
		if reason != "" {
			p.exclude(reason, g.ID)
			continue
		}
		p.addGroup(g)
	}
	p.addVanishedGroups(matched)
	p.describeScope(unknownFilter)
	p.reportUnlistedGroups()
	for _, pattern := range p.sel.Groups {
		if matched[pattern] {
			continue
		}
		m, err := flow.CompileNameMatcher([]string{pattern})
		if err != nil {
			return fmt.Errorf("--group: %w", err)
		}
		hit := false
		for id := range matched {
			hit = hit || m(id)
		}
		if !hit {
			p.reportNoSuchGroup(pattern)
		}
	}
	return nil
}

func (p *drafter) describeScope(unknownFilter string) {
	f := p.flow.Name()
	switch {
	case len(p.sel.Groups) > 0:
		p.draft.scope.Rule = "selected by --group (" + strings.Join(p.sel.Groups, ", ") + ")"
	case p.sel.NoMirrorMaker:
		p.draft.scope.Rule = "all groups with commits on topics that have a target topic"
	case p.sel.Options.AllGroups:
		p.draft.scope.Rule = "--all-groups: all groups with commits on replicated topics"
	case unknownFilter != "":
		p.draft.scope.Rule = "all groups with commits on replicated topics, because the group filter of " + f + " is unknown (" + unknownFilter + ")"
	default:
		p.draft.scope.Rule = "groups that pass the filters of " + f + " and have commits on replicated topics"
	}
	if len(p.sel.Topics) > 0 {
		p.draft.scope.Rule += ", topics selected by --topic (" + strings.Join(p.sel.Topics, ", ") + ")"
	}
	if !p.from.GroupsComplete.ValueOr(false) && p.from.ListGroupsError() == nil {
		p.draft.scope.Rule += "; groups on " + p.from.Alias + " that are hidden by ACLs are not included"
	}
}

// ClusterReadError wraps a planning error caused by cluster data that could not be read, as opposed to an invalid request.
type ClusterReadError struct{ error }

func (c ClusterReadError) Unwrap() error { return c.error }

func (p *drafter) reportNoSuchGroup(pattern string) {
	because := fmt.Sprintf("--group %s matches no group on %s", pattern, p.from.Alias)
	if !p.from.GroupsComplete.ValueOr(false) {
		because += fmt.Sprintf(", among those that could be listed (%s)", cmp.Or(p.from.GroupsComplete.Reason(), notAsked))
	}
	if g := p.to.Group(pattern); flow.IsLiteralPattern(pattern) && g != nil && !flow.IsDeadGroupWithoutOffsets(g) {
		because += fmt.Sprintf("; a group of that name exists on %s, but offsets are not translated from there", p.to.Alias)
	}
	meant := didYouMean(p.from.Groups().ValueOr(nil), func(g snapshot.Group) string { return g.ID }, pattern)
	if strings.Contains(pattern, ",") {
		meant += "repeat --group for each group, or "
	}
	f := p.draft.finding(&plan.Refusal{
		Code:   codes.GroupNotOnSource,
		Reason: because,
		Fix:    meant + "check the name: diagnose -v, with the same input, lists the groups",
	})
	f.Subject.Group = pattern
	p.draft.findings = append(p.draft.findings, f)
}

// exclusionReason returns why a group is omitted from the plan, or "". unsure is set, to the cause, if the group filter is unknown.
func (p *drafter) exclusionReason(g *snapshot.Group) (reason, unsure string) {
	named := len(p.sel.Groups) > 0
	kind, _ := g.EffectiveType()
	switch {
	case g.ProtocolType != "" && g.ProtocolType != "consumer" && kind == kafka.TypeClassic:
		return "Connect workers and other non-consumer groups", ""
	case kafka.IsConsoleConsumer(g.ID) && !slices.Contains(p.sel.Groups, g.ID):
		return "console consumers", ""
	case p.isLeftOutAsResident(g.ID):
		return excludedAsResident, ""
	case kind == kafka.TypeStreams && !p.sel.Options.IncludeStreams:
		return excludedAsStreams, ""
	case named || p.sel.Options.AllGroups:
		return "", ""
	}
	if s := p.sel.State; s != nil && s.Index().IsExcluded[g.ID] { // the state file records which groups the filter excluded
		return excludedByFilter, ""
	}
	rules := p.flow
	if p.sel.Reverse {
		rules = p.reverseFlow
	}
	if rules == nil { // failback without a reverse flow: use the forward flow's group filter
		rules = p.flow
	}
	switch d := rules.ExplainGroupFilter(g.ID); {
	case !d.Known:
		return "", d.Why
	case !d.Passes && d.ByDefault:
		return excludedByDefault, ""
	case !d.Passes:
		return excludedByFilter, ""
	}
	return "", ""
}

func (p *drafter) addGroup(g *snapshot.Group) {
	kind, known := g.EffectiveType()
	w := p.newGroup(g.ID, string(kind))
	ofTarget := len(w.refusals) // the refusals so far all concern the group on the target
	if !known {
		w.refusals = append(w.refusals, refusalForUnknown(codes.RefusedGroupType, fmt.Sprintf("the type of group %s on %s", g.ID, p.from.Alias), g.Type.Reason()))
	}
	if kind == kafka.TypeShare {
		p.addShareGroupRows(w, g)
	} else {
		p.addOffsetRows(w, g)
	}
	p.addRepartitionedRows(w, plan.FromCommit)
	switch {
	case len(w.rows) > 0, p.sel.Move != nil && len(p.sel.Move.Subscriptions[g.ID])+len(p.sel.Move.Stays[g.ID].Topics) > 0:
		if w.group.IsActiveOnSource = g.State.ValueOr("").Active(); w.group.IsActiveOnSource {
			w.group.Remarks = append(w.group.Remarks, fmt.Sprintf("it is still consuming on %s, so these offsets fall behind: before a failover, stop its consumers "+
				"and translate again. A plan saved with --plan-out is a backup, because Kafka can expire a group's "+
				"old offsets once the group is empty", p.from.Alias))
		}
		p.draft.groups = append(p.draft.groups, w)
	case len(w.refusals) > ofTarget:
		p.draft.groups = append(p.draft.groups, w)
	}
}

func (p *drafter) newGroup(id, kind string) *groupDraft {
	w := &groupDraft{group: plan.Group{Group: id, TargetGroup: id, Type: kind, Rows: []plan.Row{}}, isShare: kind == string(kafka.TypeShare)}
	if to := p.sel.GroupMap[id]; to != "" {
		w.group.TargetGroup = to
	}
	p.checkTargetGroup(w)
	return w
}

func (p *drafter) addOffsetRows(w *groupDraft, g *snapshot.Group) {
	if g.Offsets.Unknown() {
		w.refusals = append(w.refusals, refusalForUnknown(codes.Untranslatable, fmt.Sprintf("the committed offsets of group %s on %s", g.ID, p.from.Alias), cmp.Or(g.Offsets.Reason(), notAsked)))
		return
	}
	os := g.Offsets.ValueOr(nil)
	if len(os) == 0 {
		p.exclude("groups without committed offsets", g.ID)
	}
	w.reserveRows(len(os))
	for _, o := range os {
		if p.excludesTopic(g.ID, o.Topic) {
			continue
		}
		if o.Offset < 0 {
			p.exclude("partitions with a negative committed offset, which means no offset", fmt.Sprintf("%s %s-%d", g.ID, o.Topic, o.Partition))
			continue
		}
		p.addRow(w, o.Topic, o.Partition, &plan.CommittedOffset{Offset: o.Offset, LeaderEpoch: o.LeaderEpoch, Metadata: o.Metadata}, plan.FromCommit, 0)
	}
}

func (p *drafter) excludesTopic(group, topic string) bool {
	named := slices.Contains(p.sel.Topics, topic)
	switch {
	case len(p.sel.Topics) > 0 && !p.isTopicNamed(topic):
		p.exclude("commits on topics not selected by --topic", group)
		return true
	case p.flow.IsKafkaOrMM2InternalTopic(topic) && !named:
		p.exclude("commits on internal topics of Kafka and MirrorMaker 2", group)
		return true
	}
	return false
}
