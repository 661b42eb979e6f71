package answer

import (
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/finding/slugs"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/mm2/gate"
)

// Remedy is one fix, with the causes that it ends.
type Remedy struct {
	Causes []*finding.Finding
	Fix    *finding.Fix // nil if the lead has none
}

// maxRemedies is the number of fixes that a reader can be asked to carry out before looking again.
const maxRemedies = 3

// Remedies returns the fixes to carry out now, in their order, and the causes that are left for the next diagnosis.
func (a *Answer) Remedies(r *finding.Report) (now []Remedy, later []*finding.Finding) {
	for _, next := range a.withMistakesFirst(withRepeatsLast(a.allRemedies(r))) {
		if len(now) == maxRemedies || next.Fix == nil && next.Causes[0] != a.Lead || slices.ContainsFunc(now, next.mustWaitFor) {
			later = append(later, next.Causes...)
		} else {
			now = append(now, next)
		}
	}
	return a.withDeletionsLast(now), later
}

// withDeletionsLast moves a fix that only deletes offsets on the target behind the repair of a stopped flow. It leaves the new
// offsets to MirrorMaker 2, which until then would commit none, or its old checkpoints.
func (a *Answer) withDeletionsLast(all []Remedy) []Remedy {
	endsStop := func(x Remedy) bool { return slices.ContainsFunc(x.Causes, a.HoldsUpFlow) }
	var others, deletions []Remedy
	for i, x := range all {
		if x.onlyDeletesOffsets() && slices.ContainsFunc(all[i+1:], endsStop) {
			deletions = append(deletions, x)
		} else {
			others = append(others, x)
		}
	}
	return append(others, deletions...)
}

func (x Remedy) onlyDeletesOffsets() bool {
	isOfOther := func(effect gate.Effect) bool { return effect.Object.Kind != gate.KindGroup }
	doesMore := func(step finding.FixStep) bool {
		return !step.Destructive || slices.ContainsFunc(step.Effects, isOfOther)
	}
	return x.Fix != nil && len(x.Fix.Steps) > 0 && !slices.ContainsFunc(x.Fix.Steps, doesMore)
}

func (a *Answer) allRemedies(r *finding.Report) (all []Remedy) {
	for n, f := range a.Causes {
		isAsked := func(earlier *finding.Finding) bool { return asksSameQuestion(earlier, f) }
		if f != a.Lead && a.precedenceOf(f) == harmsNoGroup || slices.ContainsFunc(a.Causes[:n], isAsked) {
			continue
		}
		own := Remedy{Causes: []*finding.Finding{f}}
		if fixes := ApplicableFixes(r, f); len(fixes) > 0 {
			own.Fix = fixes[0]
		}
		if i := slices.IndexFunc(all, own.isDoneBy); i >= 0 {
			all[i].Causes = append(all[i].Causes, f)
		} else {
			all = append(all, own)
		}
	}
	return all
}

// asksSameQuestion allows for two opposite flows, each of which asks where a group lives.
func asksSameQuestion(f, g *finding.Finding) bool {
	return f.Code == codes.GroupHomeUnknown && g.Code == f.Code && slices.Equal(groupsOf(f), groupsOf(g))
}

// isDoneBy reports whether an earlier remedy has the same fix, or starts in any case the service that is all of this one.
func (x Remedy) isDoneBy(earlier Remedy) bool {
	if x.Fix == nil || earlier.Fix == nil {
		return false
	}
	isNew := func(step finding.FixStep) bool {
		return !slices.ContainsFunc(earlier.Fix.Steps, func(done finding.FixStep) bool {
			return done.Command == step.Command && (step.IsService || done.Text == step.Text)
		})
	}
	startsService := slices.ContainsFunc(x.Fix.Steps, func(step finding.FixStep) bool { return step.IsService })
	return x.Fix.IsSameAs(earlier.Fix) || startsService && len(earlier.Fix.OnlyIf) == 0 && !slices.ContainsFunc(x.Fix.Steps, isNew)
}

// withMistakesFirst keeps the question whether a group needs a failover from crowding out the fix of a fault. So it does with what
// MirrorMaker 2 cannot translate, which may also be different once the fault is mended.
func (a *Answer) withMistakesFirst(all []Remedy) []Remedy {
	var mistakes, graveLimits, questions, limits []Remedy
	for _, x := range all {
		switch f := x.Causes[0]; {
		case f == a.Lead:
			mistakes = append(mistakes, x)
		case a.isLimitOfTranslation(f) && f.Severity == finding.Error:
			graveLimits = append(graveLimits, x)
		case a.isLimitOfTranslation(f):
			limits = append(limits, x)
		case a.asksIfNeeded(f) || f.IsBackground:
			questions = append(questions, x)
		default:
			mistakes = append(mistakes, x)
		}
	}
	return slices.Concat(mistakes, graveLimits, questions, limits)
}

