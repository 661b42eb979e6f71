// Package causes relates the findings of the checks to each other and to the groups. It lists each symptom under its root cause,
// ranks the explanations of what is left, and gives each group partition the gravest cause on its chain: of equals, that of the
// earliest link.
package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
)

// Overrides are the user's choices about findings. Either function may be nil.
type Overrides struct {
	AcceptReason     func(*finding.Finding) string
	SeverityOverride func(*finding.Finding) finding.Severity
}

// Explainer holds the findings of one diagnosis, each listed under its cause.
type Explainer struct {
	model            *flow.Model
	overrides        Overrides
	isWhole          bool // all checks run, and not only those that another command has asked for
	candidates       []*candidate
	index            candidateIndex // of the candidates, from when they were linked to their causes
	logFindings      []*candidate   // those of the candidates that report a logged error
	separateMistakes []*lintFinding // mistakes in the configuration that are findings of their own
	skips            detect.Skips
	skippedAt        map[finding.Code]detect.Reasons // of each of startupChecks
	notChecked       detect.NotCheckedList
}

// NewExplainer adds to what the checks have found the evidence of the log, the walk and the configuration, and links each finding
// to its cause.
func NewExplainer(model *flow.Model, detected detect.Results, o Overrides) *Explainer {
	e := &Explainer{model: model, overrides: o, isWhole: model.IsWholeDiagnosis, skips: detected.Skips, skippedAt: map[finding.Code]detect.Reasons{}}
	e.notChecked.Entries = slices.Clone(detected.NotChecked)
	for _, code := range startupChecks {
		e.skippedAt[code] = detected.Skips.Reasons(code)
	}
	for _, found := range detected.Found {
		found.Finding = new(*found.Finding) // a cause takes on the severity of its effects
		e.addFound(found)
	}
	e.applyLogMessages()
	e.mergeKnownBugsIntoSymptoms()
	for _, f := range model.Flows {
		if e.isWhole {
			e.explainByWalk(f)
		}
	}
	e.dropFindingsAgainstPurpose()
	e.linkCauses()
	e.mergeLintFindings()
	e.addLikelyCauses()
	for _, c := range e.candidates {
		if c.cause == nil {
			o.applyTo(c)
		}
	}
	return e
}

// add stores a problem that no check has found, such as one in MirrorMaker 2's log.
func (e *Explainer) add(c *check.Check, s flow.CheckSubject, p check.Problem) *candidate {
	return e.addFound(detect.NewFound(c, s, p))
}

func (e *Explainer) addFound(found detect.Found) *candidate {
	added := &candidate{problem: found.Problem, finding: found.Finding, subject: found.Subject, check: found.Check}
	e.candidates = append(e.candidates, added)
	return added
}

// Findings returns the findings alone, without regard to what a failover would do to each group.
func (e *Explainer) Findings() []finding.Finding { return e.findings(nil) }

// applyTo records that the user has chosen to ignore a finding, or to give it another severity.
func (o Overrides) applyTo(c *candidate) {
	if c.acceptReason == "" && o.AcceptReason != nil {
		c.acceptReason = o.AcceptReason(c.finding)
	}
	if o.SeverityOverride != nil {
		given := o.SeverityOverride(c.finding)
		c.finding.Severity, c.finding.HasGivenSeverity = cmp.Or(given, c.finding.Severity), given != 0
	}
}
