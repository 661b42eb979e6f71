package causes

import (
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/checks/bugs"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/finding/codes"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// mergeKnownBugsIntoSymptoms avoids reporting a problem twice. If other findings already describe the symptoms of a known bug, they get its KAFKA-
// number, and the known-bug finding (MM2D-601) is dropped.
func (e *explainer) mergeKnownBugsIntoSymptoms() {
	index := indexCandidates(e.candidates)
	kept := lists.Filter(e.candidates, func(c *candidate) bool {
		return c.finding.Code != codes.KnownBug || !e.mergeBugIntoSymptoms(index, c)
	})
	e.candidates = kept
}

// mergeBugIntoSymptoms adds the ID of the known bug r to the findings that are its symptoms. It returns true if they
// cover all that r reports, so that r can be dropped. For a per-partition bug, r keeps the partitions that have no such
// finding.
func (e *explainer) mergeBugIntoSymptoms(index candidateIndex, r *candidate) bool {
	i := slices.IndexFunc(bugs.ReportingRules, func(x bugs.ReportingRule) bool { return "MM2D-601/"+x.ID == r.finding.ID })
	if i < 0 {
		return false
	}
	rule, found := bugs.ReportingRules[i], false
	var alone []finding.Subject
	for _, s := range r.finding.Subjects {
		at, here := &finding.Finding{Flow: r.finding.Flow, Subject: s}, false
		for _, code := range rule.SymptomCodes {
			for _, c := range index.covering(code, at) {
				here = addBugID(c.finding, rule.ID, r.finding.Severity) || here
			}
		}
		if !here {
			alone = append(alone, s)
		}
	}
	if rule.PerPartition {
		r.finding.Subjects, r.finding.SubjectCount = alone, len(alone)
		return len(alone) == 0
	}
	for _, code := range rule.SymptomCodes {
		for _, c := range index.byCode[code] {
			found = c.finding.Flow == r.finding.Flow && addBugID(c.finding, rule.ID, r.finding.Severity) || found
		}
	}
	return found
}

// addBugID adds a Kafka issue ID to f and returns true. If f is below the given severity, it does nothing and returns false.
func addBugID(f *finding.Finding, id string, least finding.Severity) bool {
	if f.Severity < least {
		return false
	}
	f.Bugs = lists.AppendNew(f.Bugs, id)
	return true
}

// addFixedReleases adds to each finding the Kafka releases that fix its bugs or, if it has none, the bugs that could explain it. This is
// only done for pasted output, where the report is often sent as the reply to a support ticket.
func addFixedReleases(model *flow.Model, found []finding.Finding) {
	for i := 0; i < len(found) && model.IsFromPaste(); i++ {
		for _, f := range model.Flows {
			if f.Name() == found[i].Flow && len(found[i].Bugs) == 0 && found[i].Severity > finding.Info {
				bugs.AddCandidates(f, &found[i], bugs.CandidatesByCode[found[i].Code])
			}
		}
		for _, id := range found[i].Bugs {
			if found[i].Code != codes.KnownBug {
				found[i].AddEvidence(id, bugs.FixVersionsText(id))
			}
		}
	}
}
