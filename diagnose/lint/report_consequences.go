package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/secret"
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
	for _, d := range r.drafts {
		key := d.key()
		key.slug = d.repeats
		if index, isReported := r.seen[key]; isReported && !isMerged[key] && d.isRepeatOf(r.drafts[index]) {
			isMerged[d.key()] = true
			r.drafts[index].addPart(d)
		}
	}
	r.drafts = slices.DeleteFunc(r.drafts, func(d draft) bool { return isMerged[d.key()] })
}

func (d draft) mayFollowFrom(cause draft) bool {
	isWrongItself := slices.ContainsFunc(d.advisedChanges(), func(c change) bool { return c.kind != addKey && c.at == d.at })
	return d.severity == finding.Error && !isWrongItself && d.at != cause.at
}

func (d draft) isRepeatOf(other draft) bool {
	return other.severity == finding.Error && slices.Equal(d.advisedChanges(), other.advisedChanges())
}

// addPart keeps a merged finding, so that it is still reported if d is suppressed.
func (d *draft) addPart(effect draft) {
	if len(d.parts) == 0 {
		d.parts = []draft{*d}
	}
	d.parts = append(d.parts, effect)
	d.effects = append(d.effects, finding.RelatedFinding{
		Code:     finding.LookupSlug(effect.slug).Code.String(),
		Slug:     effect.slug,
		Severity: effect.severity,
		Subjects: []finding.Subject{effect.at.subject()},
		Count:    1,
		Cause:    effect.fullCause(),
	})
}

func (r *report) mergeAsConsequence(cause *draft, effect draft) {
	cause.addPart(effect)
	code := finding.LookupSlug(effect.slug).Code
	if len(cause.effects) > 1 {
		return
	}
	cause.severity = finding.Error
	cause.cause += fmt.Sprintf(" %s (%s).", strings.TrimSuffix(cmp.Or(effect.consequence, effect.fullCause()), "."), code)
	// Correcting a key that has no flow prefix would also enable the feature for the reverse flow.
	hasReverse := func(f *flow) bool { return f.reverseFlowForGroups() != nil }
	if finding.IsSwitchedOff(effect.slug) && cause.flow == "" && slices.ContainsFunc(r.files.flowsByName[effect.flow], hasReverse) {
		cause.fixes = effect.fixes
		cause.fixes[0].text = "Remove the line. " + cause.fixes[0].text
		cause.fixes[0].changes = append(cause.fixes[0].changes, removal(cause.at))
	}
}

// partsOf returns the findings that were merged into d. All get the fixes of the whole, since only those were tried. An effect
// gets only their words, so that check --fix does not edit a key whose own finding is suppressed.
func (r *report) partsOf(d draft, fixes []finding.Fix, secrets *secret.Passwords) (parts []finding.Finding) {
	var inWords []finding.Fix
	for _, fix := range fixes {
		fix.AddCaution(fix.Trial.SideEffects)
		inWords = append(inWords, finding.Fix{Mode: fix.Mode, Text: fix.Text, Parts: fix.Parts})
	}
	for i, part := range d.parts {
		part.fixes = nil
		f := r.findingOf(part, secrets)
		f.Fixes = inWords
		if isCause := i == 0; isCause {
			f.Fixes = fixes
		}
		parts = append(parts, f)
	}
	return parts
}
