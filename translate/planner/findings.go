package planner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/mm2"
	"github.com/mm2doctor/mm2doctor/internal/sorted"
	"github.com/mm2doctor/mm2doctor/translate/plan"
)

// setFindings gives a plan its warnings and refusals, the most severe first.
func (d *Draft) setFindings(p *plan.Plan, answers []TranslationResult) {
	ofRows := answers[:min(len(answers), d.rowPositions)]
	p.Findings = slices.Concat(d.findings, d.readFailureFindings(ofRows), d.refusalFindings())
	if failed := d.firstFailedRequest(); failed != nil && !p.HasConnectionErrors() {
		p.Findings = append(p.Findings, d.finding(d.state(failed)))
	}
	if accepted := d.acceptedExtrapolations(); accepted.offsets > 0 {
		f := d.finding(d.state(accepted))
		f.Severity, f.SubjectCount = finding.Warning, accepted.offsets
		p.Findings = append(p.Findings, f)
	}

	slices.SortStableFunc(p.Findings, func(a, b finding.Finding) int {
		return cmp.Or(cmp.Compare(b.Severity, a.Severity), cmp.Compare(a.Code, b.Code))
	})
	if p.Findings == nil {
		p.Findings = []finding.Finding{}
	}
}

// finding converts a statement, which is a problem put into words, to a finding. The severity, the stage and the
// default slug are those registered for its code.
func (d *Draft) finding(s statement) finding.Finding {
	f := finding.Finding{
		Code:         s.code,
		ID:           s.code.String(),
		CodeText:     s.code.String(),
		Severity:     finding.Error,
		Stage:        finding.StageNone,
		Flow:         d.flow.Name(),
		Cause:        s.reason,
		Docs:         "docs/codes/" + s.code.String() + ".md",
		Kind:         strings.Join(sorted.Set(s.topics), ","),
		Subject:      s.subject,
		SubjectCount: 1,
	}
	if info := finding.LookupCode(s.code); info != nil {
		f.Slug = info.Slug
		f.Severity = info.Severity
		f.Stage = info.Stage
	}
	f.Slug = cmp.Or(s.slug, f.Slug)
	if s.fix.text != "" {
		f.Fixes = []finding.Fix{{Mode: mm2.ModeKafka, Text: s.fix.text, Options: s.fix.options}}
	}
	return f
}

// refusalFindings returns one finding for each kind of refusal, and for offsets that MirrorMaker 2 may overwrite. If
// the whole plan is refused, the problems of single groups are omitted.
func (d *Draft) refusalFindings() []finding.Finding {
	merged := &mergedFindings{draft: d, indexByKey: map[findingKey]int{}}
	for _, p := range d.problems {
		merged.add(d.state(p), finding.Subject{})
	}
	if len(d.problems) == 0 {
		for _, g := range d.groups {
			merged.addRefusals(g)
			merged.addOverwrite(g)
		}
	}
	for i := range merged.findings {
		merged.findings[i].Subjects = finding.TruncateSubjects(merged.findings[i].Subjects)
	}
	return merged.findings
}

// mergedFindings merges problems of the same kind into one finding, which has the text of the first problem and lists
// the affected groups and partitions as its subjects.
type mergedFindings struct {
	draft      *Draft
	findings   []finding.Finding
	indexByKey map[findingKey]int
}

// findingKey is equal for the problems that share a finding.
type findingKey struct {
	class
	reason string // only without a group, where no list of subjects tells the problems apart
}

// add adds a subject to the finding for s, which it creates on first use. The result is valid until the next call.
func (mf *mergedFindings) add(s statement, subject finding.Subject) *finding.Finding {
	key := findingKey{class: s.class}
	if subject.Group == "" {
		key.reason = s.reason
	}
	if _, exists := mf.indexByKey[key]; !exists {
		first := mf.draft.finding(s)
		first.Subject, first.SubjectCount = subject, 0
		mf.indexByKey[key] = len(mf.findings)
		mf.findings = append(mf.findings, first)
	}

	f := &mf.findings[mf.indexByKey[key]]
	f.SubjectCount++
	if subject != (finding.Subject{}) {
		f.Subjects = append(f.Subjects, subject)
	}
	return f
}

// addRefusals adds the problems of a group and those of its partitions.
func (mf *mergedFindings) addRefusals(g *groupDraft) {
	for _, p := range g.problems {
		mf.add(mf.draft.state(p), finding.Subject{Group: g.group.Group})
	}
	for _, x := range g.rows {
		if x.refusal != nil {
			mf.add(*x.refusal, finding.Subject{Group: g.group.Group, Topic: x.row.Topic, Partition: new(x.row.Partition)})
		}
	}
}

// addOverwrite adds a finding if MirrorMaker 2's group offset sync may overwrite a group's planned offsets. If the
// forecast is unknown, the finding is only a warning.
func (mf *mergedFindings) addOverwrite(g *groupDraft) {
	forecast := g.group.Persistence
	if !forecast.MayBeOverwritten() {
		return
	}
	f := mf.add(mf.draft.state(mayBeOverwritten{g}), finding.Subject{Group: g.group.Group})
	if forecast.Status == plan.StatusUnknown {
		f.Severity = finding.Warning
	}
	f.Fixes = []finding.Fix{{Mode: mf.draft.deploymentMode()}} // Plan.ExpandMM2Actions adds the steps
}
