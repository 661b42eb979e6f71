package causes

import (
	"cmp"
	"slices"

	"github.com/mm2doctor/mm2doctor/diagnose/internal/check"
	"github.com/mm2doctor/mm2doctor/diagnose/internal/walk"
	"github.com/mm2doctor/mm2doctor/diagnose/repair"
	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/flow"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// mergeKey is equal for findings that are merged into one. The group or topic is set only if the check uses SplitBy.
type mergeKey struct {
	code     finding.Code
	slug     finding.Slug
	kind     string
	flow     string
	severity finding.Severity
	group    string
	topic    string
	cause    string
	file     string // findings at different lines of a file stay separate
	line     int
}

// mergeKey returns what two results of a check must have in common to be reported as one finding.
func (c *candidate) mergeKey() mergeKey {
	f := c.finding
	k := mergeKey{code: f.Code, slug: f.Slug, kind: f.Kind, flow: f.Flow, severity: f.Severity}
	switch {
	case c.check.SplitBy == finding.PerGroup:
		k.group, k.severity = f.Subject.Group, 0 // its gravest partition speaks for a group
	case c.check.SplitBy == finding.PerTopic:
		k.topic = f.Subject.Topic
	}
	if c.check.Granularity <= finding.PerFlow {
		k.cause, k.file, k.line = f.Cause, f.Subject.File, f.Subject.Line
	}
	return k
}

// reported is a finding of the report, with the candidates that were merged into it.
type reported struct {
	finding.Finding
	merged   []*candidate
	ownFixes []repair.Fix // of its check
	needs    walk.Results // of the steps that it shows to have failed
	winner   explanation

	stopsFirstStep bool
	mayBeHarmless  bool
	strengthInLog  strength // of the logged error that it only reports
}

func (r *reported) first() *candidate { return r.merged[0] }

func (r *reported) flow() *flow.Flow { return r.first().subject.Flow }

// findings returns the merged and sorted findings. It omits those listed under a cause and those that the user has chosen to ignore.
func (p *Problems) findings(rows []finding.PartitionResult) []finding.Finding {
	loud := p.groupsWithProblems()
	var order []mergeKey
	merged := map[mergeKey][]*candidate{}
	for _, c := range p.candidates {
		if c.cause != nil || c.acceptReason != "" || c.finding.Severity == finding.Info && loud[c.groupKey()] {
			continue
		}
		k := c.mergeKey()
		if merged[k] == nil {
			order = append(order, k)
		}
		merged[k] = append(merged[k], c)
	}
	for _, rs := range merged {
		slices.SortStableFunc(rs, func(a, b *candidate) int { return cmp.Compare(b.finding.Severity, a.finding.Severity) })
	}
	withNotice := indexCandidates(lists.Filter(p.candidates, func(c *candidate) bool { return c.finding.Notice != "" }))
	var all []*reported
	for _, rs := range mergeByCause(order, merged) {
		r := p.merge(rs)
		p.explain(r, withNotice)
		all = append(all, r)
	}
	all = withoutRepeats(all)
	sortFindings(all, findingsWithLoss(rows))
	out := make([]finding.Finding, len(all))
	for i, r := range all {
		p.addFixes(r, all)
		noteOtherSubjects(&r.Finding, r.merged)
		out[i] = r.Finding
	}
	return out
}

// groupKey returns a key of the finding's code, flow and group, or the zero key if the check does not report per group.
func (c *candidate) groupKey() mergeKey {
	if c.check.SplitBy != finding.PerGroup {
		return mergeKey{}
	}
	return mergeKey{code: c.finding.Code, flow: c.finding.Flow, group: c.finding.Subject.Group}
}

// groupsWithProblems returns the groupKey of each warning and error. An info finding with the same key is redundant.
func (p *Problems) groupsWithProblems() map[mergeKey]bool {
	out := map[mergeKey]bool{}
	for _, c := range p.candidates {
		if c.finding.Severity > finding.Info && c.cause == nil && c.check.SplitBy == finding.PerGroup {
			out[c.groupKey()] = true
		}
	}
	return out
}

// merge combines findings with the same cause into one finding for the report, with their consequences.
func (p *Problems) merge(rs []*candidate) *reported {
	first := rs[0]
	out := &reported{Finding: first.describedFinding(), merged: rs, mayBeHarmless: first.mayBeHarmless && len(first.effects) == 0}
	f := &out.Finding
	out.strengthInLog = first.strengthInLog()
	f.SubjectCount = max(len(rs), f.SubjectCount)
	if first.check.Granularity > finding.PerFlow {
		for _, r := range rs {
			f.Subjects = append(f.Subjects, r.finding.Subject)
		}
	}
	for _, r := range rs {
		preventsStart := r.isStartupError && !r.finding.HasGivenSeverity
		out.stopsFirstStep = out.stopsFirstStep || r.stopsFirstStep || preventsStart
		for _, ef := range r.effects {
			addConsequence(f, ef)
			for _, c := range ef.finding.CausedBy {
				f.CausedBy = appendCauseIfNew(f.CausedBy, c)
			}
		}
		for _, c := range r.finding.CausedBy {
			f.CausedBy = appendCauseIfNew(f.CausedBy, c)
		}
	}
	f.Subjects = finding.TruncateSubjects(f.Subjects)
	for i := range f.Consequences {
		f.Consequences[i].Subjects = finding.TruncateSubjects(f.Consequences[i].Subjects)
	}
	if !fixesAllGroups(first) {
		rs = firstSubjectFindings(rs)
	}
	x := check.MergedFinding{Model: p.model, Flow: first.subject.Flow, Finding: f, Subjects: make([]flow.CheckSubject, len(rs))}
	for i, r := range rs {
		x.Subjects[i], x.Problems = r.subject, append(x.Problems, r.problem)
	}
	if merger, isMerger := first.problem.(check.EvidenceMerger); isMerger && len(rs) > 1 {
		f.Observed = merger.MergedEvidence(x)
	}
	if first.problem != nil && (f.Kind != check.KindHarmless || f.IsAwaited) {
		out.ownFixes = first.problem.Fixes(x)
	}
	return out
}

func addConsequence(f *finding.Finding, effect *candidate) {
	ef := effect.finding
	for i := range f.Consequences {
		if x := &f.Consequences[i]; x.Code == ef.CodeText && x.Slug == ef.Slug {
			x.Count++
			x.Severity = max(x.Severity, ef.Severity)
			x.Subjects = append(x.Subjects, ef.Subject)
			return
		}
	}
	ef = new(effect.describedFinding())
	f.Consequences = append(f.Consequences, finding.RelatedFinding{
		Code:     ef.CodeText,
		Slug:     ef.Slug,
		Severity: ef.Severity,
		Subjects: []finding.Subject{ef.Subject},
		Count:    1,
		Observed: ef.Observed,
		Cause:    ef.Cause,
	})
}

func appendCauseIfNew(all []finding.RelatedFinding, c finding.RelatedFinding) []finding.RelatedFinding {
	for _, x := range all {
		if x.Slug == c.Slug && slices.Equal(x.Subjects, c.Subjects) {
			return all
		}
	}
	return append(all, c)
}
