package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// mergeConsequences makes one finding of one mistake: an error that goes away when a wrong key is renamed becomes a part
// of the finding about that key.
func (r *report) mergeConsequences() {
	isMerged := map[findingKey]bool{}
	for i := range r.drafts {
		cause := &r.drafts[i]
		if _, ok := cause.rename(); !ok || cause.fixes[0].isGuess {
			continue
		}
		o := r.trial.outcomeOf(cause.fixes[0])
		if slices.ContainsFunc(o.newErrors, func(d draft) bool { return finding.LintRuleOf(d.slug).Has(finding.FixedFirst) }) {
			continue // an invalid value only hides the other errors
		}
		for _, key := range o.cured {
			index, isReported := r.seen[key]
			if isReported && !isMerged[key] && r.drafts[index].mayFollowFrom(*cause) {
				isMerged[key] = true
				r.mergeAsConsequence(cause, r.drafts[index])
			}
		}
	}
	r.drafts = slices.DeleteFunc(r.drafts, func(d draft) bool { return isMerged[d.key()] })
}

func (d draft) mayFollowFrom(cause draft) bool {
	isWrongItself := slices.ContainsFunc(d.advisedChanges(), func(c change) bool { return c.kind != addKey && c.at == d.at })
	return d.severity == finding.Error && !isWrongItself && d.at != cause.at
}

func (r *report) mergeAsConsequence(cause *draft, effect draft) {
	code := finding.LookupSlug(effect.slug).Code
	cause.effects = append(cause.effects, finding.RelatedFinding{
		Code:     code.String(),
		Slug:     effect.slug,
		Severity: effect.severity,
		Subjects: []finding.Subject{effect.at.subject()},
		Count:    1,
		Cause:    effect.cause,
	})
	if len(cause.effects) > 1 {
		return
	}
	cause.severity = finding.Error
	cause.cause += fmt.Sprintf(" %s (%s).", strings.TrimSuffix(cmp.Or(effect.consequence, effect.cause), "."), code)
	// Correcting a key that has no flow prefix would also enable the feature for the reverse flow.
	hasReverse := func(f *flow) bool { return f.reverseFlowForGroups() != nil }
	isSwitch := effect.slug == slugs.GroupOffsetSyncDisabled || effect.slug == slugs.FlowNotEnabled
	if isSwitch && cause.flow == "" && slices.ContainsFunc(r.files.flowsByName[effect.flow], hasReverse) {
		cause.fixes = effect.fixes
		cause.fixes[0].text = "Remove the line. " + cause.fixes[0].text
		cause.fixes[0].changes = append(cause.fixes[0].changes, removal(cause.at))
	}
}
