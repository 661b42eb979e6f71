package lint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
)

// maxFollowUps limits how often a remedy is extended by the remedies for the errors that it uncovers.
const maxFollowUps = 2

// reviewAdvice tries every remedy, so that none is printed that brings a new error, or advice to undo it.
func (r *report) reviewAdvice() {
	r.settleRivalRenames()
	r.mergeConsequences()
	flows := r.files.indexFlows()
	byPriority := func(a, b draft) int { return cmp.Compare(b.priority(), a.priority()) }
	for _, d := range slices.SortedStableFunc(slices.Values(r.drafts), byPriority) {
		for i, advice := range d.fixes {
			d.fixes[i] = r.trial.permittedRemedy(advice, flows, d.flow)
		}
		if len(d.fixes) > 0 {
			r.trial.accept(d.fixes[0])
		}
	}
}

// priority decides which of two remedies stands if they do harm together. Starting one more flow comes last, because
// its lines may be leftovers.
func (d draft) priority() finding.Severity {
	if d.slug == slugs.FlowNotEnabled && d.severity == finding.Warning {
		return 0
	}
	return d.severity
}

// permittedRemedy returns the sound form of a remedy or, if the gate refuses that, of its fallback. If the gate refuses both, it
// returns only words that say why.
func (t *trial) permittedRemedy(r remedy, flows flowIndex, flowName string) remedy {
	judged, refusal := flows.passGate(t.soundRemedy(r), flowName)
	if refusal == "" {
		return judged
	}
	if r.fallback != nil && r.fallback.isForOneFlow {
		if other := t.permittedRemedy(*r.fallback, flows, flowName); len(other.changes) > 0 {
			other.needsReview = true
			return other
		}
	}
	return remedy{mode: r.mode, text: refusal, caution: refusal, isWithheld: true}
}

// soundRemedy returns the first of these that passes its trial: the remedy, the remedy with its follow-ups, and its
// fallback. If none does, it returns only words that name the obstacle.
func (t *trial) soundRemedy(r remedy) remedy {
	o := t.worstOutcomeOf(r)
	if len(o.objections()) == 0 {
		r.isUntried = o.isOverBudget
		return r.withLostExcludes(o)
	}
	if completed, ok := t.withFollowUps(r, o); ok {
		return completed
	}
	if r.fallback != nil {
		if other := t.soundRemedy(*r.fallback); len(other.changes) > 0 {
			other.text = strings.ReplaceAll(other.text, obstacleMark, o.obstacle())
			other.needsReview = true
			return other
		}
	}
	return t.withheld(r, o)
}

// withLostExcludes tells how to keep the default of groups.exclude, if the remedy renames a key to that and so replaces it.
func (r remedy) withLostExcludes(o outcome) remedy {
	for _, d := range o.newWarnings {
		isRenamedTo := func(c change) bool { return c.kind == renameKey && c.key == d.at.key }
		if d.slug == slugs.DefaultExcludeLost && slices.ContainsFunc(r.changes, isRenamedTo) {
			r.text = fmt.Sprintf("%s The list then replaces the default, so also, to avoid %s: %s", sentence(r.text), d.name(), d.fixes[0].text)
			break
		}
	}
	return r
}

// withFollowUps adds the remedies for the errors that a remedy uncovers, such as a bad value behind a misspelled key.
func (t *trial) withFollowUps(r remedy, o outcome) (remedy, bool) {
	lacksChanges := func(d draft) bool { return len(d.advisedChanges()) == 0 }
	r.needsReview, r.paraphrase = true, "" // a follow-up may change the same line again, which no diff of the steps shows
	for range maxFollowUps {
		if len(o.reversals) > 0 || slices.ContainsFunc(o.newErrors, lacksChanges) {
			break
		}
		for _, d := range o.newErrors {
			r.changes = slices.Concat(r.changes, d.advisedChanges())
			r.text = fmt.Sprintf("%s Also, to avoid %s: %s", sentence(r.text), d.name(), d.fixes[0].text)
		}
		if o = t.worstOutcomeOf(r); len(o.objections()) == 0 {
			return r, !o.isOverBudget
		}
	}
	return remedy{}, false
}

// withheld returns a remedy without steps, which asks the user to remove an obstacle first.
func (t *trial) withheld(r remedy, o outcome) remedy {
	fix := t.fixOf(r)
	fix.AddCaution(fmt.Sprintf("This fix would lead to %s. %s Settle that in the same change.", o.obstacle(), o.objections()[0].fullCause()))
	return remedy{mode: r.mode, text: fix.Text, caution: fix.Parts.Caution, isWithheld: true}
}

func (o outcome) obstacle() string {
	if o.needsOtherAdvice {
		return o.objections()[0].name() + ", once the other fixes are made"
	}
	return o.objections()[0].name()
}

// name returns a finding's code and slug, such as "MM2D-407 identity-loop".
func (d draft) name() string { return fmt.Sprint(finding.LookupSlug(d.slug).Code, " ", d.slug) }

// settleRivalRenames leaves each key of an mm2.properties to one line, because Java silently keeps only the last. A line
// that has the key already comes first, and then one whose new name is certain.
func (r *report) settleRivalRenames() {
	type newKey struct {
		setup *setup
		key   string
	}
	owners := map[newKey]location{}
	for _, isCertain := range []bool{true, false} {
		for _, d := range r.drafts {
			rename, ok := d.rename()
			if !ok || rename.isCertain != isCertain || d.fixes[0].setup.props == nil {
				continue
			}
			s := d.fixes[0].setup
			owner, isTaken := owners[newKey{s, rename.key}]
			if e, isSet := s.props.Lookup(rename.key); isSet && !(s.clustersInferred && e.Key == "clusters") {
				owner, isTaken = s.entryLocation(e), true
			}
			isReplaced := owner.key == rename.key || !isCertain // of two certain lines, the user has to choose
			if !isTaken {
				owners[newKey{s, rename.key}] = rename.at
			} else if isReplaced && owner != rename.at {
				d.fixes[0] = s.removalBesideRival(rename.at, rename.key, owner.line)[0]
				r.pointToRivalValue(owner, rename)
			}
		}
	}
}

// removalBesideRival is the remedy for a line whose right name another line has, or is about to get.
func (s *setup) removalBesideRival(at location, key string, rivalLine int) []remedy {
	return s.fixBy(removal(at), "Remove the line. The key that takes effect is %s; keep the value that you want on line %d.", key, rivalLine)
}

// pointToRivalValue leaves the value to the user if the line that gets a key, and one that is removed for it, disagree.
func (r *report) pointToRivalValue(owner location, removed change) {
	for _, d := range r.drafts {
		if rename, ok := d.rename(); ok && rename.at == owner && rename.value != removed.value {
			fix := &d.fixes[0]
			fix.text = fmt.Sprintf("%s Line %d asks for another value; keep the one that you want.", sentence(fix.text), removed.at.line)
			fix.paraphrase, fix.needsReview = "", true
		}
	}
}

// rename returns the advice to give the finding's own key another name, if there is such advice.
func (d draft) rename() (change, bool) {
	changes := d.advisedChanges()
	if len(changes) == 0 {
		return change{}, false
	}
	c := changes[0]
	return c, c.kind == renameKey && c.at == d.at && !c.hasStandIn()
}
