package bugs

import (
	"fmt"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/tristate"
)

// Applicability says how strong the evidence is that a bug affects a flow.
type Applicability uint8

const (
	// DoesNotApply means that the version is unaffected or a condition does not hold.
	DoesNotApply Applicability = iota
	// MayApply means that the version is affected or unknown, but the evidence is inconclusive. It never produces a finding by itself.
	MayApply
	// AppliesWithoutSymptoms means that the version and all conditions match but no damage is visible. Cosmetic bugs never rank higher.
	AppliesWithoutSymptoms
	// DamageOnRestart means that the version and all conditions match, and the next task or worker restart will cause the damage.
	DamageOnRestart
	// DoesDamageNow means that the version and conditions match and a symptom is visible. If the symptom is Conclusive, conditions that
	// mm2doctor cannot observe count as met.
	DoesDamageNow
)

func (a Applicability) String() string {
	return [...]string{"does not apply", "may apply", "exposed", "will on restart", "does damage now"}[min(a, DoesDamageNow)]
}

type Assessment struct {
	Applicability Applicability
	Reason        string
}

// Assess determines whether and why the bug affects the flow described by f. It checks MirrorMaker 2's version, not the brokers'.
func (b Bug) Assess(f FlowFacts) Assessment {
	version, words := b.checkVersion(f.MM2)
	if version == tristate.No {
		return Assessment{Reason: words}
	}
	holds, texts := tristate.Yes, []string(nil)
	for _, c := range b.Conditions {
		if c.Test == nil {
			continue
		}
		switch c.Test(&f) {
		case tristate.No:
			return Assessment{Reason: "condition not met: " + c.Text}
		case tristate.Yes:
			texts = append(texts, c.Text)
		default:
			holds = tristate.Unknown
		}
	}
	shown, _ := b.observedSymptoms(&f)
	var a Assessment
	a.Applicability = b.rank(version, &f)
	a.Reason = explainApplicability(a.Applicability, version, holds, words, texts, shown)
	return a
}

// ApplicabilityFunc returns a function that rates how far the bug applies to each partition of one flow. The flow's
// MirrorMaker 2 version is checked only once, so do not use the function for another flow. isAffected is true only if
// every release that may be running has the bug; otherwise the function never rates it higher than MayApply.
func (b Bug) ApplicabilityFunc(flow FlowFacts) (_ func(*FlowFacts) Applicability, isAffected bool) {
	version := b.inRange(flow.MM2)
	return func(f *FlowFacts) Applicability { return b.rank(version, f) }, version == tristate.Yes
}

func (b *Bug) rank(version tristate.Value, f *FlowFacts) Applicability {
	if version == tristate.No {
		return DoesNotApply
	}
	holds, unseen := version == tristate.Yes, false
	for _, c := range b.Conditions {
		if c.Test == nil {
			unseen = true
			continue
		}
		answer := c.Test(f)
		if answer == tristate.No {
			return DoesNotApply
		}
		holds = holds && answer == tristate.Yes
	}
	shown, proved := b.observedSymptoms(f)
	switch certain := holds && (!unseen || proved); {
	case !certain, len(shown) == 0 && len(b.Conditions) == 0:
		return MayApply
	case b.Impact == Cosmetic:
		return AppliesWithoutSymptoms
	case len(shown) > 0:
		return DoesDamageNow
	case b.TriggeredByRestart:
		return DamageOnRestart
	}
	return AppliesWithoutSymptoms
}

func (b *Bug) observedSymptoms(f *FlowFacts) (texts []string, proved bool) {
	for _, s := range b.Symptoms {
		if s.Test != nil && s.Test(f) == tristate.Yes {
			texts = append(texts, s.Text)
			proved = proved || s.Conclusive
		}
	}
	for _, logMatch := range f.Logs {
		if logMatch.ID == b.ID && logMatch.IsConclusive() {
			texts = append(texts, fmt.Sprintf("the log contains %q", logMatch.Pattern.displayText()))
			proved = true
		}
	}
	return texts, proved
}

func (b Bug) checkVersion(r mm2.VersionRange) (tristate.Value, string) {
	switch b.inRange(r) {
	case tristate.Yes:
		return tristate.Yes, fmt.Sprintf("this MirrorMaker 2 version (%v) has bug %s, "+
			"which affects %s", r, b.ID, b.affectedText())
	case tristate.No:
		return tristate.No, fmt.Sprintf("not affected: MirrorMaker 2 (%v); affected range: %s", r, b.affectedText())
	}
	return tristate.Unknown, fmt.Sprintf("the version of MirrorMaker 2 (%v); affected range: %s", r, b.affectedText())
}

func explainApplicability(rank Applicability, version, holds tristate.Value, words string, conditions, shown []string) string {
	parts := []string{}
	if version == tristate.Yes {
		parts = append(parts, words)
	} else {
		parts = append(parts, "unknown: "+words)
	}
	if len(conditions) > 0 {
		parts = append(parts, "The bug's conditions are met: "+strings.Join(conditions, ", "))
	}
	if len(shown) > 0 {
		parts = append(parts, "Symptoms found: "+strings.Join(shown, ", "))
	}
	switch {
	case rank == MayApply && version == tristate.Yes && len(conditions) == 0 && len(shown) == 0:
		parts = append(parts, "Only the version suggests the bug; no evidence was found")
	case rank == MayApply && len(shown) > 0 && version == tristate.Unknown:
		parts = append(parts, "Whether the bug applies depends on the version")
	case rank == MayApply && len(shown) > 0 && holds == tristate.Unknown:
		parts = append(parts, "It is unknown whether all the bug's conditions are met")
	case rank == MayApply && len(shown) > 0:
		parts = append(parts, "Other causes have the same symptoms")
	case rank == MayApply:
		parts = append(parts, "No evidence was found")
	case rank == AppliesWithoutSymptoms && len(shown) == 0:
		parts = append(parts, "No symptoms were observed")
	}
	return strings.Join(parts, ". ")
}
