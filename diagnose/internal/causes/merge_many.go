package causes

import (
	"fmt"
	"slices"

	"github.com/mm2doctor/mm2doctor/internal/finding"
	"github.com/mm2doctor/mm2doctor/internal/lists"
)

// maxSeparateFindings limits repetition: if more groups or topics than this have the same problem, they share one finding.
const maxSeparateFindings = 3

// mergeByCause returns lists of findings, each of which is reported as one finding. Each key of byKey normally gets its
// own list. If more than maxSeparateFindings groups or topics have the same problem, they share a list.
func mergeByCause(order []mergeKey, byKey map[mergeKey][]*candidate) [][]*candidate {
	withoutSubject := func(k mergeKey) mergeKey {
		k.severity = byKey[k][0].finding.Severity
		k.group, k.topic = "", ""
		return k
	}
	ofCause := map[mergeKey][]mergeKey{}
	for _, k := range order {
		ofCause[withoutSubject(k)] = append(ofCause[withoutSubject(k)], k)
	}
	var out [][]*candidate
	for _, k := range order {
		switch sameCause := ofCause[withoutSubject(k)]; {
		case len(sameCause) <= maxSeparateFindings:
			out = append(out, byKey[k])
		case k == sameCause[0]:
			all := lists.FlatMap(sameCause, func(one mergeKey) []*candidate { return byKey[one] })
			out = append(out, all)
		}
	}
	return out
}

// firstSubjectFindings returns the findings about the first group or topic in rs. The merged finding takes its evidence only from these.
func firstSubjectFindings(rs []*candidate) []*candidate {
	first := rs[0].mergeKey()
	if end := slices.IndexFunc(rs, func(c *candidate) bool { return c.mergeKey() != first }); end >= 0 {
		return rs[:end]
	}
	return rs
}

// fixesAllGroups reports whether one fix can serve all the groups that share a finding.
func fixesAllGroups(c *candidate) bool {
	p, canTell := c.problem.(interface{ FixesAllGroups() bool })
	return canTell && p.FixesAllGroups()
}

// noteOtherSubjects adds text such as "5 more groups with the same cause" to a merged finding and its fixes.
func noteOtherSubjects(f *finding.Finding, merged []*candidate) {
	others := merged[len(firstSubjectFindings(merged)):]
	if len(others) == 0 {
		return
	}
	subjects := lists.SetOf(others, (*candidate).mergeKey)
	noun, name := "group", f.Subject.Group
	if others[0].check.SplitBy == finding.PerTopic {
		noun, name = "topic", f.Subject.Topic
	}
	more := finding.CountWithNoun(len(subjects), "more "+noun)
	f.Cause += fmt.Sprintf(". What holds for %s holds for %s", name, more)
	if fixesAllGroups(merged[0]) {
		return
	}
	for i := range f.Fixes {
		f.Fixes[i].Text = fmt.Sprintf("For %s, and likewise for %s (--%s NAME shows each): %s", name, more, noun, f.Fixes[i].Text)
	}
}