func (a *Answer) asksIfNeeded(f *finding.Finding) bool {
	row := a.RowOf(f)
	return f.Kind == finding.KindQuestion && row != nil && (row.Effect == NoOffset || row.Effect == NotSynced)
}

// isLimitOfTranslation reports whether groups only lack an offset sync near their offsets, as they may in a flow without any fault.
func (a *Answer) isLimitOfTranslation(f *finding.Finding) bool {
	row := a.RowOf(f)
	lacksOffsetSync := f.Code == codes.OffsetBeforeOldestSync || f.Code == codes.TooManyDuplicates || f.Slug == slugs.SourceReadAgain
	return lacksOffsetSync && (row == nil || row.Harm != LosesRecords)
}

// withRepeatsLast keeps one mistake, which has a finding for each of its groups or topics, from crowding out the others.
func withRepeatsLast(all []Remedy) []Remedy {
	var first, repeats []Remedy
	for _, x := range all {
		if slices.ContainsFunc(first, func(earlier Remedy) bool { return IsSameMistake(earlier.Causes[0], x.Causes[0]) }) {
			repeats = append(repeats, x)
		} else {
			first = append(first, x)
		}
	}
	return append(first, repeats...)
}

// IsSameMistake reports whether two findings differ only in their subject.
func IsSameMistake(f, g *finding.Finding) bool {
	return f.Flow == g.Flow && f.ID == g.ID && f.Slug == g.Slug && f.Kind == g.Kind
}

// mustWaitFor reports whether a fix may be wrong once an earlier one is done. Each was made for the clusters as they are now.
func (x Remedy) mustWaitFor(earlier Remedy) bool {
	changed := earlier.changes()
	return earlier.decidesOtherFixes() || slices.ContainsFunc(x.changes(), func(c change) bool { return slices.Contains(changed, c) })
}

// decidesOtherFixes is true for an unreachable cluster, a loop, and the question which cluster is production.
func (x Remedy) decidesOtherFixes() bool {
	comesFirst := func(f *finding.Finding) bool {
		isDenialOfGroup := f.Code == codes.ACLMissing && f.Subject.Group != "" // no other fault follows from that
		return f.ComesFirst && !isDenialOfGroup || f.IsAboutConnection()
	}
	return slices.ContainsFunc(x.Causes, comesFirst) || x.Fix != nil && slices.ContainsFunc(x.Fix.OnlyIf, gate.Condition.IsAboutProduction)
}

// change is a setting or a set of offsets that only one fix of a screen may change.
type change struct {
	object gate.Object
	field  string
}

func (x Remedy) changes() (changes []change) {
	if x.Fix == nil {
		return nil
	}
	for _, step := range x.Fix.Steps {
		for _, effect := range step.Effects {
			switch isSetting := effect.Action == gate.Set && effect.Object.Kind == gate.KindConnector; {
			case isSetting && strings.HasPrefix(effect.Field, mm2.KeyTopics): // of any flow: two filters may make a loop together
				changes = append(changes, change{field: mm2.KeyTopics})
			case isSetting: // one line of a file may serve all connectors
				changes = append(changes, change{gate.Connector(effect.Object.Flow, ""), effect.Field})
			case effect.Action == gate.Rewind, effect.Action == gate.Delete:
				changes = append(changes, change{object: effect.Object})
			}
		}
	}
	return changes
}

// ApplicableFixes returns the fixes of f that suit the way MirrorMaker 2 is deployed or, if none does, its first fix.
func ApplicableFixes(r *finding.Report, f *finding.Finding) (fixes []*finding.Fix) {
	var mode mm2.DeploymentMode
	for _, info := range r.Flows {
		if info.Name == f.Flow || len(r.Flows) == 1 {
			mode = info.Mode
		}
	}
	for i := range f.Fixes {
		if x := &f.Fixes[i]; x.Mode == mode || x.Mode == mm2.ModeKafka || x.Mode == "" {
			fixes = append(fixes, x)
		}
	}
	if len(fixes) == 0 && len(f.Fixes) > 0 {
		return []*finding.Fix{&f.Fixes[0]}
	}
	return fixes
}
