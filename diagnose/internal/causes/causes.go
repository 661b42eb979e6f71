// Package causes relates the findings of the checks to each other and to the groups, in two steps. Explain lists each symptom under
// its root cause. Diagnose decides the row of each group partition, and then writes the findings that explain the rows. Each
// step returns a value that nothing edits afterwards.
package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/detect"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
)

// Overrides are the user's choices about findings. Either function may be nil.
type Overrides struct {
	AcceptReason     func(*finding.Finding) string
	SeverityOverride func(*finding.Finding) finding.Severity
}

// Problems holds what the checks, the log, the walk and the configuration show, each problem listed under its cause. No method
// modifies it.
type Problems struct {
	model     *flow.Model
	overrides Overrides
	isWhole   bool // all checks run, and not only those that another command has asked for

	candidates       []*candidate
	logFindings      []*candidate   // those of the candidates that report a logged error
	separateMistakes []*lintFinding // mistakes in the configuration that are findings of their own

	skippedAt        map[finding.Code]detect.Reasons // of each of startupChecks
	unreadableStages map[*flow.Flow]map[finding.Stage]bool
	notChecked       detect.NotCheckedList
}

// explainer builds Problems, and lasts only as long as Explain.
type explainer struct {
	Problems
	skips detect.Skips // if a cluster is unreachable, there are several for each group partition
}

// Explain adds to what the checks have found the evidence of the log, the walk and the configuration, and links each problem
// to its cause.
func Explain(model *flow.Model, detected detect.Results, o Overrides) *Problems {
	e := &explainer{Problems{model: model, overrides: o, isWhole: standing.ScopeOf(model).IsWholeDiagnosis}, detected.Skips}
	e.notChecked.Entries = slices.Clone(detected.NotChecked)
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
	e.summarizeSkips()
	return new(e.Problems)
}

// add stores a problem that no check has found, such as one in MirrorMaker 2's log.
func (e *explainer) add(c *check.Check, s flow.CheckSubject, p check.Problem) *candidate {
	return e.addFound(detect.NewFound(c, s, p))
}

func (e *explainer) addFound(found detect.Found) *candidate {
	added := candidateOf(found)
	e.candidates = append(e.candidates, added)
	return added
}

// summarizeSkips keeps what later steps need to know about the checks that could not run. It lists them as not checked, except on
// subjects for which an error is reported.
func (e *explainer) summarizeSkips() {
	e.skippedAt = map[finding.Code]detect.Reasons{}
	for _, code := range startupChecks {
		e.skippedAt[code] = e.skips.Reasons(code)
	}
	e.unreadableStages = map[*flow.Flow]map[finding.Stage]bool{}
	for _, f := range e.model.Flows {
		e.unreadableStages[f] = e.skips.UnreadableStages(f)
	}
	errors := map[check.Key][]*candidate{}
	for _, c := range e.candidates {
		if fd := c.finding; c.cause == nil && fd.Severity == finding.Error && fd.Stage != finding.StageNone {
			errors[check.KeyOf(fd.Flow, fd.Subject)] = []*candidate{c}
		}
	}
	e.skips.AddTo(&e.notChecked, func(k check.Key) bool { return len(check.Covering(errors, k)) > 0 })
}

// Findings returns the findings alone, without regard to what a failover would do to each group.
func (p *Problems) Findings() []finding.Finding { return p.findings(nil) }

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
