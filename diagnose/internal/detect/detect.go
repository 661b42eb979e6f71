// Package detect runs the checks on the model of a snapshot. It returns what each has found, and where it could not run, without
// relating one finding to another.
package detect

import (
	"cmp"
	"maps"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/accuracy"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/checkpoints"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/commit"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/connectivity"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/replication"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/syncs"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/worker"
	"github.com/mm2doctor/mm2doctor/diagnose/lint"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/flow/standing"
	"github.com/mm2doctor/mm2doctor/internal/snapshot"
)

// Results is what the checks have found.
type Results struct {
	Found      []Found
	Skips      Skips
	NotChecked []finding.NotChecked // what no check was asked about
}

// Found is one problem, with the check that has found it and the subject that it was looking at.
type Found struct {
	Problem check.Problem
	Finding *finding.Finding
	Subject flow.CheckSubject
	Check   *check.Check
}

func NewFound(c *check.Check, s flow.CheckSubject, p check.Problem) Found {
	found := Found{Problem: p, Finding: p.Finding(), Subject: s, Check: c}
	fillDefaults(found.Finding, c, s)
	return found
}

type detector struct {
	Results
	model *flow.Model
}

// Run runs the checks with the given codes, or all if onlyCodes is nil. It also looks for the names that were asked for or expected.
func Run(model *flow.Model, onlyCodes []finding.Code, want lint.Expectations) Results {
	groups, topics, invalid := flow.SelectedPatterns(model)
	d := detector{model: model, Results: Results{NotChecked: invalid}}
	d.run(slices.DeleteFunc(allChecks(), func(c check.Check) bool { return onlyCodes != nil && !slices.Contains(onlyCodes, c.Code) }))
	d.checkRequestedNames(groups, topics)
	d.checkExpectations(want, groups, topics)
	return d.Results
}

func allChecks() []check.Check {
	return slices.Concat(connectivity.Checks, connectivity.CompatibilityChecks, worker.HealthChecks, checkpoints.WorkerOnWrongClusterChecks, replication.Checks, syncs.Checks,
		checkpoints.Checks, commit.Checks, accuracy.Checks, worker.ACLChecks, bugs.Checks(), worker.Checks)
}

func (d *detector) add(c *check.Check, s flow.CheckSubject, p check.Problem) *finding.Finding {
	found := NewFound(c, s, p)
	d.Found = append(d.Found, found)
	return found.Finding
}

// run runs all checks on one flow, topic, group or partition before moving to the next, so that cached data is reused. The findings are
// still stored in the order of the checks.
func (d *detector) run(checks []check.Check) {
	byGrain := map[finding.Granularity][]int{}
	for i := range checks {
		byGrain[checks[i].Granularity] = append(byGrain[checks[i].Granularity], i)
	}
	found, skips := make([][]Found, len(checks)), make([][]skip, len(checks))
	for _, grain := range slices.Sorted(maps.Keys(byGrain)) {
		byFlow := d.checksByFlow(checks, byGrain[grain])
		for _, s := range d.model.CheckSubjects(grain) {
			var known finding.FactKindSet // data that earlier checks found to be available, so it is not tested again
			var open *flow.CheckSubject
			for _, i := range byFlow[s.Flow] {
				switch p, reason, skipped := d.runCheck(&checks[i], &s, &known); {
				case p != nil:
					found[i] = append(found[i], NewFound(&checks[i], s, p))
				case skipped:
					if open == nil {
						open = new(s)
					}
					skips[i] = append(skips[i], skip{open, reason})
				}
			}
		}
	}
	for i := range checks {
		d.Found = append(d.Found, found[i]...)
		d.Skips = append(d.Skips, skippedCheck{&checks[i], skips[i]})
	}
}

// checksByFlow keeps, for each flow, those indexes into checks that fit its release and its purpose. Under nil, it has all of them.
func (d *detector) checksByFlow(checks []check.Check, indexes []int) map[*flow.Flow][]int {
	byFlow := map[*flow.Flow][]int{nil: indexes}
	for _, f := range d.model.Flows {
		byFlow[f] = slices.DeleteFunc(slices.Clone(indexes), func(i int) bool {
			c := &checks[i]
			isOfOtherReleases := c.Generations != 0 && c.Generations&f.PossibleReleases().TranslationGenerations == 0
			return isOfOtherReleases || standing.ScopeOf(d.model).IsWholeDiagnosis && IsAgainstPurpose(c.Code, f)
		})
	}
	return byFlow
}

func (d *detector) runCheck(c *check.Check, s *flow.CheckSubject, known *finding.FactKindSet) (_ check.Problem, why *snapshot.UnknownReason, skipped bool) {
	isPointless := standing.ScopeOf(d.model).IsWholeDiagnosis && (isPointlessForLeftover(c, s) || isTooEarlyForFollow(c, s))
	if isPointless || c.Applies != nil && !c.Applies(d.model, *s) {
		return nil, nil, false
	}
	if reason, unknown := firstUnknownFact(s, c.RequiredFacts&^*known); unknown {
		return nil, reason, true
	}
	*known |= c.RequiredFacts
	if reason := unmetRequirementReason(c, d.model, s); reason != nil {
		return nil, reason, true
	}
	return c.Detect(d.model, *s), nil, false
}

// fillDefaults sets a finding's ID, slug, severity, stage and Subject, unless the check has chosen its own values.
func fillDefaults(f *finding.Finding, c *check.Check, s flow.CheckSubject) {
	entry, code := finding.LookupCode(c.Code), c.Code.String()
	f.Code, f.ID, f.CodeText, f.Docs = c.Code, cmp.Or(f.ID, code), code, "docs/codes/"+code+".md"
	f.Slug, f.Severity, f.Stage = cmp.Or(f.Slug, entry.Slug), cmp.Or(f.Severity, entry.Severity), entry.Stage
	if s.Flow != nil {
		f.Flow = s.Flow.Name()
	}
	if f.Subject == (finding.Subject{}) {
		switch c.Granularity {
		case finding.PerGroupPartition, finding.PerPartition:
			f.Subject = s.Row.FindingSubject()
		case finding.PerGroup:
			f.Subject = finding.Subject{Group: s.Group}
		case finding.PerTopic:
			f.Subject = finding.Subject{Topic: s.Topic}
		case finding.PerCluster:
			f.Subject = finding.Subject{Cluster: s.Cluster.Alias}
		}
	}
	f.SubjectCount = max(1, len(f.Subjects))
}
