package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// validateMaps rejects --group-map and --topic-map entries for unknown groups or topics: a typo would commit offsets under the wrong name.
func (p *drafter) validateMaps() error {
	if p.sel.SourceLost {
		return nil // the source's groups and topics cannot be listed
	}
	if gs, st := p.from.Groups().Get(); st == snapshot.Known && p.from.GroupsComplete.ValueOr(false) {
		for _, id := range slices.Sorted(maps.Keys(p.sel.GroupMap)) {
			if !slices.ContainsFunc(gs, func(g snapshot.Group) bool { return g.ID == id }) {
				return fmt.Errorf("--group-map %s=%s: there is no group %s on %s; its id on that cluster goes before the =", id, p.sel.GroupMap[id], id, p.from.Alias)
			}
		}
	}
	for _, topic := range slices.Sorted(maps.Keys(p.sel.TopicMap)) {
		if p.from.LookupTopic(topic).Absent() {
			return fmt.Errorf("--topic-map %s=%s: there is no topic %s on %s; its name on that cluster goes before the =", topic, p.sel.TopicMap[topic], topic, p.from.Alias)
		}
		if to := p.sel.TopicMap[topic]; p.sel.TargetCandidates != nil && p.to.LookupTopic(to).Absent() {
			return fmt.Errorf("--topic-map %s=%s: there is no topic %s on %s; the name of the target topic goes after the =", topic, to, to, p.to.Alias)
		}
	}
	return nil
}

func (p *drafter) reportNoSuchTopics() {
	ts, st := p.from.Topics.Get()
	if st != snapshot.Known || p.sel.SourceLost || len(p.sel.Overrides) > 0 {
		return
	}
	for _, pattern := range p.sel.Topics {
		m, err := flow.CompileNameMatcher([]string{pattern})
		if err != nil || slices.ContainsFunc(ts, func(t snapshot.Topic) bool { return m(t.Name) }) {
			continue
		}
		f := p.draft.finding(&plan.Refusal{
			Code:   codes.GroupNotOnSource,
			Slug:   slugs.TopicNotOnSource,
			Reason: fmt.Sprintf("--topic %s matches no topic on %s", pattern, p.from.Alias),
			Fix:    didYouMean(ts, func(t snapshot.Topic) string { return t.Name }, pattern) + "use the name as it appears on " + p.from.Alias + "; mm2doctor diagnose --topic shows the command that lists the topics",
		})
		f.Subject.Topic = pattern
		p.draft.findings = append(p.draft.findings, f)
	}
}

func didYouMean[T any](all []T, nameOf func(T) string, typed string) string {
	var names []string
	for _, x := range all {
		if name := nameOf(x); name != typed { // never suggest the typo itself: the snapshot lists every --group name, even unknown ones
			names = append(names, name)
		}
	}
	near := finding.SimilarNames(names, typed)
	if len(near) == 0 {
		return ""
	}
	return "did you mean " + strings.Join(near, " or ") + "? Otherwise "
}
