package lint

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2/loader"
)

// outcome is how the findings differ after a remedy.
type outcome struct {
	isOverBudget     bool
	needsOtherAdvice bool // it comes about only together with other remedies
	cured            []findingKey
	newErrors        []draft
	newWarnings      []draft
	// reversals are new findings whose advice would take the remedy back.
	reversals []draft
}

func (o outcome) objections() []draft { return slices.Concat(o.newErrors, o.reversals) }

// outcomeOf applies a remedy, and runs all rules on the result.
func (t *trial) outcomeOf(r remedy) outcome {
	x := t.excerpts.find(r)
	if x == nil || r.isInert {
		return outcome{}
	}
	if !x.budget.spend(x.size) {
		return outcome{isOverBudget: true}
	}
	return compareFindings(x.originalDrafts(), x.draftsAfter(r.changes), r.changes)
}

// worstOutcomeOf tries a remedy by itself, and then after all that were accepted, because a user may follow either.
func (t *trial) worstOutcomeOf(r remedy) outcome {
	alone, x := t.outcomeOf(r), t.excerpts.find(r)
	if x == nil || r.isInert || len(x.accepted) == 0 || len(alone.objections()) > 0 {
		return alone
	}
	if !x.budget.spend(x.size) {
		return outcome{isOverBudget: true}
	}
	all := slices.Concat(x.accepted, r.changes)
	together := compareFindings(x.originalDrafts(), x.draftsAfter(all), all)
	together.needsOtherAdvice = true
	return together
}

// accept makes a remedy a part of the following trials.
func (t *trial) accept(r remedy) {
	if x := t.excerpts.find(r); x != nil && !r.isUntried && !r.isInert {
		x.accepted = append(x.accepted, r.changes...)
	}
}

func compareFindings(before, after []draft, changes []change) (o outcome) {
	gone, added := withoutPairs(before, after, draft.key)
	// A finding about a missing setting moves with the first line of its flow, and a renamed key keeps a bad value.
	gone, added = withoutPairs(gone, added, func(d draft) findingKey {
		return findingKey{slug: d.slug, file: d.at.file, key: keyAfter(changes, d.at)}
	})
	for _, d := range gone {
		o.cured = append(o.cured, d.key())
	}
	for _, d := range added {
		switch {
		case d.reverses(changes):
			o.reversals = append(o.reversals, d)
		case d.severity == finding.Error:
			o.newErrors = append(o.newErrors, d)
		case d.severity == finding.Warning:
			o.newWarnings = append(o.newWarnings, d)
		}
	}
	return o
}

// withoutPairs drops the findings that are in both lists, unless they have become errors.
func withoutPairs(before, after []draft, keyOf func(draft) findingKey) (gone, added []draft) {
	unpaired := map[findingKey][]draft{}
	for _, d := range before {
		unpaired[keyOf(d)] = append(unpaired[keyOf(d)], d)
	}
	for _, d := range after {
		key := keyOf(d)
		isCounterpart := func(old draft) bool { return old.severity == finding.Error || d.severity != finding.Error }
		if i := slices.IndexFunc(unpaired[key], isCounterpart); i >= 0 {
			unpaired[key] = slices.Delete(unpaired[key], i, i+1)
		} else {
			added = append(added, d)
		}
	}
	for _, d := range before {
		gone = append(gone, unpaired[keyOf(d)]...)
		delete(unpaired, keyOf(d))
	}
	return gone, added
}

func keyAfter(changes []change, at location) string {
	for _, c := range changes {
		if c.kind == renameKey && c.at == at {
			return c.key
		}
	}
	return at.key
}

// advisedChanges returns the changes of the first remedy. Further remedies are for users who want something else.
func (d draft) advisedChanges() []change {
	if len(d.fixes) == 0 {
		return nil
	}
	return d.fixes[0].changes
}

func (d draft) reverses(earlier []change) bool {
	return slices.ContainsFunc(d.advisedChanges(), func(c change) bool { return slices.ContainsFunc(earlier, c.reverses) })
}

// IsSafeEdit reports whether an edited file keeps its flows as they are, and has no new error, unknown key or repeated key. No edit of a
// script's connectors is safe, because their positions are those of an extract.
func IsSafeEdit(original loader.File, edited []byte, o Options) bool {
	if !changesOnlyQuotableLines(original, edited) || !keepsFlows(original, edited, o) {
		return false
	}
	before := parseFiles([]loader.File{original}, o).runRules().drafts
	after := parseFiles([]loader.File{original.WithText(edited)}, o).runRules().drafts
	isTolerable := func(d draft) bool {
		return d.severity != finding.Error && d.slug != slugs.UnknownKey && d.slug != slugs.DuplicateKey
	}
	bySlug := func(d draft) findingKey { return findingKey{slug: d.slug} } // edits move lines and rename keys
	_, added := withoutPairs(before, slices.DeleteFunc(after, isTolerable), bySlug)
	return len(added) == 0
}

// changesOnlyQuotableLines keeps edits out of commands and Secrets, since a diff has to show a changed line as it is.
func changesOnlyQuotableLines(original loader.File, edited []byte) bool {
	before, after := loader.QuotableOf(original), loader.QuotableOf(original.WithText(edited))
	return !before.HasConnectorScript && slices.Equal(before.HiddenLines, after.HiddenLines)
}
